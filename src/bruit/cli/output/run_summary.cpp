#include "bruit/cli/output/run_summary.h"

#include <fmt/format.h>

#include <cstdint>
#include <string_view>

namespace bruit::cli {
namespace {

using workbench::Edn;
using workbench::with_limit;

// A count in the results; 0 if it is not there.
template <typename... Names>
std::int64_t count_at(const Edn& results, Names... names) {
  const Edn* const found = results.at(names...);
  const auto* number = found == nullptr ? nullptr : found->get_if<std::int64_t>();
  return number == nullptr ? 0 : *number;
}

}  // namespace

std::string summary(const workbench::TestRun& run) {
  const workbench::Headline& headline = run.headline;
  std::string text;
  const auto line = [&](std::string_view name, const std::string& value) {
    text += fmt::format("{:<32}{}\n", name, value);
  };
  line("verdict", run.verdict.line());
  line("operations", fmt::format("{}: {} ok, {} failed, {} unknown", headline.operations,
                                 count_at(run.results, "stats", "ok-count"),
                                 count_at(run.results, "stats", "fail-count"),
                                 count_at(run.results, "stats", "info-count")));
  if (run.results.at("sockets") != nullptr) {
    line("sockets", fmt::format("{} connections, {} packets, {} bytes",
                                count_at(run.results, "sockets", "connections"),
                                count_at(run.results, "sockets", "packets"),
                                count_at(run.results, "sockets", "bytes")));
  } else {
    line("messages/op, between nodes", with_limit(headline.server_messages_per_operation, {}));
    line("messages/op, all", with_limit(headline.all_messages_per_operation, {}));
  }
  if (run.results.at("workload", "stable-count") == nullptr) return text;
  line("stable latency, median", with_limit(headline.median_stable_latency, {}));
  line("stable latency, maximum", with_limit(headline.worst_stable_latency, {}));
  if (run.early_end) {  // what is missing may have been under way
    line("values", fmt::format("{}: {} had reached every node when the test ended early",
                               count_at(run.results, "workload", "attempt-count"),
                               count_at(run.results, "workload", "stable-count")));
    return text;
  }
  line("values", fmt::format("{}: {} stable, {} lost, {} never read",
                             count_at(run.results, "workload", "attempt-count"),
                             count_at(run.results, "workload", "stable-count"),
                             count_at(run.results, "workload", "lost-count"),
                             count_at(run.results, "workload", "never-read-count")));
  return text;
}

}  // namespace bruit::cli
