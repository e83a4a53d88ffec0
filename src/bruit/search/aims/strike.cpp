#include "bruit/search/aims/strike.h"

#include <algorithm>
#include <utility>
#include <variant>
#include <vector>

#include "bruit/basics/sort_by.h"
#include "bruit/core/check.h"
#include "bruit/search/draw_faults.h"
#include "bruit/workbench/faults/disk_faults.h"

namespace bruit::workbench {
namespace {

enum class CrashLength : std::uint8_t { brief, drawn, lasting, blackout };
// A recovery can leave damage behind that only the next one trips over, such as half a record at
// the end of a log. But further changes can also make peers repair a loss.
enum class SecondCrash : std::uint8_t { never, unless_peers_repair, always };

struct PlaceRow {
  std::string_view name;
  CrashLength outage = CrashLength::brief;  // of a crash
  SecondCrash second_crash = SecondCrash::never;
  bool may_strike_replicas = false;  // Half of its crashes do, so that no copy in memory survives.
};

// In the order of StrikePlace.
constexpr auto place_rows = std::to_array<PlaceRow>({
    {.name = "reply", .may_strike_replicas = true},
    {.name = "packet", .outage = CrashLength::drawn},
    {.name = "send", .outage = CrashLength::drawn},
    {.name = "gap", .outage = CrashLength::drawn},
    {.name = "sync", .second_crash = SecondCrash::unless_peers_repair, .may_strike_replicas = true},
    {.name = "killed-sync", .second_crash = SecondCrash::always},
    {.name = "change", .second_crash = SecondCrash::unless_peers_repair},
    {.name = "end", .outage = CrashLength::lasting},
    {.name = "whole"},
    {.name = "middle", .outage = CrashLength::lasting},
    {.name = "split"},
    {.name = "isolate"},
    {.name = "replicas", .outage = CrashLength::lasting},
    {.name = "all", .outage = CrashLength::blackout},
    {.name = "twice", .second_crash = SecondCrash::always},
    {.name = "segment"},
    {.name = "request"},
    {.name = "pair"},
    {.name = "call"},
    {.name = "rest"},
    {.name = "quiet"},
    {.name = "series"},
    {.name = "burst"},
    {.name = "errors"},
    {.name = "proxy", .outage = CrashLength::lasting},
    {.name = "move"},
    {.name = "between"},
    {.name = "setup"},
    {.name = "again"},
});
static_assert(place_rows.size() == static_cast<std::size_t>(StrikePlace::again) + 1);

const PlaceRow& row_of_place(StrikePlace place) {
  return place_rows.at(static_cast<std::size_t>(place));
}

// A warm start needs the same time as an earlier test had, so the restarts of an application share
// a few times. An outage at most doubles, and grows by at most a second.
Duration on_restart_grid(Duration time, Duration outage) {
  const Duration grid =
      outage < std::chrono::seconds(1) ? short_outages.front() : Duration(std::chrono::seconds(1));
  return time + (grid - time % grid) % grid;
}

// The check follows the last line of the schedule, so each fault with a moment has its own end. The
// others last until the load has ended.
class Striker {
 public:
  Striker(const SearchSubject& subject, const Pilot& pilot, const Aim& aim,
          const StrikeMoment& moment, Random& random)
      : plan_(subject.plan()),
        pilot_(pilot),
        aim_(aim),
        row_(row_of_place(aim.site.place)),
        moment_(moment),
        random_(random),
        test_(pilot.test),
        recovery_(subject.recovery(pilot, test_, moment.hosts.front(), random)) {}

  HuntCase run() && {
    test_.aims.push_back(aim_);
    const bool keeps_writes = row_of(aim_.kind).hunted.keeps_writes;
    test_.syncs_first = test_.syncs_first || (plan_.syncs_first && !keeps_writes);
    drop_later_faults();
    add_faults();
    sort_by(test_.scenario.faults, &TimedFault::at);
    recovery_->check(end_);
    return std::move(test_);
  }

 private:
  std::uint32_t host() const { return moment_.hosts.front(); }

  // The ends of the earlier faults stay.
  void drop_later_faults() {
    std::vector<TimedFault> kept;
    std::vector<Fault> open;
    for (TimedFault& timed : test_.scenario.faults) {
      const auto is_ended = [&](const Fault& begin) { return ends(timed.fault, begin); };
      if (std::erase_if(open, is_ended) == 0) {
        if (timed.at > moment_.at) continue;
        open.push_back(timed.fault);
      }
      end_ = std::max(end_, timed.at);
      kept.push_back(std::move(timed));
    }
    test_.scenario.faults = std::move(kept);
  }

