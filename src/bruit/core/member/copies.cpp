#include "bruit/core/member/copies.h"

#include <algorithm>
#include <utility>

#include "bruit/core/mix.h"

namespace bruit::core {
namespace {

constexpr Duration question_interval = std::chrono::seconds(1);
// A question is forgotten unless it is repeated.
constexpr Duration question_life = std::chrono::seconds(30);
// Beyond this number, a question of a peer takes the place of its latest. The older ones stay,
// because a member that always lags a little could otherwise never answer.
constexpr std::size_t owed_max = 64;

}  // namespace

Copies::Copies(const roster::Node& node, const keys::Replica& keys, bool has_journal,
               std::uint64_t random)
    : node_(node),
      keys_(keys),
      has_journal_(has_journal),
      first_number_(counter_start(random)),
      last_number_(first_number_) {
  question_.question = last_number_;
}

void Copies::receive(NodeId from, const roster::Update& update, Time now) {
  if (update.question != 0) {
    std::deque<Owed>& owed = owed_[from];
    const auto is_repeated = [&](const Owed& each) {
      return each.question.question == update.question;
    };
    if (const auto known = std::ranges::find_if(owed, is_repeated); known != owed.end()) {
      known->asked_at = now;
      known->is_answered = false;  // the answer may have been lost
      return;
    }
    if (owed.size() == owed_max) owed.pop_back();
    owed.push_back({update, now});
    return;
  }
  if (update.answer <= first_number_ || update.answer > question_.question) return;
  Answered& answered = answered_[from];
  answered.held = std::max(answered.held, update.answer);
  if (update.is_durable) answered.durable = std::max(answered.durable, update.answer);
  deadline_ = now;
}

void Copies::settle(Time now, Outbox& outbox, std::vector<Result>& results) {
  if (now >= deadline_) end_due(now, results);
  if (!open_.empty() && (question_.question != last_number_ || now >= repeat_at_)) ask(now, outbox);
  // What a leaving member holds may go with it.
  if (node_.is_leaving()) owed_.clear();
  for (auto each = owed_.begin(); each != owed_.end();) {
    auto& [peer, owed] = *each;
    while (!owed.empty() && now >= owed.front().asked_at + question_life) owed.pop_front();
    answer(peer, owed, outbox);
    each = owed.empty() ? owed_.erase(each) : std::next(each);
  }
}

// --- Asking ---

std::uint64_t Copies::begin(const Wanted& wanted) {
  open_.emplace(++last_number_, wanted);
  deadline_ = Time::min();
  return last_number_;
}

void Copies::ask(Time now, Outbox& outbox) {
  if (question_.question != last_number_) {
    const auto wants_disk = [](const auto& call) { return call.second.is_durable; };
    question_ = {.question = last_number_,
                 .is_of_copies = true,
                 .is_durable = std::ranges::any_of(open_, wants_disk)};
    for (const Origin& origin : origins_) {
      const anti_entropy::Row& row = node_.rounds().replica().store().find(origin)->second;
      question_.values.push_back({origin, row.count, row.checksum});
    }
    for (const auto& [origin, count] : keys_.committed()) {
      question_.key_writes.push_back({origin, count});
    }
    if (idle_writes_ != keys_.idle_writes()) note_all_counts();
  }
  repeat_at_ = now + question_interval;
  for (const NodeId member : node_.roster().by_rank()) {
    if (member != node_.self()) repeat(member, outbox);
  }
}

void Copies::note_all_counts() {
  idle_writes_ = keys_.idle_writes();
  all_counts_from_ = last_number_;
  all_counts_.clear();
  for (const auto& [origin, steps] : keys_.state().counts().all()) {
    all_counts_.push_back({origin, steps.min()});
  }
}

void Copies::repeat(NodeId peer, Outbox& outbox) const {
  if (open_.empty() || question_.question != last_number_) return;
  const auto found = answered_.find(peer);
  const Answered answered = found != answered_.end() ? found->second : Answered{};
  const std::uint64_t latest = question_.is_durable ? answered.durable : answered.held;
  if (latest >= question_.question) return;
  roster::Update question = question_;
  if (latest < all_counts_from_) {
    question.key_writes.insert(question.key_writes.end(), all_counts_.begin(), all_counts_.end());
  }
  outbox.send(peer, std::move(question));
}

std::size_t Copies::count(std::uint64_t number, bool is_durable) const {
  const auto has_answered = [&](const auto& each) {
    const auto& [peer, answered] = each;
    return (is_durable ? answered.durable : answered.held) >= number &&
           node_.roster().is_present(peer);
  };
  return static_cast<std::size_t>(std::ranges::count_if(answered_, has_answered));
}

void Copies::end_due(Time now, std::vector<Result>& results) {
  deadline_ = Time::max();
  std::erase_if(open_, [&](const auto& call) {
    const auto& [number, wanted] = call;
    const std::size_t members = count(number, wanted.is_durable);
    if (members < wanted.members && now < wanted.deadline) {
      deadline_ = std::min(deadline_, wanted.deadline);
      return false;
    }
    results.push_back({number, members});
    return true;
  });
  if (!open_.empty()) return;
  std::erase_if(answered_,
                [this](const auto& each) { return !node_.roster().is_present(each.first); });
  repeat_at_ = Time::max();
}

// --- Answering ---

void Copies::answer(NodeId peer, std::deque<Owed>& owed, Outbox& outbox) const {
  std::uint64_t held = 0;
  for (Owed& each : owed) {
    if (!each.keys_revision) {
      if (!holds(each.question)) break;
      each.keys_revision = keys_.journal_revision();
    }
    if (!std::exchange(each.is_answered, true)) held = std::max(held, each.question.question);
  }
  std::uint64_t durable = 0;
  std::erase_if(owed, [&](const Owed& each) {
    if (!each.keys_revision) return false;
    if (!has_journal_ || !each.question.is_durable) return true;
    if (!has_stored(each)) return false;
    durable = std::max(durable, each.question.question);
    return true;
  });
  if (held > durable) {
    outbox.send(peer, roster::Update{.answer = held, .is_of_copies = true});
  }
  if (durable != 0) {
    outbox.send(peer, roster::Update{.answer = durable, .is_of_copies = true, .is_durable = true});
  }
}

// Equal counts with different checksums are a fork, whose values this member may never get.
bool Copies::holds(const roster::Update& question) const {
  const auto has_values = [this](const roster::Prefix& prefix) {
    const auto* slot = node_.rounds().replica().store().find(prefix.origin);
    if (slot == nullptr || slot->second.count < prefix.count) return false;
    constexpr std::uint64_t unknown = anti_entropy::unknown_checksum;
    const std::uint64_t own = slot->second.checksum_at(prefix.count).value_or(unknown);
    return own == prefix.checksum || own == unknown || prefix.checksum == unknown;
  };
  const auto has_writes = [this](const keys::Count& writes) {
    return keys_.state().counts().of(writes.origin).covers(keys::Steps(writes.count));
  };
  return std::ranges::all_of(question.values, has_values) &&
         std::ranges::all_of(question.key_writes, has_writes);
}

bool Copies::has_stored(const Owed& owed) const {
  const auto is_stored = [this](const roster::Prefix& prefix) {
    return node_.rounds().replica().store().find(prefix.origin)->second.durable >= prefix.count;
  };
  return owed.keys_revision <= keys_.durable_revision() &&
         std::ranges::all_of(owed.question.values, is_stored);
}

bool Copies::awaits_journal() const {
  return std::ranges::any_of(
      owed_, [](const auto& each) { return each.second.front().keys_revision.has_value(); });
}

}  // namespace bruit::core
