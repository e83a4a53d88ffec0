// The list of runs shows verdicts for Maelstrom's own runs and for hunts.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/json.hpp>
#include <filesystem>
#include <fstream>
#include <string>
#include <variant>

#include "bruit/serve/site.h"
#include "cli/bruit_command.h"

namespace bruit::serve::run_results_test {
namespace {

void write_run_file(const std::filesystem::path& path, const std::string& text) {
  std::filesystem::create_directories(path.parent_path());
  std::ofstream(path) << text;
}

boost::json::value get(const std::filesystem::path& store, const std::string& target) {
  const Response response = Site({.store = store, .hosts = {}, .token = "t"})
                                .respond({.method = Method::get,
                                          .target = target + "?token=t",
                                          .host = "localhost",
                                          .content_type = {},
                                          .body = {}});
  return boost::json::parse(std::get<std::string>(response.body));
}

TEST(RunResults, OfMaelstromAreListedInTheOrderOfTheirStart) {
  const cli::TemporaryFolder store;
  write_run_file(store.path() / "echo/20260101T120000.000+0200/results.edn",
                 "{:stats {:count 40}, :net {:servers {:msgs-per-op 1.5}}, :valid? true}");
  write_run_file(store.path() / "kafka/20260101T060000.000-0500/results.edn",
                 "{:workload {:error #object[ ^ not EDN\n  :valid? true},\n :valid? false}");
  write_run_file(store.path() / "g-set/20260101T103000.000Z/results.edn", "{:valid? :unknown}");
  const boost::json::array runs = get(store.path(), "/api/runs").at("runs").as_array();
  ASSERT_EQ(runs.size(), 3U);
  EXPECT_EQ(runs[0].at("valid"), false);
  EXPECT_EQ(runs[1].at("valid"), "unknown");
  EXPECT_EQ(runs[2].at("valid"), true);
  EXPECT_EQ(runs[2].at("msgs_per_op"), 1.5);
  EXPECT_EQ(get(store.path(), "/api/run/echo/20260101T120000.000%2B0200").at("operations"), 40);
}

TEST(RunResults, OfAHuntAreThoseOfItsFailingTest) {
  cli::BruitCommand hunt("hunt", {"--strategy", "flood"});
  ASSERT_EQ(hunt.finish().code, 1);
  const boost::json::value run = get(hunt.store(), "/api/runs").at("runs").at(0);
  EXPECT_EQ(run.at("valid"), false);
  EXPECT_EQ(run.at("hunted"), "broadcast");
  EXPECT_THAT(std::string(run.at("replay").as_string()),
              testing::AllOf(testing::StartsWith("bruit test "), testing::HasSubstr("--schedule")));
  EXPECT_THAT(std::string(run.at("replay_finding").as_string()),
              testing::MatchesRegex("bruit replay .*/finding.txt --strategy flood"));
  const std::string time(run.at("time").as_string());
  EXPECT_THAT(boost::json::serialize(get(hunt.store(), "/api/run/hunt/" + time).at("files")),
              testing::HasSubstr("/report.html"));
}

TEST(RunResults, OfAHuntInProgressAreNotThoseOfAPassingTest) {
  const cli::TemporaryFolder store;
  write_run_file(store.path() / "hunt/20260101T000000.000Z/0/echo/20260101T000001.000Z/results.edn",
                 "{:valid? true}");
  EXPECT_FALSE(get(store.path(), "/api/runs").at("runs").at(0).as_object().contains("valid"));
}

TEST(ServeFlags, HaveMaelstromsShortForms) {
  const cli::Finished finished = cli::run_bruit({"serve", "-p", "0", "-b", "not-an-address"});
  EXPECT_THAT(finished.err, testing::StartsWith("bruit: not-an-address"));
}

}  // namespace
}  // namespace bruit::serve::run_results_test
