#include "bruit/report/echoes.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>

#include "bruit/basics/sort_by.h"
#include "bruit/text/typed_text.h"

namespace bruit::workbench::report {
namespace {

using Words = std::vector<std::string_view>;

// An entry whose braces are still open after so many lines is read line by line.
constexpr std::size_t entry_lines_max = 200;
// An entry is compared with so many messages on each side of its time, and of the previous echo.
constexpr std::size_t candidates_per_side = 16;

// These words say only that a message was sent or received.
constexpr auto transfer_words = std::to_array<std::string_view>(
    {"received", "receiving", "receive", "receives", "recv", "got", "incoming", "handling", "sent",
     "sending", "send", "sends", "outgoing", "replying"});
// The envelope, log levels, and what languages print around a value.
constexpr auto neutral_words = std::to_array<std::string_view>(
    {"id",   "src",     "dest",    "body",     "type",  "msg_id", "in_reply_to",
     "msg",  "message", "request", "response", "reply", "from",   "to",
     "node", "info",    "debug",   "trace",    "null",  "nil",    "none",
     "some", "array",   "object",  "u"});

bool is_decimal_digit(char c) { return c >= '0' && c <= '9'; }
bool is_whole_number(std::string_view word) {
  return !word.empty() && std::ranges::all_of(word, is_decimal_digit);
}
bool is_client_name(std::string_view word) {
  return word.starts_with('c') && is_whole_number(word.substr(1));
}

// The log and the record both end a text that they cut off with " ... (70000 bytes)".
bool is_cut_off(std::string_view text) {
  return text.ends_with(" bytes)") && text.rfind("... (") != std::string_view::npos;
}

// Runs of letters, digits and underscores. An escape such as \n separates words.
Words split_into_words(std::string_view text) {
  Words words;
  std::size_t begin = 0;
  for (std::size_t i = 0; i <= text.size(); ++i) {
    const auto c = static_cast<unsigned char>(i < text.size() ? text[i] : ' ');
    const bool is_escaped = i > 0 && text[i - 1] == '\\';
    if (!is_escaped && (std::isalnum(c) != 0 || c == '_' || c >= 0x80)) continue;
    if (i > begin) words.push_back(text.substr(begin, i - begin));
    begin = i + 1;
  }
  return words;
}

// A date, a time of day or a Unix time, in lower case.
bool is_timestamp(std::string_view word) {
  constexpr std::ptrdiff_t clock_digits = 6;
  constexpr std::ptrdiff_t unix_digits = 9;
  if (word.find_first_not_of("0123456789:/-.,+tz[]") != std::string_view::npos) return false;
  const bool has_fields = word.find_first_of(":/-") != std::string_view::npos;
  return std::ranges::count_if(word, is_decimal_digit) >= (has_fields ? clock_digits : unix_digits);
}

// What a log entry says, without the words that any echo may have.
class EntryContent {
 public:
  explicit EntryContent(std::string_view text)
      : text_(ascii_lower(text)), is_cut_off_(is_cut_off(text)) {
    if (is_cut_off_) text_.resize(text_.rfind("... ("));
    const std::size_t brace = text_.find('{');
    erase_timestamps(std::min(brace, text_.size()));
    Words all = split_into_words(text_);
    if (is_cut_off_ && !all.empty()) all.pop_back();  // It may be half of a word.
    for (std::size_t i = 0; i < all.size(); ++i) {
      const std::string_view word = all[i];
      if (std::ranges::contains(transfer_words, word)) {
        has_verb_ = true;
      } else if (!std::ranges::contains(neutral_words, word) && !is_client_name(word) &&
                 !(i > 0 && all[i - 1] == "id" && is_whole_number(word))) {
        words_.push_back(word);
      }
    }
    has_brace_ = brace != std::string::npos;
    std::ranges::sort(words_, std::greater<>());  // Letters rule a message out sooner than digits.
  }
  // `words_` point into `text_`.
  EntryContent(const EntryContent&) = delete;
  EntryContent& operator=(const EntryContent&) = delete;

