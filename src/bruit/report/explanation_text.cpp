#include "bruit/report/explanation_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/array.hpp>
#include <cmath>
#include <ranges>

#include "bruit/basics/figures.h"
#include "bruit/basics/phrases.h"
#include "bruit/maelstrom/json.h"

namespace bruit::workbench::report {
namespace {

namespace json = boost::json;
using Outcome = Explanation::Outcome;

// Of many nodes or messages the first and the last ones are shown.
constexpr std::size_t shown_nodes = 60;
constexpr std::size_t shown_lost = 12;

std::string at(Duration time) { return moment_text(time); }
std::string milliseconds_text(Duration time) {
  const double count = milliseconds_of(time);
  return count < 10 ? fmt::format("{:.1f} ms", count) : fmt::format("{:.0f} ms", count);
}

std::string_view outcome_name(Outcome outcome) {
  switch (outcome) {
    case Outcome::stable:
      return "stable";
    case Outcome::lost:
      return "lost";
    case Outcome::never_read:
      return "never-read";
  }
  return "?";
}

class Text {
 public:
  Text(const RunRecord& record, const Explanation& told) : record_(record), told_(told) {}

  std::string whole() {
    headline();
    if (has_cause()) cause();
    clients();
    way();
    nodes();
    lost_messages();
    faults();
    return std::move(text_);
  }

 private:
  template <typename... Arguments>
  void line(fmt::format_string<Arguments...> format, Arguments&&... arguments) {
    text_ += fmt::format(format, std::forward<Arguments>(arguments)...);
    text_ += '\n';
  }

  const std::string& name(std::uint32_t node) const { return record_.nodes[node]; }
  std::string asked(const ClientOperation& operation) const {
    const std::string process = fmt::format("process {}", operation.process);
    return operation.node ? fmt::format("{} ({})", name(*operation.node), process) : process;
  }
  std::string message(std::size_t index) const {
    const Message& shown = record_.messages[index];
    return fmt::format("message {} `{}`", shown.id, record_.types[shown.type].name);
  }
  Duration since_known(Duration time) const { return time - told_.known.value_or(time); }

  void headline() {
    const std::string& value = record_.history.elements.text(told_.element);
    switch (told_.outcome) {
      case Outcome::stable:
        if (told_.last_missed && told_.last_missed->is_final) {
          line("value {}: MISSING from the final read of {}", value, asked(*told_.last_missed));
          line("Maelstrom counts it only as late, by {} ms, because a later read returned it.",
               told_.stable_latency->count());
        } else if (told_.stable_latency->count() == 0 && told_.last_missed) {
          line("value {}: late by less than 1 ms", value);
        } else if (told_.stable_latency->count() == 0) {
          line("value {}: on time; every read that began after its acknowledgement returned it",
               value);
        } else {
          line("value {}: late by {} ms, its stable latency", value, told_.stable_latency->count());
        }
        break;
      case Outcome::lost:
        line("value {}: LOST; {}", value,
             record_.died.contains(told_.element)
                 ? "it disappeared in a crash of the only node that held it"
                 : "it was acknowledged or read, but the final reads do not return it");
        break;
      case Outcome::never_read:
        line("value {}: never read", value);
        break;
    }
    text_ += '\n';
  }

  bool has_cause() const {
    const bool is_missing =
        told_.outcome == Outcome::lost || (told_.last_missed && told_.last_missed->is_final);
    return is_missing && !told_.without.empty() && record_.has_trace &&
           !record_.arrivals_are_partial && !record_.died.contains(told_.element);
  }

  // Why a value that the final reads lack has not reached all nodes.
  void cause() {
    std::vector<std::string> names;
    for (const std::uint32_t node : told_.without) names.push_back(name(node));
    std::vector<const Message*> attempts;
    for (const std::size_t carrier : told_.carried_by) {
      const Message& each = record_.messages[carrier];
      if (std::ranges::contains(told_.without, each.to)) attempts.push_back(&each);
    }
    if (told_.may_be_unrecognised && !are_values_recognised()) {
      unrecognised_cause(enumerate(names));
    } else if (attempts.empty()) {
      line("Cause: no node sent {} a message with the value.", enumerate(names, 5, "or"));
    } else if (std::ranges::contains(attempts, Message::Fate::received, &Message::fate)) {
      line("Cause: {} never delivered the value, although a message with it arrived.",
           enumerate(names));
    } else {
      line("Cause: the value never reached {}.", enumerate(names));
      last_attempts(attempts);
    }
    text_ += '\n';
  }

