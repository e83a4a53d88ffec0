#include "bruit/journal/journal_place.h"

#include <algorithm>
#include <utility>

#include "bruit/journal/database/use_mark.h"
#include "bruit/journal/journal_file.h"

namespace bruit::journal {
namespace {

namespace fs = std::filesystem;

fs::path behind_links(fs::path file) {
  constexpr int most = 40;  // as Linux
  std::error_code error;
  for (int links = 0; links < most && fs::is_symlink(file, error); ++links) {
    file = file.parent_path() / fs::read_symlink(file, error);
  }
  return file;
}

bool has_content(const fs::path& file) {
  std::error_code error;
  const auto size = fs::file_size(file, error);
  return !error && size > 0;
}

}  // namespace

JournalPlace::JournalPlace(fs::path name)
    : name_(std::move(name)), file_(behind_links(name_)), log_(file_.string() + "-wal") {}

void JournalPlace::check() const {
  std::error_code error;
  if (fs::exists(file_, error) && !fs::is_regular_file(file_, error)) {
    throw JournalError(file_.string() +
                       " is a directory or a device; expected a journal file, or an unused path");
  }
  if (has_content(file_)) {
    if (fs::exists(log_, error) || !UseMark::is_left_in(file_)) return;
    throw JournalError(file_.string() + " was in use when its process was killed, and " +
                       log_.string() +
                       ", which has the latest values, is missing. Restore it, or continue without "
                       "those values: touch " +
                       log_.string());
  }
  // To SQLite a log without its database is a left-over, and it would begin anew.
  if (!has_content(log_)) return;
  throw JournalError(file_.string() + " is empty or missing, but " + log_.string() +
                     " has values. Restore the journal from a backup, or move the -wal file away "
                     "to start a new journal");
}

// The process may go to another folder.
void JournalPlace::remember() {
  open_ = {PlacedFile(fs::absolute(name_)), PlacedFile(fs::absolute(log_))};
}

bool JournalPlace::is_kept() const {
  return std::all_of(open_.begin(), open_.end(),
                     [](const PlacedFile& file) { return file.is_in_place(); });
}

}  // namespace bruit::journal
