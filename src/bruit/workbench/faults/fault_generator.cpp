#include "bruit/workbench/faults/fault_generator.h"

#include <algorithm>
#include <iterator>
#include <numeric>
#include <span>
#include <utility>

#include "bruit/basics/random.h"
#include "bruit/basics/sort_by.h"
#include "bruit/workbench/faults/disk_faults.h"
#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/network/latency_matrix.h"
#include "bruit/workbench/network/latency_replay.h"

namespace bruit::workbench {
namespace {

// 3 is the nemesis's stream of old; those below 10 belong to others. The rows of
// fault_kinds.cpp have further streams.
constexpr std::uint64_t partition_stream = 3;
constexpr std::uint64_t one_way_stream = 11;
constexpr std::uint64_t jump_stream = 14;
constexpr std::uint64_t drift_stream = 15;
constexpr std::uint64_t process_stream = 16;
constexpr std::uint64_t stall_stream = 17;
constexpr std::uint64_t disk_stream = 20;
constexpr std::uint64_t unsynced_stream = 19;
constexpr std::uint64_t churn_stream = 31;
constexpr std::uint64_t slow_link_stream = 41;
constexpr std::uint64_t clock_step_stream = 42;
constexpr std::uint64_t clone_stream = 46;
constexpr std::uint64_t lifetime_stream = 47;
constexpr std::uint64_t clock_offset_stream = 61;
constexpr std::uint64_t hanging_disk_stream = 64;
constexpr std::uint64_t power_loss_stream = 69;

constexpr double reordered_share = 0.1;
constexpr Duration least_reordering = std::chrono::milliseconds(10);
constexpr Duration least_jump = std::chrono::milliseconds(200);
constexpr std::int64_t most_drift = 10'000;  // parts per million
constexpr Duration slowest_disk = std::chrono::seconds(1);
// Guess: more than one transaction of a few clients has.
constexpr std::uint64_t most_unsynced_kept = 8;
// What Maelstrom's links do on an idle machine, later and in the first seconds.
constexpr SetReordering jitter{1, std::chrono::milliseconds(2)};
constexpr SetReordering start_noise{0.02, std::chrono::milliseconds(300)};
constexpr Duration start_noise_lasts = std::chrono::seconds(2);

class Generator {
 public:
  explicit Generator(const TestOptions& options)
      : options_(options), count_(static_cast<std::uint32_t>(options.load.nodes.size())) {}

  Scenario run() {
    if (has(FaultKind::drift)) drift();
    if (has(FaultKind::loss)) add({}, SetLoss{probability_of(FaultKind::loss, options_.faults)});
    if (has(FaultKind::duplicate)) {
      add({}, SetDuplication{probability_of(FaultKind::duplicate, options_.faults)});
    }
    if (has(FaultKind::reorder)) {
      add({},
          SetReordering{reordered_share, std::max(options_.environment.latency, least_reordering)});
    }
    if (has(FaultKind::jitter) && !has(FaultKind::start_noise)) add({}, jitter);
    if (has(FaultKind::slow_host)) add({}, slow_host);
    if (has(FaultKind::start_noise)) {
      add({}, start_noise);
      add(start_noise_lasts, jitter);
    }
    stalls();
    if (has(FaultKind::partition)) partitions();
    draw_from_rows(false);
    if (crashes_nodes() || has_nemesis(FaultKind::pause)) kills_and_pauses();
    if (has(FaultKind::one_way) && count_ > 1) one_way();
    if (has(FaultKind::latency_jump)) latency_jumps();
    draw_from_rows(true);
    if (has(FaultKind::churn)) churn();
    if (has(FaultKind::slow_link) && count_ > 1) slow_links();
    machine_faults();
    if (options_.environment.random_options) lifetimes();
    if (options_.environment.may_have_journals()) {
      if (has(FaultKind::disk)) disks();
      leave_unsynced();
    }
    if (has(FaultKind::torn_write) && has(FaultKind::lost_name)) {
      Random random(options_.seed, power_loss_stream);
      combine_power_losses(scenario_, random);
    }
    replace_kills_beside_disk_errors(scenario_);
    sort_by(scenario_.faults, &TimedFault::at);
    return std::move(scenario_);
  }

 private:
  bool has(FaultKind kind) const { return is_selected(kind, options_.faults); }
  bool has_nemesis(FaultKind kind) const { return is_nemesis(kind, options_.faults); }

  void add(Duration at, Fault fault) {
    if (at < options_.load.time_limit) scenario_.faults.push_back({at, std::move(fault)});
  }

