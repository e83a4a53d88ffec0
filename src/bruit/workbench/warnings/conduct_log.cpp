#include "bruit/workbench/warnings/conduct_log.h"

#include <fmt/format.h>

#include <algorithm>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/figures.h"
#include "bruit/basics/phrases.h"
#include "bruit/basics/quantile.h"
#include "bruit/checkers/history/client_error.h"
#include "bruit/workbench/network/client_codec.h"

namespace bruit::workbench {
namespace {

constexpr std::uint32_t nobody = ~std::uint32_t{0};

Conduct conduct_of(Lapse kind) {
  switch (kind) {
    case Lapse::malformed:
      return Conduct::malformed_answer;
    case Lapse::stray:
      return Conduct::stray_answer;
    case Lapse::late:
      return Conduct::late_answer;
    case Lapse::untyped:
      return Conduct::untyped_message;
    case Lapse::loose_json:
      return Conduct::loose_json;
    case Lapse::odd_id:
      return Conduct::odd_id;
    case Lapse::borrowed_name:
      return Conduct::borrowed_name;
    case Lapse::untidy_init_ok:
      return Conduct::untidy_init_ok;
    case Lapse::field_left_out:
      return Conduct::field_left_out;
    case Lapse::no_interpreter_line:
      return Conduct::no_interpreter_line;
    case Lapse::silent:
      return Conduct::fell_silent;
  }
  return Conduct::stray_answer;
}

// Nodes of the other workloads do not gossip values, but may elect a leader.
std::string_view storm_advice(Workload workload) {
  if (has_final_reads(workload) && workload != Workload::kafka) {
    return "Check that the node does not forward values it has already seen, or retry without a "
           "delay.";
  }
  return "Heartbeats cause that in a test with few operations. Otherwise, check that the node does "
         "not retry without a delay.";
}

}  // namespace

ConductLog::ConductLog(const TestOptions& options)
    : names_(options.load.nodes),
      cluster_(cluster_of(options.load)),
      workload_(options.load.workload),
      judges_times_(options.load.workload == Workload::broadcast),
      held_back_after_(std::max(options.environment.latency, held_back_floor)),
      workers_(options.load.concurrency),
      faults_(FaultState(options)),
      nodes_(options.load.nodes.size()) {}

ConductLog::Worker* ConductLog::worker_of(Endpoint client) {
  if (!client.is_client() || cluster_.start_up(client.index())) return nullptr;
  const std::uint32_t number = client.index() - cluster_.first_load_client();
  if (number >= worker_of_client_.size() || worker_of_client_[number] == nobody) return nullptr;
  return &workers_[worker_of_client_[number]];
}

void ConductLog::on_sent(const Packet& packet) {
  if (packet.source.is_client()) {
    const std::uint32_t client = packet.source.index();
    if (!invoking_ || cluster_.start_up(client)) return;
    const std::uint32_t number = client - cluster_.first_load_client();
    if (number >= worker_of_client_.size()) worker_of_client_.resize(number + 1, nobody);
    worker_of_client_[number] = *invoking_;
    invoking_.reset();
    return;
  }
  if (const auto sender = packet.source.node_index(); sender && !nodes_[*sender].first_sent) {
    nodes_[*sender].first_sent = packet.sent_at;
  }
  if (!packet.destination.is_client()) {
    if (packet.source.is_service()) return;
    Node& node = nodes_[packet.source.index()];
    ++node.sent_to_others;
    if (!node.knows_peers_exist) note_early_message(packet);
    const auto* body = std::get_if<JsonBody>(&packet.payload);
    if (packet.destination == packet.source && body != nullptr && in_reply_to_of(*body)) {
      node.answers_itself = true;
    }
    return;
  }
  Worker* const worker = worker_of(packet.destination);
  if (worker != nullptr && worker->asking) worker->answered_at = packet.sent_at;
}

void ConductLog::note_early_message(const Packet& packet) {
  const auto* body = std::get_if<JsonBody>(&packet.payload);
  const auto peer = packet.destination.node_index();
  const std::uint32_t sender = packet.source.index();
  if (body == nullptr || !peer || peer == sender) return;
  if (nodes_[sender].early_senders.contains(*peer)) return;
  // Maelstrom starts its nodes in parallel, so an election timeout is not too early.
  constexpr std::chrono::seconds start_of_all(1);
  if (packet.sent_at - nodes_[sender].first_sent.value_or(packet.sent_at) > start_of_all) return;
  findings_.add(Conduct::early_message, sender, [&] {
    return fmt::format(
        "{} to {}. Maelstrom may not have started that node yet, and then fails with \"Invalid "
        "dest\". {}",
        excerpt(body->text), names_[*peer],
        workload_ == Workload::broadcast
            ? "Wait for a second message, such as `topology`, before sending to peers"
            : "Wait for a second message, or for one second, before sending to peers");
  });
}

void ConductLog::learn_of_peers(const Packet& packet) {
  const auto receiver = packet.destination.node_index();
  if (!receiver || nodes_[*receiver].knows_peers_exist) return;
  Node& node = nodes_[*receiver];
  if (packet.source.is_client()) {
    node.knows_peers_exist = packet.source.index() != cluster_.init_client(*receiver);
  } else if (const auto sender = packet.source.node_index()) {
    node.knows_peers_exist = nodes_[*sender].knows_peers_exist;
    node.early_senders.insert(*sender);
  }
}

void ConductLog::on_received(const Packet& packet, Time now) {
  learn_of_peers(packet);
  if (!packet.source.is_client()) return;
  Worker* const worker = worker_of(packet.source);
  if (worker != nullptr && worker->asking) worker->received_at = now;
}

void ConductLog::on_operation(const Op& op, Time now) {
  if (op.process.is_nemesis()) return;
  if (!started_at_) started_at_ = now - op.time;
  const auto index = cluster_.worker_of(op.process);
  Worker& worker = workers_[index];
  if (op.type == OpType::invoke) {
    ++operations_;
    worker = {.asking = true, .received_at = {}, .answered_at = {}};
    invoking_ = index;
    return;
  }
  worker.asking = false;
  const std::uint32_t index_of_node = cluster_.node_of(op.process);
  Node& node = nodes_[index_of_node];
  if (!is_timeout(op.error)) {
    node.unanswered = 0;
  } else if (worker.received_at && worker.received_at > node.strayed_at &&
             (faults_are_over_ || !were_apart(faults_, *worker.received_at, now))) {
    ++node.unanswered;
  }
  if (op.type != OpType::ok || !worker.received_at || !worker.answered_at) return;
  const Duration took = *worker.answered_at - *worker.received_at;
  if (took >= held_back_after_ &&
      was_down(index_of_node, *worker.received_at, *worker.answered_at)) {
    return;
  }
  auto& answers = answers_.try_emplace(op.f).first->second;
  answers.push_back({index_of_node, took});
}

bool ConductLog::was_down(std::uint32_t node, Time begun, Time ended) const {
  const std::vector<Outage> down = outages().of_nodes;
  return std::any_of(down.begin(), down.end(), [&](const Outage& outage) {
    return outage.overlaps(node, begun - *started_at_, ended - *started_at_);
  });
}

void ConductLog::on_lapse(std::optional<std::uint32_t> node, Lapse kind, std::string_view what,
                          Time now) {
  if (node && (kind == Lapse::stray || kind == Lapse::late)) {
    nodes_[*node].strayed_at = now;
    nodes_[*node].unanswered = 0;
  }
  findings_.add(conduct_of(kind), node.value_or(unknown_node), [&] {
    // What its pipes tell is no more than what follows from that.
    const auto storm = node && kind == Lapse::silent ? storm_of(*node) : std::nullopt;
    if (storm) return fmt::format("it is busy sending {} messages per operation", *storm);
    if (node && kind == Lapse::silent && nodes_[*node].answers_itself) {
      return fmt::format(
          "it replies to itself: dest of a reply must be the src of the request, such as \"c2\", "
          "and not \"{}\"",
          names_[*node]);
    }
    // There is no time to tell yet, or it is the end.
    if (!started_at_ || kind == Lapse::silent) return std::string(what);
    return fmt::format("{}, {}", at_time(now - *started_at_), what);
  });
}

void ConductLog::on_left_behind(std::optional<std::uint32_t> node, std::string_view what) {
  findings_.add(Conduct::process_left_behind, node.value_or(unknown_node),
                [&] { return std::string(what); });
}

void ConductLog::on_fault(const Fault& fault, Time now) {
  faults_.on_fault(fault, now);
  const auto* kill = std::get_if<Kill>(&fault);
  if (kill == nullptr) return;
  // What a node was asked in a former life the present one does not know.
  nodes_[kill->node].unanswered = 0;
  for (std::uint32_t i = kill->node; i < workers_.size(); i += cluster_.nodes) {
    workers_[i].received_at.reset();
  }
}

void ConductLog::on_faults_over(Time now) {
  faults_.on_faults_over(now);
  faults_are_over_ = true;
}

std::vector<std::uint64_t> ConductLog::unanswered() const {
  std::vector<std::uint64_t> counts;
  for (const Node& node : nodes_) counts.push_back(node.unanswered);
  return counts;
}

std::optional<std::uint64_t> ConductLog::storm_of(std::uint32_t node) const {
  const std::uint64_t most = operations_ * cluster_.nodes * storm_per_operation_and_node;
  if (operations_ == 0 || nodes_[node].sent_to_others <= most) return std::nullopt;
  return nodes_[node].sent_to_others / operations_;
}

void ConductLog::add_storms(Findings& findings) const {
  for (std::uint32_t node = 0; node < cluster_.nodes; ++node) {
    const auto storm = storm_of(node);
    if (!storm) continue;
    findings.add({.conduct = Conduct::message_storm,
                  .node = node,
                  .count = nodes_[node].sent_to_others,
                  .example = fmt::format("{} per operation. {}", *storm, storm_advice(workload_))});
  }
}

void ConductLog::add_held_back(Findings& findings, std::string_view f, Conduct conduct) const {
  const auto answers = answers_.find(f);
  if (answers == answers_.end()) return;
  std::vector<std::vector<Duration>> of_node(cluster_.nodes);
  for (const Answer& answer : answers->second) of_node[answer.node].push_back(answer.took);
  for (std::uint32_t node = 0; node < cluster_.nodes; ++node) {
    auto& times = of_node[node];
    std::sort(times.begin(), times.end());
    const auto first = std::lower_bound(times.begin(), times.end(), held_back_after_);
    const auto late = static_cast<std::uint64_t>(times.end() - first);
    if (late < held_back_least ||
        static_cast<double>(late) < held_back_share * static_cast<double>(times.size())) {
      continue;
    }
    findings.add(
        {.conduct = conduct,
         .node = node,
         .count = late,
         .example = fmt::format(
             "of {} replies to `{}`, the median took {:.1f} ms and the slowest {:.1f} ms from "
             "the request; expected less than {:.0f} ms",
             times.size(), f, milliseconds_of(quantile(times, 0.5)), milliseconds_of(times.back()),
             milliseconds_of(held_back_after_))});
  }
}

Findings ConductLog::findings() const {
  Findings findings = findings_;
  add_storms(findings);
  if (judges_times_) {
    add_held_back(findings, "broadcast", Conduct::acknowledgement_held_back);
    add_held_back(findings, "read", Conduct::read_held_back);
  }
  return findings;
}

Edn ConductLog::answer_times() const {
  if (answers_.empty()) return Edn();
  EdnMap map;
  for (const auto& [f, answers] : answers_) {
    std::vector<Duration> times;
    times.reserve(answers.size());
    for (const Answer& answer : answers) times.push_back(answer.took);
    std::sort(times.begin(), times.end());
    EdnMap quantiles;
    for (const double point : {0.5, 0.95, 0.99, 1.0}) {
      // Microseconds are what a clock can tell of a pipe.
      const auto microseconds =
          std::chrono::duration_cast<std::chrono::microseconds>(quantile(times, point));
      const Edn key = point == 1.0 ? Edn(1) : Edn(point);
      quantiles.entries.push_back({key, Edn(static_cast<double>(microseconds.count()) / 1000)});
    }
    map.set(f, std::move(quantiles));
  }
  return map;
}

}  // namespace bruit::workbench
