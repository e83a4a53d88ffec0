// The part of SQLite that a journal needs, with owners for what it hands out.
#pragma once

#include <sqlite3.h>

#include <cstdint>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>

namespace bruit::journal {

// `code` is one of SQLite's extended result codes.
class SqliteError : public std::runtime_error {
 public:
  SqliteError(int code, const std::string& text) : std::runtime_error(text), code_(code) {}
  int code() const { return code_; }
  int primary_code() const { return code_ & 0xff; }

 private:
  int code_;
};

// Takes the result of a call that changes `file`, and returns the code that SQLite should get. It
// keeps the errno of a failure for this thread's next with_reason(), because SQLite can lose it.
int note_file_result(sqlite3_file* file, int code);
// Adds the system's error to the `text` of a result code. `reason` is SQLite's guess of the errno.
std::string with_reason(std::string text, int code, int reason = 0);

// Parameters count from 1, columns from 0.
class Statement {
 public:
  Statement(sqlite3* database, std::string_view sql);

  void bind(int parameter, std::int64_t number);
  // `bytes` stay valid until the next run.
  void bind(int parameter, std::string_view bytes);
  // True if there is a row.
  bool step();
  // To the end, and ready to be run again.
  void run();
  void reset();

  std::int64_t integer(int column) const;
  // Valid until the next step.
  std::string_view bytes(int column) const;
  // SQLITE_INTEGER, SQLITE_BLOB, ...
  int type(int column) const { return sqlite3_column_type(statement_.get(), column); }

 private:
  void check(int code) const;

  struct Finalize {
    void operator()(sqlite3_stmt* statement) const { sqlite3_finalize(statement); }
  };
  std::unique_ptr<sqlite3_stmt, Finalize> statement_;
};

class Database {
 public:
  // `vfs`: a name that SQLite knows; null for the usual one.
  Database(const std::string& file, int flags, const char* vfs);

  void execute(const char* sql);
  // These two compile a statement only once. They return the first column of its first row, if any.
  std::int64_t number(const char* query) const;
  void run(const char* statement) { number(statement); }
  // Whether closing it leaves the write-ahead log beside it, and the file as it is. At first not.
  void keep_log_at_end(bool keep);
  sqlite3* get() const { return database_.get(); }
  bool in_transaction() const { return sqlite3_get_autocommit(database_.get()) == 0; }

 private:
  struct Close {
    void operator()(sqlite3* database) const { sqlite3_close_v2(database); }
  };
  std::unique_ptr<sqlite3, Close> database_;
  mutable std::map<std::string, Statement, std::less<>> statements_;
};

}  // namespace bruit::journal
