#include "bruit/workbench/faults/scenario_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <type_traits>
#include <unordered_map>
#include <utility>

#include "bruit/core/duration.h"
#include "bruit/core/read_double.h"
#include "bruit/workbench/basics/excerpt.h"
#include "bruit/workbench/basics/plain_text.h"
#include "bruit/workbench/faults/fault_words.h"
#include "bruit/workbench/faults/schedule_words.h"
#include "bruit/workbench/network/packet.h"

namespace bruit::workbench {
namespace {

using Words = std::span<const std::string_view>;

class ScenarioParser {
 public:
  explicit ScenarioParser(const ScenarioBounds& bounds) : bounds_(bounds) {
    for (std::uint32_t node = 0; node < bounds.nodes.size(); ++node) {
      numbers_.emplace(bounds.nodes[node], node);
    }
  }

  // A line without its time.
  Fault parse_fault(std::string_view line) {
    const auto words = tokens_of(line);
    expect(!words.empty(), "FAULT");
    if (words.size() == 2 && words[0] == "left") return Left{node(words[1])};
    return fault(words[0], Words(words).subspan(1));
  }

  // `begun`: the text has no header.
  Scenario parse(std::string_view bytes, bool begun) {
    const std::string decoded = decode(bytes);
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
    if (!begun) fail(fmt::format("the file is empty; expected \"{}\"", scenario_header));
    return std::move(scenario_);
  }

 private:
  [[noreturn]] void fail(const std::string& what) const {
    throw ScenarioError(fit_to_show(line_ == 0 ? what : fmt::format("line {}: {}", line_, what)));
  }

  std::string decode(std::string_view bytes) const {
    try {
      return to_plain_text(bytes);
    } catch (const std::invalid_argument& error) {
      fail(error.what());
    }
  }

  // The result is valid until the next call.
  std::vector<std::string_view> tokens_of(std::string_view line) {
    if (line.size() > schedule_line_bytes_max) {
      fail(fmt::format("the line exceeds the limit of {} MiB", schedule_line_bytes_max >> 20U));
    }
    words_ =
        schedule_words(line, [this](std::string_view name) { return numbers_.contains(name); });
    return {words_.begin(), words_.end()};
  }

  void check_header(Words words, std::string_view line) const {
    const std::string header = words.size() == 2 ? fmt::format("{} {}", words[0], words[1]) : "";
    for (const std::string_view known : scenario_headers) {
      if (header == known) return;
    }
    const bool is_csv = line.find_first_of(",;\"") != std::string_view::npos;
    const std::string_view versions = words[0] == "scenario" ? ". The versions are 1 to 6" : "";
    fail(fmt::format("expected \"{}\" as the first line of a schedule, found \"{}\"{}",
                     scenario_header, excerpt(line),
                     is_csv ? ". The file looks like CSV; save it as plain text" : versions));
  }

  void parse_line(Words words) {
    const Duration at = duration(words[0]);
    if (at >= bounds_.time_limit) {
      fail(fmt::format(
          "{} is not before the end of the load, {}. Use an earlier time, or raise --time-limit",
          words[0], core::format_duration(bounds_.time_limit)));
    }
    if (words.size() < 2)
      fail("the line has only a time; expected a fault or an operation after it");
    const Words rest = words.subspan(2);
    if (words[1] == "client") return add_operation(at, rest);
    if (!scenario_.faults.empty() && at < scenario_.faults.back().at) {
      fail(std::string(words[0]) + " is before the fault above it; sort the faults by time");
    }
    scenario_.faults.push_back({at, fault(words[1], rest)});
  }

