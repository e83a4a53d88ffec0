// SegmentFaults: decides what becomes of each TCP segment between two hosts as it is sent.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/sandbox/virtual_network.h"
#include "bruit/workbench/network/link_effects.h"
#include "bruit/workbench/nodes/segments/hidden_outage.h"
#include "bruit/workbench/nodes/segments/refusals.h"
#include "bruit/workbench/nodes/segments/request_burst.h"
#include "bruit/workbench/nodes/segments/request_race.h"
#include "bruit/workbench/nodes/segments/request_relay.h"
#include "bruit/workbench/nodes/segments/request_watch.h"

namespace bruit::workbench {

// After the first byte, in the middle, inside the first character of several bytes, and before the
// last byte. They ascend.
std::vector<std::size_t> cuts_of_segment(std::string_view bytes);

class SegmentFaults {
 public:
  // `effects` outlives the object.
  explicit SegmentFaults(LinkEffects& effects, const sandbox::Subnet& subnet = {},
                         Secrets secrets = {})
      : effects_(effects), subnet_(subnet), secrets_(std::move(secrets)), requests_(secrets_) {}
  SegmentFaults(const SegmentFaults&) = delete;
  SegmentFaults& operator=(const SegmentFaults&) = delete;

  void add(const StrikeSegment& strike, core::Time now);
  void add(const OverlapRequests& overlap, core::Time now);
  void add(const FragmentSegments& fault) { fragmented_.push_back(fault); }
  void add(const RepeatLoad& repeat) { repeat_ = repeat; }
  // The services get at most `recovery_time` to listen again.
  void add(const HideOutage& outage, core::Duration recovery_time, core::Time now) {
    outage_.emplace(outage, usual_load_errors_, recovery_time, secrets_, now);
  }
  // A race or a burst that has begun goes on to its end.
  void end_faults();

  // An overlap needs the load's next request before the load has sent it. Without that request, it
  // leaves the run as it is, and only waits for it. So a rehearsal of the test can find it.
  const std::optional<WholeRequest>& next_request() const { return next_request_; }
  void set_next_request(std::optional<WholeRequest> request) { next_request_ = std::move(request); }
  // What a rehearsal has found for HideOutage::expects_errors. Call it before add().
  void set_usual_load_errors(ServerErrors errors) { usual_load_errors_ = std::move(errors); }
  // Null without a HideOutage.
  HiddenOutage* outage() { return outage_ ? &*outage_ : nullptr; }
  const HiddenOutage* outage() const { return outage_ ? &*outage_ : nullptr; }
  // Whether a step waits for a race, a burst, an outage or for the relay. That time is bruit's own,
  // and must not make the step time out.
  bool holds_load(core::Time now) const;

  // An attempt of the check begins. In a control, the relay hides unusual errors from it.
  void begin_check(const Application& application);
  // That of its latest attempt, or null.
  const RequestRelay* check_relay() const { return relay_ ? &*relay_ : nullptr; }

  Refusals& refusals() { return refusals_; }
  RequestWatch& watch() { return watch_; }
  const RequestWatch& watch() const { return watch_; }

  // What the host of an application's steps is doing.
  enum class Phase : std::uint8_t { other, load, rest };
  void set_phase(Phase phase);
  bool has_rested() const { return has_rested_; }
  // Whether RepeatLoad::link has closed a connection, which ends the rest.
  bool has_held_fin() const { return closed_connection_ != 0; }

  sandbox::SendPlan on_send(const sandbox::WirePacket& packet, core::Duration idle);
  void on_arrival(const sandbox::WirePacket& packet, core::Time now);
  // As RequestRace::act().
  core::Time act(sandbox::Segments& network, core::Time now);

  // How many of the segments that a StrikeSegment counts each link has had.
  const std::map<HostLink, std::int64_t>& sent_segments() const { return sent_segments_; }
  SegmentObservations observations(core::Time load_began) const;

 private:
  struct Armed {
    StrikeSegment strike;  // Its number counts down.
    core::Time since;
    std::size_t index = 0;  // in SegmentObservations::struck
  };

  void strike(const sandbox::WirePacket& packet, sandbox::SendPlan& plan);
  // These two return whether the segment has what the fault needs.
  bool copy_request(const StrikeSegment& strike, const sandbox::WirePacket& packet);
  bool overlap_requests(const OverlapRequests& overlap, const sandbox::WirePacket& packet);
  RequestRelay* active_relay();
  WholeRequest redirected(WholeRequest request, std::optional<std::uint32_t> replica) const;
  void follow_load(const sandbox::WirePacket& packet);
  void follow_rest(const sandbox::WirePacket& packet, core::Duration idle, sandbox::SendPlan& plan);

  LinkEffects& effects_;
  sandbox::Subnet subnet_;
  Secrets secrets_;
  std::map<HostLink, std::int64_t> sent_segments_;
  std::vector<Armed> armed_;
  std::optional<OverlapRequests> overlap_;  // It takes the place of the armed race.
  std::vector<FragmentSegments> fragmented_;
  std::optional<RepeatLoad> repeat_;
  Phase phase_ = Phase::other;
  bool has_rested_ = false;
  std::uint64_t closed_connection_ = 0;  // whose FIN is held
  bool must_release_ = false;
  LoadRequests requests_;
  std::optional<RequestRace> race_;
  std::optional<RequestBurst> burst_;  // It excludes `race_`.
  bool is_race_acting_ = false;        // Whatever is sent meanwhile comes from bruit.
  std::optional<WholeRequest> next_request_;
  std::optional<std::size_t> awaited_request_;  // its position in `requests_`
  Refusals refusals_{effects_};
  std::optional<RequestRelay> relay_;  // of the check; from then on, `outage_` rests
  std::optional<HiddenOutage> outage_;
  ServerErrors usual_load_errors_;
  RequestWatch watch_;
  SegmentObservations seen_;
};

}  // namespace bruit::workbench
