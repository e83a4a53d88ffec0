#include "bruit/workbench/hunt/smaller_cases.h"

#include <algorithm>
#include <iterator>
#include <numeric>
#include <utility>

#include "bruit/workbench/basics/random.h"
#include "bruit/workbench/faults/without_node.h"

namespace bruit::workbench {
namespace {

constexpr Duration least_time = std::chrono::seconds(1);
constexpr std::size_t fewest = 3;
// Stretches of one length that are tried.
constexpr std::size_t most_stretches = 12;
// Operations of which some in the middle are left out.
constexpr std::size_t most_scattered = 50;

// The clients that a node needs.
std::uint32_t least_clients(Workload workload) { return workload == Workload::lin_kv ? 2 : 1; }

template <typename List>
auto at(List& list, std::size_t position) {
  return list.begin() + static_cast<std::ptrdiff_t>(position);
}

class Smaller {
 public:
  explicit Smaller(const HuntCase& from) : from_(from), operations_(from.only) {
    if (!operations_.empty()) return;
    operations_.resize(size_of(from).operations);
    std::iota(operations_.begin(), operations_.end(), 1U);
  }

  std::vector<HuntCase> run() {
    fewer_faults();
    for (std::uint32_t node = from_.nodes; node-- > 0;) without(node);
    fewer_of_all();
    fewer_operations();
    calmer();
    std::stable_sort(cases_.begin(), cases_.end(), is_smaller);
    return std::move(cases_);
  }

 private:
  void add(HuntCase test) {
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
    const auto& faults = from_.faults;
    add_changed([](HuntCase& test) { test.faults.clear(); });
    for (std::size_t i = 0; i < faults.size(); ++i) {
      if (is_end(faults[i].fault)) {
        // What was begun lasts until the end.
        add_changed([&](HuntCase& test) { erase(test.faults, i); });
        continue;
      }
      std::size_t end = i + 1;
      while (end < faults.size() && !ends(faults[end].fault, faults[i].fault)) ++end;
      add_changed([&](HuntCase& test) {
        if (end < faults.size()) erase(test.faults, end);
        erase(test.faults, i);
      });
      add_changed([&](HuntCase& test) {
        test.faults = {faults[i]};
        if (end < faults.size()) test.faults.push_back(faults[end]);
      });
    }
  }

  // Its clients go with it.
  void without(std::uint32_t node) {
    if (from_.nodes == 1) return;
    add_changed([&](HuntCase& test) {
      test.nodes = from_.nodes - 1;
      test.clients = from_.clients / from_.nodes * test.nodes;
      test.faults.clear();
      for (const auto& [at, fault] : from_.faults) {
        if (auto rest = without_node(fault, node)) {
          test.faults.push_back({at, *std::move(rest)});
        }
      }
    });
  }

  // Operations that break something together mostly come one after the other.
  void fewer_operations() {
    const std::size_t count = operations_.size();
    for (const std::size_t length :
         {std::size_t{1}, fewest, few_operations, count / 8, count / 4, count / 2}) {
      if (length == 0 || length >= count || (length == 1 && count > few_operations)) continue;
      const std::size_t rest = count - length;
      const std::size_t step = std::max((length + 1) / 2, rest / most_stretches);
      for (std::size_t begin = 0; begin <= rest; begin += step) add_stretch(begin, length);
    }
    // Or far apart, with much between them that does not matter. Of many, stretches say more.
    for (const std::size_t length : {count / 2, count / 4, count / 8}) {
      if (length < 2 || count > most_scattered) continue;
      for (std::size_t begin = 0; begin < count; begin += length) add_without(begin, length);
    }
    if (count > 2 * few_operations) return;
    for (std::size_t i = 0; i < count && count > 1; ++i) {
      add_changed([&](HuntCase& test) {
        test.only = operations_;
        test.only.erase(at(test.only, i));
      });
    }
  }
  void add_stretch(std::size_t begin, std::size_t length) {
    HuntCase test = from_;
    test.only.assign(at(operations_, begin), at(operations_, begin + length));
    add(test);
    strike_first_messages(test);
    add(std::move(test));
  }

  void add_without(std::size_t begin, std::size_t length) {
    add_changed([&](HuntCase& test) {
      test.only = operations_;
      test.only.erase(at(test.only, begin),
                      at(test.only, std::min(begin + length, operations_.size())));
    });
  }

