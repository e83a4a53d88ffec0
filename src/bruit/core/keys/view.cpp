#include "bruit/core/keys/view.h"

#include <algorithm>

namespace bruit::core::keys {
namespace {

// A cursor is exact as a double, to which some clients convert it.
constexpr unsigned cursor_bits = 53;

std::uint64_t cursor_of(std::uint64_t hash) { return range_of(hash, cursor_bits); }

// `shown` is the row that a read of its key returns.
bool is_visited(const PackedRow& row, const PackedRow* shown, View::Hidden hidden) {
  return hidden == View::Hidden::are_visited ? !row.is_touch() : &row == shown;
}

}  // namespace

const PackedRow* View::find(const Name& name) const {
  return staged_ != nullptr ? staged_->find(name, now_) : table_.find(name, now_);
}

std::optional<Duration> View::ttl(const PackedRow& value) const {
  const Lives& lives = table_.lives();
  const bool has_staged = staged_ != nullptr && staged_->changes().has_touches();
  const Time end = has_staged             ? staged_->hides_at(value, value.name())
                   : table_.has_touches() ? lives.hides_at(value, table_.rows_of(value.name()))
                                          : lives.hides_at(value);
  return end != Time::max() ? std::optional(end - now_) : std::nullopt;
}

std::size_t View::size(std::uint32_t space) const {
  std::size_t size = table_.keys(space);
  if (staged_ == nullptr) return size;
  staged_->changes().for_each_latest([&](const PackedRow& row) {
    if (row.space() != space) return;
    if (!row.is_delete()) ++size;
    if (table_.lives().counts(table_.rows_of(row.name()))) --size;
  });
  return size;
}

std::uint64_t View::scan(std::uint32_t space, std::uint64_t cursor, std::size_t effort,
                         const std::function<void(const PackedRow&)>& visit, Hidden hidden) const {
  if (cursor >> cursor_bits != 0) return 0;
  const std::uint64_t first = first_hash_of(cursor, cursor_bits);
  const bool has_staged = staged_ != nullptr && staged_->staged() > 0;
  std::uint64_t next = 0;
  std::size_t seen = 0;
  const PackedRow* latest = nullptr;
  table_.for_each_key(space, first, [&](KeyRows rows) {
    const PackedRow& any = *rows.front().row;
    if (latest != nullptr && seen >= effort && cursor_of(any.hash()) != cursor_of(latest->hash())) {
      next = cursor_of(any.hash());
      return false;
    }
    seen += rows.size();
    latest = &any;
    const PackedRow* shown = has_staged ? find(any.name()) : table_.lives().shown(rows, now_);
    for (const Slot& slot : rows) {
      if (is_visited(*slot.row, shown, hidden)) visit(*slot.row);
    }
    return true;
  });
  if (staged_ == nullptr) return next;
  staged_->changes().for_each_latest([&](const PackedRow& row) {
    if (row.space() != space || row.is_delete()) return;
    const Name name = row.name();
    if (name.hash < first || (next != 0 && cursor_of(name.hash) >= next)) return;
    if (hidden == Hidden::are_visited || find(name) != nullptr) visit(row);
  });
  return next;
}

}  // namespace bruit::core::keys
