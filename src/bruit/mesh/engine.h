// Engine: the event loop of one member. It drives a core::Member with the transport, the journal
// and a timer, and runs the users' callbacks. All calls come from the thread of the io_context.
//
// An event goes to the member at once and asks for settle(), which runs once for all events that
// are ready. It starts a transaction, writes to the sockets and runs the callbacks.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/core/member/member.h"
#include "bruit/journal/data_directory.h"
#include "bruit/mesh/key_value/watches.h"
#include "bruit/mesh/member_clock.h"
#include "bruit/mesh/publish_calls.h"
#include "bruit/mesh/readers.h"
#include "bruit/mesh/reporter.h"
#include "bruit/mesh/restart/restart.h"
#include "bruit/mesh/transport.h"
#include "bruit/mesh/wait_scope.h"

namespace bruit::mesh::detail {

using OnCounted = std::function<void(const SubscriberCounts&)>;
using OnCopies = std::function<void(Confirmation)>;

// Throws std::out_of_range.
void require_key_space(Space space);
PublishResult too_large(std::string_view what, std::size_t size, std::size_t limit,
                        std::string_view remedy);

class Engine final : public std::enable_shared_from_this<Engine>, private Transport::Observer {
 public:
  // Throws Error.
  Engine(boost::asio::io_context& context, Options options);
  // Opens the data directory and the listening socket. Throws Error.
  void start();
  // Passes nothing more to subscriptions and watches, and keeps those that are cancelled from now
  // on, so that stop() finds what they were not passed.
  void pause_readers() { are_readers_paused_ = true; }
  // Completes all pending calls, and releases the data directory and the sockets.
  void stop();

  void publish(std::string_view topic, std::string_view bytes, OnPublished done);
  void commit(const Batch& batch, OnPublished done) { submit(batch, true, std::move(done)); }
  void await_pending_keys(OnPublished done);
  void await_first_sync(std::function<void()> done);
  bool has_delayed_calls() const { return !delayed_.empty(); }
  void set_subscriber_count(Space space, std::string_view topic, std::uint32_t count);
  void count_subscribers(Space space, const std::vector<std::string>& topics, OnCounted done);
  void await_copies(const CopyOptions& options, OnCopies done);
  ChangeQueue& change_queue() { return watches_.queue(); }
  void add_reader(std::shared_ptr<Reader> reader);
  void request_settle();
  bool are_watches_behind() const { return watches_.is_behind(); }
  const TopicFeed& feed() const { return *feed_; }
  Restart& restart() { return *restart_; }
  const core::Member& member() const { return *member_; }
  const core::keys::Replica& keys() const { return member_->keys(); }
  // Throws KeysLoading or std::out_of_range.
  core::keys::View view_keys(const KeyOptions& options);

  std::vector<Member> members() const;
  bool remove(MemberId id);
  void leave(Duration timeout, std::function<void(bool)> done);
  void force_leave();
  std::size_t reload_keys();
  std::string address() const;
  Status status() const;

 private:
  struct Leaver {
    core::Time deadline;
    std::function<void(bool)> done;
  };

  void on_message(core::NodeId from, const core::Message& message) override;
  void on_resolved(const std::string& name, const std::vector<std::string>& addresses) override;
  void on_reached(const std::string& address, core::NodeId peer, std::uint64_t run) override;
  void on_reconnected(core::NodeId peer) override;
  void on_disconnected(core::NodeId peer) override;
  void on_receiving(core::NodeId peer) override;
  void on_new_address() override;
  void on_lost_address() override;
  void on_long_queues() override;

  journal::DataDirectory::Restored restore(core::Time now);
  core::Member::Options member_options(const journal::DataDirectory::Restored& restored) const;
  // Returns the time for the member's next input, and reports the other clocks to it.
  core::Time read_clocks();
  // Calls input(now), which passes an event to the member, and carries out the result.
  template <typename Input>
  void pass(Input&& input);
  void carry_out(core::Time now);
  void start_write(core::Member::Write& write, core::Time now);

  PublishResult check(const Batch& batch) const;
  void submit(const Batch& batch, bool lists_cursors, OnPublished done);
  void submit_now(const Batch& batch, bool lists_cursors, OnPublished done);
  PublishCalls& calls_of(const Batch& batch) {
    return batch.has_keys() && batch.values() == 0 ? key_calls_ : publishes_;
  }
  void complete_calls();
  // engine_keys.cpp
  PublishResult check_keys(const Batch& batch) const;
  void submit_keys(const Batch& batch, OnPublished done);
  void submit_overtaken_values(core::Time now);
  void pace_expiry(core::Time now);
  // engine_first_sync.cpp
  bool must_delay(const Batch& batch) const;
  void delay(const Batch& batch, bool lists_cursors, OnPublished done);
  void submit_delayed();
  void end_first_sync();

  void settle();
  void settle_member(Duration write_wait);
  void pump_readers();
  void store_unsent(std::uint64_t unread);
  void complete_counts();
  void complete_leavers(core::Time now);
  void arm_timer(Duration delay);

  boost::asio::io_context& context_;
  Options options_;
  Counters counters_;

  std::unique_ptr<journal::DataDirectory> directory_;  // null in memory
  std::shared_ptr<Transport> transport_;
  std::unique_ptr<core::Member> member_;
  core::Member::Output output_;  // empty between events
  std::unique_ptr<TopicFeed> feed_;
  std::unique_ptr<Restart> restart_;
  std::unique_ptr<Reporter> reporter_;

  PublishCalls publishes_;
  PublishCalls key_calls_;                             // one for each call that writes keys
  Batch single_;                                       // holds the value of publish()
  std::vector<core::Value> values_;                    // empty between calls
  std::map<std::uint64_t, OnCounted> counting_;        // by the number of the census
  std::vector<core::Census::Result> counted_;          // their callbacks have not run yet
  std::map<std::uint64_t, OnCopies> awaiting_copies_;  // likewise
  std::vector<core::Copies::Result> copied_;
  WaitScope wait_scope_;                          // of the waits that name no first value
  std::vector<std::shared_ptr<Reader>> readers_;  // of the feed
  Watches watches_;
  std::optional<core::Time> queued_at_;  // of the first publish since the latest settle
  std::uint64_t pumped_end_ = 0;
  core::Time expiry_ran_at_{};  // the latest turn in which it was not paused
  std::vector<Leaver> leavers_;

  // The calls that wait for the first sync (M12), in their order. No later call reaches the member
  // before them.
  std::vector<std::function<void()>> delayed_;
  std::size_t delayed_bytes_ = 0;  // of their batches; at most Options::publish_queue_bytes_max
  std::vector<std::function<void()>> awaiting_sync_;  // callbacks; none is empty

  Clocks clocks_{};              // as last reported to the member
  Duration suspended_before_{};  // the member's start
  boost::asio::steady_timer timer_;
  core::Time timer_at_ = core::Time::max();  // on clock_now(), which is the timer's clock
  bool is_settle_due_ = false, is_writing_ = false, is_stopped_ = false;
  bool are_readers_paused_ = false;
  // Keys were staged while values may have been queued, and the member has had no input since.
  bool has_overtaken_values_ = false;
};

}  // namespace bruit::mesh::detail
