#include "bruit/core/member/copies.h"

#include <algorithm>
#include <span>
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
// An answer that comes after its calls have ended still spares its peer the whole position.
constexpr std::size_t ended_questions_max = 256;
// One long wait would otherwise keep all later questions. An answer to a later one counts for it
// too.
constexpr std::size_t asked_max = 65'536;
// Two different questions get one number with a chance of about one in a million. At 20,000
// questions per second, the numbers last for 40 years.
constexpr int step_bits = 20;

std::uint64_t digest_of(std::uint64_t digest, std::span<const roster::Prefix> values,
                        std::span<const keys::Count> key_writes) {
  for (const auto& [origin, count, checksum] : values) {
    digest = mix(mix(mix(digest + origin.node.bits()) + origin.incarnation) + count) + checksum;
  }
  for (const auto& [origin, count] : key_writes) digest = mix(digest + origin) + count;
  return mix(digest);
}

}  // namespace

Copies::Copies(const roster::Node& node, const keys::Replica& keys, bool has_journal,
               std::uint64_t random)
    : node_(node), keys_(keys), has_journal_(has_journal) {
  question_.question = counter_start(random);
}

void Copies::note_published(const Entry& entry) {
  origins_.try_emplace(entry.origin, published_++);
}

void Copies::note_gaps(std::span<const Gap> gaps) {
  for (const Gap& gap : gaps) {
    if (gap.has_known_size()) gap_ends_[gap.origin] = std::max(gap_ends_[gap.origin], gap.end);
  }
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
  const auto asked = std::ranges::lower_bound(asked_, update.answer, {}, &Asked::question);
  if (asked == asked_.end() || asked->question != update.answer) return;
  Answered& answered = answered_[from];
  if (asked->last_call <= answered.obsolete) return;
  answered.held = std::max(answered.held, asked->last_call);
  if (update.is_durable) answered.durable = std::max(answered.durable, asked->last_call);
  for (const roster::Prefix& gap : update.values) {
    const auto own = origins_.find(gap.origin);
    if (own != origins_.end())
      answered.gap_end = std::max(answered.gap_end, own->second + gap.count);
  }
  deadline_ = now;
}

void Copies::settle(Time now, Outbox& outbox, std::vector<Result>& results) {
  const std::uint64_t durable = keys_.durable_revision();
  const bool has_stored = std::exchange(seen_durable_revision_, durable) != durable;
  if (now >= deadline_ || (has_stored && !open_.empty())) end_due(now, results);
  if (!open_.empty() && (last_asked() != last_number_ || now >= repeat_at_)) ask(now, outbox);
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
  ++last_number_;
  if (std::exchange(idle_writes_, keys_.idle_writes()) != keys_.idle_writes()) {
    whole_ = {};  // The next question fixes it.
    whole_from_ = last_number_;
    whole_revision_ = keys_.journal_revision();
  }
  open_.emplace(last_number_, Call{wanted, whole_revision_});
  deadline_ = Time::min();
  return last_number_;
}

void Copies::on_reconnected(NodeId peer) {
  if (last_number_ == 0) return;
  answered_[peer] = {.obsolete = last_number_++};
}

void Copies::make_question() {
  const auto wants_disk = [](const auto& call) { return call.second.wanted.is_durable; };
  const std::uint64_t previous = question_.question;
  std::uint64_t digest = previous;
  if (last_asked() < whole_from_) {
    whole_ = whole_position(log(), keys_.state().counts());
    digest = digest_of(digest, whole_.values, whole_.key_writes);
  }
  question_ = {.is_of_copies = true, .is_durable = std::ranges::any_of(open_, wants_disk)};
  for (const auto& [origin, earlier] : origins_) {
    const anti_entropy::Row& row = log().find(origin)->second;
    question_.values.push_back({origin, row.count, row.checksum});
  }
  for (const auto& [origin, count] : keys_.committed()) {
    question_.key_writes.push_back({origin, count});
  }
  digest = digest_of(digest, question_.values, question_.key_writes);
  question_.question = previous + 1 + top_bits(digest, step_bits);
  while (asked_.size() > ended_questions_max && asked_.front().last_call < open_.begin()->first) {
    asked_.pop_front();
  }
  if (asked_.size() == asked_max) asked_.pop_front();
  asked_.push_back({question_.question, last_number_});
}

void Copies::ask(Time now, Outbox& outbox) {
  if (last_asked() != last_number_) make_question();
  repeat_at_ = now + question_interval;
  for (const NodeId member : node_.roster().by_rank()) {
    if (member != node_.self()) repeat(member, outbox);
  }
}

