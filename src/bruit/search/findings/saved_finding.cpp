#include "bruit/search/findings/saved_finding.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <limits>
#include <map>
#include <stdexcept>
#include <type_traits>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/plain_text.h"
#include "bruit/core/duration.h"
#include "bruit/search/findings/aim_words.h"
#include "bruit/search/findings/case_flags.h"
#include "bruit/search/findings/folded_files.h"
#include "bruit/search/findings/search_flags.h"
#include "bruit/search/other_seeds.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "bruit/workbench/faults/schedule_words.h"
#include "bruit/workbench/options/application.h"

namespace bruit::workbench {
namespace {

constexpr std::array<std::string_view, 4> subject_names{"program", "server", "strategy",
                                                        "application"};
constexpr std::array<std::string_view, 18> finding_keys{
    "finding",  "bruit",          "violation", "verdict",   "subject",     "program",
    "test",     "trace",          "hunt",      "hunt-seed", "found-after", "time-scale",
    "original", "original-fails", "aim",       "hosts",     "files",       "identity"};
constexpr std::string_view original_prefix = "#>";
// A file that was cut short would otherwise be a valid finding with a milder test.
constexpr std::string_view finding_end = "end of finding";
constexpr std::string_view wrapped_original =
    "expected \"#>\" at the start of the line. If the line above was wrapped, join it again";
constexpr std::string_view no_trace = "none";
constexpr std::size_t finding_value_max = 4096;
constexpr std::size_t verdict_size_max = 300;
// A finding is meant for version control. The hashes of files get the room that the rest leaves.
constexpr std::size_t finding_size_wanted = 4500;
constexpr std::size_t hash_digits = 16;
constexpr std::uint64_t found_after_max = 1'000'000'000'000;

bool is_name_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-';
}

std::string violation_name_of(const FailureKey& key) {
  std::string name = key.kind;
  std::ranges::replace_if(name, [](char c) { return !is_name_letter(c); }, '-');
  return name;
}

std::string printable(std::string_view text) {
  std::string result(text);
  std::ranges::replace_if(result, [](char c) { return c < ' ' || c > '~'; }, '?');
  return result;
}

// As the first word of a quoted request, such as "PUT /orders".
bool opens_request(std::string_view word) {
  return word.size() > 1 && word.front() == '"' &&
         std::ranges::all_of(word.substr(1), [](char c) { return c >= 'A' && c <= 'Z'; });
}

// A verdict can quote what a node printed, which may name the files of the machine.
std::string first_sentence_without_paths(std::string_view why) {
  why = take_line(why);
  why = why.substr(0, why.find(". "));
  std::vector<std::string> words = split_flags(why);
  bool is_target = false;
  for (std::string& word : words) {
    if (!is_target && word.size() > 1 && word.contains('/')) word = "<path>";
    is_target = opens_request(word);
  }
  std::string sentence = printable(fmt::to_string(fmt::join(words, " ")));
  if (sentence.size() > verdict_size_max)
    sentence.replace(verdict_size_max, sentence.size(), "...");
  return sentence;
}

Scenario parse_schedule_of(const HuntCase& test, std::string_view schedule) {
  const std::vector<std::string> nodes = test.node_names();
  return parse_scenario(
      schedule, {.nodes = nodes,
                 .clients = test.clients,
                 .time_limit = test.is_of_application() ? application_time_max : test.time_limit,
                 .workload = test.workload});
}

class FindingParser {
 public:
  explicit FindingParser(std::string_view bytes) : text_(to_plain_text(bytes)) {}

  SavedFinding parse() && {
    split_lines();
    SavedFinding finding;
    read_origin(finding);
    finding.files = std::move(files_);
    if (finding.subject == SavedFinding::Subject::application) hosts_ = read("hosts", parse_hosts);
    if (fields_.contains("files")) finding.has_private_files = read("files", parse_files);
    read_search(finding);
    finding.test = read_test("test", text_, finding.time_scale);
    finding.trace = read("trace", [](const std::string& value) {
      return ascii_lower(value) == no_trace ? std::string() : checked_hash(value);
    });
    if (trim(original_).empty())
      fail(last_line_, "the lines of the original test, which begin with \"#>\", are missing");
    finding.original = read_test("original", original_, finding.time_scale);
    finding.original_fails = read("original-fails", parse_rate);
    if (fields_.contains("aim")) {
      finding.original.aims =
          parse_aims(printable(fields_.at("aim").value), finding.original.scenario);
    }
    if (finding.original.workload != finding.test.workload) {
      fail(fields_.at("original").line, "the two tests have different workloads");
    }
    return finding;
  }

 private:
  struct Field {
    std::string value;
    std::size_t line = 0;
  };

