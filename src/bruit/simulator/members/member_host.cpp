#include "bruit/simulator/members/member_host.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>
#include <vector>

#include "bruit/core/check.h"
#include "bruit/core/mix.h"

namespace bruit::workbench {
namespace {

using core::Member;
using Outcome = core::Completion::Outcome;
using Source = member_event::Delivered::Source;

constexpr std::uint64_t member_stream = 49;
// Wall clocks start here, and stay between 1970 and twice this time.
constexpr Duration wall_clock_start = std::chrono::hours(24 * 365 * 56);

std::uint64_t unix_milliseconds(WallTime wall) {
  return static_cast<std::uint64_t>(wall.time_since_epoch() / std::chrono::milliseconds(1));
}

}  // namespace

MemberHost::MemberHost(ClusterOptions options, const TestOptions& test, HostContext& context,
                       Snapshots snapshots)
    : options_(std::move(options)),
      context_(context),
      records_(snapshots == Snapshots::possible),
      random_(test.seed, member_stream),
      key_workload_(test.seed),
      machines_(options_.machines.size()),
      connections_(static_cast<std::uint32_t>(machines_.size())) {
  scatter(machines_, test.seed, test.environment.start_spread);
}

MemberHost::Process& MemberHost::process_of(std::uint32_t node) {
  std::optional<Process>& process = machines_[node].process;
  BRUIT_CHECK(process.has_value());
  return *process;
}

WallTime MemberHost::wall(std::uint32_t node, Time now) const {
  return WallTime(wall_clock_start + machines_[node].wall_offset + now.time_since_epoch());
}

Duration MemberHost::count_suspension(std::uint32_t node, Time now) {
  Process& process = process_of(node);
  const Time time = shown(node, now);
  process.suspended += time - process.suspended_since.value_or(time);
  process.suspended_since = machines_[node].is_suspended ? std::optional(time) : std::nullopt;
  return process.suspended;
}

// --- Starting and stopping ---

Member::Options MemberHost::member_options(std::uint32_t node, Time now) {
  Machine& machine = machines_[node];
  const std::optional<core::NodeId>& stored_id = machine.disk.member();
  core::roster::Options roster{
      .self = stored_id ? *stored_id : core::NodeId{node, ++machine.members},
      .name = Connections::host_name(node),
      .address = connections_.address_of(node),
      .joined = unix_milliseconds(wall(node, now)),
      .seeds = {Connections::host_name(0), Connections::host_name(std::max(node, 1U) - 1)},
      .remove_after = options_.remove_after,
      .avoids_hub = options_.machines[node].avoids_hub};
  if (options_.shares_one_name) roster.seeds = {std::string(Connections::shared_name)};
  roster.forget_after = std::max(roster.forget_after, roster.remove_after);
  Member::Options options{.roster = std::move(roster),
                          .rounds = options_.machines[node].rounds,
                          .random = random_.next(),
                          .keys = options_.keys.value_or(core::keys::Options{}),
                          .wall = wall(node, now).time_since_epoch()};
  options.key_wait_max = options_.key_wait_max.value_or(options.key_wait_max);
  options.write_timeout = options_.write_timeout.value_or(options.write_timeout);
  return options;
}

void MemberHost::start(std::uint32_t node, Time now) {
  Machine& machine = machines_[node];
  const bool has_journal = options_.machines[node].journal_sync.has_value();
  const Time time = shown(node, now);
  Member::Options options = member_options(node, now);
  const member_event::Started started{.id = options.roster.self,
                                      .has_journal = has_journal,
                                      .has_other_seed = node > 0 && !options_.shares_one_name,
                                      .retention = options.rounds.retention,
                                      .has_seed_of_all = options_.shares_one_name,
                                      .key_bytes_max = options.keys.bytes_max,
                                      .key_wait_max = options.key_wait_max};

  MemberDisk::Contents stored = machine.disk.read(wall(node, now), time);
  options.roster.stored = std::move(stored.roster);
  const std::uint64_t run =
      core::new_run(unix_milliseconds(wall(node, now)), random_.next(),
                    stored.feed.runs.empty() ? 0 : stored.feed.runs.back().number);
  core::Feed feed(started.retention, run, time, std::move(stored.feed));
  if (has_journal) machine.disk.begin_run(started.id, feed);
  const std::uint64_t stored_end = feed.end();
  for (const core::Feed::Item& item : stored.uncounted) feed.append(item);

  RecordedMember member({.options = std::move(options),
                         .entries = stored.entries,
                         .state = has_journal ? std::optional(stored.state) : std::nullopt,
                         .keys = machine.disk.keys().read(),
                         .feed = std::move(feed),
                         .now = time},
                        records_);
  machine.process.emplace(Process{.member = std::move(member),
                                  .reported_feed_end = stored_end,
                                  .entries = stored.entries.size()});
  Process& process = *machine.process;
  for (const auto& [entry, arrived] : process.member->fences().waiting()) {
    process.waiting.emplace(entry.origin, entry.sequence);
  }
  open_session(node);
  context_.on_member(node, started, now);
  for (const core::Feed::Item& item : stored.uncounted) {
    report_entry(node, *item.entry(), Source::journal, now);
  }
  for (const core::Entry& entry : stored.entries) {
    if (!process.waiting.contains({entry.origin, entry.sequence})) show(node, entry.value, now);
  }
  report_roster(node, now);
  settle(node, now);
}

void MemberHost::open_session(std::uint32_t node) {
  machines_[node].latest_id = process_of(node).member->self();
  connections_.open(node, machines_[node].latest_id, context_.next_packet_id());
}

void MemberHost::kill(std::uint32_t node, std::uint32_t unsynced_kept, Time now) {
  Machine& machine = machines_[node];
  machine.die();
  machine.is_suspended = false;
  if (!machine.process) return;
  const Process& process = *machine.process;
  const std::optional<Write>& write = process.write;
  if (write && write->result == Member::WriteResult::durable &&
      (write->done_at <= now || unsynced_kept > 0)) {
    store(node, write->transaction, write->began, now);
    context_.on_member(node, member_event::WriteStored{}, now);
  } else if (process.in_doubt && unsynced_kept > 0) {
    store(node, *process.in_doubt, now, now);
    context_.on_member(node, member_event::WriteStored{.was_in_doubt = true}, now);
  }
  add(former_, process.member->node().counters());
  const bool discards_disk = process.is_disk_wiped || process.has_left;
  machine.process.reset();
  connections_.reset(node);
  context_.on_member(node, member_event::Stopped{}, now);
  if (discards_disk) erase_disk(node, now);
}

void MemberHost::erase_disk(std::uint32_t node, Time now) {
  machines_[node].disk = {};
  context_.on_member(node, member_event::DiskErased{}, now);
}

void MemberHost::restart(std::uint32_t node, Time now) { start(node, now); }

void MemberHost::join(std::uint32_t node, Time now) {
  erase_disk(node, now);
  start(node, now);
}

// --- Events ---

void MemberHost::deliver(std::uint32_t node, Packet&& packet, Time now) {
  if (!machines_[node].postpone(node, packet, context_, now)) handle(node, packet, now);
}

void MemberHost::handle(std::uint32_t node, const Packet& packet, Time now) {
  if (const auto* request = std::get_if<Request>(&packet.payload)) {
    answer(node, packet.source, *request, now);
    return;
  }
  const std::uint32_t source = packet.source.index();
  const std::optional<core::NodeId> from = connections_.accept(node, source, packet.id);
  if (!from) return;
  Process& process = process_of(node);
  if (*from != process.member->self() && !std::exchange(process.has_connected, true)) {
    context_.on_member(node, member_event::Connected{}, now);
  }
  note_contact(node, *from, source, now);
  report_travelled_keys(node, packet, now);
  input(node, now,
        [from = *from, message = std::get<core::Message>(packet.payload)](
            Member& member, Time time, auto& out) { member.receive(from, message, time, out); });
  settle(node, now);
}

void MemberHost::answer(std::uint32_t node, Endpoint client, const Request& request, Time now) {
  if (request.kind == Request::Kind::broadcast) {
    if (options_.keys) write_keys(node, now);
    publish(node, {request.element, client, request.msg_id}, now);
    return;
  }
  if (request.kind == Request::Kind::init) start(node, now);
  Reply reply{
      .kind = Reply::Kind::ok, .in_reply_to = request.msg_id, .elements = {}, .error_code = {}};
  if (request.kind == Request::Kind::read) reply.elements = process_of(node).visible;
  context_.send(Endpoint::node(node), client, std::move(reply), now);
}

void MemberHost::publish(std::uint32_t node, const Call& call, Time now) {
  const core::Value value(std::string(context_.text_of(call.value)) +
                          std::string(options_.value_padding, ' '));
  context_.on_member(node, member_event::Submitted{call.value, value.bytes().size()}, now);
  if (input(node, now,
            [value](Member& member, Time time, auto&) { return member.publish(value, time); })) {
    process_of(node).calls.push_back(call);
  } else {
    complete(node, call, Outcome::unconfirmed, now);
  }
  settle(node, now);
}

void MemberHost::complete(std::uint32_t node, const Call& call, Outcome outcome, Time now) {
  Reply reply{
      .kind = Reply::Kind::error, .in_reply_to = call.msg_id, .elements = {}, .error_code = {}};
  if (outcome == Outcome::published) {
    reply.kind = Reply::Kind::ok;
    context_.on_member(node, member_event::Acknowledged{call.value}, now);
  } else if (outcome == Outcome::unknown) {
    reply.error_code = maelstrom::ErrorCode::crash;
  } else {
    reply.error_code = maelstrom::ErrorCode::temporarily_unavailable;
    context_.on_member(node, member_event::Refused{call.value}, now);
  }
  if (call.client) context_.send(Endpoint::node(node), *call.client, std::move(reply), now);
}

void MemberHost::tick(std::uint32_t node, Time now) {
  Machine& machine = machines_[node];
  for (const Packet& packet : machine.take_start()) handle(node, packet, now);
  const bool is_due = machine.is_due(now);
  if (!machine.process || machine.paused()) return;
  const std::optional<Write>& write = machine.process->write;
  if (is_due || (write && write->done_at <= now)) settle(node, now);
}

// --- The member's output ---

void MemberHost::settle(std::uint32_t node, Time now) {
  Process& process = process_of(node);
  if (process.write && process.write->done_at <= now) end_write(node, now);
  if (const std::string& address = connections_.address_of(node);
      process.member->address_of(process.member->self()) != address) {
    input(node, now, [address](Member& member, Time time, auto& out) {
      member.set_address(address, time, out);
    });
  }
  do {
    input(node, now, [](Member& member, Time time, auto& out) { member.settle(time, out); });
    has_input_ = false;
    carry_out(node, std::exchange(output_, {}), now);
  } while (has_input_);
  input(node, now, [](Member& member, Time time, auto&) { member.trim_feed(time); });
  // The check is linear in the origins, of which days of churn make thousands. Beyond this many, a
  // sample of the moments is checked.
  constexpr std::size_t checked_origins = 32;
  const std::size_t origins = process.member->node().rounds().replica().store().rows().size();
  if (origins <= checked_origins || core::mix(now.time_since_epoch().count()) % origins == 0) {
    process.member->check_invariants();
  }
  observe(node, now);
  machines_[node].arm(node, std::max(process.member->next_settle(), shown(node, now)), context_,
                      now);
}

void MemberHost::carry_out(std::uint32_t node, Member::Output output, Time now) {
  Process& process = process_of(node);
  report_deliveries(node, output, now);
  if (std::ranges::contains(output.events, Member::Event::took_new_id)) {
    open_session(node);
    context_.on_member(node, member_event::TookNewId{process.member->self()}, now);
  }
  if (options_.keys) {
    report_keys(node, now);
    report_feed(node, now);
  }
  if (output.write) begin_write(node, *output.write, now);
  for (const core::Completion& completion : output.completions) {
    complete(node, process.calls.front(), completion.outcome, now);
    process.calls.pop_front();
  }
  for (const Outcome outcome : output.key_completions) complete_keys(node, outcome, now);
  for (const auto& [number, members, is_stored, is_final] : output.copies) {
    context_.on_member(node, member_event::WaitEnded{number, members, is_stored}, now);
  }
  if (!output.key_completions.empty()) await_copies(node, now);
  for (core::Send& message : output.outbox.sends) send(node, std::move(message), output.dials, now);
  for (const std::string& address : output.dials) dial(node, address, now);
}

void MemberHost::observe(std::uint32_t node, Time now) {
  Process& process = process_of(node);
  const core::roster::Node& state = process.member->node();
  const Time time = shown(node, now);
  report_roster(node, now);
  pending_worst_ = std::max(pending_worst_, state.pending());
  const core::Status status = state.status(time);
  if (status.retained_entries < std::exchange(process.entries, status.retained_entries)) {
    context_.on_member(node, member_event::Dropped{}, now);
  }
  // A member that has handed its log over no longer maintains it.
  if (process.member->next_settle() > time && state.roster().is_present(process.member->self())) {
    machines_[node].log.observe(status, state.unreplicated_bytes());
  }
  if (process.member->has_left() && !std::exchange(process.has_left, true)) {
    context_.on_member(node, member_event::Left{}, now);
  }
}

void MemberHost::report_roster(std::uint32_t node, Time now) {
  Process& process = process_of(node);
  const core::roster::Node& state = process.member->node();
  if (std::exchange(process.roster_revision, state.revision()) == state.revision()) return;
  member_event::RosterChanged others;
  for (const core::roster::Record& record : state.records(shown(node, now))) {
    if (record.member == process.member->self()) continue;
    if (record.state == core::roster::State::removed) {
      ++others.timed_out;
    } else {
      ++(record.is_gone() ? others.departed : others.present);
    }
  }
  context_.on_member(node, others, now);
}

void MemberHost::report_deliveries(std::uint32_t node, const Member::Output& output, Time now) {
  Process& process = process_of(node);
  const core::Outbox& outbox = output.outbox;
  std::set<MemberDisk::EntryId> acknowledged;
  for (const auto& [outcome, cursor] : output.completions) {
    if (outcome != Outcome::published) continue;
    const core::Entry& entry = *process.member->feed().at(cursor.position).entry();
    acknowledged.emplace(entry.origin, entry.sequence);
  }
  auto gap = outbox.gaps.begin();
  for (std::size_t i = 0; i <= outbox.delivered.size(); ++i) {
    for (; gap != outbox.gaps.end() && gap->position <= i; ++gap) {
      context_.on_member(node, member_event::GapReported{*gap}, now);
      context_.gap(node, *gap, now);
    }
    if (i == outbox.delivered.size()) break;
    const core::Entry& entry = outbox.delivered[i];
    const bool is_of_client = acknowledged.contains({entry.origin, entry.sequence});
    if (process.waiting.erase({entry.origin, entry.sequence}) == 0) {
      report_entry(node, entry, is_of_client ? Source::client : Source::unknown, now);
      ++process.entries;
    }
    show(node, entry.value, now);
  }
  if (process.member->fences().figures().waiting == process.waiting.size()) return;
  for (const auto& [entry, arrived] : process.member->fences().waiting()) {
    if (!process.waiting.emplace(entry.origin, entry.sequence).second) continue;
    report_entry(node, entry, Source::unknown, now);
    ++process.entries;
  }
}

void MemberHost::report_entry(std::uint32_t node, const core::Entry& entry, Source source,
                              Time now) {
  const std::size_t fence_bytes = core::is_fence(entry.value) ? entry.value.bytes().size() : 0;
  context_.on_member(
      node,
      member_event::Delivered{element_of(entry), entry.origin, entry.sequence, source, fence_bytes},
      now);
}

// The values of clients all differ, but two fences may list the same counts.
ElementId MemberHost::element_of(const core::Entry& entry) {
  if (!core::is_fence(entry.value)) return context_.element_of(unpadded(entry.value));
  const std::string_view counts = entry.value.bytes();
  const std::vector<unsigned char> bytes(counts.begin(), counts.end());
  return context_.element_of(fmt::format("\"fence {} of {:x}: {:02x}\"", entry.sequence,
                                         entry.origin.incarnation, fmt::join(bytes, "")));
}

// Reads return a set. The checkers learn of duplicates from member_event::Delivered.
void MemberHost::show(std::uint32_t node, const core::Value& value, Time now) {
  if (core::is_fence(value)) return;
  Process& process = process_of(node);
  const ElementId element = context_.element_of(unpadded(value));
  if (element >= process.is_visible.size()) process.is_visible.resize(element + 1);
  if (process.is_visible[element]) return;
  process.is_visible[element] = true;
  process.visible.push_back(context_.visible(node, unpadded(value), now));
}

std::string_view MemberHost::unpadded(const core::Value& value) const {
  return value.bytes().substr(0, value.bytes().size() - options_.value_padding);
}

// --- The network ---

void MemberHost::send(std::uint32_t node, core::Send message, std::vector<std::string>& dials,
                      Time now) {
  std::optional<std::uint32_t> peer = connections_.route(node, message.to);
  if (!peer) {
    const std::string_view address = process_of(node).member->address_of(message.to);
    peer = connections_.listener(address);
    if (!peer || *peer == node || machines_[*peer].latest_id != message.to) {
      connections_.note_trouble(node, message.to);
      const bool is_new = !std::ranges::contains(dials, address);
      if (peer && *peer != node && is_new) dials.emplace_back(address);
      return;
    }
    connections_.connect(node, *peer);
  }
  context_.send(Endpoint::node(node), Endpoint::node(*peer), std::move(message.message), now);
  note_contact(node, message.to, *peer, now);
}

// Reports the addresses of the shared name, and returns the one that the dial goes to.
std::string MemberHost::look_up(std::uint32_t node, Time now) {
  std::vector<std::string> addresses;
  for (std::uint32_t each = 0; each < machines_.size(); ++each) {
    if (machines_[each].process) addresses.push_back(connections_.address_of(each));
  }
  input(node, now, [addresses](Member& member, Time time, auto& out) {
    member.resolved(Connections::shared_name, addresses, time, out);
  });
  return addresses[random_.below(addresses.size())];
}

void MemberHost::dial(std::uint32_t node, const std::string& address, Time now) {
  const std::optional<std::uint32_t> peer =
      connections_.listener(address == Connections::shared_name ? look_up(node, now) : address);
  if (!peer || machines_[*peer].paused() || !context_.are_linked(node, *peer)) return;
  const core::NodeId id = machines_[*peer].latest_id;
  if (*peer != node) connections_.connect(node, *peer);
  input(node, now,
        [address, id, run = process_of(*peer).member->run()](Member& member, Time time, auto& out) {
          member.reached(address, id, run, time, out);
        });
}

// Reports a reconnection when the first message after some trouble can pass.
void MemberHost::note_contact(std::uint32_t node, core::NodeId peer, std::uint32_t peer_node,
                              Time now) {
  if (!context_.are_linked(node, peer_node)) {
    connections_.note_trouble(node, peer);
  } else if (connections_.take_trouble(node, peer)) {
    input(node, now,
          [peer](Member& member, Time time, auto& out) { member.reconnected(peer, time, out); });
  }
}

// --- The disk ---

Duration MemberHost::write_time(std::uint32_t node) const {
  return options_.machines[node].journal_sync.value_or(Duration()) +
         machines_[node].disk_state.slower_by;
}

void MemberHost::begin_write(std::uint32_t node, const Member::Write& write, Time now) {
  const Machine& machine = machines_[node];
  Process& process = process_of(node);
  auto result = Member::WriteResult::durable;
  if (machine.disk_state.full) {
    result = random_.chance(0.25) ? Member::WriteResult::unknown : Member::WriteResult::failed;
  }
  const Time done_at = now + write_time(node);
  process.write = Write{.transaction = machine.disk.prepare(write, process.member->feed(),
                                                            wall(node, now), shown(node, now)),
                        .began = now,
                        .done_at = done_at,
                        .result = result};
  context_.on_member(node, member_event::WriteBegan{}, now);
  context_.request_tick(node, done_at);
}

// A write that hangs ends when the disk recovers.
void MemberHost::hasten_write(std::uint32_t node, Time now) {
  Machine& machine = machines_[node];
  if (!machine.process || !machine.process->write) return;
  Time& done_at = machine.process->write->done_at;
  done_at = std::min(done_at, now + write_time(node));
  context_.request_tick(node, std::max(done_at, now));
}

void MemberHost::end_write(std::uint32_t node, Time now) {
  Process& process = process_of(node);
  std::optional<Write> write = std::exchange(process.write, std::nullopt);
  BRUIT_CHECK(write.has_value());
  const auto result = process.is_disk_wiped ? Member::WriteResult::failed : write->result;
  if (result == Member::WriteResult::durable) {
    store(node, write->transaction, write->began, now);
    process.in_doubt.reset();
    context_.on_member(node, member_event::WriteStored{}, now);
  } else if (result == Member::WriteResult::unknown) {
    process.in_doubt = std::move(write->transaction);
    context_.on_member(node, member_event::WriteInDoubt{}, now);
  }
  input(node, now,
        [result](Member& member, Time time, auto& out) { member.end_write(result, time, out); });
}

void MemberHost::store(std::uint32_t node, const MemberDisk::Transaction& transaction, Time since,
                       Time now) {
  for (const auto& [origin, sequence] : machines_[node].disk.commit(transaction)) {
    context_.on_member(node, member_event::Deleted{origin, sequence}, now);
  }
  if (options_.keys) report_stored_keys(node, now);
  for (const core::Entry& entry : transaction.batch.entries) {
    if (!core::is_fence(entry.value)) context_.durable(node, unpadded(entry.value), since, now);
  }
}

// --- Faults ---

void MemberHost::pause(std::uint32_t node, Time /*now*/) { machines_[node].pause(); }

void MemberHost::suspend(std::uint32_t node, Time now) {
  machines_[node].pause();
  machines_[node].is_suspended = true;
  if (machines_[node].process) count_suspension(node, now);
  connections_.close(node);
}

void MemberHost::resume(std::uint32_t node, Time now) {
  if (std::exchange(machines_[node].is_suspended, false)) open_session(node);
  for (const Packet& packet : machines_[node].resume()) handle(node, packet, now);
  settle(node, now);
}

void MemberHost::set_clock_rate(std::uint32_t node, std::int64_t parts_per_million, Time now) {
  Machine& machine = machines_[node];
  machine.clock_rate = parts_per_million;
  machine.set_clock_rate(parts_per_million, now);
  if (machine.process && !machine.paused()) settle(node, now);
}

void MemberHost::step_clock(std::uint32_t node, Duration by, Time now) {
  if (options_.keys) context_.on_member(node, member_event::WallClockStepped{}, now);
  Duration& offset = machines_[node].wall_offset;
  offset = std::clamp(offset + by, -wall_clock_start, wall_clock_start);
}

void MemberHost::set_disk(std::uint32_t node, DiskState state, Time now) {
  machines_[node].disk_state = state;
  hasten_write(node, now);
}

void MemberHost::wipe_disk(std::uint32_t node, Time now) {
  if (machines_[node].process) {
    process_of(node).is_disk_wiped = true;
  } else {
    erase_disk(node, now);
  }
}

void MemberHost::leave(std::uint32_t node, Time now) {
  context_.on_member(node, member_event::BeganLeaving{}, now);
  input(node, now, [](Member& member, Time time, auto& out) { member.leave(time, out); });
  settle(node, now);
}

void MemberHost::remove_member(std::uint32_t node, std::uint32_t removed, Time now) {
  input(node, now, [id = machines_[removed].latest_id](Member& member, Time time, auto& out) {
    member.remove(id, time, out);
  });
  settle(node, now);
}

void MemberHost::move(std::uint32_t node, Time now) {
  const Machine& machine = machines_[node];
  connections_.move(node);
  if (!machine.process || machine.is_suspended) return;
  open_session(node);
  if (!machine.paused()) settle(node, now);
}

void MemberHost::take_snapshot(std::uint32_t node, Time now) {
  Machine& machine = machines_[node];
  machine.snapshot.emplace(
      Snapshot{process_of(node), machine.disk, shown(node, now), wall(node, now)});
  context_.on_member(node, member_event::SnapshotTaken{}, now);
}

void MemberHost::restore_backup(std::uint32_t node, Time now) {
  Machine& machine = machines_[node];
  kill(node, 0, now);
  BRUIT_CHECK(machine.snapshot.has_value());
  machine.disk = machine.snapshot->disk;
  context_.on_member(node, member_event::BackupRestored{}, now);
  start(node, now);
}

// As in a virtual machine, the monotonic clock continues from the snapshot.
void MemberHost::revert_memory(std::uint32_t node, Time now) {
  Machine& machine = machines_[node];
  BRUIT_CHECK(machine.snapshot.has_value());
  const Snapshot& snapshot = *machine.snapshot;
  Process& process = machine.process.emplace(snapshot.process);
  machine.disk = snapshot.disk;
  machine.clock = NodeClock(snapshot.shown - now);
  machine.set_clock_rate(machine.clock_rate, now);
  if (options_.keys && key_workload_.reverts_wall_clock()) {
    step_clock(node, snapshot.wall - wall(node, now), now);
  }
  open_session(node);
  hasten_write(node, now);

  member_event::Reverted reverted;
  for (Call& call : process.calls) {
    call.client.reset();
    reverted.pending.push_back(call.value);
  }
  context_.on_member(node, reverted, now);
  for (const ElementId value : process.visible) {
    context_.visible(node, context_.text_of(value), now);
  }
  settle(node, now);
}

void MemberHost::clone_disk(std::uint32_t node, std::uint32_t original, Time now) {
  kill(node, 0, now);
  if (options_.machines[node].journal_sync) {
    machines_[node].disk = machines_[original].disk;
    context_.on_member(node, member_event::DiskCloned{original}, now);
  }
  start(node, now);
}

NodeStatistics MemberHost::statistics() const {
  NodeStatistics statistics{.counters = former_, .pending_worst = pending_worst_};
  for (std::uint32_t node = 0; node < machines_.size(); ++node) {
    const Machine& machine = machines_[node];
    statistics.member_logs.push_back({options_.machines[node].rounds.retention, machine.log});
    if (!machine.process) continue;
    const core::roster::Node& state = machine.process->member->node();
    add(statistics.counters, state.counters());
    statistics.pending_now += state.pending();
    statistics.rosters.push_back({.node = node,
                                  .self = machine.process->member->self(),
                                  .is_leaving = state.is_leaving(),
                                  .members = state.roster().by_rank()});
  }
  return statistics;
}

}  // namespace bruit::workbench
