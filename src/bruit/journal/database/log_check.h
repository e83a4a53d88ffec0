// Finds damage in a write-ahead log before SQLite opens it. SQLite takes the first frame that fails
// its checksum for the end of the log, and silently discards all later ones.
//
// The format is described at the top of SQLite's src/wal.c.
#pragma once

#include <cstdint>
#include <filesystem>

namespace bruit::journal {

enum class LogState : std::uint8_t {
  absent,  // or unreadable, which SQLite reports
  empty,   // it has no frame; normal unless the database has a UseMark
  // No damage is evident. The last transaction may be torn, and outdated frames may follow it.
  plausible,
  damaged_header,
  damaged_frame,  // completed transactions follow an invalid frame
};

// Reads the file once, and changes nothing.
LogState check_log(const std::filesystem::path& log);

}  // namespace bruit::journal
