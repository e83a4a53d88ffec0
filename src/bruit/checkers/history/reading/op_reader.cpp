#include "bruit/checkers/history/reading/op_reader.h"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <limits>
#include <utility>

#include <fmt/format.h>

namespace bruit::workbench {

void OpReader::read_all() {
  while (true) {
    begin_op();
    try {
      if (!read_op()) return;
      text_.mark();
    } catch (const EdnScanner::NeedMore&) {
      text_.read_more();
    }
  }
}

// Reads one operation. False at the end of the history.
bool OpReader::read_op() {
  if (!find_op()) return false;
  const char* const begin = text_.position();
  Fields fields;
  others_.clear();
  if (summary_.is_in_columns) {
    take_row(fields);
  } else {
    take_map(fields);
  }
  if (!fields.name.empty()) fields.process = resolve_process(fields);
  check_fields(begin, fields);
  if (fields.value != nullptr && !fields.value_is_taken) {
    const char* const end = text_.position();
    text_.go_to(fields.value);
    take_value(fields);
    text_.go_to(end);
  }
  Entry entry{.index = fields.index.value_or(last_index_ + 1),
              .time = fields.time.value_or(last_time_),
              .type = fields.type.value_or(OpType::invoke),
              .process = fields.process.value_or(Process::nemesis()),
              .f = fields.f,
              .has_value = fields.value != nullptr};
  last_time_ = entry.time;
  summary_.has_times = summary_.has_times || fields.time.has_value();
  count(begin, entry);
  check_index(begin, entry.index);
  if (!entry.process.is_nemesis()) {
    if (fields.time) note_time(entry);
    entry.invocation = find_invocation(begin, entry);
    note_extra_fields();
  }
  add_op(entry);
  return true;
}

void OpReader::take_map(Fields& fields) {
  text_.convert_json_object();
  const char* const begin = text_.position();
  text_.skip();
  while (true) {
    text_.skip_space();
    if (text_.peek() == '}') break;
    if (text_.at_end()) text_.expected("'}' that closes the operation here", begin);
    take_field(fields);
  }
  text_.skip();
}

void OpReader::note_extra_fields() {
  // These describe the outcome or the place of an operation, or are part of a log's operations.
  constexpr std::array<std::string_view, 10> understood = {
      ":error",         ":exception", ":node",   ":final?", ":poll-ms", ":seek-to-beginning?",
      ":rebalance-log", ":sub-via",   ":unseen", ":latency"};
  constexpr std::size_t names_max = 100;
  for (const std::string_view name : others_) {
    if (std::ranges::find(understood, name) != understood.end()) continue;
    auto& fields = summary_.extra_fields;
    if (!fields.contains(name) && (fields.size() < names_max || name == ":key"))
      fields.emplace(name);
  }
}

// An :info orders nothing, so its time does not matter.
void OpReader::note_time(const Entry& entry) {
  if (entry.type == OpType::info) return;
  const bool invokes = entry.type == OpType::invoke;
  const Duration regression((invokes ? latest_completion_ : latest_invocation_) - entry.time);
  if (regression > summary_.time_regression) {
    summary_.time_regression = regression;
    summary_.time_regression_index = static_cast<std::uint64_t>(entry.index);
  }
  std::int64_t& latest = invokes ? latest_invocation_ : latest_completion_;
  latest = std::max(latest, entry.time);
  if (invokes) return;
  if (entry.time < latest_completed_invocation_) summary_.times_reverse_order = true;
  if (const auto open = open_.find(entry.process.id); open != open_.end())
    latest_completed_invocation_ = std::max(latest_completed_invocation_, open->second.time);
}

void OpReader::check_fields(const char* begin, const Fields& fields) {
  const auto expect = [&](bool is_there, std::string_view what) {
    if (!is_there) text_.fail(begin, fmt::format("expected {}, found nothing", what));
  };
  expect(fields.type.has_value(), ":type to be :invoke, :ok, :fail or :info");
  expect(fields.process.has_value(), ":process to be a number or a name");
  if (form_ == Form::whole) expect(!fields.f.empty(), ":f to be a keyword");
  if (form_ == Form::survey || fields.process == Process::nemesis()) return;
  // Jepsen omits :value where it carries no information: a read has none until it succeeds, and an
  // operation that failed or timed out keeps the value of its invocation.
  // Nothing is known about the values of other operations.
  const auto is_any_of = [&](std::initializer_list<std::string_view> names) {
    return std::find(names.begin(), names.end(), fields.f) != names.end();
  };
  if (fields.value != nullptr) return;
  const bool has_argument = is_any_of({"write", "cas", "add", "broadcast", "echo", "transfer",
                                       "enqueue", "txn", "send", "poll", "assign", "subscribe"});
  const bool has_result = is_any_of({"read", "generate", "crash", "dequeue", "drain"});
  const bool needs_value = fields.type == OpType::invoke
                               ? has_argument
                               : fields.type == OpType::ok && (has_argument || has_result);
  expect(form_ == Form::whole && !needs_value, ":value to be present (nil for none)");
}

void OpReader::count(const char* begin, const Entry& entry) {
  if (++summary_.entries > entries_max_) {
    text_.fail(begin, fmt::format("the history exceeds the limit of {} entries; use a shorter test",
                                  entries_max_));
  }
  if (entry.process.is_nemesis() && entry.type == OpType::ok) {
    ++summary_.nemesis_successes[std::string(entry.f.empty() ? "txn" : entry.f)];
  }
}

// A named process is a client unless it only reports events, as a nemesis does: with :info entries
// that complete no invocation.
Process OpReader::resolve_process(const Fields& fields) {
  const std::string name(fields.name);
  const auto known = named_.find(name);
  const bool is_open = known != named_.end() && open_.contains(known->second);
  if (fields.type == OpType::info && !is_open) return Process::nemesis();
  if (known != named_.end()) return {known->second};
  const std::int64_t number =
      ReadSummary::first_named_process + static_cast<std::int64_t>(named_.size());
  named_.emplace(name, number);
  summary_.named_processes.push_back(name);
  return {number};
}

// Jepsen writes nil or -1 for an index or a time that it does not know.
std::optional<std::int64_t> OpReader::take_optional_integer(const char* what, std::int64_t max) {
  const char* const begin = text_.position();
  if (!text_.is_number() || text_.peek() == '-') {
    const std::string_view token = text_.take_token();
    if (token == "nil" || token == "-1") return std::nullopt;
    text_.go_to(begin);
  }
  return text_.take_integer(what, max);
}

void OpReader::check_index(const char* begin, std::int64_t index) {
  if (index <= last_index_) {
    text_.fail(begin,
               fmt::format("expected :index to be greater than the previous one, {}, found {}",
                           last_index_, index));
  }
  last_index_ = index;
}

// A client's operations come in pairs, one after the other.
std::optional<std::uint32_t> OpReader::find_invocation(const char* begin, const Entry& entry) {
  const std::int64_t process = entry.process.id;
  const std::uint32_t number = client_ops_++;
  const auto open = open_.find(process);
  if (entry.type == OpType::invoke) {
    if (open != open_.end()) {
      text_.fail(begin,
                 fmt::format("process {} invokes an operation, but the one at index {} has not "
                             "completed. Add the missing completion, or use another :process",
                             process, open->second.index));
    }
    open_.emplace(process, Invocation{number, entry.index, entry.time, std::string(entry.f)});
    return std::nullopt;
  }
  if (open == open_.end()) {
    if (form_ != Form::whole) return std::nullopt;
    text_.fail(begin, fmt::format("process {} completes a :{} that it did not invoke. Add the "
                                  "missing :invoke entry before it, or correct its :process",
                                  process, entry.f));
  }
  const auto [invocation, index, time, f] = std::move(open->second);
  open_.erase(open);
  if (form_ == Form::whole && f != entry.f) {
    text_.fail(begin,
               fmt::format("process {} completes a :{}, but its invocation at index {} is a :{}",
                           process, entry.f, index, f));
  }
  return invocation;
}

// Goes to the '{' or the first column of the next operation. False if there is none.
bool OpReader::find_op() {
  text_.skip_space();
  if (!in_vector_ && !began_) {
    summary_.is_in_columns = is_at_row();
    close_ = text_.take_opening();
    if (close_ != '\0') {
      in_vector_ = true;
      text_.mark();
      text_.skip_space();
    }
  }
  began_ = true;
  if (in_vector_ && text_.peek() == close_) {
    text_.skip();
    text_.skip_space();
    if (!text_.at_end()) text_.expected("the end of the file after the history");
    return false;
  }
  if (text_.at_end()) {
    if (in_vector_) text_.expected("the bracket that closes the history");
    return false;
  }
  if (summary_.is_in_columns) return true;
  if (text_.peek() == '#') {
    text_.skip();
    if (text_.take_token().empty()) text_.expected("a tag after '#'");
    text_.skip_space();
  }
  if (text_.peek() == '{') return true;
  text_.expected(summary_.entries > 0 || in_vector_
                     ? "an operation {:index .. :time .. :type .. ..}"
                     : "an operation {:index .. :time .. :type .. ..} or a row of history.txt, "
                       "with tabs between unquoted columns");
}

void OpReader::take_field(Fields& fields) {
  const char* const begin = text_.position();
  const std::string_view key = take_key();
  text_.skip_space();
  bool is_new = true;
  if (key == ":index") {
    is_new = !fields.index;
    constexpr std::int64_t most = std::numeric_limits<std::uint32_t>::max() - 1;
    fields.index = take_optional_integer(":index to be a position, at least 0", most);
  } else if (key == ":time") {
    is_new = !fields.time;
    constexpr std::int64_t most = std::numeric_limits<std::int64_t>::max();
    fields.time = take_optional_integer(":time to be nanoseconds, at least 0", most);
  } else if (key == ":type") {
    is_new = !fields.type;
    fields.type = take_type();
  } else if (key == ":process") {
    is_new = !fields.process && fields.name.empty();
    take_process(fields);
  } else if (key == ":f") {
    is_new = fields.f.empty();
    fields.f = take_f();
  } else if (key == ":value") {
    is_new = fields.value == nullptr;
    fields.value = text_.position();
    fields.value_is_taken = fields.process && !fields.f.empty();
    if (fields.value_is_taken) {
      take_value(fields);
    } else {
      text_.take_form();
    }
  } else {
    is_new = std::find(others_.begin(), others_.end(), key) == others_.end();
    others_.push_back(key);
    take_other(key, fields);
  }
  if (!is_new) text_.fail(begin, fmt::format("the key {} is given twice", key));
}

std::string_view OpReader::take_key() {
  const char* const begin = text_.position();
  const std::string_view key = text_.take_token();
  check_keyword(begin, key, "a key of the operation, such as :type");
  return key;
}

std::string_view OpReader::take_f() {
  const char* const begin = text_.position();
  const std::string_view token = text_.take_token();
  check_keyword(begin, token, ":f to be a keyword such as :read");
  const auto renamed = renamed_.find(token.substr(1));
  return renamed == renamed_.end() ? token.substr(1) : renamed->second;
}

void OpReader::check_keyword(const char* begin, std::string_view token, const char* what) {
  const auto is_plain = [](char c) { return (c >= 'a' && c <= 'z') || c == '-' || c == '?'; };
  if (token.size() > 1 && token.front() == ':' &&
      std::all_of(token.begin() + 1, token.end(), is_plain)) {
    return;
  }
  text_.go_to(begin);
  if (!token.starts_with(':') || !text_.take_value().get_if<EdnKeyword>()) {
    text_.expected(what, begin);
  }
}

OpType OpReader::take_type() {
  const char* const begin = text_.position();
  const std::string_view token = text_.take_token();
  for (const OpType type : {OpType::invoke, OpType::ok, OpType::fail, OpType::info}) {
    if (token.size() > 1 && token.front() == ':' && token.substr(1) == to_string(type)) {
      return type;
    }
  }
  text_.expected(":type to be :invoke, :ok, :fail or :info", begin);
}

void OpReader::take_process(Fields& fields) {
  constexpr const char* what = ":process to be a number below 2147483648, or a name";
  const char* const begin = text_.position();
  if (text_.peek() == '"') {
    text_.take_string();
  } else if (text_.peek() == ':') {
    check_keyword(begin, text_.take_token(), what);
  } else {
    fields.process = Process{text_.take_integer(what, std::numeric_limits<std::int32_t>::max())};
    return;
  }
  const std::string_view name(begin, static_cast<std::size_t>(text_.position() - begin));
  if (name.find("nemesis") != std::string_view::npos) {
    fields.process = Process::nemesis();
  } else {
    fields.name = name;
  }
}

}  // namespace bruit::workbench
