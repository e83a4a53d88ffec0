// TestRecord: all that a search or a report may ask about one test. Times count from the start of
// the load.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "bruit/basics/file_hashes.h"
#include "bruit/workbench/faults/message_fates.h"
#include "bruit/workbench/faults/scenario.h"
#include "bruit/workbench/network/link_effects.h"
#include "bruit/workbench/record/application_records.h"
#include "bruit/workbench/record/disk_records.h"
#include "bruit/workbench/record/log_quote.h"
#include "bruit/workbench/record/packet_records.h"
#include "bruit/workbench/record/verdict.h"

namespace bruit::workbench {

// A change that succeeded.
struct Success {
  std::uint32_t node = 0;  // that was asked
  Duration completed{};
  Duration invoked{};
};

// What the history shows.
struct ClientObservations {
  struct Timeouts {
    std::uint64_t count = 0;
    std::string last_operation{};  // "read"
    Duration last_invoked{};
  };

  std::vector<Success> successes{};    // in the order of their completion
  std::uint32_t reading_nodes = 0;     // how many nodes answered a read
  std::vector<TimedOperation> load{};  // if the test is invalid, and its operations were drawn
  Timeouts timeouts{};                 // if it is invalid
};

struct FileUses {
  FileHashes project{};  // the inputs below the application's directory, if the test had no fault
  bool are_private = false;                  // The services had private files.
  std::vector<std::string> warm_programs{};  // the hosts that have played a tape
};

struct ApplicationObservations {
  Duration setup_length{};
  Duration load_length{};
  // Since the run began: when the last attempt of a failed check began, or else when the run ended.
  Duration judged_at{};
  std::vector<LinkRate> rates{};
  std::map<std::string, bool> never_held{};  // by assertion: it should have held, and never did
  FileUses files{};
  LineKinds log_lines{};  // of a test without faults
};

struct Observations {
  std::uint64_t completed_operations = 0;
  MessageFates fates{};  // what nodes sent, and which faults it met
  LinkEffects link_effects{};
  Duration waited_for_timers{};         // in real time, with --skip-waiting
  std::vector<PacketRecord> packets{};  // in the order of their arrival or loss
  bool has_omitted_packets = false;     // beyond `recorded_packets_max`
  SegmentObservations segments{};
  ClientObservations clients{};
  DiskObservations disks{};
  ApplicationObservations application{};

  // Nodes counted on time, so the same test may end otherwise. A program also waits a little for a
  // timer of its own now and then while it starts.
  bool has_timers() const { return waited_for_timers > std::chrono::milliseconds(200); }
};

// Of a test in virtual time.
struct Repeatability {
  bool is_repeatable = false;
  std::string obstacle{};  // why it is not
  std::string trace_hash{};
  // The files that the nodes read and changed, and that other tests therefore see.
  std::vector<std::string> shared_files{};
  Duration waited_in_real_time{};  // for something outside the test
  std::string why_real_time{};     // if virtual time could not run a node
};

struct TestRecord {
  Verdict verdict{};
  Observations seen{};
  Repeatability repeatability{};
};

}  // namespace bruit::workbench
