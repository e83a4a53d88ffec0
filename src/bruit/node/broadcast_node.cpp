#include "bruit/node/broadcast_node.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "bruit/core/value_set.h"
#include "bruit/maelstrom/numbers/natural_order.h"
#include "bruit/node/broadcast_codec.h"

namespace bruit::maelstrom {
namespace {

// For what is still being written when the input ends. Guess: no working disk takes longer.
constexpr auto last_write_timeout = std::chrono::seconds(2);

// What it takes to answer later.
Message address_of(const Message& request) {
  Message kept{.src = request.src, .dest = request.dest, .body = {}};
  if (const auto* id = request.request_id()) kept.body.emplace("msg_id", *id);
  return kept;
}

}  // namespace

BroadcastNode::BroadcastNode(Node& node, const StrategyFactory& factory,
                             const StorageOptions& storage)
    : node_(node), names_(node.node_ids()), limit_(storage.limit) {
  std::sort(names_.begin(), names_.end(), natural_less);
  for (std::uint32_t index = 0; index < names_.size(); ++index) {
    positions_.emplace(names_[index], core::NodeId{index});
  }
  self_ = positions_.at(node_.id());
  const core::Members members(self_, static_cast<std::uint32_t>(names_.size()));
  if (storage.journal) {
    const std::vector<core::Entry> entries = open_journal(storage.journal);
    const std::optional<core::JournalState> state = journal_->take_state();
    writes_checkpoints_ = state.has_value();
    strategy_ = factory(members, node_.now(), entries, state ? &*state : nullptr);
  } else {
    strategy_ = factory(members, node_.now(), std::nullopt, nullptr);
  }

  handle("broadcast", &BroadcastNode::broadcast);
  handle("read", &BroadcastNode::read);
  handle("topology", &BroadcastNode::topology);
  for (const auto type : broadcast_message_types()) handle(type, &BroadcastNode::from_peer);
}

// The strategy sends only when it is called, so its timer starts with the first message.
void BroadcastNode::handle(std::string_view type, void (BroadcastNode::*handler)(const Message&)) {
  node_.on(std::string(type), [this, handler](const Message& message) {
    arm();
    (this->*handler)(message);
  });
}

void BroadcastNode::broadcast(const Message& request) {
  core::Value value = to_value(required(request.body, "message"), "message");
  require_room();
  if (const auto reason = refusal()) throw RpcError(ErrorCode::temporarily_unavailable, *reason);
  const std::size_t bytes = value.bytes().size() + 1;  // with its comma
  const auto result = strategy_->publish(std::move(value), node_.now(), outbox_);
  if (result == core::PublishResult::too_large) {
    node_.reply_error(request, ErrorCode::malformed_request,
                      "the message is larger than a node accepts");
  } else if (result == core::PublishResult::refused) {
    node_.reply_error(request, ErrorCode::temporarily_unavailable,
                      "too many values are unacknowledged; try again later");
  } else if (journal_ != nullptr && result == core::PublishResult::accepted) {
    waiting_.push_back({address_of(request), bytes});
    waiting_bytes_ += bytes;
  } else {
    node_.reply_text(request, {R"("type":"broadcast_ok")"});
  }
  carry_out();
}

void BroadcastNode::require_room() const {
  if (!node_.output_full()) return;
  throw RpcError(ErrorCode::temporarily_unavailable, "the output buffer is full; try again later");
}

void BroadcastNode::read(const Message& request) {
  require_room();
  node_.reply_text(request, {R"("type":"read_ok","messages":[)", values_, "]"});
}

void BroadcastNode::topology(const Message& request) {
  required_object(request.body, "topology");
  node_.reply_text(request, {R"("type":"topology_ok")"});
}

void BroadcastNode::from_peer(const Message& message) {
  const auto sender = positions_.find(message.src);
  if (sender == positions_.end() || sender->second == self_) {
    throw RpcError(ErrorCode::malformed_request,
                   "\"" + std::string(message.type()) + "\" is for messages between nodes, and " +
                       message.src + " is not a peer of " + node_.id());
  }
  const core::Message decoded = decode_broadcast(message);
  const core::Members members(self_, static_cast<std::uint32_t>(names_.size()));
  if (const auto wrong = core::validate(decoded, sender->second, members)) {
    throw RpcError(ErrorCode::malformed_request, "field " + *wrong);
  }
  strategy_->receive(sender->second, decoded, node_.now(), outbox_);
  carry_out();
}

void BroadcastNode::tick() {
  armed_.reset();
  strategy_->tick(node_.now(), outbox_);
  carry_out();
}

std::optional<std::string> BroadcastNode::refusal() {
  const std::uint64_t values = value_count_ + waiting_.size();
  const std::uint64_t bytes = values_.size() + waiting_bytes_;
  if (values >= limit_.values || bytes >= limit_.bytes) {
    std::string reason = "the log has reached its limit: " + std::to_string(values) + " values, " +
                         std::to_string(bytes) + " bytes";
    if (!std::exchange(log_full_, true)) {
      node_.log(LogLevel::warning, reason +
                                       "; broadcasts are refused, and the stored values are kept. "
                                       "Raise --log-limit, or replace it with a retention");
    }
    return reason;
  }
  log_full_ = false;  // what was not written takes no room any more
  if (!queue_.accepts(node_.now())) return "the journal cannot be written: " + disk_error_;
  return std::nullopt;
}

void BroadcastNode::show(const core::Value& value) {
  if (!values_.empty()) values_ += ',';
  values_ += value.bytes();
  ++value_count_;
}

void BroadcastNode::carry_out() {
  for (const auto& entry : outbox_.delivered) show(entry.value);
  if (journal_ != nullptr) {
    notice_what_was_lost();
    queue_.take(outbox_, node_.now());
  }
  std::size_t sent = 0;
  for (const auto& send : outbox_.sends) {
    if (node_.output_full()) break;
    members_.clear();
    append_broadcast_members(send.message, members_);
    node_.send_text(names_[send.to.index], members_);
    ++sent;
  }
  if (sent != outbox_.sends.size()) {
    node_.log(LogLevel::error, "the output buffer is full: dropped " +
                                   std::to_string(outbox_.sends.size() - sent) +
                                   " messages to peers");
  }
  outbox_.clear();
  tell_of_budget();
  arm();
  if (journal_ != nullptr) write_journal();
}

std::vector<core::Entry> BroadcastNode::open_journal(const JournalFactory& factory) {
  journal_ = factory(names_, self_);
  std::vector<core::Entry> entries = journal_->take_entries();
  core::ValueSet shown;
  for (const core::Entry& entry : entries) {
    if (shown.insert(entry.value)) show(entry.value);
  }
  node_.on_wake([this] { write_journal(); });
  node_.on_end([this] { end_journal(); });
  return entries;
}

void BroadcastNode::write_journal() {
  if (queue_.is_writing()) {
    if (const auto written = journal_->take_written()) on_written(*written);
  }
  begin_write();
  const auto next = queue_.next();
  if (next == writes_at_) return;
  if (writes_at_) node_.cancel(write_timer_);
  writes_at_ = next;
  if (!next) return;
  write_timer_ = node_.after(*next - node_.now(), [this] {
    writes_at_.reset();
    write_journal();
  });
}

bool BroadcastNode::begin_write() {
  const auto* batch =
      writes_checkpoints_ ? queue_.begin(node_.now(), *strategy_) : queue_.begin(node_.now());
  if (batch != nullptr) journal_->write(*batch);
  return batch != nullptr;
}

void BroadcastNode::on_written(const Journal::Written& written) {
  if (!written.error.empty()) {
    if (disk_error_ != written.error) {
      node_.log(LogLevel::error, "the journal cannot be written: " + written.error +
                                     "; broadcasts are refused until a write succeeds");
    }
    disk_error_ = written.error;
    queue_.failed(node_.now());
    strategy_->withdraw();
    const ErrorCode code =
        written.is_there_perhaps ? ErrorCode::crash : ErrorCode::temporarily_unavailable;
    waiting_bytes_ = 0;
    for (const Waiting& client : std::exchange(waiting_, {})) {
      node_.reply_error(client.request, code, "the journal cannot be written: " + disk_error_);
    }
    return;
  }
  if (!disk_error_.empty()) node_.log(LogLevel::info, "the journal can be written again");
  disk_error_.clear();
  if (writes_checkpoints_) strategy_->confirm_checkpoint();
  const std::size_t own = queue_.written();
  if (own == 0) return;
  strategy_->confirm(own, node_.now(), outbox_);
  for (std::size_t i = 0; i < own; ++i) {
    node_.reply_text(waiting_.front().request, {R"("type":"broadcast_ok")"});
    waiting_bytes_ -= waiting_.front().bytes;
    waiting_.pop_front();
  }
  carry_out();
}

void BroadcastNode::end_journal() {
  // What came from peers last is due later; there is no later.
  for (;;) {
    if (queue_.next()) queue_.request_write(node_.now());
    if (!queue_.is_writing() && !begin_write()) return;
    const auto written = journal_->take_written(last_write_timeout);
    if (!written) return;
    on_written(*written);
  }
}

// What a client of this node published was on the disk before anybody heard of it.
void BroadcastNode::notice_what_was_lost() {
  const auto own =
      std::count_if(outbox_.learned.begin(), outbox_.learned.end(),
                    [this](const core::Entry& entry) { return entry.origin.node == self_; });
  if (own == 0) return;
  if (lost_entries_ == 0) {
    node_.log(LogLevel::warning,
              "the journal has lost values of this node that its peers still hold. Check whether "
              "the file was removed or damaged, or whether the disk ignores fsync");
  }
  lost_entries_ += static_cast<std::uint64_t>(own);
}

void BroadcastNode::tell_of_budget() {
  if (std::exchange(budget_met_, strategy_->budget_met()) == strategy_->budget_met()) return;
  if (budget_met_) {
    node_.log(LogLevel::info, "the latency budget is met again");
  } else {
    node_.log(LogLevel::warning,
              "the latency budget is not met: values arrive late, or the measured latency leaves "
              "no time for rounds; check the network, or raise --max-latency and --median-latency");
  }
}

void BroadcastNode::arm() {
  const auto next = strategy_->next_tick();
  if (next == armed_) return;
  if (armed_) node_.cancel(timer_);
  armed_ = next;
  if (next) timer_ = node_.after(*next - node_.now(), [this] { tick(); });
}

Application broadcast_application(StrategyFactory factory, StorageOptions storage) {
  return application<BroadcastNode>(std::move(factory), std::move(storage));
}

Application broadcast_application(const core::StrategyOptions& options, StorageOptions storage) {
  return broadcast_application(
      [options](const core::Members& members, Time start,
                std::optional<std::span<const core::Entry>> journal,
                const core::JournalState* state) {
        core::StrategyOptions with_journal = options;
        with_journal.rounds.equal_values_are_one = true;  // The challenges broadcast a set.
        with_journal.journal = journal;
        with_journal.journal_state = state;
        return core::make_strategy(with_journal, members, start);
      },
      std::move(storage));
}

}  // namespace bruit::maelstrom
