#include "bruit/workbench/runs/repeat_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <vector>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/figures.h"
#include "bruit/checkers/history/store.h"
#include "bruit/workbench/runs/fault_horizon.h"
#include "bruit/workbench/runs/sandboxed_run.h"
#include "bruit/workbench/trace/trace_hash.h"

namespace bruit::workbench {
namespace {

struct LineDifference {
  std::string file;
  std::uint64_t number = 0;  // from 1
  std::string first{};
  std::string second{};

  // Of a line of packets.log or messages.log, which begins with its time.
  double time() const {
    constexpr double never = 1e18;
    const auto time_of = [](const std::string& line) {
      return line.empty() ? never : std::strtod(line.c_str(), nullptr);
    };
    return std::min(time_of(first), time_of(second));
  }
};

std::optional<LineDifference> first_difference(const std::filesystem::path& one,
                                               const std::filesystem::path& other,
                                               const std::string& file) {
  std::ifstream first(one / file, std::ios::binary);
  std::ifstream second(other / file, std::ios::binary);
  for (std::uint64_t number = 1; first || second; ++number) {
    LineDifference lines{file, number};
    std::getline(first, lines.first);
    std::getline(second, lines.second);
    if (lines.first != lines.second) return lines;
  }
  return std::nullopt;
}

// Shows the start of each line, and the surroundings of the first byte that differs.
std::string describe_difference(const LineDifference& lines) {
  constexpr std::size_t context = 60;
  const auto at = static_cast<std::size_t>(std::ranges::mismatch(lines.first, lines.second).in1 -
                                           lines.first.begin());
  const auto show = [at](const std::string& line) -> std::string {
    if (line.empty()) return "(nothing)";
    if (at <= 2 * context) return excerpt(line.substr(0, at + context));
    return excerpt(line.substr(0, context) + " ... " + line.substr(at - context, 2 * context));
  };
  return fmt::format("\n  line {} of {}:\n    first run:  {}\n    second run: {}", lines.number,
                     lines.file, show(lines.first), show(lines.second));
}

// The earlier of the first packet and the first message that differ, and the first log that does.
std::string describe_differences(const TestOptions& options, const std::filesystem::path& one,
                                 const std::filesystem::path& other) {
  std::optional<LineDifference> earliest = first_difference(one, other, "packets.log");
  const std::optional<LineDifference> message = first_difference(one, other, "messages.log");
  if (message && (!earliest || message->time() < earliest->time())) earliest = message;
  std::string text = earliest ? describe_difference(*earliest) : "";
  if (earliest && earliest->file == "packets.log" && !options.environment.keeps_payloads) {
    text += "\n    To see the bytes of these packets, add --keep-payloads.";
  }
  for (const std::string& node : options.load.nodes) {
    for (const char* const ending : {".server.log", ".log"}) {
      if (const auto lines = first_difference(one, other, "node-logs/" + node + ending)) {
        return text + describe_difference(*lines);
      }
    }
  }
  return text;
}

}  // namespace

RepeatCheck::RepeatCheck(const TestOptions& options, const std::filesystem::path& folder)
    : options_(options), folder_(folder), messages_(std::in_place, folder / "messages.log") {}

void RepeatCheck::on_sent(const Packet& packet) {
  const auto* const body = std::get_if<JsonBody>(&packet.payload);
  if (body == nullptr || !packet.source.is_node() || !messages_) return;
  messages_->write_line(fmt::format("{:.6f} {} > {} {}",
                                    seconds_of(packet.sent_at.time_since_epoch()),
                                    name_of(packet.source, options_.load),
                                    name_of(packet.destination, options_.load), body->text));
}

std::optional<std::string> RepeatCheck::run_again(
    const Program& program, VirtualTimeReport& first,
    const std::function<void(const Progress&)>& on_progress, const std::atomic<bool>* stop) {
  const std::filesystem::path folder = folder_ / "second-run";
  std::filesystem::create_directories(folder / "node-logs");
  TestOptions options = without_warm_starts(options_);
  options.environment.log_stderr = false;
  RepeatCheck messages(options, folder);
  ConductLog conduct(options);
  TraceHash hash;
  EventLogs logs;
  for (EventLog* const log : std::initializer_list<EventLog*>{&messages, &conduct, &hash}) {
    logs.add(log);
  }
  Engine engine(options, &logs);
  VirtualTimeReport second =
      *run_sandboxes(engine, conduct, program, folder / "node-logs", on_progress, stop)
           .virtual_time;
  second.set_trace_hash(hash.value());
  messages_.reset();
  messages.messages_.reset();
  if (stop != nullptr && *stop) return "The second run was interrupted, so nothing was compared.";
  const std::string differences = describe_differences(options, folder_, folder);
  if (differences.empty() && first.trace_hash == second.trace_hash) {
    first.note_same_second_run();
    remove_tree(folder);
    return std::nullopt;
  }
  first.obstacles.emplace_back("a second run differed");
  return "A second run with the same seed differed. Its logs are in second-run/ of the run." +
         differences;
}

}  // namespace bruit::workbench
