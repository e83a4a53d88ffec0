#include "bruit/workbench/judge/fault_story.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <chrono>
#include <numeric>
#include <ranges>
#include <set>
#include <span>
#include <utility>
#include <variant>

#include "bruit/basics/match.h"
#include "bruit/basics/phrases.h"
#include "bruit/basics/signal_names.h"
#include "bruit/core/duration.h"
#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/faults/has_fault.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "bruit/workbench/judge/segment_story.h"
#include "bruit/workbench/options/application.h"

namespace bruit::workbench {
namespace {

constexpr std::size_t lines_before_fault = 4;
constexpr std::size_t lines_after_fault = 10;  // and as many after its end
constexpr std::size_t lines_again_max = 5;
constexpr std::size_t story_lines_max = 60;
// A fault is "just before" a packet that arrives within this time.
constexpr Duration aimed_distance_max = std::chrono::microseconds(10);

const Links* links_of_fault(const Fault& fault) {
  if (const auto* const cut = std::get_if<CutLinks>(&fault)) return &cut->links;
  const auto* const stall = std::get_if<StallLinks>(&fault);
  return stall != nullptr && stall->links ? &*stall->links : nullptr;
}

bool is_concerned(const PacketRecord& packet, const Fault& fault) {
  if (const Links* const links = links_of_fault(fault)) {
    return contains(*links, packet.from, packet.to);
  }
  const std::optional<std::uint32_t> host = node_of(fault);
  return host == packet.from || host == packet.to;
}

// "the reply of db" for a packet to the host of the fault, and "its request to db" for one from it.
std::string name_of_packet(const PacketRecord& packet, const Fault& fault,
                           const std::vector<std::string>& hosts) {
  const std::string_view kind = packet.is_reply ? "reply" : "request";
  if (node_of(fault) == packet.from) return fmt::format("its {} to {}", kind, hosts[packet.to]);
  return fmt::format("the {} of {}", kind, hosts[packet.from]);
}

// "Following the request of app" would read as if app had asked for the fault.
std::string name_with_receiver(const PacketRecord& packet, const Fault& fault,
                               const std::vector<std::string>& hosts) {
  const std::string name = name_of_packet(packet, fault, hosts);
  return node_of(fault) == packet.from ? name : name + " to " + hosts[packet.to];
}

// With a space before it; empty if the request has no name.
std::string name_after_request(const PacketRecord& packet, std::span<const PacketRecord> packets) {
  const PacketRecord& head = head_of_message(packet, packets);
  return head.name().empty() ? "" : " " + head.quoted_name();
}

// The latest request of `earlier` that no packet of it has answered. The reply may be on its way at
// `time`, and is then among `later`.
std::string describe_open_request(std::span<const PacketRecord> earlier,
                                  std::span<const PacketRecord> later, Duration time,
                                  const std::vector<std::string>& hosts) {
  std::set<std::pair<std::uint32_t, std::uint32_t>> answered;  // the client and the server
  for (auto packet = earlier.rbegin(); packet != earlier.rend(); ++packet) {
    if (packet->is_reply) answered.emplace(packet->to, packet->from);
    if (packet->is_reply || packet->words.empty() ||
        answered.contains({packet->from, packet->to})) {
      continue;
    }
    const bool has_replied = std::ranges::any_of(later, [&](const PacketRecord& each) {
      return each.is_reply && each.connection == packet->connection && each.from == packet->to &&
             each.sent >= packet->at && each.sent < time;
    });
    return fmt::format(" By then, {} had {}answered the request{} of {}{}.", hosts[packet->to],
                       has_replied ? "" : "not ", name_after_request(*packet, earlier),
                       hosts[packet->from], has_replied ? ", and its reply was on its way" : "");
  }
  return {};
}

std::string describe_next_request(std::span<const PacketRecord> later, Duration time,
                                  const Observations& seen, const std::vector<std::string>& hosts) {
  const auto next = std::ranges::find_if(
      later, [](const PacketRecord& each) { return !each.is_reply && !each.words.empty(); });
  if (next == later.end()) return {};
  return fmt::format(" The request{} of {} to {} {}.", name_after_request(*next, seen.packets),
                     hosts[next->from], hosts[next->to],
                     next->sent < time ? "was in flight" : "came next");
}

std::string name_request_of(const PacketRecord& reply, const Observations& seen) {
  const auto request = std::ranges::find_last_if(seen.packets, [&](const PacketRecord& each) {
    return each.connection == reply.connection && each.has_data() && !each.is_reply &&
           each.at <= reply.sent;
  });
  return request.empty() ? "" : name_after_request(request.front(), seen.packets);
}

std::string describe_words_of(const PacketRecord& packet, const Observations& seen) {
  if (const PacketRecord& head = head_of_message(packet, seen.packets); &head != &packet) {
    return fmt::format(" The packet at that moment was a part of {}.", head.quoted_name());
  }
  if (packet.name().empty()) return {};
  const std::string asked = packet.is_reply ? name_request_of(packet, seen) : "";
  return fmt::format(" The packet at that moment {} {}{}{}.",
                     packet.label.empty() ? "began with" : "was", packet.quoted_name(),
                     asked.empty() ? "" : ", in reply to", asked);
}

std::string describe_disk_state(const DiskState& state) {
  if (state.free_blocks > 0) return "had room for only " + count_of(state.free_blocks, "block");
  if (state.full) return "was full";
  return state.failing ? "failed its syncs" : "was slow";
}

// What the peers of a host notice of a fault after the load.
std::string_view describe_silence(const Fault& fault, const Application& application) {
  const bool is_silent = is_power_cut(fault) && !application.is_command();
  return is_silent ? " Its connections ended without a FIN or a reset." : "";
}

std::string_view describe_proxy(const Fault& fault) {
  const auto* const kill = std::get_if<Kill>(&fault);
  if (kill == nullptr || !kill->is_behind_proxy) return "";
  return " Until it listened again, its ports accepted each connection and closed it at once, as a "
         "proxy without a backend does.";
}

bool marks_repetitions(const QuotedLine& line) { return line.time.empty() && !line.host.empty(); }

bool is_story_full(const std::vector<QuotedLine>& lines) {
  const auto marks = static_cast<std::size_t>(std::ranges::count_if(lines, marks_repetitions));
  return lines.size() - marks >= story_lines_max;
}

// Notes that a line like one of `lines` was dropped. Numbers and identifiers may differ.
void mark_repetition(std::vector<QuotedLine>& lines, const std::string& host,
                     const std::string& text) {
  const auto is_fixed = [](unsigned char letter) { return std::isxdigit(letter) == 0; };
  const auto like = std::ranges::find_if(lines, [&](const QuotedLine& each) {
    return each.host == host && !each.time.empty() &&
           std::ranges::equal(std::views::filter(each.text, is_fixed),
                              std::views::filter(text, is_fixed));
  });
  if (like == lines.end() || (like + 1 != lines.end() && marks_repetitions(like[1]))) return;
  lines.insert(like + 1, {.host = host});
}

}  // namespace

FaultStory::FaultStory(const TestOptions& options)
    : options_(options), stretches_(FaultState(options)), runs_(options.load.nodes.size()) {
  std::iota(runs_.begin(), runs_.end(), 0);
}

bool FaultStory::note_undone_step(const Fault& fault, Time now) {
  const std::vector<FaultStretch>& all = stretches_.so_far();
  if (!is_one_of<StepClock>(fault)) return false;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (undoes_step(fault, all[i].fault) && undone_steps_.emplace(i, now).second) return true;
  }
  return false;
}

