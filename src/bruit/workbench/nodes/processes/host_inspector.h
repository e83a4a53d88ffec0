// HostInspector: lets a user look at the hosts of a test in virtual time.
//
// Once the test has stopped, the engine dispatches no event, so no fault, step or timeout follows.
// A loop of this class runs only the services, the network and the user's command.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "bruit/workbench/nodes/processes/sandbox_host.h"

namespace bruit::workbench {

class HostInspector {
 public:
  // `host` outlives the object.
  explicit HostInspector(SandboxHost& host) : host_(host) {}

  // These serve a test that still runs. The first two are those of sandbox::Tracer.
  std::uint64_t crashes() const { return host_.tracer_.crashes(); }
  void halt_at_crashes(bool halts) { host_.tracer_.halt_at_crashes(halts); }
  bool has_failed_check() const { return host_.commands_ && host_.commands_->has_failed_attempt(); }

  // Freezes the steps, and cancels the faults that were armed ahead of their moment. `broken` is a
  // host that virtual time could not run. All later calls follow this one.
  void stop(Time now, std::optional<std::uint32_t> broken);
  Time now() const { return host_.now_; }

  // Both are empty for a host that is down.
  std::vector<sandbox::ProcessEntry> processes(std::uint32_t index) const;
  void write_core(std::uint32_t index, pid_t real_id, int descriptor) const;

  // The rest needs an application.
  bool is_running(std::uint32_t index) const;
  // Restarts the services that have crashed or halted, and lets all services run for this time.
  void recover(Duration length);
  // Runs a shell command on a host, and returns its wait status. It returns nothing if the test was
  // interrupted. Throws std::runtime_error with a message for people.
  std::optional<int> run_guest(std::uint32_t index, const std::string& command,
                               sandbox::Guest guest);

  // It gets a clause about each service that ends, such as "api exited with status 1".
  std::function<void(const std::string&)> on_news;

 private:
  using Clock = std::chrono::steady_clock;
  // A pair of times from which virtual time follows real time.
  struct Anchor {
    Clock::time_point real;
    Time simulated;
  };

  void launch_stand_in(std::uint32_t index);
  void run_due_hosts();
  void run_service(std::uint32_t index);
  Time next_due() const;
  void pass_time(sandbox::Sandbox& sandbox);

  SandboxHost& host_;
  // The guest has this host's place for a health check, so the host is not supervised.
  std::optional<std::uint32_t> guest_host_;
  // The sandbox of that host, if it must not run. Its sockets stay open.
  std::unique_ptr<sandbox::Sandbox> frozen_;
  std::optional<Anchor> anchor_;
  Clock::time_point next_look_{};
};

}  // namespace bruit::workbench
