#include "bruit/node/rounds_codec.h"

#include <concepts>
#include <cstdint>
#include <limits>
#include <utility>
#include <vector>

#include "bruit/core/described.h"
#include "bruit/core/member/fences.h"
#include "bruit/maelstrom/errors.h"
#include "bruit/maelstrom/json.h"
#include "bruit/maelstrom/message.h"
#include "bruit/node/broadcast_codec.h"

namespace bruit::maelstrom {
namespace {

// Whether the fields of a part lie beside those of the message that has it.
template <typename T>
inline constexpr bool lies_beside =
    std::same_as<T, core::rounds::Header> || std::same_as<T, core::anti_entropy::Exchange> ||
    std::same_as<T, core::keys::Sender>;

// --- Writing ---

class FieldWriter {
 public:
  explicit FieldWriter(std::string& out) : out_(out) {}

  template <core::Described Message>
  void members_of(const Message& message) {
    core::for_each_field(message, [this](std::string_view name, const auto& field) {
      using Field = std::remove_cvref_t<decltype(field)>;
      if constexpr (lies_beside<Field>) {
        members_of(field);
      } else if (!is_absent(field)) {
        out_.append(",\"").append(name).append("\":");
        write(field);
      }
    });
  }

 private:
  template <std::integral Number>
  static bool is_absent(Number number) {
    return number == 0;
  }
  static bool is_absent(core::Duration duration) { return duration == core::Duration::zero(); }
  static bool is_absent(core::Time) { return false; }
  static bool is_absent(core::NodeId) { return false; }
  template <typename T>
  static bool is_absent(const std::optional<T>& optional) {
    return !optional;
  }
  template <typename T>
  static bool is_absent(const core::Shared<T>& shared) {
    return shared == nullptr;
  }
  template <typename T>
  static bool is_absent(const std::vector<T>& list) {
    return list.empty();
  }
  template <core::Described T>
  static bool is_absent(const T&) {
    return false;
  }

  void write(bool) { out_ += "true"; }  // false is absent
  void write(std::uint64_t number) { append_json_integer(number, out_); }
  void write(std::uint32_t number) { append_json_integer(std::uint64_t{number}, out_); }
  void write(const std::string& text) { append_json_string(text, out_); }
  void write(core::NodeId node) { write(node.bits()); }
  void write(core::Duration duration) {
    append_json_integer(static_cast<std::int64_t>(duration.count()), out_);
  }
  void write(core::Time time) { write(time.time_since_epoch()); }
  template <typename T>
  void write(const std::optional<T>& optional) {
    if (optional) {
      write(*optional);
    } else {
      out_ += "null";
    }
  }
  template <typename T>
  void write(const core::Shared<T>& shared) {
    write(*shared);
  }
  template <core::Described T>
  void write(const T& part) {
    char separator = '[';
    core::for_each_field(part, [&](std::string_view, const auto& field) {
      out_ += separator;
      write(field);
      separator = ',';
    });
    out_ += ']';
  }
  template <typename T>
  void write(const std::vector<T>& list) {
    out_ += '[';
    for (const auto& item : list) {
      if (&item != &list.front()) out_ += ',';
      write(item);
    }
    out_ += ']';
  }
  void write(const std::vector<core::AgedEntry>& entries) {
    out_ += '[';
    core::for_each_run(entries, [&](auto first, auto last) {
      out_ += first == entries.begin() ? "[" : ",[";
      write(first->entry.origin);
      out_ += ',';
      write(first->entry.sequence);
      for (auto aged = first; aged != last; ++aged) {
        out_ += aged == first ? ",[" : ",";
        // Only the trace of a simulation has fences, whose bytes are not JSON.
        out_ += core::is_fence(aged->entry.value) ? R"("fence")" : aged->entry.value.bytes();
      }
      for (auto aged = first; aged != last; ++aged) {
        out_ += aged == first ? "],[" : ",";
        write(aged->age);
      }
      out_ += ']';
      if (first->link != core::OriginLink{}) {
        out_ += ',';
        write(first->link);
      }
      out_ += ']';
    });
    out_ += ']';
  }

  std::string& out_;
};

template <typename Message>
void append(const Message& message, std::string& out) {
  out.append("\"type\":\"").append(Message::name).append("\",\"wire\":");
  append_json_integer(json_wire_version, out);
  FieldWriter(out).members_of(message);
}

// --- Reading ---

class Reader {
 public:
  template <core::Described Message>
  void members_of(const json::object& body, Message& message) {
    core::for_each_field(message, [&](std::string_view name, auto& field) {
      using Field = std::remove_cvref_t<decltype(field)>;
      if constexpr (lies_beside<Field>) {
        members_of(body, field);
      } else if (const json::value* value = body.if_contains(name)) {
        field_ = name;
        read(*value, field);
      }
    });
  }

 private:
  [[noreturn]] void fail(std::string_view expected) const {
    std::string text = "field \"";
    text.append(field_).append("\" must be ").append(expected);
    throw RpcError(ErrorCode::malformed_request, text);
  }

  const json::array& array_of(const json::value& value) const {
    const auto* array = value.if_array();
    if (array == nullptr) fail("made of arrays");
    return *array;
  }