  void add_faults() {
    switch (shape_of(aim_.kind)) {
      case FaultShape::crash:
        return aim_.site.place == StrikePlace::series ? crash_in_series() : crash();
      case FaultShape::quiet_cut:
        return take_down({.cuts_power = true}, moment_.hosts, moment_.at, time_unit(plan_));
      case FaultShape::stop:
        recovery_->load_during(moment_.at, moment_.at + time_unit(plan_));
        return take_down(draw_crash(plan_, aim_.kind, random_), moment_.hosts, moment_.at,
                         time_unit(plan_));
      case FaultShape::disk:
        return break_disk();
      case FaultShape::pause:
        recovery_->load_during(moment_.at, moment_.at + long_outage);
        return add(Pause{host()}, Resume{host()}, moment_.at, moment_.at + long_outage);
      case FaultShape::link:
        recovery_->load_during(moment_.at, moment_.at + long_outage);
        return break_links();
      case FaultShape::clock_step:
        recovery_->load_during(moment_.at, moment_.at + long_outage);
        return step_clock(std::max(moment_.at, strike_margin), moment_.at);
      case FaultShape::whole:
        return disturb_whole_load();
      case FaultShape::segment:
      case FaultShape::burst:
        return strike_segment();
      case FaultShape::refusal:
        return aim_.site.place == StrikePlace::errors ? refuse_requests() : strike_segment();
      case FaultShape::move:
        return take_down({.moves = true}, moment_.hosts, moment_.at, short_outages.back());
      case FaultShape::request:
        return aim_.site.place == StrikePlace::pair ? overlap() : strike_segment();
      case FaultShape::rest:
        return rest();
      case FaultShape::hidden_outage:
        return hide_outage();
    }
  }

  void add(Fault start, Fault end, Duration from, Duration to) {
    test_.scenario.faults.push_back({from, std::move(start)});
    test_.scenario.faults.push_back({to, std::move(end)});
    end_ = std::max(end_, to);
  }

  void take_down(Kill kill, const std::vector<std::uint32_t>& hosts, Duration at, Duration length) {
    Duration back = at + length;
    if (test_.is_of_application() && !pilot_.is_command) {
      const Duration origin = at < Duration::zero() ? setup_origin : Duration();
      back = origin + on_restart_grid(back - origin, length);
    }
    for (const std::uint32_t each : hosts) {
      kill.node = each;
      add(kill, Restart{each}, at, back);
    }
  }

  std::vector<std::uint32_t> draw_crashing_hosts() {
    const bool are_all = row_.may_strike_replicas && random_.chance(0.5);
    return are_all ? pilot_.hosts_of(pilot_.services[host()]) : without_spared(moment_.hosts);
  }

  // A replay strikes where its finding says, even if the file now spares all those hosts.
  std::vector<std::uint32_t> without_spared(const std::vector<std::uint32_t>& hosts) const {
    std::vector<std::uint32_t> rest = hosts;
    std::erase_if(rest, [&](std::uint32_t each) { return !plan_.allows(aim_.kind, each); });
    return rest.empty() ? hosts : rest;
  }

  Duration draw_outage() {
    if (row_.outage == CrashLength::brief) return time_unit(plan_);
    if (row_.outage == CrashLength::blackout) return std::chrono::seconds(1);
    if (row_.outage == CrashLength::lasting) return long_outage;
    return pick_from(random_, {short_outages.front(), short_outages.back(), long_outage});
  }

  bool draw_second_crash() {
    if (row_.second_crash == SecondCrash::never || pilot_.is_command) return false;
    return row_.second_crash == SecondCrash::always ||
           pilot_.hosts_of(pilot_.services[host()]).size() == 1 || random_.chance(0.5);
  }

  // The request that causes a change arrives after the moment, and must still be sent.
  void crash() {
    const Duration at = moment_.at + (moment_.is_acknowledgement ? 2 * strike_margin : Duration());
    const Duration load_end = at + (moment_.change > 0 ? 2 * strike_margin : Duration());
    recovery_->load_during(load_end, load_end);
    Kill first = draw_crash(plan_, aim_.kind, random_);
    Kill second{.cuts_power = first.cuts_power};
    if (aim_.site.place == StrikePlace::killed_sync) second = std::exchange(first, {});
    first.before_change = moment_.change;
    first.is_behind_proxy = aim_.site.place == StrikePlace::proxy;
    const std::vector<std::uint32_t> hosts = draw_crashing_hosts();
    take_down(first, hosts, at, draw_outage());
    if (!draw_second_crash()) return;
    take_down(second, hosts, recovery_->load_after_crash(end_), time_unit(plan_));
  }

