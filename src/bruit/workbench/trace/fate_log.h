// FateLog: counts which types of messages between nodes, and between nodes and services, met which
// faults.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>
#include <variant>

#include "bruit/workbench/faults/fault_state.h"
#include "bruit/workbench/faults/message_fates.h"
#include "bruit/workbench/network/link_effects.h"
#include "bruit/workbench/trace/event_log.h"

namespace bruit::workbench {

// The type of a message as nodes write it: "gossip". Empty if it has none.
std::string type_of(const Payload& payload);

class FateLog final : public EventLog {
 public:
  explicit FateLog(std::size_t node_count)
      : faults_(static_cast<std::uint32_t>(node_count), LatencyModel{}) {}

  // A node may have a new type for each message. Beyond so many they count as one.
  static constexpr std::size_t types_most = 100;
  static constexpr std::string_view other_types = "other types";

  void on_sent(const Packet& packet) override;
  void on_received(const Packet& packet, Time now) override;
  void on_lost(const Packet& packet, Time now) override;
  void on_fault(const Fault& fault, Time now) override;
  void on_stall_over(const StallLinks& stall, Time now) override;
  void on_faults_over(Time now) override;

  const MessageFates& fates() const { return fates_; }
  LinkEffects link_effects() const;

 private:
  struct UnderWay {
    Endpoint source;
    Endpoint destination;
    Time deadline;
    FateCount* count;      // of its type; a map's elements stay where they are
    std::uint8_t met = 0;  // bits by Fate, so that each counts once
  };

  FateCount& count_of(const Packet& packet);
  static void meets(UnderWay& message, Fate fate);
  bool is_cut(const Packet& packet) const;
  void note_stalled_messages(Time now);

  MessageFates fates_;
  std::unordered_map<std::uint64_t, UnderWay> under_way_;  // by id
  std::uint64_t last_sent_ = 0;                            // id
  FaultState faults_;
  std::uint64_t between_nodes_ = 0;  // as in LinkEffects
  std::uint64_t delayed_ = 0;
  // By kind of strategies' messages.
  std::array<std::string, std::variant_size_v<core::Message>> names_;
};

}  // namespace bruit::workbench
