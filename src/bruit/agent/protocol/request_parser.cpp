#include "bruit/agent/protocol/request_parser.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>

#include "bruit/agent/protocol/text.h"
#include "bruit/text/read_number.h"
#include "bruit/text/typed_text.h"

namespace bruit::agent {
namespace {

using ParseStatus = RequestParser::Status;

// A line such as "$12\r\n".
struct LengthLine {
  ParseStatus status = ParseStatus::malformed;
  std::int64_t length = 0;
  std::size_t size = 0;
};

LengthLine read_length_line(std::string_view input) {
  constexpr std::size_t size_max = 24;
  constexpr std::size_t usual_size_max = 9;
  // The usual line has a few digits, which cannot overflow.
  std::int64_t number = 0;
  std::size_t at = 1;
  for (; at < std::min(input.size(), usual_size_max) && input[at] >= '0' && input[at] <= '9';
       ++at) {
    number = 10 * number + (input[at] - '0');
  }
  if (at > 1 && at + 1 < input.size() && input[at] == '\r' && input[at + 1] == '\n') {
    return {.status = ParseStatus::complete, .length = number, .size = at + 2};
  }
  const std::size_t end = input.substr(0, size_max).find('\n');
  if (end == std::string_view::npos) {
    return {.status = input.size() < size_max ? ParseStatus::incomplete : ParseStatus::malformed};
  }
  if (end < 3 || input[end - 1] != '\r') return {};
  const auto length = read_number<std::int64_t>(input.substr(1, end - 2));
  if (!length) return {};
  return {.status = ParseStatus::complete, .length = *length, .size = end + 1};
}

bool is_blank(char byte) { return byte == ' ' || byte == '\t' || byte == '\r'; }

// Consumes what follows a backslash between double quotes. `line` is not empty.
char take_escape(std::string_view& line) {
  const char letter = line.front();
  line.remove_prefix(1);
  unsigned byte = 0;
  if (letter == 'x' && line.size() >= 2 &&
      std::from_chars(line.data(), line.data() + 2, byte, 16).ptr == line.data() + 2) {
    line.remove_prefix(2);
    return static_cast<char>(byte);
  }
  const auto index = std::string_view("nrtba").find(letter);
  return index == std::string_view::npos ? letter : "\n\r\t\b\a"[index];
}

// Consumes quoted text and its closing quote. Returns false unless that quote ends the word.
bool take_quoted(std::string_view& line, char quote, std::string& word) {
  while (!line.empty()) {
    const char byte = line.front();
    line.remove_prefix(1);
    if (byte == quote) return line.empty() || is_blank(line.front());
    const bool is_escape = byte == '\\' && !line.empty() && (quote == '"' || line.front() == quote);
    word += is_escape ? take_escape(line) : byte;
  }
  return false;
}

bool take_word(std::string_view& line, std::string& word) {
  while (!line.empty() && !is_blank(line.front())) {
    const char byte = line.front();
    line.remove_prefix(1);
    if (byte == '"' || byte == '\'') return take_quoted(line, byte, word);
    word += byte;
  }
  return true;
}

// Recognises a request line, such as "GET / HTTP/1.1", and the header that every browser sends.
bool is_http(std::string_view line) {
  const std::string_view first = line.substr(0, line.find(' '));
  if (is_word(first, "post") || is_word(first, "host:")) return true;
  return std::ranges::count(line, ' ') == 2 && !is_word(first, "publish") &&
         line.substr(line.rfind(' ')).starts_with(" HTTP/");
}

}  // namespace

ParseStatus RequestParser::parse(std::string_view input, const RequestLimits& limits) {
  if (input.empty()) return Status::incomplete;
  return input.front() == '*' ? parse_array(input, limits) : parse_inline(input, limits);
}

const RequestLimits& RequestParser::limits_of(std::string_view input,
                                              const RequestLimits& usual) const {
  constexpr auto names =
      std::to_array<std::string_view>({"subscribe", "ssubscribe", "unsubscribe", "sunsubscribe"});
  const auto is_named = [&](std::string_view each) { return is_word(name(input), each); };
  return usual.admits_subscriptions && std::ranges::any_of(names, is_named) ? subscription_limits
                                                                            : usual;
}

void RequestParser::reset() {
  if (ranges_.capacity() > 2 * RequestLimits{}.arguments_max) {
    ranges_ = decltype(ranges_)();
    arguments_ = decltype(arguments_)();
  }
  position_ = 0;
  count_.reset();
  ranges_.clear();
  words_.clear();
  arguments_.clear();
}

void RequestParser::begin_discarding() {
  discarded_arguments_ = count_.value_or(0) - ranges_.size();
  reset();
}

ParseStatus RequestParser::discard(std::string_view& input) {
  while (is_discarding()) {
    if (input.empty()) return Status::incomplete;
    if (discarded_bytes_ > 0) {
      const std::size_t size = std::min(discarded_bytes_, input.size());
      input.remove_prefix(size);
      discarded_bytes_ -= size;
      continue;
    }
    const LengthLine line = read_length_line(input);
    if (line.status == Status::incomplete) return line.status;
    if (input.front() != '$' || line.status == Status::malformed || line.length < 0) {
      return fail("invalid bulk length");
    }
    input.remove_prefix(line.size);
    discarded_bytes_ = static_cast<std::size_t>(line.length) + 2;
    --discarded_arguments_;
  }
  return Status::complete;
}

ParseStatus RequestParser::parse_array(std::string_view input, const RequestLimits& limits) {
  if (!count_) {
    const LengthLine line = read_length_line(input);
    if (line.status == Status::incomplete) return line.status;
    if (line.status == Status::malformed) return fail("invalid multibulk length");
    if (std::cmp_greater(line.length,
                         std::max(limits.arguments_max, limits.discarded_arguments_max))) {
      return fail(fmt::format("invalid multibulk length: a request has at most {} arguments",
                              limits.arguments_max));
    }
    count_ = static_cast<std::size_t>(std::max<std::int64_t>(line.length, 0));
    position_ = line.size;
  }
  while (ranges_.size() < *count_) {
    if (const Status status = parse_bulk(input, limits); status != Status::complete) return status;
    if (ranges_.size() == 1 && *count_ > limits.arguments_max &&
        *count_ > limits_of(input, limits).arguments_max) {
      return Status::oversized;
    }
  }
  arguments_.clear();
  for (const auto& [offset, size] : ranges_) arguments_.push_back(input.substr(offset, size));
  return Status::complete;
}

ParseStatus RequestParser::parse_bulk(std::string_view input, const RequestLimits& limits) {
  const std::string_view rest = input.substr(position_);
  if (rest.empty()) return Status::incomplete;
  if (rest.front() != '$') return fail(fmt::format("expected '$', got '{}'", rest.front()));
  const LengthLine line = read_length_line(rest);
  if (line.status == Status::incomplete) return line.status;
  if (line.status == Status::malformed || line.length < 0) return fail("invalid bulk length");
  const auto size = static_cast<std::size_t>(line.length);
  const std::size_t offset = position_ + line.size;
  if (offset + size + 2 > limits.bytes_max &&
      offset + size + 2 > limits_of(input, limits).bytes_max) {
    if (!ranges_.empty() && size <= limits.discarded_bytes_max && limits.discarded_bytes_max > 0) {
      return Status::oversized;
    }
    return fail(
        fmt::format("invalid bulk length: a request has at most {} bytes", limits.bytes_max));
  }
  if (input.size() < offset + size + 2) return Status::incomplete;
  if (input.substr(offset + size, 2) != "\r\n") return fail("expected CRLF after a bulk string");
  ranges_.emplace_back(offset, size);
  position_ = offset + size + 2;
  return Status::complete;
}

ParseStatus RequestParser::parse_inline(std::string_view input, const RequestLimits& limits) {
  const std::size_t size_max = std::min(inline_bytes_max, limits.bytes_max);
  // After a complete request, the position is just beyond the newline.
  const std::size_t end = input.substr(0, size_max).find('\n', position_ > 0 ? position_ - 1 : 0);
  if (end == std::string_view::npos) {
    position_ = input.size();
    return input.size() < size_max ? Status::incomplete : fail("too big inline request");
  }
  position_ = end + 1;
  std::string_view line = trim(input.substr(0, end));
  if (is_http(line)) return Status::http;
  words_.clear();
  for (; !line.empty(); line = trim(line)) {
    if (words_.size() == limits.arguments_max) return fail("too big inline request");
    if (!take_word(line, words_.emplace_back())) return fail("unbalanced quotes in request");
  }
  arguments_.assign(words_.begin(), words_.end());
  return Status::complete;
}

ParseStatus RequestParser::fail(std::string reason) {
  error_ = std::move(reason);
  return Status::malformed;
}

}  // namespace bruit::agent