  bool are_values_recognised() const {
    return std::ranges::any_of(std::views::iota(0UZ, record_.messages.size()), [&](std::size_t i) {
      return record_.messages[i].between_nodes() && !record_.carried_by(i).empty();
    });
  }

  void unrecognised_cause(const std::string& nodes) {
    line("No read shows the value on {}, and bruit recognised it in no message.", nodes);
    const Duration since = told_.broadcast ? told_.broadcast->begun : Duration();
    const auto lost = std::ranges::find_if(record_.messages, [&](const Message& each) {
      return each.fate == Message::Fate::lost && each.sent >= since &&
             std::ranges::contains(told_.without, each.to) && each.between_nodes();
    });
    if (lost == record_.messages.end()) return;
    line(
        "  A `{}` from {} to {}, sent at {}, was lost. If it had the value, that was never "
        "retransmitted with success.",
        record_.types[lost->type].name, name(lost->from), name(lost->to), at(lost->sent));
  }

  // Of the link that has the last of the attempts, which are in the order of their sending.
  void last_attempts(std::vector<const Message*> attempts) {
    const Message& last = *attempts.back();
    std::erase_if(attempts, [&](const Message* each) {
      return each->from != last.from || each->to != last.to;
    });
    const bool is_lost = last.fate == Message::Fate::lost;
    if (attempts.size() == 1) {
      line("  {} sent it to {} once, at {}, and that message {}.", name(last.from), name(last.to),
           at(last.sent), is_lost ? "was lost" : "did not arrive");
    } else {
      line("  {} sent it to {} {} times, from {} to {}, and {}.", name(last.from), name(last.to),
           attempts.size(), at(attempts.front()->sent), at(last.sent),
           is_lost ? "all of these messages were lost" : "none arrived");
    }
    if (!is_lost) return;
    line("  No node retransmitted it afterwards.");
    const auto fault = std::ranges::find_if(told_.faults, [&](const FaultBand& band) {
      return band.from <= last.ended && band.to.value_or(last.ended) >= last.ended;
    });
    if (fault == told_.faults.end() || !fault->to) return;
    line("  The fault `{}` lasted from {} to {}. Retransmit until the receiver acknowledges.",
         fault->kind, at(fault->from), at(*fault->to));
  }

  void clients() {
    if (const auto& broadcast = told_.broadcast) {
      line("{:>10}  broadcast to {}", at(broadcast->begun), asked(*broadcast));
      if (!broadcast->ended) {
        line("{:>10}  the run ended before the reply", "");
      } else if (broadcast->outcome == OpType::ok) {
        line("{:>10}  acknowledged, after {}", at(*broadcast->ended),
             milliseconds_text(*broadcast->ended - broadcast->begun));
      } else {
        line("{:>10}  {}", at(*broadcast->ended),
             broadcast->outcome == OpType::fail ? "the node replied that the broadcast failed"
                                                : "no usable reply, so the outcome is unknown");
      }
    }
    if (told_.known && (!told_.broadcast || told_.broadcast->ended != told_.known)) {
      line("{:>10}  a read returns it, so it is known from now on", at(*told_.known));
    }
    const auto& missed = told_.last_missed;
    const bool missed_after =
        missed && !told_.arrivals.empty() && missed->begun > told_.arrivals.back().at;
    if (missed_after) last_arrival();
    if (missed) {
      line("{:>10}  the last read that misses it begins at {}; {} missed it since it was known",
           at(missed->begun), asked(*missed), count_of(told_.missed_by, "read"));
    }
    if (!missed_after) last_arrival();
    text_ += '\n';
    if (missed && missed->is_final) not_kept(*missed);
  }

