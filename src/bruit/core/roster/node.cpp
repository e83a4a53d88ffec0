#include "bruit/core/roster/node.h"

#include <algorithm>
#include <type_traits>
#include <variant>

#include "bruit/core/anti_entropy/store.h"
#include "bruit/core/make_strategy.h"

namespace bruit::core::roster {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// The least time between two requests to one peer, and between two renewals that conflicts cause.
constexpr Duration repeat_interval = milliseconds(500);
// The interval between dials doubles from the first to the maximum, which bounds the time to notice
// a seed that starts late, or the heal of a long partition.
constexpr Duration dial_interval_first = milliseconds(100);
constexpr Duration dial_interval_alone_max = seconds(2);
// A leaving node polls at an eighth of the time that it has waited, within these limits.
constexpr Duration leave_poll_min = milliseconds(50);
constexpr Duration leave_poll_max = seconds(10);
// Ages omit the time in transit, so a record of the previous run can seem this much too young.
constexpr Duration transit_slack = seconds(5);

// Returns the header of a message of `rounds`, or null.
template <typename AnyMessage>
auto* rounds_header_of(AnyMessage& message) {
  using Header =
      std::conditional_t<std::is_const_v<AnyMessage>, const rounds::Header, rounds::Header>;
  return std::visit(
      [](auto& kind) -> Header* {
        if constexpr (requires { kind.header.roster; }) {
          return &kind.header;
        } else {
          return nullptr;
        }
      },
      message);
}

}  // namespace

Node::Node(const Options& options, StrategyOptions strategy, Time start)
    : remove_after_(options.remove_after),
      has_journal_(strategy.journal.has_value()),
      roster_(options.remove_after, options.forget_after),
      own_{.member = options.self,
           .run = strategy.incarnation,
           .joined = options.joined,
           .name = options.name,
           .address = options.address},
      members_{options.self},
      seeds_(options.seeds.begin(), options.seeds.end()),
      dial_interval_(dial_interval_first),
      started_(start),
      renewed_(start),
      renew_at_(start),
      expire_at_(start),
      dial_at_(start) {
  BRUIT_CHECK(strategy.kind == StrategyKind::rounds && !validate(own_));
  BRUIT_CHECK(remove_after_ >= seconds(1) && remove_after_ <= options.forget_after &&
              options.forget_after <= Retention::longest);
  strategy.rounds.sweep_interval =
      std::min(strategy.rounds.sweep_interval, remove_after_ / sweeps_per_removal);
  rounds_ = make_strategy(strategy, Members::open(options.self), start);
  seeds_.erase(own_.address);
  for (const Record& record : options.stored) {
    if (record.member != own_.member) {
      roster_.merge(record, start);
      continue;
    }
    own_.version = record.version;
    if (record.state != State::left) own_.joined = record.joined;
  }
  ++own_.version;
  roster_.merge(own_, start);
}

// Puts the digest on the messages of the call, and notes a leaving node's version vector.
template <typename Call>
void Node::call_rounds(Outbox& outbox, Call&& call) {
  if (own_.is_gone()) return;
  std::size_t next = outbox.sends.size();
  call();
  for (; next < outbox.sends.size(); ++next) {
    Message& message = outbox.sends[next].message;
    if (auto* header = rounds_header_of(message)) header->roster = roster_.digest();
    const auto* exchange = std::get_if<rounds::Exchange>(&message);
    if (exchange == nullptr || !is_leaving() || unconfirmed_ > 0) continue;
    const anti_entropy::Versions& held = *exchange->body.versions;
    if (!handover_) handover_ = held;
    std::erase_if(*handover_,
                  [&](auto& of) { return anti_entropy::count_in(held, of.origin) == 0; });
  }
}

PublishResult Node::publish(Value value, Time now, Outbox& outbox) {
  if (is_leaving()) return PublishResult::refused;
  apply_roster(now, outbox);
  PublishResult result = PublishResult::refused;
  call_rounds(outbox, [&] { result = rounds_->publish(std::move(value), now, outbox); });
  if (result == PublishResult::accepted && has_journal_) ++unconfirmed_;
  return result;
}

void Node::confirm(std::size_t count, Time now, Outbox& outbox) {
  unconfirmed_ -= count;
  call_rounds(outbox, [&] { rounds_->confirm(count, now, outbox); });
}

void Node::withdraw() {
  unconfirmed_ = 0;
  rounds_->withdraw();
}

void Node::synchronize(NodeId peer, Time now, Outbox& outbox) {
  apply_roster(now, outbox);
  if (peer == own_.member || !roster_.is_present(peer)) return;
  call_rounds(outbox, [&] { rounds_->synchronize(peer, now, outbox); });
}

void Node::receive(NodeId from, const Message& message, Time now, Outbox& outbox) {
  if (from == own_.member) return;
  if (const auto* update = std::get_if<Update>(&message)) {
    merge(from, *update, now, outbox);
    return;
  }
  apply_roster(now, outbox);
  call_rounds(outbox, [&] { rounds_->receive(from, message, now, outbox); });
  if (const auto* header = rounds_header_of(message)) compare(from, header->roster, now, outbox);
  const auto* exchange = std::get_if<rounds::Exchange>(&message);
  if (exchange != nullptr && own_.state == State::leaving) {
    check_handover(from, *exchange, now, outbox);
  }
}

