#include "bruit/checkers/register/register_linearizability.h"

#include <algorithm>
#include <array>
#include <set>
#include <unordered_map>

#include "bruit/checkers/register/register_depth_first.h"
#include "bruit/checkers/register/register_trail.h"

namespace bruit::workbench {
namespace {

using Kind = RegisterOperation::Kind;

// Which of the open operations: by slot. An operation has a slot from its invocation to its
// completion.
class Slots {
 public:
  bool has(std::size_t slot) const { return (words_[slot / 64] >> (slot % 64) & 1) != 0; }
  void set(std::size_t slot) { words_[slot / 64] |= bit(slot); }
  void clear(std::size_t slot) { words_[slot / 64] &= ~bit(slot); }

  bool subset_of(const Slots& other) const {
    for (std::size_t i = 0; i < words_.size(); ++i) {
      if ((words_[i] & ~other.words_[i]) != 0) return false;
    }
    return true;
  }
  bool empty() const { return words_ == Words{}; }
  Slots operator&(const Slots& other) const { return combined(other, std::bit_and()); }
  Slots operator|(const Slots& other) const { return combined(other, std::bit_or()); }
  Slots operator^(const Slots& other) const { return combined(other, std::bit_xor()); }
  Slots without(const Slots& other) const {
    return combined(other, [](std::uint64_t a, std::uint64_t b) { return a & ~b; });
  }
  std::uint64_t hash() const {
    std::uint64_t hash = 0;
    for (const auto word : words_) hash = (hash ^ word) * 0x9e3779b97f4a7c15ULL + (hash >> 29);
    return hash;
  }
  friend bool operator==(const Slots&, const Slots&) = default;

 private:
  using Words = std::array<std::uint64_t, LinearizabilityLimits::open_operations / 64>;

  static std::uint64_t bit(std::size_t slot) { return std::uint64_t{1} << (slot % 64); }
  template <typename Combine>
  Slots combined(const Slots& other, Combine combine) const {
    Slots result;
    for (std::size_t i = 0; i < words_.size(); ++i) {
      result.words_[i] = combine(words_[i], other.words_[i]);
    }
    return result;
  }

  Words words_{};
};

struct Configuration {
  std::uint32_t value = 0;
  std::uint32_t last_count = 0;
  // The operation before was a write, and nothing has found its value.
  bool nobody_saw_it = false;
  RegisterTrail::Step step = RegisterTrail::start;  // used only by Search::find_order()
  Slots done;
  Slots hidden;  // open writes that may count as overwritten at once; none of them is done
  // The operations that were linearized last, for people: a ring.
  std::array<std::uint32_t, Counterexample::last_max> last{};

  void linearize(std::uint32_t operation, std::size_t slot) {
    done.set(slot);
    hidden.clear(slot);
    last[last_count++ % last.size()] = operation;
  }
};

// What the open operations are. An operation is in one of these; other swaps complete.
struct OpenSlots {
  Slots reads;
  Slots writes;    // that complete
  Slots for_ever;  // that do not: writes and swaps
};

// Configurations of which none is worth less than another.
class ConfigurationSet {
 public:
  // `open` outlives the set and must not change.
  explicit ConfigurationSet(const OpenSlots& open)
      : open_(open), all_but_swaps_(open.reads | open.writes | open.for_ever) {}

  // Not if what is there already is worth as much.
  void insert(const Configuration& next) {
    auto& alike = index_[{next.value, next.done.without(all_but_swaps_)}];
    comparisons_ += 2 * alike.size();
    for (const auto place : alike) {
      if (is_worth(items_[place], next)) return;
    }
    std::erase_if(alike, [&](std::uint32_t place) {
      if (!is_worth(next, items_[place])) return false;
      dropped_[place] = true;
      return true;
    });
    alike.push_back(static_cast<std::uint32_t>(items_.size()));
    items_.push_back(next);
    dropped_.push_back(false);
  }

  // Dropped ones included.
  std::size_t size() const { return items_.size(); }
  const Configuration& operator[](std::size_t place) const { return items_[place]; }
  bool is_dropped(std::size_t place) const { return dropped_[place]; }
  std::uint64_t comparisons() const { return comparisons_; }
  std::vector<Configuration> take() {
    std::vector<Configuration> kept;
    for (std::size_t i = 0; i < items_.size(); ++i) {
      if (!dropped_[i]) kept.push_back(items_[i]);
    }
    return kept;
  }

