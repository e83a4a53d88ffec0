// HuntFolder: store/hunt/<time>, in which the tests of one search or one replay run.
#pragma once

#include <chrono>
#include <filesystem>
#include <system_error>
#include <vector>

#include "bruit/checkers/history/store.h"

namespace bruit::cli {

// It is deleted again, with the directories above that were made for it, unless it is to be kept.
class HuntFolder {
 public:
  // With `is_shared`, the directories above stay, since another shard may be about to use them.
  explicit HuntFolder(const std::filesystem::path& store, bool is_shared = false) {
    namespace fs = std::filesystem;
    const fs::path hunts = fs::absolute(store) / "hunt";
    for (fs::path above = hunts; !is_shared && !fs::exists(above); above = above.parent_path()) {
      made_.push_back(above);
    }
    workbench::make_store(hunts.parent_path());
    // Runs are known by their canonical paths, which keep_run() compares with this one.
    path_ = fs::canonical(workbench::make_timed_folder(hunts, std::chrono::system_clock::now()));
  }
  ~HuntFolder() {
    if (is_kept_) return;
    std::error_code ignored;
    std::filesystem::remove_all(path_, ignored);
    for (std::size_t level = 0; level < made_.size(); ++level) {
      if (level == 1) workbench::remove_unused_store(made_[level]);
      std::filesystem::remove(made_[level], ignored);  // if it is empty
    }
  }
  HuntFolder(const HuntFolder&) = delete;
  HuntFolder& operator=(const HuntFolder&) = delete;

  const std::filesystem::path& path() const { return path_; }
  void keep() { is_kept_ = true; }

 private:
  std::filesystem::path path_;
  std::vector<std::filesystem::path> made_;  // hunt/, the store, and those above it
  bool is_kept_ = false;
};

}  // namespace bruit::cli