  void read(const json::value& value, bool& flag) const {
    if (!value.is_bool()) fail("true or false");
    flag = value.get_bool();
  }
  void read(const json::value& value, std::uint64_t& number) const {
    if (const auto* positive = value.if_uint64()) {
      number = *positive;
    } else if (const auto* integer = value.if_int64(); integer != nullptr && *integer >= 0) {
      number = static_cast<std::uint64_t>(*integer);
    } else {
      fail("made of integers from 0");
    }
  }
  void read(const json::value& value, std::uint32_t& number) const {
    std::uint64_t wide = 0;
    read(value, wide);
    if (wide > std::numeric_limits<std::uint32_t>::max()) fail("below 4294967296");
    number = static_cast<std::uint32_t>(wide);
  }
  void read(const json::value& value, std::string& text) const {
    if (!value.is_string()) fail("made of strings");
    text.assign(value.get_string().data(), value.get_string().size());
  }
  void read(const json::value& value, core::NodeId& node) const {
    std::uint64_t bits = 0;
    read(value, bits);
    node = core::NodeId::from_bits(bits);
  }
  void read(const json::value& value, core::Duration& duration) const {
    const auto* integer = value.if_int64();
    if (integer == nullptr) fail("made of nanoseconds");
    duration = core::Duration(*integer);
  }
  void read(const json::value& value, core::Time& time) const {
    core::Duration since{};
    read(value, since);
    time = core::Time(since);
  }
  template <typename T>
  void read(const json::value& value, std::optional<T>& optional) const {
    if (value.is_null()) return;
    read(value, optional.emplace());
  }
  template <core::Described T>
  void read(const json::value& value, T& part) const {
    const json::array& array = array_of(value);
    std::size_t place = 0;
    core::for_each_field(part, [&](std::string_view name, auto& field) {
      if (place == array.size()) fail("made of arrays that include the field " + std::string(name));
      read(array[place++], field);
    });
    if (place != array.size()) fail("made of shorter arrays");
  }
  template <typename T>
  void read(const json::value& value, std::vector<T>& list) const {
    for (const json::value& item : array_of(value)) read(item, list.emplace_back());
  }
  template <typename T>
  void read(const json::value& value, core::Shared<std::vector<T>>& shared) const {
    std::vector<T> list;
    read(value, list);
    shared = core::Shared<std::vector<T>>(std::move(list));
  }
  void read(const json::value& value, core::rounds::Entries& shared) const {
    std::vector<core::AgedEntry> entries;
    read(value, entries);
    if (!entries.empty()) shared = core::rounds::Entries(std::move(entries));
  }
  void read(const json::value& value, std::vector<core::AgedEntry>& entries) const {
    for (const json::value& run : array_of(value)) {
      const json::array& parts = array_of(run);
      if (parts.size() != 4 && parts.size() != 5) {
        fail("made of [origin, sequence number, [values], [ages]], and perhaps a link");
      }
      core::OriginLink link;
      if (parts.size() == 5) read(parts[4], link);
      core::Origin origin;
      read(parts[0], origin);
      std::uint64_t sequence = 0;
      read(parts[1], sequence);
      const json::array& values = array_of(parts[2]);
      const json::array& ages = array_of(parts[3]);
      if (ages.size() != values.size()) fail("made of runs with one age for each value");
      for (std::size_t i = 0; i < values.size(); ++i) {
        core::Duration age{};
        read(ages[i], age);
        entries.push_back({{origin, sequence + i, to_value(values[i], field_)}, age, link});
        link = {};
      }
    }
  }

  std::string_view field_;  // of the message, for errors
};

void require_wire_version(const json::object& body) {
  const std::uint64_t version = required_unsigned(body, "wire");
  if (version == json_wire_version) return;
  throw RpcError(ErrorCode::not_supported,
                 "the peer runs an incompatible version of bruit: it uses wire version " +
                     std::to_string(version) + ", and this node uses version " +
                     std::to_string(json_wire_version) + "; run the same release on all nodes");
}

template <typename Message>
core::Message decode(const json::object& body) {
  require_wire_version(body);
  Message message;
  Reader().members_of(body, message);
  return message;
}

}  // namespace

namespace rounds = core::rounds;

void append_members(const rounds::Gather& gather, std::string& out) { append(gather, out); }
void append_members(const rounds::Scatter& scatter, std::string& out) { append(scatter, out); }
void append_members(const rounds::Push& push, std::string& out) { append(push, out); }
void append_members(const rounds::Exchange& exchange, std::string& out) { append(exchange, out); }
void append_members(const core::roster::Update& update, std::string& out) { append(update, out); }
void append_members(const core::keys::Updates& updates, std::string& out) { append(updates, out); }
void append_members(const core::keys::Probe& probe, std::string& out) { append(probe, out); }
void append_members(const core::keys::Receipt& receipt, std::string& out) { append(receipt, out); }
void append_members(const core::keys::Fetch& fetch, std::string& out) { append(fetch, out); }
void append_members(const core::keys::Page& page, std::string& out) { append(page, out); }

core::Message decode_gather(const json::object& body) { return decode<rounds::Gather>(body); }
core::Message decode_scatter(const json::object& body) { return decode<rounds::Scatter>(body); }
core::Message decode_push(const json::object& body) { return decode<rounds::Push>(body); }
core::Message decode_exchange(const json::object& body) { return decode<rounds::Exchange>(body); }
core::Message decode_roster(const json::object& body) { return decode<core::roster::Update>(body); }

}  // namespace bruit::maelstrom
