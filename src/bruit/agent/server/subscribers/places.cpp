#include "bruit/agent/server/subscribers/places.h"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <utility>

#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"

namespace bruit::agent {
namespace {

constexpr TurnClock::duration record_interval = std::chrono::seconds(1);
// A round gives the messages this long to reach their subscribers. Only a slower subscriber needs a
// position of its own. Linux delays an acknowledgement by up to 200 ms.
constexpr TurnClock::duration receipt_time = std::chrono::milliseconds(250);
// A round asks the socket of each active subscriber. Requests wait at most this long for that.
constexpr TurnClock::duration round_share = std::chrono::microseconds(200);
constexpr TurnClock::duration closed_time = std::chrono::seconds(5);
// So many names can take the place that P5 gives them.
constexpr std::size_t unlisted_names_max = std::size_t{1} << 18;

// The file stores these letters, so they never change.
std::string place_name(Resumption::Kind kind, std::string_view name) {
  const char other = kind == Resumption::Kind::shard ? 's' : 'c';
  return (kind == Resumption::Kind::pattern ? 'p' : other) + std::string(name);
}

bool is_place_for_key_events(std::string_view name) {
  return name.starts_with("c__key") || name.starts_with("p__key");
}

}  // namespace

Places::Places(Server& server) : server_(server), timer_(server.context()) {
  if (!server.is_durable()) return;
  const mesh::Options& options = server.config().mesh;
  if (server.has_window_for_streams()) {
    std::error_code ignored;
    std::filesystem::remove(options.data_dir / PlaceFile::name, ignored);
    return;
  }
  const mesh::Mesh& mesh = server.mesh();
  file_.emplace(options.data_dir);
  PlaceRecord::Progress initial{.run = mesh.run(), .received = mesh.end()};
  if (mesh.is_in_restart_window()) initial.unlisted_start = mesh.subscription_start();
  const std::optional<PlaceRecord> previous = file_->load();
  has_inherited_ =
      mesh.is_in_restart_window() && previous && mesh.is_previous_run(previous->progress().run);
  if (has_inherited_) {
    record_ = previous->successor(initial);
  } else {
    record_.set_progress(initial);
  }
  vacancies_max_ = record_.vacancies().size() + unlisted_names_max;
  file_->write(record_);
  if (has_window()) schedule_round();
}

bool Places::is_recorded(Session& session) const {
  return file_ && server_.has_mesh() && !session.state().subscriptions.has_closed;
}

bool Places::has_window() const {
  return !record_.vacancies().empty() || record_.progress().unlisted_start;
}

// --- Subscriptions ---

// A connection keeps its owner while it has subscriptions. The file stores these texts.
std::string Places::owner_of(Session& session) const {
  const ClientState& state = session.state();
  if (const auto* const known = record_.find(state.id); known != nullptr && known->owner) {
    return *known->owner;
  }
  return state.name.empty() ? state.host : "name " + state.name;
}

std::optional<mesh::Cursor> Places::take_place(const std::string& name, const std::string& owner) {
  if (!record_.vacancies().contains(name)) {
    PlaceRecord::Progress progress = record_.progress();
    if (!progress.unlisted_start) return std::nullopt;
    record_.add_place(name, std::nullopt, *progress.unlisted_start);
    if (record_.vacancies().size() > vacancies_max_) progress.unlisted_start.reset();
    record_.set_progress(progress);
  }
  const PlaceRecord::Vacancy& vacancy = record_.vacancies().at(name);
  const auto own = vacancy.reserved.find(owner);
  const bool is_owner = own != vacancy.reserved.end();
  if (!is_owner && vacancy.count == 0) return std::nullopt;
  if (is_owner) record_.set_reserved(name, owner, own->second - 1);
  // An owner leaves one open place for each absent owner, which may return under another name.
  if (vacancy.count > (is_owner ? vacancy.reserved.size() : 0)) {
    record_.set_vacancy(name, vacancy.count - 1, vacancy.start);
  }
  // A disconnection for what the retention has dropped would recur at each attempt.
  return std::max(vacancy.start, server_.mesh().start());
}

void Places::replace_closed(const std::string& name, const std::string& owner) {
  const auto found = replaceable_.lower_bound({name, owner, 0});
  if (found == replaceable_.end()) return;
  const auto& [closed_name, closed_owner, subscriber] = *found;
  if (closed_name != name || closed_owner != owner) return;
  record_.remove(subscriber, name);
  replaceable_.erase(found);
}

std::optional<mesh::Cursor> Places::begin(Session& session, Resumption::Kind kind,
                                          std::string_view name, bool may_resume,
                                          mesh::Cursor now) {
  std::optional<mesh::Cursor> start;
  if (may_resume && !has_inherited_) start = server_.mesh().subscription_start();
  if (!is_recorded(session)) return start;
  const std::string full_name = place_name(kind, name);
  const std::string owner = owner_of(session);
  if (const auto place = may_resume ? take_place(full_name, owner) : std::nullopt) {
    start = start.value_or(*place);
    session.state().subscriptions.claims.push_back(full_name);
  } else {
    replace_closed(full_name, owner);
  }
  const std::uint64_t id = session.state().id;
  record_.add(id, full_name, start.value_or(now));
  record_.set_owner(id, owner);
  // The present round may have visited the session already.
  if (start) record_.set_lag(id, std::min(*start, record_.find(id)->lag.value_or(*start)));
  schedule_round();
  return start;
}

void Places::end(Session& session, Resumption::Kind kind, std::string_view name) {
  if (!is_recorded(session)) return;
  record_.remove(session.state().id, place_name(kind, name));
  schedule_round();
}

void Places::note_closed(Session& session) {
  if (!is_recorded(session)) return;
  const std::uint64_t id = session.state().id;
  Subscriptions& subscriptions = session.state().subscriptions;
  subscriptions.has_closed = true;
  if (record_.find(id) == nullptr) return;
  const mesh::Cursor received = server_.channels().measure_received(session);
  record_.set_lag(id, received);
  if (!server_.mesh().is_in_restart_window()) subscriptions.claims.clear();
  for (const std::string& name : std::exchange(subscriptions.claims, {})) {
    const PlaceRecord::Subscriber* const subscriber = record_.find(id);
    if (subscriber == nullptr || !subscriber->starts.contains(name)) continue;
    record_.add_place(name, subscriber->owner, std::max(received, subscriber->starts.at(name)));
    record_.remove(id, name);
  }
  if (const PlaceRecord::Subscriber* const subscriber = record_.find(id)) {
    for (const auto& [name, start] : subscriber->starts) {
      replaceable_.emplace(name, subscriber->owner, id);
    }
    closed_.push_back({id, TurnClock::now() + closed_time});
  }
  schedule_round();
}

// --- The record ---

void Places::expire() {
  const TurnClock::time_point now = TurnClock::now();
  for (; !closed_.empty() && closed_.front().until <= now; closed_.pop_front()) {
    const std::uint64_t id = closed_.front().subscriber;
    if (const PlaceRecord::Subscriber* const subscriber = record_.find(id)) {
      for (const auto& [name, start] : subscriber->starts) {
        replaceable_.erase({name, subscriber->owner, id});
      }
    }
    record_.remove_all(id);
  }
  if (!has_window() || server_.mesh().is_in_restart_window()) return;
  record_.clear_vacancies();
  record_.set_progress({.run = record_.progress().run, .received = record_.progress().received});
}

// Returns whether the session has received less than `received`.
bool Places::note_lag(Session& session, mesh::Cursor received) {
  if (!is_recorded(session) || session.state().subscriptions.empty()) return false;
  const mesh::Cursor own = server_.channels().measure_received(session);
  record_.set_lag(session.state().id, own < received ? std::optional(own) : std::nullopt);
  return own < received;
}

template <typename Step>
void Places::run_at(TurnClock::time_point time, Step step) {
  timer_.expires_at(time);
  timer_.async_wait([step](ErrorCode error) {
    if (!error) step();
  });
}

void Places::schedule_round() {
  is_round_due_ = true;
  if (!file_ || std::exchange(is_round_scheduled_, true)) return;
  run_at(round_began_ + record_interval, [this] { begin_round(); });
}

void Places::begin_round() {
  round_began_ = TurnClock::now();
  is_round_due_ = false;
  run_at(round_began_ + receipt_time, [this, received = server_.channels().delivered()] {
    for (Session* session : server_.channels().subscribers()) {
      unvisited_.push_back(session->weak_from_this());
    }
    continue_round(received);
  });
}

void Places::continue_round(mesh::Cursor received) {
  const TurnClock::time_point until = TurnClock::now() + round_share;
  while (!unvisited_.empty()) {
    const std::shared_ptr<Session> session = unvisited_.back().lock();
    unvisited_.pop_back();
    if (session && note_lag(*session, received)) is_round_due_ = true;
    if (TurnClock::now() < until) continue;
    return run_at(until, [this, received] { continue_round(received); });
  }
  expire();
  PlaceRecord::Progress progress = record_.progress();
  progress.received = received;
  record_.set_progress(progress);
  file_->begin_write(record_);
  is_round_scheduled_ = false;
  if (is_round_due_ || has_window() || !closed_.empty() || file_->is_unsettled()) schedule_round();
}

// Keyspace events have no position. The mesh keeps a set of changed keys for all places together.
void Places::select_due_changes() {
  const bool is_awaited = std::ranges::any_of(record_.vacancies(), [](const auto& entry) {
    return !entry.second.empty() && is_place_for_key_events(entry.first);
  });
  if (is_awaited) {
    server_.mesh().set_due_changes(mesh::DueChanges::all);
  } else if (!record_.progress().unlisted_start) {
    server_.mesh().set_due_changes(mesh::DueChanges::owed);
  }
}

void Places::stop() {
  if (!file_) return;
  timer_.cancel();
  expire();
  PlaceRecord::Progress progress = record_.progress();
  progress.received = server_.channels().delivered();
  progress.has_stopped = true;
  for (Session* session : server_.channels().subscribers()) note_lag(*session, progress.received);
  record_.set_progress(progress);
  select_due_changes();
  file_->write(record_);
  file_.reset();
}

}  // namespace bruit::agent
