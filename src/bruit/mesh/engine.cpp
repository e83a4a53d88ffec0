#include "bruit/mesh/engine.h"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <chrono>
#include <utility>

#include "bruit/mesh/bytes.h"
#include "bruit/mesh/limits.h"
#include "bruit/mesh/stored_roster.h"

namespace bruit::mesh::detail {
namespace {

// An inline reader that is behind gains this many items per turn of the event loop.
constexpr std::size_t reader_stride = 4096;

std::uint64_t unix_milliseconds() {
  const auto since = std::chrono::system_clock::now().time_since_epoch();
  const auto count = std::chrono::floor<std::chrono::milliseconds>(since).count();
  return static_cast<std::uint64_t>(std::max<decltype(count + 0)>(count, 0));
}

core::Retention retention_of(const Options& options) {
  return {options.retain_for, options.retain_bytes, options.horizon};
}

core::RoundsOptions rounds_options_of(const Options& options) {
  // A user who sets a budget has a network that can keep it: six hops fit into the budget.
  const Duration latency_hint = std::clamp<Duration>(
      options.max_latency / 6, std::chrono::milliseconds(1), std::chrono::milliseconds(100));
  return {
      .budget = {options.max_latency, options.max_latency},
      .message_size_max =
          std::max(limits::message_bytes, options.value_size_max + topic_size_max + 1),
      .equal_values_are_one = false,
      .retention = retention_of(options),
      .unreplicated_bytes_max = std::min(options.unreplicated_bytes_max, options.retain_bytes / 2),
      .latency_hint = latency_hint};
}

std::string describe_member(const core::roster::Record& record) {
  return "Member " + in_quotes(record.name) + " (" + format_member_id(record.member.bits()) + ")";
}

}  // namespace

Engine::Engine(boost::asio::io_context& context, Options options)
    : context_(context), options_(checked(std::move(options))), timer_(context) {}

journal::DataDirectory::Restored Engine::restore(core::Time now) {
  const core::Retention retention = retention_of(options_);
  if (options_.data_dir.empty()) {
    self_ = core::NodeId::from_bits(random_number());
    const std::uint64_t run = core::new_run(unix_milliseconds(), random_number());
    return {{}, {}, core::Feed(retention, run, now), {}};
  }
  const auto on_written = [&context = context_, engine = weak_from_this()] {
    boost::asio::post(context, [engine] {
      if (const auto self = engine.lock()) self->request_settle();
    });
  };
  try {
    directory_ = std::make_unique<journal::DataDirectory>(
        journal::DataDirectory::Options{.path = options_.data_dir,
                                        .cluster = options_.cluster,
                                        .retention = retention,
                                        .on_written = on_written},
        now);
  } catch (const std::runtime_error& error) {
    throw Error(error.what());
  }
  self_ = core::NodeId::from_bits(directory_->member());
  return directory_->take_restored();
}

void Engine::start() {
  std::vector<Key> keys = read_key_file(options_.key_file);
  const core::Time now = started_ = clock_now();
  journal::DataDirectory::Restored restored = restore(now);
  auto stored = decode_roster(restored.roster, restored.roster_age);
  if (!stored) {
    throw Error("The roster in " + options_.data_dir.string() +
                " has an unknown format. Use the release of bruit that wrote it.");
  }
  const std::uint64_t run = random_number();
  Transport::Observer& observer = *this;
  transport_ = std::make_shared<Transport>(context_, options_, std::move(keys),
                                           Hello{.member = self_.bits(),
                                                 .run = run,
                                                 .horizon = options_.horizon,
                                                 .cluster = options_.cluster},
                                           counters_, observer);
  // A member in memory also has a journal, an empty one, so that it can confirm values in batches.
  node_ = std::make_unique<core::roster::Node>(
      core::roster::Options{.self = self_,
                            .name = options_.name,
                            .address = transport_->advertised(),
                            .joined = unix_milliseconds(),
                            .seeds = options_.seeds,
                            .remove_after = options_.remove_after,
                            .forget_after = std::max(options_.remove_after * 2, options_.horizon),
                            .stored = std::move(*stored)},
      core::StrategyOptions{.rounds = rounds_options_of(options_),
                            .journal = restored.entries,
                            .incarnation = run,
                            .journal_state = directory_ ? &restored.state : nullptr},
      now);
  feed_ = std::make_unique<TopicFeed>(std::move(restored.feed));
  for (const auto& record : node_->records(now))
    reported_members_[record.member] = record.is_gone();
  transport_->start();
  request_settle();
}

void Engine::stop() {
  if (std::exchange(is_stopped_, true)) return;
  timer_.cancel();
  submit_values(clock_now());
  if (directory_) drain_journal();
  transport_->stop();
  directory_.reset();
  publishes_.complete(counters_);
  complete_leavers(core::Time::max());
  for (const auto& reader : std::exchange(readers_, {})) reader->cancel();
}

// --- Events ---

void Engine::on_message(core::NodeId from, const core::Message& message, Duration round_trip) {
  const core::Time now = clock_now();
  node_->receive(from, message, now, outbox_);
  count_latencies(round_trip / 2, now);
  absorb(now);
  request_settle();
}

void Engine::on_reached(const std::string& address, core::NodeId peer) {
  const core::Time now = clock_now();
  node_->reached(address, peer, now, outbox_);
  absorb(now);
  request_settle();
}

void Engine::on_reconnected(core::NodeId peer) {
  const core::Time now = clock_now();
  node_->synchronize(peer, now, outbox_);
  absorb(now);
  request_settle();
}

void Engine::on_new_address() {
  const core::Time now = clock_now();
  options_.log(LogLevel::info, "This member advertises the address " + address() + ".");
  node_->set_address(transport_->advertised(), now, outbox_);
  absorb(now);
  request_settle();
}

// Takes the outputs of a call of the strategy.
void Engine::absorb(core::Time now) {
  feed_->append(outbox_, now);
  counters_.delivered += outbox_.delivered.size();
  if (!outbox_.gaps.empty()) report_gaps();
  if (directory_) journal_queue_.take(outbox_, now);
  for (core::Send& send : outbox_.sends) {
    transport_->send(send.to, node_->address_of(send.to), std::move(send.message));
  }
  outbox_.clear();
  for (const std::string& address : node_->take_dials()) transport_->dial(address);
  if (node_->revision() != reported_revision_) report_roster(now);
}

void Engine::count_latencies(Duration transit, core::Time now) {
  for (const Duration age : outbox_.delivered_ages) {
    if (now - age < started_) continue;
    const Duration latency = age + transit;
    const auto* bound = std::lower_bound(latency_bounds.data(),
                                         latency_bounds.data() + latency_bounds.size(), latency);
    ++counters_.latency_buckets[static_cast<std::size_t>(bound - latency_bounds.data())];
    counters_.latency_sum += latency;
    if (latency > options_.max_latency) ++counters_.late;
  }
}

void Engine::report_gaps() {
  for (const core::Gap& gap : outbox_.gaps) {
    ++counters_.gaps;
    counters_.values_missed += gap.end - gap.first;
  }
  const core::Time now = clock_now();
  if (now < gap_logged_at_ + std::chrono::seconds(10)) return;
  gap_logged_at_ = now;
  options_.log(LogLevel::warning,
               "The peers dropped values before this member received them, so subscribers get a "
               "gap. Unless this member is new, consider a larger retention.");
}

void Engine::report_roster(core::Time now) {
  reported_revision_ = node_->revision();
  const std::vector<core::roster::Record> records = node_->records(now);
  if (directory_) directory_->set_roster(encode_roster(records));
  const auto before = std::exchange(reported_members_, {});
  for (const core::roster::Record& record : records) {
    reported_members_[record.member] = record.is_gone();
    const auto known = before.find(record.member);
    if (record.is_gone() == (known == before.end() || known->second)) continue;
    const char* event = record.state == core::roster::State::left ? " has left."
                        : record.is_gone()                        ? " was removed."
                                                                  : " has joined.";
    options_.log(LogLevel::info, describe_member(record) + event);
  }
}

// --- The loop ---

void Engine::request_settle() {
  if (is_stopped_ || std::exchange(is_settle_due_, true)) return;
  boost::asio::post(context_, [self = shared_from_this()] { self->settle(); });
}

void Engine::settle() {
  is_settle_due_ = false;
  if (is_stopped_) return;
  const core::Time now = clock_now();
  if (const auto written = directory_ ? directory_->take_written() : std::nullopt) {
    end_write(*written, now);
  }
  if (node_->next_tick().value_or(core::Time::max()) <= now) {
    node_->tick(now, outbox_);
    absorb(now);
  }
  submit_values(now);
  if (directory_) begin_write(now);
  transport_->flush();
  if (node_->duplicate_ids() > 0 && !std::exchange(has_reported_duplicate_, true)) {
    options_.log(LogLevel::error,
                 "Another process uses this member's id " + format_member_id(self_.bits()) +
                     ", so a data directory was copied. Stop the copy and give it an empty one.");
  }

  publishes_.complete(counters_);
  pump_readers();
  complete_leavers(now);

  core::Time next = std::min({feed_->trim(now), node_->next_tick().value_or(core::Time::max()),
                              journal_queue_.next().value_or(core::Time::max())});
  if (const auto* call = publishes_.waiting(); call != nullptr && call->deadline > now) {
    next = std::min(next, call->deadline);
  }
  for (const Leaver& leaver : leavers_) next = std::min(next, leaver.deadline);
  arm_timer(std::max(next, now));
}

// A timer that fires too early costs less than setting it again for each event.
void Engine::arm_timer(core::Time at) {
  if (at >= timer_at_) return;
  timer_at_ = at;
  timer_.expires_after(at - clock_now());
  timer_.async_wait([self = shared_from_this()](const boost::system::error_code& error) {
    if (error) return;
    self->timer_at_ = core::Time::max();
    self->request_settle();
  });
}

// --- Publishing ---

void Engine::publish(std::string_view topic, std::string_view bytes, OnPublished done) {
  if (is_stopped_) {
    boost::asio::post(context_, [done = std::move(done)] {
      if (done) done({PublishError::refused, {}, "The member has stopped."});
    });
    return;
  }
  request_settle();
  if (topic.empty() || topic.size() > topic_size_max) {
    publishes_.add_failed(PublishError::invalid_topic,
                          "The topic has " + std::to_string(topic.size()) + " bytes. Use 1 to 255.",
                          std::move(done));
  } else if (bytes.size() > options_.value_size_max) {
    publishes_.add_failed(
        PublishError::too_large,
        "The value has " + std::to_string(bytes.size()) + " bytes, and the limit is " +
            std::to_string(options_.value_size_max) + ". Publish a reference to it instead.",
        std::move(done));
  } else if (publishes_.bytes() >= options_.publish_queue_bytes_max) {
    publishes_.add_failed(
        PublishError::refused,
        "Too many values are waiting to be published. Retry when earlier ones have completed.",
        std::move(done));
  } else {
    join_topic(topic, bytes, joined_value_);
    publishes_.add(core::Value(joined_value_), clock_now() + options_.publish_timeout,
                   std::move(done));
  }
}

std::optional<std::string> Engine::reason_to_refuse(core::Time now) const {
  if (is_stopped_) return "The member has stopped.";
  if (node_->is_leaving()) return "The member is leaving the cluster. Publish on another member.";
  if (!journal_queue_.accepts(now)) return "The journal cannot be written: " + journal_error_;
  return std::nullopt;
}

void Engine::submit_values(core::Time now) {
  if (publishes_.waiting() == nullptr) return;
  const std::optional<std::string> reason = reason_to_refuse(now);
  while (const PublishQueue::Call* call = publishes_.waiting()) {
    if (reason) {
      publishes_.refuse(*reason);
    } else if (publishes_.submitted_bytes() >= limits::unconfirmed_bytes) {
      if (!directory_ || now < call->deadline) break;
      publishes_.refuse("The disk does not keep up with the values. Retry later.");
    } else if (call->value &&
               node_->publish(*call->value, now, outbox_) == core::PublishResult::accepted) {
      publishes_.submit();
    } else if (now >= call->deadline) {
      publishes_.refuse("No other member has confirmed this member's last " +
                        std::to_string(node_->unreplicated_bytes()) +
                        " bytes. Retry later, or remove the members that will not return.");
    } else {
      break;
    }
  }
  absorb(now);
  if (directory_ || publishes_.submitted() == 0) return;
  confirm(publishes_.submitted(), now);
  if (publishes_.waiting() != nullptr) request_settle();  // there may be room now
}

void Engine::confirm(std::size_t count, core::Time now) {
  std::uint64_t position = feed_->feed().end();
  node_->confirm(count, now, outbox_);
  absorb(now);
  for (; count > 0; ++position) {
    const core::Entry* entry = feed_->feed().at(position).entry();
    if (entry == nullptr || entry->origin.node != self_) continue;
    publishes_.confirm(feed_->cursor_at(position));
    --count;
  }
}

// --- The journal ---

void Engine::begin_write(core::Time now) {
  if (directory_->has_unwritten(feed_->feed())) {
    journal_queue_.request_write(now + core::JournalQueue::learned_wait);
  }
  const core::JournalQueue::Batch* batch = journal_queue_.begin(now, *node_);
  if (batch == nullptr) return;
  values_being_written_ = batch->own;
  directory_->write(*batch, feed_->feed(), now);
}

void Engine::end_write(const journal::JournalWriter::Written& written, core::Time now) {
  const bool has_changed = std::exchange(journal_error_, written.error) != written.error;
  if (written.error.empty()) {
    if (has_changed) options_.log(LogLevel::info, "The journal can be written again.");
    node_->confirm_checkpoint();
    confirm(journal_queue_.written(), now);
    return;
  }
  const std::string reason = "The journal cannot be written: " + written.error;
  if (has_changed) options_.log(LogLevel::error, reason);
  journal_queue_.failed(now);
  node_->withdraw();
  if (written.is_there_perhaps) {
    publishes_.fail(values_being_written_, PublishError::unknown,
                    "The value may or may not be delivered. " + reason);
  }
  publishes_.fail(publishes_.submitted(), PublishError::refused, reason);
}

// Writes until nothing is left or a write fails.
void Engine::drain_journal() {
  while (true) {
    const core::Time now = clock_now();
    if (journal_queue_.size() > 0 || directory_->has_unwritten(feed_->feed())) {
      journal_queue_.request_write(now);
    }
    begin_write(now);
    if (!journal_queue_.is_writing()) return;
    if (const auto written = directory_->take_written(std::chrono::seconds(1))) {
      end_write(*written, clock_now());
      if (!written->error.empty()) return;
    }
  }
}

// --- Readers, members and status ---

void Engine::add_reader(std::shared_ptr<Reader> reader) {
  readers_.push_back(std::move(reader));
  request_settle();
}

void Engine::pump_readers() {
  const std::uint64_t end = feed_->feed().end();
  const auto added = static_cast<std::size_t>(end - std::exchange(pumped_end_, end));
  // A callback may add readers, which then wait for the next turn.
  for (std::size_t i = 0, count = readers_.size(); i < count; ++i) {
    if (readers_[i]->pump(*feed_, added + reader_stride)) request_settle();
  }
  std::erase_if(readers_, [](const auto& reader) { return reader->is_cancelled(); });
}

bool Engine::remove(MemberId id) {
  const core::Time now = clock_now();
  if (is_stopped_ || !node_->remove(core::NodeId::from_bits(id), now, outbox_)) return false;
  absorb(now);
  request_settle();
  return true;
}

void Engine::leave(Duration timeout, std::function<void(bool)> done) {
  if (is_stopped_) {
    boost::asio::post(context_, [done = std::move(done), has_left = node_->has_left()] {
      if (done) done(has_left);
    });
    return;
  }
  const core::Time now = clock_now();
  submit_values(now);
  node_->leave(now, outbox_);
  absorb(now);
  leavers_.push_back({now + std::min(timeout, core::Retention::longest), std::move(done)});
  request_settle();
}

void Engine::complete_leavers(core::Time now) {
  for (Leaver& leaver : std::exchange(leavers_, {})) {
    if (!node_->has_left() && now < leaver.deadline) {
      leavers_.push_back(std::move(leaver));
    } else if (leaver.done) {
      leaver.done(node_->has_left());
    }
  }
}

std::size_t Engine::reload_keys() {
  std::vector<Key> keys = read_key_file(options_.key_file);
  const std::size_t count = keys.size();
  transport_->set_keys(std::move(keys));
  options_.log(LogLevel::info, "Reloaded the key file. Keys: " + std::to_string(count) + ".");
  return count;
}

std::string Engine::address() const {
  return transport_->advertised().empty() ? transport_->listening() : transport_->advertised();
}

std::vector<Member> Engine::members() const {
  const core::Time now = clock_now();
  const core::Status rounds = node_->status(now);
  std::vector<Member> members;
  for (const core::roster::Record& record : node_->records(now)) {
    const bool is_suspected = std::ranges::count(rounds.suspected, record.member) > 0;
    const MemberState present = is_suspected ? MemberState::suspected : MemberState::alive;
    const bool is_self = record.member == self_;
    members.push_back(
        {.id = record.member.bits(),
         .name = record.name,
         .address = is_self ? address() : record.address,
         .state = record.is_gone() ? MemberState::gone : present,
         .joined = std::chrono::system_clock::time_point(std::chrono::milliseconds(record.joined)),
         .is_self = is_self,
         .is_hub = record.member == rounds.hub && !record.is_gone()});
  }
  std::ranges::stable_sort(members, {}, [](const Member& member) {
    return std::pair(member.state == MemberState::gone, member.joined);
  });
  return members;
}

Status Engine::status() const {
  const core::Time now = clock_now();
  const core::Status rounds = node_->status(now);
  const core::Feed& feed = feed_->feed();
  Status status{
      .id = self_.bits(),
      .name = options_.name,
      .cluster = options_.cluster,
      .address = address(),
      .hub = rounds.hub.bits(),
      .is_durable = !options_.data_dir.empty(),
      .has_joined = node_->has_joined(),
      .is_leaving = node_->is_leaving(),
      .budget_met = node_->budget_met(),
      .journal_error = journal_error_,
      .members = node_->roster().by_rank().size(),
      .suspected = rounds.suspected.size(),
      .connections = transport_->connections(),
      .retained_values = feed_->length(all_topics),
      .retained_bytes = std::max(rounds.retained_bytes, feed.bytes()),
      .oldest_age = feed.first() < feed.end() ? now - feed.at(feed.first()).born : Duration(),
      .unreplicated_bytes = node_->unreplicated_bytes(),
      .publish_queue_bytes = publishes_.bytes(),
      .counters = counters_};
  status.counters.duplicate_id += node_->duplicate_ids();
  return status;
}

}  // namespace bruit::mesh::detail
