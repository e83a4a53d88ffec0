#include "bruit/report/run_record.h"

#include <limits>

namespace bruit::workbench::report {

// Traces say how many clients there are.
std::optional<Cluster> cluster_of_run(const RunRecord& record) {
  const auto* concurrency = record.options.if_contains("concurrency");
  if (concurrency == nullptr || record.node_count() == 0) return std::nullopt;
  boost::system::error_code error;
  const auto workers = concurrency->to_number<std::int64_t>(error);
  if (error || workers < 1 || workers > std::numeric_limits<std::uint32_t>::max()) return {};
  return Cluster{.nodes = record.node_count(), .concurrency = static_cast<std::uint32_t>(workers)};
}

std::optional<std::uint32_t> node_of_process(const RunRecord& record, std::int64_t process) {
  const std::optional<Cluster> cluster = cluster_of_run(record);
  if (!cluster || process < 0) return std::nullopt;
  return cluster->node_of({process});
}

}  // namespace bruit::workbench::report