  // Each failed call may use up something. A load between the outages would have none. No load
  // precedes the series either: a later one may empty its database before it fails, and the check
  // would then miss what the first has written.
  void crash_in_series() {
    constexpr Duration outage = short_outages.back();
    const Duration period =
        outage + quiet_time + std::chrono::ceil<std::chrono::seconds>(pilot_.load_length);
    Duration at{};
    for (std::size_t count = 0; count < series_length; ++count, at += period) {
      take_down({}, moment_.hosts, at, outage);
      if (count > 0) test_.scenario.faults.push_back({at, RunLoad{}});
    }
  }

  // The errors begin with the first load, as those outages do.
  void refuse_requests() {
    const Duration period =
        std::chrono::ceil<std::chrono::seconds>(pilot_.load_length) + std::chrono::seconds(1);
    constexpr auto loads = static_cast<Duration::rep>(series_length);
    for (const std::uint32_t each : moment_.hosts) {
      add(RefuseRequests{each}, RefuseRequests{each, /*is_on=*/false}, {}, loads * period);
    }
    for (Duration::rep load = 1; load < loads; ++load) {
      test_.scenario.faults.push_back({load * period, RunLoad{}});
    }
  }

  // The shortest fault meets only one call, after which the program goes on as if nothing had
  // happened.
  Duration draw_end_of_disk_fault(Duration begin, const DiskState& state, bool stays_full) {
    using std::chrono::milliseconds;
    if (!moment_.grows) return begin + short_outages.back();
    if (aim_.kind == FaultKind::disk_slow) return begin + 3 * state.slower_by;
    if (stays_full) {
      return plan_.application ? std::max(begin, pilot_.load_length) + long_outage
                               : begin + time_unit(plan_);
    }
    if (state.full) return begin + 2 * strike_margin;
    return moment_.at + 2 * strike_margin +
           pick_from<Duration>(random_, {{}, milliseconds(20), milliseconds(300)});
  }

  // A program may refuse to work after a disk error until it is restarted. The power cut shows what
  // the fault has destroyed. A slow disk may get it while its syncs are still in progress. A
  // command is not restarted, so only the pages that a failed sync has dropped need the cut.
  void break_disk() {
    DrawnFault drawn = row_of(aim_.kind).draw({random_, test_.nodes, [&] { return host(); }});
    DiskState& state = std::get<SetDisk>(drawn.start).state;
    Duration begin = moment_.at;
    if (moment_.grows) begin = state.full ? *moment_.grows : moment_.since;
    const bool is_cut_short = state.full && moment_.variant >= 2 && moment_.blocks > 1;
    if (state.full && moment_.blocks > 0) {
      state.free_blocks = static_cast<std::uint32_t>(
          moment_.earlier_blocks + (is_cut_short ? 1 + random_.below(moment_.blocks - 1) : 0));
    }
    // A program that rewrites its whole file repairs the damage with its next write that succeeds,
    // so the power is cut before the disk has room again.
    const bool stays_full = state.full && moment_.variant % 2 == 1;
    const Duration end = draw_end_of_disk_fault(begin, state, stays_full);
    recovery_->load_during(begin, end);
    add(drawn.start, drawn.end.value(), begin, end);
    if (pilot_.is_command && !state.failing) return;
    const bool goes_on = !stays_full && (drawn.needs_power_cut || random_.chance(0.5));
    const Duration at_once = stays_full ? end + strike_margin : end - strike_margin;
    const Duration cut = goes_on ? recovery_->load_after_disk_fault(end) : at_once;
    take_down({.cuts_power = true}, draw_crashing_hosts(), cut, time_unit(plan_));
  }

  void break_links() {
    const std::vector<std::uint32_t> peers = without_spared(moment_.peers);
    const auto [first, second] = std::minmax(moment_.hosts, peers);
    const Links links{first, second, /*both_ways=*/true};
    const Duration end = moment_.at + long_outage;
    if (aim_.kind == FaultKind::partition)
      return add(CutLinks{links}, MendLinks{links}, moment_.at, end);
    BRUIT_CHECK(aim_.kind == FaultKind::hold);
    test_.scenario.faults.push_back({moment_.at, StallLinks{links, long_outage}});
    end_ = std::max(end_, end);
  }

