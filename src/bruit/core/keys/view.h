// View: reads the keys at one moment (M2). It and the rows that it returns last until the member's
// next call.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

#include "bruit/core/keys/writer.h"

namespace bruit::core::keys {

class View {
 public:
  // Whether a scan also visits the values that are hidden, and then a key once for each value.
  enum class Hidden : std::uint8_t { are_skipped, are_visited };

  // With `staged`, the view includes the changes that are not durable yet.
  View(const Table& table, const Writer* staged, Time now)
      : table_(table), staged_(staged), now_(now) {}

  // Returns null if the key is absent.
  const PackedRow* find(std::uint32_t space, std::string_view key) const {
    return find(Name::of(space, key));
  }
  // What is left of the time to live of a row that this view has returned, if it expires.
  std::optional<Duration> ttl(const PackedRow& value) const;
  // The number of keys. It may include some that expired a moment ago.
  std::size_t size(std::uint32_t space) const;
  // Looks at about `effort` rows of the space, and visits their keys. A scan
  // starts with the cursor 0 and continues with the returned one, which is below 2^53, until that
  // is 0. It visits each key once that is present all the while, and no key twice.
  std::uint64_t scan(std::uint32_t space, std::uint64_t cursor, std::size_t effort,
                     const std::function<void(const PackedRow&)>& visit,
                     Hidden hidden = Hidden::are_skipped) const;

 private:
  const PackedRow* find(const Name& name) const;

  const Table& table_;
  const Writer* staged_;
  Time now_;
};

}  // namespace bruit::core::keys
