#include "bruit/agent/server/streams/entry_array.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "bruit/agent/protocol/fields.h"
#include "bruit/agent/protocol/writer.h"
#include "bruit/agent/server/command.h"
#include "bruit/agent/server/server.h"

namespace bruit::agent {
namespace {

// Of one read. The entries beyond a full output are read in vain.
constexpr std::size_t entries_per_read = 256;

std::string_view gap_name(mesh::GapReason reason) {
  if (reason == mesh::GapReason::missed) return "missed";
  return reason == mesh::GapReason::cursor_expired ? "expired" : "unknown-cursor";
}

}  // namespace

mesh::Cursor cursor_argument(std::string_view text, std::uint64_t missing_position) {
  const auto id = StreamId::parse(text, missing_position);
  if (!id) throw CommandError(invalid_id_error);
  return {.run = id->run, .position = id->position};
}

mesh::Cursor id_argument(const mesh::Mesh& mesh, std::string_view text,
                         std::uint64_t missing_position) {
  // An agent whose clock is after 2004 has a higher run, and any time in milliseconds or
  // microseconds is lower. Only a number without a position can be a time in nanoseconds.
  constexpr std::uint64_t usual_run_min = std::uint64_t{1} << 60;
  const mesh::Cursor cursor = cursor_argument(text, missing_position);
  const bool is_time = cursor.run < usual_run_min || !text.contains('-');
  if (!is_time || cursor.run < run_min) return cursor;
  if (cursor.run >= mesh.start().run && cursor.run <= mesh.end().run) return cursor;
  throw CommandError(
      fmt::format("ERR {} is not an id of this agent, and its ids are not times. Pass an id that "
                  "XADD or a read has returned",
                  text));
}

EntryArray::EntryArray(const mesh::Mesh& mesh, std::string_view topic, mesh::ReadOptions options,
                       bool with_origins)
    : topic_(topic), range_(options), with_origins_(with_origins) {
  if (options.is_reversed) options.limit = mesh::ReadOptions().limit;
  extent_ = mesh.measure(topic, options);
  remaining_ = std::min(extent_.size(), range_.limit);
  // Both ends stay where they are while the log moves on.
  if (range_.after == mesh::Cursor::oldest()) range_.after = mesh.start();
  range_.until = extent_.last;
}

void EntryArray::write(Server& server, std::string& output, std::size_t size_max) {
  while (remaining_ > 0 && output.size() < size_max) {
    if (lost_ == 0) {
      write_from_log(server, output, size_max);
    } else {
      --lost_;
      write_gap(loss_, output);
    }
  }
}

// Writes at least one entry, or finds a loss.
void EntryArray::write_from_log(Server& server, std::string& output, std::size_t size_max) {
  const std::size_t before = remaining_;
  std::optional<mesh::Gap> loss;
  const auto has_room = [&] { return !loss && output.size() < size_max; };
  const auto on_value = [&](const mesh::Value& value) {
    if (has_room()) write_value(value, output);
  };
  const auto on_gap = [&](const mesh::Gap& gap) {
    if (!has_room()) return;
    if (gap.reason != mesh::GapReason::missed) {
      loss = gap;
      return;
    }
    ++server.counters().reader_gaps;
    write_gap(gap, output);
  };
  const mesh::Mesh& mesh = server.mesh();
  range_.limit = std::min(remaining_, entries_per_read);
  mesh::Cursor next = mesh.read(topic_, range_, on_value, on_gap);
  if (loss) return note_loss(server, *loss);
  const std::size_t written = before - remaining_;
  if (written == 0) {
    const mesh::Cursor end = range_.is_reversed ? mesh.start() : range_.until;
    return note_loss(server, {end, mesh::GapReason::cursor_expired});
  }
  if (written < range_.limit) {
    range_.limit = written;
    next = mesh.read(topic_, range_, {}, {});
  }
  (range_.is_reversed ? range_.until : range_.after) = next;
}

// `gap` is at the start of the log: it was counted as one entry, or stands for dropped ones.
void EntryArray::note_loss(Server& server, const mesh::Gap& gap) {
  loss_ = gap;
  lost_ = remaining_;
  if (!range_.is_reversed && gap.cursor < range_.until) {
    range_.after = gap.cursor;
    range_.limit = remaining_;
    lost_ -= server.mesh().measure(topic_, range_).size();
  }
  if (lost_ > 0) ++server.counters().reader_gaps;
}

void EntryArray::write_value(const mesh::Value& value, std::string& output) {
  decode_fields(value.bytes, fields_);
  if (!with_origins_) return write_entry(value.cursor, {}, output);
  write_entry(value.cursor,
              fmt::format("{:016x}-{:x}-{}", value.publisher, value.incarnation, value.sequence),
              output);
}

void EntryArray::write_gap(const mesh::Gap& gap, std::string& output) {
  const std::string count = std::to_string(gap.count.value_or(0));
  fields_.assign({gap_field, gap_name(gap.reason)});
  if (gap.count) fields_.insert(fields_.end(), {std::string_view("count"), count});
  write_entry(gap.cursor, {}, output);
}

void EntryArray::write_entry(mesh::Cursor cursor, std::string_view origin, std::string& output) {
  --remaining_;
  Writer writer(output);
  writer.array(with_origins_ ? 3 : 2);
  writer.bulk(id_text(cursor).view());
  writer.array(fields_.size());
  for (const std::string_view item : fields_) writer.bulk(item);
  if (with_origins_) writer.bulk(origin);
}

}  // namespace bruit::agent
