#include "bruit/report/register_picture.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/checkers/history/edn_items.h"
#include "bruit/checkers/history/history_io.h"

namespace bruit::workbench::report {
namespace {

class RegisterPainter {
 public:
  RegisterPainter(const KeyResult& key, const History& history)
      : key_(key),
        history_(history),
        counterexample_(key.result.counterexample.value()),
        culprit_(key.operations[counterexample_.operation]) {}

  RegisterPicture run() {
    choose_window();
    add_orders();
    choose_operations(operations_of_key());
    std::unordered_map<std::size_t, std::size_t> places;  // by invocation
    for (const Shown& operation : picture_.operations)
      places.emplace(operation.invoked, places.size());
    picture_.culprit = places.at(culprit_.invoked);
    for (RegisterPicture::Order& order : picture_.orders) {
      for (RegisterPicture::Step& step : order.steps) step.operation = places.at(step.operation);
    }
    return std::move(picture_);
  }

 private:
  using Shown = RegisterPicture::Operation;
  using Kind = RegisterOperation::Kind;
  static constexpr std::size_t never = RegisterOperation::never;

  // The window has so many operations before the culprit, or up to `lead_max` to reach a write.
  static constexpr std::size_t lead_min = 4;
  static constexpr std::size_t lead_max = 10;
  // Of the operations that completed before the culprit, which may have been open for long.
  static constexpr std::size_t completed_max = 60;
  static constexpr std::size_t unchecked_max = 100;

  void choose_window() {
    std::vector<const RegisterOperation*> earlier;  // the latest first
    std::size_t next_invocation = never;
    picture_.to = culprit_.completed;
    for (const RegisterOperation& operation : key_.operations) {
      if (operation.completed < culprit_.completed) earlier.push_back(&operation);
      // One later operation shows that the history goes on.
      if (operation.invoked > culprit_.completed && operation.invoked < next_invocation) {
        next_invocation = operation.invoked;
        picture_.to = operation.invoked;
      }
    }
    std::ranges::sort(earlier, std::greater(), &RegisterOperation::completed);
    picture_.from = culprit_.invoked;
    std::size_t lead = 0;
    bool has_write = false;
    for (const RegisterOperation* operation : earlier) {
      if (lead >= (has_write ? lead_min : lead_max)) break;
      if (operation->completed > culprit_.invoked) continue;
      ++lead;
      has_write = has_write || operation->kind != Kind::read;
      picture_.from = std::min(picture_.from, operation->completed - 1);
    }
    // The window begins with an invocation where that costs little room.
    std::size_t extended = picture_.from;
    const std::size_t outside = static_cast<std::size_t>(std::ranges::count_if(
        earlier, [&](const auto* operation) { return operation->completed >= picture_.from; }));
    const std::size_t floor = outside < earlier.size() ? earlier[outside]->completed + 1 : 0;
    for (const RegisterOperation& operation : key_.operations) {
      const bool is_inside = operation.completed >= picture_.from && operation.completed != never;
      if (is_inside && operation.invoked >= floor) extended = std::min(extended, operation.invoked);
    }
    picture_.from = extended;
    if (earlier.size() > completed_max) {
      picture_.from = std::max(picture_.from, earlier[completed_max]->completed + 1);
    }
  }

  // Of many possible states, those that appeared last in the history are the closest to the
  // culprit.
  void add_orders() {
    for (const KeyResult::Order& order : key_.orders) {
      if (picture_.orders.size() < RegisterPicture::orders_max) add_order_of_model(order);
    }
    if (key_.is_of_model()) return;
    constexpr std::size_t failures_max = 2;
    std::size_t failures = 0;
    const std::vector<std::uint32_t>& states = counterexample_.possible;
    for (auto state = states.rbegin(); state != states.rend(); ++state) {
      if (!add_order(*state)) ++failures;
      if (picture_.orders.size() == RegisterPicture::orders_max || failures == failures_max) break;
    }
    // The shortest order needs the fewest operations with an unknown outcome.
    std::ranges::sort(picture_.orders, {}, [](const RegisterPicture::Order& order) {
      return std::pair(order.steps_before + order.steps.size(), order.found);
    });
  }

  // Returns false if the search gave up.
  bool add_order(std::uint32_t found) {
    const std::vector<RegisterOperation> operations =
        history_with_read(key_.operations, counterexample_.operation, found);
    constexpr std::uint64_t comparisons_max = 200'000'000;
    const auto positions = find_linearization(operations, {.comparisons = comparisons_max});
    if (!positions) return false;
    KeyResult::Order order{.found = found};
    std::uint32_t state = 0;
    for (const std::size_t position : *positions) {
      if (operations[position].kind != Kind::read) state = operations[position].written;
      order.steps.push_back({position, state});
    }
    place_steps(order, operations);
    return true;
  }

  void add_order_of_model(KeyResult::Order order) {
    order.steps.push_back({counterexample_.operation, order.found});
    place_steps(order, key_.operations);
  }

  // A step names its operation by the invocation, until the operations are chosen.
  void place_steps(const KeyResult::Order& order, std::span<const RegisterOperation> operations) {
    // A step comes before the completions of its operation and of all later ones in the order.
    std::vector<std::size_t> latest(order.steps.size());
    std::size_t deadline = culprit_.completed;
    for (std::size_t i = order.steps.size(); i-- > 0;) {
      deadline = std::min(deadline, operations[order.steps[i].operation].completed);
      latest[i] = deadline - 1;
    }
    RegisterPicture::Order& result = picture_.orders.emplace_back();
    result = {.found = order.found, .initial = order.initial, .steps_before = order.steps_before};
    std::size_t earliest = picture_.from;
    for (std::size_t i = 0; i < order.steps.size(); ++i) {
      const auto [position, state] = order.steps[i];
      const RegisterOperation& operation = operations[position];
      earliest = std::max(earliest, operation.invoked);
      if (latest[i] < picture_.from) {
        result.initial = state;
        ++result.steps_before;
        continue;
      }
      result.steps.push_back({operation.invoked, earliest + (latest[i] - earliest) / 2, state});
      ordered_.insert(operation.invoked);
    }
  }

