#include "bruit/cli/flags/help_guide.h"

#include <string_view>
#include <vector>

namespace bruit::cli {
namespace {

constexpr std::string_view strategies_topic = "Built-in strategies";
constexpr std::string_view nodes_topic = "Nodes and servers";

// With its examples and common flags, the -h of each command must fit into 24 lines.
std::vector<terminal::CommandGuide> command_guides() {
  return {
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
       "--workload --bin --server --app --node-count --time-limit --rate --latency --nemesis "
       "--seed "
       "--virtual-time",
       "# Test an echo node for ten seconds\n"
       "bruit test -w echo --bin ./node.py --node-count 1 --time-limit 10\n"
       "# Test a broadcast node under network partitions\n"
       "bruit test -w broadcast --bin ./node.py --rate 10 --nemesis partition\n"
       "# Pass arguments to the node\n"
       "bruit test -w lin-kv --bin ./node -- --verbose\n",
       strategies_topic, "bruit sim"},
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
       "bruit hunt -w lin-kv --bin ./node --for 10min --kinds cut,pause\n",
       strategies_topic, "bruit sim", nodes_topic,
       "--bin --server --challenge --workload --consistency-models --complete --no-complete "
       "--skip-waiting --real-time --shared-files"},
      {"bruit hunt merge", "",
       "# Merge the results that eight shards wrote\n"
       "bruit hunt merge parts/hunt-*-of-8.json\n"
       "# Write their findings to a directory of the project\n"
       "bruit hunt merge parts/hunt-*-of-8.json --findings findings\n"},
      {"bruit replay", "--app --bin --server --inspect --tests --json --junit",
       "# Check a change against one finding\n"
       "bruit replay finding.txt --bin ./node.py\n"
       "# Run a directory of findings as a regression test\n"
       "bruit replay findings/*.txt --bin ./node --junit replay.xml -- {node}\n",
       strategies_topic, "bruit sim"},
      {"bruit serve", "",
       "# Serve ./store on port 8080, and print the URL with its token\n"
       "bruit serve\n"
       "# Serve another store on another port\n"
       "bruit serve --port 9000 --store some/store\n"},
      {"bruit report", "--output --trace --store --workload",
       "# Write the report of the last test\n"
       "bruit report latest\n"
       "# Write the report of a simulation's trace\n"
       "bruit report trace.jsonl.gz\n"},
      {"bruit check",
       "--workload --consistency-models --no-complete --workload-only --json --store",
       "# Check the last test again, by Maelstrom's rules alone\n"
       "bruit check latest --no-complete\n"
       "# Check a Jepsen history of a register for linearizability\n"
       "bruit check -w lin-kv --workload-only history.edn\n"},
      {"bruit sim",
       "--challenge --strategy --node-count --latency --rate --time-limit --nemesis --faults "
       "--seeds "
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
      {"bruit doctor", "",
       "# Try this machine, in the directory of your project\n"
       "bruit doctor\n"},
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
  };
}

std::vector<terminal::NamedFlags> flag_topics() {
  return {
      {"Applications",
       "--app --no-warm-starts --check-without-services --wait-for-check --end-outages-early "
       "--repeat-setup --check-at"},
      {"Inspection", "--inspect --at --run --heal --gdb --core --process"},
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
       "--complete --no-complete "
       "--require-proof --serving-nodes --reading-nodes --failover-grace --expect-*"},
      {"Time", "--date --check-repeat --event-limit --virtual-time --skip-waiting --real-time"},
      {"Network",
       "--latency --latency-dist --latency-matrix --latency-replay --regions --region-latency "
       "--capacity --network --subnet"},
      {nodes_topic,
       "--bin --server --sockets --challenge --node-count --exact-node-count --node --nodes "
       "--nodes-file --topology --start-spread --remove-after --random-options --keys"},
      {"Load of nodes and servers",
       "--workload --time-limit --rate --concurrency --key-count --max-txn-length "
       "--max-writes-per-key --only-operations --values --warm-up --client-timeout"},
      {strategies_topic,
       "--strategy --max-latency --median-latency --latency-hint --fan-out "
       "--sweep-interval --retain-for --retain-bytes --horizon --unreplicated-bytes "
       "--flush-interval "
       "--retry-first --retry-longest --queue-limit --log-limit --journal --sync --through-codec"},
      {"Accepted for compatibility with Maelstrom",
       "--no-ssh --leave-db-running --logging-json --strict-host-key-checking --username "
       "--password "
       "--ssh-private-key"},
  };
}

std::vector<terminal::NamedFlags> flag_value_names() {
  return {
      {"DURATION",
       "--time-limit --latency --nemesis-interval --recovery --region-latency --warm-up "
       "--client-timeout"},
      {"FILE", "--json --csv --nodes-file"},
      {"DIR", "--store"},
  };
}

std::vector<std::string_view> synonyms_of_names() {
  return {"--faults --kinds --nemesis",
          "--for --time-limit --time --timeout --duration",
          "--tests --test-count --seeds --runs --iterations",
          "--seed --seeds",
          "--node-count --nodes --node",
          "--app --config --file",
          "--bin --program --exec --command",
          "--jobs --parallel --threads --workers",
          "--store --output --out",
          "hunt search fuzz",
          "test hunt run",
          "sim simulate",
          "replay reproduce rerun"};
}

}  // namespace

const terminal::HelpGuide& help_guide() {
  static const terminal::HelpGuide guide{.commands = command_guides(),
                                         .topics = flag_topics(),
                                         .value_names = flag_value_names(),
                                         .synonyms = synonyms_of_names()};
  return guide;
}

}  // namespace bruit::cli
