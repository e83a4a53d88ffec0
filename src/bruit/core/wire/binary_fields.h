// Fields to bytes and back: what BinaryCodec (binary_codec.h, which has the form) is made of.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <concepts>
#include <cstdint>
#include <cstring>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "bruit/core/described.h"
#include "bruit/core/member_ids.h"
#include "bruit/core/message.h"

namespace bruit::core {

// Of a message. The fields of its parts count one by one, but not those of a part that may be
// absent.
template <Described T>
std::size_t count_fields(const T& object) {
  std::size_t count = 0;
  for_each_field(object, [&count](std::string_view, const auto& field) {
    if constexpr (Described<std::remove_cvref_t<decltype(field)>>) {
      count += count_fields(field);
    } else {
      ++count;
    }
  });
  return count;
}

class BinaryWriter {
 public:
  BinaryWriter(std::string& out, const MemberIds& ids) : out_(out), ids_(ids) {}

  void byte(std::uint64_t byte) { out_ += static_cast<char>(byte); }

  void write(std::uint64_t number) {
    std::array<char, number_size_max> bytes{};
    out_.append(bytes.data(), put(bytes.data(), number));
  }

  void fixed(std::uint64_t number, std::size_t size) {
    for (std::size_t i = 0; i < size; ++i) byte(number >> 8 * i);
  }
  void write(NodeId node) { fixed(ids_.id_of(node), sizeof(MemberId)); }

  template <typename Message>
  void write_message(const Message& message) {
    const std::size_t present = out_.size();
    out_.append((count_fields(message) + 7) / 8, '\0');
    std::size_t bit = 0;
    write_fields(message, present, bit);
  }

 private:
  static constexpr std::size_t number_size_max = 9;
  static_assert(std::endian::native == std::endian::little);

  // Returns the end of the number. It may overwrite number_size_max bytes.
  static char* put(char* to, std::uint64_t number) {
    const auto bits = static_cast<unsigned>(std::bit_width(number | 1));
    const unsigned size = std::min((bits + 6) / 7, unsigned{number_size_max});
    const bool is_long = size == number_size_max;
    if (!is_long) number = (number << 1 | 1) << (size - 1);
    *to = 0;
    std::memcpy(is_long ? to + 1 : to, &number, sizeof number);
    return to + size;
  }
  static std::uint64_t with_sign_last(std::uint64_t number) {
    return number << 1 ^ (number >> 63 != 0 ? ~std::uint64_t{0} : 0);
  }

  template <Described T>
  void write_fields(const T& part, std::size_t present, std::size_t& bit) {
    for_each_field(part, [&](std::string_view, const auto& field) {
      if constexpr (Described<std::remove_cvref_t<decltype(field)>>) {
        write_fields(field, present, bit);
      } else {
        const std::size_t place = bit++;
        if (is_absent(field)) return;
        char& byte = out_[present + place / 8];
        byte = static_cast<char>(byte | 1 << place % 8);
        write(field);
      }
    });
  }

  static bool is_absent(std::integral auto number) { return number == 0; }
  static bool is_absent(NodeId) { return false; }
  static bool is_absent(const std::string& text) { return text.empty(); }
  static bool is_absent(Duration duration) { return duration == Duration::zero(); }
  static bool is_absent(Time time) { return time == Time{}; }
  template <typename T>
  static bool is_absent(const std::optional<T>& optional) {
    return !optional;
  }
  template <typename T>
  static bool is_absent(const Shared<T>& shared) {
    return shared == nullptr;
  }
  template <typename T>
  static bool is_absent(const std::vector<T>& list) {
    return list.empty();
  }

  void write(bool) {}  // its bit says it
  void write(std::uint32_t number) { write(std::uint64_t{number}); }
  void write_signed(std::uint64_t number) { write(with_sign_last(number)); }
  void write(Duration duration) { write_signed(static_cast<std::uint64_t>(duration.count())); }
  void write(Time time) {
    const auto since = static_cast<std::uint64_t>(time.time_since_epoch().count());
    write_signed(since - std::exchange(time_, since));
  }
  void write(std::string_view bytes) {
    write(std::uint64_t{bytes.size()});
    out_ += bytes;
  }
  template <typename T>
  void write(const std::optional<T>& optional) {
    write(*optional);
  }
  template <typename T>
  void write(const Shared<T>& shared) {
    write(*shared);
  }
  template <Described T>
  void write(const T& part) {
    for_each_field(part, [this](std::string_view, const auto& field) { this->write(field); });
  }
  template <typename T>
  void write(const std::vector<T>& list) {
    write(std::uint64_t{list.size()});
    for (const T& item : list) write(item);
  }
  void write(const std::vector<AgedEntry>& entries) {
    std::uint64_t runs = 0;
    for_each_run(entries, [&runs](auto, auto) { ++runs; });
    write(runs);
    for_each_run(entries, [this](auto first, auto last) {
      write(first->entry.origin);
      write(first->entry.sequence);
      if (first->entry.sequence == 0) write(first->link);
      write(static_cast<std::uint64_t>(last - first));
      write_run({first, last});
    });
  }
  // It grows the output once.
  void write_run(std::span<const AgedEntry> run) {
    const std::size_t before = out_.size();
    std::size_t size_max = before + run.size() * 2 * number_size_max;
    for (const AgedEntry& aged : run) size_max += aged.entry.value.bytes().size();
    out_.resize_and_overwrite(size_max, [&](char* bytes, std::size_t) {
      char* end = bytes + before;
      for (const AgedEntry& aged : run) {
        const std::string_view value = aged.entry.value.bytes();
        end = put(end, with_sign_last(static_cast<std::uint64_t>(aged.age.count())));
        end = std::ranges::copy(value, put(end, value.size())).out;
      }
      return static_cast<std::size_t>(end - bytes);
    });
  }

