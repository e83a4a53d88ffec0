// RecordedMember: a core::Member that can be copied, for a snapshot of its machine.
//
// A member cannot be copied, but it is deterministic. So this class records the member's inputs,
// and a copy replays them.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "bruit/core/member/member.h"

namespace bruit::workbench {

class RecordedMember {
 public:
  // The arguments of the member's constructor.
  struct Start {
    core::Member::Options options;
    std::vector<core::Entry> entries;
    std::optional<core::JournalState> state;  // nothing without a journal
    core::keys::Stored keys;
    core::Feed feed;
    core::Time now;
  };

  // Only a member that `records` can be copied.
  RecordedMember(Start start, bool records);
  // Takes time linear in the inputs so far.
  RecordedMember(const RecordedMember& other);
  RecordedMember(RecordedMember&&) noexcept = default;
  RecordedMember& operator=(const RecordedMember&) = delete;
  RecordedMember& operator=(RecordedMember&&) noexcept = default;
  ~RecordedMember() = default;

  const core::Member* operator->() const { return member_.get(); }

  // Returns input(member, output). `input` owns everything that it passes to the member.
  template <typename Input>
  auto apply(const Input& input, core::Member::Output& output) {
    if (start_ != nullptr) inputs_.emplace_back(input);
    return input(*member_, output);
  }

 private:
  std::unique_ptr<core::Member> member_;
  std::shared_ptr<const Start> start_;  // null unless it records
  std::vector<std::function<void(core::Member&, core::Member::Output&)>> inputs_;
};

}  // namespace bruit::workbench
