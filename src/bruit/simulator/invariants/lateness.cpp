#include "bruit/simulator/invariants/lateness.h"

#include <algorithm>
#include <variant>

namespace bruit::workbench {

// A member that starts or is reverted delivers values before on_fault() reports the cause.
void LatenessCheck::on_member(const MemberEvent& event, Time now) {
  if (const auto* started = std::get_if<member_event::Started>(&event)) {
    smallest_log_ = std::min(smallest_log_, started->retention.bytes_max);
    disturbed_at_ = now;
  } else if (std::holds_alternative<member_event::Reverted>(event)) {
    disturbed_at_ = now;
  } else if (const auto* submitted = std::get_if<member_event::Submitted>(&event)) {
    follow_burst(submitted->bytes + core::Retention::entry_overhead, now);
  } else if (const auto* acknowledged = std::get_if<member_event::Acknowledged>(&event)) {
    const ElementId value = acknowledged->value;
    if (value >= acknowledgements_.size()) acknowledgements_.resize(value + 1);
    acknowledgements_[value] = {.at = now, .paused = paused_until(now)};
  }
}

void LatenessCheck::follow_burst(std::size_t bytes, Time now) {
  burst_.push_back({now, bytes});
  burst_bytes_ += bytes;
  for (; burst_.front().at < now - limit_; burst_.pop_front()) burst_bytes_ -= burst_.front().bytes;
  if (burst_bytes_ > smallest_log_) disturbed_at_ = now;
}

void LatenessCheck::on_fault(const Fault& fault, Time now) {
  faults_.apply(fault, now);
  if (!std::holds_alternative<Pause>(fault) && !std::holds_alternative<Resume>(fault)) {
    disturbed_at_ = now;
  }
  follow_faults(now);
}

void LatenessCheck::on_stall_over(Time now) {
  faults_.end_stall(now);
  follow_faults(now);
}

void LatenessCheck::on_faults_over(Time now) {
  faults_.end_all();
  follow_faults(now);
}

// A member whose disk was wiped can store nothing until it restarts.
void LatenessCheck::follow_faults(Time now) {
  if (faults_.is_faulty() || std::ranges::any_of(faults_.nodes(), &FaultState::Node::wiped)) {
    faulty_since_ = faulty_since_.value_or(now);
  } else if (faulty_since_) {
    if (now - *faulty_since_ > short_pause_max) disturbed_at_ = now;
    paused_ = paused_until(now);
    faulty_since_.reset();
  }
}

Duration LatenessCheck::paused_until(Time now) const {
  return paused_ + (now - faulty_since_.value_or(now));
}

std::optional<Duration> LatenessCheck::latency_of(ElementId value, Time now) const {
  if (value >= acknowledgements_.size() || now - faulty_since_.value_or(now) > short_pause_max) {
    return std::nullopt;
  }
  const std::optional<Acknowledgement>& acknowledged = acknowledgements_[value];
  if (!acknowledged || acknowledged->at - calm_after < disturbed_at_) return std::nullopt;
  return now - acknowledged->at - (paused_until(now) - acknowledged->paused);
}

}  // namespace bruit::workbench
