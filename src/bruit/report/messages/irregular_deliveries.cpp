#include "bruit/report/messages/irregular_deliveries.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <utility>
#include <variant>

#include "bruit/basics/sort_by.h"
#include "bruit/report/fault_bands.h"

namespace bruit::workbench::report {
namespace {

// A test in real time has delays of this size without any fault.
constexpr Duration latency_noise = std::chrono::milliseconds(5);
// Fewer random latencies than these say less about their link than the run's --latency does.
constexpr std::size_t random_samples_min = 8;

struct Period {
  Duration from{};
  Duration to{};
};

// The first of ascending, disjoint periods that ends at or after `time`.
const Period* period_from(const std::vector<Period>& periods, Duration time) {
  const auto found = std::ranges::lower_bound(periods, time, {}, &Period::to);
  return found == periods.end() ? nullptr : &*found;
}

bool may_delay(const FaultBand& band) {
  return band.group != FaultGroup::node && band.kind != "cut" && band.kind != "partition" &&
         band.kind != "loss" && band.kind != "duplicate";
}

// The periods in which a fault may have delayed a message. Each lasts until the messages that were
// sent under the fault have arrived, because others may queue behind them.
std::vector<Period> delaying_periods(const RunRecord& record, const std::vector<FaultBand>& bands) {
  std::vector<Period> periods;
  std::size_t next = 0;
  for (const FaultBand& band : bands) {
    if (!may_delay(band)) continue;
    const Duration end = band.to.value_or(Duration::max());
    if (periods.empty() || periods.back().to < band.from) periods.push_back({band.from, end});
    Period& period = periods.back();
    period.to = std::max(period.to, end);
    for (; next < record.messages.size() && record.messages[next].sent <= end; ++next) {
      const Message& message = record.messages[next];
      if (message.sent >= period.from) period.to = std::max(period.to, message.ended);
    }
  }
  return periods;
}

// By node: the pauses after which it resumed. A node that is killed never reads its backlog.
std::vector<std::vector<Period>> pauses_by_node(const RunRecord& record) {
  std::vector<std::vector<Period>> pauses(record.nodes.size());
  std::map<std::uint32_t, Duration> paused_since;
  const std::vector<std::optional<Fault>> faults = faults_of_nodes(record);
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const std::optional<Fault>& fault = faults[i];
    if (!fault) continue;
    const Duration at = record.faults[i].at;
    if (const auto* pause = std::get_if<Pause>(&*fault)) paused_since.emplace(pause->node, at);
    if (const auto* kill = std::get_if<Kill>(&*fault)) paused_since.erase(kill->node);
    if (const auto* resume = std::get_if<Resume>(&*fault)) {
      const auto since = paused_since.extract(resume->node);
      if (since) pauses[resume->node].push_back({since.mapped(), at});
    }
  }
  for (const auto& [node, since] : paused_since) {
    if (record.faults_over >= since) pauses[node].push_back({since, *record.faults_over});
  }
  return pauses;
}

Duration configured_latency(const RunRecord& record) {
  return std::max(usual_latency(record).mean, Duration::zero());
}

// The longest latency on each link that is not late.
class LatencyLimits {
 public:
  explicit LatencyLimits(const RunRecord& record)
      : configured_(configured_latency(record)), distribution_(usual_latency(record).distribution) {
    const std::vector<Period> delaying = delaying_periods(record, fault_bands(record));
    std::map<Route, std::vector<Duration>> samples;
    for (const Message& message : record.messages) {
      const Period* const period = period_from(delaying, message.sent);
      const bool is_undisturbed = period == nullptr || message.ended < period->from;
      if (message.fate != Message::Fate::received || !is_undisturbed) continue;
      samples[{message.from, message.to}].push_back(message.ended - message.sent);
    }
    const bool is_random = distribution_ != LatencyDistribution::constant;
    for (auto& [route, latencies] : samples) {
      if (is_random && latencies.size() < random_samples_min) continue;
      const auto median = latencies.begin() + (std::ssize(latencies) - 1) / 2;
      std::ranges::nth_element(latencies, median);
      usual_[route] = std::max(configured_, *median);
    }
  }

  bool is_late(const Message& message, Duration delivered) const {
    const auto found = usual_.find({message.from, message.to});
    const Duration usual = found == usual_.end() ? configured_ : found->second;
    return delivered - message.sent - latency_noise > usual * factor();
  }

 private:
  using Route = std::pair<std::uint32_t, std::uint32_t>;