 private:
  struct Key {
    std::uint32_t value;
    Slots swaps_done;
    friend bool operator==(const Key&, const Key&) = default;
  };
  struct KeyHash {
    std::size_t operator()(const Key& key) const {
      return key.swaps_done.hash() ^ (key.value * 0xd1342543de82ef95ULL);
    }
  };

  // Whether whatever can follow `b` can follow `a`, for two with the same key.
  bool is_worth(const Configuration& a, const Configuration& b) const {
    const Slots worse_writes = (b.hidden | (a.done ^ b.done)).without(a.hidden) & open_.writes;
    return worse_writes.empty() && (a.done & open_.for_ever).subset_of(b.done) &&
           (b.done & open_.reads).subset_of(a.done);
  }

  const OpenSlots& open_;
  Slots all_but_swaps_;
  std::vector<Configuration> items_;
  std::vector<bool> dropped_;
  std::uint64_t comparisons_ = 0;
  std::unordered_map<Key, std::vector<std::uint32_t>, KeyHash> index_;
};

class Search {
 public:
  Search(std::span<const RegisterOperation> operations, const LinearizabilityLimits& limits)
      : operations_(operations), limits_(limits), slot_of_(operations.size()) {
    configurations_.emplace_back();
    for (std::size_t slot = LinearizabilityLimits::open_operations; slot > 0; --slot) {
      free_slots_.push_back(slot - 1);
    }
  }

  LinearizabilityResult run() {
    struct Event {
      std::size_t position;
      std::uint32_t operation;
      bool completes;
    };
    std::vector<Event> events;
    for (std::uint32_t i = 0; i < operations_.size(); ++i) {
      events.push_back({operations_[i].invoked, i, false});
      if (operations_[i].completed != RegisterOperation::never) {
        events.push_back({operations_[i].completed, i, true});
      }
    }
    std::sort(events.begin(), events.end(),
              [](const Event& a, const Event& b) { return a.position < b.position; });
    result_.configurations_most = 1;
    for (const auto& [position, operation, completes] : events) {
      if (!(completes ? complete(operation) : invoke(operation))) break;
      if (completes && operation == watched_) break;
    }
    return std::move(result_);
  }

  // Runs the search and returns one of the orders that it found.
  std::optional<std::vector<std::size_t>> find_order() {
    trail_.emplace();
    if (run().validity != Validity::valid) return std::nullopt;
    // A hidden write takes effect just before the latest write, which hid it.
    std::vector<std::size_t> order;
    std::ptrdiff_t latest_write = 0;
    for (const std::size_t entry : trail_->operations_until(configurations_.front().step)) {
      if ((entry & hidden_mark) != 0) {
        order.insert(order.begin() + latest_write++, entry ^ hidden_mark);
        continue;
      }
      if (operations_[entry].kind == Kind::write) latest_write = std::ssize(order);
      order.push_back(entry);
    }
    return order;
  }

  // The relaxed search. Returns the first operation that fits no order even if operations with an
  // unknown outcome can be repeated, with all values that the search reached while it was open.
  static std::optional<Counterexample> refute_relaxed(std::span<const RegisterOperation> operations,
                                                      const LinearizabilityLimits& limits) {
    Search search(operations, limits);
    search.relax();
    const auto found = search.run().counterexample;
    if (!found) return std::nullopt;
    Search again(operations, limits);
    again.relax();
    again.watched_ = static_cast<std::uint32_t>(found->operation);
    again.run();
    const RegisterOperation& failed = operations[found->operation];
    if (failed.kind == Kind::read) again.values_.erase(failed.expected);
    return Counterexample{.operation = found->operation,
                          .possible = {again.values_.begin(), again.values_.end()},
                          .prefixes = {}};
  }

 private:
  void relax() {
    shared_slot_ = free_slots_.back();
    free_slots_.pop_back();
  }

  // Marks a hidden write in the trail, where it appears at its completion.
  static constexpr std::uint32_t hidden_mark = 1U << 31U;
  static constexpr std::size_t trail_max = 20'000'000;  // steps of eight bytes

  void record(Configuration& configuration, std::uint32_t entry) {
    if (trail_) configuration.step = trail_->append(configuration.step, entry);
  }

  void linearize(Configuration& configuration, std::uint32_t number) {
    configuration.linearize(number, slot_of_[number]);
    if (shared_slot_) configuration.done.clear(*shared_slot_);
    record(configuration, number);
  }