  void last_arrival() {
    if (told_.arrivals.empty() || !told_.without.empty()) return;
    const Arrival& last = told_.arrivals.back();
    // A read only bounds the time of the arrival.
    const std::string event = last.source == Arrival::Source::read
                                  ? "a read shows it on " + name(last.node)
                                  : name(last.node) + " has it";
    line("{:>10}  {}, the last of {}", at(last.at), event, count_of(record_.node_count(), "node"));
  }

  // Then the mistake is not on the way, of which the rest tells.
  void not_kept(const ClientOperation& last_read) {
    for (const Arrival& arrival : told_.arrivals) {
      if (arrival.node != last_read.node || arrival.at >= last_read.begun) continue;
      line(
          "{} received the value at {}, but its final read is missing it, so the node dropped "
          "it.\n",
          name(arrival.node), at(arrival.at));
      return;
    }
  }

  void way() {
    if (told_.arrivals.empty()) {
      if (record_.has_trace) {
        line("No message with the value was recognised, and no read returned it.\n");
      } else {
        line("The path of the value is unknown, because the run has no trace.\n");
      }
      return;
    }
    const Arrival& last = told_.arrivals.back();
    if (told_.way.empty()) {
      if (told_.arrivals.size() == 1 && record_.node_count() > 1) {
        line("The trace shows the value only on {}.\n", name(last.node));
      } else if (last.node != told_.arrivals.front().node) {
        line("The path to {} is unknown: no message with the value was recognised.\n",
             name(last.node));
      }
      return;
    }
    line("Path to {}, the last node to receive the value:", name(last.node));
    for (const Leg& leg : told_.way) {
      const Message& step = record_.messages[leg.message];
      const std::string waited = leg.waited
                                     ? fmt::format(" ({} after {} had it)",
                                                   milliseconds_text(*leg.waited), name(step.from))
                                     : "";
      line("  {} -> {}  sent {}{}, received {} ({} in flight), {}", name(step.from), name(step.to),
           at(step.sent), waited, at(step.ended), milliseconds_text(leg.travelled),
           message(leg.message));
      for (const std::size_t lost : leg.lost_before) {
        line("      before that, {}, sent {}, was lost", message(lost),
             at(record_.messages[lost].sent));
      }
    }
    text_ += '\n';
    blame();
  }

  // Where most of the time went. Many short hops or waits can add up to more than the longest one.
  void blame() {
    const Leg* longest_wait = &told_.way.front();
    const Leg* longest_travel = &told_.way.front();
    Duration queued{};
    for (const Leg& leg : told_.way) {
      queued += leg.waited.value_or(Duration{});
      if (leg.waited > longest_wait->waited) longest_wait = &leg;
      if (leg.travelled > longest_travel->travelled) longest_travel = &leg;
    }
    const std::string total = milliseconds_text(queued + travelled());
    const std::string hops = count_of(told_.way.size(), "hop");
    const Duration wait = longest_wait->waited.value_or(Duration{});
    if (travelled() > queued) {
      const Message& step = record_.messages[longest_travel->message];
      line("In flight: {} of {} in {}, the longest from {} to {} ({}).",
           milliseconds_text(travelled()), total, hops, name(step.from), name(step.to),
           milliseconds_text(longest_travel->travelled));
    } else if (2 * wait < queued + travelled()) {
      line("Queued: {} of {} before {}, and in flight for the other {}.", milliseconds_text(queued),
           total, hops, milliseconds_text(travelled()));
    }
    // A wait for a retransmission is worth a line even if it is not the main cause.
    if (travelled() <= queued || !longest_wait->lost_before.empty()) {
      const Message& step = record_.messages[longest_wait->message];
      line("Longest delay: {} of {}, queued on {} before being sent to {}{}.",
           milliseconds_text(wait), total, name(step.from), name(step.to),
           longest_wait->lost_before.empty()
               ? std::string()
               : fmt::format(", after {} had been lost",
                             count_of(longest_wait->lost_before.size(), "message")));
    }
    text_ += '\n';
  }
  Duration travelled() const {
    Duration sum{};
    for (const Leg& leg : told_.way) sum += leg.travelled;
    return sum;
  }

