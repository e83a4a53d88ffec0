#include "bruit/workbench/faults/invocation.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>
#include <stdexcept>

#include "bruit/basics/phrases.h"
#include "bruit/checkers/history/edn_items.h"
#include "bruit/checkers/history/history_io.h"
#include "bruit/text/read_number.h"

namespace bruit::workbench {
namespace {

constexpr std::array<std::string_view, 12> verb_names{"broadcast", "read",   "echo",  "generate",
                                                      "add",       "write",  "cas",   "send",
                                                      "poll",      "assign", "crash", "txn"};
constexpr std::array<std::string_view, 3> access_names{"r", "w", "append"};

// An operation that a workload has.
struct Signature {
  static constexpr std::size_t one_or_more = std::numeric_limits<std::size_t>::max();
  Workload workload;
  Verb verb;
  std::size_t arguments = 0;
  std::string_view names{};  // of these, for people
};
constexpr Signature signatures[] = {
    {Workload::broadcast, Verb::broadcast},
    {Workload::broadcast, Verb::read},
    {Workload::echo, Verb::echo, 1, " NUMBER"},
    {Workload::unique_ids, Verb::generate},
    {Workload::g_set, Verb::add},
    {Workload::g_set, Verb::read},
    {Workload::g_counter, Verb::add, 1, " DELTA"},
    {Workload::g_counter, Verb::read},
    {Workload::pn_counter, Verb::add, 1, " DELTA"},
    {Workload::pn_counter, Verb::read},
    {Workload::lin_kv, Verb::read, 1, " KEY"},
    {Workload::lin_kv, Verb::write, 2, " KEY VALUE"},
    {Workload::lin_kv, Verb::cas, 3, " KEY FROM TO"},
    {Workload::kafka, Verb::send, 1, " KEY"},
    {Workload::kafka, Verb::poll},
    {Workload::kafka, Verb::assign, Signature::one_or_more, " KEY..."},
    {Workload::kafka, Verb::crash},
    {Workload::txn_list_append, Verb::txn, Signature::one_or_more, " r KEY; append KEY; ..."},
    {Workload::txn_rw_register, Verb::txn, Signature::one_or_more, " r KEY; w KEY; ..."},
};

[[noreturn]] void refuse_invocation(Workload workload) {
  if (workload == Workload::application) {
    throw std::invalid_argument("an application has no clients, because its file names the load");
  }
  std::vector<std::string> forms;
  for (const Signature& signature : signatures) {
    if (signature.workload != workload) continue;
    forms.push_back(
        fmt::format("`client NUMBER {}{}`", to_string(signature.verb), signature.names));
  }
  forms.emplace_back("`client none`");
  throw std::invalid_argument(fmt::format("expected {}, since the workload is {}",
                                          enumerate(forms, forms.size(), "or"),
                                          to_string(workload)));
}

const Signature& signature_of(std::string_view verb, Workload workload) {
  for (const Signature& signature : signatures) {
    if (signature.workload == workload && to_string(signature.verb) == verb) return signature;
  }
  refuse_invocation(workload);
}

std::int32_t parse_argument(std::string_view word, Workload workload) {
  constexpr std::int32_t most = std::numeric_limits<std::int32_t>::max();
  const std::int32_t least = workload == Workload::pn_counter ? -most : 0;
  if (const auto number = read_number<std::int32_t>(word); number >= least) return *number;
  throw std::invalid_argument(
      fmt::format("expected a whole number from {} to {}, found \"{}\"", least, most, word));
}

std::string_view access_name(KeyAccess::Kind kind) {
  return access_names[static_cast<std::size_t>(kind)];
}

KeyAccess::Kind parse_access(std::string_view name, Workload workload) {
  const auto write =
      workload == Workload::txn_list_append ? KeyAccess::Kind::append : KeyAccess::Kind::write;
  for (const auto kind : {KeyAccess::Kind::read, write}) {
    if (name == access_name(kind)) return kind;
  }
  refuse_invocation(workload);
}

// r 1 ; w 2
std::vector<KeyAccess> parse_steps(std::span<const std::string_view> words, Workload workload) {
  if (words.size() % 3 != 2) refuse_invocation(workload);
  std::vector<KeyAccess> steps;
  for (std::size_t at = 0; at < words.size(); at += 3) {
    if (at > 0 && words[at - 1] != ";") refuse_invocation(workload);
    steps.push_back({parse_access(words[at], workload), parse_argument(words[at + 1], workload)});
  }
  return steps;
}

// All that a value has, in order. Some stand at the end of a string: "9", "Please echo 17".
void collect_numbers(const Edn& value, Workload workload, std::vector<std::int32_t>& numbers) {
  if (const auto* number = value.get_if<std::int64_t>()) {
    numbers.push_back(static_cast<std::int32_t>(*number));
  } else if (const auto* text = value.get_if<std::string>()) {
    numbers.push_back(parse_argument(text->substr(text->rfind(' ') + 1), workload));
  } else if (const auto* items = items_of(value)) {
    for (const Edn& item : *items) collect_numbers(item, workload, numbers);
  }
}

}  // namespace

std::string_view to_string(Verb verb) { return verb_names[static_cast<std::size_t>(verb)]; }

Invocation change_of(Workload workload, std::int32_t number) {
  switch (workload) {
    case Workload::broadcast:
      return {Verb::broadcast};
    case Workload::echo:
      return {Verb::echo, {number}};
    case Workload::unique_ids:
      return {Verb::generate};
    case Workload::g_set:
      return {Verb::add};
    case Workload::g_counter:
    case Workload::pn_counter:
      return {Verb::add, {1}};
    case Workload::lin_kv:
      return {Verb::write, {number, 1}};
    case Workload::kafka:
      return {Verb::send, {number}};
    case Workload::txn_list_append:
      return {.verb = Verb::txn, .steps = {{KeyAccess::Kind::append, number}}};
    case Workload::txn_rw_register:
      return {.verb = Verb::txn, .steps = {{KeyAccess::Kind::write, number}}};
    case Workload::application:
      break;
  }
  return {};
}

std::string to_text(const Invocation& invocation) {
  std::string text(to_string(invocation.verb));
  for (const std::int32_t argument : invocation.arguments) text += fmt::format(" {}", argument);
  for (const auto& [kind, key] : invocation.steps) {
    text += fmt::format(" {} {};", access_name(kind), key);
  }
  if (text.ends_with(';')) text.pop_back();
  return text;
}

Invocation parse_invocation(std::span<const std::string_view> words, Workload workload) {
  if (words.empty()) refuse_invocation(workload);
  const Signature& signature = signature_of(words.front(), workload);
  words = words.subspan(1);
  if (signature.verb == Verb::txn)
    return {.verb = Verb::txn, .steps = parse_steps(words, workload)};
  const bool is_list = signature.arguments == Signature::one_or_more;
  if (is_list ? words.empty() : words.size() != signature.arguments) refuse_invocation(workload);
  Invocation invocation{.verb = signature.verb};
  auto& arguments = invocation.arguments;
  for (const std::string_view word : words) {
    const std::int32_t argument = parse_argument(word, workload);
    if (is_list && std::find(arguments.begin(), arguments.end(), argument) != arguments.end()) {
      throw std::invalid_argument(
          fmt::format("key {} is given twice; list each key once", argument));
    }
    arguments.push_back(argument);
  }
  return invocation;
}

Invocation invocation_of(const Op& op, const ElementTable& elements, Workload workload) {
  const Signature& signature = signature_of(op.f, workload);
  Invocation invocation{.verb = signature.verb};
  if (signature.arguments == 0) return invocation;
  const Edn value = value_edn(op, elements);
  if (signature.verb == Verb::txn) {
    for (const Edn& step : *items_of(value)) {  // [:append 9 1]
      const auto& parts = *items_of(step);
      invocation.steps.push_back({parse_access(parts[0].get_if<EdnKeyword>()->name, workload),
                                  static_cast<std::int32_t>(*parts[1].get_if<std::int64_t>())});
    }
    return invocation;
  }
  collect_numbers(value, workload, invocation.arguments);
  // What follows is a value that the workload counts.
  invocation.arguments.resize(std::min(invocation.arguments.size(), signature.arguments));
  return invocation;
}

}  // namespace bruit::workbench
