// Places: within the default restart window, a subscription resumes only in the *place* of one that
// the restart has ended. Any other begins from now, as in Redis. Without that limit, a worker that
// reconnects after each message would get the same message until the window ends.
//
// P1 Record   The agent records its subscriptions and what their clients have received, at an
//             orderly stop and about once per second while either changes. The next process has one
//             place for each. All places of a channel begin where its slowest subscriber was.
// P2 Closed   A subscription counts for 5 s after its connection has closed, unless a new one of
//             its channel and owner has replaced it. A client that keeps reconnecting thus leaves
//             one place.
// P3 Use      A place is used up when its messages are in the client's socket. It is vacant again
//             if the connection ends before that.
// P4 Vacant   A vacant place lasts until the window ends, and survives a further restart.
// P5 Crash    After a crash, a channel without a record has one place, from the last record on.
// P6 Earlier  If the previous process has left no record, every subscription resumes. For P4, each
//             channel that none has resumed then has one place.
// P7 Owner    Any client can take a place once, because a subscriber may return under another name
//             or address. The place then stays reserved for its *owner*: the name of its client, or
//             without a name the client's host. The places of P5 and P6 have no owner.
//
// Positions are cursors, so one that the journal had not stored stands for the journal's end. With
// an explicit --restart-window there are no places, and every subscription resumes.
#pragma once

#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "bruit/agent/server/subscribers/place_file.h"
#include "bruit/agent/server/subscribers/resumption.h"
#include "bruit/agent/server/turns.h"

namespace bruit::agent {

class Places {
 public:
  // Stores the first record before it returns.
  explicit Places(Server& server);

  // Whether the places, rather than the mesh's restart window, select the stored messages.
  bool has_inherited() const { return has_inherited_; }

  // A subscription begins at `now`. If it may resume and does, returns where it begins instead.
  std::optional<mesh::Cursor> begin(Session& session, Resumption::Kind kind, std::string_view name,
                                    bool may_resume, mesh::Cursor now);
  void end(Session& session, Resumption::Kind kind, std::string_view name);
  // The session will be sent nothing more. Later calls for it do nothing.
  void note_closed(Session& session);
  // The log has grown.
  void note_messages() { schedule_round(); }
  // Stores the record of an orderly stop. Later calls do nothing.
  void stop();

 private:
  struct Closed {
    std::uint64_t subscriber;
    TurnClock::time_point until;
  };

  bool is_recorded(Session& session) const;
  bool has_window() const;
  std::string owner_of(Session& session) const;
  std::optional<mesh::Cursor> take_place(const std::string& name, const std::string& owner);
  void replace_closed(const std::string& name, const std::string& owner);
  void expire();
  bool note_lag(Session& session, mesh::Cursor received);
  void select_due_changes();

  // A round updates the record and writes it.
  void schedule_round();
  void begin_round();
  void continue_round(mesh::Cursor received);
  template <typename Step>
  void run_at(TurnClock::time_point time, Step step);

  Server& server_;
  std::optional<PlaceFile> file_;  // empty if nothing is recorded
  PlaceRecord record_;
  bool has_inherited_ = false;
  std::size_t vacancies_max_ = 0;  // P5 ends when the record has this many

  std::deque<Closed> closed_;  // oldest first
  // Their subscriptions in the record: the name, the owner and the subscriber.
  std::set<std::tuple<std::string, std::optional<std::string>, std::uint64_t>> replaceable_;

  boost::asio::steady_timer timer_;
  TurnClock::time_point round_began_;
  std::vector<std::weak_ptr<Session>> unvisited_;  // by the present round
  bool is_round_scheduled_ = false;                // or running
  bool is_round_due_ = false;  // The present or the latest round may lack a change.
};

}  // namespace bruit::agent