void FaultStory::on_fault(const Fault& fault, Time now) {
  if (is_one_of<SyncDisks, RunLoad>(fault)) return;
  if (const auto* const restart = std::get_if<Restart>(&fault)) begin_run_of(restart->node);
  if (!note_undone_step(fault, now)) stretches_.on_fault(fault, now);
  if (is_story_full(kept_lines_) || is_one_of<HideOutage>(fault)) return;
  if (std::exchange(has_gap_, false) && !kept_lines_.empty()) kept_lines_.emplace_back();
  std::ranges::move(recent_lines_, std::back_inserter(kept_lines_));
  recent_lines_.clear();
  kept_lines_.push_back(
      timed("", fmt::format("[bruit: {}]", to_text(fault, options_.load.nodes)), now));
  struck_host_ = node_of(fault);
  lines_wanted_ = struck_lines_wanted_ = lines_after_fault;
}

// The engine tells of a fault after it has taken effect, so bruit's own notes would precede it.
void FaultStory::on_log_line(std::uint32_t node, LogOrigin origin, std::string_view line,
                             Time now) {
  if (is_story_full(kept_lines_)) return;
  if (node == step_host) {
    if (lines_wanted_ > 0 && origin.note == LogNote::check_begins &&
        !std::exchange(has_check_, true))
      kept_lines_.push_back(timed("", line, now));
    return;
  }
  if (origin.note == LogNote::other) return;
  const bool is_end = origin.note == LogNote::service_ended;
  // After a fault only new kinds of line count, which leaves out the banner of a restart.
  using Novelty = LineKinds::Novelty;
  const Novelty novelty = kinds_.add(options_.load.nodes[node], line, {runs_[node], !load_began_});
  if (is_end) begin_run_of(node);
  if (kept_lines_.empty() && !load_began_) return;
  if (!kept_lines_.empty() && novelty == Novelty::known && !is_end) {
    return mark_repetition(kept_lines_, options_.load.nodes[node], shown_log_text(line));
  }
  QuotedLine text = timed(options_.load.nodes[node], line, now);
  text.is_again = novelty == Novelty::again && !kept_lines_.empty();
  if (text.is_again && ++lines_again_ > lines_again_max) return;
  if (std::size_t& wanted = node == struck_host_ ? struck_lines_wanted_ : lines_wanted_;
      wanted > 0) {
    if (!text.is_again) --wanted;
    return kept_lines_.push_back(std::move(text));
  }
  if (recent_lines_.size() == lines_before_fault) {
    recent_lines_.pop_front();
    has_gap_ = true;
  }
  recent_lines_.push_back(std::move(text));
}

