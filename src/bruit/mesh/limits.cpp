#include "bruit/mesh/limits.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <string>
#include <string_view>

#include "bruit/core/retention.h"
#include "bruit/mesh/address.h"
#include "bruit/mesh/bytes.h"

namespace bruit::mesh::detail {
namespace {

void require_option(bool holds, std::string_view option, std::string_view range) {
  if (holds) return;
  throw Error("The option " + std::string(option) + " is out of range. It must be " +
              std::string(range) + ".");
}

void check_name(const std::string& name, std::string_view option) {
  const bool is_printable = in_quotes(name) == '"' + name + '"';
  require_option(!name.empty() && name.size() <= name_size_max && is_printable, option,
                 "1 to 128 bytes long, without control characters");
}

std::string checked_address(std::string_view text, std::string_view role, bool needs_port) {
  const auto address = parse_address(text);
  if (address && (address->port != 0 || !needs_port)) return to_string(*address);
  throw Error("The " + std::string(role) + " address " + in_quotes(text) +
              " is invalid. Write host:port, such as example.org:7400, 192.0.2.1:7400 or "
              "[2001:db8::1]:7400.");
}

void check_ranges(const Options& options) {
  using namespace std::chrono_literals;
  constexpr std::size_t bytes_min = 64 << 10;
  const auto within = [](Duration duration, Duration least, Duration most) {
    return duration >= least && duration <= most;
  };
  require_option(within(options.max_latency, 1ms, 1h), "max_latency", "from 1 ms to 1 hour");
  require_option(options.retain_for > 0s, "retain_for", "above zero");
  require_option(within(options.horizon, 1s, core::Retention::longest), "horizon",
                 "from 1 second to 10 years");
  require_option(options.value_size_max <= value_size_limit, "value_size_max", "at most 1 MiB");
  require_option(options.retain_bytes >= std::max(bytes_min, 2 * options.value_size_max),
                 "retain_bytes", "at least 64 KiB and at least twice value_size_max");
  require_option(options.unreplicated_bytes_max >= bytes_min, "unreplicated_bytes_max",
                 "at least 64 KiB");
  require_option(options.key_bytes_max >= bytes_min, "key_bytes_max", "at least 64 KiB");
  require_option(within(options.publish_timeout, 0s, 1h), "publish_timeout", "from 0 to 1 hour");
  require_option(options.publish_queue_bytes_max > 0, "publish_queue_bytes_max", "above zero");
  require_option(within(options.remove_after, 1s, 24h * 365), "remove_after",
                 "from 1 second to 1 year");
  require_option(within(options.key_wait_max, 0s, 1h), "key_wait_max", "from 0 to 1 hour");
  require_option(options.isolation_max == 0s || within(options.isolation_max, 1s, 24h),
                 "isolation_max", "from 1 second to 1 day, or 0");
  // A reader at the end of the window asks for values that are two windows old.
  const Duration window_max = std::min(options.retain_for, options.horizon) / 2;
  require_option(within(options.restart_window, 0s, window_max), "restart_window",
                 "from 0 to half of retain_for");
  require_option(options.handshakes_max > 0, "handshakes_max", "above zero");
  require_option(within(options.handshake_timeout, 10ms, 1min), "handshake_timeout",
                 "from 10 ms to 1 minute");
}

std::string local_host_name() {
  std::array<char, 256> name{};
  if (::gethostname(name.data(), name.size() - 1) != 0 || name[0] == '\0') return "member";
  return std::string(name.data()).substr(0, name_size_max);
}

void log_to_stderr(LogLevel level, std::string_view line) {
  if (level != LogLevel::info) std::fputs(("bruit: " + std::string(line) + '\n').c_str(), stderr);
}

}  // namespace

Options checked(Options options) {
  if (options.name.empty()) options.name = local_host_name();
  if (!options.log) options.log = log_to_stderr;
  check_name(options.name, "name");
  check_name(options.cluster, "cluster");
  if (options.value_size_max == value_size_limit) {
    options.value_size_max = std::min(value_size_limit, options.retain_bytes / 2);
  }
  check_ranges(options);
  options.retain_for = std::min(options.retain_for, options.horizon);
  options.listen = checked_address(options.listen, "listening", false);
  for (std::string& seed : options.seeds) seed = checked_address(seed, "seed", true);
  if (options.advertise.empty()) return options;
  options.advertise = checked_address(options.advertise, "advertised", false);
  if (options.advertise.starts_with("0.0.0.0:") || options.advertise.starts_with("[::]:")) {
    throw Error("The advertised address " + options.advertise +
                " is a wildcard. Give an address at which the other members can reach this one.");
  }
  return options;
}

}  // namespace bruit::mesh::detail
