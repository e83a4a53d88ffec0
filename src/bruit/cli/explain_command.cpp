// bruit explain: why a run is not valid; of broadcasts, why a value was late or lost and which
// message did it; of transactions and logs, all that is wrong with them.
#include <fmt/format.h>

#include <CLI/App.hpp>
#include <CLI/Error.hpp>
#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"
#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/recorded_history.h"
#include "bruit/cli/commands.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/cli/output/verdict_text.h"
#include "bruit/cli/stored/examined_run.h"
#include "bruit/cli/stored/listing_flags.h"
#include "bruit/cli/stored/run_folder.h"
#include "bruit/maelstrom/json.h"
#include "bruit/report/explanation_text.h"
#include "bruit/report/failure.h"
#include "bruit/report/message_counts.h"
#include "bruit/report/messages/stale_replies.h"
#include "bruit/report/read_run.h"
#include "bruit/report/story.h"
#include "bruit/terminal/screen.h"
#include "bruit/text/read_number.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/judge/results.h"
#include "bruit/workbench/record/verdict.h"
#include "bruit/workbench/trace/trace_reader.h"

namespace bruit::cli {
namespace {

namespace fs = std::filesystem;
namespace report = workbench::report;
using workbench::ElementId;

// Without a value: so many of the worst.
constexpr std::size_t worst_shown = 3;
constexpr std::size_t interval_lines = 150;
// Enough for hours of a busy cluster; bodies are not needed.
constexpr report::Bounds explain_bounds{.messages = 20'000'000,
                                        .body_bytes = 0,
                                        .node_body_bytes = 0,
                                        .client_body_bytes = 0,
                                        .arrivals = 50'000'000};

struct ExplainCommand {
  RunArgument run;
  std::string value;
  bool as_json = false;
  ListingFlags listing;

  ExaminedRun read(const fs::path& folder, const report::Bounds& bounds) const {
    // What is wrong with the files is for who gave them to mend.
    try {
      return examine_run(folder, run, bounds);
    } catch (const report::RunError& error) {
      throw CLI::ValidationError("RUN", error.what());
    } catch (const workbench::TraceError& error) {
      throw CLI::ValidationError("RUN", error.what());
    }
  }

  // Values that were broadcast, in the order of their broadcasts.
  static std::vector<ElementId> broadcast_values(const report::RunRecord& record) {
    std::vector<ElementId> values;
    std::vector<bool> seen(record.history.elements.size());
    for (const auto& op : record.history.ops) {
      const auto* element = std::get_if<ElementId>(&op.value);
      if (op.f != "broadcast" || element == nullptr || seen[*element]) continue;
      seen[*element] = true;
      values.push_back(*element);
    }
    return values;
  }

  ElementId find(const report::RunRecord& record, const std::vector<ElementId>& values) const {
    const auto& elements = record.history.elements;
    std::optional<ElementId> found = elements.find(value);
    const auto parsed = maelstrom::read_json(value);
    if (const auto* json = std::get_if<boost::json::value>(&parsed); json != nullptr && !found) {
      found = elements.find(maelstrom::canonical_json(*json));
    }
    if (found && std::find(values.begin(), values.end(), *found) != values.end()) return *found;
    if (values.empty()) throw CLI::ValidationError("VALUE", "nothing was broadcast in this run");
    throw CLI::ValidationError(
        "VALUE",
        fmt::format("no value {} was broadcast in this run; it has {}, from {} to {}{}", value,
                    workbench::count_of(values.size(), "value"), elements.text(values.front()),
                    elements.text(values.back()), nearest(elements, values)));
  }

  std::string nearest(const workbench::ElementTable& elements,
                      const std::vector<ElementId>& values) const {
    const auto wanted = read_number<std::int64_t>(value);
    if (!wanted) return "";
    std::optional<std::int64_t> best;
    const auto distance = [&](std::int64_t number) {
      return number > *wanted
                 ? static_cast<std::uint64_t>(number) - static_cast<std::uint64_t>(*wanted)
                 : static_cast<std::uint64_t>(*wanted) - static_cast<std::uint64_t>(number);
    };
    for (const ElementId element : values) {
      const auto number = read_number<std::int64_t>(elements.text(element));
      if (number && (!best || distance(*number) < distance(*best))) best = number;
    }
    return best ? fmt::format("; the nearest is {}", *best) : "";
  }

  // The verdict that the run stored. Maelstrom stores only :valid?, without reasons.
  static std::string verdict_text(const ExaminedRun& examined) {
    const report::RunRecord& record = examined.record;
    std::string both = report::describe_disagreement(record.results, examined.diagnosis.results);
    if (!both.empty()) both += '\n';
    if (const auto verdict = workbench::stored_verdict(record.results)) {
      const bool is_unknown = verdict->validity() == workbench::Validity::unknown;
      return fmt::format("{} {}.\n{}{}{}", is_unknown ? "Validity is" : "The test is",
                         verdict->line(), verdict->details(), verdict->kinds_line(), both);
    }
    if (!both.empty()) return both;
    if (record.results.at("valid?") == nullptr) {
      return record.passed == false ? "The test failed.\n" : "";
    }
    return fmt::format("The stored verdict is {}.\n", report::describe_validity(record.results));
  }

