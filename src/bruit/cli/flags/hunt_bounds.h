// The flags that bound `bruit hunt`, by time or by a count of tests.
#pragma once

#include <CLI/App.hpp>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "bruit/search/hunt.h"

namespace bruit::cli {

class HuntBounds {
 public:
  void add_to(CLI::App& app);

  // Only counts bound the search, so it must not depend on the speed of the machine.
  bool is_counted() const { return (tests_ || has_rounds_) && !time_; }
  // The search is that in an application, which by default finishes one round.
  void use_rounds() { has_rounds_ = true; }
  bool wants_shrinking() const;
  // The flags whose values bound the shrinking, given or not.
  std::string_view shrinking_flags() const;
  // The first line that `hunt` prints.
  std::string describe(std::uint64_t seed, bool has_server) const;
  // The limits for a hunt that begins now. The caller keeps `progress` up to date, and alive.
  workbench::HuntLimits limits(bool has_server, const workbench::HuntProgress& progress) const;

 private:
  // A phase ends at the first of its bounds.
  struct PhaseBound {
    std::optional<std::chrono::nanoseconds> time{};
    std::optional<std::uint64_t> tests_max{};
    std::uint64_t tests_min = 0;  // as for has_run_out()

    bool has_fixed_time() const { return time && tests_min == 0; }
    std::string describe() const;
  };

  PhaseBound search(bool has_server) const;
  PhaseBound shrinking(bool has_server) const;
  std::optional<std::chrono::nanoseconds> total_time(bool has_server) const;

  std::optional<std::chrono::nanoseconds> time_;
  std::optional<std::chrono::nanoseconds> shrinking_time_;
  std::optional<std::uint64_t> tests_;
  std::optional<std::uint64_t> shrinking_tests_;
  bool has_rounds_ = false;
};

}  // namespace bruit::cli
