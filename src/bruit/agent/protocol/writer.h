// The writer of RESP2 and RESP3.
#pragma once

#include <algorithm>
#include <array>
#include <charconv>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>

#include "bruit/agent/protocol/text.h"

namespace bruit::agent {

enum class Resp { two = 2, three = 3 };

// Appends to a string. An aggregate is its header followed by that many elements. RESP2 gets the
// closest type that it has.
class Writer {
 public:
  explicit Writer(std::string& output, Resp version = Resp::two)
      : output_(output), is_resp3_(version == Resp::three) {}

  Resp version() const { return is_resp3_ ? Resp::three : Resp::two; }

  void simple(std::string_view text) { line('+', text); }
  // `text` starts with the error code, such as "ERR".
  void error(std::string_view text) { line('-', one_line(text)); }
  void integer(std::size_t number) { header(':', number); }
  void signed_integer(std::int64_t number) { header(':', number); }
  void bulk(std::string_view bytes) { put_bulks("", bytes); }
  // The push of a message on a channel.
  void message(std::string_view channel, std::string_view bytes) {
    constexpr std::string_view array = "*3\r\n$7\r\nmessage\r\n", push = ">3\r\n$7\r\nmessage\r\n";
    put_bulks(is_resp3_ ? push : array, channel, bytes);
  }
  // Text that a client should print as it is.
  void verbatim(std::string_view text) {
    if (!is_resp3_) return bulk(text);
    header('=', text.size() + 4);
    output_.append("txt:").append(text).append("\r\n");
  }
  void null_bulk() { output_ += is_resp3_ ? "_\r\n" : "$-1\r\n"; }
  void null_array() { output_ += is_resp3_ ? "_\r\n" : "*-1\r\n"; }

  void array(std::size_t size) { header('*', size); }
  void push(std::size_t size) { header(is_resp3_ ? '>' : '*', size); }
  void map(std::size_t pairs) { is_resp3_ ? header('%', pairs) : array(2 * pairs); }
  // Elements that another writer has written.
  void elements(std::string_view bytes) { output_ += bytes; }

  // An array of bulk strings, which is also the form of a request.
  void bulks(std::initializer_list<std::string_view> items) {
    array(items.size());
    for (const std::string_view item : items) bulk(item);
  }

 private:
  // It grows the output once, so no argument may refer to the output.
  template <std::same_as<std::string_view>... Items>
  void put_bulks(std::string_view head, Items... items) {
    constexpr std::size_t digits_max = 20, framing = 5;
    const std::size_t before = output_.size();
    const std::size_t size_max =
        before + head.size() + ((items.size() + digits_max + framing) + ...);
    output_.resize_and_overwrite(size_max, [&](char* text, std::size_t) {
      char* end = std::ranges::copy(head, text + before).out;
      const auto put = [&end](std::string_view item) {
        *end++ = '$';
        end = std::copy_n("\r\n", 2, std::to_chars(end, end + digits_max, item.size()).ptr);
        end = std::copy_n("\r\n", 2, std::ranges::copy(item, end).out);
      };
      (put(items), ...);
      return static_cast<std::size_t>(end - text);
    });
  }
  void line(char type, std::string_view text) {
    output_.append(1, type).append(text).append("\r\n", 2);
  }
  void header(char type, std::integral auto number) {
    std::array<char, 24> text{type};
    char* end = std::to_chars(text.data() + 1, text.data() + text.size() - 2, number).ptr;
    *end++ = '\r';
    *end++ = '\n';
    output_.append(text.data(), static_cast<std::size_t>(end - text.data()));
  }

  std::string& output_;
  bool is_resp3_;
};

}  // namespace bruit::agent
