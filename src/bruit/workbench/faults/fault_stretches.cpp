#include "bruit/workbench/faults/fault_stretches.h"

#include <algorithm>

#include "bruit/workbench/faults/fault_kinds.h"

namespace bruit::workbench {
namespace {

// Of a fault that ends by itself.
std::optional<Duration> length_of(const Fault& fault) {
  if (const auto* stall = std::get_if<StallLinks>(&fault)) return stall->duration;
  if (const auto* doubled = std::get_if<DoubleMessage>(&fault)) return doubled->after;
  if (step_of(fault).role == FaultStep::Role::instant) return Duration::zero();
  return std::nullopt;
}

}  // namespace

void FaultStretches::on_fault(const Fault& fault, Time now, std::size_t label) {
  if (std::holds_alternative<StartPartition>(fault)) on_fault(StopPartition{}, now);
  const bool happens = state_.apply(fault, now);
  end(now);
  if (!happens) return;
  const auto length = length_of(fault);
  if (!length && !state_.is_in_force(fault)) return;  // it has ended others
  if (!length) open_.push_back(stretches_.size());
  stretches_.push_back({fault, label, now, length ? std::optional(now + *length) : std::nullopt});
}

void FaultStretches::on_faults_over(Time now) {
  state_.end_all();
  end(now);
  for (FaultStretch& stretch : stretches_) {
    if (stretch.to) stretch.to = std::min(*stretch.to, now);
  }
}

void FaultStretches::end(Time now) {
  std::erase_if(open_, [&](std::size_t index) {
    FaultStretch& stretch = stretches_[index];
    if (state_.is_in_force(stretch.fault)) return false;
    stretch.to = now;
    return true;
  });
}

}  // namespace bruit::workbench
