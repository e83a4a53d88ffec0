#include "bruit/workbench/judge/message_growth.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/figures.h"
#include "bruit/workbench/trace/fate_log.h"

namespace bruit::workbench {
namespace {

constexpr std::uint64_t messages_per_sample = 16;
constexpr std::size_t samples_in_first_rate = 4;
constexpr std::size_t samples_in_growth_min = 64;
// Fewer messages are no reason for a test to be slow, or are explained by its operations.
constexpr std::uint64_t runaway_messages_min = 2000;
constexpr std::uint64_t runaway_messages_per_operation = 50;
// The rate of the last half of the messages, in multiples of the rate of the first ones.
constexpr double runaway_growth_min = 8;

// The time in which the last three quarters of these messages were sent.
Duration last_period(std::span<const Time> samples, Time end) {
  return end - samples[samples.size() / 4];
}

// Their total doubled in the last period, and in each of the three equal periods before it. Neither
// retransmissions that pile up nor a burst after an idle time do that.
bool grew_exponentially(std::span<const Time> samples) {
  constexpr int periods = 4;
  const Duration period = last_period(samples, samples.back());
  auto total = std::ssize(samples);
  for (int back = 1; back <= periods; ++back) {
    const Time then = samples.back() - back * period;
    const auto before = std::ranges::lower_bound(samples, then) - samples.begin();
    if (before == 0 || 2 * before > total) return false;
    total = before;
  }
  return true;
}

// The growth need not last until the end, because it stops once the nodes are fully busy. But the
// rate must not have fallen to less than half of what it reached.
bool multiplied_for_good(std::span<const Time> samples, Time end) {
  const auto rate = [](std::span<const Time> some, Time until) {
    return static_cast<double>(some.size()) /
           seconds_of(std::max(last_period(some, until), Duration(1)));
  };
  for (std::size_t count = samples_in_growth_min; count <= samples.size(); count *= 2) {
    const std::span<const Time> first = samples.first(count);
    if (grew_exponentially(first) && 2 * rate(samples, end) >= rate(first, first.back())) {
      return true;
    }
  }
  return false;
}

}  // namespace

void MessageGrowth::on_sent(const Packet& packet) {
  if (!packet.source.is_node()) return;
  std::string type = excerpt(type_of(packet.payload));
  if (by_type_.size() >= FateLog::types_most && !by_type_.contains(type)) {
    type = FateLog::other_types;
  }
  Series& series = by_type_[type];
  if (series.count++ % messages_per_sample == 0) series.samples.push_back(packet.sent_at);
}

MessageGrowth::TypeCount MessageGrowth::most_frequent() const {
  TypeCount most;
  for (const auto& [type, series] : by_type_) {
    if (series.count > most.count) most = {type, series.count};
  }
  return most;
}

std::optional<Verdict::Finding> MessageGrowth::finding(const Engine& engine,
                                                       bool is_explained) const {
  const std::optional<EarlyEnd>& end = engine.early_end();
  if ((end && end->kind == EarlyEnd::Kind::failure) || by_type_.empty()) return std::nullopt;
  const std::string type = most_frequent().type;
  const Series& series = by_type_.at(type);
  const std::uint64_t operations = engine.progress(engine.now()).operations;
  if (series.count < std::max(runaway_messages_min, runaway_messages_per_operation * operations)) {
    return std::nullopt;
  }
  const std::vector<Time>& samples = series.samples;
  if (!end && !multiplied_for_good(samples, engine.now())) return std::nullopt;
  const auto rate = [&](std::size_t from, std::size_t to) {
    const Duration time = std::max(samples[to] - samples[from], Duration(1));
    return static_cast<double>((to - from) * messages_per_sample) / seconds_of(time);
  };
  const double first_rate = rate(0, samples_in_first_rate);
  const double last_rate = rate(samples.size() / 2, samples.size() - 1);
  const bool is_growing = !end || last_rate >= runaway_growth_min * first_rate;
  std::string text = fmt::format("The nodes sent {} messages of the type `{}` in {:.3f} s",
                                 series.count, type, seconds_of(engine.now() - samples.front()));
  if (is_growing) {
    text += fmt::format(", and their rate grew from {:.0f} to {:.0f} per second", first_rate,
                        last_rate);
  }
  text += '.';
  if (!is_explained) {
    text += is_growing
                ? " Check for a timer that is started again without being cancelled, and for "
                  "a message that causes several others."
                : " Check whether the nodes pass it on or retransmit it without a delay.";
  }
  return Verdict::Finding{
      .kind = std::string(is_growing ? finding_kinds::runaway : finding_kinds::many_messages),
      .severity = end ? Severity::doubt : Severity::note,
      .text = {std::move(text)}};
}

}  // namespace bruit::workbench
