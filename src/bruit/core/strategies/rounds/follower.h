// Follower: how a node gets its entries to its hub, rules F4, F5, F7, F9 and F11 of rounds.h.
#pragma once

#include "bruit/core/strategies/rounds/entry_queue.h"
#include "bruit/core/strategies/rounds/peers.h"
#include "bruit/core/strategy.h"

namespace bruit::core::rounds {

class Follower {
 public:
  struct Sent {
    Item item;
    Time sent_at;
    Time due;       // a scatter should have confirmed it by then
    bool is_guess;  // the node knew no schedule, so the next scatter may postpone `due`
  };
  // Soft state: any contents are safe. Tests overwrite it.
  struct State {
    // Together, the entries that this node holds and its hub is not known to hold.
    EntryQueue unsent;
    std::vector<Sent> sent;
    Schedule schedule;  // of the latest scatter
    Time scattered_at{};
    std::uint64_t agreed_digest = 0;
    Time gathered_at{};  // when entries last left
    Time gather_at = timing::never;
    Time ack_at = timing::never;
    Time answer_due = timing::never;
  } state;

  // All arguments outlive it.
  Follower(const RoundsOptions& options, const anti_entropy::Store& store, Peers& peers)
      : options_(options), store_(store), peers_(peers) {}

  void add(std::span<const Item> items, Time now);
  // The node has accepted entries that it will not gather, so it expects a scatter that agrees.
  void expect_agreement(Duration within, Time now);
  // Forgets the schedule. A new root gets back the entries that its former hub may lack.
  std::vector<Item> on_new_hub();

  // For messages of the hub, after their entries were merged.
  void on_scatter(const Scatter& scatter, Time now);
  void on_exchange(const anti_entropy::Exchange& exchange, Time now);
  // Adds the outgoing entries to an exchange that goes to the hub.
  void attach(anti_entropy::Exchange& exchange, Time now);

  // Runs the timers. `at_once`: the hub is about to learn of the unsent entries.
  void settle(bool at_once, Time now, Outbox& outbox);
  Time next_tick() const { return std::min({state.gather_at, state.ack_at, state.answer_due}); }
  // The schedule that a relay passes on.
  Schedule relayed_schedule(Time now) const;
  Duration unconfirmed_age(Time now) const {
    return state.sent.empty() ? Duration() : now - state.sent.front().item.born;
  }
  std::size_t size() const { return state.unsent.size() + state.sent.size(); }

 private:
  // When a gather must leave for a round: `first` with the margin for jitter, `last` without.
  struct Departure {
    Time first;
    Time last;
    std::uint32_t rounds_left;
  };

  std::optional<Departure> departure_after(Time time) const;
  Time answer_due_for(Time sent_at) const;
  bool confirm_omitted(std::uint64_t difference);
  void plan_gather(Time now);
  Time scheduled_gather(Time now) const;
  std::vector<Item> take_unsent(std::size_t bytes_max, Time now);
  template <typename Predicate>
  void remove_if(Predicate&& is_held);
  template <typename Predicate>
  void remove_sent_if(Predicate&& is_held);

  const RoundsOptions& options_;
  const anti_entropy::Store& store_;
  Peers& peers_;
};

}  // namespace bruit::core::rounds
