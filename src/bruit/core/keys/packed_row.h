// PackedRow: a Row (row.h) in one allocation, which is how a member holds it.
//
// The allocation has 32 bytes, then the key, the value, and the fields that only some rows have.
// A *wide* row has a number that is too large for its bit-field, and 24 more bytes before its key.
// The hash of the name is computed when it is needed, and so is the tag of a short value.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <memory>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/core/check.h"
#include "bruit/core/keys/row.h"

namespace bruit::core::keys {

class PackedRow {
 public:
  std::uint64_t stamp = 0;  // zero in a delete, which no table holds

  PackedRow(const PackedRow&) = delete;
  PackedRow& operator=(const PackedRow&) = delete;

  WriteId id() const { return {origin_, is_wide_ ? wide().number : number_}; }
  // It names the row in this member's journal.
  std::uint64_t serial() const {
    return is_wide_ ? wide().serial : std::uint64_t{serial_high_} << serial_low_bits | serial_low_;
  }
  std::uint32_t space() const { return space_; }
  std::string_view key() const { return {tail() + (is_wide_ ? sizeof(Wide) : 0), key_size_}; }
  std::string_view value() const { return {key().data() + key_size_, value_size()}; }
  // On this member's running clock, and on its wall clock; see Record.
  Time deadline() const { return has_deadlines_ ? extra<Deadlines>(0).running : Time::max(); }
  Duration wall_deadline() const { return has_deadlines_ ? extra<Deadlines>(0).wall : Duration(); }
  WriteId target() const { return is_touch_ ? extra<WriteId>(deadlines_size()) : WriteId{}; }

  Name name() const { return Name::of(space_, key()); }
  // The same, for a caller that has hash() at hand.
  Name name(std::uint64_t own_hash) const { return {own_hash, space_, key()}; }
  std::uint64_t hash() const { return name().hash; }
  // A hash of all but the deadlines; it names the row in a sync.
  std::uint64_t tag() const { return tag(hash()); }
  // The same, for a caller that has hash() at hand.
  std::uint64_t tag(std::uint64_t own_hash) const;

  bool is_delete() const { return stamp == 0; }
  bool is_touch() const { return is_touch_; }
  bool expires() const { return deadline() != Time::max(); }
  std::size_t bytes() const { return std::size_t{key_size_} + value_size() + row_overhead; }

 private:
  friend class PackedRef;
  struct Deadlines {
    Time running;
    Duration wall;
  };
  struct Wide {
    std::uint64_t number, serial, value_size;
  };
  // The tag of a longer value is stored. A touch has no value, so the tag has its target's place.
  static constexpr std::size_t untagged_size_max = 128;
  static constexpr int number_bits = 40, serial_high_bits = 8, serial_low_bits = 32;
  static constexpr int value_size_bits = 14, key_size_bits = 11, space_bits = 4;

  PackedRow(const Record& record, std::uint64_t serial);
  std::size_t allocated_size(std::size_t value_size) const;
  const char* tail() const { return reinterpret_cast<const char*>(this + 1); }
  Wide wide() const { return field_at<Wide>(tail()); }
  std::size_t value_size() const {
    return static_cast<std::size_t>(is_wide_ ? wide().value_size : value_size_);
  }
  std::size_t deadlines_size() const { return has_deadlines_ ? sizeof(Deadlines) : 0; }
  template <typename Field>
  static Field field_at(const char* place) {
    std::array<char, sizeof(Field)> bytes{};
    std::memcpy(bytes.data(), place, sizeof(Field));
    return std::bit_cast<Field>(bytes);
  }
  template <typename Field>
  Field extra(std::size_t offset) const {
    return field_at<Field>(value().data() + value_size() + offset);
  }

  std::uint64_t origin_;
  // In a wide row, the number, the serial and the value's size are those of wide().
  std::uint64_t number_ : number_bits, serial_high_ : serial_high_bits;
  std::uint64_t value_size_ : value_size_bits, has_deadlines_ : 1, is_wide_ : 1;
  std::uint32_t serial_low_;
  std::uint16_t key_size_ : key_size_bits, space_ : space_bits, is_touch_ : 1;
  // It is no bit-field, because it changes while the journal's thread reads those.
  std::uint16_t references_ = 1;
};

// A counted reference to a row, or null. As with Shared, the count is not atomic. It needs no
// alignment, so that a Slot has no padding.
class [[gnu::packed]] PackedRef {
 public:
  PackedRef() noexcept = default;
  PackedRef(std::nullptr_t) noexcept {}
  // See pack(). It takes the memory of `spare` if that has the right size and no other reference.
  PackedRef(const Record& record, std::uint64_t serial, Time now, PackedRef spare);
  PackedRef(const PackedRef& other) noexcept : row_(other.row_) {
    if (row_ == nullptr) return;
    ++row_->references_;
    BRUIT_CHECK(row_->references_ != 0);
  }
  PackedRef(PackedRef&& other) noexcept : row_(other.take()) {}
  PackedRef& operator=(PackedRef other) noexcept {
    PackedRow* const former = row_;
    row_ = other.row_;
    other.row_ = former;
    return *this;
  }
  ~PackedRef() {
    if (row_ != nullptr && --row_->references_ == 0) release(row_);
  }

  const PackedRow& operator*() const noexcept { return *row_; }
  const PackedRow* operator->() const noexcept { return row_; }
  explicit operator bool() const noexcept { return row_ != nullptr; }
  friend bool operator==(const PackedRef& ref, std::nullptr_t) noexcept { return !ref; }

 private:
  static void release(PackedRow* row) noexcept;
  // std::exchange() would take a reference to the unaligned pointer.
  PackedRow* take() noexcept {
    PackedRow* const row = row_;
    row_ = nullptr;
    return row;
  }

  PackedRow* row_ = nullptr;
};

// A write, a delete or a touch.
struct PackedChange {
  PackedRef row;
  std::vector<WriteId> replaces{};
};

// In a Stored, the deadlines count from its `running_time`.
struct PackedRows {
  std::vector<PackedRef> rows;
};
inline std::span<const PackedRef> rows_in(const std::shared_ptr<PackedRows>& packed) {
  return packed ? packed->rows : std::span<const PackedRef>();
}
// Creates the list if it is null.
inline std::vector<PackedRef>& make_rows_in(std::shared_ptr<PackedRows>& packed) {
  if (!packed) packed = std::make_shared<PackedRows>();
  return packed->rows;
}

// Whether the key and the space are within their limits, and a touch has no value.
bool can_pack(const Record& record);
inline PackedRef pack(const Record& record, std::uint64_t serial, Time now) {
  return {record, serial, now, PackedRef()};
}
// These two are as for a Row.
Record record_of(const PackedRow& row, Time now, Duration wall = {});
inline std::size_t message_bytes(const PackedRow& row) {
  return row.key().size() + row.value().size() + other_fields_bytes;
}

}  // namespace bruit::core::keys
