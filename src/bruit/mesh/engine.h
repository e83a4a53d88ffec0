// Engine: the event loop of one member. It connects the strategy with the transport, the journal,
// the feed and the publishers. All calls come from the thread that runs the io_context.
//
// An event changes state and asks for settle(), which runs once for all events that are ready. It
// submits values, starts a transaction, writes to the sockets and runs the users' callbacks.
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
#include <vector>

#include "bruit/core/journal_queue.h"
#include "bruit/core/roster/node.h"
#include "bruit/journal/data_directory.h"
#include "bruit/mesh/publish_queue.h"
#include "bruit/mesh/readers.h"
#include "bruit/mesh/transport.h"

namespace bruit::mesh::detail {

class Engine final : public std::enable_shared_from_this<Engine>, private Transport::Observer {
 public:
  // Throws Error.
  Engine(boost::asio::io_context& context, Options options);
  // Opens the data directory and the listening socket. Throws Error.
  void start();
  // Completes all pending calls, and releases the data directory and the sockets.
  void stop();

  void publish(std::string_view topic, std::string_view bytes, OnPublished done);
  void add_reader(std::shared_ptr<Reader> reader);
  void request_settle();
  const TopicFeed& feed() const { return *feed_; }

  std::vector<Member> members() const;
  bool remove(MemberId id);
  void leave(Duration timeout, std::function<void(bool)> done);
  std::size_t reload_keys();
  std::string address() const;
  Status status() const;

 private:
  struct Leaver {
    core::Time deadline;
    std::function<void(bool)> done;
  };

  void on_message(core::NodeId from, const core::Message& message, Duration round_trip) override;
  void on_reached(const std::string& address, core::NodeId peer) override;
  void on_reconnected(core::NodeId peer) override;
  void on_new_address() override;

  journal::DataDirectory::Restored restore(core::Time now);
  void absorb(core::Time now);
  void count_latencies(Duration transit, core::Time now);
  void report_gaps();
  void report_roster(core::Time now);

  void settle();
  void submit_values(core::Time now);
  std::optional<std::string> reason_to_refuse(core::Time now) const;
  void confirm(std::size_t count, core::Time now);
  void begin_write(core::Time now);
  void end_write(const journal::JournalWriter::Written& written, core::Time now);
  void drain_journal();
  void pump_readers();
  void complete_leavers(core::Time now);
  void arm_timer(core::Time at);

  boost::asio::io_context& context_;
  Options options_;
  core::NodeId self_;
  core::Time started_;
  Counters counters_;

  std::unique_ptr<journal::DataDirectory> directory_;  // null in memory
  core::JournalQueue journal_queue_;
  std::size_t values_being_written_ = 0;
  std::string journal_error_;

  std::shared_ptr<Transport> transport_;
  std::unique_ptr<core::roster::Node> node_;
  core::Outbox outbox_;
  std::unique_ptr<TopicFeed> feed_;
  PublishQueue publishes_;
  std::string joined_value_;
  std::vector<std::shared_ptr<Reader>> readers_;
  std::uint64_t pumped_end_ = 0;
  std::vector<Leaver> leavers_;

  std::uint64_t reported_revision_ = 0;
  bool has_reported_duplicate_ = false;
  std::map<core::NodeId, bool> reported_members_;  // whether each is gone
  core::Time gap_logged_at_ = core::Time::min();

  boost::asio::steady_timer timer_;
  core::Time timer_at_ = core::Time::max();
  bool is_settle_due_ = false, is_stopped_ = false;
};

}  // namespace bruit::mesh::detail
