// HiddenOutage: the course of a HideOutage, from the held reply to the load's later requests.
//
// The load must not notice the outage. So its clock stands still, its idle connections are detached
// from their servers, and it goes on only when the services listen again. The relay cannot hide a
// refusal of the load's own new connection.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "bruit/basics/program_fault.h"
#include "bruit/workbench/nodes/segments/request_relay.h"
#include "bruit/workbench/record/application_records.h"

namespace bruit::workbench {

class HiddenOutage {
 public:
  // What the owner must do to the hosts.
  enum class Action : std::uint8_t { none, crash, restart, begin_load };

  // The load begins at `now`, and gets the statuses of `usual` without faults too. The services get
  // at most `recovery_time` to listen again.
  HiddenOutage(const HideOutage& fault, ServerErrors usual, core::Duration recovery_time,
               Secrets secrets, core::Time now);

  const HideOutage& fault() const { return fault_; }
  RequestRelay& relay() { return relay_; }
  // The load has sent its request with this number.
  void on_request(std::size_t number, std::uint64_t connection);
  // Call this after the network has advanced, and then take_action(). Returns when to call it again
  // at the latest.
  core::Time act(sandbox::Segments& network, core::Time now);
  Action take_action() { return std::exchange(action_, Action::none); }

  bool holds_load() const { return holds_load_; }
  // Whether the load must not begin yet.
  bool delays_load() const { return fault_.request == 0 && stage_ != Stage::over; }
  // Nothing until it has begun.
  std::optional<HiddenOutageRecord> record() const;

 private:
  enum class Stage : std::uint8_t { armed, resting, down, starting, waiting, over };

  void begin(sandbox::Segments& network, core::Time now);
  // Enters the next stage, or sets a later `due_`.
  void advance(sandbox::Segments& network, core::Time now);
  bool awaits_listeners(const sandbox::Segments& network, core::Time now) const;
  // Returns when the time for that is used up.
  core::Time hold_for_relay(core::Time now);

  HideOutage fault_;
  ServerErrors usual_;
  core::Duration recovery_time_;
  core::Time load_began_;
  RequestRelay relay_;
  Stage stage_ = Stage::armed;
  core::Time due_{};  // of the next call of advance()
  Action action_ = Action::none;
  std::vector<std::size_t> listening_ports_;  // by host, when the outage began
  RequestRelay::Servers attached_;            // likewise
  bool holds_load_ = false;
  core::Time acted_{};     // when act() was last called
  core::Duration held_{};  // since the outage has ended; at most `race_length_max`
  HiddenOutageRecord record_;
};

}  // namespace bruit::workbench
