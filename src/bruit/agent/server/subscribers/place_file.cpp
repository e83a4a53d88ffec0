#include "bruit/agent/server/subscribers/place_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <sstream>
#include <utility>

#include "bruit/agent/protocol/limits.h"
#include "bruit/agent/server/log.h"
#include "bruit/core/fnv.h"
#include "bruit/mesh/restart/restart_record.h"

namespace bruit::agent {
namespace {

// Version 1 has no owners, and is otherwise the same.
constexpr std::uint64_t place_file_version = 2;
// The frames after the first may have this many times its size, and at least the second size.
constexpr std::size_t place_file_growth = 4;
constexpr std::size_t place_file_room_min = 256 * kibibyte;

}  // namespace

std::optional<PlaceRecord> PlaceFile::load() const {
  if (std::error_code ignored; !std::filesystem::exists(path_, ignored)) return std::nullopt;
  std::ostringstream bytes;
  bytes << std::ifstream(path_, std::ios::binary).rdbuf();
  std::optional<PlaceRecord> record;
  try {
    journal::Decoder in(bytes.view());
    const std::uint64_t version = in.number();
    while (version >= 1 && version <= place_file_version && !in.at_end()) {
      const std::string_view changes = in.text();
      if (in.number() != core::fnv1a(changes)) break;
      (record ? *record : record.emplace()).apply(changes);
    }
  } catch (const journal::Damage&) {
    if (record) return record;
  }
  if (!record) {
    log_event(LogLevel::warning,
              fmt::format("{} is unreadable, damaged or of a later release, so new subscribers "
                          "also get the messages of the restart window",
                          path_.string()));
  }
  return record;
}

std::future<std::error_code> PlaceFile::start(PlaceRecord& record, std::launch policy) {
  std::string changes = record.take_changes();
  const bool replaces = changes.size() >= room_;
  journal::Encoder out;
  if (replaces) {
    changes = record.take_all();
    out.number(place_file_version);
  }
  out.text(changes).number(core::fnv1a(changes));
  room_ = replaces ? std::max(place_file_room_min, place_file_growth * changes.size())
                   : room_ - std::min(room_, out.bytes().size());
  return std::async(policy,
                    replaces ? mesh::detail::store_restart_record : mesh::detail::append_durably,
                    path_, out.bytes());
}

void PlaceFile::begin_write(PlaceRecord& record) {
  if (writing_.valid()) {
    if (writing_.wait_for(mesh::Duration::zero()) != std::future_status::ready) {
      // While the disk hangs, the changes must not pile up.
      if (record.change_bytes() < room_) return;
      room_ = 0;
      record.take_changes();
      return;
    }
    end_write(writing_.get());
  }
  if (record.change_bytes() == 0 && room_ > 0) return;
  try {
    writing_ = start(record, std::launch::async);
  } catch (const std::system_error& no_thread) {
    end_write(no_thread.code());
  }
}

void PlaceFile::write(PlaceRecord& record) {
  if (writing_.valid()) end_write(writing_.get());
  const bool could_append = room_ > 0;
  end_write(start(record, std::launch::deferred).get());
  // An append also fails if the file was removed.
  if (has_failed_ && could_append) end_write(start(record, std::launch::deferred).get());
}

void PlaceFile::end_write(std::error_code error) {
  const bool had_failed = std::exchange(has_failed_, static_cast<bool>(error));
  if (!error) return;
  room_ = 0;
  if (had_failed) return;
  log_event(LogLevel::warning,
            fmt::format("cannot write {}: {}. After a restart, subscribers may miss or repeat "
                        "messages. Check the disk",
                        path_.string(), error.message()));
}

}  // namespace bruit::agent
