#include "bruit/workbench/faults/fault_lines.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <stdexcept>
#include <type_traits>
#include <utility>

#include "bruit/core/duration.h"
#include "bruit/text/read_number.h"
#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "bruit/workbench/faults/schedule_words.h"
#include "bruit/workbench/network/packet.h"
#include "bruit/workbench/options/application.h"

namespace bruit::workbench {
namespace {

// Each public function reads the words that follow one or more of `fault_keywords`.
class FaultReader {
 public:
  using Words = std::span<const std::string_view>;

  FaultReader(std::string_view keyword, FaultContext& context)
      : keyword_(keyword), context_(context) {}

  template <typename Struct>
  Fault without_words(Words words) {
    expect(words.empty(), keyword_);
    return Struct{};
  }

  template <typename Struct>
  Fault of_node(Words words) {
    return Struct{only_node(words)};
  }

  template <typename Struct>
  Fault of_message(Words words) {
    return Struct{message(keyword_, words)};
  }

  template <typename Struct>
  Fault with_probability(Words words) {
    if (words.size() != 1) fail(fmt::format("expected `{} PROBABILITY`", keyword_));
    return Struct{probability(words[0])};
  }

  Fault power_cut(Words words) {
    constexpr std::string_view form =
        "power-cut NODE [before change NUMBER] [undo NUMBER] [tear SEED] [keep PATH]...";
    expect(!words.empty(), form);
    Kill cut{.node = node(words[0]), .cuts_power = true};
    for (words = words.subspan(1); !words.empty(); words = words.subspan(2)) {
      expect(words.size() >= 2, form);
      if (names_change(words) && cut.before_change == 0) {
        cut.before_change = change_number(words[2]);
        words = words.subspan(1);
      } else if (words[0] == "undo" && cut.loss.undo == 0) {
        cut.loss.undo = undone_changes(words[1]);
      } else if (words[0] == "tear" && !cut.loss.tear) {
        if (number(words[1], cut.loss.tear.emplace())) continue;
        fail(fmt::format("\"{}\" is not a valid seed; expected a whole number", words[1]));
      } else {
        expect(words[0] == "keep", form);
        cut.loss.spared.push_back(path_of_schedule_word(words[1]));
      }
    }
    return cut;
  }

  Fault heal(Words words) {
    if (words.empty()) return StopPartition{};
    expect(words.size() == 3, fmt::format("{0}` or `{0} NODES -> NODES", keyword_));
    return MendLinks{links(words, Who::services_too)};
  }

  Fault cut(Words words) {
    expect(words.size() == 3, "cut NODES -> NODES");
    return CutLinks{links(words, Who::services_too)};
  }

  // A probability affects all messages, and a link names a single message.
  Fault loss(Words words) {
    const bool is_single = words.size() > 1 || (words.empty() && keyword_ == "lose");
    return is_single ? of_message<LoseMessage>(words) : with_probability<SetLoss>(words);
  }

  Fault duplication(Words words) {
    const bool is_single = words.size() > 1 || (words.empty() && keyword_ == "double");
    return is_single ? doubling(words) : with_probability<SetDuplication>(words);
  }

