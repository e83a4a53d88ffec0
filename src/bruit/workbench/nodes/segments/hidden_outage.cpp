#include "bruit/workbench/nodes/segments/hidden_outage.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <ranges>

namespace bruit::workbench {

HiddenOutage::HiddenOutage(const HideOutage& fault, ServerErrors usual, Duration recovery_time,
                           Secrets secrets, Time now)
    : fault_(fault),
      usual_(std::move(usual)),
      recovery_time_(recovery_time),
      load_began_(now),
      relay_(std::move(secrets)) {}

void HiddenOutage::on_request(std::size_t number, std::uint64_t connection) {
  if (number == fault_.request) relay_.keep_reply(connection);
}

void HiddenOutage::begin(sandbox::Segments& network, Time now) {
  stage_ = Stage::resting;
  record_.began = now;
  due_ = now + fault_.rest;
  listening_ports_ = network.listening_ports();
  listening_ports_[step_host] = 0;
  relay_.hide(RequestRelay::Errors::of_outage, usual_);
  relay_.detach_clients(network);
  attached_ = relay_.attached();
  record_.was_noticed = std::ranges::contains(std::views::values(attached_), fault_.host);
}

// It counts the ports, because a service may choose other ones at each start. It includes all
// hosts, because a service may exit when it loses its database.
bool HiddenOutage::awaits_listeners(const sandbox::Segments& network, Time now) const {
  return now < record_.restarted.value() + recovery_time_ &&
         !std::ranges::equal(network.listening_ports(), listening_ports_, std::greater_equal());
}

void HiddenOutage::advance(sandbox::Segments& network, Time now) {
  constexpr std::chrono::seconds step(1);
  constexpr std::chrono::milliseconds strike_gap(1);  // The restart has an event of its own.
  const bool crashes = fault_.crash != HideOutage::Crash::none;
  if (stage_ == Stage::resting) {
    stage_ = Stage::down;
    record_.crashed = now;
    // The tests of a search share a warm start only if they restart at the same time.
    due_ = load_began_ + std::chrono::ceil<std::chrono::seconds>(now + step - load_began_);
    if (crashes) action_ = Action::crash;
  } else if (stage_ == Stage::down) {
    stage_ = Stage::starting;
    record_.restarted = now;
    due_ = now + strike_gap;
    if (crashes) action_ = Action::restart;
  } else if (awaits_listeners(network, now)) {
    due_ = now + step;
  } else if (stage_ == Stage::starting) {
    stage_ = Stage::waiting;
    due_ = now + fault_.wait;
  } else {
    stage_ = Stage::over;
    record_.ended = now;
    record_.was_noticed = record_.was_noticed || relay_.attached() != attached_;
    relay_.pass_on_reply(network);
    if (fault_.request == 0) action_ = Action::begin_load;
  }
}

// A long poll never gets its reply while the clock of its load stands still.
Time HiddenOutage::hold_for_relay(Time now) {
  if (holds_load_ && acted_ >= record_.ended) held_ += now - acted_;
  holds_load_ = held_ < race_length_max && relay_.holds_client(now);
  return holds_load_ ? now + (race_length_max - held_) : Time::max();
}

Time HiddenOutage::act(sandbox::Segments& network, Time now) {
  if (stage_ == Stage::armed && fault_.request > 0 && !relay_.has_whole_reply()) return Time::max();
  if (stage_ == Stage::armed) begin(network, now);
  if (stage_ != Stage::over) {
    record_.was_noticed = record_.was_noticed || relay_.has_open_request();
    while (stage_ != Stage::over && now >= due_ && action_ == Action::none) advance(network, now);
  }
  const Time due = relay_.act(network, now);
  holds_load_ = holds_load_ || stage_ != Stage::over;
  const Time limit = stage_ == Stage::over ? hold_for_relay(now) : std::max(due_, now);
  acted_ = now;
  return std::min(due, limit);
}

std::optional<HiddenOutageRecord> HiddenOutage::record() const {
  if (stage_ == Stage::armed) return std::nullopt;
  HiddenOutageRecord record = record_;
  record.resent_write = relay_.resent_write();
  record.unshielded_hosts = relay_.unfollowed_hosts();
  return record;
}

}  // namespace bruit::workbench
