#include "bruit/cli/output/command_reference.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/Option.hpp>
#include <string_view>
#include <vector>

#include "bruit/cli/flags/command_help.h"
#include "bruit/cli/output/build_name.h"
#include "bruit/cli/output/command_line.h"

namespace bruit::cli {
namespace {

std::string replaced(std::string text, std::string_view what, std::string_view by) {
  for (std::size_t at = text.find(what); at != std::string::npos;
       at = text.find(what, at + by.size())) {
    text.replace(at, what.size(), by);
  }
  return text;
}

std::string first_line(const std::string& text) { return text.substr(0, text.find('\n')); }

// --- Manual page ---

std::string roff(const std::string& text) {
  std::string result = replaced(replaced(text, "\\", "\\e"), "-", "\\-");
  result = replaced(result, "\n", "\n.br\n\\&");  // no line begins with a dot of its own
  return "\\&" + result;
}

std::string roff(const FlagHelp& flag) {
  std::string names;
  for (const auto& name : flag.names) {
    names += fmt::format("{}\\fB{}\\fR", names.empty() ? "" : ", ", replaced(name, "-", "\\-"));
  }
  if (!flag.value.empty()) names += fmt::format(" \\fI{}\\fR", flag.value);
  return fmt::format(".TP\n{}\n{}\n", names, roff(flag.text()));
}

std::string roff(const CLI::App& command) {
  std::string page = fmt::format(".SS {}\n{}.\n.PP\nExamples:\n.PP\n.RS\n.nf\n{}\n.fi\n.RE\n",
                                 command_path(command), roff(command.get_description()),
                                 roff(std::string(help_examples(command))));
  for (const HelpSection& section : help_sections(command)) {
    page += fmt::format(".PP\n{}:\n", roff(section.title));
    for (const auto& flag : section.flags) page += roff(flag);
  }
  if (!command.get_footer().empty()) page += ".PP\n" + roff(command.get_footer()) + "\n";
  return page;
}

// --- Completion ---

// One word for a shell, whatever is in it.
std::string zsh_argument(const FlagHelp& flag, const std::string& name) {
  std::string text = first_line(flag.description);
  for (const std::string_view special : {"\\", "[", "]", ":"}) {
    text = replaced(text, special, "\\" + std::string(special));
  }
  std::string argument = fmt::format("*{}[{}]", name, text);
  if (!flag.choices.empty()) {
    argument += fmt::format(":{}:({})", flag.value, fmt::join(flag.choices, " "));
  } else if (!flag.value.empty()) {
    argument += fmt::format(":{}:_files", flag.value);
  }
  return in_quotes(argument);
}

constexpr std::string_view first_steps =
    R"(  bruit init                               write the file for your application
  bruit hunt --app bruit.toml              search for a bug in your application
  bruit test -w broadcast --bin ./node.py  test your own node
  bruit explain latest                     explain why the last test failed
  bruit challenge 3d                       run a challenge with 25 nodes
  bruit serve                              browse runs and live simulations
)";

}  // namespace

std::string first_help() {
  return fmt::format(
      R"(bruit tests distributed programs, written in any language. Start with:

{}
`bruit --help` lists all commands. `bruit COMMAND -h` shows examples and the
common flags, and `bruit COMMAND --help` shows all flags.
)",
      first_steps);
}

std::string manual_page(const CLI::App& app) {
  std::string page =
      fmt::format(R"(.TH BRUIT 1 "" "bruit {}" "User Commands"
.SH NAME
bruit \- test nodes of distributed systems
.SH SYNOPSIS
\fBbruit\fR \fICOMMAND\fR [\fIOPTIONS\fR]
.SH DESCRIPTION
{}
.SH FIRST STEPS
.nf
{}
.fi
.SH COMMANDS
)",
                  build_name(), roff(app.get_description()), roff(std::string(first_steps)));
  for (const auto* command : visible_commands(app)) {
    page += roff(*command);
    for (const auto* inner : visible_commands(*command)) page += roff(*inner);
  }
  page += R"(.SH EXIT STATUS
0 if the result is valid, 1 if it is invalid, 2 if it is inconclusive or the run was interrupted,
254 for invalid arguments, 255 if a run could not be completed.
)";
  return page;
}

std::string bash_completion(const CLI::App& app) {
  std::vector<std::string> names;
  std::string flags;
  std::string values;
  for (const auto* command : visible_commands(app)) {
    names.push_back(command->get_name());
    std::vector<std::string> words;
    for (const auto& group : help_sections(*command)) {
      for (const auto& flag : group.flags) {
        for (const auto& name : flag.names) {
          if (name.front() == '-') words.push_back(name);
          if (flag.choices.empty()) continue;
          // What is no flag stands right behind the command.
          values += fmt::format("    {}:{}) words={} ;;\n", command->get_name(),
                                name.front() == '-' ? name : command->get_name(),
                                in_quotes(fmt::format("{}", fmt::join(flag.choices, " "))));
        }
      }
    }
    flags += fmt::format("      {}) words={} ;;\n", command->get_name(),
                         in_quotes(fmt::format("{}", fmt::join(words, " "))));
  }
  return fmt::format(R"(# bash completion for bruit. Generated by `bruit completion bash`.
_bruit() {{
  local word=${{COMP_WORDS[COMP_CWORD]}} words=
  case ${{COMP_WORDS[1]}}:${{COMP_WORDS[COMP_CWORD-1]}} in
{}  esac
  if ((COMP_CWORD == 1)); then
    words={}
  elif [[ -z $words && $word == -* ]]; then
    case ${{COMP_WORDS[1]}} in
{}    esac
  fi
  COMPREPLY=($(compgen -W "$words" -- "$word"))
}}
complete -o default -F _bruit bruit
)",
                     values, in_quotes(fmt::format("{} --help --version", fmt::join(names, " "))),
                     flags);
}

std::string zsh_completion(const CLI::App& app) {
  std::string names;
  std::string cases;
  for (const auto* command : visible_commands(app)) {
    const std::string what = replaced(command->get_description(), ":", "\\:");
    names += fmt::format("    {}\n", in_quotes(command->get_name() + ":" + what));
    std::string arguments;
    for (const auto& group : help_sections(*command)) {
      for (const auto& flag : group.flags) {
        for (const auto& name : flag.names) {
          if (name.front() == '-') arguments += " \\\n        " + zsh_argument(flag, name);
        }
      }
    }
    cases += fmt::format("    {})\n      _arguments{} \\\n        '*:file:_files' ;;\n",
                         command->get_name(), arguments);
  }
  return fmt::format(R"(#compdef bruit
# zsh completion for bruit. Generated by `bruit completion zsh`.
_bruit() {{
  local -a commands=(
{}  )
  if ((CURRENT == 2)); then
    _describe command commands
    return
  fi
  shift words
  ((CURRENT--))
  case $words[1] in
{}  esac
}}
_bruit "$@"
)",
                     names, cases);
}

}  // namespace bruit::cli
