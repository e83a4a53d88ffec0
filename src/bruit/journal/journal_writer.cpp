#include "bruit/journal/journal_writer.h"

#include <utility>

#include "bruit/core/check.h"

namespace bruit::journal {

JournalWriter::JournalWriter(JournalFile file, std::function<void()> on_written)
    : file_(std::move(file)), on_written_(std::move(on_written)), thread_([this] { run(); }) {}

JournalWriter::~JournalWriter() {
  {
    const std::lock_guard lock(mutex_);
    ends_ = true;
  }
  changed_.notify_all();
  thread_.join();
}

void JournalWriter::write(std::span<const core::Entry> entries) { commit(transaction_of(entries)); }

void JournalWriter::commit(Transaction transaction) {
  {
    const std::lock_guard lock(mutex_);
    BRUIT_CHECK(!has_work_ && !written_);
    transaction_ = std::move(transaction);
    has_work_ = true;
  }
  changed_.notify_all();
}

std::optional<JournalWriter::Written> JournalWriter::take_written(core::Duration timeout) {
  std::unique_lock lock(mutex_);
  if (timeout > core::Duration::zero()) {
    changed_.wait_for(lock, timeout, [this] { return written_.has_value(); });
  }
  return std::exchange(written_, std::nullopt);
}

void JournalWriter::run() {
  std::unique_lock lock(mutex_);
  for (;;) {
    changed_.wait(lock, [this] { return has_work_ || ends_; });
    if (!has_work_) return;
    const Transaction transaction = std::exchange(transaction_, {});
    lock.unlock();
    Written result{};
    try {
      file_.commit(transaction);
    } catch (const JournalError& error) {
      result = {.error = error.what(), .is_there_perhaps = error.is_there_perhaps()};
    }
    lock.lock();
    has_work_ = false;
    written_ = std::move(result);
    lock.unlock();
    changed_.notify_all();
    if (on_written_) on_written_();
    lock.lock();
  }
}

}  // namespace bruit::journal