void Node::tick(Time now, Outbox& outbox) {
  if (has_left_) return;
  if (now >= expire_at_) expire_at_ = roster_.expire(own_.member, now);
  if (now >= renew_at_) renew(now, outbox);
  apply_roster(now, outbox);
  if (now >= dial_at_) dial(now);
  if (now >= poll_at_) poll_heir(now, outbox);
  call_rounds(outbox, [&] { rounds_->tick(now, outbox); });
}

std::optional<Time> Node::next_tick() const {
  if (has_left_) return std::nullopt;
  const Time next = std::min({expire_at_, renew_at_, dial_at_, poll_at_});
  return own_.is_gone() ? next : std::min(next, rounds_->next_tick().value_or(next));
}

const Counters& Node::counters() const {
  counters_ = rounds_->counters();
  counters_.sent += updates_sent_;
  counters_.unexpected += updates_invalid_;
  return counters_;
}

// --- V1, V3, V6: keeping rosters alike ---

void Node::send(NodeId to, Update update, Outbox& outbox) {
  update.digest = roster_.digest();
  outbox.send(to, std::move(update));
  ++updates_sent_;
}

void Node::announce(NodeId subject, Time now, Outbox& outbox) {
  const Record record = roster_.record_of(subject, now);
  for (const NodeId member : roster_.by_rank()) {
    if (member != own_.member) send(member, {.records = {record}}, outbox);
  }
}

void Node::request(NodeId peer, Time now, Outbox& outbox) {
  std::erase_if(requested_, [&](auto& sent) { return now >= sent.second + repeat_interval; });
  if (!requested_.try_emplace(peer, now).second) return;
  send(peer, {.is_request = true, .records = roster_.records(now)}, outbox);
}

void Node::compare(NodeId peer, std::uint64_t digest, Time now, Outbox& outbox) {
  if (digest != roster_.digest()) request(peer, now, outbox);
}

void Node::merge(NodeId from, const Update& update, Time now, Outbox& outbox) {
  if (validate(update, from, Members::open(own_.member))) {
    ++updates_invalid_;
    return;
  }
  std::vector<NodeId> learned;
  for (const Record& record : update.records) {
    if (record.member == own_.member) {
      check_own_record(record, now);
      continue;
    }
    const bool was_present = roster_.is_present(record.member);
    roster_.merge(record, now);
    if (!was_present && roster_.is_present(record.member)) learned.push_back(record.member);
  }
  if (now >= renew_at_ && !has_left_) renew(now, outbox);
  apply_roster(now, outbox);
  for (const NodeId member : learned) {
    if (member == from || !roster_.is_present(member)) continue;
    send(member, {.records = {roster_.record_of(own_.member, now)}}, outbox);
  }
  if (update.is_request) {
    send(from, {.is_reply = true, .records = roster_.records(now)}, outbox);
  } else if (!update.is_reply) {
    compare(from, update.digest, now, outbox);
  } else if (!learned.empty()) {
    synchronize(from, now, outbox);
  }
}

void Node::check_own_record(const Record& seen, Time now) {
  const bool is_current = seen.run == own_.run && seen.version == own_.version;
  if (is_current && own_.is_gone() && seen.is_gone()) has_left_ = true;
  if (!Roster::wins(seen, *roster_.find(own_.member))) return;
  const bool is_duplicate = seen.run != own_.run && seen.age + transit_slack < now - started_;
  if (is_duplicate) ++duplicate_ids_;
  own_.version = std::max(own_.version, seen.version);
  // Two processes with one id would otherwise outbid each other without a pause.
  if (!is_duplicate) renew_at_ = std::min(renew_at_, std::max(now, renewed_ + repeat_interval));
}

void Node::renew(Time now, Outbox& outbox) {
  ++own_.version;
  roster_.merge(own_, now);
  renewed_ = now;
  renew_at_ = now + remove_after_ / renewals_per_removal;
  announce(own_.member, now, outbox);
}

void Node::set_address(std::string address, Time now, Outbox& outbox) {
  BRUIT_CHECK(address.size() <= text_size_max);
  if (address == own_.address || has_left_) return;
  own_.address = std::move(address);
  renew(now, outbox);
  apply_roster(now, outbox);
}

bool Node::remove(NodeId member, Time now, Outbox& outbox) {
  if (member == own_.member || !roster_.is_present(member)) return false;
  Record record = roster_.record_of(member, now);
  record.state = State::removed;
  roster_.merge(std::move(record), now);
  announce(member, now, outbox);
  apply_roster(now, outbox);
  return true;
}

