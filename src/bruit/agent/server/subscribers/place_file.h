// PlaceFile: keeps a PlaceRecord in the data directory, as a log that is rewritten when it has
// grown.
//
// The file has its version and then frames, each of which is a string of changes and its checksum.
// The first frame is a whole record. A crash can tear the last one, which then does not count.
#pragma once

#include <cstddef>
#include <filesystem>
#include <future>
#include <optional>
#include <system_error>

#include "bruit/agent/server/subscribers/place_record.h"

namespace bruit::agent {

class PlaceFile {
 public:
  static constexpr const char* name = "subscriptions";

  explicit PlaceFile(const std::filesystem::path& data_dir)
      : path_(std::filesystem::absolute(data_dir / name)) {}

  // Returns nothing if there is no file. It also logs a warning if the file is unusable.
  std::optional<PlaceRecord> load() const;

  // Begins to write the changes of `record` on another thread, unless a write is still running.
  void begin_write(PlaceRecord& record);
  // Whether begin_write() is due again, even if the record does not change.
  bool is_unsettled() const { return writing_.valid() || has_failed_; }
  // Returns when the record is durable, or the write has failed.
  void write(PlaceRecord& record);

 private:
  std::future<std::error_code> start(PlaceRecord& record, std::launch policy);
  void end_write(std::error_code error);

  std::filesystem::path path_;
  std::future<std::error_code> writing_;  // valid until end_write() has its result
  std::size_t room_ = 0;     // for further frames; zero if the next write must replace the file
  bool has_failed_ = false;  // the latest write
};

}  // namespace bruit::agent
