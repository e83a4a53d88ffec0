#include "bruit/search/smaller_cases.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "bruit/basics/sort_by.h"
#include "bruit/search/shorter_cases.h"
#include "bruit/search/tidy_case.h"
#include "bruit/workbench/faults/smaller_scenario.h"
#include "bruit/workbench/workloads/challenge.h"

namespace bruit::workbench {
namespace {

constexpr std::size_t fewest = 3;
// Stretches of one length that are tried.
constexpr std::size_t most_stretches = 12;
// Pieces into which the operations are cut, to leave one out.
constexpr std::size_t most_pieces = 32;
// With more faults, a long test first loses them in groups. It loses operations last.
constexpr std::size_t single_faults_max = 24;

template <typename List>
auto at(List& list, std::size_t position) {
  return list.begin() + static_cast<std::ptrdiff_t>(position);
}

// A search adds a latency to a challenge that has none, and shrinking may remove that one.
Duration latency_of_challenge(const HuntCase& test) {
  for (const SeriesChallenge& challenge : series()) {
    const TestOptions& options = challenge.options;
    if (options.load.workload == test.workload && options.load.nodes.size() == test.nodes) {
      return options.environment.latency;
    }
  }
  return test.latency;
}

class Smaller {
 public:
  explicit Smaller(const HuntCase& from) : from_(from), operations_(*from.scenario.operations) {}

  std::vector<HuntCase> run() {
    if (from_.time_scale) return of_long_test();
    fewer_faults();
    for (std::uint32_t node = from_.nodes; node-- > 0;) without(node);
    fewer_of_all();
    fewer_operations();
    fewer_kinds();
    shorter_chains();
    tidier();
    shorter_transactions();
    sort_by(cases_, weight_of);
    return std::move(cases_);
  }

 private:
  std::vector<HuntCase> of_long_test() {
    for (HuntCase& test : shorter_cases(from_)) add(std::move(test));
    if (size_of(from_).faults <= single_faults_max) fewer_faults();
    for (std::uint32_t node = from_.nodes; node-- > 0;) without(node);
    if (size_of(from_).faults <= single_faults_max / 2) fewer_operations();
    fewer_kinds();
    add_changed(keep_fewest_clients);
    if (operations_.size() <= few_operations) simpler_times();
    sort_by(cases_, weight_of);
    return std::move(cases_);
  }

  void add(HuntCase test) {
    if (test.scenario.operations->empty() && !operations_.empty())
      return;  // there is nothing to judge
    if (from_.has_fixed_cluster &&
        (test.nodes != from_.nodes || test.latency < latency_of_challenge(from_))) {
      return;
    }
    if (from_.has_fixed_node_count && test.nodes != from_.nodes) return;
    if (test != from_ && std::find(cases_.begin(), cases_.end(), test) == cases_.end()) {
      cases_.push_back(std::move(test));
    }
  }
  // `from` with a change.
  template <typename Change>
  void add_changed(Change change) {
    HuntCase test = from_;
    change(test);
    add(std::move(test));
  }

  // Each fault goes with its end.
  void fewer_faults() {
    const auto& faults = from_.scenario.faults;
    add_changed([](HuntCase& test) { test.scenario.faults.clear(); });
    for (std::size_t i = 0; i < faults.size(); ++i) {
      if (is_end(faults[i].fault)) {
        // What was begun lasts until the end.
        add_changed([&](HuntCase& test) { erase(test.scenario.faults, i); });
        continue;
      }
      std::size_t end = i + 1;
      while (end < faults.size() && !ends(faults[end].fault, faults[i].fault)) ++end;
      add_changed([&](HuntCase& test) {
        if (end < faults.size()) erase(test.scenario.faults, end);
        erase(test.scenario.faults, i);
      });
      add_changed([&](HuntCase& test) {
        test.scenario.faults = {faults[i]};
        if (end < faults.size()) test.scenario.faults.push_back(faults[end]);
      });
    }
  }

