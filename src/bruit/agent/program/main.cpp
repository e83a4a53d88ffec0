// The command line of bruit-agent.
#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <csignal>
#include <exception>
#include <iterator>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/agent/client/commands.h"
#include "bruit/agent/program/allocator.h"
#include "bruit/agent/program/keygen.h"
#include "bruit/agent/program/reference.h"
#include "bruit/agent/program/settings.h"
#include "bruit/agent/program/typed_path.h"
#include "bruit/agent/server/process/daemon.h"
#include "bruit/core/duration.h"
#include "bruit/mesh/mesh.h"
#include "bruit/terminal/command_help.h"
#include "bruit/terminal/command_reference.h"
#include "bruit/terminal/help_formatter.h"
#include "bruit/terminal/hints.h"

namespace bruit::agent {
namespace {

constexpr const char* program_description =
    "Broadcast messages and share keys between hosts without a broker. Every agent gets every "
    "message, or reports a gap, and holds every key. Any Redis client can use it";

constexpr const char* program_footer =
    "Exit status: 0 success, 1 failure, 2 unknown outcome of a write, 3 gap, 4 absent key, 254 "
    "invalid arguments.";

constexpr const char* run_footer =
    "Each flag is also a key in the file of --config, and an environment variable: --data-dir is "
    "data-dir and BRUIT_AGENT_DATA_DIR. A flag overrides the variable, which overrides the file. "
    "SIGHUP reloads the secret and the passwords. SIGTERM stops the agent. One with a data "
    "directory stays in the cluster, unless it has --leave-on-stop.";

constexpr const char* subscribe_footer =
    "A command runs in /bin/sh, with the message on its standard input and with BRUIT_TOPIC, "
    "BRUIT_ID and BRUIT_ORIGIN in its environment. It is retried until it succeeds, and may see a "
    "message again after a crash. --max-attempts limits only the command of --exec.";

constexpr const char* list_footer =
    "Each line has a key, a tab and the value, sorted by key. A backslash and control characters "
    "are written as \\\\, \\t, \\n, \\r and \\xNN. Quote the pattern: 'ban:*'.";

constexpr const char* watch_footer =
    "A command runs in /bin/sh, once for each key that differs from what it has applied. It gets "
    "the value on its standard input, the key in BRUIT_KEY, and set or del in BRUIT_EVENT. With "
    "--all it gets the lines of `list` instead. It is retried until it succeeds, and may run again "
    "after a crash.";

constexpr const char* export_footer =
    "Each line is an object such as {\"db\":0,\"key\":\"k\",\"value\":\"v\"}, with expires_at_ms "
    "if the key expires. Bytes that are not UTF-8 stand in key_base64 or value_base64. A key that "
    "is written meanwhile is saved with its old or its new value. The file appears only when it is "
    "complete, and only you can read it.";

constexpr const char* import_footer =
    "It checks the whole file before it writes. It replaces the keys that the file names, leaves "
    "all others, and skips those whose deadline has passed.";

const CLI::Validator& is_not_empty() {
  static const CLI::Validator validator(
      [](const std::string& text) { return std::string(text.empty() ? "must not be empty" : ""); },
      "");
  return validator;
}

std::chrono::nanoseconds duration_of(std::string_view option, const std::string& typed) {
  try {
    const std::chrono::nanoseconds duration = core::parse_duration(typed);
    if (duration.count() <= 0) throw std::invalid_argument("expected a duration above zero");
    return duration;
  } catch (const std::invalid_argument& error) {
    throw UsageError(fmt::format("invalid value \"{}\" for {}: {}", typed, option, error.what()));
  }
}

std::string path_of(std::string_view option, const std::string& typed) {
  try {
    return expand_path(typed);
  } catch (const std::invalid_argument& error) {
    throw UsageError(fmt::format("invalid value \"{}\" for {}: {}", typed, option, error.what()));
  }
}

// It prints no value, since one may be a secret.
void warn_of_unknown_variables(const char* const* environment) {
  const std::vector<std::string> names = unknown_variables(environment);
  if (names.empty()) return;
  report(fmt::format(
      "warning: ignoring {}: no such setting. The variables are named after the flags of "
      "`bruit-agent run --help`",
      fmt::join(names, ", ")));
}

// CLI11 reads "[a,b]" as a list, "{}" as an empty one, and "++" as the end of a command, but each
// is an ordinary key or value. A final zero byte, which no argument can contain, hides them from
// it.
std::string shielded(std::string word) {
  if (word.ends_with(']') || word == "++" || word == "{}" || word == "%%") word += '\0';
  return word;
}

std::string unshielded(std::string word) {
  if (word.ends_with('\0')) word.pop_back();
  return word;
}

class CommandLine {
 public:
  explicit CommandLine(std::vector<std::string> words)
      : words_(terminal::with_help_as_flag(std::move(words))) {
    terminal::set_up_help(app_, help_guide(), words_);
    app_.footer(program_footer);
    app_.set_version_flag("--version", "bruit-agent " BRUIT_VERSION, "Print the version");
    app_.require_subcommand(0, 1);
    add_keygen();
    add_run();
    add_publish();
    add_subscribe();
    add_set();
    add_get_del_and_list();
    add_watch();
    add_export();
    add_import();
    add_administration("members", "List the agents of the cluster");
    add_administration("status", "Print the state and the counters of the agent");
    add_administration("leave",
                       "Leave the cluster and stop the agent, after handing over its messages")
        ->add_flag_callback(
            "--force", [this] { argument_ = "FORCE"; },
            "Give up messages that no other agent holds, and leave after 3 s at the latest");
    add_administration("remove", "Remove an agent that will not return")
        ->add_option("member", argument_, "Remove the agent with this name or id")
        ->required();
    add_reference();
    for (CLI::App* command : app_.get_subcommands({})) {
      for (CLI::Option* option : command->get_options()) option->transform(unshielded);
    }
  }

