// An array of stream entries that is written from the log piece by piece, as the client reads it.
//
// RESP states the size of an array first, so the entries are counted before any is written. If the
// log drops entries that are counted but not written yet, a gap entry takes the place of each.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/agent/protocol/stream_id.h"
#include "bruit/mesh/mesh.h"

namespace bruit::agent {

class Server;

inline constexpr std::string_view invalid_id_error =
    "ERR Invalid stream ID specified as stream command argument";

inline StreamIdText id_text(mesh::Cursor cursor) {
  return StreamIdText({.run = cursor.run, .position = cursor.position});
}

// Reads "RUN-POSITION", or "RUN" with `missing_position`. Throws CommandError.
mesh::Cursor cursor_argument(std::string_view text, std::uint64_t missing_position);

// No agent has a run below this, whatever its clock shows (see core::new_run()). As a time it is
// before every entry of Redis too.
inline constexpr std::uint64_t run_min = std::uint64_t{1} << 20;

// Like cursor_argument(), but also throws for a time, by which Redis would select entries.
mesh::Cursor id_argument(const mesh::Mesh& mesh, std::string_view text,
                         std::uint64_t missing_position);

class EntryArray {
 public:
  // Has what Mesh::read() would pass now.
  EntryArray(const mesh::Mesh& mesh, std::string_view topic, mesh::ReadOptions options,
             bool with_origins);

  // The entries that are not written yet.
  std::size_t size() const { return remaining_; }
  // As it was at the construction. For a reversed array it disregards the limit.
  const mesh::Extent& extent() const { return extent_; }

  // Appends entries until there are none left, or until `output` has at least `size_max` bytes.
  void write(Server& server, std::string& output, std::size_t size_max);

 private:
  void write_from_log(Server& server, std::string& output, std::size_t size_max);
  void note_loss(Server& server, const mesh::Gap& gap);
  void write_value(const mesh::Value& value, std::string& output);
  void write_gap(const mesh::Gap& gap, std::string& output);
  void write_entry(mesh::Cursor cursor, std::string_view origin, std::string& output);

  std::string topic_;
  mesh::ReadOptions range_;  // what is left to read
  bool with_origins_;
  mesh::Extent extent_;
  std::size_t remaining_ = 0;
  std::size_t lost_ = 0;  // So many of the remaining entries, the first ones, are `loss_`.
  mesh::Gap loss_;
  std::vector<std::string_view> fields_;
};

}  // namespace bruit::agent
