// UseMark: a table that is in a journal while a process uses it, and stays if that is killed.
//
// A clean end leaves no write-ahead log, so without the mark a log that has gone missing would look
// like one.
#pragma once

#include <filesystem>

#include "bruit/journal/database/sqlite.h"

namespace bruit::journal {

class UseMark {
 public:
  // Whether the last process that used the file was killed. Looks at the file alone, and leaves
  // nothing beside it. For one that nobody uses.
  static bool is_left_in(const std::filesystem::path& file);
  static bool is_set_in(const Database& database);

  // Sets the mark.
  explicit UseMark(Database& database);
  ~UseMark();
  UseMark(const UseMark&) = delete;
  UseMark& operator=(const UseMark&) = delete;

  // In the file itself and not only in its log. Does nothing if the disk is full, so it is to be
  // called before each write; nor if it is set.
  void set();

 private:
  Database& database_;
  bool is_set_ = false;
};

}  // namespace bruit::journal
