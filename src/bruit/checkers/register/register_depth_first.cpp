#include "bruit/checkers/register/register_depth_first.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "bruit/checkers/register/register_trail.h"

namespace bruit::workbench {
namespace {

// Sets of operations with an unknown outcome, as a tree in which each set has one operation more
// than its parent. One set is current. The search moves between sets that differ little, so each
// function is linear in that difference and not in the sets.
class UsedSets {
 public:
  using Set = std::uint32_t;
  static constexpr Set empty = 0;

  explicit UsedSets(std::size_t operations) : is_used_(operations) {}

  Set extend(Set set, std::uint32_t operation) {
    nodes_.push_back({set, operation, nodes_[set].size + 1});
    return static_cast<Set>(nodes_.size() - 1);
  }

  void make_current(Set set) {
    Set common = set;
    while (!is_on_path(common)) common = nodes_[common].parent;
    for (; path_.back() != common; path_.pop_back())
      is_used_[nodes_[path_.back()].operation] = false;
    path_.resize(nodes_[set].size + 1);
    for (; set != common; set = nodes_[set].parent) {
      path_[nodes_[set].size] = set;
      is_used_[nodes_[set].operation] = true;
    }
  }

  bool is_used(std::uint32_t operation) const { return is_used_[operation]; }
  std::uint32_t size(Set set) const { return nodes_[set].size; }
  // Whether the current set includes `set`. Adds its steps to `work`.
  bool includes(Set set, std::uint64_t& work) const {
    for (; !is_on_path(set); set = nodes_[set].parent, ++work) {
      if (!is_used_[nodes_[set].operation]) return false;
    }
    return true;
  }

 private:
  struct Node {
    Set parent;
    std::uint32_t operation;
    std::uint32_t size;
  };

  bool is_on_path(Set set) const {
    return nodes_[set].size < path_.size() && path_[nodes_[set].size] == set;
  }

  std::vector<Node> nodes_{{empty, 0, 0}};
  std::vector<Set> path_{empty};  // from the root to the current set
  std::vector<bool> is_used_;     // by operation, in the current set
};

// A hasty search tries only the shortest way to each value, and returns to a state only with fewer
// operations used. It may miss an order, but it does not try every subset of those operations
// before it corrects an earlier mistake.
enum class Pace : std::uint8_t { hasty, exhaustive };

class DepthFirstSearch {
 public:
  DepthFirstSearch(std::span<const RegisterOperation> operations, std::uint64_t work_max, Pace pace,
                   std::vector<std::size_t>* order, Model* model)
      : operations_(operations),
        work_max_(work_max),
        pace_(pace),
        order_(order),
        model_(model),
        used_(operations.size()) {
    index_operations();
  }

  std::uint64_t work() const { return work_; }

  LinearizabilityResult run() {
    LinearizabilityResult result;
    if (definite_.empty()) return result;
    find_overlaps();
    std::vector<State> stack(1);
    while (!stack.empty() && work_ <= work_max_) {
      State state = std::move(stack.back());
      stack.pop_back();
      used_.make_current(state.used);
      if (std::exchange(state.is_revisited, false)) {
        push_indefinite(state, stack);
        continue;
      }
      linearize_matching_reads(state);
      if (state.next == definite_.size()) {
        if (order_ != nullptr) *order_ = trail_.operations_until(state.step);
        return result;
      }
      if (!visit(state)) continue;
      // The stack is last in, first out, so the most promising successors are pushed last.
      if (!written_.empty()) stack.emplace_back(state).is_revisited = true;
      push_definite(state, stack);
    }
    if (work_ > work_max_ || has_skipped_) {
      result.validity = Validity::unknown;
      result.limit = LinearizabilityResult::Limit::steps;
      result.limit_at = definite_[furthest_];
      return result;
    }
    result.validity = Validity::invalid;
    result.counterexample = counterexample();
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
    // The definite successors have failed, and the indefinite ones are next.
    bool is_revisited = false;
    Numbers ahead{};                       // linearized ranks above `next`, ascending
    UsedSets::Set used = UsedSets::empty;  // linearized operations with an unknown outcome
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
    work_ += overhead + state.ahead.size();
  }