  int run() {
    std::vector<std::string> reversed;  // CLI11 takes them in this order.
    std::transform(words_.rbegin(), words_.rend(), std::back_inserter(reversed), shielded);
    try {
      app_.parse(reversed);
    } catch (const CLI::ParseError& error) {
      if (error.get_exit_code() == 0) return app_.exit(error);
      throw UsageError(describe(error));
    }
    if (app_.get_subcommands().empty()) print(app_.help());
    return status_;
  }

 private:
  std::string describe(const CLI::ParseError& error) const {
    const CLI::App& command = terminal::chosen_command(app_);
    if (&command == &app_ && !words_.empty()) {
      std::string text = terminal::describe_unknown_command(words_.front(), app_, help_guide());
      if (!text.empty()) return text;
    }
    const std::string flag = terminal::first_unknown_flag(command, words_);
    const std::string hint =
        flag.empty() ? "" : terminal::hint_for_flag(flag, command, help_guide()).text;
    // CLI11 takes the value of an unknown flag for an argument, and then blames a correct one.
    const bool blames_flag =
        !flag.empty() && dynamic_cast<const CLI::ExtrasError*>(&error) != nullptr;
    return fmt::format("{}{}{} (try: {} --help)",
                       blames_flag ? CLI::ExtrasError(std::vector{flag}).what() : error.what(),
                       hint.empty() ? "" : ". ", hint, terminal::command_path(command));
  }

  void add_keygen() {
    CLI::App* command = app_.add_subcommand("keygen", "Create a new cluster secret");
    command->add_option(
        "file", key_file_,
        "Create this file, which only you can read, instead of printing the secret");
    command->callback([this] {
      if (key_file_ == "-") {
        print_key();
      } else {
        create_key_file(path_of("the key file", key_file_));
      }
    });
  }

