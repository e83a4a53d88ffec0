// TopicFeed: an index by topic of a core::Feed, and the reading of one topic.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "bruit/core/feed/feed.h"
#include "bruit/core/fifo.h"
#include "bruit/core/time.h"
#include "bruit/mesh/drop_record.h"
#include "bruit/mesh/mesh.h"

namespace bruit::mesh::detail {

class TopicFeed {
 public:
  // What one reader selects, and how far it has read.
  struct Place : core::Feed::Reader {
    Space space = 0;
    std::string label{};  // see stored_value.h; empty for all topics
    std::uint64_t end = std::numeric_limits<std::uint64_t>::max();  // it reads what is before this
    bool ignores_window = false;  // It counts late items as history.
    std::size_t index = 0;        // a guess of where its position is among those of its topic
  };

  // `feed` outlives it.
  explicit TopicFeed(const core::Feed& feed);
  TopicFeed(const TopicFeed&) = delete;
  TopicFeed& operator=(const TopicFeed&) = delete;

  // Follows every change of the feed. Readers stop before the position `readable_end`.
  void update(std::uint64_t readable_end);

  // Until member_now() reaches `end`, Cursor::now() stands before the first item that is not
  // history. `is_for_peeks` limits that to the readers with ReadOptions::is_peek.
  void open_restart_window(core::Time end, bool is_for_peeks = false) {
    restart_window_end_ = end;
    is_window_for_peeks_ = is_for_peeks;
  }
  // The position at which a reader of the window begins. Takes amortised constant time.
  std::uint64_t position_of_now() const;

  Place open(std::string_view topic, const ReadOptions& options) const;
  // Passes the reader's next value or gap to its callback, if that is not empty. Returns false if
  // there is none; `place` is then at the end. Logarithmic in the size of the topic. Adjacent gaps
  // are passed as one.
  bool next(Place& place, const OnValue& on_value, const OnGap& on_gap) const;
  void skip_to_end(Place& place) const { place.position = std::max(place.position, end_of(place)); }

  // These are the calls of Mesh.
  Cursor read(std::string_view topic, const ReadOptions& options, const OnValue& on_value,
              const OnGap& on_gap) const;
  Extent measure(std::string_view topic, const ReadOptions& options) const;
  std::size_t length(Space space, std::string_view topic) const;
  bool list_topics(std::string_view prefix, Space space,
                   const std::function<bool(std::string_view)>& visit) const;

  Cursor cursor_at(std::uint64_t position) const;
  const core::Feed& feed() const { return feed_; }

 private:
  using Positions = core::Fifo<std::uint64_t>;
  struct Topic {
    Space space = 0;
    Positions positions{};  // not empty
  };
  using Topics = std::unordered_map<std::string, Topic, TextHash, std::equal_to<>>;  // by label
  using Name = std::pair<Space, std::string_view>;

  static Name name_of(const Topics::value_type& topic);
  void forget_dropped_items();
  void index_new_items();

  std::uint64_t end_of(const Place& place) const;
  bool selects(const Place& place, std::uint64_t position) const;
  bool hides(const Place& place, std::uint64_t position) const;
  const Positions& positions_of(const Place& place) const;
  std::uint64_t next_position(Place& place) const;
  std::uint64_t previous_end(const Place& place) const;

  std::optional<Gap> take_missed(Place& place) const;
  Gap merge_gaps(std::uint64_t first, std::uint64_t end) const;
  std::uint64_t end_of_gaps(const Place& place, std::uint64_t position) const;
  void prefetch(const Place& place, std::size_t count, bool is_reversed) const;
  void pass_value(std::uint64_t position, const OnValue& on_value) const;
  std::size_t pass_run(Place& place, std::size_t limit, const OnValue& on_value) const;
  bool previous(Place& place, const OnValue& on_value, const OnGap& on_gap) const;
  Cursor read_reversed(Place place, std::size_t limit, const OnValue& on_value,
                       const OnGap& on_gap) const;
  void measure_values(Place& place, std::uint64_t end, std::size_t limit, Extent& extent) const;

  const core::Feed& feed_;
  std::uint64_t first_;  // the position of topic_of_[0]
  std::uint64_t readable_end_;
  std::vector<core::Feed::Run> runs_;  // also those that the feed has forgotten since the start
  mutable DropRecord drops_;           // by label; reading makes it more exact
  core::Time restart_window_end_ = core::Time::min();
  bool is_window_for_peeks_ = false;
  mutable std::uint64_t history_end_ = 0;  // every retained item before this position is history
  Topics topics_;
  // From the first list_topics() on, it has exactly `topics_`, and refers to their labels.
  mutable std::optional<std::set<Name>> names_;
  Positions gaps_;
  core::Fifo<Topics::value_type*> topic_of_;  // of each item of the feed; null for a gap
  std::array<std::size_t, std::size_t{all_spaces} + 1> space_lengths_{};
};

}  // namespace bruit::mesh::detail
