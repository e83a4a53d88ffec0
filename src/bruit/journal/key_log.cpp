#include "bruit/journal/key_log.h"

#include <algorithm>
#include <utility>

namespace bruit::journal::schema {
namespace {

constexpr std::int64_t key_chunk_bytes_max = 64 << 10;
// A sweep merges smaller chunks. A row of this size has a chunk of its own, so it is never copied.
constexpr std::int64_t key_chunk_bytes_min = 16 << 10;
constexpr std::int64_t sweep_pace = 2;
// What a transaction may read and write for its sweep, beyond an amount that follows its own size.
constexpr std::int64_t sweep_read_max = 16 << 20;
constexpr std::int64_t sweep_written_max = 1 << 20;

// No row of format 3 starts like this, because its third number, the stamp, is never zero.
constexpr std::string_view key_chunk_mark("\0\0\0", 3);

struct KeyItem {
  std::uint64_t serial = 0;
  std::string_view row{};  // empty in a drop

  bool is_drop() const { return row.empty(); }
};

// An item is the difference from the previous item's serial, followed by the row.
template <typename Visit>
void for_each_key_item(std::uint64_t id, std::string_view chunk, const Visit& visit) {
  if (!chunk.starts_with(key_chunk_mark)) return visit(KeyItem{id, chunk});
  std::uint64_t serial = 0;
  for (Decoder in(chunk.substr(key_chunk_mark.size())); !in.at_end();) {
    serial += static_cast<std::uint64_t>(in.signed_number());
    visit(KeyItem{serial, in.text()});
  }
}

// SQLite keeps up to a page of each row in a leaf, which it rewrites. It frees the rest unwritten.
std::int64_t bytes_written_to_erase(std::string_view chunk) {
  constexpr std::int64_t page_bytes = 4096;
  constexpr std::int64_t cell_overhead = 32;
  return std::min<std::int64_t>(std::ssize(chunk) + cell_overhead, page_bytes);
}

}  // namespace

void KeyLog::Chunk::append(std::uint64_t serial, std::string_view row) {
  if (size() == 0) out_.number(0).number(0).number(0);  // key_chunk_mark
  out_.signed_number(static_cast<std::int64_t>(serial - std::exchange(previous_, serial)));
  out_.text(row);
}

void KeyLog::Chunk::put(Rows& rows, std::uint64_t id) {
  if (size() > 0) rows.put(Table::keys, id, out_.bytes());
  out_.clear();
  previous_ = 0;
}

// --- Reading ---

std::size_t KeyLog::load(Rows& rows) {
  rows.scan(Table::keys, [this](std::uint64_t id, std::string_view chunk) {
    progress_.next_chunk = id + 1;
    for_each_key_item(id, chunk, [this](const KeyItem& item) {
      if (item.is_drop()) return sweeping_.insert(item.serial);
      progress_.serial_end = std::max(progress_.serial_end, item.serial + 1);
      ++progress_.rows;
      progress_.row_bytes += std::ssize(item.row);
    });
  });
  if (!has_drops()) return static_cast<std::size_t>(progress_.rows);

  // The dropped rows pay again. Otherwise a member that restarts often would never finish a lap.
  std::size_t count = 0;
  std::int64_t dropped_bytes = progress_.row_bytes;
  scan(rows, [&](std::uint64_t /*serial*/, std::string_view row) {
    ++count;
    dropped_bytes -= std::ssize(row);
  });
  progress_.credit = sweep_pace * dropped_bytes;
  return count;
}

void KeyLog::scan(Rows& rows, const Visitor& visit) const {
  Serials later_drops = sweeping_;
  rows.scan(Table::keys, [&](std::uint64_t id, std::string_view chunk) {
    for_each_key_item(id, chunk, [&](const KeyItem& item) {
      if (item.is_drop()) return later_drops.erase(item.serial);
      if (later_drops.count(item.serial) == 0) visit(item.serial, item.row);
    });
  });
}

// --- Writing ---

void KeyLog::Writer::add(std::uint64_t serial, std::string_view row) {
  drop(serial);
  append(serial, row);
  Progress& progress = change_.progress;
  progress.serial_end = std::max(progress.serial_end, serial + 1);
  ++progress.rows;
  progress.row_bytes += std::ssize(row);
}

void KeyLog::Writer::drop(std::uint64_t serial) {
  const Progress& progress = change_.progress;
  if (serial >= progress.serial_end || progress.rows == 0) return;
  append(serial, {});
  change_.appended_drops.push_back(serial);
  dropped_ += progress.row_bytes / progress.rows;
}

void KeyLog::Writer::append(std::uint64_t serial, std::string_view row) {
  const bool is_large = std::ssize(row) >= key_chunk_bytes_min;
  if (is_large || chunk_.size() + std::ssize(row) >= key_chunk_bytes_max) end_chunk();
  chunk_.append(serial, row);
  if (is_large) end_chunk();
}

void KeyLog::Writer::end_chunk() {
  if (chunk_.size() == 0) return;
  appended_ += chunk_.size();
  chunk_.put(rows_, change_.progress.next_chunk++);
}

KeyLog::Change KeyLog::Writer::finish(Sweep how) {
  end_chunk();
  std::int64_t& credit = change_.progress.credit;
  credit += sweep_pace * std::max(appended_, dropped_);
  if (how == Sweep::forced) {
    sweep(sweep_read_max, key_chunk_bytes_max);
  } else if (how == Sweep::paced && credit >= key_chunk_bytes_max) {
    sweep(std::min(credit, sweep_read_max + sweep_pace * appended_), sweep_written_max + appended_);
  }
  return std::move(change_);
}

// Every drop of the lap that has not been passed follows the current item.
void KeyLog::Writer::sweep(std::int64_t read_max, std::int64_t written_max) {
  Progress& progress = change_.progress;
  Serials passed;
  std::vector<KeyItem> kept;
  std::uint64_t merged_id = 0;  // of the last chunk whose rows are in `chunk_`
  std::int64_t read = 0;
  std::int64_t written = 0;
  while (passed.size() < log_.sweeping_.size() && read < read_max && written < written_max) {
    const auto [id, chunk] = rows_.first_from(Table::keys, progress.cursor);
    progress.cursor = id + 1;
    read += std::ssize(chunk);
    kept.clear();
    std::size_t items = 0;
    std::int64_t kept_bytes = 0;
    for_each_key_item(id, chunk, [&](const KeyItem& item) {
      ++items;
      if (item.is_drop()) {
        passed.insert(change_.swept_drops.emplace_back(item.serial));
      } else if (log_.sweeping_.count(item.serial) > passed.count(item.serial)) {
        --progress.rows;
        progress.row_bytes -= std::ssize(item.row);
      } else {
        kept_bytes += std::ssize(kept.emplace_back(item).row);
      }
    });
    const bool stays = kept.size() == items && std::ssize(chunk) >= key_chunk_bytes_min;
    if (stays || chunk_.size() + kept_bytes > key_chunk_bytes_max) chunk_.put(rows_, merged_id);
    if (stays) continue;
    rows_.erase(Table::keys, id);
    for (const KeyItem& item : kept) chunk_.append(item.serial, item.row);
    merged_id = id;
    written += bytes_written_to_erase(chunk) + kept_bytes;
  }
  chunk_.put(rows_, merged_id);
  progress.credit = std::max<std::int64_t>(progress.credit - read, -key_chunk_bytes_max);
}

void KeyLog::apply(const Change& change) {
  progress_ = change.progress;
  for (const std::uint64_t serial : change.swept_drops) sweeping_.erase(serial);
  if (sweeping_.empty()) {
    std::swap(sweeping_, waiting_);
    progress_.cursor = 0;
  }
  Serials& drops = progress_.cursor == 0 ? sweeping_ : waiting_;
  for (const std::uint64_t serial : change.appended_drops) drops.insert(serial);
  // Two laps remove every drop, so a larger credit would only make later transactions slow.
  const std::int64_t credit_max = 2 * progress_.row_bytes + key_chunk_bytes_max;
  progress_.credit = has_drops() ? std::min(progress_.credit, credit_max) : 0;
}

}  // namespace bruit::journal::schema