  [[noreturn]] static void fail(std::size_t line, std::string_view what) {
    throw std::invalid_argument(fit_to_show(fmt::format("line {}: {}", line, what)));
  }

  // `original_` gets one line for each line of the file, so that its errors have the right number.
  void split_lines() {
    std::size_t number = 0;
    for (std::string_view rest = text_; !rest.empty(); original_ += '\n') {
      const std::string_view line = trim(take_line(rest));
      ++number;
      if (line.empty()) continue;
      last_line_ = number;
      if (line.contains('\x1b')) {
        fail(number,
             "the line has the colour codes of a terminal. Use the file that `bruit hunt` "
             "wrote, instead of a copy of the screen");
      }
      if (line.starts_with(original_prefix)) {
        original_ += line.substr(original_prefix.size());
        has_original_ = true;
      } else if (line.starts_with('#')) {
        read_comment(trim(line.substr(1)), number);
      } else if (!fields_.empty()) {
        check_start_of_schedule(line, number);
      } else if (line.contains("\"hunt_part\"")) {
        fail(number, "this is a part of a search. `bruit hunt merge` writes the finding in it");
      } else {
        fail(number, fmt::format("expected \"# finding: {}\" before \"{}\". `bruit hunt` writes a "
                                 "finding as finding.txt; pass a plain schedule to `bruit test`",
                                 finding_format, excerpt(line)));
      }
    }
    if (fields_.empty()) {
      throw std::invalid_argument(
          fmt::format("the file has no line \"# finding: {}\"", finding_format));
    }
    if (!has_end_) {
      fail(last_line_, fmt::format("the file ends without the line \"# {}\", so it was cut short",
                                   finding_end));
    }
  }

  // The schedule's own parser would report the rest of a wrapped comment in its terms.
  void check_start_of_schedule(std::string_view line, std::size_t number) {
    if (has_original_) fail(number, wrapped_original);
    if (std::exchange(has_schedule_, true) || ascii_lower(line).starts_with("scenario")) return;
    fail(number, fmt::format("expected a comment or \"scenario\", found \"{}\". If the line above "
                             "was wrapped, join it again",
                             excerpt(line)));
  }

  // Other comments are the user's notes.
  void read_comment(std::string_view comment, std::size_t number) {
    const std::size_t colon = comment.find(':');
    const std::string key = ascii_lower(trim(comment.substr(0, colon)));
    if (comment.starts_with("--") && comment.size() > 2 && comment[2] != '-' && comment[2] != ' ') {
      fail(number, "the line begins with a flag. If a line above was wrapped, join it again");
    }
    has_end_ = has_end_ || key == finding_end;
    if (has_original_ && !has_end_) fail(number, wrapped_original);
    if (colon == std::string_view::npos) return;
    const std::string_view value = trim(comment.substr(colon + 1));
    // In an earlier version, a note of the user's could begin with the key of a later one.
    if (key == "file" && format_ > 1) return read_file(value, number);
    if (std::ranges::count(finding_keys, key) == 0 || (key == "files" && format_ < 2) ||
        (key == "identity" && format_ < 3)) {
      return;
    }
    if (value.empty() && key != "hunt" && key != "verdict") {
      fail(number, key + " has no value. If the line was wrapped, join it again");
    }
    if (value.size() > finding_value_max) {
      fail(number, fmt::format("the value exceeds the limit of {} bytes", finding_value_max));
    }
    const auto [field, is_new] = fields_.try_emplace(key, Field{std::string(value), number});
    if (!is_new) {
      fail(number, fmt::format("\"{}\" is already in line {}. A file holds one finding, and a "
                               "comment of your own cannot begin with that word and a colon",
                               key, field->second.line));
    }
    if (key == "finding") format_ = read(key, check_format);
  }

  void read_file(std::string_view value, std::size_t number) {
    const std::vector<std::string> words = split_flags(value);
    try {
      if (words.size() != 2) {
        throw std::invalid_argument(
            "expected a hash and a name. If the line was wrapped, join it again");
      }
      files_.emplace(path_of_schedule_word(words.back()), checked_hash(words.front()));
    } catch (const std::invalid_argument& error) {
      fail(number, fmt::format("file: {}", error.what()));
    }
  }

  static std::uint64_t check_format(const std::string& value) {
    const std::uint64_t format = parse_count(value, 1, std::numeric_limits<std::uint32_t>::max());
    if (format <= finding_format) return format;
    throw std::invalid_argument(
        fmt::format("the finding has format {}, but this bruit reads only up to format {}. Use a "
                    "newer release",
                    format, finding_format));
  }

