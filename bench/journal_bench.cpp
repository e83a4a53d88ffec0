// What a journal costs: one node on pipes, with and without, side by side.
//
//     journal_bench [FOLDER]
//
// FOLDER, by default the current one, is where the journals are while this runs: the disk that is
// measured. Its own time for a sync is printed beside the rest. The limits are those that the
// project promises; the exit code is 1 if one is missed. See docs/library/journal.md.
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <future>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "bruit/journal/journal_file.h"
#include "bruit/journal/journal_folder.h"
#include "pipes.h"

namespace {

using bruit::bench::PipedProgram;
using Clock = std::chrono::steady_clock;
using Seconds = std::chrono::duration<double>;
using Milliseconds = std::chrono::duration<double, std::milli>;

bool all_met = true;

std::string limit_text(double value, double limit, bool at_least) {
  const bool met = at_least ? value >= limit : value <= limit;
  all_met = all_met && met;
  return fmt::format("  {} {:g} {}", at_least ? "≥" : "≤", limit, met ? "met" : "MISSED");
}

void report(const char* what, const std::string& without, const std::string& with,
            const std::string& limit = {}) {
  fmt::print("{:<48} {:>12} {:>12}{}\n", what, without, with, limit);
  std::fflush(stdout);
}

double quantile(std::vector<double> samples, double share) {
  std::sort(samples.begin(), samples.end());
  return samples[static_cast<std::size_t>(share * static_cast<double>(samples.size() - 1))];
}

// As a journal's log grows: some kilobytes at the end of a file, and a sync.
std::vector<double> sync_times(const std::filesystem::path& folder) {
  const std::string file = (folder / "sync").string();
  const int descriptor = ::open(file.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  std::vector<double> samples;
  const std::vector<char> block(8192, 'x');
  for (int i = 0; i < 500; ++i) {
    const auto start = Clock::now();
    if (::write(descriptor, block.data(), block.size()) != std::ssize(block) ||
        ::fsync(descriptor) != 0) {
      std::perror(file.c_str());
      std::exit(1);
    }
    samples.push_back(Milliseconds(Clock::now() - start).count());
  }
  ::close(descriptor);
  std::filesystem::remove(file);
  return samples;
}

struct Node {
  explicit Node(const std::filesystem::path& journal) {
    std::vector<std::string> command{BRUIT_BIN_DIR "/broadcast-3a"};
    if (!journal.empty()) command.insert(command.end(), {"--journal", journal.string()});
    const auto start = Clock::now();
    program.emplace(command);
    program->exchange(
        R"({"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}})"
        "\n",
        1);
    start_seconds = Seconds(Clock::now() - start).count();
  }
  static std::string broadcasts(std::uint64_t first, std::uint64_t count) {
    std::string lines;
    for (std::uint64_t i = first; i < first + count; ++i) {
      lines += fmt::format(
          R"({{"src":"c1","dest":"n1","body":{{"type":"broadcast","msg_id":{0},"message":{0}}}}})"
          "\n",
          i);
    }
    return lines;
  }
  // Values a second, with 500 to 1,000 requests outstanding.
  double throughput(std::uint64_t values) {
    constexpr std::uint64_t part = 500;
    const auto start = Clock::now();
    program->exchange(broadcasts(next, part), 0);
    for (std::uint64_t sent = part; sent < values; sent += part) {
      program->exchange(broadcasts(next + sent, part), part);
    }
    program->exchange({}, part);
    next += values;
    return static_cast<double>(values) / Seconds(Clock::now() - start).count();
  }
  std::vector<double> latencies(int requests) {
    std::vector<double> samples;
    for (int i = 0; i < requests; ++i) {
      std::this_thread::sleep_for(std::chrono::milliseconds(20));
      const std::string line = broadcasts(next++, 1);
      const auto start = Clock::now();
      program->exchange(line, 1);
      samples.push_back(Milliseconds(Clock::now() - start).count());
    }
    return samples;
  }

  std::optional<PipedProgram> program;
  double start_seconds = 0;
  std::uint64_t next = 0;
};