  // No uniform latency exceeds twice its mean, and 2 % of exponential ones exceed four times it.
  double factor() const {
    if (distribution_ == LatencyDistribution::constant) return 1.5;
    return distribution_ == LatencyDistribution::uniform ? 2 : 4;
  }

  Duration configured_;
  LatencyDistribution distribution_;
  std::map<Route, Duration> usual_;
};

// Moves a delivery that meets a paused node to the end of the pause.
void wait_for_resumption(const RunRecord& record, const std::vector<std::vector<Period>>& pauses,
                         IrregularDelivery& delivery) {
  const std::uint32_t receiver = record.messages[delivery.message].to;
  if (receiver >= pauses.size()) return;
  const Period* const pause = period_from(pauses[receiver], delivery.at + Duration(1));
  if (pause == nullptr || delivery.at < pause->from) return;
  delivery.at = pause->to;
  delivery.met_pause = true;
}

}  // namespace

void find_late_deliveries(RunRecord& record) {
  if (record.messages.empty()) return;
  std::vector<IrregularDelivery> known = std::exchange(record.irregular_deliveries, {});
  sort_by(known, &IrregularDelivery::message);
  const LatencyLimits limits(record);
  const auto pauses = pauses_by_node(record);
  auto next = known.begin();
  for (std::uint32_t i = 0; i < record.messages.size(); ++i) {
    const Message& message = record.messages[i];
    if (message.fate != Message::Fate::received) continue;
    IrregularDelivery first{
        .message = i, .at = message.ended, .last_sent = i + message.sent_meanwhile};
    if (next != known.end() && next->message == i && !next->is_copy) first = *next++;
    wait_for_resumption(record, pauses, first);
    first.is_late = limits.is_late(message, first.at);
    if (first.is_late || first.is_overtaken()) record.irregular_deliveries.push_back(first);
    for (; next != known.end() && next->message == i; ++next) {
      wait_for_resumption(record, pauses, *next);
      record.irregular_deliveries.push_back(*next);
    }
  }
}

std::span<const IrregularDelivery> irregular_deliveries_of(const RunRecord& record,
                                                           std::size_t message) {
  const std::span<const IrregularDelivery> all = record.irregular_deliveries;
  const auto begin = std::ranges::lower_bound(all, message, {}, &IrregularDelivery::message);
  return {begin, std::ranges::upper_bound(all, message, {}, &IrregularDelivery::message)};
}

bool has_other_latency(const RunRecord& record, const Message& message) {
  const Duration expected = message.between_nodes() ? configured_latency(record) : Duration::zero();
  return std::chrono::abs(message.ended - message.sent - expected) > latency_noise;
}

std::string listed_time(Duration time) {
  return fmt::format("{} ms", std::chrono::floor<std::chrono::milliseconds>(time).count());
}

std::string mark_of(const IrregularDelivery& delivery) {
  if (delivery.is_copy) return "DUPLICATED";
  if (!delivery.is_late) return "OUT OF ORDER";
  return delivery.is_overtaken() ? "LATE, OUT OF ORDER" : "LATE";
}

std::string describe_arrivals(const RunRecord& record, std::size_t message) {
  const auto deliveries = irregular_deliveries_of(record, message);
  if (deliveries.empty()) return {};
  const IrregularDelivery& first = deliveries.front();
  const IrregularDelivery& last = deliveries.back();
  if (!last.is_copy) return fmt::format("{}: arrives at {}", mark_of(first), listed_time(first.at));
  return fmt::format("{}{}: arrives at {} and again at {}",
                     first.is_copy ? "" : mark_of(first) + ", ", mark_of(last),
                     listed_time(first.is_copy ? record.messages[message].ended : first.at),
                     listed_time(last.at));
}

std::string describe_delivery(const RunRecord& record, const IrregularDelivery& delivery) {
  const Message& message = record.messages[delivery.message];
  std::string text = fmt::format("{}: sent at {}", mark_of(delivery), listed_time(message.sent));
  if (delivery.is_copy) text += ", first arrived at " + listed_time(message.ended);
  if (delivery.is_overtaken()) {
    const Message& newer = record.messages[delivery.overtaken_by];
    text += fmt::format(", overtaken by the {} of {}", record.types[newer.type].name,
                        listed_time(newer.sent));
  }
  if (delivery.met_pause) text += ", waited for the end of the pause";
  return text;
}

}  // namespace bruit::workbench::report
