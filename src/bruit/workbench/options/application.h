// Application: the services and the commands that an application file names, and the hosts on which
// a test runs them. docs/workbench/applications.md describes the file.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/workbench/options/date.h"
#include "bruit/workbench/options/options.h"

namespace bruit::workbench {

// A host of the virtual network, and the shell command that keeps running on it.
struct ServiceHost {
  std::string name;
  std::string service;    // Replicas share it.
  std::string command{};  // empty for the host of the steps
  bool restarts = false;  // Otherwise an exit of the command ends the test.
};

// The host on which the steps run. It comes first, because the only client talks to node 0.
inline constexpr std::uint32_t step_host = 0;
inline constexpr std::string_view step_host_name = "test";
inline constexpr std::uint32_t service_hosts_max = 50;

// Each start costs CPU time, so a service that keeps failing waits longer, as under Docker. The
// longest wait is below that before the second attempt of the check.
inline constexpr std::chrono::seconds service_restart_delay{1};
inline constexpr std::chrono::seconds service_restart_delay_max{8};

enum class Step : std::uint8_t { setup, load, check };
std::string_view to_string(Step step);

struct Application {
  struct Command {
    std::string text{};  // Only that of `setup` can be empty.
    // The limit of one run of the load or the check, and of all attempts of `setup` together.
    Duration timeout{};
  };

  std::string file{};       // as the user named it
  std::string directory{};  // in which all commands run; absolute
  Command setup{.timeout = std::chrono::seconds(60)};
  Command load{.timeout = std::chrono::seconds(120)};
  Command check{.timeout = std::chrono::seconds(60)};
  std::vector<ServiceHost> hosts{};        // `step_host`, and then those of the services
  std::vector<std::string> environment{};  // NAME=value
  std::optional<Date> date{};

  const Command& command_of(Step step) const;
  std::vector<std::string> host_names() const;
};

inline constexpr Duration application_timeout_max = std::chrono::hours(24);
// The limit of the times in a schedule.
inline constexpr Duration application_time_max = std::chrono::hours(24 * 7);

// Packets of an application take this long, unless --latency is given. A fault can then fall
// between the sending of a packet and its arrival.
inline constexpr Duration application_latency = std::chrono::milliseconds(1);

// The hosts of a test, by node. --server is one service whose replicas do not restart. Returns none
// for a test that has only node programs.
std::vector<ServiceHost> service_hosts_of(const TestOptions& options);

}  // namespace bruit::workbench
