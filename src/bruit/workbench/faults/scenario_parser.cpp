#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/faults/scenario_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <type_traits>
#include <utility>
#include <set>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/plain_text.h"
#include "bruit/core/duration.h"
#include "bruit/text/read_number.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/faults/fault_lines.h"
#include "bruit/workbench/faults/has_fault.h"
#include "bruit/workbench/faults/schedule_words.h"

namespace bruit::workbench {
namespace {

class ScenarioParser {
 public:
  using Words = std::span<const std::string_view>;

  explicit ScenarioParser(const ScenarioBounds& bounds) : bounds_(bounds), context_(bounds.nodes) {}

  // A line without its time.
  Fault parse_fault(std::string_view line) {
    const auto words = tokens_of(line);
    return in_line([&] { return read_reported_fault(words, context_); });
  }

  // `begun`: the text has no header.
  Scenario parse(std::string_view bytes, bool begun) {
    const std::string decoded = in_line([&] { return to_plain_text(bytes); });
    for (std::string_view text = decoded; !text.empty();) {
      const std::string_view line = take_line(text);
      ++line_;
      if (line.empty()) continue;
      const auto words = tokens_of(line);
      if (words.empty()) continue;
      if (!begun) {
        check_header(words, line);
        begun = true;
        continue;
      }
      if (++entries_ > schedule_entries_max) {
        fail(fmt::format("the schedule exceeds the limit of {} entries", schedule_entries_max));
      }
      parse_line(words);
    }
    if (!begun) fail(fmt::format("the file is empty; expected \"{}\"", scenario_headers().back()));
    return std::move(scenario_);
  }

 private:
  [[noreturn]] void fail(const std::string& what) const {
    throw ScenarioError(fit_to_show(line_ == 0 ? what : fmt::format("line {}: {}", line_, what)));
  }

  // The result is valid until the next call.
  std::vector<std::string_view> tokens_of(std::string_view line) {
    if (line.size() > schedule_line_bytes_max) {
      fail(fmt::format("the line exceeds the limit of {} MiB", schedule_line_bytes_max >> 20U));
    }
    words_ = schedule_words(line, [this](std::string_view name) {
      return context_.numbers.contains(name) || !replicas_of(name).empty();
    });
    return {words_.begin(), words_.end()};
  }

  void check_header(Words words, std::string_view line) const {
    const std::string header = words.size() == 2 ? fmt::format("{} {}", words[0], words[1]) : "";
    const std::vector<std::string> known = scenario_headers();
    if (std::ranges::count(known, header) > 0) return;
    const bool is_csv = line.find_first_of(",;\"") != std::string_view::npos;
    const std::string versions =
        words[0] == "scenario" ? fmt::format(". The versions are 1 to {}", known.size()) : "";
    fail(fmt::format("expected \"{}\" as the first line of a schedule, found \"{}\"{}",
                     known.back(), excerpt(line),
                     is_csv ? ". The file looks like CSV; save it as plain text" : versions));
  }

  // Empty unless this is the name of a service whose hosts are numbered.
  std::vector<std::string> replicas_of(std::string_view name) const {
    std::vector<std::string> hosts;
    if (bounds_.workload != Workload::application || context_.numbers.contains(name)) return hosts;
    while (true) {
      std::string host = fmt::format("{}{}", name, hosts.size());
      if (!context_.numbers.contains(host)) return hosts;
      hosts.push_back(std::move(host));
    }
  }

  std::string with_replicas(std::string_view list) const {
    std::vector<std::string> hosts;
    for (std::size_t begin = 0, end = 0; begin <= list.size(); begin = end + 1) {
      end = std::min(list.find(',', begin), list.size());
      const std::string_view name = list.substr(begin, end - begin);
      const std::vector<std::string> replicas = replicas_of(name);
      if (replicas.empty()) hosts.emplace_back(name);
      hosts.insert(hosts.end(), replicas.begin(), replicas.end());
    }
    return fmt::to_string(fmt::join(hosts, ","));
  }

  // The hosts are the second word of a fault, and also the fourth if the third is an arrow.
  void add_faults(Duration at, Words given) {
    constexpr std::size_t arrow = 2;
    std::vector<std::string_view> words(given.begin(), given.end());
    const bool has_links = words.size() > arrow + 1 && words[arrow].ends_with("->");
    if (bounds_.workload != Workload::application || words.size() < arrow) {
      return add_fault(at, words);
    }
    if (has_links) {
      const std::string sources = with_replicas(words[1]);
      const std::string destinations = with_replicas(words[arrow + 1]);
      words[1] = sources;
      words[arrow + 1] = destinations;
      return add_fault(at, words);
    }
    const std::vector<std::string> replicas = replicas_of(words[1]);
    if (replicas.empty()) add_fault(at, words);
    for (const std::string& replica : replicas) {
      words[1] = replica;
      add_fault(at, words);
    }
  }

  void add_fault(Duration at, Words words) {
    scenario_.faults.push_back({at, in_line([&] { return read_fault(words, context_); })});
    const Fault& fault = scenario_.faults.back().fault;
    if (is_one_of<MoveNode>(fault) && bounds_.workload == Workload::application) {
      fail(fmt::format("a service moves while it is down; write `kill {0} then move`, and later "
                       "`restart {0}`", words[1]));
    }
    if (const auto* const kill = std::get_if<Kill>(&fault)) {
      if (kill->is_behind_proxy) expect_application("behind proxy");
      if (kill->moves) expect_application("then move");
    } else if (row_of(fault).hosts == FaultHosts::applications) {
      check_fault_of_load(scenario_.faults.back(), words[0]);
    }
  }

