#include "bruit/cli/command_line.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <exception>
#include <filesystem>
#include <sstream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/basics/say.h"
#include "bruit/cli/commands.h"
#include "bruit/cli/flags/complete_flags.h"
#include "bruit/cli/flags/help_guide.h"
#include "bruit/cli/flags/recording_flags.h"
#include "bruit/cli/hints/argument_check.h"
#include "bruit/cli/hints/missing_capabilities.h"
#include "bruit/cli/hints/stray_argument.h"
#include "bruit/cli/output/build_name.h"
#include "bruit/cli/output/command_line.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/cli/output/manual_page.h"
#include "bruit/cli/run_test_command.h"
#include "bruit/platform/files.h"
#include "bruit/terminal/flags/every_option.h"
#include "bruit/terminal/help_formatter.h"
#include "bruit/terminal/hints.h"
#include "bruit/terminal/screen.h"
#include "bruit/text/typed_text.h"

namespace bruit::cli {
namespace {

// CLI11 would only say of a misspelt command that one is required.
void check_command(const CLI::App& app, const std::string& word) {
  std::string hint = word == "merge" ? "Did you mean hunt merge or sweep merge?" : "";
  if (word.find_first_of("./") != std::string::npos) hint = hint_for_argument(app, word);
  const std::string error = terminal::describe_unknown_command(word, app, help_guide(), hint);
  if (!error.empty()) throw std::invalid_argument(error);
}

std::string hint_for_unknown_flag(const CLI::App& command, const std::string& flag) {
  const terminal::FlagHint hint = terminal::hint_for_flag(flag, command, help_guide());
  if (std::string key = hint_for_key(command, flag); hint.is_guess && !key.empty()) return key;
  const bool names_no_flag = hint.text.empty() || hint.names_other_commands;
  return names_no_flag && command.get_name() == "replay"
             ? "A finding has the flags of its search. Arguments for the node go after --"
             : hint.text;
}

std::string hint_for_extra_argument(const CLI::App& command) {
  const std::vector<std::string> extras = command.remaining();
  const bool knows_only_strategies = command.get_name() == "sim" || command.get_name() == "sweep" ||
                                     command.get_name() == "explore";
  if (extras.empty()) return {};
  if (command.get_name() == "serve" && !extras.front().starts_with('-')) {
    const bool is_port = is_bare_number(extras.front());
    return fmt::format("Did you mean {}?",
                       shell_line({is_port ? "--port" : "--store", extras.front()}));
  }
  if (!knows_only_strategies) return {};
  std::string hint = hint_for_argument(command, extras.front());
  if (!hint.empty() || !extras.front().contains('/')) return hint;
  return "To test a program, run: bruit test --bin " + extras.front();
}

// After an unknown flag, CLI11 may blame its value, or the words that follow `--`.
std::string describe_extras(const CLI::ExtrasError& error, const CLI::App& app,
                            const std::vector<std::string>& words) {
  const CLI::App& command = terminal::chosen_command(app);
  const std::string flag = terminal::first_unknown_flag(command, words);
  const std::string hint =
      flag.empty() ? hint_for_extra_argument(command) : hint_for_unknown_flag(command, flag);
  return fmt::format(
      "{}\n{}{}Run with --help for more information.\n",
      flag.empty() ? error.what() : CLI::ExtrasError(std::vector{flag}).what(),
      hint, hint.empty() ? "" : "\n");
}

// A file that is opened would else become what was closed, and get what is meant for a terminal.
// Who reads stdin or writes to stdout is told that it is closed, by a file that allows neither;
// nobody has to read stderr.
void open_missing_streams() {
  for (const auto& [stream, mode] :
       {std::pair{STDIN_FILENO, O_WRONLY}, {STDOUT_FILENO, O_RDONLY}, {STDERR_FILENO, O_WRONLY}}) {
    if (::fcntl(stream, F_GETFD) == -1 && errno == EBADF) ::open("/dev/null", mode);
  }
}

// What was printed last may not have fitted on a disk. A reader that has gone has what it wanted.
int after_printing(int exit_code) {
  errno = 0;
  if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return exit_code;
  const int error = errno;
  struct stat out {};
  if (::fstat(STDOUT_FILENO, &out) == 0 && (S_ISFIFO(out.st_mode) || S_ISSOCK(out.st_mode))) {
    return exit_code;
  }
  workbench::say("bruit: the output could not be written{}{}\n", error == 0 ? "" : ": ",
                 error == 0 ? "" : std::strerror(error));
  return exit_crash;
}

std::string loggable_command_line(std::vector<std::string> words) {
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (words[i].starts_with("--password=")) words[i] = "--password=hidden";
    if (i > 0 && words[i - 1] == "--password") words[i] = "hidden";
  }
  return "bruit " + shell_line(words);
}

// Texts name pages and examples by their paths in the source tree. An installation has them below
// its prefix, and an archive next to the program.
std::string with_place_of_manual(const std::string& text) {
  namespace fs = std::filesystem;
  if (!text.contains(" docs/") && !text.contains("\ndocs/")) return text;
  const fs::path programs = fs::path(platform::executable_path()).parent_path();
  for (const fs::path& place : {programs.parent_path() / "share/doc/bruit", programs}) {
    if (std::error_code ignored; fs::is_directory(place / "docs/workbench", ignored)) {
      return fmt::format("{}docs/ and examples/ are in {}\n", text, place.string());
    }
  }
  return text;
}

void print_error(const std::string& text) {
  terminal::warn("{}", with_place_of_manual(text));
}

int reject_arguments(const std::vector<std::string>& words) {
  for (const std::string& note : describe_odd_characters(words)) terminal::warn("note: {}\n", note);
  return exit_bad_arguments;
}

// Removes -- and what follows it from a command line of `bruit replay`, and returns the latter.
std::vector<std::string> take_arguments_of_replay(std::vector<std::string>& words) {
  const auto end = std::find(words.begin(), words.end(), "--");
  if (end == words.end() || words.front() != "replay") return {};
  std::vector<std::string> arguments(end + 1, words.end());
  words.erase(end, words.end());
  return arguments;
}

int parse_and_run(int argc, char** argv) {
  const std::vector<std::string> words =
      terminal::with_help_as_flag({argv + std::min(argc, 1), argv + argc});
  set_recorded_command_line(loggable_command_line(words));
  CLI::App app{
      "Find bugs in applications, servers and nodes in any language, by running them under faults",
      "bruit"};
  app.set_version_flag("--version", "bruit " + std::string(build_name()), "Print the version");
  app.require_subcommand(1);
  terminal::set_up_help(app, help_guide(), words);

  int exit_code = exit_valid;
  add_init_command(app, exit_code);
  add_hunt_command(app, exit_code, words.size() < 2 || words[0] != "hunt" || words[1] == "merge");
  add_test_command(app, exit_code);
  std::vector<std::string> parsed_words = words;
  add_replay_command(app, exit_code, take_arguments_of_replay(parsed_words));
  add_explain_command(app, exit_code);
  add_report_command(app, exit_code);
  add_serve_command(app, exit_code);
  add_check_command(app, exit_code);
  add_challenge_command(app, exit_code);
  add_doctor_command(app, exit_code);
  add_reference_commands(app, exit_code);
  add_sim_command(app, exit_code);
  add_sweep_command(app, exit_code);
  add_explore_command(app, exit_code);
  add_node_command(app, exit_code);
  add_journal_command(app, exit_code);
  for (const char* const name : {"sim", "sweep", "explore", "node", "journal"}) {
    app.get_subcommand(name)->group("Commands for bruit's own protocol");
  }
  settle_options(app);

  if (words.empty()) {
    std::fputs(first_help(terminal::screen_of(stdout)).c_str(), stdout);
    return exit_valid;
  }

  try {
    check_command(app, words.front());
    for (const std::string& warning : check_arguments(app, words)) {
      terminal::warn("warning: {}\n", warning);
    }
    std::vector<std::string> reversed = keep_end_of_flags(app, std::move(parsed_words));
    std::reverse(reversed.begin(), reversed.end());
    app.parse(reversed);
  } catch (const CLI::ExtrasError& error) {
    print_error(describe_extras(error, app, words));
    return reject_arguments(words);
  } catch (const CLI::ParseError& error) {
    std::ostringstream help;
    std::ostringstream complaint;
    const bool is_help = app.exit(error, help, complaint) == 0;
    std::fputs(with_place_of_manual(help.str()).c_str(), stdout);
    // The value of an unknown flag was taken for an argument, which CLI11 refuses first.
    const CLI::App& command = terminal::chosen_command(app);
    const std::string flag = terminal::first_unknown_flag(command, command.remaining());
    print_error(is_help || flag.empty()
                    ? complaint.str()
                    : describe_extras(CLI::ExtrasError(std::vector{flag}), app, words));
    return is_help ? exit_valid : reject_arguments(words);
  } catch (const std::invalid_argument& error) {
    print_error(fmt::format("bruit: {}\n", error.what()));
    return reject_arguments(words);
  } catch (const std::exception& error) {
    terminal::warn("bruit: {}\n", error.what());
    return exit_crash;
  }
  return exit_code;
}

}  // namespace

int run_command_line(int argc, char** argv) {
  platform::set_invocation_name(argv[0]);
  if (argc > 0) set_default_completeness(argv[0]);
  open_missing_streams();
  const bool is_child_of_search = argc == 2 && argv[1] == workbench::test_request_command;
  if (is_child_of_search) return after_printing(run_requested_test());
  const int code = after_printing(parse_and_run(argc, argv));
  if (code != exit_valid) hint_at_missing_capabilities();
  return code;
}

}  // namespace bruit::cli