  bool stop(LinearizabilityResult::Limit limit, std::uint32_t operation) {
    result_.validity = Validity::unknown;
    result_.limit = limit;
    result_.limit_at = operation;
    return false;
  }

  bool invoke(std::uint32_t number) {
    if (shared_slot_ && operations_[number].completed == RegisterOperation::never) {
      slot_of_[number] = *shared_slot_;
      if (operations_[number].kind != Kind::read) add_for_ever(number);
      return true;
    }
    if (free_slots_.empty()) {
      return stop(LinearizabilityResult::Limit::open_operations, number);
    }
    const std::size_t slot = free_slots_.back();
    free_slots_.pop_back();
    slot_of_[number] = slot;
    if (number == watched_) is_watching_ = true;
    const RegisterOperation& operation = operations_[number];
    if (operation.kind == Kind::read) {
      open_reads_.push_back(number);
      open_.reads.set(slot);
      for (auto& configuration : configurations_) {
        if (configuration.value == operation.expected) linearize(configuration, number);
      }
    } else if (operation.completed == RegisterOperation::never) {
      open_.for_ever.set(slot);
      add_for_ever(number);
    } else {
      open_changes_.push_back(number);
      if (operation.kind == Kind::write) open_.writes.set(slot);
    }
    return true;
  }

  // Operations that never complete, equal ones together in the order of their invocations.
  void add_for_ever(std::uint32_t number) {
    const RegisterOperation& operation = operations_[number];
    for (auto& equal : open_for_ever_) {
      const RegisterOperation& other = operations_[equal.front()];
      if (other.kind == operation.kind && other.expected == operation.expected &&
          other.written == operation.written) {
        equal.push_back(number);
        return;
      }
    }
    open_for_ever_.push_back({number});
  }

  // Keeps the configurations in which the operation can be linearized by now.
  bool complete(std::uint32_t number) {
    const std::size_t slot = slot_of_[number];
    OpenSlots then_open = open_;
    then_open.reads.clear(slot);
    then_open.writes.clear(slot);
    ConfigurationSet kept(then_open);
    ConfigurationSet explored(open_);
    // A hidden write is explored as well: others may depend on its having been seen until now.
    const auto keep_or_explore = [&](Configuration next) {
      if (!next.done.has(slot)) explored.insert(next);
      if (!next.done.has(slot) && !next.hidden.has(slot)) return;
      if (!next.done.has(slot)) record(next, number | hidden_mark);
      next.done.clear(slot);
      next.hidden.clear(slot);
      next.nobody_saw_it = false;  // what is invoked from now on could not have come before it
      kept.insert(next);
    };
    for (const auto& configuration : configurations_) keep_or_explore(configuration);
    for (std::size_t i = 0; i < explored.size(); ++i) {
      if (explored.is_dropped(i)) continue;
      const Configuration from = explored[i];
      for (const auto change : open_changes_) try_change(from, change, keep_or_explore);
      for (const auto& equal : open_for_ever_) {
        const auto unused = std::find_if(equal.begin(), equal.end(), [&](std::uint32_t other) {
          return !from.done.has(slot_of_[other]);
        });
        if (unused != equal.end()) try_change(from, *unused, keep_or_explore);
      }
      if (explored.size() + kept.size() > limits_.configurations ||
          (trail_ && trail_->size() > trail_max)) {
        return stop(LinearizabilityResult::Limit::configurations, number);
      }
      if (comparisons_ + explored.comparisons() + kept.comparisons() > limits_.comparisons) {
        return stop(LinearizabilityResult::Limit::comparisons, number);
      }
    }
    if (is_watching_) {
      for (std::size_t i = 0; i < explored.size(); ++i) values_.insert(explored[i].value);
    }
    result_.configurations_most =
        std::max(result_.configurations_most, explored.size() + kept.size());
    if (kept.size() == 0) {
      result_.validity = Validity::invalid;
      if (!watched_ && !trail_) explain_failure_of(number);
      return false;
    }
    comparisons_ += explored.comparisons() + kept.comparisons();
    configurations_ = kept.take();
    open_ = then_open;
    std::erase(open_reads_, number);
    std::erase(open_changes_, number);
    free_slots_.push_back(slot);
    return true;
  }

