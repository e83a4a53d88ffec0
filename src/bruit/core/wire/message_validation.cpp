// Checks the messages of `rounds` that come from outside, for the codecs and for the strategy.
#include "bruit/core/strategies/rounds/messages.h"
#include "bruit/core/strategy_options.h"

namespace bruit::core::rounds {
namespace {

// The limits keep sums of a few such numbers from overflowing.
constexpr std::uint64_t count_max = std::uint64_t{1} << 61;
constexpr Duration age_max = Duration::max() / 8;
constexpr Duration time_max = Duration::max() / 2;

// Records the first thing that is wrong.
class Validator {
 public:
  Validator(const Header& header, NodeId sender, const Members& members) : members_(members) {
    require(members.admits(sender) && sender != members.self(), "sender", "another member");
    check(header.hub, "hub");
    check(header.sent_at, "sent_at");
    check(header.echo, "echo");
    check(header.echo_held, "echo_held");
  }

  std::optional<std::string> result() const { return error_; }

  void require(bool holds, std::string_view field, std::string_view expected) {
    if (holds || error_) return;
    error_.emplace("\"").append(field).append("\" must be ").append(expected);
  }
  void check(NodeId node, std::string_view field) {
    require(members_.admits(node), field, "a member");
  }
  void check(Duration duration, std::string_view field, Duration max = age_max) {
    require(duration >= Duration::zero() && duration <= max, field, "a duration within its limits");
  }
  void check(std::optional<Time> time, std::string_view field) {
    const Duration since = time.value_or(Time()).time_since_epoch();
    require(since > -time_max && since < time_max, field, "within 146 years, in nanoseconds");
  }
  void check(const Origin& origin, std::uint64_t count, std::string_view field) {
    require(members_.admits(origin.node), field, "of members");
    require(origin.incarnation != unknown_incarnation, field, "of incarnations above 0");
    require(count < count_max, field, "numbered below 2^61");
  }
  void check(const std::vector<AgedEntry>& entries) {
    // The kernel clamps ages, so that no wrong clock causes a refusal.
    const Origin* checked = nullptr;
    for (const AgedEntry& aged : entries) {
      const Entry& entry = aged.entry;
      if (checked != nullptr && entry.origin == *checked && entry.sequence < count_max) continue;
      check(entry.origin, entry.sequence, "entries");
      checked = &entry.origin;
    }
  }
  void check(const Entries& entries) {
    if (entries) check(*entries);
  }

 private:
  const Members& members_;
  std::optional<std::string> error_;
};

}  // namespace

std::optional<std::string> validate(const Gather& gather, NodeId sender, const Members& members) {
  Validator validator(gather.header, sender, members);
  validator.check(gather.entries);
  return validator.result();
}

std::optional<std::string> validate(const Scatter& scatter, NodeId sender, const Members& members) {
  Validator validator(scatter.header, sender, members);
  validator.check(scatter.entries);
  validator.check(scatter.schedule.collect_in, "collect_in", 2 * longest_option);
  validator.check(scatter.schedule.period, "period", longest_option);
  validator.check(scatter.schedule.turnaround, "turnaround", longest_option);
  if (scatter.suspected) {
    for (const NodeId node : *scatter.suspected) validator.check(node, "suspected");
  }
  return validator.result();
}

std::optional<std::string> validate(const Push& push, NodeId sender, const Members& members) {
  Validator validator(push.header, sender, members);
  validator.check(push.entries);
  return validator.result();
}

std::optional<std::string> validate(const Exchange& exchange, NodeId sender,
                                    const Members& members) {
  Validator validator(exchange.header, sender, members);
  const anti_entropy::Exchange& body = exchange.body;
  validator.check(body.requested_at, "requested_at");
  validator.check(body.reply_to, "reply_to");
  validator.check(body.entries);
  validator.require(body.versions != nullptr, "versions", "present");
  if (!body.versions) return validator.result();
  const Origin* previous = nullptr;
  for (const auto& [origin, count, unsynced, checksum, held] : *body.versions) {
    validator.check(origin, count, "versions");
    validator.require(unsynced <= count, "unsynced", "at most the count");
    validator.require(held <= count, "held", "at most the count");
    validator.require(previous == nullptr || *previous < origin, "versions", "ordered by origin");
    previous = &origin;
  }
  for (const anti_entropy::Skip& skip : body.skips) validator.check(skip.origin, skip.end, "skips");
  for (const anti_entropy::Range& range : body.ranges) {
    validator.check(range.first.node, "ranges");
    validator.check(range.end.node, "ranges");
  }
  validator.require(body.is_partial || body.ranges.empty(), "ranges", "of a partial message");
  return validator.result();
}

}  // namespace bruit::core::rounds
