#include "bruit/search/findings/search_flags.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <variant>

#include "bruit/search/findings/case_flags.h"

namespace bruit::workbench {
namespace {

struct SearchFlag {
  std::string name;
  std::variant<bool, std::string> value;  // The flag is absent if this is false or empty.
};

std::vector<SearchFlag> search_flags_of(const SearchRequest& request) {
  using Clock = SearchRequest::Time;
  const auto number = [](const auto& value) { return value ? std::to_string(*value) : ""; };
  const auto list = [](const auto& words) { return fmt::to_string(fmt::join(words, ",")); };
  const SandboxRequest& sandbox = request.sandbox;
  return {{"--workload", std::string(request.workload ? to_string(*request.workload) : "")},
          {"--challenge", request.challenge},
          {"--kinds", list(request.kind_words)},
          {"--node-count", number(request.nodes_max)},
          {"--exact-node-count", number(request.exact_nodes)},
          {"--consistency-models", request.consistency_models},
          {"--strict", request.strict},
          {"--no-complete", !request.complete && !request.program.empty()},
          {"--fail-on", list(request.fails_on)},
          {"--ignore", list(request.ignored)},
          {"--no-initial-sync", request.skips_initial_sync},
          {"--event-limit", number(request.event_limit)},
          {"--real-time", request.time == Clock::real_time},
          {"--skip-waiting", request.time == Clock::skip_waiting},
          {"--sockets", sandbox.sockets},
          {"--subnet", sandbox.subnet},
          {"--check-repeat", sandbox.check_repeat},
          {"--date", sandbox.date ? format_date(*sandbox.date) : ""}};
}

}  // namespace

std::vector<std::string> search_words_of(const SearchRequest& request) {
  std::vector<std::string> words;
  for (auto& [name, value] : search_flags_of(request)) {
    if (auto* const text = std::get_if<std::string>(&value)) {
      std::erase_if(*text, [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; });
      if (!text->empty()) words.insert(words.end(), {name, *text});
    } else if (std::get<bool>(value)) {
      words.push_back(name);
    }
  }
  return words;
}

void check_search_flags(std::span<const std::string> words) {
  const std::vector<SearchFlag> search_flags = search_flags_of({});
  while (!words.empty()) {
    const std::string flag = words.front() == "-w" ? "--workload" : words.front();
    words = words.subspan(1);
    const auto known = std::ranges::find(search_flags, flag, &SearchFlag::name);
    if (known == search_flags.end()) refuse_flag(flag);
    if (std::holds_alternative<std::string>(known->value)) take_value(flag, words);
  }
}

std::vector<std::string> without_date_flag(std::vector<std::string> words) {
  for (auto flag = words.begin(); (flag = std::find(flag, words.end(), "--date")) != words.end();) {
    flag = words.erase(flag, flag + std::min<std::ptrdiff_t>(2, words.end() - flag));
  }
  return words;
}

}  // namespace bruit::workbench
