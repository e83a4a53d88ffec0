// SegmentStory: tells a late or a fragmented segment, a race, a burst, a refusal, a rest and a
// hidden outage by what they have met.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>

#include "bruit/workbench/judge/fault_story.h"

namespace bruit::workbench {

// The segment whose label names the message that `packet` continues, as a separate body does.
// Without such a segment, it is `packet` itself.
const PacketRecord& head_of_message(const PacketRecord& packet,
                                    std::span<const PacketRecord> packets);

class SegmentStory {
 public:
  // The references outlive the object.
  SegmentStory(const TestOptions& options, const ApplicationRecord& record,
               const Observations& seen, Time load_began)
      : options_(options), record_(record), seen_(seen), load_began_(load_began) {}

  // Call this for the faults in their order. Returns nothing for one that has met nothing.
  std::optional<FaultStory::Entry> describe(const Fault& fault, Time at);

 private:
  // Null unless it has arrived, or with `is_lost` has been lost.
  const PacketRecord* find_packet(std::uint64_t order, bool is_lost = false) const;
  // The segment that the next fault at a segment has met, if any.
  std::optional<PacketRecord> take_struck(HostLink link, Time at, bool is_lost = false);
  // The host to which the request went.
  std::uint32_t server_of(const LoadRequest& request, std::uint32_t otherwise) const;
  std::string link_in_words(HostLink link) const;
  std::string name_of(const PacketRecord& packet) const;
  std::string overtaking_of(const PacketRecord& late) const;
  std::string calls_of(const SegmentObservations::Race& race) const;
  FaultStory::Entry describe_late(const StrikeSegment& strike, const PacketRecord& packet) const;
  FaultStory::Entry describe_race(const StrikeSegment& strike, const PacketRecord& packet) const;
  FaultStory::Entry describe_overlap(const OverlapRequests& overlap,
                                     const PacketRecord& packet) const;
  FaultStory::Entry describe_burst(const StrikeSegment& strike, const PacketRecord& packet) const;
  FaultStory::Entry describe_refusal(const PacketRecord& packet) const;
  FaultStory::Entry describe_errors(std::uint32_t host, Time at) const;
  std::optional<FaultStory::Entry> describe_outage(const HideOutage& fault) const;
  std::optional<FaultStory::Entry> describe_rest(const RepeatLoad& repeat) const;

  const TestOptions& options_;
  const ApplicationRecord& record_;
  const Observations& seen_;
  Time load_began_;
  std::size_t strikes_ = 0;  // that it has described
};

}  // namespace bruit::workbench
