#include "bruit/journal/database/sqlite.h"

#include <cerrno>
#include <system_error>
#include <utility>

namespace bruit::journal {
namespace {

thread_local int noted_errno = 0;

[[noreturn]] void fail(sqlite3* database, int code) {
  if (database == nullptr) throw SqliteError(code, sqlite3_errstr(code));
  if (const int extended = sqlite3_extended_errcode(database); extended != SQLITE_OK) {
    code = extended;
  }
  throw SqliteError(code,
                    with_reason(sqlite3_errmsg(database), code, sqlite3_system_errno(database)));
}

}  // namespace

// "disk I/O error" alone helps nobody.
std::string with_reason(std::string text, int code, int reason) {
  const int kind = code & 0xff;
  if (const int noted = std::exchange(noted_errno, 0); noted != 0) reason = noted;
  if (reason != 0 && (kind == SQLITE_IOERR || kind == SQLITE_CANTOPEN)) {
    text += " (" + std::generic_category().message(reason) + ")";
  }
  return text;
}

int note_file_result(sqlite3_file* file, int code) {
  if ((code & 0xff) != SQLITE_IOERR) return code;
  file->pMethods->xFileControl(file, SQLITE_FCNTL_LAST_ERRNO, &noted_errno);
  // SQLite knows only ENOSPC as a full disk. After a failed sync, the bytes may still be stored.
  return code == SQLITE_IOERR_WRITE && noted_errno == EDQUOT ? SQLITE_FULL : code;
}

Statement::Statement(sqlite3* database, std::string_view sql) {
  sqlite3_stmt* statement = nullptr;
  const int code = sqlite3_prepare_v3(database, sql.data(), static_cast<int>(sql.size()),
                                      SQLITE_PREPARE_PERSISTENT, &statement, nullptr);
  if (code != SQLITE_OK) fail(database, code);
  statement_.reset(statement);
}

void Statement::check(int code) const {
  if (code != SQLITE_OK) fail(sqlite3_db_handle(statement_.get()), code);
}

void Statement::bind(int parameter, std::int64_t number) {
  check(sqlite3_bind_int64(statement_.get(), parameter, number));
}

void Statement::bind(int parameter, std::string_view bytes) {
  // Without an address SQLite takes an empty blob for NULL.
  const char* data = bytes.empty() ? "" : bytes.data();
  check(sqlite3_bind_blob64(statement_.get(), parameter, data, bytes.size(), SQLITE_STATIC));
}

bool Statement::step() {
  const int code = sqlite3_step(statement_.get());
  if (code == SQLITE_ROW) return true;
  if (code == SQLITE_DONE) return false;
  try {
    fail(sqlite3_db_handle(statement_.get()), code);
  } catch (const SqliteError&) {
    sqlite3_reset(statement_.get());  // which may change the error
    throw;
  }
}

void Statement::run() {
  while (step()) {
  }
  reset();
}

void Statement::reset() { sqlite3_reset(statement_.get()); }

std::int64_t Statement::integer(int column) const {
  return sqlite3_column_int64(statement_.get(), column);
}

std::string_view Statement::bytes(int column) const {
  const auto* data = static_cast<const char*>(sqlite3_column_blob(statement_.get(), column));
  const int size = sqlite3_column_bytes(statement_.get(), column);
  return data == nullptr ? std::string_view()
                         : std::string_view(data, static_cast<std::size_t>(size));
}

Database::Database(const std::string& file, int flags, const char* vfs) {
  sqlite3* database = nullptr;
  const int code = sqlite3_open_v2(file.c_str(), &database, flags, vfs);
  database_.reset(database);
  if (code != SQLITE_OK) fail(database, code);
  sqlite3_extended_result_codes(database, 1);
}

void Database::keep_log_at_end(bool keep) {
  sqlite3_db_config(database_.get(), SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, keep ? 1 : 0, nullptr);
}

std::int64_t Database::number(const char* query) const {
  auto known = statements_.find(std::string_view(query));
  if (known == statements_.end()) known = statements_.try_emplace(query, get(), query).first;
  Statement& statement = known->second;
  const std::int64_t number = statement.step() ? statement.integer(0) : 0;
  statement.reset();
  return number;
}

void Database::execute(const char* sql) {
  const int code = sqlite3_exec(database_.get(), sql, nullptr, nullptr, nullptr);
  if (code != SQLITE_OK) fail(database_.get(), code);
}

}  // namespace bruit::journal
