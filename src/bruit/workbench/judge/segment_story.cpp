#include "bruit/workbench/judge/segment_story.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "bruit/basics/phrases.h"
#include "bruit/core/duration.h"
#include "bruit/workbench/options/application.h"

namespace bruit::workbench {
namespace {

std::string reply_in_words(const LoadRequest& request) {
  std::string reply = request.status == 0 ? "no reply" : fmt::format("status {}", request.status);
  if (request.first_status == 0) return reply;
  return fmt::format("status {} and, when bruit sent it again, {}", request.first_status, reply);
}

// The segment by which a list of calls shows the message of this one.
const PacketRecord* listed_part_of(const PacketRecord& packet,
                                   std::span<const PacketRecord> packets) {
  if (!packet.is_part) return &head_of_message(packet, packets);
  const PacketRecord* nearest = nullptr;
  const auto distance = [&](const PacketRecord& each) {
    return std::chrono::abs(each.sent - packet.sent);
  };
  for (const PacketRecord& each : packets) {
    if (each.connection == packet.connection && each.statement == packet.statement &&
        !each.is_part && !each.is_lost &&
        (nearest == nullptr || distance(each) < distance(*nearest))) {
      nearest = &each;
    }
  }
  return nearest != nullptr ? nearest : &packet;
}

// Each request or statement is listed once, however many segments it has.
std::vector<const PacketRecord*> calls_during(const SegmentObservations::Race& race,
                                              const std::vector<PacketRecord>& packets,
                                              const PacketRecord* held) {
  const auto last = std::ranges::find(packets, race.original.order, &PacketRecord::order);
  // The head of a long request precedes the race.
  const PacketRecord* const head =
      last == packets.end() ? nullptr : &head_of_message(*last, packets);
  const Duration end = std::max(race.original.ended.value_or(Duration::max()),
                                race.other.ended.value_or(Duration::max()));
  std::vector<const PacketRecord*> calls;
  std::set<std::uint64_t> labelled;  // connections, on which each message begins with a label
  for (const PacketRecord& each : packets) {
    if (each.kind != PacketRecord::Kind::data || each.is_lost) continue;
    if (!each.label.empty()) labelled.insert(each.connection);
    const bool is_own =
        each.connection == race.original.connection || each.connection == race.other.connection;
    const bool follows_own_kind = !calls.empty() && calls.back()->connection == each.connection &&
                                  calls.back()->at == each.at && calls.back()->label == each.label;
    const bool is_rest = each.is_part || follows_own_kind ||
                         (each.label.empty() && labelled.contains(each.connection));
    const bool is_call = !each.is_reply && !is_rest && !each.label_words().empty() &&
                         (each.from != step_host || is_own);
    const bool is_timely = each.sent <= end && (each.at >= race.original.sent || &each == head);
    if (&each == held || (is_call && is_timely)) calls.push_back(&each);
  }
  return calls;
}

std::string_view role_in(const SegmentObservations::Race& race, const PacketRecord& request) {
  const bool is_other = request.connection == race.other.connection;
  if (race.is_with_next) return is_other ? "the second" : "the first";
  return is_other ? "the copy" : "the original";
}

}  // namespace

const PacketRecord& head_of_message(const PacketRecord& packet,
                                    std::span<const PacketRecord> packets) {
  if (!packet.label.empty()) return packet;
  const PacketRecord* head = &packet;
  for (const PacketRecord& each : packets) {
    if (each.connection != packet.connection || each.order >= packet.order || !each.has_data()) {
      continue;
    }
    if (each.is_reply != packet.is_reply) {
      head = &packet;
    } else if (!each.label.empty()) {
      head = &each;
    }
  }
  return *head;
}

const PacketRecord* SegmentStory::find_packet(std::uint64_t order, bool is_lost) const {
  const auto found = std::ranges::find_if(seen_.packets, [=](const PacketRecord& each) {
    return each.order == order && each.is_lost == is_lost;
  });
  return order == 0 || found == seen_.packets.end() ? nullptr : &*found;
}

// The segment may never have arrived, as when its receiver has ended the test.
std::optional<PacketRecord> SegmentStory::take_struck(HostLink link, Time at, bool is_lost) {
  const std::vector<std::uint64_t>& struck = seen_.segments.struck;
  const std::uint64_t order = strikes_ < struck.size() ? struck[strikes_++] : 0;
  if (order == 0) return std::nullopt;
  if (const PacketRecord* const found = find_packet(order, is_lost)) return *found;
  return PacketRecord{.at = record_.ended - load_began_,
                      .from = link.from,
                      .to = link.to,
                      .sent = at - load_began_};
}

std::uint32_t SegmentStory::server_of(const LoadRequest& request, std::uint32_t otherwise) const {
  const PacketRecord* const packet = find_packet(request.order);
  return packet != nullptr ? packet->to : otherwise;
}

std::string SegmentStory::link_in_words(HostLink link) const {
  return fmt::format("from {} to {}", options_.load.nodes[link.from], options_.load.nodes[link.to]);
}

// "OK" says little without its request.
std::string SegmentStory::name_of(const PacketRecord& packet) const {
  const std::string link = link_in_words({packet.from, packet.to});
  const PacketRecord* request = nullptr;
  for (const PacketRecord& each : seen_.packets) {
    if (packet.is_reply && each.connection == packet.connection && !each.is_reply &&
        each.order < packet.order && !each.label_words().empty()) {
      request = &each;
    }
  }
  const PacketRecord& head = head_of_message(request == nullptr ? packet : *request, seen_.packets);
  return fmt::format("{}{} {}", request == nullptr ? "" : "the reply to ", head.quoted_name(),
                     link);
}

// With the least delay that fails, the packet that arrives nearest is the one that matters. Its
// receiver sees the other order most directly.
std::string SegmentStory::overtaking_of(const PacketRecord& late) const {
  const PacketRecord* rival = nullptr;
  const auto rank = [&](const PacketRecord& each) {
    return std::tuple(each.to == late.to, !each.is_reply && !each.label_words().empty(),
                      -std::chrono::abs(each.at - late.at));
  };
  for (const PacketRecord& each : seen_.packets) {
    // A server may still work on the late packet. What that has caused comes a latency later.
    if (each.at >= late.at + options_.environment.latency) break;
    if (each.kind != PacketRecord::Kind::data || each.is_lost || each.order < late.order ||
        each.connection == late.connection) {
      continue;
    }
    if (rival == nullptr || rank(each) >= rank(*rival)) rival = &each;
  }
  if (rival == nullptr) return {};
  const bool has_same_link = rival->from == late.from && rival->to == late.to && !rival->is_reply;
  return fmt::format(", so that {} {} it",
                     has_same_link ? head_of_message(*rival, seen_.packets).quoted_name() +
                                         " on another connection"
                                   : name_of(*rival),
                     rival->at < late.at ? "overtook" : "caught up with");
}

FaultStory::Entry SegmentStory::describe_late(const StrikeSegment& strike,
                                              const PacketRecord& packet) const {
  const bool is_harmless = strike.delay <= options_.environment.application->delay_max;
  return {
      .moment = fmt::format("{} arrived {} late{}", name_of(packet),
                            core::format_duration(strike.delay), overtaking_of(packet)),
      .detail = fmt::format(
          "that packet was sent {}, and arrived {}.{}", at_time(packet.sent), at_time(packet.at),
          is_harmless ? " A healthy network or a busy machine does that. If your test may rely on "
                        "quicker packets, lower max-delay in the file."
                      : ""),
      .at = load_began_ + packet.sent,
      .service = options_.environment.application->hosts[packet.to].service,
      .conjunction = "when",
      .may_fail_load = !is_harmless};
}

// Nothing in a call tells which request has caused it, but each request mostly has its own
// connection.
std::string SegmentStory::calls_of(const SegmentObservations::Race& race) const {
  constexpr std::size_t lines_max = 24;
  const PacketRecord* held = find_packet(race.held);
  if (held != nullptr) held = listed_part_of(*held, seen_.packets);
  const std::vector<const PacketRecord*> calls = calls_during(race, seen_.packets, held);
  const auto link_of = [](const PacketRecord& call) {  // from the client to the server
    return call.is_reply ? HostLink{call.to, call.from} : HostLink{call.from, call.to};
  };
  std::map<HostLink, std::map<std::uint64_t, std::size_t>> connections;  // with their numbers
  for (const PacketRecord* const call : calls) {
    auto& numbers = connections[link_of(*call)];
    numbers.emplace(call->connection, numbers.size() + 1);
  }
  std::string text;
  for (std::size_t i = 0; i < calls.size(); ++i) {
    const PacketRecord& call = *calls[i];
    if (i >= lines_max / 2 && i + lines_max / 2 < calls.size() && &call != held) {
      if (!text.ends_with("\n    ...")) text += "\n    ...";
      continue;
    }
    const auto& numbers = connections[link_of(call)];
    std::string remark =
        numbers.size() > 1 ? fmt::format(" (connection {})", numbers.at(call.connection)) : "";
    if (call.from == step_host) remark = fmt::format(" ({})", role_in(race, call));
    text += fmt::format("\n    {:>9}  {} -> {}{}: {}{}", moment_text(call.at),
                        options_.load.nodes[call.from], options_.load.nodes[call.to], remark,
                        call.content(), &call == held ? "  [held]" : "");
  }
  return text;
}

FaultStory::Entry SegmentStory::describe_race(const StrikeSegment& strike,
                                              const PacketRecord& packet) const {
  const SegmentObservations::Race& race = seen_.segments.race.value();
  const std::uint32_t server = server_of(race.original, packet.to);
  // The struck segment waits until the copy has its connection, so the copy is sent later.
  std::string how = fmt::format("so that it arrived together with {}",
                                packet.from == step_host ? "the original" : name_of(packet));
  if (strike.action != StrikeSegment::Action::race) {
    how = fmt::format("{} {} it", core::format_duration(request_gap),
                      strike.action == StrikeSegment::Action::copy_first ? "before" : "after");
  } else if (strike.delay > Duration::zero()) {
    how = fmt::format("while {} was held for {}", name_of(packet),
                      core::format_duration(strike.delay));
  }
  const std::vector<std::string>& hosts = options_.load.nodes;
  return {.moment = fmt::format(
              "the request \"{}\" to {} was sent twice{}{}", race.original.label, hosts[server],
              strike.replica ? ", once to " + hosts[*strike.replica] : "",
              strike.action == StrikeSegment::Action::race ? ", and the two overlapped" : ""),
          .detail = fmt::format(
              "bruit sent a copy of that request {}, as a double click or a "
              "retry does. The original got {}, and the copy {}. The requests arrived in "
              "this order:{}",
              how, reply_in_words(race.original), reply_in_words(race.other), calls_of(race)),
          .at = load_began_ + packet.sent,
          .service = options_.environment.application->hosts[server].service,
          .conjunction = "when"};
}

FaultStory::Entry SegmentStory::describe_overlap(const OverlapRequests& overlap,
                                                 const PacketRecord& packet) const {
  const SegmentObservations::Race& race = seen_.segments.race.value();
  const std::uint32_t other_server = server_of(race.other, packet.to);
  const std::string first_host =
      other_server == packet.to ? "" : " to " + options_.load.nodes[packet.to];
  const std::string both =
      fmt::format("the requests \"{}\"{} and \"{}\" to {}", race.original.label, first_host,
                  race.other.label, options_.load.nodes[other_server]);
  const PacketRecord* const held = find_packet(race.held);
  const bool are_apart = overlap.is_apart || (overlap.hold && race.held == 0);
  const std::string_view lead =
      overlap.is_reversed ? "the second one first, and the first one" : "the second one";
  std::string how = "both so that they arrived together";
  if (are_apart) {
    how = fmt::format("{} {} after the other had ended", lead, core::format_duration(request_gap));
  } else if (overlap.hold) {
    how = fmt::format("{} while {} was held for {}", lead,
                      held != nullptr ? name_of(*held) : "a packet",
                      core::format_duration(overlap.hold->delay));
  }
  return {.moment = both + (!are_apart            ? " overlapped"
                            : overlap.is_reversed ? " changed places"
                                                  : " followed each other"),
          .detail = fmt::format(
              "bruit sent {}, as two users may. The load itself sends one after the other. The "
              "first got {}, and the second {}. The requests arrived in this order:{}",
              how, reply_in_words(race.original), reply_in_words(race.other), calls_of(race)),
          .at = load_began_ + packet.sent,
          .service = options_.environment.application->hosts[packet.to].service,
          .conjunction = "when",
          .may_fail_load = false};
}

FaultStory::Entry SegmentStory::describe_burst(const StrikeSegment& strike,
                                               const PacketRecord& packet) const {
  const auto& [original, copies] = seen_.segments.burst.value();
  const std::uint32_t server = server_of(original, packet.to);
  std::map<std::string, std::size_t> counts;
  for (const LoadRequest& copy : copies) ++counts[reply_in_words(copy)];
  std::vector<std::string> replies;
  replies.reserve(counts.size());
  for (const auto& [reply, count] : counts)
    replies.push_back(fmt::format("{} got {}", count, reply));
  const bool is_together = strike.action == StrikeSegment::Action::burst;
  return {.moment = fmt::format("the request \"{}\" to {} was sent {} times {}", original.label,
                                options_.load.nodes[server], copies.size() + 1,
                                is_together ? "at once" : "in turn"),
          .detail = fmt::format(
              "bruit sent {} of that request {}. The original got {}. Of the copies, {}.{}",
              count_of(copies.size(), "copy", "copies"), at_time(packet.sent),
              reply_in_words(original), enumerate(replies),
              is_together ? " If the test passes with fewer copies, look for a pool or a queue "
                            "that so many requests use up."
                          : ""),
          .at = load_began_ + packet.sent,
          .service = options_.environment.application->hosts[server].service,
          .conjunction = "when"};
}

FaultStory::Entry SegmentStory::describe_errors(std::uint32_t host, Time at) const {
  const std::string& name = options_.load.nodes[host];
  const auto first = std::ranges::find_if(seen_.packets, [&](const PacketRecord& each) {
    return each.is_lost && each.can_be_refused && each.to == host && load_began_ + each.sent >= at;
  });
  const std::size_t loads = 1 + record_.further_loads.size();
  return {
      .moment = fmt::format("{} answered each request with an error{}", name,
                            loads > 1 ? fmt::format(" during {} loads", loads) : ""),
      .detail = fmt::format(
          "bruit began {} to answer the other services in the place of {}, as an overloaded "
          "service does: with status 503 in HTTP, LOADING in Redis, or an error in "
          "PostgreSQL.{}{}",
          at_time(at - load_began_), name,
          first == seen_.packets.end() ? "" : " The first error was for " + name_of(*first) + ".",
          loads > 1 ? " If the test passes with fewer loads, look for something that each "
                      "error uses up, such as a connection that is not returned to its pool."
                    : ""),
      .at = at,
      .service = options_.environment.application->hosts[host].service};
}

// What the load was told meanwhile mostly shows whether the caller has noticed the refusal.
FaultStory::Entry SegmentStory::describe_refusal(const PacketRecord& packet) const {
  std::string told;
  for (const LoadRequest& request : seen_.segments.requests) {
    if (packet.from == step_host || request.sent > packet.sent || request.ended < packet.sent)
      continue;
    told = fmt::format(" The load was waiting for \"{}\", and then got {}.", request.label,
                       reply_in_words(request));
  }
  const std::vector<std::string>& hosts = options_.load.nodes;
  return {.moment = fmt::format(
              "{} refused {} of {} with status 503", hosts[packet.to],
              packet.name().empty() ? "a request" : "the request " + packet.quoted_name(),
              hosts[packet.from]),
          .detail = fmt::format("bruit answered that request {} with status 503{}, as "
                                "an overloaded service does. It never reached {}.{}",
                                at_time(packet.sent),
                                packet.label.starts_with("HEAD ") ? "" : " and a JSON body",
                                hosts[packet.to], told),
          .at = load_began_ + packet.sent,
          .service = options_.environment.application->hosts[packet.to].service};
}

std::optional<FaultStory::Entry> SegmentStory::describe_rest(const RepeatLoad& repeat) const {
  if (!record_.first_load) return std::nullopt;
  const Time began = record_.first_load->ended;
  const Duration length = std::chrono::round<std::chrono::milliseconds>(
      (record_.load ? record_.load->began : record_.ended) - began);
  FaultStory::Entry entry{.moment = "a rest of " + core::format_duration(length),
                          .detail =
                              "the load passed, no request came for that time, and the "
                              "load ran again.",
                          .at = began,
                          .may_fail_load = false};
  if (const std::optional<HostLink> stale = seen_.segments.stale_link) {
    const std::string& from = options_.load.nodes[stale->from];
    const std::string& to = options_.load.nodes[stale->to];
    entry.moment +=
        repeat.forgets
            ? fmt::format(
                  ", when {} used an idle connection to {} that the network had {}forgotten", from,
                  to, repeat.drops ? "silently " : "")
            : fmt::format(", when {} used an idle connection just as {} closed it", from, to);
    entry.service = options_.environment.application->hosts[stale->from].service;
  }
  return entry;
}

std::optional<FaultStory::Entry> SegmentStory::describe_outage(const HideOutage& fault) const {
  using Crash = HideOutage::Crash;
  if (!record_.hidden_outage || !record_.hidden_outage->crashed) return std::nullopt;
  const HiddenOutageRecord& outage = *record_.hidden_outage;
  const std::string& host = options_.load.nodes[fault.host];
  std::string effect = host + (fault.crash == Crash::kill ? " was killed" : " lost power");
  if (fault.crash == Crash::none) effect = "the load was held";
  std::string moment = "before the load's first request";
  std::string hiding = "bruit delayed the load until it had restarted";
  if (fault.request > 0) {
    const LoadRequest& request = seen_.segments.requests.at(fault.request - 1);
    moment = fmt::format(
        "{} after the reply to \"{}\"",
        fault.rest == Duration::zero() ? "just" : core::format_duration(fault.rest), request.label);
    hiding = fmt::format(
        "That reply had {}. bruit held it, and stopped the load's clock, until {} had restarted",
        reply_in_words(request), host);
  }
  return FaultStory::Entry{
      .moment = fmt::format("{} {}", effect, moment),
      .detail = fmt::format(
          "{} {}. {}.{}", effect, at_time(*outage.crashed - load_began_), hiding,
          outage.ended ? fmt::format(" The load went on {}.", at_time(*outage.ended - load_began_))
                       : ""),
      .at = outage.began,
      .host = fault.host,
      .service = options_.environment.application->hosts[fault.host].service,
      .conjunction = "when"};
}

std::optional<FaultStory::Entry> SegmentStory::describe(const Fault& fault, Time at) {
  if (const auto* const outage = std::get_if<HideOutage>(&fault)) return describe_outage(*outage);
  if (const auto* const repeat = std::get_if<RepeatLoad>(&fault)) return describe_rest(*repeat);
  if (const auto* const errors = std::get_if<RefuseRequests>(&fault))
    return describe_errors(errors->node, at);
  if (const auto* const parts = std::get_if<FragmentSegments>(&fault)) {
    return FaultStory::Entry{
        .moment = fmt::format("the data {} arrived in parts",
                              parts->link ? link_in_words(*parts->link) : "of all hosts"),
        .detail =
            "each segment was cut after its first byte, in its middle, inside its first "
            "multi-byte character, and before its last byte. TCP may do that, so a reader must not "
            "decode a part as if it were the whole.",
        .at = at,
        .conjunction = "when",
        .may_fail_load = false};
  }
  if (const auto* const overlap = std::get_if<OverlapRequests>(&fault)) {
    const std::optional<PacketRecord> packet = take_struck(overlap->link, at);
    return packet ? std::optional(describe_overlap(*overlap, *packet)) : std::nullopt;
  }
  const auto& strike = std::get<StrikeSegment>(fault);
  const bool is_refusal = strike.action == StrikeSegment::Action::refuse;
  const std::optional<PacketRecord> packet = take_struck(strike.link, at, /*is_lost=*/is_refusal);
  if (!packet) return std::nullopt;
  if (is_refusal) return describe_refusal(*packet);
  if (strike.has_many_copies()) return describe_burst(strike, *packet);
  return strike.action == StrikeSegment::Action::late ? describe_late(strike, *packet)
                                                      : describe_race(strike, *packet);
}

}  // namespace bruit::workbench