  // Its number counts from the start of the load, which a changed program shifts less than a time.
  void strike_segment() {
    StrikeSegment fault{
        .link = {host(), moment_.peers.front()},
        .number = moment_.segment,
        .delay = plan_.application ? plan_.application->delay_max : usual_segment_delay};
    if (aim_.kind == FaultKind::race) {
      fault.action = StrikeSegment::Action::race;
      fault.delay = host() == step_host ? Duration() : usual_segment_delay;
      fault.replica = replica();
    } else if (aim_.kind == FaultKind::refuse) {
      fault = {fault.link, fault.number, StrikeSegment::Action::refuse};
    } else if (aim_.kind == FaultKind::burst) {
      fault = {fault.link, fault.number, StrikeSegment::Action::burst};
    }
    recovery_->load_during(pilot_.load_length, pilot_.load_length);
    test_.scenario.faults.push_back({{}, fault});
    end_ = std::max(end_, pilot_.load_length);
  }

  std::optional<std::uint32_t> replica() const {
    return moment_.variant > 0 ? moment_.replica : std::nullopt;
  }

  // The load must pass, so the hold is no longer than a late segment.
  void overlap() {
    OverlapRequests fault{.link = {host(), moment_.peers.front()},
                          .number = moment_.segment,
                          .hold = moment_.hold,
                          .is_reversed = moment_.is_reversed,
                          .replica = replica()};
    if (fault.hold) fault.hold->delay = plan_.application->delay_max;
    test_.scenario.faults.push_back({{}, fault});
  }

  void rest() {
    RepeatLoad fault{.rest = long_rest, .forgets = moment_.forgets, .drops = moment_.drops};
    if (!moment_.peers.empty()) fault.link = {host(), moment_.peers.front()};
    test_.scenario.faults.push_back({{}, fault});
  }

  // A power cut spares a store that syncs once per second, as a quiet one does.
  void hide_outage() {
    HideOutage fault{
        .host = host(), .request = moment_.request, .expects_errors = moment_.expects_errors};
    if (moment_.variant > 0) {
      fault.crash = HideOutage::Crash::power_cut;
      fault.rest = quiet_time;
    }
    test_.scenario.faults.push_back({{}, fault});
  }

  int direction() const { return moment_.variant % 2 == 1 ? 1 : -1; }

  // A larger step back would precede a certificate that was made just now.
  void step_clock(Duration at, Duration needed_until) {
    using std::chrono::hours, std::chrono::minutes, std::chrono::seconds;
    const Duration by =
        direction() * pick_from<Duration>(random_, {seconds(5), minutes(10), hours(1)});
    add(StepClock{host(), by}, StepClock{host(), -by}, at, needed_until + long_outage);
  }

  // Such a fault changes the whole run, so it need not repeat that of the pilot.
  void disturb_whole_load() {
    test_.seed = random_.below(aimed_seeds);
    if (aim_.kind == FaultKind::clock_offset) return step_clock({}, pilot_.load_length);
    if (aim_.kind == FaultKind::drift) {
      const auto rate = pick_from<std::int64_t>(random_, {100'000, 400'000});
      return test_.scenario.faults.push_back({{}, SetClockRate{host(), direction() * rate}});
    }
    FaultGenerator(plan_, test_, random_, /*allows_long_outage=*/false).add(aim_.kind);
    for (TimedFault& timed : test_.scenario.faults) timed.at = {};
  }

