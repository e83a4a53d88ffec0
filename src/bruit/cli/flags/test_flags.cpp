#include "bruit/cli/flags/test_flags.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cctype>
#include <chrono>
#include <random>
#include <set>
#include <stdexcept>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/input_file.h"
#include "bruit/checkers/txn/consistency_model.h"
#include "bruit/cli/flags/complete_flags.h"
#include "bruit/cli/flags/fault_names.h"
#include "bruit/terminal/flags/duration_option.h"
#include "bruit/terminal/flags/number_check.h"
#include "bruit/terminal/screen.h"
#include "bruit/text/read_number.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/options/node_list.h"

namespace bruit::cli {
namespace {

using workbench::Duration;

// Far beyond any use, and far from where nanoseconds overflow.
constexpr double longest_seconds = 1e7;
constexpr double highest_rate = 1e9;
constexpr double longest_latency_ms = 3.6e6;
constexpr std::uint32_t most_workers = 1'000'000;
constexpr std::uint32_t most_txn_operations = 10'000;
constexpr std::uint32_t most_writes_per_key = 1'000'000'000;
constexpr std::uint32_t most_operations = 1'000'000'000;
constexpr std::uint32_t most_keys = 50;  // the first of more would never be drawn
constexpr const char* default_concurrency = "1n";

Duration from_seconds(double seconds) {
  return std::chrono::round<Duration>(std::chrono::duration<double>(seconds));
}

// "10" workers, or "4n" for four per node.
std::uint32_t parse_concurrency(const std::string& text, std::size_t nodes) {
  const bool per_node = text.ends_with('n');
  const std::string digits = text.substr(0, text.size() - (per_node ? 1 : 0));
  const std::uint64_t total = read_number<std::uint32_t>(digits).value_or(0) * (per_node ? nodes : 1);
  if (total == 0 || total > most_workers) {
    throw CLI::ValidationError("--concurrency",
                               fmt::format("{} is not a valid number of clients; expected 1 to {}, "
                                           "or a multiple of the node count such as 4n",
                                           text, most_workers));
  }
  return static_cast<std::uint32_t>(total);
}

// Empty, or what is wrong with the name.
std::string check_workload(const std::string& name) {
  if (workbench::parse_workload(name)) return {};
  return fmt::format("{} is not a workload; expected {}", name,
                     fmt::join(workbench::workload_list(), ", "));
}

// Clients of lin-kv work in groups.
void check_lin_kv_clients(const workbench::LoadOptions& load) {
  const auto group = 2 * load.nodes.size();
  if (load.concurrency % group == 0) return;
  throw CLI::ValidationError("--concurrency",
                             fmt::format("lin-kv cannot use {} clients, because it needs a "
                                         "multiple of two per node. Use 2n ({} clients), 4n, ...",
                                         load.concurrency, group));
}

// Lists may have spaces around their commas: "n1, n2".
std::string trimmed(const std::string& word) { return std::string(trim(word)); }

// It replaces the nemesis of a challenge. FaultFlags selects the faults that Jepsen does not have.
void replace_nemesis(const std::vector<std::string>& words, workbench::FaultOptions& faults) {
  clear_nemesis(faults);
  for (const NamedFault& fault : parse_random_faults("--nemesis", words)) {
    if (row_of(fault.kind).random.is_of_jepsen() && !fault.is_optional) {
      select_nemesis(fault.kind, faults);
    }
  }
}

std::vector<std::string> names_in(const std::string& path) {
  std::string source;
  try {
    const std::string bytes = workbench::read_text(path, workbench::node_list_limit);
    source = path + ": ";  // workbench::read_text() names the file itself
    return workbench::parse_node_list(bytes);
  } catch (const std::invalid_argument& error) {
    throw CLI::ValidationError("--nodes-file", source + error.what());
  }
}

// These names are valid, but they rarely mean what the user intended.
void warn_of_unlikely_names(const std::vector<std::string>& names) {
  const std::string first = ascii_lower(names.front());
  if (names.size() == 1 && is_bare_number(first)) {
    terminal::warn(
        "warning: the cluster has one node, named \"{0}\". For {0} nodes, use "
        "--node-count {0}\n",
        first);
  }
  const std::set<std::string_view> headings{"node", "nodes", "name",  "names",   "node_id",
                                            "id",   "host",  "hosts", "hostname"};
  if (names.size() > 1 && headings.contains(first)) {
    terminal::warn(
        "warning: the first node is named \"{}\". If that is a column heading, remove "
        "it from the list\n",
        names.front());
  }
}

// A client's name is c and a number, and a service has its own: a node's is none of these.
std::vector<std::string> checked_names(const std::vector<std::string>& names,
                                       const std::string& flag) {
  if (names.empty())
    throw CLI::ValidationError(flag, "the list has no names; expected at least one");
  std::set<std::string> seen;
  for (const std::string& name : names) {
    const bool like_client = name.size() > 1 && name[0] == 'c' &&
                             name.find_first_not_of("0123456789", 1) == std::string::npos;
    const bool like_service =
        name == "lin-kv" || name == "seq-kv" || name == "lww-kv" || name == "lin-tso";
    const bool has_odd_letter = std::any_of(name.begin(), name.end(), [](unsigned char letter) {
      return std::isalnum(letter) == 0 && letter != '-' && letter != '_' && letter != '.';
    });
    const bool is_folder = name == "." || name == "..";  // nodes have files by their names
    if (name.empty() || has_odd_letter || like_client || like_service || is_folder) {
      throw CLI::ValidationError(
          flag,
          fmt::format("\"{}\" is not a valid node name. Use letters, digits, -, _ and . only; "
                      "client names (c1, c2, ...), service names, . and .. are reserved",
                      workbench::excerpt(name)));
    }
    constexpr std::size_t name_size_max = 255;  // of a file name
    if (name.size() > name_size_max) {
      throw CLI::ValidationError(flag, fmt::format("the name \"{}\" exceeds the limit of {} bytes",
                                                   workbench::excerpt(name), name_size_max));
    }
    if (!seen.insert(name).second) {
      throw CLI::ValidationError(
          flag, fmt::format("\"{}\" is given twice; each node needs its own name", name));
    }
  }
  return names;
}

std::uint64_t random_seed() {
  // Short enough to be read aloud and typed again.
  return std::random_device{}() % 1'000'000;
}

}  // namespace

workbench::AvailabilityGoal parse_availability(const std::string& text) {
  if (text == "total") return workbench::TotalAvailability{};
  const auto fraction = read_number<double>(text);
  if (!fraction || !(*fraction >= 0 && *fraction <= 1)) {
    throw CLI::ValidationError(
        "--availability", fmt::format("{} is neither `total` nor a fraction from 0 to 1", text));
  }
  return workbench::AvailabilityFraction{*fraction};
}

std::string check_models(const std::string& names) {
  try {
    workbench::txn::parse_models(names);
  } catch (const std::invalid_argument& error) {
    return error.what();
  }
  return {};
}

void TestFlags::add_chance_to(CLI::App& app) {
  app.add_option("--seed", seed_,
                 "Seed the load, latencies and faults. Default: a random seed, which is printed")
      ->check(whole_number());
  app.add_option("--network", network_,
                 "Model Maelstrom's head-of-line blocking, or deliver every message on time")
      ->check(CLI::IsMember({"maelstrom", "ideal"}))
      ->capture_default_str();
}

CLI::Option* TestFlags::add_nemesis_to(CLI::App& app) {
  return app
      .add_option(
          "--nemesis", nemesis_,
          "Inject these faults, or those of --faults. A killed node restarts without its memory")
      ->delimiter(',')
      ->check(CLI::Validator(nemesis_choices()))
      ->transform(with_standard_fault_name, "")
      ->default_str("none");
}

void TestFlags::add_topology_to(CLI::App& app) {
  app.add_option("--topology", topology_, "Send this topology to broadcast nodes")
      ->check(CLI::IsMember({"line", "grid", "tree", "tree2", "tree3", "tree4", "total"}))
      ->default_str("grid");
}

void TestFlags::add_completeness_to(CLI::App& app) { add_complete_flags(app, complete_); }

void TestFlags::add_presentation_to(CLI::App& app) {
  add_chance_to(app);
  add_conduct_to(app);
}

void TestFlags::add_conduct_to(CLI::App& app) {
  app.add_flag("--strict", strict_,
               "Treat protocol violations as failures instead of warnings, such as duplicate "
               "values in reads and malformed replies");
  app.add_flag("--log-stderr", log_stderr_, "Print what the nodes write to stderr");
  app.add_flag("--log-net-send", log_net_send_, "Print each message when it is sent");
  app.add_flag("--log-net-recv", log_net_recv_, "Print each message when it is received");
}

void TestFlags::add_broadcast_to(CLI::App& app) {
  has_load_flags_ = true;
  app.add_option("-w,--workload", workload_, "Run this workload")
      ->type_name(fmt::format("NAME:{{{}}}", fmt::join(workbench::workload_list(), ",")))
      ->check(check_workload, "")
      ->capture_default_str();
  app.add_option("--node-count", node_count_,
                 "Run N nodes, named n0, n1, ... Default: five nodes, named n1 to n5")
      ->check(whole_number(1, workbench::node_count_max));
  app.add_option("--time-limit", time_limit_seconds_,
                 "Generate load for this long (a bare number is in seconds)")
      ->transform(optional_unit(std::chrono::seconds(1)))
      ->check(decimal_number(Bound::above, 0, longest_seconds))
      ->default_str("60");
  app.add_option("--rate", rate_,
                 "Send this many operations per second, over all clients (0: none)")
      ->check(decimal_number(Bound::from, 0, highest_rate))
      ->default_str("5");
  app.add_option("--concurrency", concurrency_,
                 "Run this many clients: a number, or a multiple of the node count such as 4n. "
                 "lin-kv needs a multiple of 2n and defaults to 2n")
      ->default_str(default_concurrency);
  app.add_option(
         "--latency", latency_ms_,
         "Delay messages between nodes by this mean time (a bare number is in milliseconds)")
      ->transform(optional_unit(std::chrono::milliseconds(1)))
      ->check(decimal_number(Bound::from, 0, longest_latency_ms))
      ->default_str("0");
  app.add_option("--latency-dist", latency_distribution_, "Sample latencies from this distribution")
      ->check(CLI::IsMember({"constant", "uniform", "exponential"}))
      ->default_str("constant");
  add_nemesis_to(app);
  app.add_option("--nemesis-shape", nemesis_shape_,
                 "Use only this partition shape. Implies --nemesis partition unless --nemesis is "
                 "given. Default: a random shape each time")
      ->check(CLI::IsMember({"one", "minority-third", "majority", "majorities-ring"}));
  app.add_option("--nemesis-interval", nemesis_interval_seconds_,
                 "Start or stop a fault at this mean interval (a bare number is in seconds)")
      ->transform(optional_unit(std::chrono::seconds(1)))
      ->check(decimal_number(Bound::from, 0.001, longest_seconds))
      ->default_str("10");
  app.add_option(
         "--recovery", recovery_seconds_,
         "Wait this long between the heal and the final reads (a bare number is in "
         "seconds). Strategies with a large latency budget get more time, and rounds may wait "
         "for its sweep")
      ->transform(optional_unit(std::chrono::seconds(1)))
      ->check(decimal_number(Bound::from, 0, longest_seconds))
      ->default_str("10");
  app.add_option("--availability", availability_,
                 "Require this share of operations to succeed: total, or a fraction from 0 to 1");
  app.add_option("--only-operations", only_operations_,
                 "Run only these generated operations, numbered from 1 (example: 3,7,12)")
      ->delimiter(',')
      ->check(whole_number(1, most_operations));
  app.add_option("-n,--node", node_names_,
                 "Add a node with this name; repeat the flag for each node");
  app.add_option("--nodes", node_list_, "Name the nodes, separated by commas")
      ->delimiter(',')
      ->transform(trimmed, "");
  app.add_option("--nodes-file", nodes_file_, "Read the node names from this file, one per line")
      ->check(CLI::ExistingFile);
  add_topology_to(app);
  add_presentation_to(app);
}

void TestFlags::add_to(CLI::App& app) {
  add_broadcast_to(app);
  add_completeness_to(app);
  app.add_option("--warm-up", warm_up_seconds_,
                 "Wait this long between init and the load, for example for an election (a bare "
                 "number is in seconds)")
      ->transform(optional_unit(std::chrono::seconds(1)))
      ->check(decimal_number(Bound::from, 0, longest_seconds))
      ->default_str("0");
  app.add_option("--client-timeout", client_timeout_seconds_,
                 "Let clients wait this long for a reply (a bare number is in seconds). Default: "
                 "5 s, or for lin-kv ten times the latency and at least 1 s")
      ->transform(optional_unit(std::chrono::seconds(1)))
      ->check(decimal_number(Bound::from, 0.001, longest_seconds));
  app.add_option("--max-txn-length", max_txn_length_,
                 "Limit each transaction to N operations (txn-*). Default: 4")
      ->check(whole_number(1, most_txn_operations));
  app.add_option("--max-writes-per-key", max_writes_per_key_,
                 "Replace a key after N writes (kafka, txn-*). Default: 16")
      ->check(whole_number(1, most_writes_per_key));
  app.add_option("--key-count", key_count_, "Use N keys at a time (kafka, txn-*). Default: 10")
      ->check(whole_number(1, most_keys));
  app.add_option("--consistency-models", consistency_models_,
                 "Check transactions against these models, separated by commas (txn-*). Default: "
                 "strict-serializable")
      ->check(check_models, "");
  app.add_flag("--skip-waiting", skip_waiting_,
               "Skip the time in which all nodes wait for messages. Time is not skipped while a "
               "node has a timer. Do not use this if the node reads the clock");
  add_virtual_time_to(app)->excludes("--skip-waiting");
}

CLI::Option* TestFlags::add_virtual_time_to(CLI::App& app) {
  return app.add_flag("--virtual-time", virtual_time_,
                      "Run the node programs on a simulated clock, one thread at a time: fast and "
                      "deterministic. Needs Linux; see docs/workbench/virtual-time.md");
}

// Jepsen's flags for machines that are reached by ssh, which Maelstrom takes as well.
void TestFlags::add_ignored_to(CLI::App& app) {
  constexpr auto group = "Taken for Maelstrom's sake, without effect";
  for (const char* flag :
       {"--no-ssh", "--leave-db-running", "--logging-json", "--strict-host-key-checking"}) {
    ignored_.emplace_back(flag, app.add_flag(flag)->description("Do nothing")->group(group));
  }
  for (const char* option : {"--username", "--password", "--ssh-private-key"}) {
    ignored_.emplace_back(
        option,
        app.add_option(option, ignored_values_, "Ignore this value")->expected(1)->group(group));
  }
}

std::vector<std::string> TestFlags::without_effect() const {
  std::vector<std::string> given;
  for (const auto& [name, option] : ignored_) {
    if (option->count() > 0) given.push_back(name);
  }
  return given;
}

// All that were given are nodes, in Jepsen's order; only a count takes the place of --nodes
// (jepsen/cli.clj, parse-nodes; maelstrom/core.clj, parse-node-count).
std::vector<std::string> TestFlags::nodes() const {
  std::vector<std::string> names;
  if (!nodes_file_.empty())
    names = checked_names(names_in(nodes_file_), "--nodes-file: " + nodes_file_);
  const auto numbered = node_count_ ? workbench::numbered_nodes(*node_count_) : node_list_;
  names.insert(names.end(), numbered.begin(), numbered.end());
  names.insert(names.end(), node_names_.begin(), node_names_.end());
  const bool only_numbered = node_count_ && names.size() == *node_count_;
  if (names.empty() || only_numbered) return names;
  names = checked_names(names, "--node");
  warn_of_unlikely_names(names);
  return names;
}

workbench::TestOptions TestFlags::options(workbench::TestOptions options) const {
  if (has_load_flags_) options.load.workload = *workbench::parse_workload(workload_);
  if (auto given = nodes(); !given.empty()) options.load.nodes = std::move(given);
  if (rate_) options.load.rate = *rate_;
  if (time_limit_seconds_) options.load.time_limit = from_seconds(*time_limit_seconds_);
  const bool is_lin_kv = options.load.workload == workbench::Workload::lin_kv;
  if (has_load_flags_) {
    options.load.concurrency = parse_concurrency(
        concurrency_.value_or(is_lin_kv ? "2n" : default_concurrency), options.load.nodes.size());
  }
  if (is_lin_kv) check_lin_kv_clients(options.load);
  if (latency_ms_) options.environment.latency = from_seconds(*latency_ms_ / 1000);
  if (latency_distribution_) {
    options.environment.latency_distribution =
        *workbench::parse_latency_distribution(*latency_distribution_);
  }
  if (topology_) options.load.topology = *workbench::parse_topology(*topology_);
  if (!nemesis_.empty()) replace_nemesis(nemesis_, options.faults);
  if (!nemesis_shape_.empty()) {
    options.faults.partition_shape = workbench::parse_partition_shape(nemesis_shape_);
    if (nemesis_.empty()) select_fault(workbench::FaultKind::partition, options.faults);
  }
  if (recovery_seconds_) options.load.recovery = from_seconds(*recovery_seconds_);
  if (warm_up_seconds_) options.load.warm_up = from_seconds(*warm_up_seconds_);
  if (client_timeout_seconds_)
    options.load.request_timeout = from_seconds(*client_timeout_seconds_);
  if (nemesis_interval_seconds_) {
    options.faults.interval = from_seconds(*nemesis_interval_seconds_);
  }
  if (max_txn_length_) options.load.max_txn_length = *max_txn_length_;
  if (max_writes_per_key_) options.load.max_writes_per_key = *max_writes_per_key_;
  if (key_count_) options.load.key_count = *key_count_;
  options.load.only_operations = only_operations_;
  std::sort(options.load.only_operations.begin(), options.load.only_operations.end());
  if (consistency_models_) options.policy.consistency_models = *consistency_models_;
  if (availability_) options.policy.availability = parse_availability(*availability_);
  options.seed = seed_ ? *seed_ : random_seed();
  options.environment.network = *workbench::parse_network_model(network_);
  options.environment.skip_waiting = skip_waiting_;
  options.environment.virtual_time = virtual_time_;
  options.policy.strict = strict_;
  options.policy.complete = complete_;
  if (complete_ && has_transactions(options.load.workload)) {
    expect_models_with_rules(options.policy.consistency_models);
  }
  options.environment.log_stderr = log_stderr_;
  options.environment.log_net_send = log_net_send_;
  options.environment.log_net_recv = log_net_recv_;
  return options;
}

}  // namespace bruit::cli
