#include "bruit/journal/database/use_mark.h"

#include <string>

namespace bruit::journal {
namespace {

// What has a meaning in SQLite's addresses of files.
std::string escaped(const std::string& path) {
  std::string text;
  for (const char character : path) {
    if (character == '%') {
      text += "%25";
    } else if (character == '?') {
      text += "%3f";
    } else if (character == '#') {
      text += "%23";
    } else {
      text += character;
    }
  }
  return text;
}

}  // namespace

bool UseMark::is_left_in(const std::filesystem::path& file) {
  const std::string address = escaped(std::filesystem::absolute(file).string());
  const Database database("file:" + address + "?immutable=1",
                          SQLITE_OPEN_READONLY | SQLITE_OPEN_URI, nullptr);
  return is_set_in(database);
}

bool UseMark::is_set_in(const Database& database) {
  Statement mark(database.get(), "SELECT 1 FROM sqlite_schema WHERE name = 'in_use'");
  return mark.step();
}

UseMark::UseMark(Database& database) : database_(database) { set(); }

void UseMark::set() {
  if (is_set_) return;
  try {
    database_.execute("CREATE TABLE IF NOT EXISTS in_use(yes); PRAGMA wal_checkpoint");
    is_set_ = true;
  } catch (const SqliteError& error) {
    // append() will say what is wrong with the disk.
    if (error.primary_code() != SQLITE_FULL && error.primary_code() != SQLITE_IOERR) throw;
  }
}

UseMark::~UseMark() {
  try {
    database_.execute("DROP TABLE IF EXISTS in_use");
  } catch (const SqliteError&) {
    // The mark stays, and so must the log.
    database_.keep_log_at_end(true);
  }
}

}  // namespace bruit::journal
