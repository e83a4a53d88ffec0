// JournalWriter: writes a journal in a thread of its own, one transaction after the other, so that
// a slow disk holds up nobody but those who wait for it.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <thread>
#include <vector>

#include "bruit/core/time.h"
#include "bruit/journal/journal_file.h"

namespace bruit::journal {

class JournalWriter {
 public:
  // After read() of `file`. `on_written` is called by the other thread after each transaction.
  JournalWriter(JournalFile file, std::function<void()> on_written);
  // Waits for what is being written.
  ~JournalWriter();
  JournalWriter(const JournalWriter&) = delete;
  JournalWriter& operator=(const JournalWriter&) = delete;

  // Begins a transaction, and returns at once. Only when the last one has ended and was taken.
  void write(std::span<const core::Entry> entries);
  // Does the same with a checkpoint and whatever else `transaction` holds (see transaction_of()).
  void commit(Transaction transaction);

  // How the last one ended, once: with a text for people if it failed. Then nothing of it is there,
  // but for JournalError::is_there_perhaps(). Nothing while it goes on; waits for that at most for
  // `timeout`.
  struct Written {
    std::string error;
    bool is_there_perhaps = false;
    // After a success: why a transaction like the last failed one would still fail, or empty.
    std::string shortage{};
  };
  std::optional<Written> take_written(core::Duration timeout = {});

 private:
  void run();
  Written attempt(const Transaction& transaction);

  // These four belong to the other thread.
  JournalFile file_;
  std::size_t failed_bytes_ = 0;  // of the largest failed transaction, until there is room for it
  std::string shortage_;
  std::chrono::steady_clock::time_point check_room_at_{};

  std::function<void()> on_written_;

  std::mutex mutex_;
  std::condition_variable changed_;
  Transaction transaction_;  // to be written
  bool has_work_ = false;
  bool ends_ = false;
  std::optional<Written> written_;
  std::thread thread_;  // the last member: it uses all others
};

}  // namespace bruit::journal
