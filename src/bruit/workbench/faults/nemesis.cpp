#include "bruit/workbench/faults/nemesis.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <type_traits>
#include <utility>

#include "bruit/core/check.h"
#include "bruit/workbench/faults/fault_generator.h"
#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/faults/has_fault.h"
#include "bruit/workbench/faults/scenario_text.h"

namespace bruit::workbench {
namespace {

// It is carried out by the network, when it comes to that message.
std::optional<MessageFault> as_message_fault(const Fault& fault) {
  return std::visit(
      [](const auto& kind) -> std::optional<MessageFault> {
        if constexpr (std::is_constructible_v<MessageFault, decltype(kind)>) return kind;
        return std::nullopt;
      },
      fault);
}

}  // namespace

Nemesis::Nemesis(const TestOptions& options, FaultState& state, EventQueue& queue, Network& network,
                 History& history, NemesisTarget* target)
    : options_(options),
      state_(state),
      queue_(queue),
      network_(network),
      history_(history),
      target_(target),
      scenario_(options.faults.scenario != nullptr
                    ? options.faults.scenario
                    : std::make_shared<const Scenario>(generate_faults(options))) {
  for (const auto& [at, fault] : scenario_->faults) {
    if (const auto* message = message_of(fault)) network_.count_messages_like(*message);
    // Nodes may send before the load begins.
    const auto strikes = as_message_fault(fault);
    if (at == Duration::zero() && strikes) network_.strike(*strikes);
  }
}

Time Nemesis::begin_run(Time now) {
  run_began_ = now;
  const auto& faults = scenario_->faults;
  const auto end = std::ranges::partition_point(faults, &TimedFault::precedes_load);
  if (end == faults.begin()) return now;
  running_ = true;
  queue_.push(due_time(faults.front()), EventKind::nemesis);
  return due_time(*std::prev(end));
}

// A host must have received its `init` before a fault strikes it.
Time Nemesis::due_time(const TimedFault& timed) const {
  if (timed.precedes_load()) return run_began_ + std::max(timed.at - setup_origin, Duration(1));
  return started_ ? started_at_ + timed.at : Time::max();
}

void Nemesis::start(Time now) {
  started_at_ = now;
  started_ = true;
  if (scenario_->faults.empty()) return;
  running_ = true;
  apply_due(now);
}

void Nemesis::on_left(const Left& left, Time now) {
  departed_.push_back(left);
  queue_.push(now, EventKind::nemesis);
}

void Nemesis::stop_departed(Time now) {
  for (const Left& left : std::exchange(departed_, {})) {
    const FaultState::Node& node = state_.nodes()[left.node];
    if (!node.leaving) continue;  // it was killed at the same time
    apply(left, now);
    if (node.join_waits) apply(Join{left.node}, now);
  }
}

void Nemesis::on_exit_after_disk_error(std::uint32_t node, Time now) {
  exited_.push_back(node);
  queue_.push(now, EventKind::nemesis);
}

void Nemesis::cut_power_of_exited(Time now) {
  while (!exited_.empty()) {
    const std::uint32_t node = exited_.front();
    apply(Kill{.node = node, .cuts_power = true}, now);  // which takes it off the list
    state_.nodes()[node].disk.is_usual() ? apply(Restart{node}, now)
                                         : awaiting_disk_.push_back(node);
  }
}

void Nemesis::on_halt(std::uint32_t node, Time now) {
  halted_.push_back(node);
  queue_.push(now, EventKind::nemesis);
}

void Nemesis::request(const Fault& fault, Time now) {
  requested_.push_back(fault);
  queue_.push(now, EventKind::nemesis);
}

void Nemesis::apply_waiting_crash(std::uint32_t node, Time now) {
  if (auto crash = waiting_crashes_.extract(node)) apply(crash.mapped(), now);
}

void Nemesis::on_due(Time now) {
  for (const std::uint32_t node : std::exchange(halted_, {})) apply_waiting_crash(node, now);
  stop_departed(now);
  cut_power_of_exited(now);
  if (!running_) return;
  for (const Fault& fault : std::exchange(requested_, {})) apply(fault, now);
  end_stalls(now);
  if (is_next_due(now)) apply_due(now);
}

bool Nemesis::is_next_due(Time now) const {
  const auto& faults = scenario_->faults;
  return next_ < faults.size() && (next_ < early_ || due_time(faults[next_]) <= now);
}

bool Nemesis::end_outage(Time now) {
  const auto& faults = scenario_->faults;
  early_ = next_;
  while (running_ && started_ && early_ < faults.size() &&
         step_of(faults[early_].fault).role == FaultStep::Role::end) {
    ++early_;
  }
  if (early_ > next_) queue_.push(now, EventKind::nemesis);
  return early_ > next_;
}

void Nemesis::strike(const Fault& fault, Time now) {
  BRUIT_CHECK(started_ && message_of(fault) == nullptr);
  running_ = true;
  apply(fault, now);
}

void Nemesis::apply_due(Time now) {
  const auto& faults = scenario_->faults;
  for (; is_next_due(now); ++next_) {
    const auto& [at, fault] = faults[next_];
    const auto strikes = as_message_fault(fault);
    if (is_one_of<Kill, Restart>(fault)) apply_waiting_crash(node_of(fault).value(), now);
    if (const auto* kill = std::get_if<Kill>(&fault); kill != nullptr && kill->before_change > 0) {
      BRUIT_CHECK(target_ != nullptr);
      waiting_crashes_.emplace(kill->node, *kill);
      target_->halt_before_change(kill->node, kill->before_change);
    } else if (!strikes) {
      apply(fault, now);
    } else if (at > Duration::zero()) {
      network_.strike(*strikes);
    }
  }
  const Time next = next_ < faults.size() ? due_time(faults[next_]) : Time::max();
  if (next != Time::max()) queue_.push(next, EventKind::nemesis);
}

void Nemesis::end_stalls(Time now) {
  while (const auto over = state_.end_stall(now)) {
    network_.end_stall(now);
    if (target_ != nullptr) target_->on_stall_over(*over, now);
  }
}

void Nemesis::on_message_fault(const MessageFault& message_fault, Time now) {
  const Fault fault = std::visit([](const auto& kind) -> Fault { return kind; }, message_fault);
  state_.apply(fault, now);
  record_fault(fault, now);
  if (target_ != nullptr) target_->on_fault(fault, now);
}

void Nemesis::record_fault(const Fault& fault, Time now) {
  if (!options_.faults.are_in_history) return;
  record(now, "fault", Edn(to_text(fault, options_.load.nodes)));
}

void Nemesis::apply(const Fault& fault, Time now) {
  if (const auto* partition = std::get_if<StartPartition>(&fault)) {
    record(now, "start-partition", Edn::keyword(to_string(partition->shape)));
    carry_out(fault, now);
    record(now, "start-partition", to_edn(partition->grudge, options_.load.nodes));
  } else if (std::holds_alternative<StopPartition>(fault)) {
    record(now, "stop-partition", Nil{});
    carry_out(fault, now);
    record(now, "stop-partition", Edn::keyword("network-healed"));
  } else {
    record_fault(fault, now);
    carry_out(fault, now);
  }
  if (target_ != nullptr) target_->on_fault(fault, now);
  if (is_one_of<Kill, Restart>(fault)) {
    if (is_one_of<Kill>(fault)) std::erase(exited_, node_of(fault));
    std::erase(awaiting_disk_, node_of(fault));
  } else if (const auto* disk = std::get_if<SetDisk>(&fault)) {
    if (disk->state.is_usual() && std::erase(awaiting_disk_, disk->node) > 0) {
      apply(Restart{disk->node}, now);
    }
  }
}

void Nemesis::carry_out(const Fault& fault, Time now) {
  const bool happens = state_.apply(fault, now);
  BRUIT_CHECK(target_ != nullptr || !concerns_node(fault));
  if (const auto* stall = std::get_if<StallLinks>(&fault)) {
    queue_.push(now + stall->duration, EventKind::nemesis);
  } else if (const auto* release = std::get_if<ReleaseMessage>(&fault)) {
    network_.release(release->message, now);
  } else if (std::holds_alternative<SetLinkRate>(fault)) {
    network_.drain_unlimited_links(now);
  } else if (std::holds_alternative<SetCapacity>(fault)) {
    network_.reschedule_shared_queue(now);
  }
  if (target_ == nullptr) return;
  if (happens) {
    target_->carry_out(fault, now);
  } else if (is_power_cut(fault)) {
    target_->cut_power(std::get<Kill>(fault), now);
  }
}

void Nemesis::finish(Time now) {
  if (!std::exchange(running_, false)) return;
  // Maelstrom's last operation, whether or not a partition is in force.
  const bool has_partitions = options_.faults.scenario == nullptr
                                  ? options_.faults.has(FaultKind::partition)
                                  : state_.partition().has_value();
  if (has_partitions) apply(StopPartition{}, now);
  for (std::uint32_t index = 0; index < state_.nodes().size(); ++index) {
    apply_waiting_crash(index, now);
    const FaultState::Node& node = state_.nodes()[index];
    if (!node.disk.is_usual()) apply(SetDisk{index, {}}, now);
    if (node.leaving || node.has_left) apply(Join{index}, now);
    if (node.dead) apply(Restart{index}, now);
    if (node.frozen) apply(Resume{index}, now);
    if (node.clock_rate != 0) apply(SetClockRate{index, 0}, now);
  }
  state_.end_all();
  network_.end_faults(now);
  if (target_ != nullptr) target_->on_faults_over(now);
}

void Nemesis::record(Time now, std::string f, OpValue value) {
  if (!started_) return;  // The history begins with the load.
  history_.ops.push_back({.index = history_.ops.size(),
                          .time = now - started_at_,
                          .type = OpType::info,
                          .process = Process::nemesis(),
                          .f = std::move(f),
                          .value = std::move(value),
                          .error = {},
                          .final = false});
}

}  // namespace bruit::workbench
