#include "bruit/cli/hunt/hunt_merge.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <filesystem>
#include <map>
#include <memory>
#include <span>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/input_file.h"
#include "bruit/basics/phrases.h"
#include "bruit/basics/say.h"
#include "bruit/checkers/history/store.h"
#include "bruit/cli/hunt/kept_run.h"
#include "bruit/cli/output/command_line.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/cli/output/junit.h"
#include "bruit/cli/output/output_file.h"
#include "bruit/cli/output/search/hunt_report.h"
#include "bruit/cli/output/search/summary_report.h"
#include "bruit/cli/output/verdict_text.h"
#include "bruit/search/findings/merged_search.h"
#include "bruit/search/findings/summary_json.h"

namespace bruit::cli {
namespace {

using workbench::count_of;
using workbench::HuntPart;
using workbench::MergedFinding;
using workbench::OpenShard;

// Every search begins with mild tests, so many short shards try less than one long one.
constexpr std::uint64_t advised_shard_tests = 100;
constexpr std::size_t open_shards_shown = 20;

class MergeReport {
 public:
  MergeReport(std::span<const HuntPart> parts, std::filesystem::path folder)
      : search_(workbench::merge_parts(parts)), folder_(std::move(folder)) {}

  const std::vector<MergedFinding>& findings() const { return search_.findings; }
  std::string file_of(const MergedFinding& each) const { return folder_ / each.file_name; }

  int status() const {
    if (search_.has_failure()) return exit_invalid;
    return search_.open_shards.empty() ? exit_valid : exit_unknown;
  }

  std::string text() const {
    const std::string runs = count_of(search_.summary.runs, "run");
    const std::string shards = search_.parts.size() == count()
                                   ? count_of(count(), "shard")
                                   : fmt::format("{} of {} shards", search_.parts.size(), count());
    std::string headline = fmt::format("Nothing found in {} of {}.\n", runs, shards);
    if (status() == exit_unknown) {
      headline = fmt::format("The search is inconclusive after {} of {}.\n", runs, shards);
    } else if (status() == exit_invalid) {
      headline = fmt::format("Found {} of failure in {}.\n",
                             count_of(search_.groups().size(), "kind"), shards);
    }
    return headline + (status() == exit_invalid ? "" : describe_coverage()) +
           describe_ignored(search_.summary) + describe_remarks(search_.summary.remarks) +
           describe_findings() + describe_open_shards();
  }

  boost::json::object json() const {
    boost::json::array found;
    for (const MergedFinding& each : search_.findings) {
      const auto& [part, finding, text, name, late] = each;
      found.push_back(boost::json::object{{"file", file_of(each)},
                                          {"shard", part->shard.index},
                                          {"violation", kind_of(finding)},
                                          {"why", finding.verdict},
                                          {"doubtful", part->status != exit_invalid}});
      if (!late.empty()) {
        found.back().as_object()["late_check"] = late;
      }
    }
    boost::json::array open;
    for (const OpenShard& shard : search_.open_shards) {
      open.push_back(
          boost::json::object{{"shard", shard.index}, {"state", shard.state}, {"why", shard.why}});
    }
    boost::json::object whole{{"shards", count()},
                              {"seed", search_.parts.front()->seed},
                              {"found", status() == exit_invalid},
                              {"inconclusive", status() == exit_unknown},
                              {"fewest_runs", search_.fewest_runs}};
    add_summary(search_.summary, whole);
    whole["untried"] =
        boost::json::array(search_.untried_kinds.begin(), search_.untried_kinds.end());
    whole["findings"] = std::move(found);
    whole["open_shards"] = std::move(open);
    return whole;
  }

