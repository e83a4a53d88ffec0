#include "bruit/workbench/record/record_file.h"

#include <array>
#include <boost/json/value.hpp>
#include <cstdint>
#include <exception>
#include <stdexcept>
#include <type_traits>
#include <utility>
#include <variant>

#include "bruit/maelstrom/json.h"
#include "bruit/workbench/basics/utf8.h"
#include "bruit/workbench/history/compressed_input.h"
#include "bruit/workbench/record/record_fields.h"

namespace bruit::workbench {
namespace {

constexpr std::int64_t record_version = 2;
// Half a million packets with the longest texts take less than that.
constexpr std::uint64_t record_size_max = std::uint64_t{1} << 30U;

template <typename Value>
concept Listed = requires(Value value) { value.begin(); };

class RecordWriter {
 public:
  std::string take() && { return std::move(out_); }

  template <typename Value>
  void operator()(std::string_view name, const Value& value) {
    if (is_absent(value)) return;
    if (out_.back() != '{') out_ += ',';
    out_.append(1, '"').append(name).append("\":");
    write(value);
  }

 private:
  template <typename Value>
  static bool is_absent(const Value& value) {
    if constexpr (requires { value.has_value(); }) return !value.has_value();
    if constexpr (Listed<Value>) return value.empty();
    if constexpr (std::is_same_v<Value, bool>) return !value;
    return false;
  }

  void write(bool value) { out_ += value ? "true" : "false"; }
  void write(double value) { maelstrom::append_json_double(value, out_); }
  void write(Duration value) { write(value.count()); }
  void write(Time value) { write(value.time_since_epoch()); }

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

  template <typename Value>
  void write(const Value& value) {
    if constexpr (std::is_integral_v<Value> || std::is_enum_v<Value>) {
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
      each_field(value, *this);
      out_ += '}';
    }
  }

  std::string out_ = "{";
};

// Throws std::exception if a field has another type. A field that is absent keeps its default.
class RecordReader {
 public:
  explicit RecordReader(const boost::json::value& object) : object_(object.as_object()) {}

  template <typename Value>
  void operator()(std::string_view name, Value& value) const {
    if (const boost::json::value* const field = object_.if_contains(name)) read(*field, value);
  }

 private:
  using Json = boost::json::value;

  static void read(const Json& json, bool& value) { value = json.as_bool(); }
  static void read(const Json& json, Duration& value) { value = Duration(json.as_int64()); }
  static void read(const Json& json, Time& value) { value = Time(Duration(json.as_int64())); }

  static void read(const Json& json, std::string& text) {
    if (json.is_string()) {
      text.assign(json.get_string().data(), json.get_string().size());
      return;
    }
    for (const Json& byte : json.as_array())
      text += static_cast<char>(byte.to_number<std::uint8_t>());
  }

  template <typename Value>
  static void read(const Json& json, std::optional<Value>& value) {
    read(json, value.emplace(Value{}));
  }

  template <typename Value>
  static void read(const Json& json, std::vector<Value>& items) {
    items.reserve(json.as_array().size());
    for (const Json& item : json.get_array()) read(item, items.emplace_back());
  }

  template <typename Value, std::size_t Size>
  static void read(const Json& json, std::array<Value, Size>& items) {
    for (std::size_t i = 0; i < Size; ++i) read(json.as_array().at(i), items.at(i));
  }

  template <typename Value, typename Less>
  static void read(const Json& json, std::map<std::string, Value, Less>& entries) {
    for (const Json& entry : json.as_array()) {
      std::string key;
      read(entry.as_array().at(0), key);
      read(entry.as_array().at(1), entries[key]);
    }
  }

  template <typename Value>
  static void read(const Json& json, Value& value) {
    if constexpr (std::is_enum_v<Value>) {
      value = static_cast<Value>(json.to_number<std::underlying_type_t<Value>>());
    } else if constexpr (std::is_arithmetic_v<Value>) {
      value = json.to_number<Value>();
    } else {
      const RecordReader reader(json);
      each_field(value, reader);
    }
  }

  const boost::json::object& object_;
};

}  // namespace

std::string to_json(const TestRecord& record) {
  RecordWriter writer;
  writer("version", record_version);
  each_field(record, writer);
  return std::move(writer).take() + "}\n";
}

std::optional<TestRecord> parse_record(std::string_view text) {
  const auto parsed = maelstrom::read_json(text);
  try {
    const RecordReader reader(std::get<boost::json::value>(parsed));
    std::int64_t version = 0;
    reader("version", version);
    if (version < 1 || version > record_version) return std::nullopt;
    TestRecord record;
    each_field(record, reader);
    return record;
  } catch (const std::exception&) {
    return std::nullopt;
  }
}

std::optional<TestRecord> read_record_file(const std::filesystem::path& run) {
  try {
    return parse_record(read_input((run / record_file_name).string(), record_size_max));
  } catch (const InputError&) {
    return std::nullopt;
  }
}

}  // namespace bruit::workbench
