// DataDirectory: the durable state of one member of an open cluster: its id, log, feed, roster
// and keys.
//
//     DataDirectory directory({.path = path, .cluster = "shop", .retention = retention}, now);
//     DataDirectory::Restored restored = directory.take_restored();
//     options.journal = restored.entries;
//     options.journal_state = &restored.state;
//     strategy = make_strategy(options, Members::open(NodeId::from_bits(directory.member())), now);
//
// After every call of the strategy, in this order:
//
//     feed.append(outbox, now);
//     queue.take(outbox, now);
//     if (const auto* batch = queue.begin(now, *strategy)) directory.write(*batch, feed, now);
//
// When take_written() reports success, the driver calls strategy->confirm_checkpoint() and
// strategy->confirm(queue.written(), ...). Otherwise it calls queue.failed() and withdraw().
//
// A value of this member enters the feed after its transaction, so its cursor becomes durable with
// the next one. While has_unwritten() is true, the driver should call queue.request_write(), and
// it should wait for that write before it shuts down. Otherwise readers see those values twice.
//
// All calls come from one thread at a time.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "bruit/core/feed/feed.h"
#include "bruit/core/journal_queue.h"
#include "bruit/journal/journal_writer.h"

namespace bruit::journal {

class DataDirectory {
 public:
  struct Options {
    std::filesystem::path path;  // created if it does not exist
    std::string cluster;
    core::Retention retention{};  // of the feed; the same as the strategy's
    // The id that the member takes if the directory is new. Zero selects a random one.
    core::MemberId new_member = 0;
    // Called on the writer's thread after each transaction, until the destructor returns.
    std::function<void()> on_written{};
    FileOptions file{};
  };

  struct Restored {
    std::vector<core::Entry> entries;  // for StrategyOptions::journal
    core::JournalState state;          // for StrategyOptions::journal_state
    core::Feed feed;                   // its new run is durable, unless a warning says otherwise
    std::string roster;                // empty if none was stored
    core::Duration roster_age{};       // the wall-clock time since the roster was stored
    // Whole sentences for the log: the journal has lost writes, or cannot be written at present.
    std::vector<std::string> warnings{};
    core::keys::Stored keys{};
    std::vector<core::Gap> gaps{};  // see Stored::gaps
  };

  // The name of the journal in the directory.
  static constexpr const char* file_name = "member.journal";

  // Locks, checks and reads the journal, in time linear in its size. Throws JournalError if it is
  // in use, damaged, of another cluster or read-only. An existing journal also opens on a full
  // disk, with a warning; has_unwritten() is then true until a write() succeeds.
  DataDirectory(Options options, core::Time now);

  // Returns the id that the directory holds, or that of the latest set_member().
  core::MemberId member() const { return member_; }
  const std::string& cluster() const { return cluster_; }
  // May be called once.
  Restored take_restored();

  // Replaces the roster, an opaque string, in the next write().
  void set_roster(std::string roster);
  // Replaces the member's id in the next write(). The entries of the former id stay.
  void set_member(core::MemberId member);
  // Adds changes of the keys to the next write() only: after a failure, the caller repeats them.
  void set_keys(core::keys::Transaction keys);
  // Starts a transaction with the batch, the feed's new items and a changed roster or id, and
  // returns at once. The result of the previous transaction must have been taken. After a failure,
  // the next write() repeats all but the batch.
  void write(const core::JournalQueue::Batch& batch, const core::Feed& feed, core::Time now);
  // Returns the result of the transaction once, when it has ended. Waits up to `timeout`. If
  // `is_there_perhaps` is set, the outcome of the batch's own values is unknown.
  std::optional<JournalWriter::Written> take_written(core::Duration timeout = {});
  // Whether the feed, the roster or the id has changes that no successful or running write() holds.
  bool has_unwritten(const core::Feed& feed) const;

 private:
  // How far the feed, the roster and the id have been stored.
  struct Progress {
    bool has_run = false;  // the feed's current one
    std::uint64_t feed_end = 0;
    std::uint64_t roster_version = 0;
    std::uint64_t member_version = 0;
    friend bool operator==(const Progress&, const Progress&) = default;
  };

  Progress progress(const core::Feed& feed) const;

  std::string cluster_;
  core::MemberId member_ = 0;
  std::optional<Restored> restored_;
  std::string roster_;
  std::uint64_t roster_version_ = 0;
  std::uint64_t member_version_ = 0;
  Progress durable_;
  Progress submitted_;
  // Keeps the values that the running write reads. It outlives `writer_`, which ends that write.
  std::vector<core::Entry> lent_;
  std::optional<core::keys::Transaction> keys_, lent_keys_;  // of the next write, and of that one
  std::unique_ptr<JournalWriter> writer_;
};

}  // namespace bruit::journal