  std::string& out_;
  const MemberIds& ids_;
  std::uint64_t time_ = 0;  // the latest that was written
};

// After the first thing that is wrong all numbers are zero and all lists empty.
class BinaryReader {
 public:
  BinaryReader(std::string_view bytes, const MemberIds& ids) : rest_(bytes), ids_(ids) {}

  const std::string& wrong() const { return wrong_; }
  void fail(std::string text) {
    if (wrong_.empty()) wrong_ = std::move(text);
    rest_ = {};
  }
  void expect_end() {
    if (!rest_.empty()) fail("has " + std::to_string(rest_.size()) + " bytes too many");
  }

  std::string_view take(std::uint64_t size) {
    if (size > rest_.size()) {
      fail("is truncated");
      return {};
    }
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return taken;
  }
  std::uint8_t byte() {
    const std::string_view taken = take(1);
    return taken.empty() ? std::uint8_t{0} : static_cast<std::uint8_t>(taken.front());
  }
  std::uint64_t fixed(std::size_t size) {
    std::uint64_t number = 0;
    unsigned shift = 0;
    for (const char byte : take(size)) {
      number |= std::uint64_t{static_cast<std::uint8_t>(byte)} << shift;
      shift += 8;
    }
    return number;
  }

  void read(std::uint64_t& number) {
    if (rest_.size() >= sizeof number && rest_.front() != 0) {
      std::memcpy(&number, rest_.data(), sizeof number);
      const int size = std::countr_zero(number) + 1;
      number = number << (64 - 8 * size) >> (64 - 7 * size);
      return rest_.remove_prefix(static_cast<std::size_t>(size));
    }
    const std::uint8_t first = byte();
    const auto more = static_cast<unsigned>(std::countr_zero(first));  // 8 if it is zero
    number = fixed(more);
    if (more < 8) number = number << (7 - more) | first >> (more + 1);
  }
  void read(NodeId& node) {
    const auto found = ids_.node_of(fixed(sizeof(MemberId)));
    if (!found) fail("names a node that is not a member");
    node = found.value_or(NodeId{});
  }

  template <typename Message>
  Message message() {
    Message message{};
    const std::string_view present = take((count_fields(message) + 7) / 8);
    std::size_t bit = 0;
    if (!present.empty()) read_fields(message, present, bit);
    return message;
  }

 private:
  template <Described T>
  void read_fields(T& part, std::string_view present, std::size_t& bit) {
    for_each_field(part, [&](std::string_view, auto& field) {
      if constexpr (Described<std::remove_cvref_t<decltype(field)>>) {
        read_fields(field, present, bit);
      } else {
        const std::size_t place = bit++;
        if ((present[place / 8] >> place % 8 & 1) != 0) read(field);
      }
    });
  }

  void read(bool& flag) { flag = true; }
  void read(std::uint32_t& number) {
    std::uint64_t wide = 0;
    read(wide);
    if (wide > std::numeric_limits<std::uint32_t>::max()) fail("has a number that is too large");
    number = static_cast<std::uint32_t>(wide);
  }
  std::uint64_t read_signed() {
    std::uint64_t number = 0;
    read(number);
    return number >> 1 ^ ((number & 1) != 0 ? ~std::uint64_t{0} : 0);
  }
  void read(Duration& duration) { duration = Duration(static_cast<std::int64_t>(read_signed())); }
  void read(Time& time) {
    time_ += read_signed();
    time = Time(Duration(static_cast<std::int64_t>(time_)));
  }
  template <typename T>
  void read(std::optional<T>& optional) {
    T field{};
    read(field);
    optional = field;
  }
  template <Described T>
  void read(T& part) {
    for_each_field(part, [this](std::string_view, auto& field) { this->read(field); });
  }
  // Of items that take a byte or more: so many cannot come.
  std::uint64_t read_count() {
    std::uint64_t count = 0;
    read(count);
    if (count <= rest_.size()) return count;
    fail("is truncated");
    return 0;
  }
  void read(std::string& text) { text = take(read_count()); }
  template <typename T>
  void read(std::vector<T>& list) {
    for (std::uint64_t left = read_count(); left > 0 && wrong_.empty(); --left) {
      read(list.emplace_back());
    }
  }
  void read(std::vector<AgedEntry>& entries) {
    for (std::uint64_t runs = read_count(); runs > 0 && wrong_.empty(); --runs) {
      Origin origin;
      read(origin);
      std::uint64_t sequence = 0;
      read(sequence);
      OriginLink link;
      if (sequence == 0) read(link);
      std::uint64_t left = read_count();
      if (entries.size() + left > entries.capacity()) entries.reserve(2 * entries.size() + left);
      for (; left > 0 && wrong_.empty(); --left) {
        Duration age{};
        read(age);
        entries.push_back({{origin, sequence++, Value(take(read_count()))}, age, link});
        link = {};
      }
    }
  }
  template <typename T>
  void read(Shared<std::vector<T>>& shared) {
    std::vector<T> list;
    read(list);
    shared = Shared<std::vector<T>>(std::move(list));
  }

  std::string_view rest_;
  std::string wrong_;
  const MemberIds& ids_;
  std::uint64_t time_ = 0;  // the latest that was read
};

}  // namespace bruit::core