  // The reasons and the notes of a check, as `bruit check` prints them.
  static std::string check_text(const workbench::Judgement& diagnosis) {
    std::string text = diagnosis.words;
    if (text.empty() && !diagnosis.results.is_nil()) {
      text =
          workbench::validity_of(diagnosis.results) == workbench::Validity::valid
              ? "The checkers found no anomaly in the history.\n"
              : fmt::format("The verdict is {}.\n", report::describe_validity(diagnosis.results));
    }
    for (const std::string& note : diagnosis.notes) text += fmt::format("note: {}\n", note);
    return text;
  }

  // The record that follows values has no bodies, so a failed run is read again.
  std::string interval_text(const ExaminedRun& examined) const {
    if (!examined.record.has_trace || !report::find_failure(examined.record)) return {};
    const report::RunRecord record = report::read_run(examined.record.folder);
    return fmt::format(
        "{}\n(--all-messages lists the whole run, and --node, --from and --to a part of it.)\n\n{}",
        report::title_of_story(record), report::story_of(record, interval_lines, listing.echoes()));
  }

  static void note_missing_events(const report::RunRecord& record) {
    if (record.has_trace && !record.complete) {
      terminal::warn(
          "note: the trace has no last line: the run was interrupted, so later events are "
          "missing\n");
    }
    if (record.left_out > 0) {
      terminal::warn("note: the trace reached its limit; {} later events are not in it\n",
                     record.left_out);
    }
    if (record.messages.size() < record.message_count) {
      terminal::warn("note: only {} of {} messages are analysed\n", record.messages.size(),
                     record.message_count);
    }
  }

  int list_messages(const fs::path& folder) const {
    report::RunRecord record = read(folder, report::Bounds{}).record;
    if (!record.has_trace) {
      throw CLI::ValidationError(listing.given_flag(),
                                 "the run has no trace, so its messages are unknown");
    }
    if (const auto bounds = listing.bounds_for_interval(record))
      record = read(folder, *bounds).record;
    const std::string list =
        report::whole_story_of(record, listing.selection(record), listing.echoes());
    note_missing_events(record);
    if (list.empty()) terminal::warn("note: the selected part of the run has no events\n");
    print_fitted(stdout, list);
    return exit_valid;
  }

  // Runs whose values are not followed from node to node.
  int explain_as_a_whole(const ExaminedRun& examined, const fs::path& folder) const {
    const report::RunRecord& record = examined.record;
    if (!value.empty()) {
      throw CLI::ValidationError(
          "VALUE", fmt::format("runs of {} are explained as a whole; omit the value",
                               record.workload.empty() ? "this workload" : record.workload));
    }
    std::string words = check_text(examined.diagnosis);
    // Of transactions and logs there is more to say than the verdict's few lines.
    const auto workload = workbench::parse_workload(record.workload);
    const bool has_more =
        workload && (has_transactions(*workload) || workload == workbench::Workload::kafka);
    if (words.empty() && has_more && workbench::stored_verdict(record.results)) {
      words = check_text(check_history_or_run(folder, run.check));
    } else if (words.empty() && record.results.is_nil()) {
      words = "A trace has no reasons. Explain the directory of the run, or its history.\n";
    }
    words += report::note_on_stale_replies(record);
    const std::string interval = interval_text(examined);
    print(folder, examined,
          words + (words.empty() || interval.empty() ? "" : "\n") + interval);
    return exit_valid;
  }

  // Only a verdict of bruit has a first line of its own, which gets the colour.
  static void print_from_verdict(const report::RunRecord& record, const std::string& text) {
    const auto verdict = workbench::stored_verdict(record.results);
    if (!verdict) return print_fitted(stdout, text);
    print_verdict_text(stdout, exit_code_of(verdict->validity()), text);
  }

  void print(const fs::path& folder, const ExaminedRun& examined, const std::string& words) const {
    const std::string verdict = verdict_text(examined);
    if (as_json) {
      fmt::print("{}\n", boost::json::serialize(boost::json::object{
                             {"run", folder.string()}, {"verdict", verdict}, {"words", words}}));
    } else {
      print_from_verdict(examined.record,
                         verdict + (verdict.empty() || words.empty() ? "" : "\n") + words);
    }
  }

  int run_command() {
    try {
      return explain_run();
    } catch (const workbench::HistoryError& error) {
      throw CLI::ValidationError("RUN", error.what());
    }
  }