// The resolution of a fork changes a checksum. A sync whose peer has failed leaves some hashes with
// a higher count than the others, and no member may ever reach that count at all hashes. With
// either in the position, no peer could confirm it.
void Copies::add_whole_position(roster::Update& question) const {
  for (roster::Prefix prefix : whole_.values) {
    const anti_entropy::Row& row = log().find(prefix.origin)->second;
    prefix.checksum = row.checksum_at(prefix.count).value_or(anti_entropy::unknown_checksum);
    question.values.push_back(prefix);
  }
  for (keys::Count writes : whole_.key_writes) {
    const std::uint64_t everywhere = keys_.state().counts().of(writes.origin).min();
    if (!keys_.is_syncing()) writes.count = std::min(writes.count, everywhere);
    question.key_writes.push_back(writes);
  }
}

void Copies::repeat(NodeId peer, Outbox& outbox) const {
  const auto found = answered_.find(peer);
  const Answered answered = found != answered_.end() ? found->second : Answered{};
  const std::uint64_t latest = question_.is_durable ? answered.durable : answered.held;
  if (latest >= last_asked()) return;
  roster::Update question = question_;
  if (latest < whole_from_) add_whole_position(question);
  outbox.send(peer, std::move(question));
}

Copies::Result Copies::result_of(std::uint64_t number, const Call& call) const {
  const Wanted& wanted = call.wanted;
  Result result{.number = number, .is_stored = is_stored(call)};
  std::size_t with_gaps = 0;
  for (const auto& [peer, answered] : answered_) {
    const std::uint64_t latest = wanted.is_durable ? answered.durable : answered.held;
    if (latest < number || !node_.roster().is_present(peer)) continue;
    ++(answered.gap_end > wanted.first_value ? with_gaps : result.members);
  }
  // The roster includes this member.
  result.is_final = with_gaps > 0 && result.members + with_gaps >= wanted.members &&
                    node_.roster().by_rank().size() <= with_gaps + wanted.members;
  return result;
}

// The revision falls if a failed transaction has withdrawn writes that it included.
bool Copies::is_stored(const Call& call) const {
  return has_journal_ &&
         keys_.durable_revision() >= std::min(call.keys_revision, keys_.journal_revision());
}

void Copies::end_due(Time now, std::vector<Result>& results) {
  deadline_ = Time::max();
  std::erase_if(open_, [&](const auto& call) {
    const Wanted& wanted = call.second.wanted;
    const Result result = result_of(call.first, call.second);
    const bool is_counted = result.members >= wanted.members || result.is_final;
    if (!(is_counted && (result.is_stored || !wanted.is_local)) && now < wanted.deadline) {
      deadline_ = std::min(deadline_, wanted.deadline);
      return false;
    }
    results.push_back(result);
    return true;
  });
  if (!open_.empty()) return;
  std::erase_if(answered_,
                [this](const auto& each) { return !node_.roster().is_present(each.first); });
  repeat_at_ = Time::max();
}

// --- Answering ---

void Copies::list_gaps(const roster::Update& question, std::vector<roster::Prefix>& gaps) const {
  gaps.clear();
  for (const roster::Prefix& prefix : question.values) {
    const auto found = gap_ends_.find(prefix.origin);
    if (found != gap_ends_.end()) gaps.push_back({found->first, found->second});
  }
}

void Copies::answer(NodeId peer, std::deque<Owed>& owed, Outbox& outbox) const {
  roster::Update held{.is_of_copies = true};
  roster::Update durable{.is_of_copies = true, .is_durable = true};
  const auto include = [this](roster::Update& reply, const roster::Update& question) {
    if (question.question < reply.answer) return;
    reply.answer = question.question;
    list_gaps(question, reply.values);
  };
  for (Owed& each : owed) {
    if (!each.keys_revision) {
      if (!holds_values(log(), each.question.values) ||
          !holds_key_writes(keys_.state().counts(), each.question.key_writes)) {
        break;
      }
      each.keys_revision = keys_.journal_revision();
    }
    if (!std::exchange(each.is_answered, true)) include(held, each.question);
  }
  std::erase_if(owed, [&](const Owed& each) {
    if (!each.keys_revision) return false;
    if (!has_journal_ || !each.question.is_durable) return true;
    if (each.keys_revision > keys_.durable_revision() ||
        !has_stored_values(log(), each.question.values)) {
      return false;
    }
    include(durable, each.question);
    return true;
  });
  if (held.answer > durable.answer) outbox.send(peer, std::move(held));
  if (durable.answer != 0) outbox.send(peer, std::move(durable));
}

bool Copies::awaits_journal() const {
  const auto is_held = [](const auto& each) {
    return each.second.front().keys_revision.has_value();
  };
  const auto lacks_disk = [this](const auto& each) {
    return each.second.wanted.is_durable && !is_stored(each.second);
  };
  return std::ranges::any_of(owed_, is_held) ||
         (whole_revision_ > keys_.durable_revision() && std::ranges::any_of(open_, lacks_disk));
}

}  // namespace bruit::core
