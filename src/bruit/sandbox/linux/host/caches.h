// Recognises the files that test runners and compilers keep to save work or to record a run. Tests
// share them, but they do not decide what the program under test does.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <utility>

namespace bruit::sandbox {

// It remembers the directories that it has examined.
class CacheFinder {
 public:
  // A directory that contains `project` does not count, or a project in ~/.cache would have no
  // shared file at all. All paths are those below `root`.
  explicit CacheFinder(const std::filesystem::path& project, std::string root = {})
      : inside_(project / ""), root_(std::move(root)) {}

  // Whether an absolute path is such a file, or is or lies in such a directory.
  bool contain(const std::filesystem::path& path);

 private:
  std::string inside_;
  std::string root_;
  std::map<std::string, bool> is_cache_;  // by path
};

// Whether its own name shows that it is such a file, wherever it is.
bool has_name_of_cache_file(const std::filesystem::path& path);

// Whether it is where a test runner notes the tests that have failed. That saves no work, and can
// change the runner's next run.
bool is_record_of_failures(const std::filesystem::path& path);

}  // namespace bruit::sandbox