  void add_run() {
    CLI::App* command = app_.add_subcommand("run", "Run an agent")->footer(run_footer);
    command->add_option("--config", config_file_, "Read settings from this TOML file")
        ->type_name("FILE")
        ->envname(config_variable);
    for (const Setting& setting : all_settings()) {
      if (setting.is_switch()) {
        const auto choose = [this, &setting](std::int64_t count) {
          flags_[setting.name] = {count > 0 ? "true" : "false"};
        };
        command->add_flag_function(fmt::format("--{}", setting.name), choose,
                                   std::string(setting.description));
        continue;
      }
      const std::string alias = setting.alias.empty() ? "" : fmt::format(",--{}", setting.alias);
      command
          ->add_option(fmt::format("--{}{}", setting.name, alias), flags_[setting.name],
                       std::string(setting.description))
          ->type_name(std::string(setting.value_name))
          ->default_str(std::string(setting.default_value))
          ->expected(1)
          ->allow_extra_args(false)
          ->multi_option_policy(setting.is_repeatable() ? CLI::MultiOptionPolicy::TakeAll
                                                        : CLI::MultiOptionPolicy::TakeLast);
    }
    command->callback([this] {
      const Config config = load_config(flags_, path_of("--config", config_file_));
      tune_allocator(config.mesh);
      run_daemon(config);
    });
  }

  CLI::App* add_client(const std::string& name, const std::string& description) {
    CLI::App* command = app_.add_subcommand(name, description);
    // Each command has its own variable, because CLI11 also applies the environment to the
    // commands that were not chosen.
    command
        ->add_option("--socket", sockets_[name] = default_socket,
                     "Use the agent at this Unix socket")
        ->type_name("FILE")
        ->envname("BRUIT_AGENT_SOCKET")
        ->capture_default_str();
    return command;
  }

  CLI::App* add_wait(CLI::App* command) {
    const auto add = [&](const std::string& name, std::size_t& members, const std::string& text) {
      return command->add_option(name, members, text)
          ->type_name("N")
          ->check(CLI::Range(1, 1'000'000).description(""));
    };
    CLI::Option* in_memory = add("--wait", wait_members_, "Wait until N other agents hold it");
    add("--wait-durable", wait_disks_, "Wait until N other agents have it on disk")
        ->excludes(in_memory);
    command
        ->add_option("--wait-timeout", wait_timeout_, "Exit with status 2 after waiting this long")
        ->type_name("DURATION")
        ->capture_default_str();
    return command;
  }

  WaitOptions wait() const {
    return {std::max(wait_members_, wait_disks_), wait_disks_ > 0,
            duration_of("--wait-timeout", wait_timeout_)};
  }

  void add_publish() {
    CLI::App* command =
        add_wait(add_client("publish", "Publish a message, or each line of standard input"));
    command->add_option("topic", subscription_.topic, "Publish to this topic")->required();
    const CLI::Option* value =
        command->add_option("message", value_,
                            "Publish this message, or standard input for -; "
                            "put -- before a message that starts with a dash");
    command->callback([this, value] {
      if (names_input(subscription_.topic)) {
        throw UsageError("the topic is missing. Write: bruit-agent publish TOPIC -");
      }
      const bool has_value = value->count() > 0 && !names_input(value_);
      status_ = publish(socket(), subscription_.topic,
                        has_value ? std::optional(value_) : std::nullopt, wait());
    });
  }

  void add_subscribe() {
    CLI::App* command =
        add_client("subscribe", "Print the messages of a topic, or run a command for each");
    SubscribeOptions& options = subscription_;
    command->footer(subscribe_footer);
    command->add_option("topic", options.topic, "Read this topic")->required();
    command
        ->add_option("--cursor", options.cursor_file,
                     "Keep the position in this file, and resume there")
        ->type_name("FILE")
        ->check(is_not_empty());
    CLI::Option* exec =
        command
            ->add_option("--exec", options.command, "Run this command for each message, in order")
            ->type_name("COMMAND")
            ->check(is_not_empty());
    CLI::Option* attempts =
        command
            ->add_option("--max-attempts", options.attempts_max,
                         "Give a message up when --exec has failed N times (default: never)")
            ->type_name("N")
            ->check(CLI::Range(1, 1'000'000).description(""))
            ->needs(exec);
    command
        ->add_option("--on-failure", options.failure_command,
                     "Run this command for a message that was given up")
        ->type_name("COMMAND")
        ->check(is_not_empty())
        ->needs(attempts);
    command
        ->add_option("--on-gap", options.gap_command,
                     "Run this command at a gap instead of exiting")
        ->type_name("COMMAND")
        ->check(is_not_empty());
    command
        ->add_option("--from", options.from,
                     "Begin at the `start` of the log or `now`, unless the cursor file has a "
                     "position (default: start with --cursor, otherwise now)")
        ->type_name("WHERE")
        ->check(CLI::IsMember({"start", "now"}));
    command->add_flag("--json", options.json, "Give each message as JSON, with its id and fields");
    command->callback([this] {
      subscription_.cursor_file = path_of("--cursor", subscription_.cursor_file);
      status_ = subscribe(socket(), subscription_);
    });
  }

