// ControlRuns: runs variants of an application's test only as far as its verdict needs them. They
// leave no files.
#pragma once

#include <atomic>
#include <filesystem>
#include <functional>
#include <optional>
#include <utility>

#include "bruit/workbench/record/application_records.h"
#include "bruit/workbench/record/test_record.h"
#include "bruit/workbench/runs/sandboxed_run.h"

namespace bruit::workbench {

struct ControlResult {
  ApplicationRecord record{};
  Observations seen{};  // Only its packets, its segments and its disks are set.

  bool has_load_passed() const { return record.load && record.load->has_passed; }
};

class ControlRuns {
 public:
  // Tells whether a run may end before its next step, which is due at that time.
  using IsOver = std::function<bool(const SandboxHost&, Time due)>;

  // The arguments are those of run_sandboxes(), and the references outlive the object. Each run
  // creates `folder`, and removes it again.
  ControlRuns(const Program& program, std::filesystem::path folder,
              const std::function<void(const Progress&)>& on_progress,
              const std::atomic<bool>* stop)
      : program_(program), folder_(std::move(folder)), on_progress_(on_progress), stop_(stop) {}

  ControlResult run(TestOptions options, const IsOver& is_over) const;
  // The test with these faults instead of its own, up to the end of its load.
  ControlResult run_load(TestOptions options, Scenario scenario) const;
  // If this is true, the latest result may be incomplete.
  bool is_interrupted() const { return stop_ != nullptr && *stop_; }

 private:
  const Program& program_;
  std::filesystem::path folder_;
  const std::function<void(const Progress&)>& on_progress_;
  const std::atomic<bool>* stop_;
};

}  // namespace bruit::workbench