QuotedLine FaultStory::timed(std::string_view host, std::string_view line, Time now) const {
  return {fmt::format("{}{:>9}", load_began_ ? "" : "setup",
                      moment_text(now - load_began_.value_or(Time()))),
          std::string(host), shown_log_text(line)};
}

// Of a fault of links, it is that of the end which is alone, or else of the one that is called.
std::string FaultStory::service_struck_by(const Fault& fault) const {
  std::optional<std::uint32_t> host = node_of(fault);
  if (const Links* const links = links_of_fault(fault)) {
    const bool is_source = links->sources.size() < links->destinations.size();
    host = (is_source ? links->sources : links->destinations).front();
  }
  return host ? options_.environment.application->hosts[*host].service : std::string();
}

std::string FaultStory::describe_links(const Links& links) const {
  const auto names = [&](const std::vector<std::uint32_t>& hosts) {
    std::vector<std::string> all;
    all.reserve(hosts.size());
    for (const std::uint32_t host : hosts) all.push_back(options_.load.nodes[host]);
    return enumerate(all);
  };
  if (links.both_ways && links.sources.size() + links.destinations.size() > 2) {
    return fmt::format("from {} to {}, and back,", names(links.sources), names(links.destinations));
  }
  return fmt::format("{} {} {} {}", links.both_ways ? "between" : "from", names(links.sources),
                     links.both_ways ? "and" : "to", names(links.destinations));
}

std::string FaultStory::describe_effect(const Fault& fault) const {
  std::string host = node_of(fault) ? options_.load.nodes[*node_of(fault)] : "";
  if (options_.environment.application->is_command()) host = "the command's host";
  return std::visit(
      Match{[&](const Kill& kill) {
              const int signal = options_.environment.application->hosts[kill.node].stop_signal();
              if (kill.is_stop) return host + " was stopped with " + name_of_signal(signal);
              if (kill.moves) return host + " was killed and got another address";
              if (kill.is_behind_proxy) return host + " was killed behind a proxy";
              return host + (kill.cuts_power ? " lost power" : " was killed");
            },
            [&](const Pause&) { return host + " was paused"; },
            [&](const CutLinks& cut) {
              return fmt::format("the link {} was cut", describe_links(cut.links));
            },
            [&](const StallLinks& stall) {
              return fmt::format("the packets {} were held back",
                                 stall.links ? describe_links(*stall.links) : "of all hosts");
            },
            [&](const StepClock& step) {
              return fmt::format("the clock of {} jumped {} by {}", host,
                                 step.by < Duration::zero() ? "back" : "ahead",
                                 core::format_duration(std::chrono::abs(step.by)));
            },
            [&](const SetClockRate& rate) {
              return fmt::format("the clock of {} ran {}", host,
                                 rate.parts_per_million < 0 ? "slow" : "fast");
            },
            [&](const SetDisk& disk) {
              return fmt::format("the disk of {} {}", host, describe_disk_state(disk.state));
            },
            [&](const auto&) {
              return fmt::format("the fault `{}` began", to_text(fault, options_.load.nodes));
            }},
      fault);
}