  bool is_of_key(const Op& op) const {
    const Edn* const field = op.more.at("key");
    if (key_.key.is_nil() || (field != nullptr && *field == key_.key)) return true;
    const Edn value = value_edn(op, history_.elements);
    const auto* const pair = items_of(value);
    return pair != nullptr && pair->size() == 2 && pair->front() == key_.key;
  }

  // All operations on the key, also those that the checker ignores, which have no labels yet.
  std::vector<Shown> operations_of_key() const {
    std::unordered_map<std::size_t, const RegisterOperation*> checked;  // by invocation
    for (const RegisterOperation& operation : key_.operations)
      checked[operation.invoked] = &operation;
    std::vector<Shown> operations;
    std::unordered_map<std::int64_t, std::size_t> open;  // by process
    for (std::size_t i = 0; i < history_.ops.size(); ++i) {
      const Op& op = history_.ops[i];
      if (op.process.is_nemesis()) continue;
      if (op.type != OpType::invoke) {
        if (const auto call = open.extract(op.process.id)) operations[call.mapped()].completed = i;
      } else if (const auto found = checked.find(i); found != checked.end()) {
        const RegisterOperation& operation = *found->second;
        open[op.process.id] = operations.size();
        operations.push_back({.invoked = i,
                              .label = label_of(operation),
                              .is_checked = true,
                              .writes_expected = !key_.is_of_model() &&
                                                 operation.kind != Kind::read &&
                                                 operation.written == culprit_.expected});
      } else if (is_of_key(op)) {
        open[op.process.id] = operations.size();
        operations.push_back({.invoked = i});
      }
    }
    return operations;
  }

  // The invocation of the latest operation that may have written the expected state in time.
  std::size_t source_among(std::span<const Shown> operations) {
    std::size_t source = never;
    for (const Shown& operation : operations) {
      if (!operation.is_checked || !operation.writes_expected) continue;
      if (operation.invoked > culprit_.completed) {
        picture_.is_expected_written_later = true;
      } else if (operation.invoked != culprit_.invoked) {
        source = operation.invoked;
      }
    }
    return source;
  }

  void choose_operations(std::vector<Shown> operations) {
    const std::size_t source = source_among(operations);
    std::size_t unchecked = 0;
    for (auto operation = operations.rbegin(); operation != operations.rend(); ++operation) {
      if (operation->invoked > picture_.to) continue;
      const bool is_inside = operation->completed.value_or(operation->invoked) >= picture_.from;
      const bool is_failed_write = key_.failed_write && operation->completed == key_.failed_write;
      if (is_failed_write) operation->writes_expected = true;
      const bool is_needed =
          is_failed_write || operation->invoked == source || ordered_.contains(operation->invoked);
      if (is_needed || (is_inside && (operation->is_checked || ++unchecked <= unchecked_max))) {
        if (!operation->is_checked) operation->label = label_of(*operation);
        picture_.operations.push_back(std::move(*operation));
      } else if (operation->is_checked && outcome_of(*operation) == OpType::info) {
        ++picture_.indeterminate_omitted;
      }
    }
    std::ranges::reverse(picture_.operations);
  }

  OpType outcome_of(const Shown& operation) const {
    return operation.completed ? history_.ops[*operation.completed].type : OpType::info;
  }

  std::string label_of(const RegisterOperation& operation) const {
    if (key_.is_of_model())
      return key_.labels[static_cast<std::size_t>(&operation - key_.operations.data())];
    const std::string& f = history_.ops[operation.invoked].f;
    const auto text = [&](std::uint32_t number) { return excerpt(to_string(key_.values[number])); };
    if (operation.kind == Kind::read) return fmt::format("{} {}", f, text(operation.expected));
    if (operation.kind == Kind::write) return fmt::format("{} {}", f, text(operation.written));
    if (f != "cas") return f;
    return fmt::format("cas {} → {}", text(operation.expected), text(operation.written));
  }

  std::string label_of(const Shown& operation) const {
    const Op& invocation = history_.ops[operation.invoked];
    const std::string& f = invocation.f;
    const bool has_result = f == "read" && outcome_of(operation) == OpType::ok;
    if (f == "acquire" || f == "release" || (f == "read" && !has_result)) return f;
    const Op& entry = has_result ? history_.ops[operation.completed.value()] : invocation;
    // The checker takes the key from the invocation alone.
    Edn value = value_edn(entry, history_.elements);
    if (const auto* pair = items_of(value);
        !key_.key.is_nil() && pair != nullptr && pair->size() == 2) {
      value = Edn(pair->back());
    }
    if (const auto* swap = items_of(value); f == "cas" && swap != nullptr && swap->size() == 2) {
      return fmt::format("cas {} → {}", excerpt(to_string(swap->front())),
                         excerpt(to_string(swap->back())));
    }
    return fmt::format("{} {}", excerpt(f), excerpt(to_string(value)));
  }

  const KeyResult& key_;
  const History& history_;
  const Counterexample& counterexample_;
  const RegisterOperation& culprit_;
  std::unordered_set<std::size_t> ordered_;  // invocations of the operations that have a step
  RegisterPicture picture_;
};

}  // namespace

RegisterPicture picture_of(const KeyResult& key, const History& history) {
  return RegisterPainter(key, history).run();
}

}  // namespace bruit::workbench::report