  CLI::App* add_key_client(const std::string& name, const std::string& description) {
    CLI::App* command = add_client(name, description);
    command->add_option("--db", watch_.database, "Use this database, from 0 to 15")
        ->type_name("N")
        ->check(CLI::Range(0, mesh::key_spaces - 1).description(""));
    return command;
  }

  void add_set() {
    CLI::App* command = add_wait(add_key_client("set", "Write a key on every agent"));
    command->add_option("key", key_, "Write this key")->required();
    command
        ->add_option("value", value_,
                     "Write this value, or all of standard input for -; put -- before a value "
                     "that starts with a dash")
        ->required();
    const CLI::Option* ttl =
        command->add_option("--ttl", argument_, "Let the key expire after this time, such as 10m")
            ->type_name("DURATION");
    command->callback([this, ttl] {
      status_ = set_key(
          socket(), watch_.database, key_,
          names_input(value_) ? std::nullopt : std::optional(value_),
          ttl->count() > 0 ? std::optional(duration_of("--ttl", argument_)) : std::nullopt, wait());
    });
  }

  void add_get_del_and_list() {
    add_key_client("get", "Print the value of a key, or exit with status 4 if it is absent")
        ->callback([this] { status_ = get_key(socket(), watch_.database, key_); })
        ->add_option("key", key_, "Read this key")
        ->required();
    add_wait(add_key_client("del", "Delete keys on every agent"))
        ->callback([this] { status_ = delete_keys(socket(), watch_.database, keys_, wait()); })
        ->add_option("key", keys_, "Delete these keys; an absent one is no error")
        ->required();
    CLI::App* list = add_key_client("list", "Print keys with their values")->footer(list_footer);
    list->add_option("pattern", pattern_, "List the keys that match this pattern (default: all)");
    list->add_flag("--json", json_, "Print each key as a line of JSON");
    list->callback([this] { status_ = list_keys(socket(), watch_.database, pattern_, json_); });
  }

  void add_watch() {
    CLI::App* command =
        add_key_client("watch", "Print keys and their changes, or run a command for them")
            ->footer(watch_footer);
    command->add_option("pattern", watch_.pattern, "Watch the keys that match this pattern")
        ->required();
    command->add_option("--exec", watch_.command, "Run this command for each key or state")
        ->type_name("COMMAND")
        ->check(is_not_empty());
    CLI::Option* state =
        command
            ->add_option("--state", watch_.state_file,
                         "Record in this file what was applied, so that a restart also handles "
                         "the keys that were deleted meanwhile")
            ->type_name("FILE")
            ->check(is_not_empty());
    command
        ->add_flag("--all", watch_.is_whole_state,
                   "Give the whole state at the start and after changes, at most once per second")
        ->excludes(state);
    command->add_flag("--json", watch_.json, "Give each key as a line of JSON");
    command->callback([this] {
      watch_.state_file = path_of("--state", watch_.state_file);
      status_ = watch(socket(), watch_);
    });
  }