  template <typename Then>
  void try_change(const Configuration& from, std::uint32_t number, Then then) {
    const RegisterOperation& operation = operations_[number];
    const std::size_t slot = slot_of_[number];
    const bool is_write = operation.kind == Kind::write;
    if (from.done.has(slot)) return;
    // To overwrite what nobody saw is to have written this at once, and that was tried.
    if (is_write ? from.nobody_saw_it : operation.expected != from.value) return;
    Configuration next = from;
    next.value = operation.written;
    next.nobody_saw_it = is_write;
    if (is_write) next.hidden = open_.writes.without(next.done);
    linearize(next, number);
    for (const auto read : open_reads_) {
      if (operations_[read].expected == next.value && !next.done.has(slot_of_[read])) {
        linearize(next, read);
        next.nobody_saw_it = false;
      }
    }
    then(next);
  }

  // The values that the register can have had while an operation was open that fits in nowhere.
  // What it had on any way there is tried, each as if the operation had been a read of that.
  std::vector<std::uint32_t> values_during(std::uint32_t number) const {
    Search again(operations_, limits_);
    again.watched_ = number;
    again.run();
    std::vector<RegisterOperation> instead(operations_.begin(), operations_.end());
    RegisterOperation& failed = instead[number];
    if (failed.kind == Kind::read) again.values_.erase(failed.expected);
    failed.kind = Kind::read;
    LinearizabilityLimits share = limits_;
    share.comparisons /= std::max<std::size_t>(again.values_.size(), 1);
    std::vector<std::uint32_t> possible;
    for (const std::uint32_t value : again.values_) {
      failed.expected = value;
      Search search(instead, share);
      search.watched_ = number;
      if (search.run().validity != Validity::invalid) possible.push_back(value);
    }
    return possible;
  }

  void explain_failure_of(std::uint32_t number) {
    if (shared_slot_) {
      result_.counterexample = {.operation = number, .possible = {}, .prefixes = {}};
      return;
    }
    Counterexample found{.operation = number, .possible = values_during(number), .prefixes = {}};
    for (const auto& configuration : configurations_) {
      if (found.prefixes.size() == Counterexample::prefixes_max) break;
      LinearizedPrefix prefix{.value = configuration.value, .last = {}, .open = {}};
      const std::uint32_t count = configuration.last_count;
      const auto size = static_cast<std::uint32_t>(configuration.last.size());
      for (std::uint32_t i = count > size ? count - size : 0; i < count; ++i) {
        prefix.last.push_back(configuration.last[i % size]);
      }
      add_open(configuration, open_reads_, prefix.open);
      add_open(configuration, open_changes_, prefix.open);
      for (const auto& equal : open_for_ever_) add_open(configuration, equal, prefix.open);
      std::sort(prefix.open.begin(), prefix.open.end());
      found.prefixes.push_back(std::move(prefix));
    }
    result_.counterexample = std::move(found);
  }

  void add_open(const Configuration& configuration, const std::vector<std::uint32_t>& numbers,
                std::vector<std::size_t>& open) const {
    for (const auto number : numbers) {
      if (!configuration.done.has(slot_of_[number])) open.push_back(number);
    }
  }