std::string FaultStory::describe_length(std::size_t stretch) const {
  const FaultStretch& each = stretches_.so_far()[stretch];
  const auto undone = undone_steps_.find(stretch);
  const std::optional<Time> end = undone == undone_steps_.end() ? each.to : undone->second;
  if (!end || *end == each.from) return {};
  if (is_one_of<SetDisk>(each.fault) && *end - each.from <= aimed_distance_max) {
    return ", for one call";
  }
  if (options_.environment.application->is_command()) {
    return is_one_of<SetDisk>(each.fault) ? ", and stayed so" : "";
  }
  const auto length = std::chrono::ceil<std::chrono::milliseconds>(*end - each.from);
  const auto* const kill = std::get_if<Kill>(&each.fault);
  return (kill != nullptr && kill->moves ? ", and was down for " : ", for ") +
         core::format_duration(length);
}

FaultStory::Entry FaultStory::describe_in_setup(std::size_t stretch) const {
  const FaultStretch& each = stretches_.so_far()[stretch];
  const std::string effect = describe_effect(each.fault);
  return {.moment = effect + " during `setup`",
          .detail = fmt::format("{} {} of `setup`{}. To search without faults before the "
                                "load, add setup-faults = false to the file.",
                                effect, at_time(each.from - Time()), describe_length(stretch)),
          .at = each.from,
          .host = node_of(each.fault),
          .service = service_struck_by(each.fault)};
}

std::string FaultStory::describe_first_loss(const FaultStretch& cut,
                                            const Observations& seen) const {
  if (!is_one_of<CutLinks>(cut.fault)) return {};
  const auto lost = std::ranges::find_if(seen.packets, [&](const PacketRecord& each) {
    const Time at = load_began_.value_or(Time()) + each.at;
    return each.is_lost && at >= cut.from && at <= cut.to.value_or(at) &&
           (each.has_data() || each.kind == PacketRecord::Kind::connect) &&
           is_concerned(each, cut.fault);
  });
  if (lost == seen.packets.end()) return {};
  return fmt::format(" The first loss was {} from {} to {} {}.",
                     lost->has_data() ? head_of_message(*lost, seen.packets).quoted_name()
                                      : "a connection attempt",
                     options_.load.nodes[lost->from], options_.load.nodes[lost->to],
                     at_time(lost->at));
}

FaultStory::Entry FaultStory::describe(std::size_t stretch, const ApplicationRecord& record,
                                       std::span<const PacketRecord> packets,
                                       const Observations& seen) const {
  const Fault& fault = stretches_.so_far()[stretch].fault;
  const Time at = stretches_.so_far()[stretch].from;
  if (!load_began_ || at < *load_began_) return describe_in_setup(stretch);
  const Duration time = at - *load_began_;
  const auto concerns = [&](const PacketRecord& packet) { return is_concerned(packet, fault); };
  const auto split = std::ranges::lower_bound(packets, time, {}, &PacketRecord::at);
  const auto next = std::find_if(split, packets.end(), concerns);
  const auto previous = std::find_if(std::reverse_iterator(split), packets.rend(), concerns);
  const bool has_next =
      next != packets.end() && (!record.load || *load_began_ + next->at <= record.load->ended);
  const bool has_previous = previous != packets.rend();
  const auto name = [&](const PacketRecord& packet) {
    return name_of_packet(packet, fault, options_.load.nodes);
  };
  const std::string effect = describe_effect(fault);
  Entry entry{.moment = effect,
              .detail = fmt::format("{} {}{}.", effect, at_time(time), describe_length(stretch)),
              .at = at,
              .host = node_of(fault),
              .service = service_struck_by(fault)};
  entry.detail += describe_proxy(fault);
  const auto add_packet = [&](std::string_view when, const PacketRecord& packet) {
    entry.moment += fmt::format(" {} {}", when, name(packet));
    entry.detail += describe_words_of(packet, seen);
  };
  const auto is_own = [&](const PacketRecord& packet) { return node_of(fault) == packet.from; };
  const auto call =
      std::ranges::find_if(record.interrupted_calls, [&](const InterruptedCall& each) {
        return is_one_of<Kill>(fault) && each.at == at && node_of(fault) == each.host;
      });
  if (call != record.interrupted_calls.end()) {
    entry.moment += " " + call->what;
  } else if (record.load && at >= record.load->ended && !record.load->was_crashed) {
    entry.moment += " when the load had ended";
    entry.detail += describe_silence(fault, *options_.environment.application);
  } else if (has_next && is_one_of<Kill>(fault) && !std::get<Kill>(fault).is_stop &&
             is_own(*next) && next->at == time) {
    add_packet("while it sent", *next);
    entry.detail += " That packet never arrived.";
  } else if (has_next && next->at - time <= aimed_distance_max) {
    add_packet(is_own(*next) ? "just after" : "just before", *next);
  } else if (has_previous && is_own(*previous) && time - previous->at <= aimed_distance_max) {
    add_packet("just after", *previous);
  } else if (time == Duration::zero()) {
    entry.moment += " as the load began";
  } else {
    entry.moment += " during the load";
    if (has_previous) {
      entry.moment += ", following " + name_with_receiver(*previous, fault, options_.load.nodes);
    } else if (has_next) {
      entry.moment += ", ahead of " + name_with_receiver(*next, fault, options_.load.nodes);
    }
    std::string context = describe_first_loss(stretches_.so_far()[stretch], seen);
    if (context.empty())
      context = describe_open_request({packets.begin(), split}, {split, packets.end()}, time,
                                      options_.load.nodes);
    if (context.empty()) {
      context = describe_next_request({split, packets.end()}, time, seen, options_.load.nodes);
    }
    entry.detail += context;
  }
  return entry;
}

