// Headline: the numbers that people look at first, and a challenge's limits for them.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "bruit/checkers/validity.h"
#include "bruit/workbench/judge/results.h"
#include "bruit/workbench/workloads/challenge.h"

namespace bruit::workbench {

struct Headline {
  Validity validity = Validity::unknown;
  std::uint64_t operations = 0;
  std::optional<float> server_messages_per_operation;
  std::optional<float> all_messages_per_operation;
  // nullopt if no value became stable.
  std::optional<std::chrono::milliseconds> median_stable_latency;
  std::optional<std::chrono::milliseconds> worst_stable_latency;
  std::size_t lost = 0;
};

Headline headline_of(const CheckerResults& checked, Validity validity);

// A figure beside its limit, as a statement that is true: "393 ms < 400 ms", "459 ms >= 400 ms";
// "-" for one that was not measured, and the figure alone without a limit.
std::string with_limit(std::optional<float> messages, std::optional<double> limit);
std::string with_limit(std::optional<std::chrono::milliseconds> latency,
                       std::optional<Duration> limit);

// What does not stay below its limit, a sentence each. What was not measured does not.
std::vector<std::string> missed_limits(const Headline& headline, const Limits& limits);

}  // namespace bruit::workbench
