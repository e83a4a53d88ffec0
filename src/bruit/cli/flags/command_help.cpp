#include "bruit/cli/flags/command_help.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>
#include <utility>

namespace bruit::cli {
namespace {

struct CommandGuide {
  std::string_view path;
  std::string_view common_flags;  // in the order shown; empty if all flags are common
  std::string_view examples;
};

constexpr std::array<CommandGuide, 19> command_guides{{
    {"bruit", "",
     "# Search for a bug in your application\n"
     "bruit hunt --app bruit.toml\n"
     "# Test a node that speaks Maelstrom's protocol\n"
     "bruit test -w broadcast --bin ./node.py\n"},
    {"bruit init", "",
     "# Describe the project in the current directory\n"
     "bruit init\n"
     "# Read another Compose file\n"
     "bruit init compose.test.yaml\n"},
    {"bruit test",
     "--workload --bin --server --app --node-count --time-limit --rate --concurrency --latency "
     "--nemesis --seed "
     "--virtual-time --skip-waiting --strict --log-stderr",
     "# Test an echo node for ten seconds\n"
     "bruit test -w echo --bin ./node.py --node-count 1 --time-limit 10\n"
     "# Test a broadcast node under network partitions\n"
     "bruit test -w broadcast --bin ./node.py --rate 10 --nemesis partition\n"
     "# Pass arguments to the node\n"
     "bruit test -w lin-kv --bin ./node -- --verbose\n"},
    {"bruit challenge", "--bin --virtual-time --sim --seed --strict --log-stderr --json --junit",
     "# Run challenge 3d with the built-in node\n"
     "bruit challenge 3d\n"
     "# Run challenge 5b with your node\n"
     "bruit challenge 5b --bin ./node.py\n"
     "# Run 3a to 3e in virtual time\n"
     "bruit challenge all --sim\n"},
    {"bruit explain",
     "--all-messages --node --from --to --echoes --json --trace --store --workload",
     "# Explain the last test\n"
     "bruit explain latest\n"
     "# Follow broadcast value 17 through the cluster\n"
     "bruit explain latest 17\n"},
    {"bruit hunt",
     "--app --for --tests --kinds --seed --junit --bin --server --challenge --workload",
     "# Search in the application that ./bruit.toml describes\n"
     "bruit hunt\n"
     "# Search for a minute, with only the faults of challenge 3c\n"
     "bruit hunt --challenge 3c --bin ./node.py\n"
     "# Search for ten minutes, with chosen faults\n"
     "bruit hunt -w lin-kv --bin ./node --for 10min --kinds cut,pause\n"},
    {"bruit hunt merge", "",
     "# Merge the results that eight shards wrote\n"
     "bruit hunt merge parts/hunt-*-of-8.json\n"
     "# Write their findings to a directory of the project\n"
     "bruit hunt merge parts/hunt-*-of-8.json --findings findings\n"},
    {"bruit replay", "--app --bin --server --tests --json --junit",
     "# Check a change against one finding\n"
     "bruit replay finding.txt --bin ./node.py\n"
     "# Run a directory of findings as a regression test\n"
     "bruit replay findings/*.txt --bin ./node --junit replay.xml -- {node}\n"},
    {"bruit serve", "",
     "# Serve ./store at http://127.0.0.1:8080/\n"
     "bruit serve\n"
     "# Serve another store on another port\n"
     "bruit serve --port 9000 --store some/store\n"},
    {"bruit report", "",
     "# Write the report of the last test\n"
     "bruit report latest\n"
     "# Write the report of a simulation's trace\n"
     "bruit report trace.jsonl.gz\n"},
    {"bruit check", "",
     "# Check the last test again, more strictly than Maelstrom\n"
     "bruit check latest --complete\n"
     "# Check a Jepsen history of a register for linearizability\n"
     "bruit check -w lin-kv --workload-only history.edn\n"},
    {"bruit sim",
     "--challenge --strategy --node-count --latency --rate --time-limit --nemesis --faults --seeds "
     "--seed --shrink",
     "# Simulate challenge 3d with 100 seeds\n"
     "bruit sim --challenge 3d\n"
     "# Simulate with every kind of fault\n"
     "bruit sim --node-count 9 --latency 20ms --faults chaos --seeds 0..999\n"
     "# Shrink a failure to a small schedule\n"
     "bruit sim --strategy flood --nemesis partition --shrink schedule.txt\n"},
    {"bruit sweep",
     "--challenge --strategy --node-count --latency --rate --max-latency --seeds --csv --plot",
     "# Compare two strategies at three cluster sizes\n"
     "bruit sweep --strategy tree,rounds --node-count 5,10,25 --latency 20ms\n"
     "# Plot cost against the latency budget\n"
     "bruit sweep --challenge 3d --max-latency 300ms,400ms,...,1s --plot a.svg\n"},
    {"bruit sweep merge", "",
     "# Print the table of a sweep that ran in shards\n"
     "bruit sweep merge sweep-*-of-8.json\n"
     "# Write it as CSV\n"
     "bruit sweep merge sweep-*-of-8.json --csv results.csv\n"},
    {"bruit explore", "--strategy --challenge --node-count --deviations --kinds --count --found",
     "# Try every single fault in a cluster of three nodes\n"
     "bruit explore\n"
     "# Count the schedules with up to two lost messages or crashes\n"
     "bruit explore -k 2 --kinds loss,kill --count\n"},
    {"bruit node", "--challenge --strategy --max-latency --median-latency --journal --log-level",
     "# Run the reference node of challenge 5b\n"
     "bruit node --challenge 5b\n"
     "# Test the broadcast node with a latency budget of one second\n"
     "bruit test --bin \"$(command -v bruit)\" -- node --max-latency 1s\n"},
    {"bruit journal", "",
     "# Verify a journal and print its summary\n"
     "bruit journal data/n1.journal\n"
     "# Print its values\n"
     "bruit journal data/n1.journal --values\n"},
    {"bruit completion", "",
     "# Enable completion in the current bash\n"
     "source <(bruit completion bash)\n"
     "# Install it for zsh, in a directory of $fpath\n"
     "bruit completion zsh > ~/.zfunc/_bruit\n"},
    {"bruit manual", "",
     "# Read the manual page\n"
     "bruit manual | man -l -\n"
     "# Save it\n"
     "bruit manual > bruit.1\n"},
}};

using NamedFlags = std::pair<std::string_view, std::string_view>;

// A flag that is not listed here is shown under "Other flags".
constexpr std::array<NamedFlags, 11> flag_topics{{
    {"Applications",
     "--app --no-warm-starts --check-without-services --wait-for-check --end-outages-early"},
    {"Execution",
     "--seed --seeds --jobs --test-count --shard --parts --sample --limit --keep-going "
     "--shrink-for --shrink-tests"},
    {"Output",
     "--store --name --verbose --json --junit --csv --no-trace --no-report --trace --report "
     "--write-schedule --list --failing --marks --plot --x --y --lower-bound --fit --log-stderr "
     "--log-net-send --log-net-recv"},
    {"Faults",
     "--nemesis --nemesis-shape --nemesis-interval --faults --schedule --recovery --reach "
     "--no-initial-sync"},
    {"Checks",
     "--consistency-models --availability --strict --fail-on --ignore --allow-failures "
     "--require-proof --serving-nodes --reading-nodes --failover-grace"},
    {"Time", "--date --check-repeat --event-limit --virtual-time --skip-waiting --real-time"},
    {"Network",
     "--latency --latency-dist --latency-matrix --latency-replay --regions --region-latency "
     "--capacity --network --subnet"},
    {"Nodes and servers",
     "--bin --server --sockets --challenge --node-count --exact-node-count --node --nodes "
     "--nodes-file --topology --start-spread --remove-after --random-options --keys"},
    {"Load of nodes and servers",
     "--workload --time-limit --rate --concurrency --key-count --max-txn-length "
     "--max-writes-per-key --only-operations --values --warm-up --client-timeout"},
    {"Built-in strategies",
     "--strategy --max-latency --median-latency --latency-hint --fan-out "
     "--sweep-interval --retain-for --retain-bytes --horizon --unreplicated-bytes --flush-interval "
     "--retry-first --retry-longest --queue-limit --log-limit --journal --sync --through-codec"},
    {"Accepted for compatibility with Maelstrom",
     "--no-ssh --leave-db-running --logging-json --strict-host-key-checking --username --password "
     "--ssh-private-key"},
}};

constexpr std::array<NamedFlags, 3> flag_value_names{{
    {"DURATION",
     "--time-limit --latency --nemesis-interval --recovery --region-latency --warm-up "
     "--client-timeout"},
    {"FILE", "--json --csv --nodes-file"},
    {"DIR", "--store"},
}};

// Returns the position of `flag` in a list with single blanks between its flags, or npos.
std::size_t position_in(std::string_view list, std::string_view flag) {
  return fmt::format(" {} ", list).find(fmt::format(" {} ", flag));
}

CommandGuide guide_of(const CLI::App& command) {
  const std::string path = command_path(command);
  for (const CommandGuide& guide : command_guides) {
    if (guide.path == path) return guide;
  }
  return {};
}

// CLI11 describes a value as "UINT", or with its choices as "TEXT:{constant,uniform}".
void describe_value(const CLI::Option& option, FlagHelp& flag) {
  const std::string type = option.get_type_name();
  const std::size_t first = type.find('{');
  const std::size_t last = type.find('}');
  if (first != std::string::npos && last != std::string::npos) {
    flag.choices = CLI::detail::split(type.substr(first + 1, last - first - 1), ',');
  }
  flag.value = type.substr(0, type.find(':'));
  if (flag.value == "UINT" || flag.value == "INT") flag.value = "N";
  if (flag.value != "TEXT" && flag.value != "FLOAT" && flag.value != "N") return;
  if (flag.value == "FLOAT") flag.value = "NUMBER";
  if (!flag.choices.empty()) flag.value = "NAME";
  if (option.get_delimiter() != '\0') flag.value = "LIST";
  for (const auto& [name, flags] : flag_value_names) {
    if (position_in(flags, option.get_name()) != std::string::npos) flag.value = name;
  }
}

FlagHelp describe_flag(const CLI::Option& option) {
  FlagHelp flag;
  for (const std::string& name : option.get_snames()) flag.names.push_back("-" + name);
  for (const std::string& name : option.get_lnames()) flag.names.push_back("--" + name);
  if (option.get_positional()) flag.names = {CLI::detail::to_lower(option.get_name(true))};
  flag.description = option.get_description();
  if (option.get_items_expected_max() > 0) describe_value(option, flag);
  std::vector<std::string> details;
  if (!flag.choices.empty()) {
    details.push_back(fmt::format("One of {}.", fmt::join(flag.choices, ", ")));
  }
  std::vector<std::string> excluded;
  for (const CLI::Option* other : option.get_excludes()) excluded.push_back(other->get_name());
  std::sort(excluded.begin(), excluded.end());
  if (!excluded.empty()) details.push_back(fmt::format("Excludes {}.", fmt::join(excluded, ", ")));
  for (const CLI::Option* other : option.get_needs()) {
    details.push_back(fmt::format("Requires {}.", other->get_name()));
  }
  if (!flag.value.empty() && !option.get_default_str().empty()) {
    details.push_back("Default: " + option.get_default_str());
  }
  flag.details = fmt::format("{}", fmt::join(details, " "));
  return flag;
}

std::vector<const CLI::Option*> visible_options(const CLI::App& command) {
  std::vector<const CLI::Option*> options = command.get_options();
  // An option group is a command without a name. It has a help flag of its own.
  for (const CLI::App* group :
       command.get_subcommands([](const CLI::App* one) { return one->get_name().empty(); })) {
    for (const CLI::Option* option : group->get_options()) {
      if (option != group->get_help_ptr()) options.push_back(option);
    }
  }
  std::erase_if(options, [](const CLI::Option* option) { return option->get_group().empty(); });
  return options;
}

// The sections are: arguments, common flags, one for each topic, other flags.
struct FlagPlace {
  std::size_t section = 0;
  std::size_t order = 0;
};

FlagPlace place_of(const CLI::Option& option, std::string_view common_flags) {
  if (option.get_positional()) return {.section = 0};
  const std::string name = option.get_name();
  if (common_flags.empty()) return {.section = 1, .order = name == "--help" ? 1U : 0U};
  if (const std::size_t at = position_in(common_flags, name); at != std::string::npos) {
    return {.section = 1, .order = at};
  }
  for (std::size_t topic = 0; topic < flag_topics.size(); ++topic) {
    const auto& [title, flags] = flag_topics[topic];
    const std::size_t at = position_in(flags, name);
    if (at != std::string::npos || (title == "Checks" && name.starts_with("--expect-"))) {
      return {.section = 2 + topic, .order = at};
    }
  }
  return {.section = 2 + flag_topics.size()};
}

}  // namespace

std::string FlagHelp::text() const {
  if (details.empty()) return description;
  const bool is_list = description.find('\n') != std::string::npos;
  return description + (is_list ? "\n" : ". ") + details;
}

std::vector<HelpSection> help_sections(const CLI::App& command) {
  const std::string_view common_flags = guide_of(command).common_flags;
  std::vector<HelpSection> sections{
      {.title = "Arguments", .is_common = true, .flags = {}},
      {.title = common_flags.empty() ? "Flags" : "Common flags", .is_common = true, .flags = {}}};
  for (const NamedFlags& topic : flag_topics) {
    sections.push_back({.title = std::string(topic.first), .is_common = false, .flags = {}});
  }
  sections.push_back({.title = "Other flags", .is_common = false, .flags = {}});
  std::vector<std::multimap<std::size_t, const CLI::Option*>> placed(sections.size());
  for (const CLI::Option* option : visible_options(command)) {
    const FlagPlace place = place_of(*option, common_flags);
    placed[place.section].emplace(place.order, option);
  }
  for (std::size_t i = 0; i < sections.size(); ++i) {
    for (const auto& entry : placed[i]) sections[i].flags.push_back(describe_flag(*entry.second));
  }
  std::erase_if(sections, [](const HelpSection& section) { return section.flags.empty(); });
  return sections;
}

std::string_view help_examples(const CLI::App& command) { return guide_of(command).examples; }

std::vector<const CLI::App*> visible_commands(const CLI::App& command) {
  return command.get_subcommands(
      [](const CLI::App* one) { return !one->get_name().empty() && !one->get_group().empty(); });
}

std::string command_path(const CLI::App& command) {
  std::string path = command.get_name();
  for (const CLI::App* above = command.get_parent(); above != nullptr;
       above = above->get_parent()) {
    path.insert(0, above->get_name() + " ");
  }
  return path;
}

}  // namespace bruit::cli
