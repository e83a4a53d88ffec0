#include "bruit/mesh/restart/restart.h"

#include <algorithm>
#include <chrono>

#include "bruit/mesh/member_clock.h"

namespace bruit::mesh::detail {
namespace {

// The pause between two writes of the record. It grows with the changed keys, because the member's
// thread encodes all of them for each write.
constexpr Duration record_pause_min = std::chrono::milliseconds(250);
constexpr Duration record_pause_per_key_byte = std::chrono::nanoseconds(100);
// With WindowScope::peeks_after_restart, a crash repeats the events of the expiries of this time.
constexpr Duration expiry_record_delay = std::chrono::seconds(1);

}  // namespace

Restart::Restart(const Options& options, const core::Member& member, const TopicFeed& feed,
                 core::RestartWindow window, const std::optional<RestartRecord>& inherited)
    : options_(options),
      member_(member),
      feed_(feed),
      window_(std::move(window)),
      keys_(options.restart_window > Duration::zero()) {
  if (options.data_dir.empty()) return;
  file_ = std::filesystem::absolute(options.data_dir / RestartRecord::file_name);
  const std::uint64_t recorded_run = inherited && inherited->items ? inherited->items->run : 0;
  for (const core::Feed::Run& run : feed.feed().runs()) {
    if (run.number >= recorded_run && core::DueItems{.run = run.number}.describes(feed.feed())) {
      previous_runs_.push_back(run.number);
    }
  }
  if (!keys_.is_open()) {
    // The record of an earlier, orderly stop would hide a crash of this process from the next one.
    std::error_code ignored;
    std::filesystem::remove(file_, ignored);
    return;
  }
  inherit_keys(inherited);
  end_write(store_restart_record(file_, encode_crash_record(member_now())));
}

// A key that has expired during the downtime is restored as hidden, which the member does not
// report as a change.
void Restart::inherit_keys(const std::optional<RestartRecord>& inherited) {
  if (inherited) {
    for (const auto& key : inherited->keys) keys_.note_change(key.space, key.name, key.has_expired);
  }
  const bool has_had_keys = !member_.keys().state().counts().all().empty();
  if (has_had_keys && (!inherited || inherited->lacks_keys)) keys_.note_gap();
  const Duration reported_until =
      inherited ? inherited->expired_until : wall_clock_now() - options_.restart_window;
  const core::keys::Table& table = member_.keys().state().table();
  const core::keys::Lives& lives = table.lives();
  table.for_each_from(0, [&](const core::keys::Table::Slot& slot) {
    const core::keys::PackedRow& row = *slot.row;
    if (row.is_touch() || (!row.expires() && !table.has_touches())) return true;
    const core::keys::KeyRows rows = table.rows_of(row.name());
    if (!lives.counts(rows) && lives.wall(lives.hides_at(row, rows)) >= reported_until) {
      keys_.note_change(static_cast<Space>(row.space()), row.key(), true);
    }
    return true;
  });
}

// --- What the readers were sent ---

void Restart::note(Cursor cursor, core::Sending sending) {
  if (!file_.empty()) window_.note(feed_.feed(), cursor.position, sending);
}

// A gap concerns every topic, so it stays due for the readers of the others.
void Restart::note_passed(TopicFeed::Place place, std::uint64_t end) {
  if (options_.restart_window == Duration::zero()) return;
  place.end = end;
  const OnValue on_value = [this](const Value& value) { note(value.cursor, core::Sending::sent); };
  while (feed_.next(place, on_value, {})) {
  }
}

void Restart::note_read(std::string_view topic, const ReadOptions& options, Cursor next) {
  const bool is_from_now = options.skip_history || options.after == Cursor::now();
  if (!is_from_now || options.is_peek || options.is_reversed || file_.empty() ||
      options_.restart_window == Duration::zero() || !is_for_all_readers()) {
    return;
  }
  const TopicFeed::Place rest =
      feed_.open(topic, {.after = next, .skip_history = true, .space = options.space});
  begin_subscription(rest);
  end_subscription(feed_.open(topic, options).position, rest, 0, member_now());
}

void Restart::begin_subscription(const TopicFeed::Place& place) {
  if (tracks(place)) ended_.erase({place.space, place.label});
}

void Restart::end_subscription(std::uint64_t first, const TopicFeed::Place& rest,
                               std::uint64_t owed_end, core::Time now) {
  if (!tracks(rest)) return;
  TopicFeed::Place passed = rest;
  passed.position = first;
  note_passed(std::move(passed), rest.position);
  ended_.emplace(Selection(rest.space, rest.label), EndedReader{rest, owed_end, now});
  if (ended_.size() > 2 * ended_kept_) forget_old_readers(now);
}

void Restart::forget_old_readers(core::Time now) {
  std::erase_if(ended_, [&](const auto& entry) {
    return entry.second.ended + options_.restart_window < now;
  });
  ended_kept_ = ended_.size();
}

void Restart::note_owed(const EndedReader& reader) {
  const auto owe = [&](const auto& item) {
    const std::uint64_t position = item.cursor.position;
    if (position < reader.owed_end || window_.sending_of(position) == core::Sending::not_sent) {
      note(item.cursor, core::Sending::owed);
    }
  };
  const OnValue on_value = owe;
  const OnGap on_gap = owe;
  for (TopicFeed::Place place = reader.rest; feed_.next(place, on_value, on_gap);) {
  }
}

// --- The record ---

// Without a new record, a crash would repeat the events of all expiries since the last one.
void Restart::note_expiry(core::Time now) {
  const Duration delay = is_for_all_readers() ? options_.restart_window / 2 : expiry_record_delay;
  stale_at_ = std::min(stale_at_, now + delay);
}

RestartRecord Restart::make_record(core::DueItems items, DueChanges due, core::Time now) const {
  const core::keys::Lives& lives = member_.keys().state().table().lives();
  RestartRecord record{
      .items = std::move(items),
      .expired_until = lives.wall(std::min(member_.running_clock(now), lives.next_change()))};
  keys_.add_due_to(record, due);
  return record;
}

// The journal stores a change before any watch is sent it, and does not store that it was sent. A
// process that crashes can therefore have owed changes that this record does not list.
std::string Restart::encode_crash_record(core::Time now) const {
  RestartRecord record = make_record(window_.after_crash(), DueChanges::unsent, now);
  if (options_.restart_window == Duration::zero()) record.items.reset();
  record.lacks_keys = true;
  return encode_restart_record(record);
}

core::Time Restart::advance(core::Time now) {
  // A new member with the other scope has no window, but its successor has one.
  if (options_.restart_window == Duration::zero() && is_for_all_readers()) return core::Time::max();
  if (window_.advance(feed_.feed(), now)) is_stale_ = true;
  if (keys_.is_open() && !window_.is_open(now)) keys_.close();
  if (keys_.take_is_modified()) is_stale_ = true;
  if (now >= stale_at_) {
    stale_at_ = core::Time::max();
    is_stale_ = true;
  }
  const core::Time next = std::min(window_.next_advance(feed_.feed()), stale_at_);
  if (file_.empty() || (!is_stale_ && !writing_.valid())) return next;
  if (now >= write_at_) continue_writing(now);
  return std::min(next, write_at_);
}

// The write has a thread of its own, so that a disk that hangs holds up no reader.
void Restart::continue_writing(core::Time now) {
  write_at_ = now + record_pause_min;
  if (writing_.valid()) {
    if (writing_.wait_for(Duration::zero()) != std::future_status::ready) return;
    end_write(writing_.get());
  }
  if (!std::exchange(is_stale_, false)) return;
  write_at_ += static_cast<Duration::rep>(keys_.bytes()) * record_pause_per_key_byte;
  try {
    writing_ = std::async(std::launch::async, [file = file_, bytes = encode_crash_record(now)] {
      return store_restart_record(file, bytes);
    });
  } catch (const std::system_error& no_thread) {
    end_write(no_thread.code());
  }
}

void Restart::end_write(std::error_code error) {
  const bool had_failed = std::exchange(has_write_failed_, static_cast<bool>(error));
  if (!error) return;
  is_stale_ = true;
  if (had_failed || options_.restart_window == Duration::zero()) return;
  options_.log(LogLevel::warning, "Cannot write " + file_.string() + ": " + error.message() +
                                      ". The next restart window may repeat or miss messages. "
                                      "Check the disk.");
}

// A process without a window stores a record too, because its successor may have one.
void Restart::stop(std::uint64_t unread, core::Time now) {
  if (file_.empty()) return;
  forget_old_readers(now);
  for (const auto& [selection, reader] : ended_) note_owed(reader);
  if (writing_.valid()) end_write(writing_.get());
  const core::DueItems items = window_.after_stop(feed_.feed(), unread, now);
  end_write(
      store_restart_record(file_, encode_restart_record(make_record(items, due_changes_, now))));
}

}  // namespace bruit::mesh::detail
