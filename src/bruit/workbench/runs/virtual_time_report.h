// What a run of programs in virtual time can promise: whether it is repeatable, and if not, why.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "bruit/checkers/history/edn.h"
#include "bruit/core/time.h"
#include "bruit/workbench/nodes/processes/sandbox_host.h"
#include "bruit/workbench/record/test_record.h"

namespace bruit::workbench {

struct VirtualTimeReport {
  core::Duration simulated{};
  core::Duration waited{};  // the part of it that passed in real time
  std::uint64_t trace_hash = 0;
  std::uint64_t environment_hash = 0;
  // Why the same command may give another history. Empty if the run is repeatable.
  std::vector<std::string> obstacles{};
  std::vector<std::string> remarks{};        // on incidents that leave it repeatable
  std::vector<std::string> shared_files{};   // that the nodes read and changed
  std::vector<std::string> foreign_files{};  // that the nodes read and another program changed
  std::vector<std::string> departures{};     // from Linux's behaviour, which are repeatable
  std::optional<TrafficTotals> traffic{};    // with sockets
  std::vector<std::string> server_words{};   // by node, as SandboxHost::server_words()
  bool was_repeated = false;                 // A second run was the same.
  std::vector<DiskEvent> disk_events{};
  std::optional<ApplicationRecord> application{};
  Observations seen{};  // of the sockets, the disks and the application

  // Adds one sentence for each kind of incident, which names the nodes.
  void add(std::span<const SandboxHost::NodeIncident> incidents,
           std::span<const std::string> node_names);

  // Joins the hash of the messages with that of the traffic.
  void set_trace_hash(std::uint64_t of_messages);

  void note_same_second_run();

  // One line, without a line break.
  std::string describe() const;
  // For the verdict.
  std::vector<std::string> notes() const;
  void add_to(EdnMap& results) const;
  Repeatability repeatability() const;
};

// Names files that outlive a test, and the remedy, in whole sentences.
std::string describe_shared_files(const std::vector<std::string>& paths,
                                  bool is_application = false);

// Of this process's variables, in their order.
std::uint64_t hash_of_environment();

}  // namespace bruit::workbench
