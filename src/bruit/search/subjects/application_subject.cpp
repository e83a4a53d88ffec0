#include "bruit/search/subjects/application_subject.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <ranges>
#include <set>
#include <vector>

#include "bruit/basics/sort_by.h"
#include "bruit/search/aims/opening.h"
#include "bruit/search/aims/packet_roles.h"
#include "bruit/search/aims/request_moments.h"
#include "bruit/search/aims/segment_moments.h"
#include "bruit/search/other_seeds.h"

namespace bruit::workbench {
namespace {

// A later crash waits for so long beyond the load's usual length, so that the load can go on.
constexpr Duration load_after_fault = std::chrono::seconds(5);
constexpr std::size_t sync_groups_per_service_max = 8;

// The load is a command, which no test can change. The check follows the last fault by itself.
class ApplicationRecovery final : public Recovery {
 public:
  explicit ApplicationRecovery(Duration load_length) : load_length_(load_length) {}

  void load_during(Duration /*from*/, Duration /*to*/) override {}
  Duration load_after_crash(Duration restarted) override {
    return restarted + load_length_ + load_after_fault;
  }
  Duration load_after_disk_fault(Duration end) override { return load_after_crash(end); }
  void check(Duration /*end*/) override {}

 private:
  Duration load_length_;
};

// They lie just before the first event of each name, and in the middle of `setup`.
void add_setup_moments(Pilot& pilot, const Observations& seen) {
  const Duration middle =
      std::chrono::floor<std::chrono::microseconds>(seen.application.setup_length / 2);
  std::map<std::string, std::vector<StrikeMoment>> by_service;
  for (const std::uint32_t host : pilot.hosts_of(all_services)) {
    by_service.try_emplace(pilot.services[host], 1, StrikeMoment{setup_origin + middle, {host}});
  }
  std::set<std::pair<std::string, std::string>> known;
  for (const HostEvent& event : host_events_of(pilot, seen)) {
    if (event.at > Duration::zero()) break;
    const std::string& service = pilot.services[event.host];
    const Duration at = seen.application.setup_length + event.at - strike_margin;
    if (at > Duration::zero() && known.emplace(service, event.name).second) {
      by_service[service].push_back({setup_origin + at, {event.host}});
    }
  }
  for (auto& [service, all] : by_service) {
    sort_by(all, &StrikeMoment::at);
    pilot.moments[{StrikePlace::setup, service}] = std::move(all);
  }
}

// A service that writes several times as it starts, as in a migration, has left its work half done
// at the middle one.
void add_setup_writes(Pilot& pilot, const Observations& seen) {
  const std::vector<PacketRecord> packets = with_data(seen.packets);
  const std::vector<PacketRole> roles = roles_of(packets, seen.disks);
  std::map<std::string, std::vector<StrikeMoment>> by_service;
  for (std::size_t i = 0; i < packets.size() && packets[i].precedes_load(); ++i) {
    const PacketRecord& packet = packets[i];
    const std::string& service = pilot.services[packet.from];
    if (!roles[i].is_write || service.empty()) continue;
    by_service[service].push_back({.at = setup_origin + seen.application.setup_length + packet.at,
                                   .hosts = {packet.from},
                                   .promise = 1});
  }
  for (const auto& [service, all] : by_service) {
    if (all.size() < 2) continue;
    pilot.moments[{StrikePlace::setup, service, "between writes"}] = {all[(all.size() - 1) / 2]};
  }
}

// They strike the same replica as the opening. A volatile service may lose what it has
// acknowledged.
void add_moments_of_services(Pilot& pilot, const Observations& seen,
                             const std::vector<std::string>& names,
                             const Application& application) {
  for (const std::string& service : pilot.ranked_services) {
    const std::vector<std::uint32_t> hosts =
        pilot.moments.at({StrikePlace::middle, service}).front().hosts;
    pilot.moments[{StrikePlace::series, service}] = {{.hosts = hosts}};
    if (application.hosts[hosts.front()].is_volatile) continue;
    pilot.moments[{StrikePlace::quiet, service}] = {{pilot.load_length + quiet_time, hosts}};
    add_between_moments(pilot, seen, names, hosts.front());
  }
}

// A dependency is a service that another one calls. All its replicas answer with errors, but only
// the one of the opening has an outage.
void add_moments_of_dependencies(Pilot& pilot, const Observations& seen) {
  using Kind = PacketRecord::Kind;
  for (const PacketRecord& packet : seen.packets) {
    const std::string& service = pilot.services[packet.to];
    if (service.empty() || pilot.services[packet.from].empty()) continue;
    if (packet.kind == Kind::connect || packet.kind == Kind::datagram) {
      const std::vector<StrikeMoment>& middle = pilot.moments.at({StrikePlace::middle, service});
      pilot.moments.try_emplace({StrikePlace::move, service}, middle);
      if (packet.kind == Kind::connect)
        pilot.moments.try_emplace({StrikePlace::proxy, service}, middle);
    } else if (packet.can_be_refused && !packet.precedes_load() &&
               service != pilot.services[packet.from] &&
               !pilot.moments.contains({StrikePlace::errors, service})) {
      pilot.moments[{StrikePlace::errors, service}] = {{.hosts = pilot.hosts_of(service)}};
    }
  }
}

class ApplicationSubject final : public SearchSubject {
 public:
  using SearchSubject::SearchSubject;

  // A small program has few sites, but each kind needs some tests. Many commands never promise a
  // sync, so a power cut would end their search before it has tried the faults that they must
  // survive.
  RoundShape round_shape() const override {
    constexpr std::size_t strikes_per_round_min = 20;
    RoundShape shape{.order = RoundShape::Order::lanes,
                     .is_exhaustive = true,
                     .strikes_min = strikes_per_round_min};
    if (application().is_command()) {
      shape.order = RoundShape::Order::kinds;
      shape.second_faults = 0;
    }
    return shape;
  }

