#include "bruit/serve/run_store.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <system_error>
#include <tuple>
#include <utility>

namespace bruit::serve {
namespace {

namespace fs = std::filesystem;

// Calls `take` for each entry; stops, without a word, where the folder cannot be read.
template <typename Take>
void for_each_entry(const fs::path& folder, Take take) {
  std::error_code error;
  for (fs::directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error)) {
    take(*entry);
  }
}

// Parses the name of a run's directory. bruit writes UTC, as in "20261121T044930.123Z". Maelstrom
// writes local time, as in "20261121T054930.123+0100". Returns nothing for any other name.
std::optional<std::chrono::sys_seconds> start_of_run(std::string_view name) {
  const auto is_digits = [](std::string_view text) {
    return text.find_first_not_of("0123456789") == std::string_view::npos;
  };
  const auto number = [&](std::size_t at, std::size_t size) {
    const std::string_view digits = name.substr(at, size);
    return is_digits(digits) ? std::stoi(std::string(digits)) : 0;
  };
  if (name.size() < 16 || name[8] != 'T' || !is_digits(name.substr(0, 8))) return std::nullopt;
  std::chrono::minutes offset{};
  if (name.back() != 'Z') {
    const std::size_t sign = name.size() - 5;
    if (name[sign] != '+' && name[sign] != '-') return std::nullopt;
    if (!is_digits(name.substr(sign + 1))) return std::nullopt;
    offset = std::chrono::minutes(60 * number(sign + 1, 2) + number(sign + 3, 2));
    if (name[sign] == '-') offset = -offset;
  }
  const std::chrono::sys_days day = std::chrono::year(number(0, 4)) / number(4, 2) / number(6, 2);
  return day + std::chrono::seconds(3600 * number(9, 2) + 60 * number(11, 2) + number(13, 2)) -
         offset;
}

bool is_time(std::string_view name) { return start_of_run(name).has_value(); }

bool is_real_folder(const fs::directory_entry& entry) {
  std::error_code error;
  return !entry.is_symlink(error) && entry.is_directory(error);
}

bool is_plain_name(const std::string& name) {
  return !name.empty() && name != "." && name != ".." &&
         name.find_first_of(std::string_view("/\\\0", 3)) == std::string::npos;
}

}  // namespace

std::vector<RunName> RunStore::runs() const {
  std::vector<RunName> found;
  for_each_entry(root_, [&](const fs::directory_entry& workload) {
    if (!is_real_folder(workload)) return;
    for_each_entry(workload.path(), [&](const fs::directory_entry& run) {
      std::string time = run.path().filename().string();
      if (is_real_folder(run) && is_time(time)) {
        found.push_back({workload.path().filename().string(), std::move(time)});
      }
    });
  });
  std::vector<std::pair<std::chrono::sys_seconds, RunName>> dated;
  dated.reserve(found.size());
  for (RunName& run : found) dated.emplace_back(*start_of_run(run.time), std::move(run));
  std::sort(dated.begin(), dated.end(), [](const auto& a, const auto& b) {
    return std::tie(b.first, b.second.time, a.second.workload) <
           std::tie(a.first, a.second.time, b.second.workload);
  });
  for (std::size_t i = 0; i < dated.size(); ++i) found[i] = std::move(dated[i].second);
  return found;
}

std::vector<std::string> RunStore::test_directory(const RunName& run) const {
  // A hunt writes its schedule when it has removed all tests but one.
  if (run.workload != "hunt" || !file(run, {"schedule.txt"})) return {};
  std::vector<std::string> path;
  fs::path directory = root_ / run.workload / run.time;
  constexpr std::size_t depth_max = 3;  // <job>/<workload>/<time>
  while (path.size() < depth_max) {
    std::string inner;
    for_each_entry(directory, [&](const fs::directory_entry& entry) {
      if (is_real_folder(entry)) inner = entry.path().filename().string();
    });
    if (inner.empty()) break;
    directory /= inner;
    path.push_back(inner);
    if (is_time(inner)) return path;
  }
  return {};
}

std::optional<fs::path> RunStore::inside(const std::vector<std::string>& parts) const {
  fs::path path = root_;
  for (const auto& part : parts) {
    if (!is_plain_name(part)) return std::nullopt;
    path /= part;
  }
  std::error_code error;
  const fs::path root = fs::canonical(root_, error);
  if (error) return std::nullopt;
  fs::path real = fs::canonical(path, error);
  if (error) return std::nullopt;
  const auto [root_end, ignored] =
      std::mismatch(root.begin(), root.end(), real.begin(), real.end());
  if (root_end != root.end()) return std::nullopt;
  return real;
}

std::optional<std::vector<RunStore::File>> RunStore::files(const RunName& run) const {
  const auto folder = inside({run.workload, run.time});
  std::error_code error;
  if (!folder || !fs::is_directory(*folder, error)) return std::nullopt;
  std::vector<File> found;
  const auto add = [&](const fs::directory_entry& entry, const std::string& prefix) {
    std::error_code failed;
    if (!entry.is_regular_file(failed)) return;
    const auto size = entry.file_size(failed);
    found.push_back({prefix + entry.path().filename().string(), failed ? 0 : size});
  };
  const auto add_all = [&](const std::string& prefix) {
    for_each_entry(*folder / prefix, [&](const fs::directory_entry& entry) { add(entry, prefix); });
  };
  std::string test;
  for (const std::string& part : test_directory(run)) test += part + "/";
  add_all("");
  if (!test.empty()) add_all(test);
  add_all(test + "node-logs/");
  std::sort(found.begin(), found.end(),
            [](const File& a, const File& b) { return a.name < b.name; });
  return found;
}

std::optional<fs::path> RunStore::file(const RunName& run,
                                       const std::vector<std::string>& name) const {
  std::vector<std::string> parts{run.workload, run.time};
  parts.insert(parts.end(), name.begin(), name.end());
  if (name.empty()) return std::nullopt;
  auto path = inside(parts);
  std::error_code error;
  if (!path || !fs::is_regular_file(*path, error)) return std::nullopt;
  // Behind links: `latest` is a run, too, and somebody's notes are none.
  const fs::path place = path->lexically_relative(fs::canonical(root_, error));
  const bool is_of_a_run =
      std::distance(place.begin(), place.end()) > 2 && is_time(std::next(place.begin())->string());
  return is_of_a_run ? path : std::nullopt;
}

std::optional<fs::path> RunStore::directory(const RunName& run) const {
  auto folder = inside({run.workload, run.time});
  std::error_code error;
  if (!folder || !fs::is_directory(*folder, error)) return std::nullopt;
  bool is_safe = true;
  for_each_entry(*folder, [&](const fs::directory_entry& entry) {
    is_safe = is_safe && (is_real_folder(entry) || file(run, {entry.path().filename().string()}));
  });
  return is_safe ? folder : std::nullopt;
}

}  // namespace bruit::serve
