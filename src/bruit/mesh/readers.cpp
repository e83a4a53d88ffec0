#include "bruit/mesh/readers.h"

#include <string_view>

namespace bruit::mesh::detail {
namespace {

// The size of one ThreadReader's copy. A larger one needs fewer switches between the threads.
constexpr std::size_t batch_bytes = std::size_t{1} << 20;
// A watch that selects few keys would otherwise walk through all of them to fill its copy.
constexpr std::size_t batch_watch_steps = 2048;

std::mutex awaited_mutex;  // guards ThreadReader::awaited_ of all readers
thread_local ThreadReader* reader_of_this_thread = nullptr;

}  // namespace

std::atomic<std::uint64_t>& Reader::cancellations() {
  static std::atomic<std::uint64_t> count = 0;
  return count;
}

std::size_t InlineReader::pump(const TopicFeed& feed, std::size_t limit) {
  ReaderSetup& reader = setup();
  std::size_t steps = 0;
  while (steps < limit && !is_cancelled() &&
         (reader.watch ? reader.watch->next(reader.on_key_event)
                       : feed.next(reader.place, reader.on_value, reader.on_gap))) {
    ++steps;
    if (reader.is_signal) feed.skip_to_end(reader.place);
  }
  return steps;
}

ThreadReader::ThreadReader(ReaderSetup setup, std::thread::id member_thread,
                           std::function<void()> wake)
    : Reader(std::move(setup)), member_thread_(member_thread), wake_(std::move(wake)) {}

// The thread shares ownership, so here it has ended or is the calling thread.
ThreadReader::~ThreadReader() {
  if (thread_.joinable()) thread_.detach();
}

void ThreadReader::start() {
  const std::scoped_lock lock(join_mutex_);
  thread_ = std::thread([self = shared_from_this()] { self->run(); });
}

std::size_t ThreadReader::pump(const TopicFeed& feed, std::size_t /*limit*/) {
  const std::scoped_lock lock(mutex_);
  if (is_full_) return 0;
  items_.clear();
  bytes_.clear();
  passed_ = 0;
  const OnValue copy_value = [this](const Value& value) {
    items_.emplace_back(Copy{value, bytes_.size()});
    bytes_.append(value.topic).append(value.bytes);
  };
  const OnGap copy_gap = [this](const Gap& gap) { items_.emplace_back(gap); };
  const OnKeyEvent copy_key = [this](const KeyEvent& event) {
    items_.emplace_back(KeyCopy{event, bytes_.size()});
    bytes_.append(event.entry.key).append(event.entry.value);
  };
  KeyWatch* const watch = setup().watch.get();
  std::size_t steps = 0;
  while (bytes_.size() + items_.size() * sizeof(Item) < batch_bytes &&
         (watch != nullptr ? steps < batch_watch_steps && watch->next(copy_key)
                           : feed.next(setup().place, copy_value, copy_gap))) {
    ++steps;
  }
  is_full_ = !items_.empty();
  if (is_full_) changed_.notify_one();
  return steps;
}

void ThreadReader::run() {
  reader_of_this_thread = this;
  std::unique_lock lock(mutex_);
  while (true) {
    changed_.wait(lock, [this] { return is_full_ || is_cancelled(); });
    lock.unlock();
    for (std::size_t i = 0; !is_cancelled() && i < items_.size(); ++i) {
      passed_.store(i + 1, std::memory_order_release);
      deliver(items_[i]);
    }
    lock.lock();
    if (is_cancelled()) return;
    is_full_ = false;
    wake_();
  }
}

TopicFeed::Place ThreadReader::rest() {
  TopicFeed::Place place = setup().place;
  if (const std::size_t next = passed_; next < items_.size()) {
    const Gap* gap = std::get_if<Gap>(&items_[next]);
    place.position =
        (gap != nullptr ? gap->cursor : std::get<Copy>(items_[next]).value.cursor).position;
  }
  return place;
}

void ThreadReader::for_each_buffered(const OnKeyEvent& visit) {
  for (std::size_t i = passed_; i < items_.size(); ++i) {
    visit(event_of(std::get<KeyCopy>(items_[i])));
  }
}

KeyEvent ThreadReader::event_of(const KeyCopy& copy) const {
  KeyEvent event = copy.event;
  const std::string_view bytes = std::string_view(bytes_).substr(copy.offset);
  event.entry.key = bytes.substr(0, event.entry.key.size());
  event.entry.value = bytes.substr(event.entry.key.size(), event.entry.value.size());
  return event;
}

void ThreadReader::deliver(const Item& item) {
  if (const KeyCopy* copy = std::get_if<KeyCopy>(&item)) {
    setup().on_key_event(event_of(*copy));
    return;
  }
  if (const Gap* gap = std::get_if<Gap>(&item)) {
    if (setup().on_gap) setup().on_gap(*gap);
    return;
  }
  auto [value, offset] = std::get<Copy>(item);
  value.topic = std::string_view(bytes_).substr(offset, value.topic.size());
  value.bytes = std::string_view(bytes_).substr(offset + value.topic.size(), value.bytes.size());
  if (setup().on_value) setup().on_value(value);
}

void ThreadReader::cancel() {
  {
    const std::scoped_lock lock(mutex_);
    Reader::cancel();
  }
  changed_.notify_one();
  if (std::this_thread::get_id() == member_thread_ || !begin_await()) return;
  const std::scoped_lock lock(join_mutex_);
  if (thread_.joinable()) thread_.join();
  const std::scoped_lock awaited_lock(awaited_mutex);
  if (reader_of_this_thread != nullptr) reader_of_this_thread->awaited_ = nullptr;
}

// Returns false if this reader's thread is the caller or waits for it, however indirectly.
bool ThreadReader::begin_await() const {
  if (reader_of_this_thread == nullptr) return true;
  const std::scoped_lock lock(awaited_mutex);
  for (const ThreadReader* reader = this; reader != nullptr; reader = reader->awaited_) {
    if (reader == reader_of_this_thread) return false;
  }
  reader_of_this_thread->awaited_ = this;
  return true;
}

}  // namespace bruit::mesh::detail
