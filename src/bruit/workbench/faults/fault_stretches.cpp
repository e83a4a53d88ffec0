#include "bruit/workbench/faults/fault_stretches.h"

#include <algorithm>

#include "bruit/workbench/basics/match.h"

namespace bruit::workbench {
namespace {

// Of a fault that ends by itself.
std::optional<Duration> length_of(const Fault& fault) {
  using Length = std::optional<Duration>;
  return std::visit(Match{
                        [](const StallLinks& stall) { return Length(stall.duration); },
                        [](const LoseMessage&) { return Length(Duration::zero()); },
                        [](const DoubleMessage& doubled) { return Length(doubled.after); },
                        [](const Join&) { return Length(Duration::zero()); },
                        [](const RemoveMember&) { return Length(Duration::zero()); },
                        [](const MoveNode&) { return Length(Duration::zero()); },
                        [](const StepClock&) { return Length(Duration::zero()); },
                        [](const TakeSnapshot&) { return Length(Duration::zero()); },
                        [](const RestoreBackup&) { return Length(Duration::zero()); },
                        [](const RevertMemory&) { return Length(Duration::zero()); },
                        [](const CloneDisk&) { return Length(Duration::zero()); },
                        [](const auto&) { return Length(); },
                    },
                    fault);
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
