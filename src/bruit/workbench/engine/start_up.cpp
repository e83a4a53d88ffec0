#include "bruit/workbench/engine/start_up.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

#include "bruit/basics/excerpt.h"
#include "bruit/maelstrom/json.h"
#include "bruit/workbench/faults/scenario.h"
#include "bruit/workbench/network/client_codec.h"
#include "bruit/workbench/options/application.h"

namespace bruit::workbench {
namespace {

using Stage = StartUp::Stage;

std::string_view name_of(Stage stage) { return stage == Stage::init ? "init" : "topology"; }

Request request_of(Stage stage) {
  return {.kind = stage == Stage::init ? Request::Kind::init : Request::Kind::topology,
          .msg_id = 1,
          .element = 0};
}

std::int64_t whole_seconds(Duration time) {
  return std::chrono::duration_cast<std::chrono::seconds>(time).count();
}

// Since the start of the run.
Duration end_of_setup_faults(const TestOptions& options) {
  Duration end{};
  if (options.faults.scenario == nullptr) return end;
  for (const TimedFault& timed : options.faults.scenario->faults) {
    if (timed.precedes_load()) end = timed.at - setup_origin;
  }
  return end;
}

// Whether it is meant as the answer. A client passes over anything else, and waits.
bool is_answer(const JsonBody& body, Stage stage) {
  if (in_reply_to_of(body) == 1) return true;
  const auto* type = body.fields->if_contains("type");
  const auto name = type == nullptr ? std::nullopt : maelstrom::string_in(*type);
  return name == "error" || name == std::string(name_of(stage)) + "_ok";
}

bool is_topology_ok(const JsonBody& body) {
  const auto decoded = decode_topology_ok(body);
  return decoded && decoded->in_reply_to == 1 && std::holds_alternative<OpValue>(decoded->content);
}

// What an answer to `init` or `topology` has against it, beyond what a look at it shows: empty, or
// words to add.
std::string what_is_wrong(const JsonBody& body, Stage stage) {
  const bool init = stage == Stage::init;
  const auto decoded = init ? decode_init_ok(body) : decode_topology_ok(body);
  if (!decoded || decoded->in_reply_to != 1) return {};
  std::optional<BadReply> bad;
  if (const auto* found = std::get_if<BadReply>(&decoded->content)) bad = *found;
  const bool is_ok = std::holds_alternative<OpValue>(decoded->content);
  if (is_ok && init) bad = find_untidiness(*body.fields);
  return bad ? ": " + bad->reason : std::string();
}

}  // namespace

StartUp::StartUp(const TestOptions& options, const WorkloadRules& rules, EventQueue& queue,
                 Network& network, Clients& clients, HostContext& context, EventLog* log)
    : options_(options),
      rules_(rules),
      queue_(queue),
      network_(network),
      clients_(clients),
      context_(context),
      log_(log),
      answered_(options.load.nodes.size()) {}

// The hosts of an application end the test themselves if `setup` does not pass in time. That time
// begins anew after a crash.
Duration StartUp::timeout(Stage stage) const {
  if (stage != Stage::init) return client_timeout;
  if (options_.environment.application) {
    return end_of_setup_faults(options_) + options_.environment.application->setup.timeout +
           init_timeout;
  }
  return options_.environment.server.empty() ? init_timeout : server_init_timeout;
}

void StartUp::ask_every_node(Stage stage, Time now) {
  const Cluster cluster = cluster_of(options_.load);
  stage_ = stage;
  answered_.assign(cluster.nodes, false);
  unanswered_ = cluster.nodes;
  for (std::uint32_t node = 0; node < cluster.nodes; ++node) {
    const std::uint32_t client =
        stage == Stage::init ? cluster.init_client(node) : cluster.topology_client(node);
    network_.send(now, Endpoint::client(client), Endpoint::node(node), request_of(stage));
  }
}

// To a client of the start-up that waits for nothing, or for something else.
void StartUp::report_stray(const Packet& packet, std::string_view awaited, Time now) {
  const auto* body = std::get_if<JsonBody>(&packet.payload);
  if (log_ == nullptr || body == nullptr) return;
  log_->on_lapse(packet.source.node_index(), Lapse::stray,
                 fmt::format("to c{}, which expects {}: {}", packet.destination.index(), awaited,
                             excerpt(body->text)),
                 now);
}

// Maelstrom looks at the type and the number of init_ok, and at nothing else.
bool StartUp::is_init_ok(const JsonBody& body, std::uint32_t node, Time now) {
  const auto decoded = decode_init_ok(body);
  if (!decoded || decoded->in_reply_to != 1 || !std::holds_alternative<OpValue>(decoded->content)) {
    return false;
  }
  if (const auto untidy = find_untidiness(*body.fields)) {
    if (options_.policy.strict) return false;
    context_.lapse(node, Lapse::untidy_init_ok, untidy->reason + ": " + excerpt(body.text), now);
  }
  return true;
}

void StartUp::on_reply(const Packet& packet, const Cluster::StartUp& asked, Time now) {
  const std::uint32_t node = asked.node;
  const std::string_view request = name_of(asked.request);
  if (asked.request != stage_ || answered_[node]) {
    report_stray(packet, fmt::format("no more replies to `{}`", request), now);
    return;
  }
  // Another node may answer in its place: only the number counts.
  if (const auto* body = std::get_if<JsonBody>(&packet.payload)) {
    if (!is_answer(*body, stage_)) {
      report_stray(packet, fmt::format("`{}_ok`", request), now);
      return;
    }
    const bool fine = stage_ == Stage::init ? is_init_ok(*body, node, now) : is_topology_ok(*body);
    if (!fine) {
      context_.fail(
          {fmt::format("node {} replied to `{}` with {}; expected body {{\"type\": \"{}_ok\", "
                       "\"in_reply_to\": 1}}{}{}",
                       name_of(packet.source, options_.load), request, excerpt(body->text), request,
                       what_is_wrong(*body, stage_), host_->last_words(node)),
           node});
      return;
    }
  }
  answered_[node] = true;
  --unanswered_;
}

void StartUp::on_timeout() {
  const auto node = static_cast<std::uint32_t>(
      std::find(answered_.begin(), answered_.end(), false) - answered_.begin());
  const std::string_view request = name_of(stage_);
  const std::string why = host_->explain_silence(node);
  context_.fail(
      {fmt::format("node {} did not reply to `{}` within {} s; expected a message with body "
                   "{{\"type\": \"{}_ok\", \"in_reply_to\": 1}} on its stdout{}{}",
                   options_.load.nodes[node], request, whole_seconds(timeout(stage_)), request, why,
                   host_->last_words(node)),
       node, /*is_timeout=*/true});
}

void StartUp::ask_again(std::uint32_t node, Time now) {
  network_.set_down(node, true);  // until it has answered
  const std::uint32_t client = clients_.open_client();
  await_restart(client, node, now);
  network_.send_at_once(now, Endpoint::client(client), Endpoint::node(node),
                        request_of(Stage::init));
}

void StartUp::await_restart(std::uint32_t client, std::uint32_t node, Time now) {
  restarting_[client] = {.node = node, .until = now + timeout(Stage::init)};
  queue_.push(now + timeout(Stage::init), EventKind::restart_timeout, node, client);
}

bool StartUp::awaits(std::uint32_t node) const {
  return std::ranges::any_of(restarting_,
                             [&](const auto& waiting) { return waiting.second.node == node; });
}

void StartUp::forget(std::uint32_t node) {
  std::erase_if(restarting_, [&](const auto& waiting) { return waiting.second.node == node; });
}

void StartUp::on_pause(std::uint32_t node) {
  for (auto& [client, waiting] : restarting_) {
    if (waiting.node == node) waiting.until = Time::max();
  }
}

void StartUp::on_resume(std::uint32_t node, Time now) {
  for (const auto& [client, waiting] : restarting_) {
    if (waiting.node == node) await_restart(client, node, now);
  }
}

void StartUp::excuse_servers(Time now) {
  if (options_.environment.server.empty()) return;
  for (const auto& [client, waiting] : restarting_) {
    if (waiting.until != Time::max()) await_restart(client, waiting.node, now);
  }
}

void StartUp::excuse(std::uint32_t node, Time now) {
  for (const auto& [client, waiting] : restarting_) {
    if (waiting.node == node && waiting.until != Time::max()) await_restart(client, node, now);
  }
}

bool StartUp::takes(const Packet& packet, Time now) {
  const std::uint32_t client = packet.destination.index();
  const auto waiting = restarting_.find(client);
  if (waiting == restarting_.end()) return topology_again_.contains(client);
  const auto* body = std::get_if<JsonBody>(&packet.payload);
  if (body != nullptr && is_answer(*body, Stage::init)) {
    on_restart_reply(waiting->second.node, *body, client, now);
  }
  return true;
}

void StartUp::on_restart_reply(std::uint32_t node, const JsonBody& body, std::uint32_t client,
                               Time now) {
  if (!is_init_ok(body, node, now)) {
    context_.fail({fmt::format("node {} replied to `init` after its restart with {}; expected body "
                               "{{\"type\": \"init_ok\", \"in_reply_to\": 1}}{}{}",
                               options_.load.nodes[node], excerpt(body.text),
                               what_is_wrong(body, Stage::init), host_->last_words(node)),
                   node});
    return;
  }
  restarting_.erase(client);
  network_.set_down(node, false);
  if (!rules_.sends_topology()) return;
  const std::uint32_t next = clients_.open_client();
  topology_again_.insert(next);
  // A node waits for this message before it contacts its peers, so it overtakes the node's queue.
  network_.send_at_once(now, Endpoint::client(next), Endpoint::node(node),
                        request_of(Stage::topology));
}

void StartUp::on_restart_timeout(std::uint32_t node, std::uint32_t client, Time now) {
  const auto waiting = restarting_.find(client);
  if (waiting == restarting_.end() || now < waiting->second.until) return;
  context_.fail({fmt::format("node {} did not reply to `init` within {} s after its restart{}",
                             options_.load.nodes[node], whole_seconds(timeout(Stage::init)),
                             host_->last_words(node)),
                 node, /*is_timeout=*/true});
}

}  // namespace bruit::workbench
