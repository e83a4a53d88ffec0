#include "bruit/workbench/nodes/applications/hidden_status.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <span>
#include <vector>

#include "bruit/workbench/nodes/applications/shell_tokens.h"

namespace bruit::workbench {
namespace {

using ShellWords = std::span<const std::string_view>;

struct SimpleCommand {
  std::string_view before{};  // the operators around it
  std::vector<std::string_view> words{};
  std::string_view after{};
};

// The commands of a subshell take its place.
void add_simple_commands(std::string_view script, std::vector<SimpleCommand>& commands) {
  for (const auto& [text, is_operator] : split_shell_script(script).tokens) {
    SimpleCommand& last = commands.back();
    if (!is_operator && text.starts_with('(')) {
      add_simple_commands(text.substr(1, text.rfind(')') - 1), commands);
    } else if (!is_operator) {
      last.words.push_back(text);
    } else if (!last.words.empty()) {
      last.after = text;
      commands.push_back({.before = text});
    }
  }
}

// These filters also accept an empty input. sed, awk and jq fail only if their program says so, and
// sort and the compressors only with an option.
bool always_succeeds(std::string_view name, ShellWords arguments) {
  constexpr std::array filters{"tee",  "tail", "head", "cat",    "cut",    "tr",   "uniq",
                               "wc",   "nl",   "tac",  "fold",   "column", "ts",   "sponge",
                               "less", "more", "pv",   "logger", "paste",  "true", ":"};
  const auto any_argument = [&](auto has) { return std::ranges::any_of(arguments, has); };
  const auto quits_with_status = [](char command, char next) {
    return (command == 'q' || command == 'Q') && (next == ' ' || (next >= '0' && next <= '9'));
  };
  const auto has_option = [&](const char* letters) {
    return any_argument([&](std::string_view each) {
      return each.starts_with('-') && each.find_first_of(letters) < each.size();
    });
  };
  if (name == "sort") return !has_option("cC");
  if (name == "gzip" || name == "xz" || name == "zstd") return !has_option("dt");
  if (name == "jq") {
    return !has_option("ef") &&
           !any_argument([](std::string_view each) { return each.contains("error"); });
  }
  if (name != "sed" && name != "awk") return std::ranges::contains(filters, name);
  return !any_argument([&](std::string_view each) {
    return each.starts_with("-f") || each.contains("exit") ||
           (name == "sed" && std::ranges::adjacent_find(each, quits_with_status) != each.end());
  });
}

// The files of tee and of redirections, without their quotes.
std::vector<std::string> output_files_of(std::string_view name, ShellWords arguments) {
  std::vector<std::string> files;
  bool is_redirected = false;
  for (const std::string_view word : arguments) {
    std::string file(word.substr(word.rfind('>') + 1));
    std::erase_if(file, [](char c) { return c == '"' || c == '\''; });
    const bool is_output = name == "tee" || is_redirected || word.contains('>');
    is_redirected = word.ends_with('>');
    if (file.starts_with("./")) file.erase(0, 2);
    if (is_output && file.find_first_of("-&") != 0 && !file.empty() && !file.starts_with("/dev/")) {
      files.push_back(std::move(file));
    }
  }
  return files;
}

bool names_file(std::string_view word, const std::string& file) {
  const auto is_of_name = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
  std::string text = " " + std::string(word) + " ";
  std::erase(text, '"');
  for (std::size_t at = 1; (at = text.find(file, at)) != std::string::npos; ++at) {
    if (!is_of_name(text[at - 1]) && text[at - 1] != '.' && !is_of_name(text[at + file.size()])) {
      return true;
    }
  }
  return false;
}

// `rest` begins with the last command of the pipeline.
bool has_unused_status(std::span<const SimpleCommand> rest) {
  for (const SimpleCommand& each : rest.subspan(1)) {
    if (!each.words.empty() && each.words[0] == "}") continue;
    if (each.before != "||" && each.before != "&&") return each.before == "&";
    const bool is_true = !each.words.empty() && (each.words[0] == "true" || each.words[0] == ":");
    if (each.before == "||" && is_true) return true;
  }
  return false;
}

// Another tee to the same file does not read it, and neither does a message.
bool is_output_used(std::span<const SimpleCommand> later, const std::vector<std::string>& files) {
  constexpr std::array writers{"tee", "echo", "printf"};
  return std::ranges::any_of(later, [&](const SimpleCommand& command) {
    const bool only_writes =
        !command.words.empty() && std::ranges::contains(writers, command.words.front());
    return std::ranges::any_of(command.words, [&](std::string_view word) {
      if (only_writes && !word.contains("$(")) return false;
      return word.contains("PIPESTATUS") ||
             std::ranges::any_of(files, [&](auto& file) { return names_file(word, file); });
    });
  });
}

}  // namespace

std::optional<std::string> find_filter_that_hides_status(std::string_view script) {
  const auto is_pipe = [](std::string_view sign) { return sign == "|" || sign == "|&"; };
  const auto is_prefix = [](std::string_view word) {
    return word.contains('=') || word.starts_with('-') || word == "stdbuf" || word == "command" ||
           word == "env" || word == "sudo";
  };
  std::vector<SimpleCommand> commands(1);
  add_simple_commands(script, commands);
  bool has_pipefail = false;
  for (std::span<const SimpleCommand> rest = commands; !rest.empty(); rest = rest.subspan(1)) {
    const auto& [before, words, after] = rest.front();
    if (const auto option = std::ranges::find(words, "pipefail");
        option != words.end() && std::ranges::contains(words.begin(), option, "set")) {
      has_pipefail = !option[-1].starts_with('+');
    }
    const auto program = std::ranges::find_if_not(words, is_prefix);
    if (has_pipefail || !is_pipe(before) || is_pipe(after) || program == words.end()) continue;
    const std::string_view path = program->substr(0, program->find('>'));
    const std::string_view name = path.substr(path.rfind('/') + 1);
    const ShellWords arguments(program + (path == *program ? 1 : 0), words.end());
    if (always_succeeds(name, arguments) && !has_unused_status(rest) &&
        !is_output_used(rest.subspan(1), output_files_of(name, arguments))) {
      return std::string(name);
    }
  }
  return std::nullopt;
}

}  // namespace bruit::workbench