  void nodes() {
    if (!told_.arrivals.empty()) {
      line("Arrival at each node{}, and its delay after the value was known (negative: before):",
           record_.arrivals_are_inferred ? " (inferred from messages and reads)" : "");
      for (std::size_t i = 0; i < told_.arrivals.size(); ++i) {
        if (told_.arrivals.size() > shown_nodes && i == shown_nodes / 2) {
          line("  ... {} more", told_.arrivals.size() - shown_nodes);
          i = told_.arrivals.size() - shown_nodes / 2;
        }
        const Arrival& arrival = told_.arrivals[i];
        // + 0.0: what rounds to zero from below would be -0.
        const double since = std::round(milliseconds_of(since_known(arrival.at))) + 0.0;
        line("  {:<6} {:>10} {:>+9.0f} ms  {}", name(arrival.node), at(arrival.at), since,
             from(arrival));
      }
    }
    if (!told_.without.empty() && record_.has_trace) without();
    text_ += '\n';
  }

  std::string from(const Arrival& arrival) const {
    if (arrival.source == Arrival::Source::read) return "returned by a read";
    if (arrival.message == no_message) return "";
    const Message& shown = record_.messages[arrival.message];
    if (shown.from == a_client) return "from its client";
    return fmt::format("from {}, {}", name(shown.from), message(arrival.message));
  }

  void without() {
    if (told_.may_be_unrecognised) {
      line("No read or message shows the value on {}:", count_of(told_.without.size(), "node"));
      for (const std::uint32_t node : told_.without) line("  {}", name(node));
      return;
    }
    line("{} never received the value, according to the trace:",
         count_of(told_.without.size(), "node"));
    for (const std::uint32_t node : told_.without) {
      std::size_t sent = 0;
      std::size_t lost = 0;
      for (const std::size_t carrier : told_.carried_by) {
        if (record_.messages[carrier].to != node) continue;
        ++sent;
        if (record_.messages[carrier].fate == Message::Fate::lost) ++lost;
      }
      if (sent == 0) {
        line("  {:<6} no node sent it a message with the value", name(node));
      } else {
        line("  {:<6} {} with the value sent to it, {}", name(node), count_of(sent, "message"),
             lost == sent ? "all lost" : fmt::format("{} lost", lost));
      }
    }
    if (!told_.carried_by.empty() && !has_cause()) {
      line("  The last message with the value was sent at {}; no node retransmitted it afterwards.",
           at(record_.messages[told_.carried_by.back()].sent));
    }
  }

  void lost_messages() {
    if (!record_.has_trace) return;
    if (told_.may_be_unrecognised) {
      line(
          "bruit recognised it in no message between nodes. It looks in fields with usual names,\n"
          "such as `message`, `messages` and `values`.");
      return;
    }
    line("{} between nodes carried it, {} lost{}", count_of(told_.carried_by.size(), "message"),
         told_.lost.empty() ? "none was" : fmt::format("{} of them", told_.lost.size()),
         told_.lost.empty() ? "." : ":");
    for (std::size_t i = 0; i < told_.lost.size() && i < shown_lost; ++i) {
      const Message& lost = record_.messages[told_.lost[i]];
      line("  {} -> {}  sent {}, lost {}, {}", name(lost.from), name(lost.to), at(lost.sent),
           at(lost.ended), message(told_.lost[i]));
    }
    if (told_.lost.size() > shown_lost) line("  ... {} more", told_.lost.size() - shown_lost);
  }

  void faults() {
    if (told_.faults.empty()) return;
    line("\nFaults during that time:");
    for (const FaultBand& band : told_.faults) {
      line("  {} to {}  {}", at(band.from), band.to ? at(*band.to) : "the end", band.text);
    }
  }

