// HelpGuide: what the help of a program has beyond the definitions of its flags. Each list of names
// has single spaces between them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace bruit::terminal {

struct CommandGuide {
  std::string_view path;          // "bruit hunt merge"
  std::string_view common_flags;  // in the order shown; empty if all flags are common
  std::string_view examples;      // one command in each line, or a comment that begins with "# "
  // The title of a topic whose flags the command only names, and the command that describes them.
  std::string_view abridged_topic{};
  std::string_view described_by{};
  // A topic that has these flags in this command, whichever they have elsewhere. The common ones
  // among them get a common section of their own.
  std::string_view own_topic{};
  std::string_view own_topic_flags{};
};

struct NamedFlags {
  std::string_view name;
  std::string flags;  // "--expect-*" stands for all flags that begin so.
};

struct HelpGuide {
  std::vector<CommandGuide> commands{};
  std::vector<NamedFlags> topics{};       // A flag without a topic is among the "Other flags".
  std::vector<NamedFlags> value_names{};  // They replace CLI11's TEXT, FLOAT and UINT.
  // Each lists flags, or commands, that a user may type for one another. Some need not exist.
  std::vector<std::string_view> synonyms{};
};

}  // namespace bruit::terminal