  void check_fault_of_load(const TimedFault& timed, std::string_view word) {
    expect_application(word);
    if (timed.precedes_load()) fail(fmt::format("`{}` concerns the load. Remove `setup`", word));
    if (is_one_of<HideOutage>(timed.fault) && timed.at > Duration::zero()) {
      fail("`between` counts the requests from the start of the load; give it the time 0s");
    }
    if (is_one_of<RunLoad, RefuseRequests>(timed.fault)) return;
    constexpr std::array holding_kinds{FaultKind::race, FaultKind::burst, FaultKind::between};
    const FaultKind kind = row_of(timed.fault).kind;
    if (!single_kinds_.insert(kind).second) {
      fail(fmt::format("{} is given twice; a test can have only one",
                       kind == FaultKind::race ? "`race` or `overlap`" : fmt::format("`{}`", word)));
    }
    const auto is_given = [this](FaultKind each) { return single_kinds_.contains(each); };
    if (std::ranges::count_if(holding_kinds, is_given) > 1) {
      fail("`between` holds a reply, and so do `race`, `overlap` and `burst`; a test can have only one");
    }
  }

  void expect_application(std::string_view word) const {
    if (bounds_.workload == Workload::application) return;
    fail(fmt::format("`{}` applies only to an application. Remove the line, or use --app", word));
  }

  void parse_line(Words words) {
    const bool is_in_setup = words[0] == "setup";
    if (is_in_setup) {
      expect_application(words[0]);
      words = words.subspan(1);
      if (words.size() < 2) fail("expected `setup TIME FAULT`");
    }
    const Duration at = in_line([&] { return core::parse_duration(words[0]); });
    if (at >= bounds_.time_limit) {
      fail(fmt::format(
          "{} is not before the end of the load, {}. Use an earlier time, or raise --time-limit",
          words[0], core::format_duration(bounds_.time_limit)));
    }
    if (words.size() < 2)
      fail("the line has only a time; expected a fault or an operation after it");
    const Words rest = words.subspan(2);
    if (words[1] == "client") return add_operation(at, rest);
    const Duration time = is_in_setup ? setup_origin + at : at;
    if (!scenario_.faults.empty() && time < scenario_.faults.back().at) {
      fail(fmt::format("{} is before the fault above it; sort the faults by time{}", words[0],
                       is_in_setup ? ", and put the lines with `setup` first" : ""));
    }
    add_faults(time, words.subspan(1));
  }

  void add_operation(Duration at, Words words) {
    auto& operations = scenario_.operations;
    if (!operations) operations.emplace();
    if (words.size() == 1 && words[0] == "none") return;
    Invocation what = in_line(
        [&] { return parse_invocation(words.subspan(words.empty() ? 0 : 1), bounds_.workload); });
    const auto written = read_number<std::uint32_t>(words[0]);
    const bool is_number = written.has_value();
    std::uint32_t client = written.value_or(0);
    const bool is_for_node = !is_number && context_.numbers.contains(words[0]);
    if (is_for_node) client = context_.numbers.at(words[0]);
    if (is_for_node && client >= bounds_.clients) {
      fail(fmt::format("{} has no client; raise --concurrency", words[0]));
    }
    if (!is_for_node && (!is_number || client >= bounds_.clients)) {
      fail(fmt::format("\"{}\" is not a valid client; expected a number below {}, or a node",
                       words[0], bounds_.clients));
    }
    if (!operations->empty() && at < operations->back().at) {
      fail("this operation is earlier than the one above it; sort the operations by time");
    }
    operations->push_back(
        {.at = at, .client = client, .what = std::move(what), .is_for_node = is_for_node});
  }

  // Adds the number of the line to an error of `read`.
  template <typename Read>
  std::invoke_result_t<Read> in_line(const Read& read) const {
    try {
      return read();
    } catch (const std::invalid_argument& error) {
      fail(error.what());
    }
  }

  const ScenarioBounds& bounds_;
  FaultContext context_;
  Scenario scenario_;
  std::set<FaultKind> single_kinds_;  // that it has, and can have only once
  std::vector<std::string> words_;  // of the current line
  std::size_t line_ = 0;
  std::size_t entries_ = 0;
};

}  // namespace

Scenario parse_scenario(std::string_view text, const ScenarioBounds& bounds) {
  return ScenarioParser(bounds).parse(text, false);
}

Scenario parse_scenario_body(std::string_view text, const ScenarioBounds& bounds) {
  return ScenarioParser(bounds).parse(text, true);
}

std::vector<std::optional<Fault>> parse_faults(std::span<const std::string_view> lines,
                                               std::span<const std::string> names) {
  const ScenarioBounds bounds{.nodes = names};
  ScenarioParser parser(bounds);
  std::vector<std::optional<Fault>> faults;
  for (const std::string_view line : lines) {
    auto& fault = faults.emplace_back();
    try {
      fault = parser.parse_fault(line);
    } catch (const ScenarioError&) {  // nothing
    }
  }
  return faults;
}

}  // namespace bruit::workbench
