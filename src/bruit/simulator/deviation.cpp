#include "bruit/simulator/deviation.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "bruit/basics/match.h"
#include "bruit/basics/sort_by.h"
#include "bruit/core/duration.h"
#include "bruit/simulator/link_lines.h"

namespace bruit::workbench {
namespace {

constexpr std::array<std::string_view, deviation_kind_count> deviation_names = {
    "loss",   "double", "hold", "cut",   "kill",   "death",
    "freeze", "value",  "join", "leave", "remove", "move"};

Duration beside(const Moment& moment, Side side) {
  return side == Side::before ? moment.at - just : moment.at + just;
}

Fault membership_fault(const MemberChanges& change) {
  if (change.kind == DeviationKind::join) return Join{change.node};
  if (change.kind == DeviationKind::leave) return Leave{change.node};
  if (change.kind == DeviationKind::move) return MoveNode{change.node};
  return RemoveMember{.node = change.moment.node, .removed = change.node};
}

// The start of a sentence that ends with the moment.
std::string membership_words(const MemberChanges& change) {
  const std::uint32_t at = change.moment.node;
  if (change.kind == DeviationKind::join) {
    return fmt::format("n{} joins; for n{} that is", change.node, at);
  }
  if (change.kind == DeviationKind::leave) return fmt::format("n{} starts to leave", at);
  if (change.kind == DeviationKind::move) return fmt::format("n{} changes its address", at);
  return fmt::format("n{} removes n{}", at, change.node);
}

}  // namespace

std::vector<DeviationKind> selectable_kinds() {
  std::vector<DeviationKind> kinds(fault_kinds.begin(), fault_kinds.end());
  for (const DeviationKind kind : membership_kinds) kinds.push_back(kind);
  return kinds;
}

std::string_view to_string(DeviationKind kind) {
  return deviation_names[static_cast<std::size_t>(kind)];
}

DeviationKind Deviation::kind() const {
  return std::visit(Match{[](const MessageLost&) { return DeviationKind::loss; },
                          [](const MessageDoubled&) { return DeviationKind::duplication; },
                          [](const MessageLate&) { return DeviationKind::hold; },
                          [](const LinksCut&) { return DeviationKind::cut; },
                          [](const NodeDies& death) {
                            return death.back_after == for_good ? DeviationKind::death
                                                                : DeviationKind::kill;
                          },
                          [](const NodeFreezes&) { return DeviationKind::freeze; },
                          [](const MemberChanges& change) { return change.kind; },
                          [](const ValuePublished&) { return DeviationKind::value; }},
                    what);
}

Duration Deviation::over() const {
  return std::visit(
      Match{[this](const MessageLost&) { return at; },
            [this](const MessageDoubled& doubled) { return at + doubled.after; },
            [](const MessageLate& late) { return late.arrives_at; },
            // Not all of them heal in parts; that the run is a little longer does no harm.
            [this](const LinksCut& cut) { return at + cut.lasts + rest_heals_after; },
            [this](const NodeDies& death) { return at + death.back_after; },
            [this](const NodeFreezes& freeze) { return at + freeze.lasts; },
            [this](const MemberChanges&) { return at; },
            [this](const ValuePublished&) { return at; }},
      what);
}

Place place_of(const Deviation& deviation) {
  const auto of_message = [&](std::uint8_t rank, const NthMessage& message) {
    return Place{deviation.at, rank, std::uint64_t{message.source} << 32 | message.destination,
                 message.number};
  };
  return std::visit(
      Match{[&](const ValuePublished& value) {
              return Place{deviation.at, 0, value.node, 0};
            },
            [&](const MessageLost& lost) { return of_message(1, lost.message); },
            [&](const MessageDoubled& doubled) { return of_message(1, doubled.message); },
            [&](const MessageLate& late) { return of_message(1, late.message); },
            [&](const LinksCut& cut) {
              return Place{deviation.at, 2, cut.shape, 0};
            },
            [&](const NodeDies& death) {
              return Place{deviation.at, 3, death.moment.node, 0};
            },
            [&](const NodeFreezes& freeze) {
              return Place{deviation.at, 4, freeze.moment.node, 0};
            },
            [&](const MemberChanges& change) {
              const auto kind = static_cast<std::uint64_t>(change.kind);
              return Place{deviation.at, 5, change.moment.node, kind << 32 | change.node};
            }},
      deviation.what);
}

bool has_membership_kind(KindSet kinds) {
  return std::ranges::any_of(membership_kinds,
                             [kinds](DeviationKind kind) { return (kinds & set_of(kind)) != 0; });
}

std::vector<Release> releases(const RunEvents& events, const Arrival& arrival) {
  std::vector<Release> found;
  const auto add = [&](std::optional<Duration> tick, std::string_view until) {
    if (tick) found.push_back({*tick + just, until});
  };
  add(events.next_tick(arrival.message.destination, arrival.at), "the next tick of its receiver");
  add(events.next_tick(arrival.message.source, arrival.at), "the next tick of its sender");
  found.push_back({arrival.at + held_longest, "much later"});
  sort_by(found, &Release::at);
  const auto same_time = [](const Release& a, const Release& b) { return a.at == b.at; };
  found.erase(std::unique(found.begin(), found.end(), same_time), found.end());
  return found;
}

Deviations::Deviations(std::uint32_t node_count)
    : count_(node_count), shapes_(cut_shapes(node_count)) {}

bool Reach::contains(Duration at) const {
  return std::any_of(changes_.begin(), changes_.end(), [&](Duration change) {
    return at >= change - reach_ && at <= change + reach_;
  });
}

void Deviations::add_changes(std::span<const Deviation> pattern, Reach& reach) const {
  for (const Deviation& deviation : pattern) {
    reach.add(deviation.at);
    reach.add(deviation.over());
    // In parts: over() is the end of the rest.
    const auto* cut = std::get_if<LinksCut>(&deviation.what);
    if (cut != nullptr) reach.add(deviation.at + cut->lasts);
  }
}

void Deviations::choices(const RunEvents& events, std::span<const Deviation> pattern, KindSet kinds,
                         const Reach& reach, Pattern& out) const {
  std::optional<Place> last;
  if (!pattern.empty()) last = place_of(pattern.back());
  const auto wanted = [kinds](DeviationKind kind) { return (kinds & set_of(kind)) != 0; };
  const auto add = [&](Duration at, Deviation::What what) {
    if (at < Duration::zero()) return;
    Deviation deviation{at, std::move(what)};
    if (!last || place_of(deviation) > *last) out.push_back(std::move(deviation));
  };
  if (wanted(DeviationKind::cut)) cut_choices(events, pattern, reach, out);
  for (const auto& [at, message] : events.arrivals()) {
    if ((last && at < last->at) || !reach.contains(at)) continue;
    if (wanted(DeviationKind::loss)) add(at, MessageLost{message});
    if (wanted(DeviationKind::duplication)) {
      for (const Duration after : copies_after) add(at, MessageDoubled{message, after});
    }
  }
  std::optional<Duration> former;  // moments of several nodes at one instant are one for values
  for (const Moment& moment : events.moments()) {
    if ((last && moment.at + just < last->at) || !reach.contains(moment.at)) continue;
    if (wanted(DeviationKind::value) && former != moment.at) {
      for (const Side side : {Side::before, Side::after}) {
        for (std::uint32_t node = 0; node < count_; ++node) {
          add(beside(moment, side), ValuePublished{node});
        }
      }
    }
    for (const Deviation& change : member_changes(moment, former != moment.at, kinds)) {
      add(change.at, change.what);
    }
    former = moment.at;
    // Nothing can be done to a node before it starts.
    const bool begins = moment.cause == Moment::Cause::start;
    for (const Side side : {Side::before, Side::after}) {
      if (begins && side == Side::before) continue;
      const Duration at = beside(moment, side);
      const auto add_death = [&](Duration back) {
        add(at, NodeDies{moment, side, back});
        if (events.is_writing(moment.node, at)) add(at, NodeDies{moment, side, back, true});
      };
      if (wanted(DeviationKind::kill)) {
        for (const Duration back : back_after) add_death(back);
      }
      if (wanted(DeviationKind::death)) add_death(for_good);
    }
    if (wanted(DeviationKind::freeze)) {
      const bool after = begins || moment.cause == Moment::Cause::thaw;
      const Side side = after ? Side::after : Side::before;
      for (const Duration lasts : frozen_for) {
        add(beside(moment, side), NodeFreezes{moment, side, lasts});
      }
    }
  }
  if (wanted(DeviationKind::value)) {
    const Duration end = events.moments().empty() ? Duration::zero() : events.moments().back().at;
    for (std::uint32_t node = 0; node < count_; ++node) {
      add(end + long_after, ValuePublished{node});
    }
  }
}

Pattern Deviations::member_changes(const Moment& moment, bool is_first_at_instant,
                                   KindSet kinds) const {
  Pattern changes;
  const auto add = [&](DeviationKind kind, std::uint32_t node) {
    if ((kinds & set_of(kind)) == 0) return;
    for (const Side side : {Side::before, Side::after}) {
      if (side == Side::before && moment.cause == Moment::Cause::start) continue;
      changes.push_back({beside(moment, side), MemberChanges{kind, moment, side, node}});
    }
  };
  if (is_first_at_instant) add(DeviationKind::join, count_ - 1);
  add(DeviationKind::leave, moment.node);
  add(DeviationKind::move, moment.node);
  for (std::uint32_t other = 0; other < count_; ++other) {
    if (other != moment.node) add(DeviationKind::remove, other);
  }
  return changes;
}

std::vector<TimedFault> Deviations::initial_faults(KindSet kinds) const {
  std::vector<TimedFault> faults;
  if (has_membership_kind(kinds)) faults.push_back({{}, Join{0}});
  if ((kinds & set_of(DeviationKind::join)) != 0) faults.push_back({{}, Kill{count_ - 1}});
  return faults;
}

// What arrives at one instant is lost together: each shape that concerns some of it, once.
void Deviations::cut_choices(const RunEvents& events, std::span<const Deviation> pattern,
                             const Reach& reach, Pattern& out) const {
  std::optional<Place> last;
  if (!pattern.empty()) last = place_of(pattern.back());
  const auto& arrivals = events.arrivals();
  for (std::size_t begin = 0, end = 0; begin < arrivals.size(); begin = end) {
    const Duration instant = arrivals[begin].at;
    while (end < arrivals.size() && arrivals[end].at == instant) ++end;
    const Duration at = instant - just;
    if (at < Duration::zero() || (last && at < last->at) || !reach.contains(instant)) continue;
    // Where links are cut already, another cut may come to the same.
    const bool overlaps = std::any_of(pattern.begin(), pattern.end(), [&](const Deviation& one) {
      return one.kind() == DeviationKind::cut && one.over() >= at;
    });
    Pattern with(pattern.begin(), pattern.end());
    std::vector<std::vector<TimedFault>> known;
    for (std::size_t shape = 0; shape < shapes_.size(); ++shape) {
      const auto lost = std::find_if(
          arrivals.begin() + static_cast<std::ptrdiff_t>(begin),
          arrivals.begin() + static_cast<std::ptrdiff_t>(end), [&](const Arrival& arrival) {
            return shapes_[shape].contains({arrival.message.source, arrival.message.destination});
          });
      if (lost == arrivals.begin() + static_cast<std::ptrdiff_t>(end)) continue;
      for (const Duration lasts : cut_for) {
        Deviation cut{at, LinksCut{lost->message, shape, lasts}};
        if (last && place_of(cut) <= *last) continue;
        if (overlaps) {
          with.push_back(cut);
          auto faults = cuts(with);
          with.pop_back();
          if (std::find(known.begin(), known.end(), faults) != known.end()) continue;
          known.push_back(std::move(faults));
        }
        out.push_back(std::move(cut));
      }
    }
  }
}

// Cuts may overlap: a link flows again when the last one that concerns it is over.
std::vector<TimedFault> Deviations::cuts(std::span<const Deviation> pattern) const {
  std::vector<TimedFault> faults;
  struct Change {
    Duration at;
    Way way;
    int by;
  };
  std::vector<Change> changes;
  for (const Deviation& deviation : pattern) {
    const auto* cut = std::get_if<LinksCut>(&deviation.what);
    if (cut == nullptr) continue;
    const CutShape& shape = shapes_[cut->shape];
    const auto add = [&](const std::vector<Way>& ways, Duration until) {
      for (const Way way : ways) {
        changes.push_back({deviation.at, way, 1});
        changes.push_back({until, way, -1});
      }
    };
    add(shape.first, deviation.at + cut->lasts);
    add(shape.rest, deviation.at + cut->lasts + rest_heals_after);
  }
  if (changes.empty()) return faults;
  sort_by(changes, &Change::at);
  std::vector<int> cuts(std::size_t{count_} * count_);
  for (std::size_t begin = 0; begin < changes.size();) {
    const auto before = cuts;
    std::size_t end = begin;
    for (; end < changes.size() && changes[end].at == changes[begin].at; ++end) {
      cuts[changes[end].way.source * count_ + changes[end].way.destination] += changes[end].by;
    }
    std::vector<Way> begun;
    std::vector<Way> over;
    for (std::size_t i = begin; i < end; ++i) {
      const Way way = changes[i].way;
      const std::size_t link = way.source * count_ + way.destination;
      auto& list = cuts[link] > 0 ? begun : over;
      const bool changed = (cuts[link] > 0) != (before[link] > 0);
      if (changed && std::find(list.begin(), list.end(), way) == list.end()) list.push_back(way);
    }
    for (auto& links : link_lines(std::move(over))) {
      faults.push_back({changes[begin].at, MendLinks{std::move(links)}});
    }
    for (auto& links : link_lines(std::move(begun))) {
      faults.push_back({changes[begin].at, CutLinks{std::move(links)}});
    }
    begin = end;
  }
  return faults;
}

std::vector<TimedFault> Deviations::faults(std::span<const Deviation> pattern) const {
  std::vector<TimedFault> faults = cuts(pattern);
  for (const Deviation& deviation : pattern) {
    const Duration at = deviation.at;
    std::visit(
        Match{
            [&](const MessageLost& lost) {
              faults.push_back({{}, LoseMessage{lost.message}});
            },
            [&](const MessageDoubled& doubled) {
              faults.push_back({{}, DoubleMessage{doubled.message, doubled.after}});
            },
            [&](const MessageLate& late) {
              faults.push_back({{}, HoldMessage{late.message}});
              faults.push_back({late.arrives_at, ReleaseMessage{late.message}});
            },
            [&](const NodeDies& death) {
              faults.push_back({at, Kill{death.moment.node, death.keeps_unsynced ? Kill::all : 0}});
              faults.push_back({at + death.back_after, Restart{death.moment.node}});
            },
            [&](const NodeFreezes& freeze) {
              faults.push_back({at, Pause{freeze.moment.node}});
              faults.push_back({at + freeze.lasts, Resume{freeze.moment.node}});
            },
            [&](const MemberChanges& change) {
              faults.push_back({at, membership_fault(change)});
            },
            [](const LinksCut&) {}, [](const ValuePublished&) {}},
        deviation.what);
  }
  sort_by(faults, &TimedFault::at);
  return faults;
}

std::string Deviations::describe(
    const Deviation& deviation,
    const std::function<std::string(const NthMessage&)>& type_of) const {
  const auto name = [&](const NthMessage& message) {
    const std::string type = type_of(message);
    return fmt::format("message {} n{} -> n{}{}", message.number, message.source,
                       message.destination, type.empty() ? "" : " (" + type + ")");
  };
  const auto beside_moment = [&](const Moment& moment, Side side) {
    const bool before = side == Side::before;
    std::string event;
    switch (moment.cause) {
      case Moment::Cause::sync:
        event = before ? "its disk has synced" : "its disk had synced";
        break;
      case Moment::Cause::tick:
        event = before ? "its timer fires" : "its timer fired";
        break;
      case Moment::Cause::arrival:
        event = (before ? "it receives " : "it received ") + name(moment.message);
        break;
      case Moment::Cause::operation:
        event = before ? "it receives a client's request" : "it received a client's request";
        break;
      case Moment::Cause::thaw:
        event = before ? "it resumes" : "it resumed";
        break;
      case Moment::Cause::start:
        event = before ? "it starts" : "it started";
        break;
    }
    return fmt::format("just {} {}, at {}", before ? "before" : "after", event,
                       core::format_duration(moment.at));
  };
  return std::visit(
      Match{[&](const MessageLost& lost) { return name(lost.message) + " is lost"; },
            [&](const MessageDoubled& doubled) {
              return name(doubled.message) + " arrives twice" +
                     (doubled.after > Duration::zero()
                          ? ", the second time " + core::format_duration(doubled.after) + " later"
                          : "");
            },
            [&](const MessageLate& late) {
              return fmt::format("{} is held until {} ({}) instead of {}", name(late.message),
                                 late.until, core::format_duration(late.arrives_at),
                                 core::format_duration(deviation.at));
            },
            [&](const LinksCut& cut) {
              const CutShape& shape = shapes_[cut.shape];
              return fmt::format(
                  "{}{} for {}, from just before {} would arrive, at {}{}", shape.what,
                  shape.isolates_node ? "" : " is cut", core::format_duration(cut.lasts),
                  name(cut.first_lost), core::format_duration(deviation.at + just),
                  shape.heals.empty()
                      ? ""
                      : fmt::format("; {} heals first, the rest {} later", shape.heals,
                                    core::format_duration(rest_heals_after)));
            },
            [&](const NodeDies& death) {
              return fmt::format("n{} is killed {}{}, and restarts {}", death.moment.node,
                                 beside_moment(death.moment, death.side),
                                 death.keeps_unsynced ? ", keeping its unsynced writes" : "",
                                 death.back_after > Duration::zero()
                                     ? "after " + core::format_duration(death.back_after)
                                     : "immediately");
            },
            [&](const NodeFreezes& freeze) {
              return fmt::format("n{} pauses {}, for {}", freeze.moment.node,
                                 beside_moment(freeze.moment, freeze.side),
                                 core::format_duration(freeze.lasts));
            },
            [&](const MemberChanges& change) {
              return membership_words(change) + " " + beside_moment(change.moment, change.side);
            },
            [&](const ValuePublished& value) {
              return fmt::format("a client of n{} broadcasts a value, at {}", value.node,
                                 core::format_duration(deviation.at));
            }},
      deviation.what);
}

}  // namespace bruit::workbench
