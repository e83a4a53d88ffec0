// LoadLog: notes what clients asked during the load, as a list that makes them ask it again.
#pragma once

#include <utility>
#include <vector>

#include "bruit/checkers/history/cluster.h"
#include "bruit/workbench/trace/event_log.h"

namespace bruit::workbench {

class LoadLog final : public EventLog {
 public:
  // `load` outlives the object.
  explicit LoadLog(const LoadOptions& load) : load_(load) {}

  void on_start(const ElementTable& elements) override { elements_ = &elements; }
  void on_operation(const Op& op, Time /*now*/) override {
    if (op.type != OpType::invoke || op.time >= load_.time_limit) return;
    operations_.push_back({.at = op.time,
                           .client = cluster_of(load_).worker_of(op.process),
                           .what = invocation_of(op, *elements_, load_.workload)});
  }

  // For Scenario::operations. The last reads are not among them: every run makes its own.
  std::vector<TimedOperation> take() { return std::move(operations_); }

 private:
  const LoadOptions& load_;
  const ElementTable* elements_ = nullptr;
  std::vector<TimedOperation> operations_;
};

// The same of the history of a run with this load.
inline std::vector<TimedOperation> load_of(const History& history, const LoadOptions& load) {
  LoadLog log(load);
  log.on_start(history.elements);
  for (const Op& op : history.ops) log.on_operation(op, {});
  return log.take();
}

}  // namespace bruit::workbench