  // Adds the number of the key's line to an error of `convert`.
  template <typename Convert>
  std::invoke_result_t<Convert, const std::string&> read(const std::string& key,
                                                         const Convert& convert) const {
    const auto field = fields_.find(key);
    if (field == fields_.end()) {
      throw std::invalid_argument(fmt::format("the file has no line \"# {}: ...\"", key));
    }
    try {
      return convert(field->second.value);
    } catch (const std::invalid_argument& error) {
      fail(field->second.line, fmt::format("{}: {}", key, error.what()));
    }
  }

  static std::string checked_hash(const std::string& value) {
    std::string hash = ascii_lower(value);
    if (hash.size() != hash_digits || hash.find_first_not_of("0123456789abcdef") < hash.size()) {
      throw std::invalid_argument(
          fmt::format("\"{}\" is not a hash of {} digits", excerpt(value), hash_digits));
    }
    return hash;
  }

  static std::uint32_t parse_rate(std::string_view value) {
    const std::size_t slash = value.find('/');
    if (slash > value.size() || trim(value.substr(slash + 1)) != std::to_string(other_seed_count)) {
      throw std::invalid_argument(
          fmt::format("expected a count of failures such as 7/{}, found \"{}\"", other_seed_count,
                      excerpt(value)));
    }
    return static_cast<std::uint32_t>(
        parse_count(trim(value.substr(0, slash)), 0, other_seed_count));
  }

  static std::set<std::string> parse_violations(std::string value) {
    std::ranges::replace(value, ',', ' ');
    const std::vector<std::string> names = split_flags(value);
    const auto is_name = [](const std::string& name) {
      return !name.empty() && std::ranges::all_of(name, is_name_letter);
    };
    if (names.empty() || !std::ranges::all_of(names, is_name)) {
      throw std::invalid_argument("expected kinds of violation, such as lost-value");
    }
    return {names.begin(), names.end()};
  }

  static std::set<std::string> parse_identities(std::string value) {
    std::ranges::replace(value, ',', ' ');
    std::set<std::string> identities;
    for (const std::string& word : split_flags(value)) identities.insert(checked_hash(word));
    if (identities.empty()) throw std::invalid_argument("expected a hash");
    return identities;
  }

  static std::vector<std::string> parse_hosts(const std::string& value) {
    std::vector<std::string> names = split_flags(value);
    if (names.empty() || names.front() != step_host_name ||
        std::set(names.begin(), names.end()).size() < names.size()) {
      throw std::invalid_argument(
          fmt::format("expected {} and the hosts of the services, each once", step_host_name));
    }
    return names;
  }

  static bool parse_files(const std::string& value) {
    const std::string word = ascii_lower(value);
    if (word == "private" || word == "shared") return word == "private";
    throw std::invalid_argument("expected private or shared");
  }

  void read_origin(SavedFinding& finding) const {
    read("finding", check_format);
    finding.version = read("bruit", printable);
    finding.violations = read("violation", parse_violations);
    if (format_ > 2) finding.identities = read("identity", parse_identities);
    finding.verdict = read("verdict", printable);
    finding.program = read("program", checked_hash);
    finding.subject = read("subject", [](const std::string& value) {
      const auto name = std::ranges::find(subject_names, ascii_lower(value));
      if (name == subject_names.end()) {
        throw std::invalid_argument(fmt::format("expected {}", fmt::join(subject_names, " or ")));
      }
      return static_cast<SavedFinding::Subject>(name - subject_names.begin());
    });
    // Version 5 has changed only the identities of applications.
    if (format_ == 3 || (format_ == 4 && finding.subject == SavedFinding::Subject::application)) {
      finding.identity_format = format_;
    }
  }

  void read_search(SavedFinding& finding) const {
    finding.search = read("hunt", [](const std::string& value) {
      std::vector<std::string> words = split_flags(value);
      check_search_flags(words);
      return words;
    });
    finding.search_line = fields_.at("hunt").line;
    finding.search_seed = read("hunt-seed", [](const std::string& value) {
      return parse_count(value, 0, std::numeric_limits<std::uint64_t>::max());
    });
    finding.found_after = read("found-after", [](const std::string& value) {
      return parse_count(value, 1, found_after_max);
    });
    finding.time_scale = read("time-scale", [](const std::string& value) {
      const Duration scale = core::parse_duration(value);
      if (scale >= time_scale_min && scale <= std::chrono::hours(1)) return scale;
      throw std::invalid_argument(
          fmt::format("expected a time from {} to 1h", core::format_duration(time_scale_min)));
    });
  }

  HuntCase read_test(const std::string& key, std::string_view schedule, Duration scale) const {
    HuntCase test = read(key, [&](const std::string& value) {
      const std::vector<std::string> flags = split_flags(value);
      return hosts_.empty() ? parse_case_flags(flags, scale)
                            : parse_application_flags(flags, hosts_);
    });
    try {
      test.scenario = parse_schedule_of(test, schedule);
    } catch (const ScenarioError& error) {
      throw std::invalid_argument(error.what());
    }
    return test;
  }

