// StartOrder: which hosts of an application are ready, and so which others may have their first
// start. It runs nothing itself.
//
// A job is ready when it has succeeded, and a service when its health check has passed, or at its
// start if it has none. A host then stays ready, so a restart waits for nothing, as under Docker.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/workbench/options/application.h"

namespace bruit::workbench {

// Most services listen so long after their start, which saves their clients an attempt.
inline constexpr Duration usual_start_time = std::chrono::milliseconds(100);
inline constexpr Duration health_check_interval = std::chrono::seconds(1);
inline constexpr Duration health_check_timeout = std::chrono::seconds(30);  // Docker's default

class StartOrder {
 public:
  // `application` outlives the object.
  explicit StartOrder(const Application& application);

  // Time::max() while the host waits for another. `step_host` waits for all.
  core::Time earliest_start(std::uint32_t host) const { return hosts_[host].earliest_start; }
  bool is_ready(std::uint32_t host) const { return hosts_[host].ready_at != core::Time::max(); }
  // Whether a host needs only the start of this one.
  bool is_start_awaited(std::uint32_t host) const;
  // The hosts that are not ready, although they wait for no other.
  std::vector<std::uint32_t> obstacles() const;

  // The command of a host has started, has ended or is being stopped, or has succeeded as a job.
  void on_start(std::uint32_t host, core::Time now);
  void on_end(std::uint32_t host);
  void set_ready(std::uint32_t host, core::Time now);

  // When the host's next health check begins, or when its running one must be killed.
  core::Time next_health_action(std::uint32_t host) const { return hosts_[host].health_due; }
  bool is_checking(std::uint32_t host) const { return hosts_[host].is_checking; }
  void on_check_start(std::uint32_t host, core::Time now);
  void on_check_output(std::uint32_t host, std::string_view bytes);
  // `failure`, such as "exited with status 1", is not set if the check has passed.
  void on_check_end(std::uint32_t host, const std::optional<std::string>& failure, core::Time now);
  // Sentences that quote the health check of a host that is not ready, and its last result.
  std::string describe_health(std::uint32_t host) const;

 private:
  struct Readiness {
    core::Time started_at = core::Time::max();  // for the first time; never after `ready_at`
    core::Time ready_at = core::Time::max();
    core::Time earliest_start = core::Time::max();  // It follows from those times of the others.
    core::Time health_due = core::Time::max();
    bool is_checking = false;
    std::string check_output{};  // the end of that of the running check
    std::string last_failure{};  // how the last check has ended, and what it wrote
  };

  void update_starts();

  const Application& application_;
  std::vector<Readiness> hosts_;
};

}  // namespace bruit::workbench