// Returns nothing unless all faults are several crashes of one host.
std::optional<FaultStory::Entry> FaultStory::describe_series(
    const ApplicationRecord& record) const {
  constexpr std::size_t count_min = 3;
  const std::vector<FaultStretch>& all = stretches_.so_far();
  const Fault& fault = all.front().fault;
  if (all.size() < count_min || !is_one_of<Kill>(fault) || !load_began_ ||
      all.front().from < *load_began_ ||
      std::ranges::count(all, fault, &FaultStretch::fault) < std::ssize(all)) {
    return std::nullopt;
  }
  const std::vector<CommandRun>& loads = record.further_loads;
  const std::string effect = describe_effect(fault);
  return Entry{
      .moment = fmt::format("{} {} times{}", effect, all.size(),
                            loads.empty() ? "" : ", and the load ran during the outages"),
      .detail = fmt::format(
          "{} first {}{}, and last {}.{} If the test passes with fewer outages, look for "
          "something that each one uses up, such as a connection that is not returned to its pool "
          "after an error.",
          effect, at_time(all.front().from - *load_began_), describe_length(0),
          at_time(all.back().from - *load_began_),
          loads.empty() ? ""
                        : fmt::format(" The load was repeated {}, and failed {}.",
                                      count_of(loads.size(), "time"),
                                      count_of(static_cast<std::size_t>(std::ranges::count(
                                                   loads, false, &CommandRun::has_passed)),
                                               "time"))),
      .at = all.front().from,
      .host = node_of(fault),
      .service = service_struck_by(fault)};
}

std::vector<FaultStory::Entry> FaultStory::entries(const ApplicationRecord& record,
                                                   const Observations& seen) const {
  constexpr std::size_t entries_max = 100;  // Each takes time linear in the packets.
  std::vector<Entry> all;
  if (stretches_.so_far().empty()) return all;
  if (std::optional<Entry> series = describe_series(record)) return {*std::move(series)};
  std::vector<PacketRecord> of_load = with_data(seen.packets);
  std::erase_if(of_load, [](const PacketRecord& packet) { return packet.precedes_load(); });
  SegmentStory segments(options_, record, seen, load_began_.value_or(Time()));
  for (std::size_t i = 0; i < std::min(entries_max, stretches_.so_far().size()); ++i) {
    const FaultStretch& stretch = stretches_.so_far()[i];
    const std::optional<HiddenOutageRecord>& outage = record.hidden_outage;
    // The entry of a hidden outage tells of its crash.
    if (outage && outage->crashed == stretch.from && is_one_of<Kill>(stretch.fault)) continue;
    if (is_one_of<Kill>(stretch.fault) || !needs_sockets(step_of(stretch.fault).kind)) {
      all.push_back(describe(i, record, of_load, seen));
    } else if (std::optional<Entry> entry = segments.describe(stretch.fault, stretch.from)) {
      all.push_back(*std::move(entry));
    }
  }
  return all;
}

}  // namespace bruit::workbench