  std::string text_;
  std::string original_;
  std::map<std::string, Field> fields_;
  std::uint64_t format_ = 0;
  FileHashes files_;
  std::vector<std::string> hosts_;  // of an application
  std::size_t last_line_ = 0;       // that is not blank
  bool has_schedule_ = false;
  bool has_original_ = false;
  bool has_end_ = false;
};

}  // namespace

std::set<std::string> violations_of(const TestOutcome& outcome) {
  std::set<std::string> names;
  for (const FailureKey& key : outcome.failures) names.insert(violation_name_of(key));
  return names;
}

std::set<std::string> identities_of(const TestOutcome& outcome) {
  std::set<std::string> identities;
  for (const FailureKey& key : outcome.failures) identities.insert(identity_of(key));
  return identities;
}

// Version 3 has other messages for the tests of some runners, so only their kind can be compared.
bool SavedFinding::has_failure(FailureKey key) const {
  if (knows_identities()) return identities.contains(identity_of(key));
  if (!violations.contains(violation_name_of(key))) return false;
  if (!key.command.empty() || !key.shape.empty()) key.service.clear();
  key.origin.context.clear();
  const bool has_test = identity_format == 3 && !std::exchange(key.origin, {}).test.empty();
  return identities.empty() || has_test || identities.contains(identity_of(key));
}

void SavedFinding::set_failure(const HuntCase& failed, const TestOutcome& outcome) {
  test = failed;
  has_private_files = outcome.record.seen.application.files.are_private;
  violations = violations_of(outcome);
  identities = identities_of(outcome);
  identity_format = finding_format;
  verdict = first_sentence_without_paths(outcome.why);
  trace = outcome.is_repeatable() ? outcome.record.repeatability.trace_hash : std::string();
}

void SavedFinding::adopt_hosts(const std::vector<std::string>& hosts) {
  for (HuntCase* const each : {&test, &original}) {
    const std::string schedule = schedule_of(*each);
    each->hosts = hosts;
    each->nodes = static_cast<std::uint32_t>(hosts.size());
    each->scenario = parse_schedule_of(*each, schedule);
  }
}

std::string to_text(const SavedFinding& finding) {
  std::string text;
  const auto add = [&](std::string_view key, const auto& value) {
    text += trim(fmt::format("# {}: {}", key, value));
    text += '\n';
  };
  std::uint64_t format = finding.identity_format;
  if (finding.identities.empty()) format = finding.test.is_of_application() ? 2 : 1;
  add("finding", format);
  add("bruit", finding.version);
  add("violation", fmt::to_string(fmt::join(finding.violations, ",")));
  if (!finding.identities.empty())
    add("identity", fmt::to_string(fmt::join(finding.identities, ",")));
  add("verdict", finding.verdict);
  add("subject", subject_names.at(static_cast<std::size_t>(finding.subject)));
  add("program", finding.program);
  if (finding.test.is_of_application()) {
    add("hosts", fmt::to_string(fmt::join(finding.test.hosts, " ")));
    add("files", finding.has_private_files ? "private" : "shared");
  }
  add("test", fmt::to_string(fmt::join(recorded_flags_of(finding.test), " ")));
  add("trace", finding.trace.empty() ? no_trace : std::string_view(finding.trace));
  add("hunt", fmt::to_string(fmt::join(finding.search, " ")));
  add("hunt-seed", finding.search_seed);
  add("found-after", finding.found_after);
  add("time-scale", core::format_duration(finding.time_scale));
  add("original", fmt::to_string(fmt::join(recorded_flags_of(finding.original), " ")));
  add("original-fails", fmt::format("{}/{}", finding.original_fails, other_seed_count));
  if (!finding.original.aims.empty()) add("aim", printable(to_text(finding.original.aims)));
  text += schedule_of(finding.test);
  std::string end;
  const std::string original = schedule_of(finding.original);
  for (std::string_view rest = original; !rest.empty();) {
    end += fmt::format("{} {}\n", original_prefix, take_line(rest));
  }
  end += fmt::format("# {}\n", finding_end);
  const std::size_t room =
      finding_size_wanted - std::min(finding_size_wanted, text.size() + end.size());
  for (const auto& [name, hash] : fold_files(finding.files, room)) {
    add("file", fmt::format("{} {}", hash, schedule_word_of_path(name)));
  }
  return text + end;
}

SavedFinding parse_finding(std::string_view bytes) { return FindingParser(bytes).parse(); }

}  // namespace bruit::workbench
