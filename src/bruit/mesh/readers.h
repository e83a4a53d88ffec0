// The two kinds of subscription. Each is a place in the feed, so a slow one costs no memory, or
// else a watch of keys.
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <utility>
#include <variant>
#include <vector>

#include "bruit/mesh/key_value/key_watch.h"
#include "bruit/mesh/topic_feed.h"

namespace bruit::mesh::detail {

struct ReaderSetup {
  TopicFeed::Place place;
  OnValue on_value;
  OnGap on_gap;
  // In place of the three above.
  std::unique_ptr<KeyWatch> watch{};
  OnKeyEvent on_key_event{};
  bool is_signal = false;  // An inline reader skips all that has arrived after its first item.
};

class Reader {
 public:
  explicit Reader(ReaderSetup setup)
      : setup_(std::move(setup)), first_position_(setup_.place.position) {}
  virtual ~Reader() = default;

  // Called on the member's thread when the feed may have grown. Returns the steps that it has
  // taken, each of which passes at most one item. On the member's thread, it passes up to `limit`
  // items.
  virtual std::size_t pump(const TopicFeed& feed, std::size_t limit) = 0;
  virtual void cancel() {
    if (!is_cancelled_.exchange(true)) ++cancellations();
  }
  // Of all readers in this process. A change tells a member to look for cancelled ones.
  static std::atomic<std::uint64_t>& cancellations();
  bool is_cancelled() const { return is_cancelled_; }
  // These two are called on the member's thread. The watch must end there, after the last pump().
  KeyWatch* watch() const { return setup_.watch.get(); }  // null in a subscription
  void release() { setup_.watch.reset(); }
  // A watch that has nothing to pass sleeps, and gets no pump(). These two return whether they have
  // changed that.
  bool fall_asleep() { return is_asleep_ = setup_.watch && setup_.watch->is_idle(); }
  bool wake_up() { return std::exchange(is_asleep_, false); }
  bool is_asleep() const { return is_asleep_; }

  // These three are called on the member's thread. A subscription has passed to its callbacks what
  // it selects from first_position() to rest().
  std::uint64_t first_position() const { return first_position_; }
  virtual TopicFeed::Place rest() { return setup_.place; }
  // Visits the events that the reader has taken from its watch, and not passed to its callback.
  virtual void for_each_buffered(const OnKeyEvent& /*visit*/) {}

 protected:
  ReaderSetup& setup() { return setup_; }

 private:
  ReaderSetup setup_;
  std::uint64_t first_position_;
  std::atomic<bool> is_cancelled_ = false;
  bool is_asleep_ = false;
};

// Runs the callbacks on the member's thread.
class InlineReader final : public Reader {
 public:
  using Reader::Reader;
  std::size_t pump(const TopicFeed& feed, std::size_t limit) override;
};

// Runs the callbacks on a thread of its own, from a copy of one batch of items.
class ThreadReader final : public Reader, public std::enable_shared_from_this<ThreadReader> {
 public:
  // The reader's thread calls `wake` when it wants pump() to be called.
  ThreadReader(ReaderSetup setup, std::thread::id member_thread, std::function<void()> wake);
  ~ThreadReader() override;

  void start();
  std::size_t pump(const TopicFeed& feed, std::size_t limit) override;
  void cancel() override;
  TopicFeed::Place rest() override;
  void for_each_buffered(const OnKeyEvent& visit) override;

 private:
  struct Copy {
    Value value;  // only the sizes of its views are valid
    std::size_t offset;
  };
  struct KeyCopy {
    KeyEvent event;  // likewise
    std::size_t offset;
  };
  using Item = std::variant<Copy, Gap, KeyCopy>;

  void run();
  bool begin_await() const;
  KeyEvent event_of(const KeyCopy& copy) const;
  void deliver(const Item& item);

  std::thread::id member_thread_;
  std::function<void()> wake_;

  // The batch belongs to the reader's thread while `is_full_`, and otherwise to the member's.
  std::vector<Item> items_;
  std::string bytes_;
  std::atomic<std::size_t> passed_ = 0;  // the first items of the batch, whose callback has begun
  std::mutex mutex_;
  std::condition_variable changed_;
  bool is_full_ = false;

  std::mutex join_mutex_;
  std::thread thread_;
  const ThreadReader* awaited_ = nullptr;  // a callback is cancelling that reader
};

}  // namespace bruit::mesh::detail