  std::vector<JunitCase> junit_cases() const {
    std::map<std::uint64_t, JunitCase> cases;
    for (const HuntPart* const part : search_.parts) {
      const boost::json::value* const seconds = part->result.if_contains("seconds");
      const workbench::SearchSummary summary = workbench::summary_in(part->result);
      cases[part->shard.index].seconds =
          seconds != nullptr && seconds->is_double() ? seconds->get_double() : 0;
      cases[part->shard.index].output =
          describe_ignored(summary) + describe_remarks(summary.remarks);
    }
    for (const OpenShard& shard : search_.open_shards) {
      cases[shard.index].outcome = JunitCase::Outcome::unknown;
      cases[shard.index].why = describe_open_shard(shard);
    }
    for (const MergedFinding& each : search_.findings) {
      if (each.part->status != exit_invalid) continue;
      JunitCase& shard = cases[each.part->shard.index];
      shard.outcome = JunitCase::Outcome::failed;
      shard.why += fmt::format("{}{}\n{}", shard.why.empty() ? "" : "\n\n", describe_verdict(each),
                               replay_command_for(file_of(each), each.part->subject));
    }
    std::vector<JunitCase> list;
    for (auto& [index, each] : cases) {
      each.name = fmt::format("shard {} of {}", index, count());
      list.push_back(std::move(each));
    }
    return list;
  }

 private:
  std::uint64_t count() const { return search_.shard_count; }

  static std::string kind_of(const workbench::SavedFinding& finding) {
    return fmt::to_string(fmt::join(finding.violations, ","));
  }

  static std::string describe_verdict(const MergedFinding& each) {
    return each.finding.verdict + (each.late_check.empty() ? "" : "\n" + each.late_check);
  }

  std::string describe_coverage() const {
    const workbench::SearchSummary& summary = search_.summary;
    if (summary.runs == 0) return {};
    std::string text = describe_tests_by_fault(summary);
    if (const std::vector<std::string>& untried = search_.untried_kinds; !untried.empty()) {
      text += "No shard tried " + workbench::enumerate(untried, untried.size(), "or") + ".\n";
    }
    text +=
        fmt::format("Long tests: {}. Inconclusive tests: {}.\nThe shortest shard had {}.",
                    summary.long_tests, summary.undecided, count_of(search_.fewest_runs, "run"));
    const bool divides_rounds = search_.parts.front()->result.contains("application");
    if (divides_rounds || search_.fewest_runs >= advised_shard_tests) return text + "\n";
    return fmt::format("{} Every shard begins with mild tests, so give each at least {}.\n", text,
                       advised_shard_tests);
  }

  std::string describe_findings() const {
    if (search_.findings.empty()) return {};
    std::string text;
    for (const std::vector<const MergedFinding*>& group : search_.groups()) {
      const workbench::SavedFinding& smallest = group.front()->finding;
      text += fmt::format("\n{}, in {}. The smallest: {}\n", kind_of(smallest),
                          count_of(group.size(), "shard"), describe_verdict(*group.front()));
      for (const MergedFinding* each : group) {
        text += fmt::format("  {}  shard {}: {}{}\n", file_of(*each), each->part->shard.index,
                            in_words(size_of(each->finding.test)),
                            each->part->status == exit_invalid ? "" : " (inconclusive)");
      }
    }
    const MergedFinding& first = search_.findings.front();
    text += fmt::format(
        "\nThis command shows the smallest failure:\n\n  {}\n",
        workbench::fit_to_show(replay_command_for(file_of(first), first.part->subject)));
    if (search_.findings.size() == 1) return text;
    return text +
           "\nOne kind of failure can have several causes. To tell them apart, fix one bug and "
           "replay all findings.\n";
  }

  std::string describe_open_shard(const OpenShard& shard) const {
    const auto own = std::ranges::lower_bound(
        search_.parts, shard.index, {}, [](const HuntPart* part) { return part->shard.index; });
    const bool has_own = own != search_.parts.end() && (*own)->shard.index == shard.index;
    const HuntPart& model = has_own ? **own : *search_.parts.front();
    std::vector<std::string> words{"bruit", "hunt", "--shard",
                                   fmt::format("{}/{}", shard.index, count())};
    words.append_range(model.flags);
    words.append_range(model.subject);
    return fmt::format(
        "Shard {} is {}{}{}{}\n  {}\n", shard.index, shard.state, shard.why.empty() ? "" : ": ",
        shard.why, shard.why.ends_with('.') ? "" : ".", workbench::fit_to_show(shell_line(words)));
  }

