#include "bruit/agent/program/reference.h"

#include <fmt/format.h>

#include <CLI/Option.hpp>
#include <string_view>
#include <vector>

namespace bruit::agent {
namespace {

std::vector<const CLI::App*> subcommands_of(const CLI::App& app) {
  return app.get_subcommands([](const CLI::App*) { return true; });
}

// Each line starts with a zero-width character, so that none is taken for a request.
std::string roff_text(std::string_view text) {
  std::string result = "\\&";
  for (const char letter : text) {
    if (letter == '-' || letter == '\\') result += '\\';
    result += letter == '\\' ? 'e' : letter;
    if (letter == '\n') result += "\\&";
  }
  return result;
}

std::string roff_option(const CLI::Option& option) {
  const std::string type = option.get_positional() ? "" : option.get_type_name();
  const std::string fallback = option.get_default_str();
  return fmt::format(".TP\n\\fB{}\\fR \\fI{}\\fR\n{}\n", roff_text(option.get_name()),
                     type.substr(0, type.find(':')),
                     roff_text(option.get_description() +
                               (fallback.empty() ? "" : " (default: " + fallback + ")")));
}

std::string roff_footer(const CLI::App& app) {
  return app.get_footer().empty() ? "" : ".PP\n.nf\n" + roff_text(app.get_footer()) + "\n.fi\n";
}

}  // namespace

std::string manual_page(const CLI::App& app) {
  std::string page = fmt::format(R"(.TH BRUIT\-AGENT 1 "" "bruit {}" "User Commands"
.SH NAME
bruit\-agent \- reliable broadcast between hosts, without a broker
.SH SYNOPSIS
\fBbruit\-agent\fR \fICOMMAND\fR [\fIOPTIONS\fR]
.SH DESCRIPTION
{}
{}.SH COMMANDS
)",
                                 BRUIT_VERSION, roff_text(app.get_description()), roff_footer(app));
  for (const CLI::App* command : subcommands_of(app)) {
    page += fmt::format(".SS {}\n{}\n", command->get_name(), roff_text(command->get_description()));
    for (const CLI::Option* option : command->get_options()) {
      if (option != command->get_help_ptr()) page += roff_option(*option);
    }
    page += roff_footer(*command);
  }
  return page + ".SH SEE ALSO\n/usr/share/doc/bruit\\-agent/agent.md\n";
}

std::string completion_script(const CLI::App& app, const std::string& shell) {
  std::string names;
  std::string cases;
  for (const CLI::App* command : subcommands_of(app)) {
    names += command->get_name() + " ";
    cases += fmt::format("    {}:-*) choices='", command->get_name());
    for (const CLI::Option* option : command->get_options()) {
      for (const std::string& name : option->get_lnames()) cases += " --" + name;
    }
    cases += "' ;;\n";
  }
  // $1 is the command, which is empty while it is being typed, and $2 is the current word.
  const std::string choices = fmt::format(R"(_bruit_agent_choices() {{
  case $1:$2 in
    :*) choices='{}--help --version' ;;
    completion:*) choices='bash zsh' ;;
{}  esac
}}
)",
                                          names, cases);
  if (shell == "zsh") {
    return "#compdef bruit-agent\n" + choices + R"(local choices= subcommand=
((CURRENT > 2)) && subcommand=$words[2]
_bruit_agent_choices "$subcommand" "$PREFIX"
if [[ -n $choices ]]; then compadd -- ${=choices}; else _files; fi
)";
  }
  return choices + R"(_bruit_agent() {
  local choices= subcommand= word=${COMP_WORDS[COMP_CWORD]}
  ((COMP_CWORD > 1)) && subcommand=${COMP_WORDS[1]}
  _bruit_agent_choices "$subcommand" "$word"
  COMPREPLY=($(compgen -W "$choices" -- "$word"))
}
complete -o default -F _bruit_agent bruit-agent
)";
}

}  // namespace bruit::agent
