// RestartRecord: what one process leaves due for the restart window of the next, and its file.
//
// The file is next to the journal, which is complete without it. Releases that do not know the
// file ignore it, and core::DueItems::describes() detects that one of them has run since.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "bruit/core/feed/restart_window.h"
#include "bruit/mesh/batch.h"
#include "bruit/mesh/options.h"

namespace bruit::mesh::detail {

struct RestartRecord {
  static constexpr const char* file_name = "member.restart";

  struct Key {
    Space space = 0;
    std::string name{};
    bool has_expired = false;
  };

  std::optional<core::DueItems> items{};  // empty if the process has had no window, and has crashed
  std::vector<Key> keys{};                // whose latest change is due
  bool lacks_keys = false;                // further changes may be due, whose keys are not listed
  Duration expired_until{};  // since 1970; the expiries before this time were reported as changes
};

std::string encode_restart_record(const RestartRecord& record);
// Returns nothing if the bytes are damaged or of a later version.
std::optional<RestartRecord> decode_restart_record(std::string_view bytes);

// Returns the record in Options::data_dir, if there is one that describes `feed`. It logs a warning
// if the file is unusable.
std::optional<RestartRecord> load_restart_record(const Options& options, const core::Feed& feed);
// Replaces the file atomically, and waits until that is durable.
std::error_code store_restart_record(const std::filesystem::path& file, std::string_view bytes);
// Appends to an existing file, and waits likewise.
std::error_code append_durably(const std::filesystem::path& file, std::string_view bytes);

}  // namespace bruit::mesh::detail
