#include "bruit/simulator/sweep/lower_bound.h"

#include <cmath>

#include "bruit/basics/figures.h"

namespace bruit::workbench {
namespace {

constexpr double broadcasts_per_operation = 0.5;

// Messages a second if what comes within some time goes together. `apart`: of two such groups, but
// for that time.
double gathered(double nodes, double rate, double apart) {
  // 2 - exp(-rate_of_one * tau) messages to and from each other node, once in apart + tau: most
  // where the derivative is zero.
  const double rate_of_one = rate / nodes;
  const auto rises = [&](double tau) {
    return (rate_of_one * (apart + tau) + 1) * std::exp(-rate_of_one * tau) > 2;
  };
  double best = 0;
  double step = apart + 3 / rate_of_one;
  for (int digit = 0; digit < 50; ++digit, step /= 2) {
    if (rises(best + step)) best += step;
  }
  return (nodes - 1) * (2 - std::exp(-rate_of_one * best)) / (apart + best);
}

}  // namespace

std::optional<double> lower_bound(const BroadcastLoad& load, core::Duration within) {
  if (within < load.latency) return std::nullopt;
  const double nodes = load.nodes;
  const double rate = load.operations_per_second * broadcasts_per_operation;
  const double wait = seconds_of(within - load.latency);
  const double messages_per_second = within < 2 * load.latency
                                         ? nodes * (nodes - 1) / (wait + nodes / rate)
                                         : gathered(nodes, rate, wait + 1 / rate);
  return messages_per_second / load.operations_per_second;
}

}  // namespace bruit::workbench
