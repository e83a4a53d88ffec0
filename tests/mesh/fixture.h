// Members on loopback with a temporary directory, and a subscriber that records what it gets.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "bruit/mesh.h"

namespace bruit::mesh {

// The limit only ends a failing test.
inline bool eventually(const std::function<bool()>& holds) {
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(90);
  while (!holds()) {
    if (std::chrono::steady_clock::now() > end) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  return true;
}

class Lines {
 public:
  void add(std::string_view line) {
    const std::scoped_lock lock(mutex_);
    lines_.emplace_back(line);
  }
  std::vector<std::string> all() const {
    const std::scoped_lock lock(mutex_);
    return lines_;
  }
  std::ptrdiff_t count(std::string_view part) const {
    return std::ranges::count_if(all(), [&](auto& line) { return line.find(part) != line.npos; });
  }

 private:
  mutable std::mutex mutex_;
  std::vector<std::string> lines_;
};

// Returns the payloads, and the reason of each gap.
inline std::vector<std::string> read_all(const Mesh& member, std::string_view topic,
                                         const ReadOptions& options = {}) {
  std::vector<std::string> items;
  member.read(
      topic, options, [&](const Value& value) { items.emplace_back(value.bytes); },
      [&](const Gap& gap) { items.emplace_back(to_string(gap.reason)); });
  return items;
}

class MeshTest : public testing::Test {
 public:
  MeshTest() {
    std::filesystem::create_directory(directory);
    write("key", key);
  }
  ~MeshTest() override { std::filesystem::remove_all(directory); }

  std::filesystem::path write(const std::string& name, const std::string& text) const {
    std::ofstream(directory / name, std::ios::binary) << text;
    return directory / name;
  }
  Options options(const Mesh* seed = nullptr, const std::string& data = "") {
    Options result{.listen = "127.0.0.1:0", .key_file = directory / "key"};
    if (seed != nullptr) result.seeds = {seed->address()};
    result.accept_incomplete_keys = seed == nullptr;  // It would otherwise wait 5 s to be dialled.
    if (!data.empty()) result.data_dir = directory / data;
    result.log = [this](LogLevel, std::string_view line) { log.add(line); };
    return result;
  }

  const std::string key = generate_key();
  const std::filesystem::path directory =
      std::filesystem::temp_directory_path() / ("bruit-mesh-" + generate_key().substr(0, 16));
  Lines log;
};

}  // namespace bruit::mesh