  // Without a verb, "commit 5" may report an action, and "{commit: 5}" a state.
  bool may_be_echo() const { return has_verb_ || (has_brace_ && text_.contains("type")); }
  // A line such as "Received", which announces a message on the next line.
  bool is_heading() const { return has_verb_ && !has_brace_ && words_.empty(); }

  bool echoes(const RunRecord& record, std::size_t index) const {
    const Message& message = record.messages[index];
    const std::string type = ascii_lower(record.types[message.type].name);
    if (!is_cut_off_ && !text_.contains(type)) return false;
    const std::string_view body = record.body_of(index);
    std::string source = ascii_lower(body);
    for (const std::uint32_t end : {message.from, message.to}) {
      // An entry may name an end both in its prefix and in the envelope.
      if (end != a_client) source += ascii_lower(" " + record.nodes[end] + " " + record.nodes[end]);
    }
    if (is_cut_off(body)) return fits_beginning(source + " " + type);
    const auto is_absent = [&](std::string_view word) { return !source.contains(word); };
    if (body.empty() || std::ranges::any_of(words_, is_absent)) return false;
    Words available = split_into_words(source);
    std::ranges::sort(available, std::greater<>());
    return std::ranges::includes(available, words_, std::greater<>());
  }

 private:
  void erase_timestamps(std::size_t end) {
    for (std::size_t begin = 0; begin < end;) {
      const std::size_t size = std::min(text_.find(' ', begin), end) - begin;
      if (is_timestamp(std::string_view(text_).substr(begin, size))) {
        text_.replace(begin, size, size, ' ');
      }
      begin += size + 1;
    }
  }

  // The record lacks the end of a long body, so the numbers of the entry cannot be compared. Those
  // outside the braces are not of the message.
  bool fits_beginning(const std::string& source) const {
    if (!has_brace_) return false;
    const char* const open = text_.data() + text_.find('{');
    const char* const close = text_.data() + (is_cut_off_ ? text_.size() : text_.rfind('}') + 1);
    return std::ranges::all_of(words_, [&](std::string_view word) {
      const bool is_inside = open < word.data() && word.data() < close;
      return (is_inside && is_whole_number(word)) || source.contains(word);
    });
  }

  std::string text_;
  bool is_cut_off_;
  bool has_verb_ = false;
  bool has_brace_ = false;
  Words words_;  // descending
};

// The messages that one node sent, or those that it received.
class NodeTraffic {
 public:
  void add(Duration at, std::size_t message) { transfers_.push_back({at, message}); }
  void sort() { sort_by(transfers_, &Transfer::at); }

  // A node may read a backlog long after it arrived, so the search begins at the previous echo.
  bool has_source_of(const RunRecord& record, const EntryContent& content, Duration at) {
    const auto now = std::ranges::lower_bound(transfers_, at, {}, &Transfer::at);
    return search_around(record, content, after_last_echo_) ||
           search_around(record, content, static_cast<std::size_t>(now - transfers_.begin()));
  }

 private:
  struct Transfer {
    Duration at{};
    std::size_t message = 0;
  };

  bool search_around(const RunRecord& record, const EntryContent& content, std::size_t middle) {
    for (std::size_t distance = 0; distance < candidates_per_side; ++distance) {
      // A position before the first one wraps around, and is skipped like one after the last.
      for (const std::size_t i : {middle + distance, middle - distance - 1}) {
        if (i >= transfers_.size() || !content.echoes(record, transfers_[i].message)) continue;
        after_last_echo_ = i + 1;
        return true;
      }
    }
    return false;
  }

  std::vector<Transfer> transfers_;
  std::size_t after_last_echo_ = 0;
};

// The log of one node.
class NodeEchoes {
 public:
  explicit NodeEchoes(const RunRecord& record) : record_(record) {}

  void add_line(std::size_t position) {
    const std::string& text = record_.log[position].text;
    const auto opened = std::ranges::count(text, '{') - std::ranges::count(text, '}');
    lines_.push_back({position, is_cut_off(text) ? 0 : opened});
  }
  NodeTraffic& sent() { return sent_; }
  NodeTraffic& received() { return received_; }

