#include "bruit/simulator/members/recorded_member.h"

#include "bruit/core/check.h"

namespace bruit::workbench {
namespace {

std::unique_ptr<core::Member> construct_member(const RecordedMember::Start& start) {
  std::optional<core::Member::Stored> stored;
  core::keys::Stored keys = start.keys;
  if (keys.packed) keys.packed = std::make_shared<core::keys::PackedRows>(*keys.packed);
  if (start.state) stored = {.entries = start.entries, .state = &*start.state, .keys = &keys};
  return std::make_unique<core::Member>(start.options, stored, start.feed, start.now);
}

}  // namespace

RecordedMember::RecordedMember(Start start, bool records) : member_(construct_member(start)) {
  if (records) start_ = std::make_shared<const Start>(std::move(start));
}

RecordedMember::RecordedMember(const RecordedMember& other)
    : start_(other.start_), inputs_(other.inputs_) {
  BRUIT_CHECK(start_ != nullptr);
  member_ = construct_member(*start_);
  core::Member::Output ignored;
  for (const auto& input : inputs_) {
    input(*member_, ignored);
    ignored.clear();
  }
  BRUIT_CHECK(member_->feed().end() == other->feed().end() &&
              member_->next_settle() == other->next_settle());
}

}  // namespace bruit::workbench