  // Its clients go with it, or ask the next node.
  void without(std::uint32_t node) {
    // How many nodes of a smaller cluster should recover is not known.
    if (from_.nodes == 1 || from_.expected_recovery) return;
    HuntCase moved = from_;
    for (TimedOperation& operation : *moved.scenario.operations) {
      if (operation.client % from_.nodes != node) continue;
      operation.client +=
          (operation.is_for_node ? 0 : from_.clients) - node + (node + 1) % from_.nodes;
    }
    for (HuntCase test : {from_, moved}) {
      test.scenario = without_node(test.scenario, node, test.nodes--);
      test.clients = from_.clients / from_.nodes * test.nodes;
      drop_idle_clients(test);
      add(std::move(test));
    }
  }

  // Several changes at once: a mistake that shows in any case is small in one step.
  void fewer_of_all() {
    const std::size_t count = cases_.size();
    for (std::size_t i = 0; i < count; ++i) {
      HuntCase test = cases_[i];
      strike_first_messages(test);
      add(test);
      if (test.scenario.operations->size() <= few_operations) continue;
      test.scenario.operations->resize(fewest);
      tidy(test);
      add(std::move(test));
    }
  }

  void fewer_operations() {
    const std::size_t count = operations_.size();
    // Operations that break something together mostly come one after the other.
    for (const std::size_t length :
         {std::size_t{1}, fewest, few_operations, count / 8, count / 4, count / 2}) {
      if (length == 0 || length >= count || (length == 1 && count > few_operations)) continue;
      const std::size_t rest = count - length;
      const std::size_t step = std::max((length + 1) / 2, rest / most_stretches);
      for (std::size_t begin = 0; begin <= rest; begin += step) add_stretch(begin, length);
    }
    // Or far apart, with much between them that does not matter.
    for (std::size_t length = count / 2; length > 0 && count / length <= most_pieces; length /= 2) {
      for (std::size_t begin = 0; begin < count; begin += length) add_without(begin, length);
    }
  }
  void add_stretch(std::size_t begin, std::size_t length) {
    HuntCase test = from_;
    test.scenario.operations->assign(at(operations_, begin), at(operations_, begin + length));
    add(test);
    strike_first_messages(test);
    add(std::move(test));
  }
  void add_without(std::size_t begin, std::size_t length) {
    add_changed([&](HuntCase& test) {
      auto& operations = *test.scenario.operations;
      operations.erase(at(operations, begin),
                       at(operations, std::min(begin + length, operations.size())));
    });
  }

  // Without all reads, for example.
  void fewer_kinds() {
    std::vector<Verb> tried;
    for (const TimedOperation& operation : operations_) {
      const Verb verb = operation.what.verb;
      if (std::find(tried.begin(), tried.end(), verb) != tried.end()) continue;
      tried.push_back(verb);
      add_changed([verb](HuntCase& test) {
        std::erase_if(*test.scenario.operations,
                      [verb](const auto& any) { return any.what.verb == verb; });
      });
    }
  }

  // Each swap of a chain needs the one before it, so that none can go. But a write needs nothing.
  void shorter_chains() {
    if (operations_.size() > most_pieces) return;
    for (std::size_t i = 1; i < operations_.size(); ++i) {
      const Invocation& swap = operations_[i].what;
      if (swap.verb != Verb::cas) continue;
      add_changed([&](HuntCase& test) {
        test.scenario.operations->assign(at(operations_, i), operations_.end());
        test.scenario.operations->front().what = {Verb::write,
                                                  {swap.arguments[0], swap.arguments[2]}};
      });
    }
  }

  void shorter_transactions() {
    if (operations_.size() > few_operations) return;
    for (std::size_t i = 0; i < operations_.size(); ++i) {
      const std::size_t count = operations_[i].what.steps.size();
      for (std::size_t step = 0; step < count && count > 1; ++step) {
        add_changed(
            [&](HuntCase& test) { erase((*test.scenario.operations)[i].what.steps, step); });
      }
    }
  }

  // All at once first.
  void tidier() {
    add_changed(tidy);
    for (const auto change : tidyings) add_changed(change);
    add_changed(keep_fewest_clients);
    add_changed([](HuntCase& test) { test.latency = {}; });
    if (operations_.size() > few_operations) return;
    if (from_.time == HuntTime::virtual_time) return simpler_times();
    add_changed(slow_down);
  }