  bool needs_time_scale() const override { return false; }

  bool has_pilots() const override { return true; }
  bool has_aged_pilots() const override { return false; }
  std::uint64_t pilot_number(std::uint64_t round) const override { return round; }
  bool is_target(const HuntCase& /*pilot*/) const override { return true; }

  HuntCase draw_pilot(std::uint64_t number) const override {
    return {.workload = Workload::application,
            .nodes = static_cast<std::uint32_t>(application().hosts.size()),
            .seed = Random(plan().seed, first_aimed_stream + number).below(aimed_seeds),
            .time = HuntTime::virtual_time,
            .has_sockets = true,
            .stage = SearchStage::pilot,
            .hosts = application().host_names()};
  }

  // The search of a replay begins with the pilot of number 0.
  HuntCase draw_pilot_for(const Aim& /*aim*/, std::uint64_t number) const override {
    return draw_pilot(number + 1);
  }

  // A step fails without any fault, or the run had no verdict. A violated assertion or a crash is a
  // finding all the same.
  bool is_fragile(const TestOutcome& pilot) const override {
    if (pilot.has_violation()) return has_only_failed_steps(pilot.record);
    return pilot.kind == TestOutcome::Kind::undecided && !pilot.was_merely_stopped();
  }

  Pilot survey(const HuntCase& test, const Observations& seen) const override {
    std::vector<std::string> names(
        std::from_range, std::views::transform(application().hosts, &ServiceHost::service));
    Pilot pilot{.test = test,
                .services = names,
                .load_length = seen.application.load_length,
                .is_command = application().is_command()};
    if (!pilot.is_command) pilot.services[step_host].clear();
    const std::vector<std::string> with_jobs = pilot.services;
    spare_jobs(pilot);
    // One test cannot tell a storm from a link that is that busy in the pilot too.
    pilot.test.application.ends_outages_early =
        !pilot.is_command && std::ranges::none_of(seen.application.rates, [](const auto& link) {
          return link.highest >= storm_rate_min;
        });
    const auto phase_of = [&](Duration at, std::uint32_t host) {
      return at < seen.application.load_length ? std::optional(names[host]) : std::nullopt;
    };
    add_disk_moments(pilot, seen, phase_of, sync_groups_per_service_max);
    for (const std::uint32_t host : pilot.hosts_of(all_services)) {
      pilot.moments[{StrikePlace::end, names[host]}].push_back(
          {seen.application.load_length + strike_margin, {host}, {step_host}});
    }
    if (pilot.is_command) return pilot;
    add_packet_moments(pilot, seen, names);
    add_segment_moments(pilot, seen, names);
    add_request_moments(pilot, seen, names);
    add_rest_moments(pilot, seen, names);
    add_opening_moments(pilot, seen.packets);
    add_moments_of_services(pilot, seen, names, application());
    add_moments_of_dependencies(pilot, seen);
    pilot.services = with_jobs;
    if (!application().has_setup_faults) return pilot;
    add_setup_moments(pilot, seen);
    add_setup_writes(pilot, seen);
    return pilot;
  }

  std::optional<Pilot> pilot_of_opening(const Pilot* latest,
                                        std::uint64_t /*round*/) const override {
    return latest != nullptr ? std::optional(*latest) : std::nullopt;
  }

  std::unique_ptr<Recovery> recovery(const Pilot& pilot, HuntCase& /*test*/, std::uint32_t /*host*/,
                                     Random& /*random*/) const override {
    return std::make_unique<ApplicationRecovery>(pilot.load_length);
  }

  std::optional<HuntCase> blind_test(const HuntCase& pilot) const override {
    if (!application().needs_test_without_services()) return std::nullopt;
    HuntCase test = pilot;
    test.stage = SearchStage::blind;
    test.application = {.checks_without_services = true};
    return test;
  }

 private:
  const Application& application() const { return *plan().application; }

  // A job has ended before the load, so only a fault during `setup` can meet it.
  void spare_jobs(Pilot& pilot) const {
    const std::vector<ServiceHost>& hosts = application().hosts;
    if (std::all_of(hosts.begin() + 1, hosts.end(), std::mem_fn(&ServiceHost::is_job))) return;
    for (std::size_t host = 0; host < hosts.size(); ++host) {
      if (hosts[host].is_job) pilot.services[host].clear();
    }
  }
};

}  // namespace

std::unique_ptr<SearchSubject> make_application_subject(const HuntPlan& plan) {
  return std::make_unique<ApplicationSubject>(plan);
}

std::string describe_fragile(const TestOutcome& pilot) {
  return (pilot.has_violation() ? "The test must pass without faults, but it fails.\n"
                                : "The test has no verdict even without faults.\n") +
         pilot.why;
}

std::string wait_for_check(Trials& trials, const HuntCase& test, const TestOutcome& outcome) {
  std::string text;
  // Without services, nothing runs that could recover later.
  if (!outcome.has_failure_of_kind(finding_kinds::check_failed) || test.nodes == 1) return text;
  HuntCase patient = test;
  patient.application.waits_for_check = true;
  patient.is_cold = true;  // It will fail, and a failure with warm starts runs twice.
  trials.begin(HuntProgress::Phase::count);
  run_in_order(trials, {&patient, 1}, [&](const Trial& trial) {
    text = trial.outcome.text_of(finding_kinds::late_check);
    return true;
  });
  return text;
}

}  // namespace bruit::workbench
