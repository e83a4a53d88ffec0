// RunStore: the runs of a store, for reading. store.h in the workbench is how they came there.
//
// Nothing outside the store can be reached through it: names with a separator, "." and ".." are
// refused, and so is a link that leads out of the store.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace bruit::serve {

struct RunName {
  std::string workload;
  std::string time;
};

class RunStore {
 public:
  explicit RunStore(std::filesystem::path root) : root_(std::move(root)) {}

  const std::filesystem::path& root() const { return root_; }
  // Newest first. Empty if there is no store yet.
  std::vector<RunName> runs() const;
  // Returns the path, inside the directory of a finished hunt, of the failing test that it kept:
  // {..., workload, time}. Returns an empty path for any other run.
  std::vector<std::string> test_directory(const RunName& run) const;
  // The files of a run, by their path inside its folder, in order. Nothing if there is no such run.
  struct File {
    std::string name;  // "results.edn", "node-logs/n0.log"
    std::uint64_t size = 0;
  };
  std::optional<std::vector<File>> files(const RunName& run) const;
  // Where the file is. Nothing if the run has none of this name.
  std::optional<std::filesystem::path> file(const RunName& run,
                                            const std::vector<std::string>& name) const;
  // The directory of a run, for readers that open its files themselves. Nothing if an entry is a
  // link that file() refuses, or a special file.
  std::optional<std::filesystem::path> directory(const RunName& run) const;

 private:
  std::optional<std::filesystem::path> inside(const std::vector<std::string>& parts) const;

  std::filesystem::path root_;
};

}  // namespace bruit::serve