  std::span<const RegisterOperation> operations_;
  LinearizabilityLimits limits_;
  std::vector<Configuration> configurations_;
  std::vector<std::size_t> slot_of_;
  std::vector<std::size_t> free_slots_;
  std::uint64_t comparisons_ = 0;
  OpenSlots open_;
  std::vector<std::uint32_t> open_reads_;
  std::vector<std::uint32_t> open_changes_;  // that complete
  std::vector<std::vector<std::uint32_t>> open_for_ever_;
  LinearizabilityResult result_;
  // Of a second look, which ends with this operation.
  std::optional<std::uint32_t> watched_;
  bool is_watching_ = false;
  std::set<std::uint32_t> values_;
  std::optional<RegisterTrail> trail_;
  // Of the relaxed search: the slot of all operations with an unknown outcome. It is never done.
  std::optional<std::size_t> shared_slot_;
};

// How the operations that completed before `number` can have happened. Nothing if the depth-first
// search finds no such order.
std::optional<LinearizedPrefix> prefix_before(std::span<const RegisterOperation> operations,
                                              std::size_t number, std::uint64_t work_max) {
  const std::size_t end = operations[number].completed;
  std::vector<RegisterOperation> earlier(operations.begin(), operations.end());
  for (RegisterOperation& operation : earlier) {
    if (operation.completed < end) continue;
    // The search ignores a read that never completes.
    if (operation.completed == end || operation.invoked > end) operation.kind = Kind::read;
    operation.completed = RegisterOperation::never;
  }
  std::vector<std::size_t> order;
  if (search_depth_first(earlier, work_max, &order).validity != Validity::valid)
    return std::nullopt;
  LinearizedPrefix prefix;
  std::vector<bool> is_done(operations.size());
  for (std::size_t i = 0; i < order.size(); ++i) {
    is_done[order[i]] = true;
    if (operations[order[i]].kind != Kind::read) prefix.value = operations[order[i]].written;
    if (order.size() - i <= Counterexample::last_max) prefix.last.push_back(order[i]);
  }
  for (std::size_t i = 0; i < operations.size(); ++i) {
    if (!is_done[i] && operations[i].invoked < end) prefix.open.push_back(i);
  }
  return prefix;
}

// The counterexample of the relaxed search, narrowed by depth-first searches. It has a prefix only
// if its operation is known to be the first that fits no order.
std::optional<Counterexample> relaxed_counterexample(std::span<const RegisterOperation> operations,
                                                     const LinearizabilityLimits& limits) {
  auto found = Search::refute_relaxed(operations, limits);
  if (!found) return std::nullopt;
  auto prefix = prefix_before(operations, found->operation, limits.depth_first_work);
  if (!prefix) return found;
  found->prefixes.push_back(std::move(*prefix));
  const std::uint64_t share =
      limits.depth_first_work / std::max<std::size_t>(found->possible.size(), 1);
  std::erase_if(found->possible, [&, number = found->operation](std::uint32_t value) {
    return search_depth_first(history_with_read(operations, number, value), share).validity ==
           Validity::invalid;
  });
  return found;
}

// Most histories need only a small part of the limit.
LinearizabilityLimits limits_of_first_try(LinearizabilityLimits limits) {
  limits.comparisons = std::min<std::uint64_t>(limits.comparisons, 5'000'000);
  return limits;
}

}  // namespace

LinearizabilityResult check_register(std::span<const RegisterOperation> operations,
                                     const LinearizabilityLimits& limits) {
  LinearizabilityResult result = Search(operations, limits_of_first_try(limits)).run();
  if (result.validity == Validity::valid) return result;
  // The explanation of a failure runs further searches, which deserve the full limit.
  if (result.validity == Validity::invalid) return Search(operations, limits).run();

  LinearizabilityResult depth_first = search_depth_first(operations, limits.depth_first_work);
  depth_first.is_depth_first = true;
  depth_first.configurations_most = result.configurations_most;
  if (depth_first.validity == Validity::valid) return depth_first;
  const auto relaxed = depth_first.validity == Validity::unknown
                           ? relaxed_counterexample(operations, limits)
                           : std::nullopt;
  // The breadth-first search explains a failure better.
  const bool is_explained = relaxed && !relaxed->prefixes.empty();
  if (result.limit == LinearizabilityResult::Limit::comparisons && !is_explained) {
    result = Search(operations, limits).run();
  }
  if (result.validity == Validity::unknown && relaxed) {
    return {.validity = Validity::invalid,
            .configurations_most = result.configurations_most,
            .counterexample = relaxed};
  }
  const bool only_depth_first_knows =
      result.validity == Validity::unknown && depth_first.validity == Validity::invalid;
  return only_depth_first_knows ? depth_first : result;
}

std::vector<RegisterOperation> history_until(std::span<const RegisterOperation> operations,
                                             std::size_t end) {
  std::vector<RegisterOperation> history;
  for (RegisterOperation operation : operations) {
    if (operation.invoked > end) continue;
    if (operation.completed > end) {
      if (operation.kind == Kind::read) continue;
      operation.completed = RegisterOperation::never;
    }
    history.push_back(operation);
  }
  return history;
}

std::vector<RegisterOperation> history_with_read(std::span<const RegisterOperation> operations,
                                                 std::size_t number, std::uint32_t value) {
  const std::size_t end = operations[number].completed;
  std::vector<RegisterOperation> history = history_until(operations, end);
  RegisterOperation& read = *std::ranges::find(history, end, &RegisterOperation::completed);
  read.kind = Kind::read;
  read.expected = value;
  return history;
}

std::optional<std::vector<std::size_t>> find_linearization(
    std::span<const RegisterOperation> operations, const LinearizabilityLimits& limits) {
  if (auto order = Search(operations, limits_of_first_try(limits)).find_order()) return order;
  std::vector<std::size_t> order;
  const Validity validity =
      search_depth_first(operations, limits.depth_first_work, &order).validity;
  if (validity == Validity::valid) return order;
  if (validity == Validity::invalid) return std::nullopt;
  return Search(operations, limits).find_order();
}

}  // namespace bruit::workbench
