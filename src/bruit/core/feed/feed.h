// Feed: the values and gaps that one member has delivered, in order, for subscribers to read.
//
//     feed.append(outbox, now);                         // after every call of the strategy
//     while (auto event = feed.next(reader)) ...        // for each subscriber, at its own pace
//     Time again = feed.trim(now);
//
// F1 Order    Items have consecutive positions, from 1. With a journal, positions continue across
//             restarts, and a durable item keeps its cursor.
// F2 Trim     The feed drops its oldest items by the log's Retention. It never waits for a reader.
// F3 Missed   A reader whose next item was dropped gets one event without an item, and continues
//             at the oldest retained item. So does a cursor of a run that the feed does not know:
//             one of another member, or of an earlier run without a journal.
// F4 Repeats  Items are readable before they are durable. A cursor beyond the durable end of its
//             run resumes at that end, so a reader can see a value again. Origin and sequence
//             number identify the repeat.
// F5 History  A reader "from now" skips values that were published before this run started, and
//             gaps that hold only such values. backdate_start() moves that time back, and
//             a restart window (restart_window.h) replaces the rule.
// F6 Merge    Adjacent gaps of one outbox become one item. Its origin is the default, and its range
//             starts at zero and has the size of all of them, unless one has an unknown size.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "bruit/core/check.h"
#include "bruit/core/entry.h"
#include "bruit/core/feed/cursor.h"
#include "bruit/core/retention.h"
#include "bruit/core/strategy.h"
#include "bruit/core/time.h"

namespace bruit::core {

class Feed {
 public:
  struct Item {
    std::variant<Entry, Gap> content;  // Gap::position is zero
    Time born;                         // when the value was published, or the gap reported
    bool is_history = false;           // F5
    bool is_late = false;              // It arrived in this run, and is history without a window.

    // Exactly one of these is not null.
    const Entry* entry() const { return std::get_if<Entry>(&content); }
    const Gap* gap() const { return std::get_if<Gap>(&content); }
  };

  struct Run {
    std::uint64_t number = 0;
    std::uint64_t first = 1;  // the position of its first item
    friend bool operator==(const Run&, const Run&) = default;
  };

  // What a journal restores of earlier runs.
  struct Stored {
    std::vector<Run> runs;
    std::uint64_t first = 1;  // the position of items[0]
    std::deque<Item> items;
    std::vector<Gap> waiting{};  // see Feed::waiting()

    // Accounts for the next position, whose entry the log has dropped.
    void append_dropped(const Origin& origin, std::uint64_t sequence);
  };

  // The state of one subscriber. It is valid for the Feed object that returned it.
  struct Reader {
    std::uint64_t position = 1;  // of the next item
    bool has_missed = false;     // the next event is that of F3
    bool skips_history = false;
  };

  struct Event {
    Cursor cursor;     // open() resumes after this event
    const Item* item;  // null if the reader has missed items (F3); valid until trim()
  };

  // The feed remembers this many runs that added no durable item. F3 applies to older ones.
  static constexpr std::size_t empty_runs_max = 256;

  // `run` comes from new_run(), and is above every stored run.
  Feed(const Retention& retention, std::uint64_t run, Time now);
  Feed(const Retention& retention, std::uint64_t run, Time now, Stored stored);

  // Lets history (F5) end `window` before the start of this run, also among the stored items. It
  // precedes the first append() of an outbox.
  void backdate_start(Duration window);
  // Makes no item of this run history, whatever its age.
  void end_history();
  // `position` is retained, and no reader is open yet.
  void set_history(std::uint64_t position, bool is_history);

  // Adds the deliveries and gaps of `outbox`, which must not be passed twice.
  void append(const Outbox& outbox, Time now);
  void append(Item item);
  // Applies F2, and returns when an item expires next, or Time::max().
  Time trim(Time now);
  // Instead of trim(), for a feed that follows a log: drops the oldest items until at most
  // `entries` values are left, and then the gaps at the front that are `gap_age_max` old.
  Time trim_to(std::size_t entries, Duration gap_age_max, Time now);

  // Returns a reader of the items after `cursor`. Every cursor is valid input.
  Reader open(Cursor cursor) const;
  Reader open_from_now() const { return {.position = end(), .skips_history = true}; }
  // Returns the reader's next event and advances it, or returns nothing at the end of the feed.
  std::optional<Event> next(Reader& reader) const;
  // The first half of next(), for a caller that finds items through an index of its own: moves the
  // reader to a retained position, and returns the cursor of the event of F3 if one is due.
  std::optional<Cursor> take_missed(Reader& reader) const;

  // The retained positions are those from first() until before end().
  std::uint64_t first() const { return first_; }
  std::uint64_t end() const { return end_; }
  // Takes constant time. `position` is retained.
  const Item& at(std::uint64_t position) const {
    BRUIT_CHECK(position >= first_ && position < end_);
    return items_[static_cast<std::size_t>(position - first_)];
  }
  // `position` is retained or first() - 1. Logarithmic in the number of runs.
  Cursor cursor_at(std::uint64_t position) const;
  // Return the first retained position whose cursor is at least, or above, `cursor`; or end().
  // They only compare numbers, as a range query does, and apply neither F3 nor F4.
  std::uint64_t lower_bound(Cursor cursor) const;
  std::uint64_t upper_bound(Cursor cursor) const;

  std::size_t bytes() const { return bytes_; }            // counted as in Retention::bytes_max
  const std::vector<Run>& runs() const { return runs_; }  // ascending; the last is this run
  // Ranges of entries that the log holds and the feed will get later. A journal stores them.
  const std::vector<Gap>& waiting() const { return waiting_; }
  void set_waiting(std::vector<Gap> ranges) { waiting_ = std::move(ranges); }

 private:
  std::uint64_t end_of(std::vector<Run>::const_iterator run) const;
  void forget_empty_runs();
  void drop_oldest();
  void forget_dropped_runs();

  Retention retention_;
  Time constructed_;
  Time started_;  // where history ends; at most `constructed_`
  std::vector<Run> runs_;
  std::uint64_t first_;
  std::deque<Item> items_;
  std::uint64_t end_ = first_ + items_.size();  // always, because the size of a deque is slow
  std::size_t bytes_ = 0;
  std::size_t entries_ = 0;          // the items that are not gaps
  std::uint64_t only_history_from_;  // all dropped items from this position on were history
  std::vector<Gap> waiting_;
};

}  // namespace bruit::core
