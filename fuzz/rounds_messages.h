// Messages of `rounds` from bytes: right, nearly right and wrong ones. For fuzz targets.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "bruit/core/described.h"
#include "bruit/core/message.h"

namespace bruit::core::fuzz {

using std::chrono::milliseconds;

class Bytes {
 public:
  Bytes(const std::uint8_t* data, std::size_t size) : next_(data), end_(data + size) {}

  bool empty() const { return next_ == end_; }
  std::uint8_t byte() { return empty() ? std::uint8_t{0} : *next_++; }
  std::uint64_t word() {
    std::uint64_t word = 0;
    for (int i = 0; i < 8; ++i) word = word << 8 | byte();
    return word;
  }

 private:
  const std::uint8_t* next_;
  const std::uint8_t* end_;
};

// Of the node that they are for.
inline constexpr Incarnation own_life = 3;

// Fields from bytes. Mostly small, so that they concern each other; any number now and then.
class Filler {
 public:
  Filler(Bytes& bytes, std::uint32_t members, Time now)
      : bytes_(bytes), members_(members), now_(now) {}

  void fill(bool& flag) { flag = bytes_.byte() % 2 == 1; }
  void fill(std::uint64_t& number) { number = small_or_any(); }
  void fill(std::uint32_t& number) { number = static_cast<std::uint32_t>(small_or_any()); }
  void fill(NodeId& node) {
    const std::uint8_t byte = bytes_.byte();
    node.index = byte < 0xf8 ? byte % members_ : members_;
  }
  void fill(Duration& duration) { duration = time_span(); }
  void fill(Time& time) { time = now_ - time_span(); }
  void fill(Value& value) { value = Value(std::to_string(bytes_.byte() % 16)); }
  template <typename T>
  void fill(std::optional<T>& optional) {
    if (bytes_.byte() % 4 == 0) return;
    optional = T{};
    fill(*optional);
  }
  void fill(Origin& origin) {
    fill(origin.node);
    origin.incarnation = 1 + small_or_any() % 4;
  }
  void fill(AgedEntry& aged) {
    fill(aged.entry.origin);
    aged.entry.sequence = small_or_any() / 4;
    fill(aged.entry.value);
    fill(aged.age);
    fill(aged.link);
  }
  template <typename T>
  void fill(std::vector<T>& list) {
    for (std::size_t left = bytes_.byte() % 6; left > 0; --left) {
      if constexpr (std::is_same_v<T, AgedEntry>) {
        list.push_back({{.origin = {}, .sequence = 0, .value = Value("")}, {}});
      } else {
        list.emplace_back();
      }
      fill(list.back());
    }
  }
  template <typename T>
  void fill(Shared<T>& shared) {
    if (bytes_.byte() % 2 == 0) return;
    T object;
    fill(object);
    shared = Shared<T>(std::move(object));
  }
  template <Described T>
  void fill(T& object) {
    for_each_field(object, [this](std::string_view, auto& field) { this->fill(field); });
  }

 private:
  std::uint64_t small_or_any() {
    const std::uint8_t byte = bytes_.byte();
    return byte < 0xf0 ? byte % 16U : bytes_.word();
  }
  Duration time_span() {
    const std::uint8_t byte = bytes_.byte();
    if (byte >= 0xf0) return Duration(static_cast<std::int64_t>(bytes_.word() >> 8));
    return milliseconds(10) * (byte % 64) - milliseconds(byte >= 0xe8 ? 1000 : 0);
  }

  Bytes& bytes_;
  std::uint32_t members_;
  Time now_;
};

// Makes the version vector valid, which random bytes seldom are.
inline void repair_versions(anti_entropy::Exchange& body) {
  std::map<Origin, anti_entropy::Version> by_origin;
  if (body.versions) {
    for (const auto& version : *body.versions) by_origin[version.origin] = version;
  }
  anti_entropy::Versions versions;
  for (auto& [origin, version] : by_origin) {
    version.unsynced = std::min(version.unsynced, version.count);
    version.held = std::min(version.held, version.count);
    versions.push_back(version);
  }
  body.versions = Shared<anti_entropy::Versions>(std::move(versions));
  body.is_partial = body.is_partial || !body.ranges.empty();
}

template <typename Kind>
Message message(Bytes& bytes, const Members& members, Time now) {
  Kind message;
  Filler(bytes, members.count(), now).fill(message);
  if constexpr (std::is_same_v<Kind, rounds::Exchange>) {
    if (bytes.byte() % 8 != 1) repair_versions(message.body);
  }
  return message;
}

inline Message any_message(Bytes& bytes, const Members& members, Time now) {
  switch (bytes.byte() % 5) {
    case 0:
      return message<rounds::Gather>(bytes, members, now);
    case 1:
      return message<rounds::Scatter>(bytes, members, now);
    case 2:
      return message<rounds::Push>(bytes, members, now);
    default:
      return message<rounds::Exchange>(bytes, members, now);
  }
}

}  // namespace bruit::core::fuzz