  int explain_run() {
    // After --trace FILE the only argument left is a value.
    if (!run.trace.empty() && value.empty() && run.run != RunArgument().run) {
      value = std::exchange(run.run, RunArgument().run);
    }
    const fs::path folder = run.folder();
    if (!listing.given_flag().empty()) return list_messages(folder);
    const ExaminedRun examined = read(folder, explain_bounds);
    const int code = explain_examined(examined, folder);
    if (!as_json && !examined.record.replay_finding.empty()) {
      fmt::print(
          "\nAfter a change, this command searches for the bug again:\n  {}\n"
          "This command runs only this test:\n  {}\n",
          workbench::fit_to_show(trim(examined.record.replay_finding)),
          workbench::fit_to_show(trim(examined.record.replay)));
    }
    return code;
  }

  int explain_examined(const ExaminedRun& examined, const fs::path& folder) const {
    const report::RunRecord& record = examined.record;
    const auto values = broadcast_values(record);
    const bool is_broadcast =
        record.workload.empty() ? record.has_trace || record.history.ops.empty() || !values.empty()
                                : record.workload == "broadcast";
    if (!is_broadcast) return explain_as_a_whole(examined, folder);
    if (record.history.ops.empty()) {
      if (verdict_text(examined).empty()) {
        throw CLI::ValidationError(
            "RUN", "the run has no client operations, so there is nothing to explain");
      }
      print(folder, examined, interval_text(examined));
      return exit_valid;
    }
    std::vector<ElementId> chosen;
    if (value.empty()) {
      chosen = report::worst_values(record, worst_shown);
    } else {
      chosen.push_back(find(record, values));
    }
    note_missing_events(record);
    if (as_json) {
      print_json(examined, chosen);
      return exit_valid;
    }
    if (value.empty()) {
      const std::string head = verdict_text(examined) + check_text(examined.diagnosis);
      if (!head.empty()) print_from_verdict(record, head + "\n");
      const std::string counts = report::describe_excess_messages(record);
      if (!counts.empty()) print_fitted(stdout, counts + "\n");
    }
    const std::string interval = value.empty() ? interval_text(examined) : "";
    // The story of a lost value has its cause. The messages around it are mostly about others.
    const auto verdict = workbench::stored_verdict(record.results);
    const bool is_loss = verdict && verdict->find(workbench::finding_kinds::lost_value) != nullptr;
    if (!interval.empty() && !is_loss) print_fitted(stdout, interval + "\n");
    if (values.empty()) {
      fmt::print("Nothing was broadcast in this run.\n");
      return exit_valid;
    }
    if (chosen.empty() && record.has_trace && !record.complete) {
      fmt::print("The trace ends early. No read missed a known value until then.\n");
    } else if (chosen.empty()) {
      const std::string subject =
          values.size() == 1 ? "The only value" : fmt::format("Each of {} values", values.size());
      print_fitted(stdout, subject + " was on time: every read that began after its "
                                     "acknowledgement returned it.\n");
    }
    for (std::size_t i = 0; i < chosen.size(); ++i) {
      if (i > 0) fmt::print("\n----\n\n");
      print_fitted(stdout, report::to_text(record, report::explain(record, chosen[i])));
    }
    if (!interval.empty() && is_loss) print_fitted(stdout, "\n----\n\n" + interval);
    return exit_valid;
  }

  void print_json(const ExaminedRun& examined, const std::vector<ElementId>& chosen) const {
    const report::RunRecord& record = examined.record;
    boost::json::array explanations;
    for (const ElementId element : chosen) {
      explanations.push_back(report::to_json(record, report::explain(record, element)));
    }
    const boost::json::object whole{
        {"run", record.folder},
        {"verdict", verdict_text(examined)},
        {"words", check_text(examined.diagnosis) + report::describe_excess_messages(record)},
        {"complete", !record.has_trace || record.complete},
        {"values", std::move(explanations)}};
    fmt::print("{}\n", boost::json::serialize(whole));
  }
};

}  // namespace

void add_explain_command(CLI::App& app, int& exit_code) {
  auto* command = app.add_subcommand(
      "explain", "Explain why a run is invalid, or why a broadcast value was late or lost");
  const auto state = std::make_shared<ExplainCommand>();
  add_run_argument(*command, state->run)->capture_default_str();
  command
      ->add_option("value", state->value,
                   "Explain this broadcast value. Default: the three worst values")
      ->type_name("VALUE");
  command->add_flag("--json", state->as_json, "Print JSON, with times in milliseconds");
  for (CLI::Option* option : state->listing.add_to(*command)) {
    option->excludes("--json")->excludes("value");
  }
  command->footer(
      "For workloads other than broadcast, it explains the run as a whole.\n"
      "It gives the reasons of `bruit check` for a history, for a run of Jepsen or Maelstrom, and "
      "for any run if a flag selects another check.\n"
      "Exit status: 0 explained, 254 bad arguments, no such run or value, or unreadable files.");
  command->callback([state, &exit_code] { exit_code = state->run_command(); });
}

}  // namespace bruit::cli
