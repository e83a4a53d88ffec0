#include "bruit/workbench/nodes/applications/start_order.h"

#include <fmt/format.h>

#include <algorithm>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/plain_text.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/nodes/applications/command_output.h"
#include "bruit/workbench/record/log_quote.h"

namespace bruit::workbench {

StartOrder::StartOrder(const Application& application)
    : application_(application), hosts_(application.hosts.size()) {
  for (std::uint32_t host = 0; host < hosts_.size(); ++host) {
    const ServiceHost& each = application.hosts[host];
    if (!each.is_job && each.health_check.empty() && each.dependencies.empty()) {
      hosts_[host].started_at = hosts_[host].ready_at = {};
    }
  }
  update_starts();
}

void StartOrder::update_starts() {
  for (std::uint32_t host = 0; host < hosts_.size(); ++host) {
    const ServiceHost& own = application_.hosts[host];
    core::Time start{};
    for (std::uint32_t other = step_host + 1; other < hosts_.size(); ++other) {
      const std::string& service = application_.hosts[other].service;
      if (host != step_host && !std::ranges::contains(own.dependencies, service)) continue;
      const core::Time since = std::ranges::contains(own.started_dependencies, service)
                                   ? hosts_[other].started_at
                                   : hosts_[other].ready_at;
      start = std::max(start, since == core::Time::max() ? since : since + usual_start_time);
    }
    hosts_[host].earliest_start = start;
  }
}

bool StartOrder::is_start_awaited(std::uint32_t host) const {
  return std::ranges::any_of(application_.hosts, [&](const ServiceHost& other) {
    return std::ranges::contains(other.started_dependencies, application_.hosts[host].service);
  });
}

std::vector<std::uint32_t> StartOrder::obstacles() const {
  std::vector<std::uint32_t> found;
  for (std::uint32_t host = 0; host < hosts_.size(); ++host) {
    if (!is_ready(host) && earliest_start(host) != core::Time::max()) found.push_back(host);
  }
  return found;
}

void StartOrder::on_start(std::uint32_t host, core::Time now) {
  const ServiceHost& service = application_.hosts[host];
  if (hosts_[host].started_at == core::Time::max()) {
    hosts_[host].started_at = now;
    update_starts();
  }
  if (is_ready(host) || service.is_job) return;
  if (service.health_check.empty()) return set_ready(host, now);
  hosts_[host].health_due = now + usual_start_time;
}

void StartOrder::on_end(std::uint32_t host) {
  hosts_[host].health_due = core::Time::max();
  hosts_[host].is_checking = false;
}

void StartOrder::set_ready(std::uint32_t host, core::Time now) {
  hosts_[host].ready_at = now;
  update_starts();
}

void StartOrder::on_check_start(std::uint32_t host, core::Time now) {
  hosts_[host].health_due = now + health_check_timeout;
  hosts_[host].is_checking = true;
  hosts_[host].check_output.clear();
}

void StartOrder::on_check_output(std::uint32_t host, std::string_view bytes) {
  constexpr std::size_t kept_bytes_max = 4096;
  std::string& output = hosts_[host].check_output.append(bytes);
  if (output.size() <= kept_bytes_max) return;
  output.erase(0, application_.secrets.safe_cut_of(output, output.size() - kept_bytes_max));
}

void StartOrder::on_check_end(std::uint32_t host, const std::optional<std::string>& failure,
                              core::Time now) {
  on_end(host);
  if (!failure) return set_ready(host, now);
  CommandOutput output;
  const std::string written = application_.secrets.hide(hosts_[host].check_output);
  for (std::string_view rest = written; !rest.empty();) output.add_line(take_line(rest));
  hosts_[host].last_failure = fmt::format("{}. {}", *failure, describe_output(output.quote()));
  hosts_[host].health_due = now + health_check_interval;
}

std::string StartOrder::describe_health(std::uint32_t host) const {
  const std::string& failure = hosts_[host].last_failure;
  return fmt::format(
      "Its health check `{}` {}",
      fit_to_show(application_.secrets.hide(trim(application_.hosts[host].health_check))),
      failure.empty() ? "has not ended." : failure);
}

}  // namespace bruit::workbench
