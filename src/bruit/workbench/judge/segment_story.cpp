#include "bruit/workbench/judge/segment_story.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <tuple>
#include <vector>

#include "bruit/basics/phrases.h"
#include "bruit/core/duration.h"
#include "bruit/workbench/options/application.h"

namespace bruit::workbench {
namespace {

std::string reply_in_words(const LoadRequest& request) {
  return request.status == 0 ? "no reply" : fmt::format("status {}", request.status);
}

std::vector<const PacketRecord*> calls_during(const SegmentObservations::Race& race,
                                              const std::vector<PacketRecord>& packets,
                                              const PacketRecord& struck) {
  const Duration end = std::max(race.original.ended.value_or(Duration::max()),
                                race.copy.ended.value_or(Duration::max()));
  std::vector<const PacketRecord*> calls;
  for (const PacketRecord& each : packets) {
    const bool is_own =
        each.connection == race.original.connection || each.connection == race.copy.connection;
    if (each.kind != PacketRecord::Kind::data || each.is_lost || each.is_reply || each.sent > end ||
        each.at < race.original.sent || (each.label_words().empty() && &each != &struck) ||
        (each.from == step_host && !is_own)) {
      continue;
    }
    const bool continues_call = !calls.empty() && calls.back()->connection == each.connection &&
                                calls.back()->at == each.at && calls.back()->label == each.label;
    if (!continues_call) calls.push_back(&each);
    if (&each == &struck) calls.back() = &each;
  }
  return calls;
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

const PacketRecord* SegmentStory::find_packet(std::uint64_t order) const {
  const auto found = std::ranges::find_if(seen_.packets, [order](const PacketRecord& each) {
    return each.order == order && !each.is_lost;
  });
  return order == 0 || found == seen_.packets.end() ? nullptr : &*found;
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
std::string SegmentStory::calls_of(const SegmentObservations::Race& race,
                                   const PacketRecord& struck) const {
  constexpr std::size_t lines_max = 24;
  const std::vector<const PacketRecord*> calls = calls_during(race, seen_.packets, struck);
  std::map<HostLink, std::map<std::uint64_t, std::size_t>> connections;  // with their numbers
  for (const PacketRecord* const call : calls) {
    auto& numbers = connections[{call->from, call->to}];
    numbers.emplace(call->connection, numbers.size() + 1);
  }
  std::string text;
  for (std::size_t i = 0; i < calls.size(); ++i) {
    const PacketRecord& call = *calls[i];
    if (i >= lines_max / 2 && i + lines_max / 2 < calls.size()) {
      if (i == lines_max / 2) text += "\n    ...";
      continue;
    }
    const auto& numbers = connections[{call.from, call.to}];
    std::string remark =
        numbers.size() > 1 ? fmt::format(" (connection {})", numbers.at(call.connection)) : "";
    if (call.from == step_host)
      remark = call.connection == race.copy.connection ? " (the copy)" : " (the original)";
    text +=
        fmt::format("\n    {:>9}  {} -> {}{}: {}{}", moment_text(call.at),
                    options_.load.nodes[call.from], options_.load.nodes[call.to], remark,
                    call.content(), &call == &struck && call.from != step_host ? "  [held]" : "");
  }
  return text;
}

FaultStory::Entry SegmentStory::describe_race(const StrikeSegment& strike,
                                              const PacketRecord& packet) const {
  const SegmentObservations::Race& race = seen_.segments.race.value();
  const PacketRecord* const request = find_packet(race.original.order);
  const std::uint32_t server = request != nullptr ? request->to : packet.to;
  std::string how = "at the same instant";
  if (strike.action != StrikeSegment::Action::race) {
    how = fmt::format("{} {} it", core::format_duration(StrikeSegment::request_gap),
                      strike.action == StrikeSegment::Action::copy_first ? "before" : "after");
  } else if (strike.delay > Duration::zero()) {
    how = fmt::format("while {} was held for {}", name_of(packet),
                      core::format_duration(strike.delay));
  }
  return {
      .moment = fmt::format(
          "the request \"{}\" to {} was sent twice{}", race.original.label,
          options_.load.nodes[server],
          strike.action == StrikeSegment::Action::race ? ", and the two overlapped" : ""),
      .detail = fmt::format(
          "bruit sent a copy of that request {}, as a double click or a "
          "retry does. The original got {}, and the copy {}. The requests arrived in "
          "this order:{}",
          how, reply_in_words(race.original), reply_in_words(race.copy), calls_of(race, packet)),
      .at = load_began_ + packet.sent,
      .service = options_.environment.application->hosts[server].service,
      .conjunction = "when"};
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
            ? fmt::format(", when {} used an idle connection to {} that the network had forgotten",
                          from, to)
            : fmt::format(", when {} used an idle connection just as {} closed it", from, to);
    entry.service = options_.environment.application->hosts[stale->from].service;
  }
  return entry;
}

std::optional<FaultStory::Entry> SegmentStory::describe(const Fault& fault, Time at) {
  if (const auto* const repeat = std::get_if<RepeatLoad>(&fault)) return describe_rest(*repeat);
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
  const auto& strike = std::get<StrikeSegment>(fault);
  const std::vector<std::uint64_t>& struck = seen_.segments.struck;
  const std::uint64_t order = strikes_ < struck.size() ? struck[strikes_++] : 0;
  if (order == 0) return std::nullopt;
  // The segment may never have arrived, as when its receiver has ended the test.
  const Duration ended = record_.ended - load_began_;
  const PacketRecord unknown{
      .at = ended, .from = strike.link.from, .to = strike.link.to, .sent = at - load_began_};
  const PacketRecord* const found = find_packet(order);
  const PacketRecord& packet = found != nullptr ? *found : unknown;
  return strike.action == StrikeSegment::Action::late ? describe_late(strike, packet)
                                                      : describe_race(strike, packet);
}

}  // namespace bruit::workbench
