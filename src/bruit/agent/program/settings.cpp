#include "bruit/agent/program/settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <limits>
#include <optional>
#include <utility>

#include "bruit/agent/program/config_file.h"
#include "bruit/agent/program/typed_path.h"
#include "bruit/agent/protocol/limits.h"
#include "bruit/agent/protocol/text.h"
#include "bruit/core/duration.h"
#include "bruit/text/read_number.h"
#include "bruit/text/typed_text.h"

namespace bruit::agent {
namespace {

using Text = const std::string&;

std::chrono::nanoseconds duration_value(Text text) { return core::parse_duration(text); }

std::size_t size_value(Text text) {
  const std::size_t bytes = core::parse_size(text);
  if (bytes > mebibyte * mebibyte) throw std::invalid_argument("expected at most 1TiB");
  return bytes;
}

// Appends `port` to a host that has none. A number, or an IPv6 address without brackets, could be
// or include a port, so it stays as it is and the mesh refuses it.
std::string with_port(Text address, std::string_view port) {
  const std::string_view host = trim(address);
  const bool has_colon = host.contains(':') && !host.ends_with(']');
  if (has_colon || host.find_first_not_of("0123456789") == std::string_view::npos) return address;
  return fmt::format("{}:{}", host, port);
}

constexpr std::string_view default_port = "7400";

void set_message_allowance(Config& config, Text text) {
  const auto allowance = read_number<std::uint32_t>(text);
  if (!allowance) throw std::invalid_argument("expected a number of messages per second, or 0");
  config.mesh.message_allowance = *allowance;
}

bool switch_value(Text text) {
  const auto is_among = [&](std::initializer_list<std::string_view> words) {
    return std::ranges::any_of(words, [&](std::string_view word) { return is_word(text, word); });
  };
  if (is_among({"true", "yes", "on", "1"})) return true;
  if (is_among({"false", "no", "off", "0"})) return false;
  throw std::invalid_argument("expected true or false");
}

void set_clients_max(Config& config, Text text) {
  config.clients_max = read_number<std::size_t>(text).value_or(0);
  if (config.clients_max < 1 || config.clients_max > 1'000'000) {
    throw std::invalid_argument("expected a number from 1 to 1000000");
  }
}

void set_client_timeout(Config& config, Text text) {
  config.client_timeout = duration_value(text);
  if (config.client_timeout < std::chrono::milliseconds(100) ||
      config.client_timeout > std::chrono::hours(24)) {
    throw std::invalid_argument("expected a duration from 100ms to 24h");
  }
}

void set_handover_timeout(Config& config, Text text) {
  config.handover_timeout = duration_value(text);
  if (config.handover_timeout < std::chrono::milliseconds(100) ||
      config.handover_timeout > std::chrono::hours(24)) {
    throw std::invalid_argument("expected a duration from 100ms to 24h");
  }
}

void set_isolation_max(Config& config, Text text) {
  const mesh::Duration limit = config.mesh.isolation_max = duration_value(text);
  if (limit != mesh::Duration::zero() &&
      (limit < std::chrono::seconds(1) || limit > std::chrono::hours(24))) {
    throw std::invalid_argument("expected a duration from 1s to 24h, or 0 for no limit");
  }
}

void set_key_wait_max(Config& config, Text text) {
  config.mesh.key_wait_max = duration_value(text);
  if (config.mesh.key_wait_max > std::chrono::hours(1)) {
    throw std::invalid_argument("expected a duration of at most 1h");
  }
}

void set_restart_window(Config& config, Text text) {
  config.mesh.restart_window = duration_value(text);
  config.mesh.restart_window_scope = mesh::WindowScope::all_readers;
}

constexpr auto settings = std::to_array<Setting>({
    {"name", "Cluster", "NAME", "", "Label this agent in lists and logs (default: the host name)",
     [](Config& config, Text text) { config.mesh.name = text; }},
    {"listen", "Cluster", "HOST:PORT", "0.0.0.0:7400", "Accept other agents at this address",
     [](Config& config, Text text) { config.mesh.listen = with_port(text, default_port); }},
    {"advertise", "Cluster", "HOST:PORT", "",
     "Advertise this address to other agents instead of --listen",
     [](Config& config, Text text) { config.mesh.advertise = with_port(text, "0"); }},
    {"join", "Cluster", "HOST:PORT", "",
     "Join through this agent (default port: 7400); may be repeated, and may name the agent itself",
     [](Config& config, Text text) { config.mesh.seeds.push_back(with_port(text, default_port)); }},
    {"key-file", "Cluster", "FILE", "", "Read the cluster secret from this file (required)",
     [](Config& config, Text text) { config.mesh.key_file = text; }, "secret-file"},
    {"cluster", "Cluster", "NAME", "bruit", "Refuse agents that have another cluster name",
     [](Config& config, Text text) { config.mesh.cluster = text; }},
    {"max-latency", "Cluster", "DURATION", "100ms",
     "Aim to reach every agent within this time; faults can delay a message further",
     [](Config& config, Text text) { config.mesh.max_latency = duration_value(text); }},
    {"message-allowance", "Cluster", "N", "4000",
     "Spend up to N messages per second on beating --max-latency; 0 sends the fewest",
     set_message_allowance},
    {"avoid-hub", "Cluster", "", "",
     "Be the hub only if no agent without this flag can; for a host with a slow uplink",
     [](Config& config, Text text) { config.mesh.avoid_hub = switch_value(text); }},
    {"remove-after", "Cluster", "DURATION", "1h",
     "Remove an agent that has been unreachable for this long",
     [](Config& config, Text text) { config.mesh.remove_after = duration_value(text); }},
    {"leave-on-stop", "Cluster", "", "",
     "Hand over and leave the cluster on SIGTERM, if the data directory will be discarded",
     [](Config& config, Text text) { config.leaves_on_stop = switch_value(text); }},
    {"handover-timeout", "Cluster", "DURATION", "",
     "In memory or with --leave-on-stop, wait up to this long on SIGTERM, even if no agent replies",
     set_handover_timeout},
    {"max-isolation", "Cluster", "DURATION", "",
     "Fail /ready when no other agent was heard for this long (default: no limit)",
     set_isolation_max},
    {"max-key-wait", "Cluster", "DURATION", "15s",
     "Delay a message by up to this long, until the keys written before it arrive; 0 turns it off",
     set_key_wait_max},
    {"data-dir", "Storage", "DIR", "",
     "Keep messages and keys in this directory (required, unless --in-memory is given)",
     [](Config& config, Text text) { config.mesh.data_dir = text; }},
    {"in-memory", "Storage", "", "",
     "Keep messages and keys only in memory, and lose those that no other agent holds at a stop",
     [](Config& config, Text text) { config.is_in_memory = switch_value(text); }},
    {"retain-for", "Storage", "DURATION", "24h", "Drop messages that are older than this",
     [](Config& config, Text text) { config.mesh.retain_for = duration_value(text); }},
    {"retain-bytes", "Storage", "SIZE", "64MiB", "Drop the oldest messages beyond this total size",
     [](Config& config, Text text) { config.mesh.retain_bytes = size_value(text); }},
    {"horizon", "Storage", "DURATION", "7d", "Cap --retain-for at this age",
     [](Config& config, Text text) { config.mesh.horizon = duration_value(text); }},
    {"max-value-bytes", "Storage", "SIZE", "",
     "Refuse larger messages and values (default and limit: 1MiB, or half of --retain-bytes)",
     [](Config& config, Text text) { config.mesh.value_size_max = size_value(text); }},
    {"key-bytes", "Storage", "SIZE", "256MiB",
     "Refuse writes that make the live keys larger than this; none of them is evicted",
     [](Config& config, Text text) { config.mesh.key_bytes_max = size_value(text); }, "map-bytes"},
    {"map-accept-incomplete", "Storage", "", "",
     "Answer reads of keys at once, without waiting for peers that may hold more",
     [](Config& config, Text text) { config.mesh.accept_incomplete_keys = switch_value(text); }},
    {"socket", "Clients", "FILE", default_socket, "Accept clients at this Unix socket",
     [](Config& config, Text text) { config.socket = text; }},
    {"client-listen", "Clients", "HOST:PORT", "",
     "Also accept clients over TCP; needs a password unless it is on loopback",
     [](Config& config, Text text) { config.client_listen = text; }},
    {"password-file", "Clients", "FILE", "",
     "Require a password from TCP clients; each line of this file is a valid one",
     [](Config& config, Text text) { config.password_file = text; }},
    {"max-clients", "Clients", "N", "16384", "Refuse clients beyond this number", set_clients_max},
    {"client-timeout", "Clients", "DURATION", "30s",
     "Close a connection that stalls in a request or a reply for this long", set_client_timeout},
    {"restart-window", "Clients", "DURATION", "",
     "For this long after a start, begin a client's first subscriptions with the messages and "
     "keyspace events that the restart has held up (default: 60s, but only for as many "
     "subscriptions as the restart has ended, and not for XREAD. After a crash, a channel without "
     "recorded subscriptions resumes once, and the last second or two may repeat)",
     set_restart_window},
    {"refuse-flush", "Clients", "", "", "Refuse FLUSHDB and FLUSHALL, which empty every agent",
     [](Config& config, Text text) { config.refuses_flushes = switch_value(text); }},
    {"metrics-listen", "Clients", "HOST:PORT", "", "Serve /metrics and /ready at this address",
     [](Config& config, Text text) { config.metrics_listen = text; }},
});

constexpr std::string_view variable_prefix = "BRUIT_AGENT_";

std::string variable_of(std::string_view setting) {
  std::string name(variable_prefix);
  for (const char letter : setting) {
    name += letter == '-' ? '_' : static_cast<char>(std::toupper(letter));
  }
  return name;
}

// The values of one setting, and their source as an error message names it.
struct Choice {
  std::vector<std::string> values;
  std::string source;
  std::filesystem::path base{};  // of relative paths
};

Choice choose(const Setting& setting, const SettingValues& flags, const SettingValues& file_values,
              const std::string& file) {
  if (const auto flag = flags.find(setting.name); flag != flags.end() && !flag->second.empty()) {
    return {flag->second, fmt::format("--{}", setting.name)};
  }
  for (const std::string_view name : {setting.name, setting.alias}) {
    const std::string variable = variable_of(name);
    const char* const text = name.empty() ? nullptr : std::getenv(variable.c_str());
    if (text != nullptr && *text != '\0') return {{std::string(trim(text))}, variable};
  }
  if (const auto key = file_values.find(setting.name); key != file_values.end()) {
    return {key->second, fmt::format("{} in {}", setting.name, file),
            std::filesystem::path(file).parent_path()};
  }
  if (setting.default_value.empty()) return {};
  return {{std::string(setting.default_value)}, "the default"};
}

// Finds what the mesh would refuse while the source of the value is still known. load_config()
// compares the retention with the largest value itself.
void check_alone(const Setting& setting, Text value) {
  Config alone;
  setting.apply(alone, value);
  alone.mesh.retain_bytes = 2 * mesh::value_size_limit;
  try {
    mesh::check_options(alone.mesh);
  } catch (const mesh::Error& error) {
    throw std::invalid_argument(error.what());
  }
}

// Each value of a repeatable setting may be a list with commas or spaces.
std::vector<std::string> split_lists(const std::vector<std::string>& lists) {
  std::vector<std::string> items;
  for (std::string_view list : lists) {
    while (!list.empty()) {
      const std::string_view item = list.substr(0, list.find_first_of(", \t\r\n"));
      if (!item.empty()) items.emplace_back(item);
      list.remove_prefix(std::min(item.size() + 1, list.size()));
    }
  }
  return items;
}

void check_storage(const Config& config) {
  if (config.is_in_memory == config.mesh.data_dir.empty()) return;
  throw UsageError(config.is_in_memory
                       ? "--data-dir and --in-memory exclude each other. Remove one of them"
                       : "--data-dir is required. Name a directory for the messages and keys, or "
                         "give --in-memory if a stop may lose them");
}

// A reader of streams has a cursor, and a new agent has no subscribers that could return.
void choose_restart_window(mesh::Options& options) {
  constexpr mesh::Duration default_window = std::chrono::seconds(60);
  const mesh::Duration window_max = std::min(options.retain_for, options.horizon) / 2;
  if (options.restart_window_scope == mesh::WindowScope::peeks_after_restart) {
    options.restart_window = std::min(default_window, window_max);
  } else if (options.restart_window > window_max) {
    throw UsageError(
        "--restart-window is longer than half of --retain-for, so the agent could drop a message "
        "before a subscriber asks for it. Shorten the window, or raise --retain-for and --horizon");
  }
}

}  // namespace

std::span<const Setting> all_settings() { return settings; }

std::vector<std::string> unknown_variables(const char* const* environment) {
  std::vector<std::string> unknown;
  for (; *environment != nullptr; ++environment) {
    const std::string_view entry = *environment;
    const std::string_view name = entry.substr(0, entry.find('='));
    const bool has_prefix = is_word(name.substr(0, variable_prefix.size()), "bruit_agent_");
    const auto is_named = [&](const Setting& setting) {
      return variable_of(setting.name) == name ||
             (!setting.alias.empty() && variable_of(setting.alias) == name);
    };
    if (has_prefix && name != config_variable && std::ranges::none_of(settings, is_named)) {
      unknown.push_back(one_line(name));
    }
  }
  return unknown;
}

Config load_config(const SettingValues& flags, const std::string& file) {
  const SettingValues file_values = file.empty() ? SettingValues{} : read_config_file(file);
  Config config;
  constexpr std::size_t unset = std::numeric_limits<std::size_t>::max();
  config.mesh.value_size_max = unset;
  config.mesh.restart_window_scope = mesh::WindowScope::peeks_after_restart;
  for (const Setting& setting : settings) {
    const auto [values, source, base] = choose(setting, flags, file_values, file);
    for (const std::string& value : setting.is_repeatable() ? split_lists(values) : values) {
      try {
        if (value.empty()) throw std::invalid_argument("expected a value");
        check_alone(setting, value);
        setting.apply(config, setting.is_path() ? expand_path(value, base) : value);
      } catch (const std::invalid_argument& error) {
        throw UsageError(
            fmt::format("invalid value \"{}\" for {}: {}", value, source, error.what()));
      }
    }
  }
  if (config.mesh.key_file.empty()) {
    throw UsageError(
        "--secret-file is required. Create one with `bruit-agent keygen cluster.key`, and copy it "
        "to every host");
  }
  if (config.mesh.value_size_max == unset) {
    config.mesh.value_size_max = std::min(mesh::value_size_limit, config.mesh.retain_bytes / 2);
  }
  if (config.mesh.value_size_max > mesh::value_size_limit) {
    throw UsageError("--max-value-bytes must be at most 1MiB");
  }
  if (config.mesh.key_bytes_max < 64 * kibibyte)
    throw UsageError("--key-bytes must be at least 64KiB");
  if (config.mesh.retain_bytes < std::max(64 * kibibyte, 2 * config.mesh.value_size_max)) {
    throw UsageError("--retain-bytes must be at least 64KiB and at least twice --max-value-bytes");
  }
  if (config.mesh.retain_for > config.mesh.horizon &&
      config.mesh.retain_for > mesh::Options{}.retain_for) {
    throw UsageError("--retain-for is longer than --horizon. Raise --horizon");
  }
  choose_restart_window(config.mesh);
  check_storage(config);
  return config;
}

}  // namespace bruit::agent
