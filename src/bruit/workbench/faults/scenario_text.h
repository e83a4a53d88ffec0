// Scenarios as files: one line a fault or operation, to be read and edited by people.
//
//     scenario 10
//     # Comments and empty lines are passed over.
//     0s      partition majority n0,n1 drop n2,n3,n4; n2,n3,n4 drop n0,n1
//     8.25s   heal
//     9s      cut n0 -> n1,n2          # what n0 sends to n1 and n2 is lost
//     9s      cut n3 <-> n4
//     9s      cut n3 <-> lin-kv        # services, too, can be cut off
//     10s     mend n0 -> n1,n2
//     10s     latency uniform 100ms    # on all links; constant, uniform or exponential
//     10s     latency n0 <-> n1 constant 300ms
//     10s     loss 0.05                # probabilities
//     10s     duplicate 0.02
//     10s     reorder 0.1 by 50ms
//     11s     pause n2
//     12s     resume n2
//     12s     kill n2
//     12s     kill n2 keeping 3        # of what its journal was writing; or `all`
//     13s     restart n2
//     13s     clock n2 -200ppm
//     13s     disk n2 full             # its journal cannot be written
//     13s     disk n2 slow 300ms       # a sync takes so much longer
//     14s     disk n2 usual
//     14s     wipe n2                  # its journal is gone
//     14s     stall 300ms              # what would arrive on any link arrives at 14.3s
//     14s     stall n0 <-> n1,n2 1s    # the same for these links
//     0s      lose n0 -> n1 message 3  # the third that n0 sends to n1, from the start of the run
//     0s      double n0 -> n1 message 4           # a copy arrives right after it
//     0s      double n0 -> n1 message 5 after 2s  # or later
//     0s      hold n1 -> n0 message 1  # it does not arrive before it is released
//     5s      release n1 -> n0 message 1
//     15s     leave n2                 # version 2 adds these four; see scenario.h
//     16s     join n2
//     17s     remove n2 by n0
//     18s     move n2
//     19s     slow-link n0 <-> n1 2kB/s  # version 3 adds these; `unlimited` lifts the limit
//     19s     clock n2 step -24h
//     19s     suspend n2               # until `resume n2`
//     20s     snapshot n1
//     21s     revert n1
//     22s     restore n1
//     23s     clone n1 to n2
//     24s     power-cut n2             # version 4 adds these two; until `restart n2`
//     24s     preempt 0.02
//     25s     sync                     # version 5 adds this
//     26s     capacity 200/s           # version 6 adds these; until `capacity usual`
//     27s     disk n2 failing          # of a program, as are `full` and `slow` from now on
//     28s     power-cut n2 undo 2 tear 17 keep data/log  # any of these; see PowerLoss
//     29s     stop n2                  # version 7 adds these; until `restart n2`
//     30s     kill n2 before change 3  # or a power cut; see Kill
//     31s     disk n2 full after 2 blocks
//     0s      late api -> db segment 3 by 12ms   # version 8 adds these; see program_fault.h
//     0s      race api -> db segment 3 by 100ms  # or without `by`, or with `copy first` or `last`
//     0s      fragment api -> db       # or on all links
//     0s      idle 400s forget         # or without `forget`, or with `close db -> api`
//     0s      race test -> api0 segment 1 to api1  # version 9 adds these
//     0s      overlap test -> api segment 1 reversed holding db -> api segment 2 by 100ms
//     0s      refuse api -> db segment 3
//     0s      idle 400s drop
//     5s      load
//     0s      between power-cut db at reply 3 after 5s wait 1min  # version 10 adds these
//     0s      between kill db at start then setup expecting errors
//     setup 2s kill db                 # before the load of an application; such lines come first
//     0s      client 3 broadcast       # if there is any operation, there is no random load
//     1.5s    client 0 read            # those of other workloads: invocation.h
//     2s      client n1 read           # version 4: any client of n1 that is idle
//     0s      client none              # alone: neither operations nor a random load
//
// Times are durations as in duration.h and do not descend, apart for faults and for operations.
// Keywords may be in any letter case and have the synonyms of fault_kinds.h. The text may be in
// the forms of plain_text.h. In an application, the name of a service stands for its replicas.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/workbench/faults/scenario.h"

namespace bruit::workbench {

// Every schedule is written with this version, and all earlier ones are read.
inline constexpr int scenario_version = 10;
// The first lines of all versions, from the oldest.
std::vector<std::string> scenario_headers();

inline constexpr std::size_t schedule_entries_max = 2'000'000;
inline constexpr std::size_t schedule_line_bytes_max = std::size_t{8} << 20U;
inline constexpr std::size_t schedule_partition_bytes_max = std::size_t{512} << 20U;

// What is wrong with a scenario file: "line 3: ...; expected ...". One without a line has no
// number.
class ScenarioError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// What a scenario may refer to.
struct ScenarioBounds {
  std::span<const std::string> nodes;  // their names
  std::uint32_t clients = 0;
  Duration time_limit{};  // times are below
  Workload workload = Workload::broadcast;
};

// Throws ScenarioError. Takes time linear in the text and in the links that it names.
Scenario parse_scenario(std::string_view text, const ScenarioBounds& bounds);
// The same for a text without its first line.
Scenario parse_scenario_body(std::string_view text, const ScenarioBounds& bounds);

// Single faults, without their times. Nothing for a line that is none.
std::vector<std::optional<Fault>> parse_faults(std::span<const std::string_view> lines,
                                               std::span<const std::string> names);

// The text that parse_scenario() reads back. Nodes are called by `names`.
std::string to_text(const Scenario& scenario, std::span<const std::string> names);

// One line of it, without its time.
std::string to_text(const Fault& fault, std::span<const std::string> names);

}  // namespace bruit::workbench