  // U[0, factor * interval).
  Duration draw(Random& random, double factor) const {
    const auto interval = static_cast<double>(options_.faults.interval.count());
    return Duration(static_cast<Duration::rep>(random.unit() * factor * interval));
  }

  void partitions() {
    Random random(options_.seed, partition_stream);
    bool in_force = false;
    for (Duration at{}; at < options_.load.time_limit; at += draw(random, 2)) {
      if (std::exchange(in_force, !in_force)) {
        add(at, StopPartition{});
        continue;
      }
      const PartitionShape shape =
          options_.faults.partition_shape
              ? *options_.faults.partition_shape
              : all_partition_shapes[random.below(all_partition_shapes.size())];
      add(at, StartPartition{shape, draw_grudge(shape, count_, random)});
    }
  }

  // Jepsen's node specifications.
  std::vector<std::uint32_t> draw_nodes(Random& random) const {
    std::vector<std::uint32_t> nodes(count_);
    std::iota(nodes.begin(), nodes.end(), 0U);
    random.shuffle(std::span(nodes));
    const std::uint32_t sizes[] = {static_cast<std::uint32_t>(1 + random.below(count_)),
                                   1,
                                   (count_ - 1) / 3,
                                   count_ / 2,
                                   count_ / 2 + 1,
                                   count_};
    nodes.resize(sizes[random.below(std::size(sizes))]);
    std::sort(nodes.begin(), nodes.end());
    return nodes;
  }

  bool crashes_nodes() const {
    return has_nemesis(FaultKind::kill) || has_nemesis(FaultKind::power_cut);
  }

  bool draw_power_cut(Random& random) const {
    return has_nemesis(FaultKind::power_cut) &&
           (!has_nemesis(FaultKind::kill) || random.chance(0.5));
  }

  void kills_and_pauses() {
    Random random(options_.seed, process_stream);
    std::vector<std::uint32_t> dead;
    std::vector<std::uint32_t> frozen;
    bool kill_next = true;
    bool pause_next = true;
    for (Duration at{}; at < options_.load.time_limit; at += draw(random, 2)) {
      const bool both = crashes_nodes() && has_nemesis(FaultKind::pause);
      if (both ? random.chance(0.5) : crashes_nodes()) {
        if (kill_next) dead = draw_nodes(random);
        const bool cuts_power = kill_next && draw_power_cut(random);
        for (const auto node : dead) {
          add(at, kill_next ? Fault(Kill{node, 0, cuts_power}) : Fault(Restart{node}));
        }
        kill_next = !kill_next;
      } else {
        if (pause_next) frozen = draw_nodes(random);
        for (const auto node : frozen) {
          add(at, pause_next ? Fault(Pause{node}) : Fault(Resume{node}));
        }
        pause_next = !pause_next;
      }
    }
  }

  // Calls start(at) and stop(at) in turn.
  template <typename Start, typename Stop>
  void in_turn(Random& random, Start start, Stop stop) {
    for (Duration at = draw(random, 2); at < options_.load.time_limit; at += draw(random, 2)) {
      start(at);
      at += draw(random, 1);
      stop(at);
    }
  }

  void one_way() {
    Random random(options_.seed, one_way_stream);
    Links links;
    in_turn(
        random,
        [&](Duration at) {
          const auto node = static_cast<std::uint32_t>(random.below(count_));
          const auto kind = random.below(3);
          const auto other =
              static_cast<std::uint32_t>((node + 1 + random.below(count_ - 1)) % count_);
          std::vector<std::uint32_t> others(count_);
          std::iota(others.begin(), others.end(), 0U);
          others.erase(others.begin() + node);
          if (kind == 0) links = {{node}, {other}};
          if (kind == 1) links = {{node}, others};
          if (kind == 2) links = {others, {node}};
          add(at, CutLinks{links});
        },
        [&](Duration at) { add(at, MendLinks{links}); });
  }

  // A jump replaces the latencies of a matrix or a replay, so it must exceed the highest of them.
  Duration highest_listed_latency() const {
    Duration highest = options_.environment.latency_replay
                           ? options_.environment.latency_replay->longest
                           : Duration{};
    if (!options_.environment.latency_matrix) return highest;
    for (const LatencyModel& model : options_.environment.latency_matrix->models) {
      highest = std::max(highest, model.mean);
    }
    return highest;
  }

  void latency_jumps() {
    Random random(options_.seed, jump_stream);
    const Duration wanted =
        std::max(10 * options_.environment.latency, 2 * highest_listed_latency());
    const Duration high = std::clamp(wanted, least_jump, longest_latency);
    in_turn(
        random,
        [&](Duration at) {
          add(at, SetLatency{{}, {options_.environment.latency_distribution, high}});
        },
        [&](Duration at) {
          add(at,
              SetLatency{
                  {}, {options_.environment.latency_distribution, options_.environment.latency}});
        });
  }

