// RoundTrip: the RTT estimator for one peer, fed by echoed timestamps.
#pragma once

#include <algorithm>
#include <optional>
#include <utility>

#include "bruit/core/time.h"
#include "bruit/core/timing.h"

namespace bruit::core {

// To one peer. Smoothed as TCP does it (RFC 6298, section 2: mean and mean deviation), with a
// larger gain (1/4 for 1/8), since a round gives few samples. A single outlier changes nothing: a
// host that stalled for a moment must not change anybody's plans, and a latency that has really
// risen will say so again.
class RoundTrip {
 public:
  // `assumed` is the estimate until the first sample.
  explicit RoundTrip(Duration assumed = {}) : smoothed_(assumed) {}

  // A message left at `sent`, and its echo came at `arrived`; the peer held it for `held`. Both on
  // this node's clock.
  void add(Time sent, Time arrived, Duration held) {
    const Duration sample = std::max(arrived - sent - held, Duration::zero());
    if (samples_ < first_samples) {
      // Under way at the same time: one trouble delayed them both.
      if (sent < counted_at_) return;
      begin(std::min(sample, timing::rtt_first_sample_max));
      counted_at_ = arrived;
      return;
    }
    // Messages that left together and were held up give equal samples, but show no steady latency.
    const bool is_held_up_too =
        doubted_ && sample > smoothed_ && arrived - doubted_->arrived < timing::rtt_outlier_slack;
    if (!is_held_up_too && is_steady(sample)) return;
    spread_ += (std::min(distance(sample, smoothed_), 2 * smoothed_) - spread_) / 4;
    if (distance(sample, smoothed_) <= 4 * deviation_ + timing::rtt_outlier_slack) {
      note_normal();
      deviation_ += (distance(sample, smoothed_) - deviation_) / 4;
      smoothed_ += (sample - smoothed_) / 4;
      return;
    }
    // Likewise.
    if (doubted_ && sent < doubted_->arrived) return;
    if (!doubted_ || (sample > smoothed_) != (doubted_->sample > smoothed_)) {
      doubted_ = Doubted{sample, sent, arrived};
      return;
    }
    // One after the other: the latency has changed.
    deviation_ = spread_ = distance(sample, doubted_->sample) / 2;
    smoothed_ = sample > smoothed_ ? std::min(sample, doubted_->sample)
                                   : std::max(sample, doubted_->sample);
    doubted_.reset();
  }

  bool known() const { return samples_ > 0; }
  // By more than what may have been a single message that was held up.
  bool confirmed() const { return samples_ == first_samples; }
  Duration smoothed() const { return smoothed_; }
  Duration one_way() const { return smoothed() / 2; }
  Duration deviation() const { return deviation_; }
  // The same of all samples: outliers change no plan, but one that happens has to be waited for.
  Duration spread() const { return std::max(spread_, deviation_); }
  // By how much single messages are late, if that happens again and again; else zero. No plan waits
  // for them, but of many that leave together one is mostly such a straggler.
  Duration straggle() const {
    return since_outlier_ < outliers_recur_within ? straggle_ : Duration();
  }
  // One way, what about one message in a hundred exceeds if latencies are uniform: of their sum the
  // mean deviation is a third of the mean, and three of them reach its end.
  Duration one_way_late() const { return (smoothed() + 3 * deviation_) / 2; }
  // How long a reply may take: TCP's retransmission timeout (RFC 6298), with a limit on the
  // variance term so that one jump of the latency does not delay failure detection for long.
  Duration timeout() const {
    if (!known()) return smoothed_ + timing::timeout_slack_unmeasured;
    const Duration variance = std::min({4 * spread(), 2 * smoothed_, timing::timeout_variance_max});
    return smoothed_ + variance + timing::timeout_slack;
  }

 private:
  static constexpr int first_samples = 3;
  // Samples. Guess: if one message in ten is late, there is mostly another outlier by then.
  static constexpr int outliers_recur_within = 16;

  struct Doubted {
    Duration sample;
    Time sent;
    Time arrived;
  };

  // Processes and threads that have just started are slow: the lowest of the first samples counts,
  // and how far the next one is from it.
  void begin(Duration sample) {
    if (samples_ == 0 || sample < smoothed_) {
      if (samples_ > 0) second_ = smoothed_;
      smoothed_ = sample;
    } else if (samples_ == 1 || sample < second_) {
      second_ = sample;
    }
    if (++samples_ == first_samples) deviation_ = (second_ - smoothed_) / 2;
  }

  // What was doubted was an outlier.
  void note_normal() {
    if (doubted_ && doubted_->sample > smoothed_) {
      // Not if one trouble delayed both.
      const bool recurs = std::exchange(since_outlier_, 0) < outliers_recur_within &&
                          doubted_->sent > outlier_arrived_;
      outlier_arrived_ = doubted_->arrived;
      straggle_ = recurs ? doubted_->sample - smoothed_ : Duration();
    } else if (since_outlier_ < outliers_recur_within) {
      ++since_outlier_;
    }
    doubted_.reset();
  }

  // The last three samples are alike, whatever was before: that is the latency now.
  bool is_steady(Duration sample) {
    const auto [least, most] = std::minmax({before_last_, last_, sample});
    const Duration middle = before_last_ + last_ + sample - least - most;
    before_last_ = last_;
    last_ = sample;
    if (most - least > timing::rtt_outlier_slack) return false;
    if (distance(middle, smoothed_) <= timing::rtt_outlier_slack) return false;
    smoothed_ = middle;
    deviation_ = spread_ = (most - least) / 2;
    doubted_.reset();
    return true;
  }

  static Duration distance(Duration a, Duration b) { return a < b ? b - a : a - b; }

  int samples_ = 0;                // up to first_samples
  Time counted_at_ = Time::min();  // the last of these
  Duration smoothed_;
  Duration last_{};
  Duration before_last_{};
  Duration second_{};  // lowest of the first samples
  Duration deviation_{};
  Duration spread_{};
  std::optional<Doubted> doubted_;
  int since_outlier_ = outliers_recur_within;  // normal samples
  Time outlier_arrived_{};
  Duration straggle_{};
};

}  // namespace bruit::core
