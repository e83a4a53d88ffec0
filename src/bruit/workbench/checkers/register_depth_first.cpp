#include "bruit/workbench/checkers/register_depth_first.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "bruit/workbench/checkers/register_trail.h"

namespace bruit::workbench {
namespace {

class DepthFirstSearch {
 public:
  DepthFirstSearch(std::span<const RegisterOperation> operations, std::uint64_t work_max,
                   std::vector<std::size_t>* order)
      : operations_(operations), work_max_(work_max), order_(order) {
    index_operations();
  }

  LinearizabilityResult run() {
    LinearizabilityResult result;
    if (definite_.empty()) return result;
    find_overlaps();
    std::vector<State> stack(1);
    while (!stack.empty() && work_ <= work_max_) {
      State state = std::move(stack.back());
      stack.pop_back();
      linearize_matching_reads(state);
      if (state.next == definite_.size()) {
        if (order_ != nullptr) *order_ = trail_.operations_until(state.step);
        return result;
      }
      if (!visit(state)) continue;
      // The stack is last in, first out, so the most promising successors are pushed last.
      push_indefinite(state, stack);
      push_definite(state, stack);
    }
    if (work_ > work_max_) {
      result.validity = Validity::unknown;
      return result;
    }
    result.validity = Validity::invalid;
    result.counterexample = Counterexample{.operation = definite_[furthest_],
                                           .possible = {values_.begin(), values_.end()},
                                           .prefixes = {}};
    return result;
  }

 private:
  using Numbers = std::vector<std::uint32_t>;
  using OperationKind = RegisterOperation::Kind;

  // A rank is a position in definite_.
  struct State {
    std::uint32_t next = 0;  // the lowest rank that is not linearized
    std::uint32_t value = 0;
    // The latest operation had an unknown outcome. To overwrite its value unobserved is pointless.
    bool is_unobserved = false;
    Numbers ahead{};  // linearized ranks above `next`, ascending
    Numbers used{};   // linearized operations with an unknown outcome, ascending
    RegisterTrail::Step step = RegisterTrail::start;
  };

  const RegisterOperation& at_rank(std::uint32_t rank) const {
    return operations_[definite_[rank]];
  }
  static bool contains(const Numbers& numbers, std::uint32_t number) {
    return std::binary_search(numbers.begin(), numbers.end(), number);
  }
  static void insert(Numbers& numbers, std::uint32_t number) {
    numbers.insert(std::lower_bound(numbers.begin(), numbers.end(), number), number);
  }
  void charge(const State& state) {
    constexpr std::size_t overhead = 32;
    work_ += overhead + state.ahead.size() + state.used.size();
  }

  void index_operations() {
    std::map<std::tuple<OperationKind, std::uint32_t, std::uint32_t>, Numbers> groups;
    for (std::uint32_t i = 0; i < operations_.size(); ++i) {
      const RegisterOperation& operation = operations_[i];
      if (operation.completed != RegisterOperation::never) {
        definite_.push_back(i);
      } else if (operation.kind != OperationKind::read) {
        const std::uint32_t from = operation.kind == OperationKind::cas ? operation.expected : 0;
        groups[{operation.kind, from, operation.written}].push_back(i);
      }
    }
    std::sort(definite_.begin(), definite_.end(), [this](std::uint32_t a, std::uint32_t b) {
      return operations_[a].completed < operations_[b].completed;
    });
    for (auto& entry : groups) {
      Numbers& group = entry.second;
      std::sort(group.begin(), group.end(), [this](std::uint32_t a, std::uint32_t b) {
        return operations_[a].invoked < operations_[b].invoked;
      });
      indefinite_.push_back(std::move(group));
    }
  }

  void find_overlaps() {
    open_.resize(definite_.size());
    for (std::uint32_t rank = 0; rank < definite_.size() && work_ <= work_max_; ++rank) {
      for (std::uint32_t earlier = rank + 1; earlier-- > 0; ++work_) {
        if (at_rank(earlier).completed < at_rank(rank).invoked) break;
        open_[earlier].push_back(rank);
      }
    }
  }

  void record(State& state, std::uint32_t operation) {
    if (order_ != nullptr) state.step = trail_.append(state.step, operation);
  }

  void linearize(State& state, std::uint32_t rank) {
    record(state, definite_[rank]);
    state.is_unobserved = false;
    insert(state.ahead, rank);
    auto end = state.ahead.begin();
    for (; end != state.ahead.end() && *end == state.next; ++end) ++state.next;
    state.ahead.erase(state.ahead.begin(), end);
  }