  // Generates the selected kinds whose rows say how: those that recur, or else the others.
  void draw_from_rows(bool recurs) {
    for (const FaultRow& row : fault_rows()) {
      const bool lacks_journals = row.hosts == FaultHosts::members_with_journals &&
                                  !options_.environment.may_have_journals();
      if (row.random.stream != 0 && row.random.recurs == recurs && has(row.kind) &&
          !lacks_journals && (count_ > 1 || !row.needs_peers)) {
        draw_from(row);
      }
    }
  }

  void draw_from(const FaultRow& row) {
    Random random(options_.seed, row.random.stream);
    const FaultDraw draw{random, count_, [&] { return draw_node(random); },
                         options_.environment.capacity};
    if (!row.random.recurs) return add({}, row.draw(draw).start);
    DrawnFault drawn;
    in_turn(
        random,
        [&](Duration at) {
          drawn = row.draw(draw);
          add(at, drawn.start);
        },
        [&](Duration at) {
          drawn.needs_power_cut ? end_with_power_cut(at, drawn.end.value(), random)
                                : add(at, drawn.end.value());
        });
  }

  // Both happen within the load, because the end of the load cuts no power.
  void end_with_power_cut(Duration at, const Fault& end, Random& random) {
    const Duration last = options_.load.time_limit - Duration(1);
    const std::uint32_t node = node_of(end).value();
    add(std::min(at, last), end);
    at = std::min(at + draw(random, 1), last);
    add(at, Kill{.node = node, .cuts_power = true});
    add(at, Restart{node});
  }

  void churn() {
    constexpr std::uint64_t changes_per_total_replacement = 16;
    Random random(options_.seed, churn_stream);
    for (Duration at = draw(random, 0.5); at < options_.load.time_limit; at += draw(random, 0.5)) {
      if (random.below(changes_per_total_replacement) > 0) {
        change_member(random, at);
        continue;
      }
      const Duration step = draw(random, 1) / count_;
      for (std::uint32_t node = 0; node < count_; ++node) {
        add(at + node * step, Leave{node});
        add(at + node * step, Join{node});
      }
    }
  }

  void change_member(Random& random, Duration at) {
    const auto node = static_cast<std::uint32_t>(random.below(count_));
    const auto remove = [&](Duration when) {
      if (count_ == 1) return;
      const auto other = static_cast<std::uint32_t>((node + 1 + random.below(count_ - 1)) % count_);
      add(when, RemoveMember{.node = other, .removed = node});
    };
    if (random.chance(1.0 / 3)) return random.chance(0.5) ? add(at, MoveNode{node}) : remove(at);
    const bool crashes = random.chance(1.0 / 3);
    const Duration vacant = draw(random, 1);
    add(at, crashes ? Fault(Kill{node}) : Fault(Leave{node}));
    if (crashes && random.chance(0.5)) remove(at + vacant / 2);
    if (random.chance(0.5)) add(at + vacant, MoveNode{node});
    add(at + vacant, Join{node});
  }

  std::uint32_t draw_node(Random& random) const {
    return static_cast<std::uint32_t>(random.below(count_));
  }

  void slow_links() {
    constexpr std::uint64_t rate_min = 500;
    constexpr std::uint64_t doublings_max = 7;
    Random random(options_.seed, slow_link_stream);
    Links links;
    in_turn(
        random,
        [&](Duration at) {
          const std::uint32_t node = draw_node(random);
          std::vector<std::uint32_t> others(count_);
          std::iota(others.begin(), others.end(), 0U);
          others.erase(others.begin() + node);
          links = {{node}, others, true};
          add(at, SetLinkRate{links, rate_min << random.below(doublings_max + 1)});
        },
        [&](Duration at) {
          add(at, SetLinkRate{links, 0});
        });
  }

  void machine_faults() {
    if (has(FaultKind::clock_offset)) clock_offsets();
    if (has(FaultKind::clock_step)) clock_steps();
    if (has(FaultKind::clone) && options_.environment.may_have_journals() && count_ > 1) clones();
  }

  void clock_offsets() {
    constexpr std::uint64_t doublings_max = 22;
    Random random(options_.seed, clock_offset_stream);
    for (std::uint32_t node = 0; node < count_; ++node) {
      const std::chrono::milliseconds length(std::int64_t{1} << random.below(doublings_max + 1));
      add({}, StepClock{node, random.chance(0.5) ? length : -length});
    }
  }

