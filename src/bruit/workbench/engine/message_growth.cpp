#include "bruit/workbench/engine/message_growth.h"

#include <fmt/format.h>

#include <algorithm>

#include "bruit/workbench/basics/excerpt.h"
#include "bruit/workbench/basics/figures.h"
#include "bruit/workbench/trace/fate_log.h"

namespace bruit::workbench {
namespace {

constexpr std::uint64_t messages_per_sample = 64;
// Fewer messages are no reason for a test to be slow, or are explained by its operations.
constexpr std::uint64_t runaway_messages_min = 2000;
constexpr std::uint64_t runaway_messages_per_operation = 50;
// The rate of the last half of the messages, in multiples of the rate of the first ones.
constexpr double runaway_growth_min = 8;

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

std::optional<Verdict::Finding> MessageGrowth::explain_stop(const Engine& engine) const {
  const std::optional<EarlyEnd>& end = engine.early_end();
  if (!end || end->kind == EarlyEnd::Kind::failure || by_type_.empty()) return std::nullopt;
  const auto& [type, series] =
      *std::ranges::max_element(by_type_, {}, [](const auto& entry) { return entry.second.count; });
  const std::uint64_t operations = engine.progress(engine.now()).operations;
  if (series.count < std::max(runaway_messages_min, runaway_messages_per_operation * operations)) {
    return std::nullopt;
  }
  const std::vector<Time>& samples = series.samples;
  const auto rate = [&](std::size_t from, std::size_t to) {
    const Duration time = std::max(samples[to] - samples[from], Duration(1));
    return static_cast<double>((to - from) * messages_per_sample) / seconds_of(time);
  };
  const double first_rate = rate(0, 1);
  const double last_rate = rate(samples.size() / 2, samples.size() - 1);
  const bool is_growing = last_rate >= runaway_growth_min * first_rate;
  std::string text = fmt::format("The nodes sent {} messages of the type `{}` in {:.3f} s",
                                 series.count, type, seconds_of(engine.now() - samples.front()));
  text += is_growing ? fmt::format(
                           ", and their rate grew from {:.0f} to {:.0f} per second. Check for a "
                           "timer that is started again without being cancelled, and for a "
                           "message that causes several others.",
                           first_rate, last_rate)
                     : ". Check whether the nodes pass it on or retransmit it without a delay.";
  return Verdict::Finding{
      .kind = std::string(is_growing ? finding_kinds::runaway : finding_kinds::many_messages),
      .severity = Severity::doubt,
      .text = {std::move(text)}};
}

}  // namespace bruit::workbench
