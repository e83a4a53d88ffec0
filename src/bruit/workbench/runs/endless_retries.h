// EndlessRetries: finds requests between nodes that are still retransmitted long after they
// arrived.
//
// It watches the quiet period before the final reads, which has neither operations nor faults, so
// every acknowledgement gets through. Periodic gossip repeats its messages too, but is no retry.
// A message that keeps arriving therefore counts only if one of these holds:
//
// * It keeps its msg_id, although other requests of its type have other ones.
// * It gets no reply, although earlier requests of its type did.
// * Its link repeats more different bodies than there are nodes.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>

#include "bruit/workbench/engine/engine.h"
#include "bruit/workbench/record/verdict.h"
#include "bruit/workbench/trace/event_log.h"

namespace bruit::workbench {

class EndlessRetries final : public EventLog {
 public:
  // `engine` outlives the object.
  explicit EndlessRetries(const Engine& engine) : engine_(engine) {}

  void on_received(const Packet& packet, Time now) override;

  // A note of the kind `endless-retries`, about the type that has the most such requests.
  std::optional<Verdict::Finding> finding() const;

 private:
  using Link = std::tuple<std::uint32_t, std::uint32_t>;  // the sender and the receiver
  using Series = std::tuple<std::string, Link>;           // with the type
  using RequestId = std::tuple<Link, std::string>;        // with the msg_id
  struct Arrivals {
    Time first{};
    Time last{};
    std::string id{};  // the first msg_id; empty if there is none
    bool keeps_id = true;
    bool has_reply = false;
  };
  struct Request {
    std::string type;
    Arrivals* arrivals = nullptr;  // in `quiet_`; null before the quiet period
  };

  void on_reply(const RequestId& request);
  bool persists(const Arrivals& arrivals) const;

  const Engine& engine_;
  // The arrivals in the quiet period, by the hash of the body without its msg_id.
  std::map<Series, std::map<std::size_t, Arrivals>> quiet_;
  std::map<RequestId, Request> unanswered_;
  std::set<std::string> answered_types_;
  std::map<std::string, std::string> first_ids_;  // by type
  std::set<std::string> numbered_types_;          // These have had more than one msg_id.
  std::size_t early_requests_ = 0;                // before the quiet period
  std::size_t quiet_messages_ = 0;
};

}  // namespace bruit::workbench
