#include "bruit/terminal/command_help.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <utility>

namespace bruit::terminal {
namespace {

// Returns the position of `name` in a list of a HelpGuide, or npos.
std::size_t position_in(std::string_view list, std::string_view name) {
  for (std::size_t begin = 0, end = 0; begin < list.size(); begin = end + 1) {
    end = std::min(list.find(' ', begin), list.size());
    const std::string_view entry = list.substr(begin, end - begin);
    if (entry.ends_with('*') ? name.starts_with(entry.substr(0, entry.size() - 1))
                             : entry == name) {
      return begin;
    }
  }
  return std::string_view::npos;
}

// CLI11 describes a value as "UINT", or with its choices as "TEXT:{constant,uniform}".
void describe_value(const CLI::Option& option, const HelpGuide& guide, FlagHelp& flag) {
  const std::string type = option.get_type_name();
  const std::size_t first = type.find('{');
  const std::size_t last = type.find('}');
  if (first != std::string::npos && last != std::string::npos) {
    flag.choices = CLI::detail::split(type.substr(first + 1, last - first - 1), ',');
  }
  flag.is_list = option.get_delimiter() == ',';
  // A colon begins the description of a validator, unless it is a part of a name.
  flag.value = type == "HOST:PORT" ? type : type.substr(0, type.find(':'));
  if (flag.value == "UINT" || flag.value == "INT") flag.value = "N";
  if (flag.value != "TEXT" && flag.value != "FLOAT" && flag.value != "N") return;
  if (flag.value == "FLOAT") flag.value = "NUMBER";
  if (!flag.choices.empty()) flag.value = "NAME";
  if (option.get_delimiter() != '\0') flag.value = "LIST";
  for (const auto& [name, flags] : guide.value_names) {
    if (is_listed(option.get_name(), flags)) flag.value = name;
  }
}

FlagHelp describe_flag(const CLI::Option& option, const HelpGuide& guide) {
  FlagHelp flag;
  for (const std::string& name : option.get_snames()) flag.names.push_back("-" + name);
  for (const std::string& name : option.get_lnames()) flag.names.push_back("--" + name);
  if (option.get_positional()) flag.names = {CLI::detail::to_lower(option.get_name(true))};
  flag.description = option.get_description();
  if (option.get_items_expected_max() > 0) describe_value(option, guide, flag);
  std::vector<std::string> details;
  const auto is_described = [&](const std::string& choice) {
    return flag.description.contains(choice);
  };
  if (!std::ranges::all_of(flag.choices, is_described)) {
    details.push_back(fmt::format("One of {}.", fmt::join(flag.choices, ", ")));
  }
  for (const CLI::Option* other : option.get_needs()) {
    details.push_back(fmt::format("Requires {}.", other->get_name()));
  }
  if (!option.get_envname().empty()) details.push_back("Variable: " + option.get_envname() + ".");
  if (!flag.value.empty() && !option.get_default_str().empty()) {
    details.push_back("Default: " + option.get_default_str());
  }
  flag.details = fmt::format("{}", fmt::join(details, " "));
  return flag;
}

std::vector<const CLI::Option*> visible_options(const CLI::App& command) {
  std::vector<const CLI::Option*> options = command.get_options();
  // An option group is a command without a name. It has a help flag of its own.
  for (const CLI::App* group :
       command.get_subcommands([](const CLI::App* one) { return one->get_name().empty(); })) {
    for (const CLI::Option* option : group->get_options()) {
      if (option != group->get_help_ptr()) options.push_back(option);
    }
  }
  std::erase_if(options, [](const CLI::Option* option) { return option->get_group().empty(); });
  return options;
}

// The sections are: arguments, common flags, those of the command's own topic, one for each topic,
// other flags.
constexpr std::size_t first_topic_section = 3;

struct FlagPlace {
  std::size_t section = 0;
  std::size_t order = 0;
};

FlagPlace place_of(const CLI::Option& option, const CommandGuide& own,
                   const std::vector<NamedFlags>& topics) {
  if (option.get_positional()) return {.section = 0};
  const std::string name = option.get_name();
  if (own.common_flags.empty()) return {.section = 1, .order = name == "--help" ? 1U : 0U};
  const bool is_own = is_listed(name, own.own_topic_flags);
  if (const std::size_t at = position_in(own.common_flags, name); at != std::string::npos) {
    return {.section = is_own ? 2U : 1U, .order = at};
  }
  for (std::size_t topic = 0; topic < topics.size(); ++topic) {
    const std::size_t at = position_in(topics[topic].flags, name);
    if (is_own ? topics[topic].name == own.own_topic : at != std::string::npos)
      return {.section = first_topic_section + topic, .order = at};
  }
  return {.section = first_topic_section + topics.size()};
}

}  // namespace

std::string FlagHelp::text() const {
  if (details.empty()) return description;
  const bool has_items = description.contains('\n');
  return description + (has_items ? "\n" : ". ") + details;
}

std::vector<HelpSection> help_sections(const CLI::App& command, const HelpGuide& guide) {
  const CommandGuide own = guide_of(command, guide);
  std::vector<HelpSection> sections{
      {.title = "Arguments", .is_common = true},
      {.title = own.common_flags.empty() ? "Flags" : "Common flags", .is_common = true},
      {.title = fmt::format("{}, common flags", own.own_topic), .is_common = true}};
  for (const NamedFlags& topic : guide.topics) {
    const bool is_abridged = topic.name == own.abridged_topic;
    sections.push_back(
        {.title = is_abridged ? fmt::format("{}, as in `{} --help`", topic.name, own.described_by)
                              : std::string(topic.name),
         .is_abridged = is_abridged});
  }
  sections.push_back({.title = "Other flags"});
  std::vector<std::multimap<std::size_t, const CLI::Option*>> placed(sections.size());
  for (const CLI::Option* option : visible_options(command)) {
    const FlagPlace place = place_of(*option, own, guide.topics);
    placed[place.section].emplace(place.order, option);
  }
  for (std::size_t i = 0; i < sections.size(); ++i) {
    for (const auto& entry : placed[i]) {
      sections[i].flags.push_back(describe_flag(*entry.second, guide));
    }
  }
  std::erase_if(sections, [](const HelpSection& section) { return section.flags.empty(); });
  return sections;
}

CommandGuide guide_of(const CLI::App& command, const HelpGuide& guide) {
  const auto found = std::ranges::find(guide.commands, command_path(command), &CommandGuide::path);
  return found == guide.commands.end() ? CommandGuide() : *found;
}

bool is_listed(std::string_view name, std::string_view list) {
  return position_in(list, name) != std::string_view::npos;
}

std::vector<const CLI::App*> visible_commands(const CLI::App& command) {
  return command.get_subcommands(
      [](const CLI::App* one) { return !one->get_name().empty() && !one->get_group().empty(); });
}

std::string command_path(const CLI::App& command) {
  std::string path = command.get_name();
  for (const CLI::App* above = command.get_parent(); above != nullptr;
       above = above->get_parent()) {
    path.insert(0, above->get_name() + " ");
  }
  return path;
}

}  // namespace bruit::terminal
