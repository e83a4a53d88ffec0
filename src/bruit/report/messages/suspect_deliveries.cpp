#include "bruit/report/messages/suspect_deliveries.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>

#include "bruit/report/echoes.h"
#include "bruit/report/failure.h"
#include "bruit/report/messages/carriers.h"

namespace bruit::workbench::report {
namespace {

// The log lines that are not echoes.
class Remarks {
 public:
  explicit Remarks(const RunRecord& record) : record_(record) {
    const std::vector<bool> is_echo = find_echoes(record);
    for (std::size_t i = 0; i < record.log.size(); ++i) {
      if (!is_echo[i]) remarks_.emplace_back(record.log[i].node, record.log[i].at);
    }
    std::ranges::sort(remarks_);
  }

  bool follow(const IrregularDelivery& delivery) const {
    const std::uint32_t receiver = record_.messages[delivery.message].to;
    if (receiver == a_client) return false;
    const std::string_view node = record_.nodes[receiver];
    const auto next = std::ranges::lower_bound(remarks_, std::pair(node, delivery.at));
    return next != remarks_.end() && next->first == node &&
           next->second - delivery.at <= reaction_time;
  }

 private:
  const RunRecord& record_;
  std::vector<std::pair<std::string_view, Duration>> remarks_;  // the node and the time, ascending
};

// Ascending, and never empty. A run without a failure has only its end.
std::vector<Duration> named_times(const RunRecord& record, const std::optional<Failure>& failure) {
  if (!failure) return {record.messages.back().sent};
  std::vector<Duration> times{failure->to};
  for (const NamedOperation& operation : failure->operations) times.push_back(operation.end());
  std::ranges::sort(times);
  return times;
}

Duration distance_to_nearest(const std::vector<Duration>& times, Duration at) {
  const auto after = std::ranges::lower_bound(times, at);
  if (after == times.begin()) return *after - at;
  return after == times.end() ? at - times.back() : std::min(*after - at, at - *(after - 1));
}

}  // namespace

std::vector<std::size_t> suspect_deliveries(const RunRecord& record, std::size_t count) {
  if (record.irregular_deliveries.empty()) return {};
  const std::optional<Failure> failure = find_failure(record);
  const std::vector<Duration> times = named_times(record, failure);
  const Remarks remarks(record);
  const auto carriers =
      failure ? carriers_of_operations(record, *failure) : std::set<std::size_t>();
  std::vector<std::tuple<bool, bool, bool, Duration, std::size_t>> ranking;
  for (std::size_t i = 0; i < record.irregular_deliveries.size(); ++i) {
    const IrregularDelivery& delivery = record.irregular_deliveries[i];
    if (record.messages[delivery.message].is_heartbeat) continue;
    const bool carries = carriers.contains(delivery.message);
    if (failure && delivery.at > (carries ? failure->end() : failure->to)) continue;
    ranking.emplace_back(!carries, !remarks.follow(delivery), !delivery.is_overtaken(),
                         distance_to_nearest(times, delivery.at), i);
  }
  std::ranges::sort(ranking);
  std::vector<std::size_t> chosen(std::min(count, ranking.size()));
  for (std::size_t i = 0; i < chosen.size(); ++i) chosen[i] = std::get<std::size_t>(ranking[i]);
  std::ranges::sort(chosen);
  return chosen;
}

}  // namespace bruit::workbench::report
