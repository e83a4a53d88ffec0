// The workload of an application: one operation `load`, and some attempts of `check` in the end.
// The host of the steps runs their commands (nodes/applications/command_hosts.h).
#pragma once

#include <vector>

#include "bruit/workbench/workloads/workload_rules.h"

namespace bruit::workbench {

class StepRules final : public WorkloadRules {
 public:
  explicit StepRules(const TestOptions& options);

  Duration timeout() const override { return timeout_; }
  Turn next(Random& random, std::span<const std::uint32_t> free_workers) override;
  Operation listed(const Invocation& invocation) override;
  std::optional<FinalOperation> final_operation(std::uint32_t worker, std::uint32_t step,
                                                Duration elapsed, Random& random) override;
  bool go_on(std::uint32_t worker, Operation& operation, OpValue& value) override;
  std::variant<OpValue, BadReply> result(const Operation& operation,
                                         const boost::json::object& body) const override;

 private:
  Duration timeout_;
  std::vector<Duration> check_waits_;
  bool needs_passed_load_;  // The check does not run while this is set.
  bool has_check_passed_ = false;
};

// Makes `options` those of a test of their application, whose faults are in their scenario.
void settle_application_test(TestOptions& options);

}  // namespace bruit::workbench