  // Only a repeatable test can be brought to the edge of its failure. Every change makes a time
  // smaller, so shrinking ends.
  void simpler_times() {
    using std::chrono::milliseconds;
    for (const milliseconds unit : {milliseconds(1000), milliseconds(100), milliseconds(10)}) {
      add_changed([unit](HuntCase& test) { round_times(test.scenario, unit); });
    }
    for (const int parts : {2, 4, 8}) {
      add_changed([parts](HuntCase& test) { shorten(test, test.time_limit / parts); });
    }
    add_changed([](HuntCase& test) { shorten(test, std::chrono::seconds(1)); });
    add_changed(halve_longest_gap);
  }
  static constexpr std::array tidyings{strike_first_messages, drop_idle_clients,
                                       round_to_milliseconds, begin_at_once, end_early};
  static void tidy(HuntCase& test) {
    for (const auto change : tidyings) change(test);
  }

  template <typename List>
  static void erase(List& list, std::size_t position) {
    list.erase(at(list, position));
  }

  const HuntCase& from_;
  const std::vector<TimedOperation>& operations_;  // those of `from`
  std::vector<HuntCase> cases_;
};

}  // namespace

HuntCase around_faults(HuntCase test) {
  const auto distance = [&test](const TimedOperation& operation) {
    Duration least = Duration::max();
    for (const auto& [time, fault] : test.scenario.faults) {
      if (!is_end(fault)) least = std::min(least, std::chrono::abs(operation.at - time));
    }
    return least;
  };
  const auto is_nearer = [&](const auto& a, const auto& b) { return distance(a) < distance(b); };
  auto& operations = *test.scenario.operations;
  while (operations.size() > few_operations) {
    operations.erase(std::max_element(operations.begin(), operations.end(), is_nearer));
  }
  return test;
}

// The first operation of a client opens its session, which changes the timing of that operation.
std::vector<HuntCase> near_named_operations(const HuntCase& test, const std::set<Duration>& invoked,
                                            Duration end) {
  std::vector<HuntCase> cases;
  if (invoked.empty() || test.time_scale || size_of(test).operations <= few_operations)
    return cases;
  const auto keep = [&](const auto& is_kept) {
    HuntCase part = test;
    part.scenario.operations->clear();
    std::ranges::copy_if(*test.scenario.operations, std::back_inserter(*part.scenario.operations),
                         is_kept);
    if (part.scenario.operations->empty() || std::ranges::count(cases, part) > 0) return;
    cases.push_back(std::move(part));
  };
  const auto is_within = [&](const TimedOperation& operation) {
    return *invoked.begin() <= operation.at && operation.at <= end;
  };
  keep(is_within);
  std::set<std::uint32_t> clients;
  keep([&](const TimedOperation& operation) {
    return clients.insert(operation.client).second || is_within(operation);
  });
  if (test.scenario.faults.empty()) return cases;
  keep([&](const TimedOperation& operation) {
    return operation.at < test.scenario.faults.back().at || invoked.contains(operation.at);
  });
  return cases;
}

bool is_part_of(const HuntCase& test, const HuntCase& whole) {
  auto next = whole.scenario.operations->begin();
  for (const TimedOperation& operation : *test.scenario.operations) {
    next = std::find(next, whole.scenario.operations->end(), operation);
    if (next == whole.scenario.operations->end()) return false;
    ++next;
  }
  HuntCase filled = test;
  filled.scenario.operations = whole.scenario.operations;
  return filled == whole;
}

HuntCase without_each(HuntCase test, const HuntCase& from, std::span<const HuntCase> smaller) {
  for (const HuntCase& other : smaller) {
    if (!other.scenario.operations || !is_part_of(other, from)) continue;
    const auto& has = *other.scenario.operations;
    std::vector<TimedOperation> common = *test.scenario.operations;
    std::erase_if(common, [&has](const TimedOperation& operation) {
      return std::find(has.begin(), has.end(), operation) == has.end();
    });
    if (!common.empty()) test.scenario.operations = std::move(common);
  }
  return test;
}

std::vector<HuntCase> smaller_cases(const HuntCase& from) { return Smaller(from).run(); }

}  // namespace bruit::workbench