// Applies the changed records, if there are any.
void Node::apply_roster(Time now, Outbox& outbox) {
  if (applied_revision_ == roster_.revision()) return;
  for (Record& record : roster_.records(now)) {
    if (record.member == own_.member || record.is_gone() || own_.address.empty()) continue;
    if (record.address != own_.address || record.age <= now - started_) continue;
    record.state = State::removed;
    roster_.merge(record, now);
    announce(record.member, now, outbox);
  }
  expire_at_ = roster_.expire(own_.member, now);
  applied_revision_ = roster_.revision();
  std::vector<NodeId> members = roster_.by_rank();
  if (own_.is_gone() && members.empty()) has_left_ = true;
  if (own_.is_gone() || members == members_) return;
  members_ = std::move(members);
  has_joined_ = has_joined_ || members_.size() > 1;
  call_rounds(outbox, [&] { rounds_->set_members(members_, now, outbox); });
}

// --- V4: joining ---

std::string_view Node::address_of(NodeId member) const {
  const Record* record = roster_.find(member);
  return record == nullptr ? std::string_view() : std::string_view(record->address);
}

// Dials every seed and one removed member, except at addresses of present members.
void Node::dial(Time now) {
  std::set<std::string, std::less<>> seeds = seeds_;
  std::set<std::string> removed;
  const std::vector<Record> records = roster_.records(now);
  for (const Record& record : records) {
    if (record.state == State::removed && !record.address.empty()) removed.insert(record.address);
  }
  for (const Record& record : records) {
    if (record.is_gone()) continue;
    seeds.erase(record.address);
    removed.erase(record.address);
  }
  if (!removed.empty()) {
    seeds.insert(*std::next(removed.begin(), static_cast<int>(rotation_++ % removed.size())));
  }
  dials_.assign(seeds.begin(), seeds.end());
  const Duration limit = members_.size() == 1 ? dial_interval_alone_max : dial_interval_max;
  dial_interval_ = std::min({2 * dial_interval_, limit, remove_after_ / renewals_per_removal});
  dial_at_ = now + dial_interval_;
}

void Node::reached(std::string_view address, NodeId peer, Time now, Outbox& outbox) {
  if (peer == own_.member) {
    if (seeds_.contains(address)) own_seeds_.emplace(address);
  } else if (has_left_) {
    return;
  } else if (roster_.is_present(peer)) {
    send(peer, {}, outbox);  // the digest alone
  } else {
    request(peer, now, outbox);
  }
}

// --- V5: leaving ---

void Node::leave(Time now, Outbox& outbox) {
  if (is_leaving()) return;
  own_.state = State::leaving;
  leaving_since_ = now;
  renew(now, outbox);
  apply_roster(now, outbox);
  poll_heir(now, outbox);
}

// Returns the other members that stay, or if there are none, those that are leaving too.
std::vector<NodeId> Node::heirs() const {
  std::vector<NodeId> others = roster_.by_rank();
  std::erase(others, own_.member);
  std::vector<NodeId> staying = others;
  std::erase_if(staying, [&](NodeId other) { return roster_.find(other)->state != State::alive; });
  return staying.empty() ? others : staying;
}

bool Node::may_be_cut_off(Time now) const {
  std::vector<Record> others = roster_.records(now);
  std::erase_if(others, [&](const Record& record) { return record.member == own_.member; });
  if (others.empty()) return !has_joined();
  const Record& latest = *std::ranges::min_element(others, {}, &Record::age);
  return latest.state == State::removed && latest.age >= remove_after_;
}

void Node::poll_heir(Time now, Outbox& outbox) {
  poll_at_ = now + std::clamp((now - leaving_since_) / 8, leave_poll_min, leave_poll_max);
  if (unconfirmed_ > 0) return;
  const std::vector<NodeId> candidates = heirs();
  if (candidates.empty()) {
    const bool must_wait = status(now).retained_entries > 0 && may_be_cut_off(now);
    if (!own_.is_gone() && !must_wait) mark_left(now, outbox);
    return;
  }
  const NodeId heir = candidates[polls_++ % candidates.size()];
  if (own_.is_gone()) {
    request(heir, now, outbox);
  } else {
    synchronize(heir, now, outbox);
  }
}

// Equal digests show that the heir had not begun to leave when it sent its vector, so it will hand
// these entries over in turn.
void Node::check_handover(NodeId from, const rounds::Exchange& exchange, Time now, Outbox& outbox) {
  if (!handover_ || exchange.header.roster != roster_.digest()) return;
  if (rounds::validate(exchange, from, Members::open(own_.member))) return;
  const std::vector<NodeId> candidates = heirs();
  if (std::ranges::find(candidates, from) == candidates.end()) return;
  anti_entropy::Versions durable = *exchange.body.versions;
  for (anti_entropy::Version& of : durable) of.count -= of.unsynced;
  const auto is_held = [&](auto& of) {
    return anti_entropy::count_in(durable, of.origin) >= of.count;
  };
  if (!std::ranges::all_of(*handover_, is_held)) return;
  mark_left(now, outbox);
  requested_.erase(from);
  request(from, now, outbox);
}

void Node::mark_left(Time now, Outbox& outbox) {
  own_.state = State::left;
  leaving_since_ = now;
  renew(now, outbox);
  apply_roster(now, outbox);
}

}  // namespace bruit::core::roster