  const RunRecord& record_;
  const Explanation& told_;
  std::string text_;
};

json::value value_json(const std::string& text) {
  const auto value = maelstrom::read_json(text);
  const auto* found = std::get_if<json::value>(&value);
  return found == nullptr ? json::value(text) : *found;  // what is no JSON stays text
}

class Json {
 public:
  Json(const RunRecord& record, const Explanation& told) : record_(record), told_(told) {}

  json::object whole() const {
    json::object object{{"value", value_json(record_.history.elements.text(told_.element))},
                        {"outcome", outcome_name(told_.outcome)}};
    object["stable_latency_ms"] =
        told_.stable_latency ? json::value(told_.stable_latency->count()) : json::value(nullptr);
    object["broadcast"] = operation(told_.broadcast);
    object["known_ms"] =
        told_.known ? json::value(milliseconds_of(*told_.known)) : json::value(nullptr);
    object["missed_by"] = told_.missed_by;
    object["last_missed"] = operation(told_.last_missed);
    object["arrivals_are_inferred"] = record_.arrivals_are_inferred;
    json::array arrivals;
    for (const Arrival& arrival : told_.arrivals) {
      json::object each{{"node", record_.nodes[arrival.node]},
                        {"at_ms", milliseconds_of(arrival.at)}};
      if (arrival.message != no_message) each["message"] = message(arrival.message);
      arrivals.push_back(std::move(each));
    }
    object["arrivals"] = std::move(arrivals);
    json::array without;
    for (const std::uint32_t node : told_.without) without.emplace_back(record_.nodes[node]);
    object["without"] = std::move(without);
    json::array way;
    for (const Leg& leg : told_.way) {
      json::array lost_before;
      for (const std::size_t lost : leg.lost_before) lost_before.push_back(message(lost));
      way.push_back(
          json::object{{"message", message(leg.message)},
                       {"waited_ms", leg.waited ? json::value(milliseconds_of(*leg.waited))
                                                : json::value(nullptr)},
                       {"travelled_ms", milliseconds_of(leg.travelled)},
                       {"lost_before", std::move(lost_before)}});
    }
    object["way"] = std::move(way);
    object["carried_by"] = told_.carried_by.size();
    json::array lost;
    for (const std::size_t index : told_.lost) lost.push_back(message(index));
    object["lost"] = std::move(lost);
    json::array faults;
    for (const FaultBand& band : told_.faults) {
      faults.push_back(json::object{
          {"text", band.text},
          {"from_ms", milliseconds_of(band.from)},
          {"to_ms", band.to ? json::value(milliseconds_of(*band.to)) : json::value(nullptr)}});
    }
    object["faults"] = std::move(faults);
    return object;
  }

 private:
  json::object message(std::size_t index) const {
    const Message& shown = record_.messages[index];
    const auto name = [this](std::uint32_t end) {
      return end == a_client ? json::value("a client") : json::value(record_.nodes[end]);
    };
    return {{"id", shown.id},
            {"type", record_.types[shown.type].name},
            {"from", name(shown.from)},
            {"to", name(shown.to)},
            {"sent_ms", milliseconds_of(shown.sent)},
            {"ended_ms", shown.fate == Message::Fate::under_way
                             ? json::value(nullptr)
                             : json::value(milliseconds_of(shown.ended))},
            {"lost", shown.fate == Message::Fate::lost}};
  }
  json::value operation(const std::optional<ClientOperation>& operation) const {
    if (!operation) return nullptr;
    return json::object{
        {"begun_ms", milliseconds_of(operation->begun)},
        {"ended_ms",
         operation->ended ? json::value(milliseconds_of(*operation->ended)) : json::value(nullptr)},
        {"outcome", to_string(operation->outcome)},
        {"process", operation->process},
        {"node",
         operation->node ? json::value(record_.nodes[*operation->node]) : json::value(nullptr)}};
  }

  const RunRecord& record_;
  const Explanation& told_;
};

}  // namespace

std::string to_text(const RunRecord& record, const Explanation& explanation) {
  return Text(record, explanation).whole();
}

json::object to_json(const RunRecord& record, const Explanation& explanation) {
  return Json(record, explanation).whole();
}

}  // namespace bruit::workbench::report