  Fault reordering(Words words) {
    const bool range = words.size() == 5 && words[3] == "to";
    expect((words.size() == 3 || range) && words[1] == "by",
           "reorder PROBABILITY by DURATION [to DURATION]");
    const Duration first = latency_duration(words[2]);
    if (!range) return SetReordering{probability(words[0]), first};
    const Duration most = latency_duration(words[4]);
    expect(first <= most, "reorder PROBABILITY by SHORTEST to LONGEST");
    return SetReordering{probability(words[0]), most, first};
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
    count_partition_size(context_.names.size() * sizeof(Grudge::value_type));
    StartPartition partition{*shape, Grudge(context_.names.size())};
    for (words = words.subspan(1); !words.empty();) {
      expect(words.size() >= 3 && words[1] == "drop", form);
      const auto dropped = nodes(words[2]);
      for (const std::uint32_t on : nodes(words[0])) {
        if (!partition.grudge[on].empty()) {
          fail(fmt::format("{} is given twice before `drop`", context_.names[on]));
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

  Fault clone(Words words) {
    expect(words.size() == 3 && words[1] == "to", "clone NODE to NODE");
    const CloneDisk clone{.node = node(words[2]), .original = node(words[0])};
    if (clone.node == clone.original) {
      fail(fmt::format("{} cannot be its own copy; expected two different nodes", words[0]));
    }
    return clone;
  }

  Fault link_rate(Words words) {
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

  Fault capacity(Words words) {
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

  Fault clock_step(Words words) {
    const bool is_backwards = words.size() == 3 && words[2].starts_with('-');
    expect(words.size() == 3 && (is_backwards || words[2].starts_with('+')),
           "clock NODE step +DURATION` or `clock NODE step -DURATION");
    const Duration length = core::parse_duration(words[2].substr(1));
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

  Fault kill(Words words) {
    if (words.size() == 4 && names_change(words.subspan(1))) {
      return Kill{.node = node(words[0]), .before_change = change_number(words[3])};
    }
    const bool keeps = words.size() == 3 && words[1] == "keeping";
    const bool has_proxy = words.size() == 3 && words[1] == "behind" && words[2] == "proxy";
    const bool moves = words.size() == 3 && words[1] == "then" && words[2] == "move";
    expect(words.size() == 1 || keeps || has_proxy || moves,
           "kill NODE [before change NUMBER | keeping NUMBER | behind proxy | then move]");
    Kill fault{.node = node(words[0]), .is_behind_proxy = has_proxy, .moves = moves};
    if (!keeps) return fault;
    if (words[2] == "all") {
      fault.unsynced_kept = Kill::all;
    } else if (!number(words[2], fault.unsynced_kept)) {
      fail(fmt::format("\"{}\" is not a number of entries; expected a whole number or `all`",
                       words[2]));
    }
    return fault;
  }

  Fault stop(Words words) { return Kill{.node = only_node(words), .is_stop = true}; }

  Fault removal(Words words) {
    expect(words.size() == 3 && words[1] == "by", "remove NODE by NODE");
    const RemoveMember fault{.node = node(words[2]), .removed = node(words[0])};
    if (fault.node == fault.removed) {
      fail(
          fmt::format("{0} cannot remove itself; name another node, or use `leave {0}`", words[0]));
    }
    return fault;
  }

  Fault disk(Words words) {
    const bool slow = words.size() == 3 && words[1] == "slow";
    const bool other =
        words.size() == 2 && (words[1] == "full" || words[1] == "failing" || words[1] == "usual");
    const bool has_room = words.size() == 5 && words[1] == "full" && words[2] == "after" &&
                          (words[4] == "blocks" || words[4] == "block");
    expect(slow || other || has_room,
           "disk NODE full`, `disk NODE full after NUMBER blocks`, `disk NODE failing`, `disk NODE "
           "slow DURATION` or `disk NODE usual");
    SetDisk fault{.node = node(words[0]), .state = {}};
    if (has_room && !number(words[3], fault.state.free_blocks)) {
      fail(
          fmt::format("\"{}\" is not a valid number of blocks; expected a whole number", words[3]));
    }
    if (slow) fault.state.slower_by = latency_duration(words[2]);
    fault.state.full = words[1] == "full";
    fault.state.failing = words[1] == "failing";
    return fault;
  }

  Fault stall(Words words) {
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

  Fault doubling(Words words) {
    const bool has_delay = words.size() == 7 && words[5] == "after";
    expect(words.size() == 5 || has_delay,
           "double NODE -> NODE message NUMBER` or `double NODE -> NODE message NUMBER after "
           "DURATION");
    DoubleMessage fault{message("double", words.first(5)), {}};
    if (has_delay) fault.after = latency_duration(words.back());
    return fault;
  }

  Fault late(Words words) {
    expect(words.size() == 7 && words[5] == "by", "late HOST -> HOST segment NUMBER by DURATION");
    StrikeSegment strike = segment(words);
    strike.delay = latency_duration(words[6]);
    return strike;
  }

  Fault race(Words words) {
    using Action = StrikeSegment::Action;
    constexpr std::string_view form =
        "race HOST -> HOST segment NUMBER [to HOST] [by DURATION | copy first | copy last]";
    expect(words.size() >= segment_words, form);
    StrikeSegment strike = segment(words);
    words = words.subspan(segment_words);
    strike.replica = take_replica(words);
    const bool has_delay = words.size() == 2 && words[0] == "by";
    const bool has_order =
        words.size() == 2 && words[0] == "copy" && (words[1] == "first" || words[1] == "last");
    expect(words.empty() || has_delay || has_order, form);
    strike.action = !has_order            ? Action::race
                    : words[1] == "first" ? Action::copy_first
                                          : Action::copy_last;
    if (has_delay) strike.delay = latency_duration(words[1]);
    return strike;
  }

  Fault overlap(Words words) {
    constexpr std::string_view form =
        "overlap HOST -> HOST segment NUMBER [to HOST] [[reversed] apart | [reversed] holding HOST "
        "-> HOST segment NUMBER by DURATION]";
    expect(words.size() >= segment_words, form);
    const StrikeSegment own = segment(words);
    OverlapRequests fault{.link = own.link, .number = own.number};
    words = words.subspan(segment_words);
    fault.replica = take_replica(words);
    if (words.empty()) return fault;
    fault.is_reversed = words[0] == "reversed";
    if (fault.is_reversed) words = words.subspan(1);
    fault.is_apart = words.size() == 1 && words[0] == "apart";
    if (fault.is_apart) return fault;
    expect(words.size() == segment_words + 3 && words[0] == "holding" && words[6] == "by", form);
    const StrikeSegment held = segment(words.subspan(1));
    fault.hold = {held.link, held.number, latency_duration(words.back())};
    return fault;
  }

  Fault refusal(Words words) {
    if (words.size() == 1) return RefuseRequests{node(words[0])};
    expect(words.size() == segment_words, "refuse HOST` or `refuse HOST -> HOST segment NUMBER");
    StrikeSegment strike = segment(words);
    strike.action = StrikeSegment::Action::refuse;
    return strike;
  }

  Fault end_of_refusal(Words words) {
    expect(words.size() == 1, "serve HOST");
    return RefuseRequests{.node = node(words[0]), .is_on = false};
  }

  Fault burst(Words words) {
    using Action = StrikeSegment::Action;
    constexpr std::string_view form = "burst HOST -> HOST segment NUMBER [copies NUMBER] [in turn]";
    expect(words.size() >= segment_words, form);
    StrikeSegment strike = segment(words);
    words = words.subspan(segment_words);
    const std::optional<std::string_view> text = take_value(words, "copies");
    if (text &&
        (!number(*text, strike.copies) || strike.copies == 0 || strike.copies > burst_size_max)) {
      fail(fmt::format(
          "\"{}\" is not a valid number of copies; expected a whole number from 1 to {}", *text,
          burst_size_max));
    }
    strike.action = take_phrase(words, "in", "turn") ? Action::in_turn : Action::burst;
    expect(words.empty(), form);
    return strike;
  }

  Fault fragment(Words words) {
    expect(words.empty() || words.size() == 3, "fragment` or `fragment HOST -> HOST");
    return words.empty() ? FragmentSegments{} : FragmentSegments{host_link(words)};
  }

  Fault idle(Words words) {
    const bool drops = words.size() == 2 && words[1] == "drop";
    const bool forgets = drops || (words.size() == 2 && words[1] == "forget");
    const bool closes = words.size() == 5 && words[1] == "close";
    expect(words.size() == 1 || forgets || closes,
           "idle DURATION [forget | drop | close HOST -> HOST]");
    RepeatLoad repeat{.rest = core::parse_duration(words[0]), .forgets = forgets, .drops = drops};
    if (repeat.rest > application_timeout_max) {
      fail(fmt::format("{} is too long; expected at most {}", words[0],
                       core::format_duration(application_timeout_max)));
    }
    if (closes) repeat.link = host_link(words.subspan(2));
    return repeat;
  }

  Fault between(Words words) {
    using Crash = HideOutage::Crash;
    constexpr std::string_view form =
        "between (kill | power-cut | spare) HOST at (reply NUMBER | start) [after DURATION] [wait "
        "DURATION] [then setup] [expecting errors]";
    expect(words.size() >= 4 && words[2] == "at", form);
    expect(words[0] == "kill" || words[0] == "power-cut" || words[0] == "spare", form);
    HideOutage outage{.crash = words[0] == "kill" ? Crash::kill : Crash::power_cut,
                      .host = node(words[1])};
    if (words[0] == "spare") outage.crash = Crash::none;
    if (outage.host == step_host) {
      fail(fmt::format("{} runs the load; expected the host of a service", words[1]));
    }
    words = words.subspan(3);
    if (const auto text = take_value(words, "reply")) {
      outage.request = request_number(*text);
    } else {
      expect(words[0] == "start", form);
      words = words.subspan(1);
    }
    if (const auto text = take_value(words, "after")) outage.rest = outage_length(*text);
    if (const auto text = take_value(words, "wait")) outage.wait = outage_length(*text);
    outage.repeats_setup = take_phrase(words, "then", "setup");
    outage.expects_errors = take_phrase(words, "expecting", "errors");
    expect(words.empty(), form);
    if (outage.repeats_setup && outage.request > 0) {
      fail("`setup` cannot run during the load; use `at start`, or remove `then setup`");
    }
    return outage;
  }

 private:
  static constexpr std::size_t segment_words = 5;  // HOST -> HOST segment NUMBER

  static std::optional<std::string_view> take_value(Words& words, std::string_view name) {
    if (words.size() < 2 || words[0] != name) return std::nullopt;
    return std::exchange(words, words.subspan(2))[1];
  }

  static bool take_phrase(Words& words, std::string_view first, std::string_view second) {
    return words.size() >= 2 && words[1] == second && take_value(words, first);
  }

  static std::uint32_t request_number(std::string_view text) {
    std::uint32_t position = 0;
    if (number(text, position) && position > 0) return position;
    fail(fmt::format(
        "\"{}\" is not a valid number of a reply; expected a whole number of at least 1", text));
  }

  static Duration outage_length(std::string_view text) {
    const Duration length = core::parse_duration(text);
    if (length <= HideOutage::length_max) return length;
    fail(fmt::format("{} is too long; expected at most {}", text,
                     core::format_duration(HideOutage::length_max)));
  }

  std::optional<std::uint32_t> take_replica(Words& words) const {
    if (words.size() < 2 || words[0] != "to") return std::nullopt;
    const std::uint32_t host = node(words[1]);
    if (host == step_host) {
      fail(fmt::format("{} runs the load; expected the host of a service after `to`", words[1]));
    }
    words = words.subspan(2);
    return host;
  }

  HostLink host_link(Words words) const {
    expect(words[1] == "->", "HOST -> HOST");
    for (const std::string_view name : {words[0], words[2]}) {
      if (name.contains(',')) {
        fail(fmt::format("{} are several hosts; expected one of them", name));
      }
    }
    const HostLink link{node(words[0]), node(words[2])};
    if (link.from == link.to) {
      fail(fmt::format("{} cannot be both sender and receiver; expected two different hosts",
                       words[0]));
    }
    return link;
  }

  StrikeSegment segment(Words words) const {
    expect(words[3] == "segment", fmt::format("{} HOST -> HOST segment NUMBER", keyword_));
    StrikeSegment strike{.link = host_link(words)};
    if (number(words[4], strike.number) && strike.number > 0) return strike;
    fail(fmt::format(
        "\"{}\" is not a valid number of a segment; expected a whole number of at least 1",
        words[4]));
  }

  [[noreturn]] static void fail(const std::string& what) { throw std::invalid_argument(what); }

  static void expect(bool fine, std::string_view form) {
    if (!fine) fail(fmt::format("expected `{}`", form));
  }

  std::uint32_t only_node(Words words) const {
    if (words.size() != 1) fail(fmt::format("expected `{} NODE`", keyword_));
    return node(words[0]);
  }

  static bool names_change(Words words) {
    return words.size() >= 3 && words[0] == "before" && words[1] == "change";
  }

  static std::uint32_t change_number(std::string_view text) {
    std::uint32_t position = 0;
    if (number(text, position) && position > 0) return position;
    fail(fmt::format(
        "\"{}\" is not a valid number of a change; expected a whole number of at least 1", text));
  }

  static std::uint32_t undone_changes(std::string_view text) {
    std::uint32_t count = PowerLoss::all;
    if (text == "all" || (number(text, count) && count > 0)) return count;
    fail(fmt::format(
        "\"{}\" is not a valid number of changes; expected a whole number of at least 1, or `all`",
        text));
  }

  // A short line can describe a number of links that is quadratic in the nodes.
  void count_partition_size(std::size_t bytes) {
    context_.partition_bytes += bytes;
    if (context_.partition_bytes <= schedule_partition_bytes_max) return;
    fail(fmt::format("the partitions exceed the limit of {} MiB of memory; use fewer or `cut`",
                     schedule_partition_bytes_max >> 20U));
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
      result.push_back(service ? static_cast<std::uint32_t>(context_.names.size()) +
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
    const auto found = context_.numbers.find(name);
    if (found == context_.numbers.end()) {
      fail(fmt::format("\"{}\" is not a node; expected {}{}", name, context_.names.front(),
                       context_.names.size() > 1 ? " to " + context_.names.back() : ""));
    }
    return found->second;
  }

  static Duration latency_duration(std::string_view text) {
    const Duration result = core::parse_duration(text);
    if (result > longest_latency) {
      fail(fmt::format("{} is too long; expected at most {}", text,
                       core::format_duration(longest_latency)));
    }
    return result;
  }

  static double probability(std::string_view text) {
    double result = 0;
    if (!number(text, result) || !(result >= 0 && result <= 1)) {
      fail(fmt::format("\"{}\" is not a probability; expected 0 to 1", text));
    }
    return result;
  }

  template <typename Number>
  static bool number(std::string_view text, Number& result) {
    const auto read = read_number<Number>(text);
    result = read.value_or(result);
    return read.has_value();
  }

  std::string_view keyword_;
  FaultContext& context_;
};

struct FaultKeyword {
  std::string_view word;
  Fault (FaultReader::*read)(FaultReader::Words);
};

constexpr auto fault_keywords = std::to_array<FaultKeyword>({
    {"partition", &FaultReader::partition},
    {"heal", &FaultReader::heal},
    {"cut", &FaultReader::cut},
    {"mend", &FaultReader::heal},
    {"latency", &FaultReader::latency},
    {"loss", &FaultReader::loss},
    {"duplicate", &FaultReader::duplication},
    {"reorder", &FaultReader::reordering},
    {"kill", &FaultReader::kill},
    {"restart", &FaultReader::of_node<Restart>},
    {"pause", &FaultReader::of_node<Pause>},
    {"resume", &FaultReader::of_node<Resume>},
    {"thaw", &FaultReader::of_node<Resume>},
    {"clock", &FaultReader::clock},
    {"disk", &FaultReader::disk},
    {"wipe", &FaultReader::of_node<WipeDisk>},
    {"stall", &FaultReader::stall},
    {"lose", &FaultReader::loss},
    {"double", &FaultReader::duplication},
    {"hold", &FaultReader::of_message<HoldMessage>},
    {"release", &FaultReader::of_message<ReleaseMessage>},
    {"join", &FaultReader::of_node<Join>},
    {"leave", &FaultReader::of_node<Leave>},
    {"remove", &FaultReader::removal},
    {"move", &FaultReader::of_node<MoveNode>},
    {"slow-link", &FaultReader::link_rate},
    {"suspend", &FaultReader::of_node<Suspend>},
    {"snapshot", &FaultReader::of_node<TakeSnapshot>},
    {"restore", &FaultReader::of_node<RestoreBackup>},
    {"revert", &FaultReader::of_node<RevertMemory>},
    {"clone", &FaultReader::clone},
    {"power-cut", &FaultReader::power_cut},
    {"sync", &FaultReader::without_words<SyncDisks>},
    {"preempt", &FaultReader::with_probability<SetPreemption>},
    {"capacity", &FaultReader::capacity},
    {"stop", &FaultReader::stop},
    {"late", &FaultReader::late},
    {"race", &FaultReader::race},
    {"fragment", &FaultReader::fragment},
    {"idle", &FaultReader::idle},
    {"overlap", &FaultReader::overlap},
    {"refuse", &FaultReader::refusal},
    {"load", &FaultReader::without_words<RunLoad>},
    {"between", &FaultReader::between},
    {"serve", &FaultReader::end_of_refusal},
    {"burst", &FaultReader::burst},
});

// Also takes the other name that the table of faults has for a keyword.
const FaultKeyword& find_keyword(std::string_view word) {
  const auto find = [](std::string_view name) {
    return std::ranges::find(fault_keywords, name, &FaultKeyword::word);
  };
  if (const auto keyword = find(word); keyword != fault_keywords.end()) return *keyword;
  if (const std::optional<FaultKind> kind = find_fault_kind(word)) {
    const FaultRow& row = row_of(*kind);
    const auto keyword = find(word == row.name ? row.synonym : row.name);
    if (keyword != fault_keywords.end()) return *keyword;
  }
  std::string known;
  for (const FaultKeyword& keyword : fault_keywords) known.append(keyword.word).append(", ");
  known.resize(known.size() - 2);
  throw std::invalid_argument(
      fmt::format("\"{}\" is not a valid fault; expected {} or client", word, known));
}

}  // namespace

FaultContext::FaultContext(std::span<const std::string> nodes) : names(nodes) {
  for (std::uint32_t node = 0; node < names.size(); ++node) numbers.emplace(names[node], node);
}

Fault read_fault(std::span<const std::string_view> words, FaultContext& context) {
  if (words.empty()) throw std::invalid_argument("expected `FAULT`");
  FaultReader reader(words[0], context);
  return (reader.*find_keyword(words[0]).read)(words.subspan(1));
}

Fault read_reported_fault(std::span<const std::string_view> words, FaultContext& context) {
  if (words.empty() || words[0] != "left") return read_fault(words, context);
  return FaultReader(words[0], context).of_node<Left>(words.subspan(1));
}

}  // namespace bruit::workbench