  void clock_steps() {
    constexpr std::uint64_t doublings_max = 30;
    Random random(options_.seed, clock_step_stream);
    for (Duration at = draw(random, 2); at < options_.load.time_limit; at += draw(random, 2)) {
      const std::uint32_t node = draw_node(random);
      const std::chrono::seconds length(std::int64_t{1} << random.below(doublings_max + 1));
      const Duration by = random.chance(0.5) ? length : -length;
      add(at, StepClock{node, by});
      if (random.chance(0.5)) add(at + draw(random, 1), StepClock{node, -by});
    }
  }

  void clones() {
    Random random(options_.seed, clone_stream);
    for (Duration at = draw(random, 2); at < options_.load.time_limit; at += draw(random, 2)) {
      const std::uint32_t node = draw_node(random);
      const auto other = static_cast<std::uint32_t>((node + 1 + random.below(count_ - 1)) % count_);
      add(at, CloneDisk{.node = node, .original = other});
    }
  }

  void lifetimes() {
    Random random(options_.seed, lifetime_stream);
    if (random.chance(0.5)) return;
    const auto tenths = static_cast<std::int64_t>(1 + random.below(10));
    const auto range = static_cast<std::uint64_t>((options_.load.time_limit / 5 * tenths).count());
    const auto lifetime = [&] { return Duration(1 + random.below(range + 1)); };
    for (std::uint32_t node = 0; node < count_; ++node) {
      for (Duration at = lifetime(); at < options_.load.time_limit; at += lifetime()) {
        add(at, random.chance(0.25) ? Fault(Kill{node}) : Fault(Leave{node}));
        add(at, Join{node});
      }
    }
  }

  void disks() {
    Random random(options_.seed, disk_stream);
    Random hanging(options_.seed, hanging_disk_stream);
    std::uint32_t node = 0;
    in_turn(
        random,
        [&](Duration at) {
          node = static_cast<std::uint32_t>(random.below(count_));
          DiskState state{.full = random.chance(0.5)};
          if (!state.full) {
            state.slower_by = Duration(static_cast<Duration::rep>(
                random.below(static_cast<std::uint64_t>(slowest_disk.count()))));
          }
          // Only the members of an open cluster deal with a disk that hangs.
          if (is_open_cluster(options_) && hanging.chance(0.3))
            state = {.slower_by = longest_latency};
          add(at, SetDisk{node, state});
        },
        [&](Duration at) {
          add(at, SetDisk{node, {}});
        });
  }

  void leave_unsynced() {
    Random random(options_.seed, unsynced_stream);
    for (TimedFault& timed : scenario_.faults) {
      auto* kill = std::get_if<Kill>(&timed.fault);
      if (kill == nullptr || random.chance(0.5)) continue;
      kill->unsynced_kept = static_cast<std::uint32_t>(random.below(most_unsynced_kept + 1));
    }
  }

  // A schedule limits the length of a stall, so a longer one consists of several that overlap.
  void stall_links(Duration at, Duration length) {
    constexpr Duration step = longest_latency / 2;
    for (; length > longest_latency && at < options_.load.time_limit; at += step, length -= step) {
      add(at, StallLinks{{}, longest_latency});
    }
    add(at, StallLinks{{}, length});
  }

  // After a third of the load, when rounds have long been at their full length.
  void stalls() {
    const Duration at = options_.load.time_limit / 20 * 7;
    if (has(FaultKind::stall)) stall_links(at, length_of(FaultKind::stall, options_.faults));
    if (!has(FaultKind::stall_node)) return;
    const auto node = static_cast<std::uint32_t>(Random(options_.seed, stall_stream).below(count_));
    add(at, Pause{node});
    add(at + length_of(FaultKind::stall_node, options_.faults), Resume{node});
  }

  void drift() {
    Random random(options_.seed, drift_stream);
    for (std::uint32_t node = 0; node < count_; ++node) {
      const auto drawn = static_cast<std::int64_t>(random.below(2 * most_drift + 1));
      add({}, SetClockRate{node, drawn - most_drift});
    }
  }

  const TestOptions& options_;
  std::uint32_t count_;
  Scenario scenario_;
};

FaultSettings faults_in_set(std::string_view name) {
  FaultOptions faults;
  for (const FaultKind kind : kinds_in_set(name)) select_fault(kind, faults);
  clear_nemesis(faults);
  return std::move(faults.kinds);
}

}  // namespace

FaultSettings chaos() { return faults_in_set("chaos"); }

FaultSettings all_faults() { return faults_in_set("all"); }

Scenario generate_faults(const TestOptions& options) { return Generator(options).run(); }

}  // namespace bruit::workbench
