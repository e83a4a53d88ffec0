#include "bruit/cli/stored/latest.h"

#include <system_error>

#include "bruit/cli/hunt/kept_run.h"
#include "bruit/report/run_record.h"

namespace bruit::cli {

namespace fs = std::filesystem;

// The directories of runs and of searches are named by the time of their start, so that their names
// sort in that order.
std::optional<fs::path> newest_finding(const fs::path& store) {
  std::optional<fs::path> newest;
  std::error_code ignored;
  for (const fs::directory_entry& search : fs::directory_iterator(store / "hunt", ignored)) {
    const fs::path file = search.path() / finding_file_name;
    if (fs::is_regular_file(file, ignored) && (!newest || file > *newest)) newest = file;
  }
  return newest;
}

fs::path stored_path(const fs::path& store, const std::string& name) {
  const auto finding = name == "latest" ? newest_finding(store) : std::nullopt;
  if (!finding) return store / name;
  std::error_code ignored;
  const fs::path search = finding->parent_path();
  if (fs::canonical(store / name, ignored).filename() > search.filename()) return store / name;
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(search, ignored)) {
    if (entry.path().filename() == workbench::report::replay_finding_file_name) {
      return entry.path().parent_path();
    }
  }
  return store / name;
}

}  // namespace bruit::cli
