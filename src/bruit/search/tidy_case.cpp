#include "bruit/search/tidy_case.h"

#include <algorithm>
#include <chrono>
#include <vector>

#include "bruit/workbench/faults/smaller_scenario.h"

namespace bruit::workbench {

void strike_first_messages(HuntCase& test) {
  std::vector<NthMessage> seen;  // as they were, in their order
  const auto renumber = [&](NthMessage& message) {
    if (std::find(seen.begin(), seen.end(), message) == seen.end()) seen.push_back(message);
    std::uint64_t number = 0;
    for (const NthMessage& other : seen) {
      if (other.source == message.source && other.destination == message.destination) ++number;
      if (other == message) break;
    }
    message.number = number;
  };
  for (TimedFault& timed : test.scenario.faults) {
    if (auto* lose = std::get_if<LoseMessage>(&timed.fault)) renumber(lose->message);
    if (auto* doubled = std::get_if<DoubleMessage>(&timed.fault)) renumber(doubled->message);
    if (auto* hold = std::get_if<HoldMessage>(&timed.fault)) renumber(hold->message);
    if (auto* release = std::get_if<ReleaseMessage>(&timed.fault)) renumber(release->message);
  }
}

void drop_idle_clients(HuntCase& test) {
  std::vector<std::vector<std::uint32_t>> asking(test.nodes);  // by node, as they first ask
  std::uint32_t most = 1;
  for (TimedOperation& operation : *test.scenario.operations) {
    if (operation.is_for_node) return;  // any client may be needed
    const std::uint32_t node = operation.client % test.nodes;
    auto& clients = asking[node];
    const auto place = static_cast<std::uint32_t>(
        std::find(clients.begin(), clients.end(), operation.client) - clients.begin());
    if (place == clients.size()) clients.push_back(operation.client);
    operation.client = place * test.nodes + node;
    most = std::max(most, place + 1);
  }
  const std::uint32_t unit = fewest_clients_per_node(test.workload);
  test.clients = (most + unit - 1) / unit * unit * test.nodes;
}

void keep_fewest_clients(HuntCase& test) {
  test.clients = fewest_clients_per_node(test.workload) * test.nodes;
  merge_clients(test.scenario, test.clients);
}

void begin_at_once(HuntCase& test) {
  if (test.scenario.operations->empty()) return;
  const Duration first = test.scenario.operations->front().at;
  for_each_time(test.scenario, [first](Duration& at) { at -= std::min(at, first); });
}

void end_early(HuntCase& test) {
  test.time_limit = std::min(test.time_limit, shortest_time_limit(test.scenario));
}

void shorten(HuntCase& test, Duration by) {
  const Duration wanted = std::chrono::floor<std::chrono::seconds>(test.time_limit - by);
  test.time_limit = std::min(test.time_limit, std::max(wanted, shortest_time_limit(test.scenario)));
}

void halve_longest_gap(HuntCase& test) {
  constexpr auto unit = std::chrono::milliseconds(100);
  std::vector<Duration> times{Duration::zero()};
  for_each_time(test.scenario, [&](Duration& at) { times.push_back(at); });
  std::sort(times.begin(), times.end());
  Duration longest{};
  Duration end{};
  for (std::size_t i = 1; i < times.size(); ++i) {
    if (times[i] - times[i - 1] <= longest) continue;
    longest = times[i] - times[i - 1];
    end = times[i];
  }
  const Duration saved = longest / 2 / unit * unit;
  for_each_time(test.scenario, [&](Duration& at) { at -= at >= end ? saved : Duration::zero(); });
}

void slow_down(HuntCase& test) {
  constexpr int factor = 10;
  constexpr auto short_latency = std::chrono::milliseconds(5);
  constexpr auto short_test = std::chrono::milliseconds(300);
  if (test.latency == Duration::zero() || test.latency > short_latency) return;
  if (last_time(test.scenario) > short_test) return;
  test.latency *= factor;
  test.time_limit *= factor;
  for_each_time(test.scenario, [](Duration& at) { at *= factor; });
  for (TimedFault& timed : test.scenario.faults) {
    if (auto* late = std::get_if<SetReordering>(&timed.fault)) {
      late->most *= factor;
      late->least *= factor;
    }
  }
  end_early(test);
}

void round_to_milliseconds(HuntCase& test) {
  round_times(test.scenario, std::chrono::milliseconds(1));
}

}  // namespace bruit::workbench