  void add_export() {
    CLI::App* command = add_client("export", "Save the keys with their deadlines, as JSON Lines")
                            ->footer(export_footer);
    command
        ->add_option("file", backup_file_, "Create or replace this file (default: standard output)")
        ->check(is_not_empty());
    const CLI::Option* database =
        command->add_option("--db", watch_.database, "Save only this database, from 0 to 15")
            ->type_name("N")
            ->check(CLI::Range(0, mesh::key_spaces - 1).description(""));
    command->add_option("--match", pattern_, "Save only the keys that match this pattern")
        ->type_name("PATTERN");
    const CLI::Option* force = command->add_flag("--force")->description(
        "Export from an agent that is not ready, and replace any file, even with no keys");
    command->callback([this, database, force] {
      status_ = export_keys(
          socket(),
          {backup_file(), database->count() > 0 ? std::optional(watch_.database) : std::nullopt,
           pattern_, force->count() > 0});
    });
  }

  void add_import() {
    CLI::App* command = add_wait(add_client("import", "Write the keys of an export on every agent"))
                            ->footer(import_footer);
    command->add_option("file", backup_file_, "Read this file, or standard input for -")
        ->required()
        ->check(is_not_empty());
    const CLI::Option* check =
        command->add_flag("--check")->description("Only check the file, which needs no agent");
    command->callback([this, check] {
      status_ = import_keys(socket(), {backup_file(), check->count() > 0, wait()});
    });
  }

  std::string backup_file() const {
    return backup_file_ == "-" ? "" : path_of("the file", backup_file_);
  }

  CLI::App* add_administration(const std::string& name, const std::string& description) {
    CLI::App* command = add_client(name, description);
    command->add_flag("--json", json_, "Print JSON");
    return command->callback(
        [this, name] { status_ = administer(socket(), name, argument_, json_); });
  }

  void add_reference() {
    app_.add_subcommand("manual", "Print the manual page")->callback([this] {
      print(manual_page(app_));
    });
    app_.add_subcommand("completion", "Print the completion script for a shell")
        ->callback([this] { print(terminal::completion_script(app_, help_guide(), shell_)); })
        ->add_option("shell", shell_, "Write the script for bash or zsh")
        ->required()
        ->check(CLI::IsMember({"bash", "zsh"}));
  }

  std::string socket() const {
    return path_of("--socket", sockets_.at(app_.get_subcommands().at(0)->get_name()));
  }

  // After --, a script can pass any value.
  bool names_input(const std::string& word) const {
    return (word == "-" || word == "/dev/stdin") &&
           std::count(std::ranges::find(words_, "--"), words_.end(), word) == 0;
  }

  CLI::App app_{program_description, "bruit-agent"};
  std::vector<std::string> words_;  // after the name of the program
  SettingValues flags_;
  std::string key_file_ = "-";
  std::string backup_file_ = "-";
  std::string config_file_;
  std::map<std::string, std::string> sockets_;  // by command
  SubscribeOptions subscription_;
  WatchOptions watch_;  // its database is that of every command for keys
  std::string key_;
  std::vector<std::string> keys_;
  std::string pattern_ = "*";
  std::string value_;
  std::string argument_;  // of an administrative command, or of --ttl
  std::size_t wait_members_ = 0, wait_disks_ = 0;
  std::string wait_timeout_ = "10s";
  std::string shell_;
  bool json_ = false;
  int status_ = 0;
};

// Otherwise a cursor file or a socket would get the number of a closed standard stream. Reading or
// writing the stream still fails.
void occupy_closed_streams() {
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (::fcntl(stream, F_GETFD) >= 0) continue;
    ::open("/dev/null", stream == STDIN_FILENO ? O_WRONLY : O_RDONLY);
  }
}

}  // namespace
}  // namespace bruit::agent

int main(int argc, char** argv, char** environment) {
  using namespace bruit::agent;
  occupy_closed_streams();
  std::signal(SIGPIPE, SIG_IGN);
  try {
    warn_of_unknown_variables(environment);
    return CommandLine({argv + std::min(argc, 1), argv + argc}).run();
  } catch (const UsageError& error) {
    report(error.what(), LogPriority::error);
    return exit_usage;
  } catch (const std::exception& error) {
    report(error.what(), LogPriority::error);
    return exit_failed;
  }
}