  std::string describe_open_shards() const {
    std::string text = search_.open_shards.empty() ? "" : "\n";
    for (std::size_t i = 0; i < std::min(search_.open_shards.size(), open_shards_shown); ++i) {
      text += describe_open_shard(search_.open_shards[i]);
    }
    if (search_.open_shards.size() <= open_shards_shown) return text;
    return fmt::format("{}--json lists {} without a result.\n", text,
                       count_of(search_.open_shards.size() - open_shards_shown, "more shard"));
  }

  workbench::MergedSearch search_;
  std::filesystem::path folder_;
};

constexpr std::string_view usual_findings_folder = "store/findings";

struct HuntMergeCommand {
  std::vector<std::string> files;
  std::string folder{usual_findings_folder};
  std::string json_file;
  std::string junit_file;

  std::vector<HuntPart> read_parts() const {
    std::vector<HuntPart> parts;
    for (const std::string& file : files) {
      if (std::error_code ignored; std::filesystem::is_directory(file, ignored)) {
        throw std::invalid_argument(fmt::format("{} is a directory. Name the parts in it, as in {}",
                                                file,
                                                (std::filesystem::path(file) / "*.json").string()));
      }
      const std::string bytes = workbench::read_text(file, workbench::hunt_part_limit);
      try {
        parts.push_back(workbench::parse_hunt_part(bytes));
      } catch (const std::invalid_argument& error) {
        throw std::invalid_argument(fmt::format("{}: {}", file, error.what()));
      }
    }
    workbench::check_parts_match(parts, files);
    return parts;
  }

  int run() const {
    std::FILE* const out = check_outputs({{"--json", json_file}, {"--junit", junit_file}});
    remove_old_outputs({{"--json", json_file}, {"--junit", junit_file}});
    const std::vector<HuntPart> parts = read_parts();
    const MergeReport search(parts, folder);
    if (!search.findings().empty()) {
      if (folder == usual_findings_folder)
        workbench::make_store(std::filesystem::path(folder).parent_path());
      make_output_folder("--findings", folder);
    }
    for (const MergedFinding& each : search.findings()) {
      write_text("--findings", search.file_of(each), each.text);
    }
    print_verdict_text(out, search.status(), search.text());
    if (!json_file.empty()) {
      write_text("--json", json_file, boost::json::serialize(search.json()) + "\n");
    }
    if (!junit_file.empty()) {
      write_text("--junit", junit_file, junit_xml("bruit hunt merge", search.junit_cases()));
    }
    return search.status();
  }
};

}  // namespace

CLI::App* add_hunt_merge_command(CLI::App& hunt, int& exit_code) {
  auto* command =
      hunt.add_subcommand("merge", "Merge the results that the shards of a search wrote");
  const auto state = std::make_shared<HuntMergeCommand>();
  command->add_option("PART", state->files, "Merge these files, one from each shard")
      ->required()
      ->type_name("FILE");
  command->add_option("--findings", state->folder, "Write the findings to this directory")
      ->type_name("DIR")
      ->capture_default_str();
  command->add_option("--json", state->json_file, "Write the result as JSON (- for stdout)")
      ->type_name("FILE");
  command->add_option("--junit", state->junit_file, "Write a JUnit XML report (- for stdout)")
      ->type_name("FILE");
  command->footer(
      "See docs/workbench/continuous-integration.md.\n"
      "Exit status: 0 every shard found nothing, 1 a shard found a failure, 2 a shard is missing, "
      "unfinished or inconclusive, 254 invalid arguments or mismatched parts.");
  command->callback([state, &exit_code] { exit_code = state->run(); });
  return command;
}

}  // namespace bruit::cli