// Returns values per second. The journal is trimmed to 64 MiB in each transaction of 256 KiB.
double trimmed_throughput(const std::filesystem::path& file) {
  constexpr std::uint64_t values = 1'500'000;
  constexpr std::uint64_t counted_bytes = 128 + bruit::core::Retention::entry_overhead;
  constexpr std::uint64_t retained = (64 << 20) / counted_bytes;
  bruit::journal::JournalFile journal(file, {.members = {"n0"}, .node = {}});
  const bruit::core::Origin origin{{}, 1};
  const auto start = Clock::now();
  for (std::uint64_t next = 0; next < values;) {
    bruit::journal::Transaction transaction;
    while (transaction.records.size() * counted_bytes < (256 << 10)) {
      transaction.records.push_back({origin, next++, std::string(128, 'x')});
    }
    transaction.checkpoint = {{{origin, next - std::min(next, retained), next}}, {}};
    journal.commit(transaction);
  }
  return values / Seconds(Clock::now() - start).count();
}

void report_three_journals(const std::filesystem::path& folder) {
  std::vector<std::future<double>> runs;
  for (const char* name : {"a", "b", "c"}) {
    runs.push_back(std::async(std::launch::async, trimmed_throughput, folder / name));
  }
  std::vector<double> rates;
  rates.reserve(runs.size());
  for (auto& run : runs) rates.push_back(run.get());
  const double slowest = quantile(rates, 0);
  report("three trimmed journals, 128-byte values per second", "", fmt::format("{:.0f}", slowest),
         limit_text(slowest, 100'000, true));
  report("  each file, MB", "",
         fmt::format("{}", std::filesystem::file_size(folder / "a") / 1'000'000));
}

}  // namespace

int main(int argc, char** argv) {
  const std::filesystem::path base = argc > 1 ? argv[1] : ".";
  const std::filesystem::path folder =
      std::filesystem::absolute(base / fmt::format("journal-bench-{}", ::getpid()));
  std::filesystem::create_directories(folder);
  struct statfs system {};
  constexpr auto tmpfs = 0x01021994;
  if (::statfs(folder.c_str(), &system) == 0 && system.f_type == tmpfs) {
    fmt::print("{} is in memory (tmpfs): these are not the figures of a disk\n", base.string());
  }

  const std::vector<double> syncs = sync_times(folder);
  const double sync = quantile(syncs, 0.5);
  fmt::print("the disk of {}: 8 kB and a sync take {:.2f} ms, 99 %: {:.2f} ms\n\n",
             std::filesystem::absolute(base).string(), sync, quantile(syncs, 0.99));
  report("one node", "no journal", "journal");
  report_three_journals(folder);

  Node plain({});
  Node journaled(folder);
  constexpr std::uint64_t many = 200'000;
  const double with = journaled.throughput(many);
  report("values per second, 1,000 requests outstanding",
         fmt::format("{:.0f}", plain.throughput(many)), fmt::format("{:.0f}", with),
         limit_text(with, 20'000, true));
  const auto latency_without = plain.latencies(250);
  const auto latency_with = journaled.latencies(250);
  const double median = quantile(latency_with, 0.5);
  report("acknowledged after, 50 per second, median, ms",
         fmt::format("{:.2f}", quantile(latency_without, 0.5)), fmt::format("{:.2f}", median));
  report("  99 %, ms", fmt::format("{:.2f}", quantile(latency_without, 0.99)),
         fmt::format("{:.2f}", quantile(latency_with, 0.99)));
  report("  median, in syncs of this disk", "", fmt::format("{:.1f}", median / sync));

  constexpr std::uint64_t million = 1'000'000;
  plain.throughput(million - plain.next);
  journaled.throughput(million - journaled.next);
  const auto megabytes = [](const Node& node) {
    return fmt::format("{:.0f}", static_cast<double>(node.program->resident_kilobytes()) / 1024);
  };
  report("memory with 1,000,000 values, MB", megabytes(plain), megabytes(journaled));
  journaled.program.reset();
  const Node again(folder);
  report("start with them, s", fmt::format("{:.3f}", Node({}).start_seconds),
         fmt::format("{:.3f}", again.start_seconds), limit_text(again.start_seconds, 2, false));
  report("memory after that, MB", "", megabytes(again));
  report("the file, MB", "",
         fmt::format("{:.0f}", static_cast<double>(std::filesystem::file_size(
                                   bruit::journal::journal_path(folder, "n1"))) /
                                   1e6));
  std::filesystem::remove_all(folder);
  return all_met ? 0 : 1;
}
