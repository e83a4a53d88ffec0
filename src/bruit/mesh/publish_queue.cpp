#include "bruit/mesh/publish_queue.h"

#include <algorithm>
#include <utility>

#include "bruit/core/check.h"
#include "bruit/core/retention.h"

namespace bruit::mesh::detail {
namespace {

std::size_t queued_size(const PublishQueue::Call& call) {
  return call.value ? call.value->bytes().size() + core::Retention::entry_overhead : 0;
}

}  // namespace

void PublishQueue::add(core::Value value, core::Time deadline, OnPublished done) {
  calls_.push_back({std::move(value), std::move(done), deadline});
  bytes_ += queued_size(calls_.back());
}

void PublishQueue::add_failed(PublishError error, std::string reason, OnPublished done) {
  if (done) {
    calls_.push_back({std::nullopt, std::move(done), {}, {error, {}, std::move(reason)}});
  } else {
    ++failed_unobserved_;
  }
}

const PublishQueue::Call* PublishQueue::waiting() {
  while (waiting_from_ < calls_.size() && !calls_[waiting_from_].value) ++waiting_from_;
  return waiting_from_ < calls_.size() ? &calls_[waiting_from_] : nullptr;
}

void PublishQueue::submit() {
  ++submitted_;
  submitted_bytes_ += queued_size(calls_[waiting_from_++]);
}

void PublishQueue::refuse(const std::string& reason) {
  decide(calls_[waiting_from_++], {PublishError::refused, {}, reason});
}

void PublishQueue::confirm(Cursor cursor) { decide_submitted({.cursor = cursor}); }

void PublishQueue::fail(std::size_t count, PublishError error, const std::string& reason) {
  for (; count > 0; --count) decide_submitted({error, {}, reason});
}

void PublishQueue::decide(Call& call, PublishResult result) {
  bytes_ -= queued_size(call);
  call.value.reset();
  call.result = std::move(result);
}

void PublishQueue::decide_submitted(PublishResult result) {
  BRUIT_CHECK(submitted_ > 0);
  while (!calls_[undecided_from_].value) ++undecided_from_;
  --submitted_;
  submitted_bytes_ -= queued_size(calls_[undecided_from_]);
  decide(calls_[undecided_from_++], std::move(result));
}

void PublishQueue::complete(Counters& counters) {
  counters.publishes_failed += std::exchange(failed_unobserved_, 0);
  for (std::size_t left = calls_.size(); left > 0 && !calls_.front().value; --left) {
    const Call call = std::move(calls_.front());
    calls_.pop_front();
    undecided_from_ -= std::min<std::size_t>(undecided_from_, 1);
    waiting_from_ -= std::min<std::size_t>(waiting_from_, 1);
    ++(call.result ? counters.published : counters.publishes_failed);
    if (call.done) call.done(call.result);
  }
}

}  // namespace bruit::mesh::detail