  void add_operation(Duration at, Words words) {
    auto& operations = scenario_.operations;
    if (!operations) operations.emplace();
    if (words.size() == 1 && words[0] == "none") return;
    Invocation what = invocation(words.empty() ? words : words.subspan(1));
    std::uint32_t client = 0;
    const bool is_number = number(words[0], client);
    const bool is_for_node = !is_number && numbers_.contains(words[0]);
    if (is_for_node) client = node(words[0]);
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

  Invocation invocation(Words words) const {
    try {
      return parse_invocation(words, bounds_.workload);
    } catch (const std::invalid_argument& error) {
      fail(error.what());
    }
  }

  Fault fault(std::string_view what, Words words) {
    const std::string name = standard_fault_word(what);
    if (name == "partition") return partition(words);
    if (name == "heal") {
      if (words.empty()) return StopPartition{};
      expect(words.size() == 3, fmt::format("{0}` or `{0} NODES -> NODES", what));
      return MendLinks{links(words, Who::services_too)};
    }
    if (what == "cut") {
      expect(words.size() == 3, "cut NODES -> NODES");
      return CutLinks{links(words, Who::services_too)};
    }
    if (what == "latency") return latency(words);
    // A probability affects all messages, and a link names a single message.
    const bool is_single = words.size() > 1 || (words.empty() && name != what);
    if (name == "loss") {
      if (is_single) return LoseMessage{message(what, words)};
      expect(words.size() == 1, "loss PROBABILITY");
      return SetLoss{probability(words[0])};
    }
    if (name == "duplicate") {
      if (is_single) return doubling(words);
      expect(words.size() == 1, "duplicate PROBABILITY");
      return SetDuplication{probability(words[0])};
    }
    if (name == "reorder") {
      const bool range = words.size() == 5 && words[3] == "to";
      expect((words.size() == 3 || range) && words[1] == "by",
             "reorder PROBABILITY by DURATION [to DURATION]");
      const Duration first = latency_duration(words[2]);
      if (!range) return SetReordering{probability(words[0]), first};
      const Duration most = latency_duration(words[4]);
      expect(first <= most, "reorder PROBABILITY by SHORTEST to LONGEST");
      return SetReordering{probability(words[0]), most, first};
    }
    if (what == "clock") return clock(words);
    if (what == "stall") return stall(words);
    if (what == "hold") return HoldMessage{message(what, words)};
    if (what == "release") return ReleaseMessage{message(what, words)};
    if (name == "kill") return kill(words);
    if (what == "disk") return disk(words);
    if (what == "remove") return removal(words);
    if (what == "join" || what == "leave" || what == "move") {
      expect(words.size() == 1, fmt::format("{} NODE", what));
      const std::uint32_t on = node(words[0]);
      if (what == "join") return Join{on};
      if (what == "leave") return Leave{on};
      return MoveNode{on};
    }
    if (what == "slow-link") return link_rate(words);
    if (name == "congestion") return capacity(words);
    if (const auto of_machine = machine_fault(what, words)) return *of_machine;
    constexpr std::string_view of_one_node = "restart, pause, resume or wipe NODE";
    if (what == "restart" || name == "pause" || name == "resume" || what == "wipe") {
      expect(words.size() == 1, of_one_node);
      const std::uint32_t on = node(words[0]);
      if (what == "wipe") return WipeDisk{on};
      if (what == "restart") return Restart{on};
      if (name == "pause") return Pause{on};
      return Resume{on};
    }
    fail(fmt::format(
        "\"{}\" is not a valid fault; expected partition, heal, cut, mend, latency, loss, "
        "duplicate, reorder, kill, restart, pause, resume, clock, disk, wipe, stall, "
        "lose, double, hold, release, join, leave, remove, move, slow-link, suspend, snapshot, "
        "restore, revert, clone, power-cut, sync, preempt, capacity or client",
        what));
  }

  void expect(bool fine, std::string_view form) const {
    if (!fine) fail(fmt::format("expected `{}`", form));
  }

  Fault partition(Words words) {
    constexpr std::string_view form = "partition SHAPE NODES drop NODES; NODES drop NODES ...";
    expect(!words.empty(), form);
    const auto shape = parse_partition_shape(words[0]);
    if (!shape) {
      fail(
          fmt::format("\"{}\" is not a shape; expected one, minority-third, majority or "
                      "majorities-ring",
                      words[0]));
    }
    count_partition_size(bounds_.nodes.size() * sizeof(Grudge::value_type));
    StartPartition partition{*shape, Grudge(bounds_.nodes.size())};
    for (words = words.subspan(1); !words.empty();) {
      expect(words.size() >= 3 && words[1] == "drop", form);
      const auto dropped = nodes(words[2]);
      for (const std::uint32_t on : nodes(words[0])) {
        if (!partition.grudge[on].empty()) {
          fail(fmt::format("{} is given twice before `drop`", bounds_.nodes[on]));
        }
        count_partition_size(dropped.size() * sizeof(std::uint32_t));
        partition.grudge[on] = dropped;
      }
      words = words.subspan(3);
      if (words.empty()) break;
      expect(words[0] == ";", form);
      words = words.subspan(1);
    }
    return partition;
  }

  // A short line can describe a number of links that is quadratic in the nodes.
  void count_partition_size(std::size_t bytes) {
    partition_bytes_ += bytes;
    if (partition_bytes_ <= schedule_partition_bytes_max) return;
    fail(fmt::format("the partitions exceed the limit of {} MiB of memory; use fewer or `cut`",
                     schedule_partition_bytes_max >> 20U));
  }

  Fault latency(Words words) {
    expect(words.size() == 2 || words.size() == 5,
           "latency DISTRIBUTION MEAN` or `latency NODES -> NODES DISTRIBUTION MEAN");
    SetLatency latency;
    if (words.size() == 5) latency.links = links(words.first(3));
    const std::string_view name = words[words.size() - 2];
    const auto distribution = parse_latency_distribution(name);
    if (!distribution) {
      fail(fmt::format("\"{}\" is not a distribution; expected constant, uniform or exponential",
                       name));
    }
    latency.model = {*distribution, latency_duration(words.back())};
    return latency;
  }

  std::optional<Fault> machine_fault(std::string_view what, Words words) const {
    const auto only_node = [&] {
      expect(words.size() == 1, fmt::format("{} NODE", what));
      return node(words[0]);
    };
    if (what == "suspend") return Suspend{only_node()};
    if (what == "snapshot") return TakeSnapshot{only_node()};
    if (what == "restore") return RestoreBackup{only_node()};
    if (standard_fault_word(what) == "power-cut") {
      return Kill{.node = only_node(), .cuts_power = true};
    }
    if (standard_fault_word(what) == "preempt") {
      expect(words.size() == 1, "preempt PROBABILITY");
      return SetPreemption{probability(words[0])};
    }
    if (what == "sync") {
      expect(words.empty(), "sync");
      return SyncDisks{};
    }
    if (what == "revert") return RevertMemory{only_node()};
    if (what != "clone") return std::nullopt;
    expect(words.size() == 3 && words[1] == "to", "clone NODE to NODE");
    const CloneDisk clone{.node = node(words[2]), .original = node(words[0])};
    if (clone.node == clone.original) {
      fail(fmt::format("{} cannot be its own copy; expected two different nodes", words[0]));
    }
    return clone;
  }

  Fault link_rate(Words words) const {
    expect(words.size() == 4,
           "slow-link NODES -> NODES 2000B/s` or `slow-link NODES -> NODES unlimited");
    SetLinkRate rate{.links = links(words.first(3))};
    const std::string_view text = words[3];
    if (text == "unlimited") return rate;
    using Unit = std::pair<std::string_view, std::uint64_t>;
    for (const auto& [unit, bytes] : {Unit{"b/s", 1}, {"kb/s", 1000}, {"mb/s", 1'000'000}}) {
      std::uint64_t count = 0;
      if (text.ends_with(unit) && number(text.substr(0, text.size() - unit.size()), count) &&
          count > 0 && count <= SetLinkRate::bytes_per_second_max / bytes) {
        rate.bytes_per_second = count * bytes;
        return rate;
      }
    }
    fail(fmt::format(
        "\"{}\" is not a valid rate; expected a whole number of B/s, kB/s or MB/s from 1B/s to "
        "1000MB/s, or `unlimited`",
        text));
  }

  Fault capacity(Words words) const {
    expect(words.size() == 1, "capacity 200/s` or `capacity usual");
    SetCapacity fault;
    std::string_view text = words[0];
    if (text == "usual") return fault;
    if (text.ends_with("/s")) text.remove_suffix(2);
    std::uint32_t& rate = fault.messages_per_second;
    if (number(text, rate) && rate > 0 && rate <= capacity_max) return fault;
    fail(fmt::format(
        "\"{}\" is not a valid capacity; expected a whole number of messages per second from 1/s "
        "to {}/s, or `usual`",
        words[0], capacity_max));
  }

  Fault clock_step(Words words) const {
    const bool is_backwards = words.size() == 3 && words[2].starts_with('-');
    expect(words.size() == 3 && (is_backwards || words[2].starts_with('+')),
           "clock NODE step +DURATION` or `clock NODE step -DURATION");
    const Duration length = duration(words[2].substr(1));
    if (length > StepClock::step_max) {
      fail(fmt::format("{} is too long; expected at most {} (60 years)", words[2],
                       core::format_duration(StepClock::step_max)));
    }
    return StepClock{node(words[0]), is_backwards ? -length : length};
  }

  Fault clock(Words words) {
    if (words.size() > 1 && words[1] == "step") return clock_step(words);
    constexpr std::string_view form = "clock NODE +200ppm";
    expect(words.size() == 2 && words[1].ends_with("ppm"), form);
    std::string_view digits = words[1].substr(0, words[1].size() - 3);
    const bool negative = digits.starts_with('-');
    expect(negative || digits.starts_with('+'), form);
    digits.remove_prefix(1);
    std::int64_t rate = 0;
    constexpr auto most = SetClockRate::most_parts_per_million;
    if (!number(digits, rate) || rate < 0 || rate > most) {
      fail(fmt::format("\"{}\" is not a rate; expected -{} to +{} ppm", words[1], most, most));
    }
    return SetClockRate{node(words[0]), negative ? -rate : rate};
  }

  Fault kill(Words words) const {
    const bool keeps = words.size() == 3 && words[1] == "keeping";
    expect(words.size() == 1 || keeps, "kill NODE` or `kill NODE keeping NUMBER");
    Kill fault{.node = node(words[0])};
    if (!keeps) return fault;
    if (words[2] == "all") {
      fault.unsynced_kept = Kill::all;
    } else if (!number(words[2], fault.unsynced_kept)) {
      fail(fmt::format("\"{}\" is not a number of entries; expected a whole number or `all`",
                       words[2]));
    }
    return fault;
  }

  Fault removal(Words words) const {
    expect(words.size() == 3 && words[1] == "by", "remove NODE by NODE");
    const RemoveMember fault{.node = node(words[2]), .removed = node(words[0])};
    if (fault.node == fault.removed) {
      fail(
          fmt::format("{0} cannot remove itself; name another node, or use `leave {0}`", words[0]));
    }
    return fault;
  }

  Fault disk(Words words) const {
    const bool slow = words.size() == 3 && words[1] == "slow";
    const bool other = words.size() == 2 && (words[1] == "full" || words[1] == "usual");
    expect(slow || other, "disk NODE full`, `disk NODE slow DURATION` or `disk NODE usual");
    SetDisk fault{.node = node(words[0]), .state = {}};
    if (slow) fault.state.slower_by = latency_duration(words[2]);
    fault.state.full = words[1] == "full";
    return fault;
  }

  Fault stall(Words words) const {
    expect(words.size() == 1 || words.size() == 4,
           "stall DURATION` or `stall NODES -> NODES DURATION");
    StallLinks stall;
    if (words.size() == 4) stall.links = links(words.first(3));
    stall.duration = latency_duration(words.back());
    if (stall.duration == Duration::zero()) {
      fail(fmt::format("{} is too short; expected a duration above zero", words.back()));
    }
    return stall;
  }

  Fault doubling(Words words) const {
    const bool has_delay = words.size() == 7 && words[5] == "after";
    expect(words.size() == 5 || has_delay,
           "double NODE -> NODE message NUMBER` or `double NODE -> NODE message NUMBER after "
           "DURATION");
    DoubleMessage fault{message("double", words.first(5)), {}};
    if (has_delay) fault.after = latency_duration(words.back());
    return fault;
  }

  NthMessage message(std::string_view what, Words words) const {
    if (words.size() != 5 || words[1] != "->" || words[3] != "message") {
      fail(fmt::format("expected `{} NODE -> NODE message NUMBER`", what));
    }
    NthMessage message{.source = node(words[0]), .destination = node(words[2])};
    if (message.source == message.destination) {
      fail(fmt::format("{} cannot be both sender and receiver; expected two different nodes",
                       words[0]));
    }
    if (!number(words[4], message.number) || message.number == 0) {
      fail(fmt::format(
          "\"{}\" is not a valid message number; expected a whole number of at least 1", words[4]));
    }
    return message;
  }

  enum class Who : std::uint8_t { nodes, services_too };

  Links links(Words words, Who who = Who::nodes) const {
    expect(words[1] == "->" || words[1] == "<->", "NODES -> NODES` or `NODES <-> NODES");
    return {nodes(words[0], who), nodes(words[2], who), words[1] == "<->"};
  }

  // Names with commas between them; ascending and without repetition afterwards.
  std::vector<std::uint32_t> nodes(std::string_view list, Who who = Who::nodes) const {
    std::vector<std::uint32_t> result;
    while (true) {
      const std::size_t comma = list.find(',');
      const std::string_view name = list.substr(0, comma);
      const auto service = who == Who::nodes ? std::nullopt : parse_service(name);
      result.push_back(service ? static_cast<std::uint32_t>(bounds_.nodes.size()) +
                                     Endpoint::service(*service).index()
                               : node(name));
      if (comma == std::string_view::npos) break;
      list.remove_prefix(comma + 1);
    }
    std::sort(result.begin(), result.end());
    if (std::adjacent_find(result.begin(), result.end()) != result.end()) {
      fail("a node is given twice in a list");
    }
    return result;
  }

  std::uint32_t node(std::string_view name) const {
    const auto found = numbers_.find(name);
    if (found == numbers_.end()) {
      fail(fmt::format("\"{}\" is not a node; expected {}{}", name, bounds_.nodes.front(),
                       bounds_.nodes.size() > 1 ? " to " + bounds_.nodes.back() : ""));
    }
    return found->second;
  }

  Duration duration(std::string_view text) const {
    try {
      return core::parse_duration(text);
    } catch (const std::invalid_argument& error) {
      fail(error.what());
    }
  }

  Duration latency_duration(std::string_view text) const {
    const Duration result = duration(text);
    if (result > longest_latency) {
      fail(fmt::format("{} is too long; expected at most {}", text,
                       core::format_duration(longest_latency)));
    }
    return result;
  }

  double probability(std::string_view text) const {
    double result = 0;
    if (!number(text, result) || !(result >= 0 && result <= 1)) {
      fail(fmt::format("\"{}\" is not a probability; expected 0 to 1", text));
    }
    return result;
  }

  template <typename Number>
  static bool number(std::string_view text, Number& result) {
    const char* const end = text.data() + text.size();
    const auto [rest, error] = [&] {
      if constexpr (std::is_same_v<Number, double>) {
        return core::read_double(text.data(), end, result);
      } else {
        return std::from_chars(text.data(), end, result);
      }
    }();
    return error == std::errc{} && rest == end;
  }

  const ScenarioBounds& bounds_;
  std::unordered_map<std::string_view, std::uint32_t> numbers_;
  Scenario scenario_;
  std::vector<std::string> words_;  // of the current line
  std::size_t line_ = 0;
  std::size_t entries_ = 0;
  std::size_t partition_bytes_ = 0;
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