  const HuntPlan& plan_;
  const Pilot& pilot_;
  const Aim& aim_;
  const PlaceRow& row_;
  const StrikeMoment& moment_;
  Random& random_;
  HuntCase test_;
  std::unique_ptr<Recovery> recovery_;
  Duration end_{};  // of the last fault so far
};

bool can_crash(const HuntPlan& plan, const Pilot& pilot, FaultKind kind, StrikePlace place) {
  switch (place) {
    case StrikePlace::killed_sync:  // What the next process reads is then not durable.
      return !pilot.is_command && (kind == FaultKind::lost_name ||
                                   (kind == FaultKind::power_cut && plan.allows(FaultKind::kill)));
    case StrikePlace::change:  // The power cuts at the next sync, if any, leave the same states.
      return kind == FaultKind::kill || pilot.is_command;
    case StrikePlace::setup:  // A power cut would undo the first start, which few services sync.
      return kind == FaultKind::kill || !plan.syncs_first;
    case StrikePlace::series:
    case StrikePlace::proxy:
      return kind == FaultKind::kill;
    case StrikePlace::whole:
    case StrikePlace::split:
    case StrikePlace::isolate:
    case StrikePlace::segment:
    case StrikePlace::request:
    case StrikePlace::pair:
    case StrikePlace::call:
    case StrikePlace::rest:
    case StrikePlace::quiet:
    case StrikePlace::burst:
    case StrikePlace::errors:
    case StrikePlace::move:
    case StrikePlace::between:
      return false;
    default:
      return true;
  }
}

// A broken disk needs the load that follows, which a pilot has only before its own crash.
bool can_break_disk(const Pilot& pilot, FaultKind kind, StrikePlace place,
                    const StrikeMoment& moment) {
  if (moment.at >= pilot.load_length) return false;
  if (kind == FaultKind::disk_full) return place == StrikePlace::change && moment.blocks > 0;
  return place == StrikePlace::sync && (kind == FaultKind::disk_slow || moment.has_writes);
}

// A fault of a link strikes both its ends. One of the whole network strikes no service.
bool is_target_spared(const HuntPlan& plan, const Pilot& pilot, FaultKind kind, const Site& site,
                      const StrikeMoment& moment) {
  const auto allows = [&](std::uint32_t host) { return plan.allows(kind, host); };
  if (site.place == StrikePlace::all) return std::ranges::count_if(moment.hosts, allows) < 2;
  if (shape_of(kind) == FaultShape::link || shape_of(kind) == FaultShape::segment) {
    return std::ranges::none_of(moment.hosts, allows) ||
           (!moment.peers.empty() && std::ranges::none_of(moment.peers, allows));
  }
  return site.service != all_services && !std::ranges::all_of(pilot.hosts_of(site.service), allows);
}

}  // namespace

std::string_view name_of(StrikePlace place) { return row_of_place(place).name; }

std::optional<StrikePlace> find_place(std::string_view name) {
  const auto row = std::ranges::find(place_rows, name, &PlaceRow::name);
  if (row == place_rows.end()) return std::nullopt;
  return static_cast<StrikePlace>(row - place_rows.begin());
}

bool can_strike(const HuntPlan& plan, const Pilot& pilot, FaultKind kind, const Site& site,
                const StrikeMoment& moment) {
  using Place = StrikePlace;
  if (plan.application && is_target_spared(plan, pilot, kind, site, moment)) return false;
  const Place place = site.place;
  const auto is_at = [place](std::initializer_list<Place> places) {
    return std::ranges::contains(places, place);
  };
  switch (shape_of(kind)) {
    case FaultShape::crash:
      return can_crash(plan, pilot, kind, place);
    case FaultShape::stop:
      return is_at({Place::packet, Place::gap, Place::middle, Place::end});
    case FaultShape::pause:
    case FaultShape::clock_step:
      return is_at({Place::packet, Place::gap, Place::middle});
    case FaultShape::link:
      return is_at({Place::packet, Place::gap, Place::split, Place::isolate});
    case FaultShape::disk:
      return is_at({Place::gap, Place::middle}) || can_break_disk(pilot, kind, place, moment);
    case FaultShape::whole:
      return place == Place::whole && is_clock_fault(kind) != moment.is_of_network;
    case FaultShape::segment:
      return place == Place::segment;
    case FaultShape::request:
      return is_at({Place::request, Place::pair});
    case FaultShape::refusal:
      return is_at({Place::call, Place::errors});
    case FaultShape::burst:
      return place == Place::burst;
    case FaultShape::move:
      return place == Place::move;
    case FaultShape::quiet_cut:
      return place == Place::quiet;
    case FaultShape::rest:
      return place == Place::rest;
    case FaultShape::hidden_outage:
      return place == Place::between;
  }
  return false;
}

std::uint32_t variant_count(FaultKind kind, const StrikeMoment& moment) {
  if (kind == FaultKind::disk_full) return moment.blocks > 1 ? 4 : 2;
  return is_clock_fault(kind) || moment.replica || moment.request > 0 ? 2 : 1;
}

HuntCase strike(const SearchSubject& subject, const Pilot& pilot, const Aim& aim,
                const StrikeMoment& moment, Random& random) {
  return Striker(subject, pilot, aim, moment, random).run();
}

}  // namespace bruit::workbench
