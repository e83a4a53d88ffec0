// Writes structs as JSON and reads them back. A struct lists its fields once, in an overload of
// each_field(). This module's README describes the form of each type.
#pragma once

#include <array>
#include <boost/json/value.hpp>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "bruit/basics/utf8.h"
#include "bruit/core/time.h"
#include "bruit/maelstrom/json.h"

namespace bruit::workbench {

template <typename Value, typename Struct>
concept Of = std::same_as<std::remove_const_t<Value>, Struct>;

template <typename Value>
concept Listed = requires(Value value) { value.begin(); };

class FieldWriter {
 public:
  // The object, on one line.
  std::string take() && { return std::move(out_) + "}\n"; }
  // From now on it also writes the fields that are false or empty. A struct needs that if such a
  // field has another default.
  void keep_empty_fields() { keeps_empty_ = true; }

  template <typename Value>
  void operator()(std::string_view name, const Value& value) {
    if (is_absent(value)) return;
    if (out_.back() != '{') out_ += ',';
    out_.append(1, '"').append(name).append("\":");
    write(value);
  }

 private:
  template <typename Value>
  bool is_absent(const Value& value) const {
    if constexpr (requires { value.has_value(); }) return !value.has_value();
    if constexpr (Listed<Value>) return !keeps_empty_ && value.empty();
    if constexpr (std::is_same_v<Value, bool>) return !keeps_empty_ && !value;
    return false;
  }

  void write(bool value) { out_ += value ? "true" : "false"; }
  void write(double value) { maelstrom::append_json_double(value, out_); }
  void write(core::Duration value) { write(value.count()); }
  void write(std::chrono::sys_seconds value) { write(value.time_since_epoch().count()); }
  void write(core::Time value) { write(value.time_since_epoch()); }

  // The name of a file may have any bytes.
  void write(const std::string& text) {
    if (find_invalid_utf8(text)) return write(std::vector<std::uint8_t>(text.begin(), text.end()));
    maelstrom::append_json_string(text, out_);
  }

  template <typename Value>
  void write(const std::optional<Value>& value) {
    write(value.value());
  }

  template <typename Key, typename Value>
  void write(const std::pair<Key, Value>& entry) {
    out_ += '[';
    write(entry.first);
    out_ += ',';
    write(entry.second);
    out_ += ']';
  }

  template <typename... Values>
  void write(const std::variant<Values...>& value) {
    std::visit([&](const auto& held) { this->write(std::pair(value.index(), held)); }, value);
  }

  template <typename Value>
  void write(const Value& value) {
    if constexpr (std::is_unsigned_v<Value>) {
      maelstrom::append_json_integer(static_cast<std::uint64_t>(value), out_);
    } else if constexpr (std::is_integral_v<Value> || std::is_enum_v<Value>) {
      maelstrom::append_json_integer(static_cast<std::int64_t>(value), out_);
    } else if constexpr (Listed<Value>) {
      out_ += '[';
      for (const auto& item : value) {
        if (out_.back() != '[') out_ += ',';
        write(item);
      }
      out_ += ']';
    } else {
      out_ += '{';
      if constexpr (!std::is_empty_v<Value>) each_field(value, *this);
      out_ += '}';
    }
  }

  std::string out_ = "{";
  bool keeps_empty_ = false;
};

// Throws std::exception if a field has another type. A field that is absent keeps its default.
class FieldReader {
 public:
  explicit FieldReader(const boost::json::value& object) : object_(object.as_object()) {}

  template <typename Value>
  void operator()(std::string_view name, Value& value) const {
    if (const boost::json::value* const field = object_.if_contains(name)) read(*field, value);
  }

 private:
  using Json = boost::json::value;

  static void read(const Json& json, bool& value) { value = json.as_bool(); }
  static void read(const Json& json, core::Duration& value) {
    value = core::Duration(json.as_int64());
  }
  static void read(const Json& json, core::Time& value) {
    value = core::Time(core::Duration(json.as_int64()));
  }

  static void read(const Json& json, std::chrono::sys_seconds& value) {
    value = std::chrono::sys_seconds(std::chrono::seconds(json.as_int64()));
  }

  static void read(const Json& json, std::string& text) {
    if (json.is_string()) {
      text.assign(json.get_string().data(), json.get_string().size());
      return;
    }
    text.clear();
    for (const Json& byte : json.as_array())
      text += static_cast<char>(byte.to_number<std::uint8_t>());
  }

  template <typename Value>
  static void read(const Json& json, std::optional<Value>& value) {
    read(json, value.emplace(Value{}));
  }

  template <typename Value>
  static void read(const Json& json, std::vector<Value>& items) {
    items.clear();
    items.reserve(json.as_array().size());
    for (const Json& item : json.get_array()) read(item, items.emplace_back());
  }

  template <typename Value, std::size_t Size>
  static void read(const Json& json, std::array<Value, Size>& items) {
    for (std::size_t i = 0; i < Size; ++i) read(json.as_array().at(i), items.at(i));
  }

  template <typename Value>
  static void read(const Json& json, std::set<Value>& items) {
    std::vector<Value> list;
    read(json, list);
    items.insert(list.begin(), list.end());
  }

  template <std::size_t Index = 0, typename... Values>
  static void read(const Json& json, std::variant<Values...>& value) {
    if constexpr (Index + 1 < sizeof...(Values)) {
      if (json.as_array().at(0).to_number<std::size_t>() > Index) {
        return read<Index + 1>(json, value);
      }
    }
    read(json.as_array().at(1), value.template emplace<Index>());
  }

  template <typename Value>
  static void read(const Json& json, Value& value) {
    if constexpr (std::is_enum_v<Value>) {
      value = static_cast<Value>(json.to_number<std::underlying_type_t<Value>>());
    } else if constexpr (std::is_arithmetic_v<Value>) {
      value = json.to_number<Value>();
    } else if constexpr (Listed<Value>) {
      for (const Json& entry : json.as_array()) {
        typename Value::key_type key{};
        read(entry.as_array().at(0), key);
        read(entry.as_array().at(1), value[key]);
      }
    } else if constexpr (!std::is_empty_v<Value>) {
      const FieldReader reader(json);
      each_field(value, reader);
    }
  }

  const boost::json::object& object_;
};

}  // namespace bruit::workbench