  void mark(std::vector<bool>& is_echo) {
    received_.sort();
    bool follows_remark = false;
    for (std::size_t begin = 0, end = 0; begin < lines_.size(); begin = end) {
      end = end_of_entry(begin);
      std::string text = line(begin).text;
      for (std::size_t i = begin + 1; i < end; ++i) text += " " + line(i).text;
      // In "No handler for\n{...}", the message belongs to the remark before it.
      const bool is_bare = text.starts_with('{');
      const bool is_quoted = is_bare && follows_remark && line(begin - 1).at == line(begin).at;
      const bool echoes = !is_quoted && has_source(EntryContent(text), line(begin).at);
      for (std::size_t i = begin; i < end; ++i) is_echo[lines_[i].position] = echoes;
      follows_remark = !echoes && !is_bare;
    }
  }

 private:
  struct OwnLine {
    std::size_t position = 0;   // in RunRecord::log
    std::ptrdiff_t opened = 0;  // opening braces minus closing ones
  };

  const LogLine& line(std::size_t i) const { return record_.log[lines_[i].position]; }

  bool has_source(const EntryContent& content, Duration at) {
    return content.may_be_echo() && (received_.has_source_of(record_, content, at) ||
                                     sent_.has_source_of(record_, content, at));
  }

  // Python's pformat() and JavaScript's console spread one message over several lines.
  std::size_t end_of_entry(std::size_t begin) const {
    const bool has_heading = begin + 1 < lines_.size() && line(begin + 1).text.starts_with('{') &&
                             EntryContent(line(begin).text).is_heading();
    const std::size_t limit = std::min(lines_.size(), begin + entry_lines_max);
    std::ptrdiff_t open = 0;
    for (std::size_t i = begin + (has_heading ? 1 : 0); i < limit; ++i) {
      open += lines_[i].opened;
      if (open <= 0) return i + 1;
    }
    return begin + 1;
  }

  const RunRecord& record_;
  std::vector<OwnLine> lines_;
  NodeTraffic sent_;
  NodeTraffic received_;
};

// A method, a path, perhaps the protocol, and a status below 400.
bool logs_successful_request(const std::string& line) {
  constexpr std::array methods{"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"};
  std::istringstream words(line);
  for (std::string word; words >> word;) {
    if (word.starts_with('"')) word.erase(0, 1);
    if (!std::ranges::contains(methods, word)) continue;
    std::string path;
    std::string status;
    words >> path >> status;
    if (status.starts_with("HTTP/")) words >> status;
    return path.starts_with('/') && status.size() == 3 && status >= "100" && status < "400" &&
           status.find_first_not_of("0123456789") == std::string::npos;
  }
  return false;
}

}  // namespace

std::vector<bool> find_echoes(const RunRecord& record) {
  std::vector<bool> is_echo(record.log.size());
  if (record.log.empty()) return is_echo;
  if (record.is_of_application()) {
    for (std::size_t i = 0; i < is_echo.size(); ++i) {
      is_echo[i] = logs_successful_request(record.log[i].text);
    }
    return is_echo;
  }
  std::vector<NodeEchoes> nodes(record.node_count(), NodeEchoes(record));
  std::map<std::string_view, std::size_t> positions;
  for (std::size_t i = 0; i < nodes.size(); ++i) positions.emplace(record.nodes[i], i);
  for (std::size_t i = 0; i < record.log.size(); ++i) {
    const auto node = positions.find(record.log[i].node);
    if (node == positions.end() || record.log[i].source != LogSource::node) continue;
    nodes[node->second].add_line(i);
  }
  for (std::size_t i = 0; i < record.messages.size(); ++i) {
    const Message& message = record.messages[i];
    if (message.from < nodes.size()) nodes[message.from].sent().add(message.sent, i);
    if (message.to < nodes.size() && message.fate == Message::Fate::received) {
      nodes[message.to].received().add(message.ended, i);
    }
  }
  for (const IrregularDelivery& delivery : record.irregular_deliveries) {
    const std::uint32_t receiver = record.messages[delivery.message].to;
    if (!delivery.is_copy || receiver >= nodes.size()) continue;
    nodes[receiver].received().add(delivery.at, delivery.message);
  }
  for (NodeEchoes& node : nodes) node.mark(is_echo);
  return is_echo;
}

}  // namespace bruit::workbench::report
