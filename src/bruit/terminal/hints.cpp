#include "bruit/terminal/hints.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>

#include "bruit/terminal/command_help.h"
#include "bruit/text/suggestion.h"

namespace bruit::terminal {
namespace {

using Names = std::vector<std::string>;

// The flags that the help shows. `with_aliases` adds the further long names of each.
Names shown_flags(const CLI::App& command, const HelpGuide& guide, bool with_aliases) {
  Names names;
  for (const HelpSection& section : help_sections(command, guide)) {
    for (const FlagHelp& flag : section.flags) {
      for (const std::string& name : flag.names) {
        if (!name.starts_with("--")) continue;
        names.push_back(name);
        if (!with_aliases) break;
      }
    }
  }
  return names;
}

std::vector<const CLI::App*> all_commands_around(const CLI::App& command) {
  const CLI::App* root = &command;
  while (root->get_parent() != nullptr) root = root->get_parent();
  std::vector<const CLI::App*> all{root};
  for (std::size_t i = 0; i < all.size(); ++i) {
    std::ranges::copy(visible_commands(*all[i]), std::back_inserter(all));
  }
  return all;
}

// The name among `known` and the synonyms that `written` is or resembles. Earlier ones win a tie.
std::string spelled_name(const std::string& written, Names known, const HelpGuide& guide) {
  for (const std::string_view group : guide.synonyms) {
    if (group.starts_with('-') != written.starts_with('-')) continue;
    std::ranges::copy(CLI::detail::split(std::string(group), ' '), std::back_inserter(known));
  }
  return std::ranges::contains(known, written) ? written : nearest_name(written, known);
}

Names synonyms_among(const Names& own, const std::string& name, const HelpGuide& guide) {
  Names meant;
  std::ranges::copy_if(own, std::back_inserter(meant), [&](const std::string& each) {
    return std::ranges::any_of(guide.synonyms, [&](std::string_view group) {
      return is_listed(name, group) && is_listed(each, group);
    });
  });
  return meant;
}

std::string did_you_mean(const Names& names) {
  return names.empty() ? "" : fmt::format("Did you mean {}?", fmt::join(names, " or "));
}

}  // namespace

Names long_flags_of(const CLI::App& command) {
  // An option group is a command without a name.
  std::vector<const CLI::App*> groups =
      command.get_subcommands([](const CLI::App* one) { return one->get_name().empty(); });
  groups.insert(groups.begin(), &command);
  Names names;
  for (const CLI::App* group : groups) {
    for (const CLI::Option* option : group->get_options()) {
      for (const std::string& name : option->get_lnames()) names.push_back("--" + name);
    }
  }
  return names;
}

const CLI::App& chosen_command(const CLI::App& app) {
  for (const CLI::App* inner : app.get_subcommands()) {
    if (!inner->get_name().empty()) return chosen_command(*inner);
  }
  return app;
}

std::string first_unknown_flag(const CLI::App& command, std::span<const std::string> words) {
  const Names flags = long_flags_of(command);
  for (const std::string& word : words) {
    if (word == "--") break;
    std::string name = word.substr(0, word.find('='));
    if (name.starts_with("--") && !std::ranges::contains(flags, name)) return name;
  }
  return {};
}

FlagHint hint_for_flag(const std::string& written, const CLI::App& command,
                       const HelpGuide& guide) {
  const Names own = shown_flags(command, guide, /*with_aliases=*/true);
  const std::vector<const CLI::App*> commands = all_commands_around(command);
  Names known = own;
  for (const CLI::App* other : commands) {
    std::ranges::copy(shown_flags(*other, guide, /*with_aliases=*/true), std::back_inserter(known));
  }
  const std::string name = spelled_name(written, known, guide);
  const bool is_guess = name != written;
  const Names meant =
      std::ranges::contains(own, name)
          ? Names{name}
          : synonyms_among(shown_flags(command, guide, /*with_aliases=*/false), name, guide);
  if (!meant.empty() || is_guess) return {.text = did_you_mean(meant), .is_guess = is_guess};
  Names owners;
  for (const CLI::App* other : commands) {
    if (!std::ranges::contains(shown_flags(*other, guide, /*with_aliases=*/true), written))
      continue;
    owners.push_back(fmt::format("`{}`", command_path(*other)));
  }
  if (owners.empty()) return {};
  return {.text = fmt::format("{} is a flag only of {}.", written, fmt::join(owners, ", ")),
          .names_other_commands = true};
}

std::string describe_unknown_command(const std::string& word, const CLI::App& app,
                                     const HelpGuide& guide, const std::string& hint) {
  Names names;
  for (const CLI::App* command : visible_commands(app)) names.push_back(command->get_name());
  if (app.get_option_no_throw(word) != nullptr || std::ranges::contains(names, word)) return {};
  Names known = names;
  std::ranges::copy(long_flags_of(app), std::back_inserter(known));
  const bool lacks_dashes = std::ranges::contains(known, "--" + word);
  const std::string name = lacks_dashes ? "--" + word : spelled_name(word, known, guide);
  std::string sentence = hint;
  if (sentence.empty()) {
    sentence = did_you_mean(
        std::ranges::contains(known, name) ? Names{name} : synonyms_among(names, name, guide));
  }
  return fmt::format("there is no command \"{}\". {}{}The commands are {}", word, sentence,
                     sentence.empty() ? "" : " ", fmt::join(names, ", "));
}

}  // namespace bruit::terminal
