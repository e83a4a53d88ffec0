#include "bruit/core/strategies/rounds/rounds.h"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "bruit/core/check.h"
#include "bruit/core/coverage_mark.h"

namespace bruit::core {
namespace {

std::uint32_t width(const RoundsOptions& options, const Members& members) {
  return std::max(1U, std::min(options.fan_out, members.count() - 1));
}

}  // namespace

Rounds::Rounds(const RoundsOptions& options, Incarnation incarnation, const Members& members,
               Time start, std::optional<std::span<const Entry>> journal)
    : options_(options),
      members_(members),
      incarnation_(incarnation),
      layout_(members.count(), width(options, members)),
      has_journal_(journal.has_value()),
      membership_(layout_, members.self(), incarnation, round_trips_, start),
      rhythm_(options.budget, members.count() - 1 <= options.fan_out, start) {
  BRUIT_CHECK(incarnation != unknown_incarnation);
  if (!membership_.is_root()) rhythm_.begin_as_child();
  followed_ = membership_.parent();
  if (journal) restore(*journal);
  if (log_.size() > 0) name_soon(start);  // mostly a greeting has compared the logs by then
  plan_timers();
}

// By name, as what was sent straight: most likely everybody has it.
void Rounds::restore(std::span<const Entry> journal) {
  for (const Entry& entry : journal) {
    BRUIT_CHECK(entry.origin.node.index < members_.count());
    BRUIT_CHECK(entry.origin != (Origin{self(), incarnation_}));
    const bool is_new = log_.add(entry, Log::nobody, true);
    BRUIT_CHECK(is_new);
    if (options_.equal_values_are_one) known_.insert(entry.value);
  }
}

Rounds::Peer& Rounds::peer(NodeId id) {
  if (const auto known = peers_.find(id); known != peers_.end()) return known->second;
  const bool passes_on = layout_.parent(id) == self() && layout_.child_count(id) > 0;
  return peers_.try_emplace(id, id, passes_on).first->second;
}

Hop Rounds::hop() const {
  Hop longest;
  bool measured = false;
  const auto consider = [&](NodeId id) {
    const RoundTrip& round_trip = round_trips_.to(id);
    if (!round_trip.known()) return;
    longest.mean = std::max(longest.mean, round_trip.one_way());
    longest.late = std::max(longest.late, round_trip.one_way_late());
    longest.straggle = std::max(longest.straggle, round_trip.straggle());
    measured = true;
  };
  for (const NodeId child : membership_.children()) {
    if (!membership_.is_silent(child)) consider(child);
  }
  if (const auto parent = membership_.parent()) consider(*parent);
  if (measured) return longest;
  // Nothing says yet that the budget cannot be kept.
  const Duration assumed =
      std::min({RoundTrip::assumed / 2, options_.budget.worst, options_.budget.median});
  return {.mean = assumed, .late = assumed};
}

Rhythm::Tree Rounds::tree() const {
  Rhythm::Tree tree{.depth = layout_.depth(),
                    .hops_to_root = membership_.hops_to_root(),
                    .anybody_silent = membership_.anybody_is_silent(),
                    .hop = hop(),
                    .parent = {},
                    .parent_timeout = {}};
  if (const auto parent = membership_.parent()) {
    tree.parent = round_trips_.to(*parent);
    tree.parent_timeout = round_trips_.timeout(*parent);
  }
  return tree;
}

// --- Calls ---

PublishResult Rounds::publish(Value value, Time now, Outbox& outbox) {
  if (value.bytes().size() > options_.message_size_max) return PublishResult::too_large;
  if (options_.equal_values_are_one && known_.contains(value)) return PublishResult::duplicate;
  if (log_.size() + unconfirmed_.size() >= options_.log_limit) {
    ++counters_.refused;
    return PublishResult::refused;
  }
  if (has_journal_) {
    const std::uint64_t sequence = next_sequence_ + unconfirmed_.size();
    outbox.own.push_back({{self(), incarnation_}, sequence, value});
    unconfirmed_.push(std::move(value));
  } else {
    add_own({std::move(value)}, now, outbox);
  }
  return PublishResult::accepted;
}

void Rounds::confirm(std::size_t count, Time now, Outbox& outbox) {
  std::vector<Value> values;
  values.reserve(count);
  while (values.size() < count) values.push_back(unconfirmed_.pop());
  add_own(std::move(values), now, outbox);
}

void Rounds::withdraw() { unconfirmed_ = {}; }

void Rounds::add_own(std::vector<Value> values, Time now, Outbox& outbox) {
  begin(now);
  const std::size_t before = outbox.sends.size();
  const bool alone = members_.count() == 1;
  const Plan plan = rhythm_.plan(tree());
  budget_met_ = plan.budget_met || alone;
  std::vector<Entry> straight;
  std::size_t straight_size = 0;
  for (Value& value : values) {
    const Entry entry{{self(), incarnation_}, next_sequence_++, std::move(value)};
    // Unless a peer was quicker, while it was being written.
    if (!options_.equal_values_are_one || known_.insert(entry.value)) outbox.deliver(entry);
    // As much as one message holds; what a slow disk has held up beyond that goes through the tree.
    const std::size_t size = straight_size + entry.value.bytes().size();
    const bool fits = size <= options_.message_size_max && straight.size() < Link::most_entries;
    const bool goes_straight = !alone && plan.mode == Plan::Mode::direct && fits;
    log_.add(entry, Log::nobody, goes_straight);
    if (goes_straight) {
      straight_size = size;
      straight.push_back(entry);
    } else if (!alone) {
      rhythm_.on_own_value(now);
      on_news(Duration::zero(), now);
    }
  }
  if (!straight.empty()) push(EntryList(std::move(straight)), now, outbox);
  settle(before, now, outbox);
}

void Rounds::receive(NodeId from, const Message& message, Time now, Outbox& outbox) {
  begin(now);
  const std::size_t before = outbox.sends.size();
  std::visit(
      [&](const auto& received) {
        using Kind = std::decay_t<decltype(received)>;
        if constexpr (is_rounds_message<Kind>) {
          if (validate(received, from, members_)) {
            ++counters_.unexpected;
          } else {
            on(from, received, now, outbox);
          }
        } else {
          ++counters_.unexpected;
        }
      },
      message);
  settle(before, now, outbox);
}

void Rounds::tick(Time now, Outbox& outbox) {
  begin(now);
  const std::size_t before = outbox.sends.size();
  if (expired(Timer::membership, now)) membership_.tick(now);
  if (expired(Timer::answer, now)) on_overdue_answer(now);
  if (expired(Timer::flush, now)) flush_ = true;
  if (expired(Timer::overtaken, now)) ask_for_overtaken(now);
  if (expired(Timer::compare, now)) compare(now);
  if (expired(Timer::gather, now)) gather_now({});
  if (expired(Timer::acknowledge, now)) {
    BRUIT_MARK("rounds.R6.acknowledges-without-a-gather");
    gather_now({});
  }
  if (expired(Timer::gap, now)) ask_for_gaps(now);
  if (expired(Timer::child, now)) check_children(now);
  if (expired(Timer::rest, now)) send_rest();
  if (expired(Timer::insist, now)) insist();
  settle(before, now, outbox);
}

void Rounds::begin(Time now) { rhythm_.notice_freeze(next_tick_, now); }

// Sends what is due, and sees to it that whatever is owed has a timer.
void Rounds::settle(std::size_t sends_before, Time now, Outbox& outbox) {
  if (members_.count() > 1) {
    follow_role(now);
    if (std::exchange(known_size_, log_.size()) < log_.size()) membership_.on_news(now);
    membership_.settle(now);
    for (auto actions = membership_.take_actions(); !actions.empty();
         actions = membership_.take_actions()) {
      for (const Action& action : actions) carry_out(action, now, outbox);
      follow_role(now);
    }
    if (membership_.is_root()) {
      settle_as_root(now);
    } else if (membership_.parent()) {
      settle_as_child(now);
    }
    send_due(now, outbox);
    count_pending(now);
  }
  counters_.sent += outbox.sends.size() - sends_before;
  plan_timers();
}

void Rounds::follow_role(Time now) {
  const auto parent = membership_.parent();
  if (membership_.is_root() && !rhythm_.is_root()) rhythm_.become_root();
  if (membership_.is_searching()) rhythm_.search();
  if (parent && parent != followed_) rhythm_.become_child(now);
  followed_ = parent;
}

void Rounds::settle_as_root(Time now) {
  if (!flush_ && !rhythm_.next_flush()) {
    const auto& children = membership_.children();
    flush_ = std::any_of(children.begin(), children.end(), [this](NodeId child) {
      return !scatters_.contains(child) && membership_.is_served(child) &&
             peer(child).link.has_news(log_);
    });
  }
  if (std::exchange(flush_, false)) flush(now);
}

void Rounds::settle_as_child(Time now) {
  Link& link = peer(*membership_.parent()).link;
  const bool news = link.has_news(log_);
  if (!news || gather_) {
    replan_ = false;
    if (!news) rhythm_.forget_gather();
  } else if (std::exchange(replan_, false) || (!rhythm_.answer_due() && !rhythm_.gather_at())) {
    rhythm_.plan_gather(tree(), now);
  }
  if (link.unacknowledged_since()) rhythm_.expect_answer(tree(), now);
  // The answer of the parent will take what is new to the children.
  if (!gather_ && !rhythm_.answer_due() && !rhythm_.gather_at()) scatter_to_children(false);
}

void Rounds::sanity_check() const {
  log_.sanity_check();
  membership_.sanity_check();
  rhythm_.sanity_check();
  for (const auto& [id, peer] : peers_) peer.link.sanity_check(log_);
  BRUIT_CHECK(membership_.is_root() == rhythm_.is_root());
  BRUIT_CHECK(pending_ == 0 || next_tick_ || members_.count() == 1);
}

}  // namespace bruit::core
