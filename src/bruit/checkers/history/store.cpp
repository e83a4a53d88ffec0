#include "bruit/checkers/history/store.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <ctime>
#include <optional>
#include <ostream>
#include <string>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "bruit/basics/excerpt.h"
#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/history/results_text.h"
#include "bruit/platform/files.h"

namespace bruit::workbench {
namespace {

namespace fs = std::filesystem;
using std::chrono::milliseconds;

constexpr const char* ignore_file_name = ".gitignore";
constexpr std::string_view store_mark = "# Created by bruit, whose store holds only results.";

[[noreturn]] void fail(std::string_view doing, const fs::path& what, std::string_view why) {
  throw StoreError(fmt::format("cannot {} {}: {}", doing, what.string(), why));
}

// A name for what is not complete yet, beside `path`: hidden. `writer` is what nobody else uses who
// may write the same at the same time.
fs::path temporary_name(const fs::path& path, std::string_view writer) {
  return path.parent_path() / fmt::format(".{}.{}.tmp", path.filename().string(), writer);
}

void rename_over(const fs::path& temporary, const fs::path& path, std::string_view doing) {
  std::error_code error;
  fs::rename(temporary, path, error);
  if (!error) return;
  std::error_code ignored;  // the error to report is the one above
  fs::remove(temporary, ignored);
  fail(doing, path, error.message());
}

// Points `link` to `target`, a run's folder relative to the link's.
void replace_link(const fs::path& link, const fs::path& target) {
  std::string run = target.string();
  std::replace(run.begin(), run.end(), '/', '-');
  const fs::path temporary = temporary_name(link, run);
  std::error_code error;
  fs::create_directory_symlink(target, temporary, error);
  if (error) fail("create the link", link, error.message());
  rename_over(temporary, link, "create the link");
}

void make_folder(const fs::path& folder) {
  std::error_code error;
  fs::create_directories(folder, error);
  if (error) fail("create the directory", folder, error.message());
}

bool is_plain_name(std::string_view name) {
  return !name.empty() && name != "." && name != ".." &&
         name.find_first_of(std::string_view("/\0", 2)) == std::string_view::npos;
}

// Tools leave these in any directory, and another run may be replacing a link.
bool is_stray_file(const std::string& name) {
  return name == ignore_file_name || name == ".gitkeep" || name == ".keep" || name == ".DS_Store" ||
         (name.starts_with('.') && name.ends_with(".tmp"));
}

// Jepsen's names begin as store_timestamp() does, and end with the time zone.
bool is_timestamp(std::string name) {
  std::ranges::replace_if(name, [](char c) { return c >= '0' && c <= '9'; }, '0');
  return name.starts_with("00000000T000000.000");
}

bool is_link_to_run(const fs::path& path) {
  std::error_code ignored;
  return (path.filename() == "latest" || path.filename() == "current") &&
         is_timestamp(fs::read_symlink(path, ignored).filename());
}

bool begins_with(const fs::path& file, std::string_view text) {
  std::string line;
  return std::getline(std::ifstream(file), line) && line.starts_with(text);
}

// Returns an entry that a store of Maelstrom or bruit would not have. The directory of a workload
// is empty once its runs were deleted, and the links of the store then show what it is.
std::optional<fs::path> find_foreign_entry(const fs::path& root) {
  const bool has_link = is_link_to_run(root / "current") || is_link_to_run(root / "latest");
  std::error_code error;
  for (const fs::directory_entry& entry : fs::directory_iterator(root, error)) {
    const std::string name = entry.path().filename();
    if (is_stray_file(name) || is_link_to_run(entry)) continue;
    bool is_known = has_link || name == "hunt";
    for (const fs::directory_entry& inner : fs::directory_iterator(entry, error)) {
      if (is_stray_file(inner.path().filename())) continue;
      is_known = is_timestamp(inner.path().filename()) || is_link_to_run(inner) ||
                 (name == "findings" && begins_with(inner, "# finding: "));
      if (!is_known) return inner.path();
    }
    if (!is_known || !entry.is_directory(error)) return entry.path();
  }
  return std::nullopt;
}

}  // namespace

std::string store_timestamp(std::chrono::system_clock::time_point time) {
  const auto since_epoch = std::chrono::floor<milliseconds>(time.time_since_epoch());
  const auto seconds = std::chrono::floor<std::chrono::seconds>(since_epoch);
  const auto clock = static_cast<std::time_t>(seconds.count());
  std::tm utc{};
  ::gmtime_r(&clock, &utc);
  return fmt::format("{:04}{:02}{:02}T{:02}{:02}{:02}.{:03}Z", utc.tm_year + 1900, utc.tm_mon + 1,
                     utc.tm_mday, utc.tm_hour, utc.tm_min, utc.tm_sec,
                     (since_epoch - seconds).count());
}

fs::path make_timed_folder(const fs::path& parent, std::chrono::system_clock::time_point time) {
  make_folder(parent);
  while (true) {
    fs::path folder = parent / store_timestamp(time);
    std::error_code error;
    if (fs::create_directory(folder, error)) return folder;
    // An existing folder is no error, an existing file is.
    if (error && error != std::errc::file_exists) {
      fail("create the directory", folder, error.message());
    }
    time += milliseconds(1);
  }
}

void make_store(const fs::path& root) {
  make_folder(root);
  const bool has_mark = begins_with(root / ignore_file_name, store_mark);
  if (const auto foreign = has_mark ? std::nullopt : find_foreign_entry(root)) {
    throw StoreError(fmt::format(
        "cannot use {} as the store: it has {}, which neither bruit nor Maelstrom has written. Name "
        "a new or empty directory with --store",
        root.string(), fit_to_show(foreign->string())));
  }
  // Only its owner can close a store, and some file systems have no modes.
  std::error_code ignored;
  fs::permissions(root, fs::perms::group_all | fs::perms::others_all, fs::perm_options::remove, ignored);
  // The runs of a store that git keeps by such a file are not meant to be committed.
  const bool is_kept = fs::exists(root / ".gitkeep", ignored) || fs::exists(root / ".keep", ignored);
  const bool is_unused = std::ranges::all_of(fs::directory_iterator(root, ignored), [](const auto& entry) {
    return is_stray_file(entry.path().filename());
  });
  if (is_kept || is_unused) std::ofstream(root / ignore_file_name, std::ios::noreplace) << store_mark << "\n*\n";
}

bool is_store(const fs::path& root) {
  std::error_code error;
  return fs::is_directory(root, error) && !fs::is_empty(root, error) &&
         (begins_with(root / ignore_file_name, store_mark) || !find_foreign_entry(root));
}

void remove_unused_store(const fs::path& root) {
  std::error_code error;
  for (fs::directory_iterator entry(root, error); !error && entry != end(entry);
       entry.increment(error)) {
    if (entry->path().filename() != ignore_file_name) return;
  }
  fs::remove(root / ignore_file_name, error);
  fs::remove(root, error);
}

Store::Store(fs::path root, std::string workload, fs::path folder)
    : root_(std::move(root)), workload_(std::move(workload)), folder_(std::move(folder)) {}

Store Store::create(const fs::path& root, std::string_view workload,
                    std::chrono::system_clock::time_point start) {
  if (!is_plain_name(workload)) {
    fail("create the directory", root / workload, "expected a plain name for the workload");
  }
  make_store(root);
  fs::path folder = make_timed_folder(root / workload, start);
  make_folder(folder / "node-logs");
  Store store(root, std::string(workload), std::move(folder));
  replace_link(root / "current", fs::path(workload) / store.folder_.filename());
  return store;
}

StoreFile::StoreFile(const fs::path& path)
    : path_(path), temporary_(temporary_name(path, std::to_string(::getpid()))), buffer_(1 << 18) {
  out_.rdbuf()->pubsetbuf(buffer_.data(), static_cast<std::streamsize>(buffer_.size()));
  const fs::path folder = path_.parent_path().empty() ? "." : path_.parent_path();
  nameless_ = platform::open_unnamed_file(folder);
  errno = 0;
  out_.open(nameless_ < 0 ? temporary_ : platform::path_of_descriptor(nameless_),
            std::ios::binary | std::ios::trunc);
  if (!out_) fail("write", path_, std::generic_category().message(errno));
}

StoreFile::~StoreFile() {
  if (nameless_ >= 0) ::close(nameless_);
  if (committed_) return;
  out_.close();
  if (nameless_ >= 0) return;
  std::error_code ignored;  // whatever kept it from being committed is what is reported
  fs::remove(temporary_, ignored);
}

void remove_tree(const fs::path& path) {
  std::error_code error;
  fs::remove_all(path, error);
  if (!error) return;
  std::error_code ignored;
  fs::permissions(path, fs::perms::owner_all, fs::perm_options::add, ignored);
  for (fs::recursive_directory_iterator entry(path, error); !error && entry != end(entry);
       entry.increment(error)) {
    if (entry->symlink_status(ignored).type() != fs::file_type::directory) continue;
    fs::permissions(*entry, fs::perms::owner_all, fs::perm_options::add, ignored);
  }
  fs::remove_all(path, ignored);
}

void write_whole_file(const fs::path& path, std::string_view content) {
  StoreFile file(path);
  file.stream().write(content.data(), static_cast<std::streamsize>(content.size()));
  file.commit();
}

void StoreFile::commit() {
  const bool failed_before = !out_;
  errno = 0;
  out_.close();
  if (failed_before) fail("write", path_, "a write failed; is the disk full?");
  if (!out_) fail("write", path_, std::generic_category().message(errno));
  std::error_code ignored;  // what a process of the same number may have left
  if (nameless_ >= 0) fs::remove(temporary_, ignored);
  if (nameless_ >= 0 && ::linkat(AT_FDCWD, platform::path_of_descriptor(nameless_).c_str(),
                                 AT_FDCWD, temporary_.c_str(), AT_SYMLINK_FOLLOW) != 0) {
    fail("write", path_, std::generic_category().message(errno));
  }
  rename_over(temporary_, path_, "write");
  committed_ = true;
}

std::unique_ptr<StoreFile> Store::open_file(std::string_view name) const {
  const fs::path path = folder_ / name;
  if (!is_plain_name(name)) fail("write", path, "expected a plain file name");
  return std::make_unique<StoreFile>(path);
}

void Store::write_file(std::string_view name,
                       const std::function<void(std::ostream&)>& write) const {
  const auto file = open_file(name);
  write(file->stream());
  file->commit();
}

void Store::write_file(std::string_view name, std::string_view content) const {
  write_file(name, [&](std::ostream& out) {
    out.write(content.data(), static_cast<std::streamsize>(content.size()));
  });
}

void Store::write_history(const History& history) const {
  write_file("history.edn", [&](std::ostream& out) { write_history_edn(out, history); });
  write_file("history.txt", [&](std::ostream& out) { write_history_txt(out, history); });
}

void Store::write_results(const Edn& results) const {
  write_file("results.edn", results_edn(results));
  write_file("results.json", results_json(results));
}

void Store::mark_latest() const {
  replace_link(root_ / workload_ / "latest", folder_.filename());
  replace_link(root_ / "latest", fs::path(workload_) / folder_.filename());
}

}  // namespace bruit::workbench