  // A read of the current value changes nothing, so it never has to wait.
  void linearize_matching_reads(State& state) {
    while (state.next < definite_.size()) {
      const std::uint32_t before = state.next;
      work_ += open_[before].size();
      for (const std::uint32_t rank : open_[before]) {
        const RegisterOperation& operation = at_rank(rank);
        if (operation.kind == OperationKind::read && operation.expected == state.value &&
            rank >= state.next && !contains(state.ahead, rank)) {
          linearize(state, rank);
        }
      }
      if (state.next == before) return;
    }
  }

  // Returns false if the same state was reached before with a subset of the indefinite operations.
  bool visit(const State& state) {
    auto& earlier = visited_[{state.next, state.value, state.is_unobserved, state.ahead}];
    for (const Numbers& used : earlier) {
      work_ += 1 + used.size();
      if (std::includes(state.used.begin(), state.used.end(), used.begin(), used.end())) {
        return false;
      }
    }
    earlier.push_back(state.used);
    charge(state);
    if (state.next > furthest_) values_.clear();
    furthest_ = std::max(furthest_, state.next);
    if (state.next == furthest_) values_.insert(state.value);
    return true;
  }

  static bool applies(const RegisterOperation& operation, const State& state) {
    if (operation.kind == OperationKind::write) return !state.is_unobserved;
    return operation.kind == OperationKind::cas && operation.expected == state.value;
  }

  void push_definite(const State& state, std::vector<State>& stack) {
    const Numbers& open = open_[state.next];
    for (auto rank = open.rbegin(); rank != open.rend(); ++rank) {
      if (contains(state.ahead, *rank) || !applies(at_rank(*rank), state)) continue;
      charge(state);
      State& successor = stack.emplace_back(state);
      successor.value = at_rank(*rank).written;
      linearize(successor, *rank);
    }
  }

  // 2 if the next operation to complete expects `value`, 1 if another open one does, otherwise 0.
  int demand_for(std::uint32_t value, const State& state) const {
    for (const std::uint32_t rank : open_[state.next]) {
      const RegisterOperation& operation = at_rank(rank);
      if (operation.kind != OperationKind::write && operation.expected == value &&
          !contains(state.ahead, rank)) {
        return rank == state.next ? 2 : 1;
      }
    }
    return 0;
  }

  // Equal operations are interchangeable, so only the earliest unused one of each group is tried.
  // A cas is preferred to a write, which can still serve in any later state.
  void push_indefinite(const State& state, std::vector<State>& stack) {
    std::vector<std::tuple<int, bool, std::uint32_t>> choices;
    work_ += indefinite_.size();
    for (const Numbers& group : indefinite_) {
      const RegisterOperation& operation = operations_[group.front()];
      if (!applies(operation, state) || operation.written == state.value) continue;
      const auto unused = std::partition_point(
          group.begin(), group.end(), [&](std::uint32_t i) { return contains(state.used, i); });
      if (unused == group.end() || operations_[*unused].invoked > at_rank(state.next).completed) {
        continue;
      }
      choices.emplace_back(demand_for(operation.written, state),
                           operation.kind == OperationKind::cas, *unused);
    }
    std::sort(choices.begin(), choices.end());
    for (const auto& choice : choices) {
      charge(state);
      State& successor = stack.emplace_back(state);
      successor.value = operations_[std::get<2>(choice)].written;
      successor.is_unobserved = true;
      insert(successor.used, std::get<2>(choice));
      record(successor, std::get<2>(choice));
    }
  }

  std::span<const RegisterOperation> operations_;
  std::uint64_t work_max_;
  std::vector<std::size_t>* order_;  // null if only the verdict is wanted
  RegisterTrail trail_;
  std::uint64_t work_ = 0;
  Numbers definite_;                 // operations that completed, in the order of completion
  std::vector<Numbers> indefinite_;  // groups of equal operations, in the order of invocation
  std::vector<Numbers> open_;        // by rank: the ranks that are open when it completes
  std::map<std::tuple<std::uint32_t, std::uint32_t, bool, Numbers>, std::vector<Numbers>> visited_;
  std::uint32_t furthest_ = 0;      // the highest `next` of any state
  std::set<std::uint32_t> values_;  // of the states that got so far
};

}  // namespace

LinearizabilityResult search_depth_first(std::span<const RegisterOperation> operations,
                                         std::uint64_t work_max, std::vector<std::size_t>* order) {
  return DepthFirstSearch(operations, work_max, order).run();
}

}  // namespace bruit::workbench
