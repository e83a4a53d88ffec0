// Copies: a census of the members that hold what this member has written.
//
// A question lists all values and key writes that this process has completed. A peer answers as
// soon as it has them, and again when they are on its disk. Each question includes the earlier
// ones, so the calls of a batch share one, and an answer counts for all calls before it. A census
// only confirms: it neither sends the writes nor undoes them.
//
// A wait also covers the earlier processes of this member. A delete that finds nothing writes
// nothing, and rests on the delete of an earlier process or of another member. After a start and
// after such a delete, each peer must therefore once confirm the member's whole position, and the
// member's own journal must store it.
//
// A member counts the values of a gap although it never got them. Its answer therefore lists the
// end of its latest gap in each origin of the question, and is no copy for a call whose own values
// begin before that end. Earlier values do not matter, or one gap would fail all later calls.
//
// The number of a question depends on what it and all earlier ones list. A machine that is reverted
// to a snapshot counts its calls a second time, and would otherwise take the answer to an undone
// question for the answer to a new one.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <limits>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "bruit/core/keys/replica.h"
#include "bruit/core/member/position.h"
#include "bruit/core/roster/node.h"

namespace bruit::core {

class Copies {
 public:
  struct Wanted {
    std::size_t members = 1;  // other than this one
    bool is_durable = false;
    Time deadline{};
    bool is_local = false;  // It also waits for this member's journal.
    // What published() returned before the caller's first value. The default is for a caller that
    // has no value.
    std::uint64_t first_value = std::numeric_limits<std::uint64_t>::max();
  };
  struct Result {
    std::uint64_t number = 0;  // as begin() returned it
    std::size_t members = 0;
    bool is_stored = false;  // in this member's journal
    bool is_final = false;   // Gaps leave too few members, so a further call would fail too.
  };

  // `node` and `keys` outlive it. `random` keeps the answers to an earlier run from being counted.
  Copies(const roster::Node& node, const keys::Replica& keys, bool has_journal,
         std::uint64_t random);

  // This process has completed the entry.
  void note_published(const Entry& entry);
  // The number of those entries.
  std::uint64_t published() const { return published_; }
  // This member has reported these gaps, in this process or an earlier one.
  void note_gaps(std::span<const Gap> gaps);
  // Returns the number of the call. It ends when enough members have answered, or at its deadline.
  std::uint64_t begin(const Wanted& wanted);
  void receive(NodeId from, const roster::Update& update, Time now);
  // The peer may have restarted, and lost what it has confirmed. The next settle() asks again.
  void on_reconnected(NodeId peer);
  // Asks, answers and ends calls. It follows every batch of inputs.
  void settle(Time now, Outbox& outbox, std::vector<Result>& results);
  // Ends the calls that have enough answers, or whose deadline is at most `now`.
  void end_due(Time now, std::vector<Result>& results);
  Time next_settle() const { return std::min(deadline_, repeat_at_); }
  // Whether an answer or a call waits for the next write of the journal.
  bool awaits_journal() const;

 private:
  // The latest calls whose questions a peer has answered.
  struct Answered {
    std::uint64_t held = 0, durable = 0;
    std::uint64_t obsolete = 0;  // Answers for the calls up to this one do not count.
    std::uint64_t gap_end = 0;   // of its latest gap in this process's values, as in published()
  };
  struct Call {
    Wanted wanted;
    std::uint64_t keys_revision;  // that this member's journal needs
  };
  struct Asked {
    std::uint64_t question, last_call;
  };
  struct Owed {
    roster::Update question;
    Time asked_at;
    std::optional<std::uint64_t> keys_revision{};  // of the journal; set once the member holds all
    bool is_answered = false;                      // apart from the disk
  };

  void ask(Time now, Outbox& outbox);
  void make_question();
  void repeat(NodeId peer, Outbox& outbox) const;
  void add_whole_position(roster::Update& question) const;
  bool is_stored(const Call& call) const;
  Result result_of(std::uint64_t number, const Call& call) const;
  void list_gaps(const roster::Update& question, std::vector<roster::Prefix>& gaps) const;
  void answer(NodeId peer, std::deque<Owed>& owed, Outbox& outbox) const;
  std::uint64_t last_asked() const { return asked_.empty() ? 0 : asked_.back().last_call; }
  const anti_entropy::Store& log() const { return node_.rounds().replica().store(); }

  const roster::Node& node_;
  const keys::Replica& keys_;
  bool has_journal_;

  std::map<Origin, std::uint64_t> origins_;  // of this process, with published() before each
  std::uint64_t published_ = 0;
  std::uint64_t last_number_ = 0;       // of a call
  std::map<std::uint64_t, Call> open_;  // by number
  roster::Update question_;             // the latest
  std::deque<Asked> asked_;             // the questions whose answers count, oldest first
  std::map<NodeId, Answered> answered_;
  // This position belongs to every question from this call on.
  Position whole_;
  std::uint64_t whole_from_ = 0;
  std::uint64_t whole_revision_ = 0;          // of the keys' journal, which includes that position
  std::optional<std::uint64_t> idle_writes_;  // of the keys, at that time
  std::uint64_t seen_durable_revision_ = 0;
  Time deadline_ = Time::max(), repeat_at_ = Time::max();

  std::map<NodeId, std::deque<Owed>> owed_;   // by asker, oldest first
  std::map<Origin, std::uint64_t> gap_ends_;  // of the latest gap in each origin that has one
};

}  // namespace bruit::core