  // Less of what is there in any test.
  void calmer() {
    add_changed([](HuntCase& test) { strike_first_messages(test); });
    add_changed([this](HuntCase& test) { use_few_clients(test); });
    add_changed([](HuntCase& test) { test.latency = {}; });
    if (has_keys(from_.workload)) add_changed([](HuntCase& test) { test.keys = 1; });
    add_changed([this](HuntCase& test) { use_little_time(test); });
  }
  // One client of a node asks as well as another.
  void use_few_clients(HuntCase& test) const {
    test.clients = least_clients(from_.workload) * test.nodes;
  }
  // Of each link: after something else has gone, what was the fifth message may be the first.
  static void strike_first_messages(HuntCase& test) {
    std::vector<NthMessage> seen;  // as they were, in their order
    const auto renumber = [&](NthMessage& message) {
      if (std::find(seen.begin(), seen.end(), message) == seen.end()) seen.push_back(message);
      std::uint64_t number = 0;
      for (const NthMessage& other : seen) {
        if (other.source == message.source && other.destination == message.destination) ++number;
        if (other == message) break;
      }
      message.number = number;
    };
    for (TimedFault& timed : test.faults) {
      if (auto* lose = std::get_if<LoseMessage>(&timed.fault)) renumber(lose->message);
      if (auto* doubled = std::get_if<DoubleMessage>(&timed.fault)) renumber(doubled->message);
      if (auto* hold = std::get_if<HoldMessage>(&timed.fault)) renumber(hold->message);
      if (auto* release = std::get_if<ReleaseMessage>(&timed.fault)) renumber(release->message);
    }
  }
  // Unless an operation would go with it.
  void use_little_time(HuntCase& test) const {
    const Duration less = std::min(from_.time_limit, std::max(from_.time_limit / 2, least_time));
    const double drawn = test.rate * std::chrono::duration<double>(less).count();
    if (!test.only.empty() && test.only.back() > drawn) return;
    test.time_limit = less;
    std::erase_if(test.faults, [&](const TimedFault& timed) { return timed.at >= less; });
  }

  // Several changes at once: a mistake that shows in any case is small in one step.
  void fewer_of_all() {
    const std::size_t count = cases_.size();
    for (std::size_t i = 0; i < count; ++i) {
      HuntCase test = cases_[i];
      strike_first_messages(test);
      add(test);
      test.only.assign(operations_.begin(), at(operations_, std::min(fewest, operations_.size())));
      use_few_clients(test);
      use_little_time(test);
      test.latency = {};
      add(std::move(test));
    }
  }

  static void erase(std::vector<TimedFault>& faults, std::size_t position) {
    faults.erase(at(faults, position));
  }

  const HuntCase& from_;
  std::vector<std::uint32_t> operations_;  // those of `from`, by number
  std::vector<HuntCase> cases_;
};

}  // namespace

HuntCase without_each(HuntCase test, const HuntCase& from, std::vector<HuntCase> smaller) {
  // Those first that take the least away.
  std::stable_sort(smaller.begin(), smaller.end(), [](const HuntCase& a, const HuntCase& b) {
    return a.only.size() > b.only.size();
  });
  for (HuntCase& other : smaller) {
    const std::vector<std::uint32_t> has = std::exchange(other.only, from.only);
    if (has.empty() || other != from) continue;
    if (test.only.empty()) test.only = has;  // it had all
    std::vector<std::uint32_t> common;
    std::set_intersection(test.only.begin(), test.only.end(), has.begin(), has.end(),
                          std::back_inserter(common));
    if (!common.empty()) test.only = std::move(common);
  }
  return test;
}

HuntCase redraw(const HuntCase& from, std::size_t operations, std::uint64_t number) {
  HuntCase test = from;
  test.only.clear();
  const std::size_t drawn = size_of(test).operations;
  Random random(from.seed, number);
  test.seed = random.below(1'000'000);
  if (has_keys(from.workload) && number % 2 == 0) test.keys = 1;
  operations = std::min(operations, drawn);
  const std::uint64_t first = 1 + random.below(drawn - operations + 1);
  test.only.resize(operations);
  std::iota(test.only.begin(), test.only.end(), static_cast<std::uint32_t>(first));
  return test;
}

std::vector<HuntCase> smaller_cases(const HuntCase& from) { return Smaller(from).run(); }

}  // namespace bruit::workbench
