// The flags of `bruit test` that change its verdict. `bruit hunt` sets them for its tests.
#pragma once

#include <CLI/App.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "bruit/workbench/options/test_options.h"

namespace bruit::cli {

class VerdictFlags {
 public:
  void add_to(CLI::App& app);
  // Call it once the options have their nodes, their clients and their kind of time. Throws
  // CLI::ValidationError if a flag does not suit them.
  void apply_to(workbench::TestOptions& test) const;

 private:
  bool allows_failures_ = false;
  bool requires_proof_ = false;
  std::vector<std::string> fails_on_;
  std::optional<double> recovery_seconds_;
  std::uint32_t serving_nodes_ = 1;
  std::optional<double> read_seconds_;
  std::uint32_t reading_nodes_ = 1;
  std::optional<std::uint64_t> event_limit_;
};

}  // namespace bruit::cli