  void index_operations() {
    std::map<std::tuple<OperationKind, std::uint32_t, std::uint32_t>, Numbers> groups;
    std::uint32_t value_max = 0;
    for (std::uint32_t i = 0; i < operations_.size(); ++i) {
      const RegisterOperation& operation = operations_[i];
      value_max = std::max({value_max, operation.expected, operation.written});
      if (operation.completed != RegisterOperation::never) {
        definite_.push_back(i);
      } else if (operation.kind != OperationKind::read) {
        const std::uint32_t from = operation.kind == OperationKind::cas ? operation.expected : 0;
        groups[{operation.kind, from, operation.written}].push_back(i);
      }
    }
    std::ranges::sort(definite_, [this](std::uint32_t a, std::uint32_t b) {
      return operations_[a].completed < operations_[b].completed;
    });
    indefinite_.resize(std::size_t{value_max} + 1);
    wanted_in_.resize(indefinite_.size());
    for (auto& entry : groups) {
      Numbers& group = entry.second;
      std::ranges::sort(group, [this](std::uint32_t a, std::uint32_t b) {
        return operations_[a].invoked < operations_[b].invoked;
      });
      const std::uint32_t written = operations_[group.front()].written;
      if (indefinite_[written].empty()) written_.push_back(written);
      indefinite_[written].push_back(std::move(group));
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
    if (order_ != nullptr || model_ != nullptr) state.step = trail_.append(state.step, operation);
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
        if (operation.kind == OperationKind::read && value_after(operation, state) &&
            rank >= state.next && !contains(state.ahead, rank)) {
          linearize(state, rank);
        }
      }
      if (state.next == before) return;
    }
  }

  Counterexample counterexample() {
    Counterexample found{.operation = definite_[furthest_], .possible = {}, .prefixes = {}};
    if (model_ != nullptr) {
      for (const auto& [value, step] : values_) {
        if (found.orders.size() < Counterexample::prefixes_max)
          found.orders.push_back(trail_.operations_until(step));
      }
      return found;
    }
    // The search has not tried the unknown outcomes that nothing observes, so any may have
    // happened.
    const RegisterOperation& failed = at_rank(furthest_);
    for (const RegisterOperation& operation : operations_) {
      if (operation.completed == RegisterOperation::never && operation.invoked < failed.completed &&
          operation.kind != OperationKind::read && operation.written != failed.expected) {
        values_.try_emplace(operation.written);
      }
    }
    for (const auto& [value, step] : values_) found.possible.push_back(value);
    return found;
  }

  // Returns false if the same state was reached before with a subset of the indefinite operations.
  bool visit(const State& state) {
    auto& earlier = visited_[{state.next, state.value, state.is_unobserved, state.ahead}];
    for (const UsedSets::Set used : earlier) {
      if (used_.includes(used, ++work_)) return false;
    }
    if (pace_ == Pace::hasty && !earlier.empty() &&
        used_.size(earlier.back()) <= used_.size(state.used)) {
      has_skipped_ = true;
      return false;
    }
    earlier.push_back(state.used);
    charge(state);
    if (state.next > furthest_) values_.clear();
    furthest_ = std::max(furthest_, state.next);
    if (state.next == furthest_) values_.try_emplace(state.value, state.step);
    return true;
  }

  // Nothing if the operation does not apply.
  std::optional<std::uint32_t> value_after(const RegisterOperation& operation,
                                           const State& state) const {
    if (operation.kind == OperationKind::write && state.is_unobserved) return std::nullopt;
    if (model_ != nullptr) return model_->step(state.value, operation);
    if (operation.kind != OperationKind::write && operation.expected != state.value)
      return std::nullopt;
    return operation.kind == OperationKind::read ? state.value : operation.written;
  }

  void push_definite(const State& state, std::vector<State>& stack) {
    const Numbers& open = open_[state.next];
    for (auto rank = open.rbegin(); rank != open.rend(); ++rank) {
      if (at_rank(*rank).kind == OperationKind::read || contains(state.ahead, *rank)) continue;
      const auto value = value_after(at_rank(*rank), state);
      if (!value) continue;
      charge(state);
      State& successor = stack.emplace_back(state);
      successor.value = *value;
      linearize(successor, *rank);
    }
  }

  // Equal operations are interchangeable, so only the earliest unused one of a group is tried.
  std::optional<std::uint32_t> first_available(const Numbers& group, const State& state) const {
    const auto unused =
        std::ranges::partition_point(group, [&](std::uint32_t i) { return used_.is_used(i); });
    if (unused == group.end() || operations_[*unused].invoked > at_rank(state.next).completed)
      return std::nullopt;
    return *unused;
  }

