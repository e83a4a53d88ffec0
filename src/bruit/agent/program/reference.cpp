#include "bruit/agent/program/reference.h"

#include <fmt/format.h>

#include <vector>

#include "bruit/agent/program/settings.h"
#include "bruit/terminal/command_help.h"
#include "bruit/terminal/command_reference.h"

namespace bruit::agent {
namespace {

// With its examples and common flags, the -h of each command must fit into 24 lines.
std::vector<terminal::CommandGuide> command_guides() {
  return {
      {"bruit-agent", "",
       "# Give each run and subscribe its own terminal\n"
       "bruit-agent keygen cluster.key\n"
       "bruit-agent run --name a --listen 127.0.0.1:7401 --secret-file cluster.key --data-dir a "
       "--socket a.sock --join 127.0.0.1:7402\n"
       "bruit-agent run --name b --listen 127.0.0.1:7402 --secret-file cluster.key --data-dir b "
       "--socket b.sock --join 127.0.0.1:7401\n"
       "bruit-agent subscribe --socket b.sock purges\n"
       "bruit-agent publish --socket a.sock purges /index.html\n"},
      {"bruit-agent keygen", "",
       "bruit-agent keygen cluster.key\n"
       "# Add a key, to begin a rotation\n"
       "bruit-agent keygen >> cluster.key\n"},
      {"bruit-agent run",
       "--config --name --listen --join --key-file --data-dir --socket --client-listen",
       "bruit-agent run --name a --listen 127.0.0.1:7401 --secret-file cluster.key --data-dir a "
       "--socket a.sock --join 127.0.0.1:7402\n"
       "bruit-agent run --name b --listen 127.0.0.1:7402 --secret-file cluster.key --data-dir b "
       "--socket b.sock --join 127.0.0.1:7401\n"
       "bruit-agent run --config agent.toml\n"},
      {"bruit-agent publish", "",
       "bruit-agent publish purges /index.html\n"
       "bruit-agent publish --socket a.sock purges < paths.txt\n"},
      {"bruit-agent set", "",
       "bruit-agent set ban:203.0.113.7 spam --ttl 1h\n"
       "bruit-agent set motd - < motd.txt\n"},
      {"bruit-agent get", "", "bruit-agent get ban:203.0.113.7\n"},
      {"bruit-agent del", "", "bruit-agent del ban:203.0.113.7 ban:203.0.113.8\n"},
      {"bruit-agent list", "", "bruit-agent list 'ban:*'\n"},
      {"bruit-agent export", "",
       "bruit-agent export \"keys-$(date +%F).jsonl\"\n"
       "(umask 077; bruit-agent export --db 0 --match 'ban:*' | gzip > bans.jsonl.gz)\n"},
      {"bruit-agent import", "",
       "bruit-agent import keys.jsonl --wait-durable 2\n"
       "bruit-agent import --check keys.jsonl\n"},
      {"bruit-agent watch", "",
       "bruit-agent watch 'ban:*'\n"
       "bruit-agent watch 'ban:*' --all --exec 'cat > new && mv new bans.txt'\n"
       "bruit-agent watch 'user:*' --state users.state --exec ./apply-user\n"},
      {"bruit-agent subscribe", "",
       "bruit-agent subscribe purges\n"
       "bruit-agent subscribe purges --cursor purges.cursor --exec ./purge-path\n"},
      {"bruit-agent members", "",
       "bruit-agent members\nbruit-agent members --socket a.sock --json\n"},
      {"bruit-agent status", "", "bruit-agent status\nbruit-agent status --socket a.sock --json\n"},
      {"bruit-agent leave", "", "bruit-agent leave\nbruit-agent leave --socket b.sock\n"},
      {"bruit-agent remove", "", "bruit-agent remove b\nbruit-agent remove --socket a.sock b\n"},
      {"bruit-agent manual", "",
       "bruit-agent manual | man -l -\nbruit-agent manual > bruit-agent.1\n"},
      {"bruit-agent completion", "",
       "bruit-agent completion bash > bruit-agent.bash\n"
       "bruit-agent completion zsh > _bruit-agent\n"}};
}

std::vector<terminal::NamedFlags> topics_of_settings() {
  std::vector<terminal::NamedFlags> topics;
  for (const Setting& setting : all_settings()) {
    if (topics.empty() || topics.back().name != setting.group)
      topics.push_back({setting.group, ""});
    std::string& flags = topics.back().flags;
    flags += fmt::format("{}--{}", flags.empty() ? "" : " ", setting.name);
  }
  return topics;
}

}  // namespace

const terminal::HelpGuide& help_guide() {
  static const terminal::HelpGuide guide{
      .commands = command_guides(),
      .topics = topics_of_settings(),
      .synonyms = {"del delete rm unset", "list ls keys scan", "set put", "run start serve",
                   "status info", "members peers nodes", "publish send", "export backup dump",
                   "import restore", "--join --peer --peers --seed", "--listen --bind --port",
                   "--socket --host --port", "--ttl --expire", "--wait-timeout --timeout",
                   "--data-dir --dir"}};
  return guide;
}

std::string manual_page(const CLI::App& app) {
  return fmt::format(R"(.TH BRUIT\-AGENT 1 "" "bruit {}" "User Commands"
.SH NAME
bruit\-agent \- reliable broadcast between hosts, without a broker
.SH SYNOPSIS
\fBbruit\-agent\fR \fICOMMAND\fR [\fIOPTIONS\fR]
.SH DESCRIPTION
{}.
{}.PP
{}
.SH COMMANDS
{}.SH SEE ALSO
/usr/share/doc/bruit\-agent/agent.md
)",
                     BRUIT_VERSION, terminal::roff_text(app.get_description()),
                     terminal::roff_block(terminal::guide_of(app, help_guide()).examples),
                     terminal::roff_text(app.get_footer()),
                     terminal::roff_commands(app, help_guide()));
}

}  // namespace bruit::agent
