// Writes the data of a page: objects whose members are mostly columns, since a list of numbers
// takes a tenth of a list of objects.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "bruit/maelstrom/json.h"

namespace bruit::workbench::report {

// Writes an object member by member.
class JsonObject {
 public:
  explicit JsonObject(std::string& out) : out_(out) { out_ += '{'; }
  ~JsonObject() { out_ += '}'; }
  JsonObject(const JsonObject&) = delete;
  JsonObject& operator=(const JsonObject&) = delete;

  // What is appended to the result is the member's value.
  std::string& member(std::string_view name) {
    if (!first_) out_ += ',';
    first_ = false;
    maelstrom::append_json_string(name, out_);
    out_ += ':';
    return out_;
  }
  void text(std::string_view name, std::string_view value) {
    maelstrom::append_json_string(value, member(name));
  }
  void number(std::string_view name, std::int64_t value) {
    maelstrom::append_json_integer(value, member(name));
  }
  void flag(std::string_view name, bool value) { member(name) += value ? "true" : "false"; }

  // An array of what `number_of` makes of each item.
  template <typename Range, typename NumberOf>
  void column(std::string_view name, const Range& items, NumberOf number_of) {
    std::string& out = member(name);
    out += '[';
    bool first = true;
    for (const auto& item : items) {
      if (!std::exchange(first, false)) out += ',';
      maelstrom::append_json_integer(static_cast<std::int64_t>(number_of(item)), out);
    }
    out += ']';
  }
  template <typename Range, typename TextOf>
  void texts(std::string_view name, const Range& items, TextOf text_of) {
    std::string& out = member(name);
    out += '[';
    bool first = true;
    for (const auto& item : items) {
      if (!std::exchange(first, false)) out += ',';
      maelstrom::append_json_string(text_of(item), out);
    }
    out += ']';
  }
  // An array of objects, each of which `write` fills from one item.
  template <typename Range, typename Write>
  void objects(std::string_view name, const Range& items, Write write) {
    std::string& out = member(name);
    out += '[';
    for (const auto& item : items) {
      if (out.back() != '[') out += ',';
      JsonObject entry(out);
      write(entry, item);
    }
    out += ']';
  }

 private:
  std::string& out_;
  bool first_ = true;
};

// Turns ascending numbers into steps.
class Steps {
 public:
  std::int64_t operator()(std::int64_t number) { return number - std::exchange(last_, number); }

 private:
  std::int64_t last_ = 0;
};

}  // namespace bruit::workbench::report
