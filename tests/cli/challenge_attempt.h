// Runs `bruit challenge` and checks that it passes.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdio>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "cli/bruit_command.h"

namespace bruit::cli {

// A challenge that is being taken.
class Attempt {
 public:
  explicit Attempt(std::string challenge, const std::vector<std::string>& more = {})
      : challenge_(std::move(challenge)), command_("challenge", arguments(more)) {}

  // Waits for its end, and returns the messages per operation between servers.
  double finish() {
    const Finished finished = command_.finish();
    std::printf("%s\n", finished.out.c_str());
    EXPECT_EQ(finished.code, 0) << finished.err;
    EXPECT_THAT(finished.out, testing::HasSubstr("passed"));

    const auto outcome = boost::json::parse(read_file(json_file())).as_array().at(0);
    EXPECT_EQ(outcome.at("challenge").as_string(), challenge_);
    EXPECT_TRUE(outcome.at("passed").as_bool());
    const auto& results = outcome.at("results");
    EXPECT_TRUE(results.at("valid").as_bool());
    EXPECT_EQ(results.at_pointer("/workload/lost-count").as_int64(), 0);
    EXPECT_EQ(results.at_pointer("/stats/info-count").as_int64(), 0);
    return results.at_pointer("/net/servers/msgs-per-op").as_double();
  }

 private:
  std::filesystem::path json_file() const { return folder_.path() / "challenge.json"; }
  std::vector<std::string> arguments(const std::vector<std::string>& more) const {
    std::vector<std::string> all{challenge_, "--json", json_file().string()};
    all.insert(all.end(), more.begin(), more.end());
    return all;
  }

  TemporaryFolder folder_;
  std::string challenge_;
  BruitCommand command_;
};

}  // namespace bruit::cli
