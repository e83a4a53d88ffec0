// Recognises the files that test runners and compilers keep to save work or to record a run.
// They do not decide what the program under test does.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <utility>

namespace bruit::sandbox {

// It remembers the directories that it has examined.
class CacheFinder {
 public:
  // Any program may put a CACHEDIR.TAG into any directory, such as one with the programs that it
  // has built. Only the named caches of tools are known to verify what they hold.
  enum class Scope : std::uint8_t { named, named_or_tagged };

  // A directory that contains `project` does not count, or a project in ~/.cache would have no
  // shared file at all. All paths are those below `root`.
  explicit CacheFinder(const std::filesystem::path& project, std::string root = {},
                       Scope scope = Scope::named_or_tagged)
      : inside_(project / ""), root_(std::move(root)), scope_(scope) {}

  // Whether an absolute path is such a file, or is or lies in such a directory.
  bool contain(const std::filesystem::path& path);

 private:
  std::string inside_;
  std::string root_;
  Scope scope_;
  std::map<std::string, bool> is_cache_;  // by path
};

// Whether its own name shows that it is such a file, wherever it is.
bool has_name_of_cache_file(const std::filesystem::path& path);

}  // namespace bruit::sandbox
