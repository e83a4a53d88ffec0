// StrategyJobs: the tests of a hunt in virtual time, with nodes in this process, strategies for the
// most part: thousands a second.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <filesystem>
#include <future>
#include <string>
#include <utility>
#include <vector>

#include "bruit/search/test_jobs.h"
#include "bruit/simulator/simulation.h"

namespace bruit::workbench {

class StrategyJobs final : public TestJobs {
 public:
  // The nodes are those of `nodes`; its test does not count. `flags` choose the same ones on a
  // command line. Tests that fail leave their files in `folder`, if it has a name. `width` threads.
  // Tests come back in the order in which they were started.
  StrategyJobs(SimulationOptions nodes, std::vector<std::string> flags,
               std::filesystem::path folder, std::size_t width)
      : nodes_(std::move(nodes)),
        flags_(std::move(flags)),
        folder_(std::move(folder)),
        width_(width) {}

  std::size_t width(HuntTime /*time*/) const override { return width_; }
  void start(const HuntCase& test, std::uint64_t ticket) override;
  std::optional<Done> wait(std::chrono::milliseconds timeout) override;
  void cancel() override { running_.clear(); }
  std::vector<std::string> command(const HuntCase& test, const std::filesystem::path& schedule,
                                   bool is_finding) const override;

  // The simulation that runs and judges `test`.
  SimulationOptions options_for(const HuntCase& test) const;

 private:
  Done run(const HuntCase& test, std::uint64_t ticket) const;

  SimulationOptions nodes_;
  std::vector<std::string> flags_;
  std::filesystem::path folder_;
  std::size_t width_;
  std::deque<std::future<Done>> running_;
};

}  // namespace bruit::workbench
