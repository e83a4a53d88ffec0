// An SQLite VFS that uses real files and skips their syncs, for runs in virtual time.
#pragma once

#include <sqlite3.h>

#include <map>

namespace bruit::bench {

// Registers the VFS and returns its name. Files must be opened by one thread at a time.
inline const char* unsynced_vfs() {
  static sqlite3_vfs* const base = sqlite3_vfs_find(nullptr);
  static sqlite3_vfs vfs = [] {
    sqlite3_vfs copy = *base;
    copy.zName = "unsynced";
    copy.xOpen = [](sqlite3_vfs*, const char* name, sqlite3_file* file, int flags, int* out) {
      static std::map<const sqlite3_io_methods*, sqlite3_io_methods> replacements;
      const int code = base->xOpen(base, name, file, flags, out);
      if (code != SQLITE_OK) return code;
      auto& methods = replacements.try_emplace(file->pMethods, *file->pMethods).first->second;
      methods.xSync = [](sqlite3_file*, int) { return SQLITE_OK; };
      file->pMethods = &methods;
      return code;
    };
    return copy;
  }();
  sqlite3_vfs_register(&vfs, 0);
  return vfs.zName;
}

}  // namespace bruit::bench
