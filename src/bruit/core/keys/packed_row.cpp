#include "bruit/core/keys/packed_row.h"

#include <algorithm>
#include <limits>
#include <new>
#include <string>

namespace bruit::core::keys {
namespace {

// Rows use the aligned form of `new`, which nothing else in the core does. A program can replace
// that form to give them an allocator of their own.
constexpr std::align_val_t row_alignment{alignof(PackedRow)};

bool has_deadlines(const Record& record) {
  return record.ttl != Duration::zero() || record.wall_deadline != Duration::zero();
}

}  // namespace

bool can_pack(const Record& record) {
  return record.key.size() <= key_size_max && record.space < spaces &&
         record.value.size() <= std::numeric_limits<std::int32_t>::max() &&
         (record.target == WriteId{} || record.value.empty());
}

inline PackedRow::PackedRow(const Record& record, std::uint64_t serial)
    : stamp(record.stamp),
      origin_(record.id.origin),
      number_(record.id.number & ((std::uint64_t{1} << number_bits) - 1)),
      serial_high_(serial >> serial_low_bits & ((1U << serial_high_bits) - 1)),
      value_size_(record.value.size() & ((1U << value_size_bits) - 1)),
      has_deadlines_(has_deadlines(record) ? 1 : 0),
      is_wide_(number_ != record.id.number || serial_high_ != serial >> serial_low_bits ||
               value_size_ != record.value.size()),
      serial_low_(static_cast<std::uint32_t>(serial)),
      key_size_(record.key.size() & ((1U << key_size_bits) - 1)),
      space_(record.space & ((1U << space_bits) - 1)),
      is_touch_(record.target != WriteId{} ? 1 : 0) {
  static_assert(sizeof(PackedRow) == 32 && key_size_max < 1 << key_size_bits &&
                spaces <= 1 << space_bits);
}

std::uint64_t PackedRow::tag(std::uint64_t own_hash) const {
  if (value_size() > untagged_size_max) return extra<std::uint64_t>(deadlines_size());
  return tag_of(own_hash, id(), stamp, target(), value());
}

// It is a multiple of a word, so that rows of about the same size can take each other's memory.
std::size_t PackedRow::allocated_size(std::size_t value_size) const {
  constexpr std::size_t word = sizeof(std::uint64_t);
  const std::size_t size = sizeof(PackedRow) + (is_wide_ ? sizeof(Wide) : 0) + key_size_ +
                           value_size + deadlines_size() + (is_touch_ ? sizeof(WriteId) : 0) +
                           (value_size > untagged_size_max ? word : 0);
  return (size + word - 1) / word * word;
}

PackedRef::PackedRef(const Record& record, std::uint64_t serial, Time now, PackedRef spare) {
  BRUIT_CHECK(can_pack(record));
  const bool is_touch = record.target != WriteId{};
  const bool stores_tag = record.value.size() > PackedRow::untagged_size_max;
  const std::size_t size = PackedRow(record, serial).allocated_size(record.value.size());
  const std::size_t room =
      spare && spare->references_ == 1 ? spare->allocated_size(spare->value_size()) : 0;
  // No table holds a delete, so it does not waste a larger block for long.
  const bool reuses = record.stamp == 0 ? room >= size : room == size;
  row_ =
      new (reuses ? spare.take() : ::operator new(size, row_alignment)) PackedRow(record, serial);
  char* end = reinterpret_cast<char*>(row_ + 1);
  const auto append = [&end](const auto& field) {
    std::memcpy(end, &field, sizeof(field));
    end += sizeof(field);
  };
  if (row_->is_wide_) append(PackedRow::Wide{record.id.number, serial, record.value.size()});
  end = std::copy(record.key.begin(), record.key.end(), end);
  end = std::copy(record.value.begin(), record.value.end(), end);
  const Time deadline = record.ttl == Duration::zero() ? Time::max() : now + record.ttl;
  if (has_deadlines(record)) append(PackedRow::Deadlines{deadline, record.wall_deadline});
  if (is_touch) append(record.target);
  if (stores_tag) append(tag_of(row_->hash(), record.id, record.stamp, {}, record.value));
}

void PackedRef::release(PackedRow* row) noexcept { ::operator delete(row, row_alignment); }

Record record_of(const PackedRow& row, Time now, Duration wall) {
  return {.id = row.id(),
          .space = row.space(),
          .key = std::string(row.key()),
          .value = std::string(row.value()),
          .stamp = row.stamp,
          .ttl = row.expires() ? std::max(row.deadline() - now, Duration(1)) : Duration::zero(),
          .wall_deadline = row.wall_deadline(),
          .wall_sent = row.wall_deadline() != Duration::zero() ? wall : Duration::zero(),
          .target = row.target()};
}

}  // namespace bruit::core::keys