  // Appends the operations with an unknown outcome that apply to `state` and lead to `value`,
  // directly or through further swaps, those of the shortest ways first.
  void find_sources(std::uint32_t value, const State& state, Numbers& sources) {
    Numbers wanted;
    const auto want = [&](std::uint32_t each) {
      if (each != state.value && std::exchange(wanted_in_[each], round_) != round_)
        wanted.push_back(each);
    };
    want(value);
    const std::size_t known = sources.size();
    for (std::size_t i = 0; i < wanted.size(); ++i) {  // NOLINT(modernize-loop-convert): it grows
      if (pace_ == Pace::hasty && sources.size() > known) {
        has_skipped_ = true;
        return;
      }
      const std::vector<Numbers>& groups = indefinite_[wanted[i]];
      work_ += groups.size();
      // A cas is preferred to a write, which can still serve in any later state.
      for (auto group = groups.rbegin(); group != groups.rend(); ++group) {
        const auto number = first_available(*group, state);
        if (!number) continue;
        const RegisterOperation& operation = operations_[*number];
        if (value_after(operation, state)) sources.push_back(*number);
        if (operation.kind == OperationKind::cas) want(operation.expected);
      }
    }
  }

  // A model does not tell which operations lead to a value, so all are tried whose effect can show.
  void find_visible_changes(const State& state, Numbers& changes) {
    for (const std::uint32_t written : written_) {
      for (const Numbers& group : indefinite_[written]) {
        ++work_;
        const auto number = first_available(group, state);
        if (!number) continue;
        const auto value = value_after(operations_[*number], state);
        if (value && value != state.value && value != Model::unreadable) changes.push_back(*number);
      }
    }
  }

  // Such an operation can wait until an open read or cas needs its value.
  void push_indefinite(const State& state, std::vector<State>& stack) {
    ++round_;
    Numbers sources;
    if (model_ != nullptr) {
      find_visible_changes(state, sources);
    } else {
      for (const std::uint32_t rank : open_[state.next]) {
        if (at_rank(rank).kind != OperationKind::write && !contains(state.ahead, rank))
          find_sources(at_rank(rank).expected, state, sources);
      }
    }
    std::ranges::reverse(sources);
    for (const std::uint32_t source : sources) {
      charge(state);
      State& successor = stack.emplace_back(state);
      successor.value = value_after(operations_[source], state).value_or(0);
      successor.is_unobserved = true;
      successor.used = used_.extend(state.used, source);
      record(successor, source);
    }
  }

  std::span<const RegisterOperation> operations_;
  std::uint64_t work_max_;
  Pace pace_;
  std::vector<std::size_t>* order_;  // null if only the verdict is wanted
  Model* model_;                     // null for a register
  RegisterTrail trail_;
  UsedSets used_;
  std::uint64_t work_ = 0;
  bool has_skipped_ = false;
  Numbers definite_;  // operations that completed, in the order of completion
  // By the value written: groups of equal operations, each in the order of invocation.
  std::vector<std::vector<Numbers>> indefinite_;
  Numbers written_;                       // the values that have such groups
  std::uint64_t round_ = 0;               // counts the calls of push_indefinite()
  std::vector<std::uint64_t> wanted_in_;  // by value: the last round that looked for its sources
  std::vector<Numbers> open_;             // by rank: the ranks that are open when it completes
  std::map<std::tuple<std::uint32_t, std::uint32_t, bool, Numbers>, std::vector<UsedSets::Set>>
      visited_;
  std::uint32_t furthest_ = 0;  // the highest `next` of any state
  // Of the states that got so far, each with the first order that led to it.
  std::map<std::uint32_t, RegisterTrail::Step> values_;
};

}  // namespace

LinearizabilityResult search_depth_first(std::span<const RegisterOperation> operations,
                                         std::uint64_t work_max, std::vector<std::size_t>* order,
                                         Model* model) {
  std::uint64_t spent = 0;
  {
    DepthFirstSearch hasty(operations, work_max, Pace::hasty, order, model);
    LinearizabilityResult result = hasty.run();
    spent = hasty.work();
    if (result.validity != Validity::unknown || spent > work_max) return result;
  }
  return DepthFirstSearch(operations, work_max - spent, Pace::exhaustive, order, model).run();
}

}  // namespace bruit::workbench
