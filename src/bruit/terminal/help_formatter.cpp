#include "bruit/terminal/help_formatter.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <ranges>
#include <sstream>
#include <string_view>
#include <utility>

#include "bruit/terminal/command_help.h"
#include "bruit/terminal/screen.h"

namespace bruit::terminal {
namespace {

constexpr std::size_t help_columns_max = 100;  // A longer line is hard to read.
constexpr std::size_t description_column = 30;
constexpr std::size_t entry_indent = 2;

struct HelpEntry {
  std::string name;
  std::string description;
};

struct EntryGroup {
  std::string title;
  std::vector<HelpEntry> entries{};
};

std::string usage_line(const CLI::App& command) {
  std::string text = "Usage: " + command_path(command);
  if (command.get_parent() == nullptr && !visible_commands(command).empty()) {
    return text + " COMMAND [FLAGS]";
  }
  text += " [FLAGS]";
  for (const CLI::Option* option : command.get_options()) {
    if (!option->get_positional()) continue;
    std::string name = option->get_name(true);
    if (option->get_items_expected_max() > 1) name += "...";
    if (name == "arguments...") name.insert(0, "-- ");
    text += option->get_required() ? " " + name : " [" + name + "]";
  }
  return text;
}

std::vector<std::string> shell_words(std::string_view command) {
  std::vector<std::string> words(1);
  char quote = '\0';
  for (const char letter : command) {
    if (letter == ' ' && quote == '\0') {
      words.emplace_back();
      continue;
    }
    words.back() += letter;
    if (letter == quote) {
      quote = '\0';
    } else if (quote == '\0' && (letter == '\'' || letter == '"')) {
      quote = letter;
    }
  }
  return words;
}

// A command continues after a backslash, so that it still works when it is copied.
std::string example_lines(std::string_view example, std::size_t columns) {
  const bool is_comment = example.starts_with("# ");
  const std::string_view line_end = is_comment ? "" : " \\";
  const std::vector<std::string> words =
      is_comment ? CLI::detail::split(std::string(example), ' ') : shell_words(example);
  std::string text;
  std::string line = "  " + words.front();
  for (std::size_t i = 1; i < words.size(); ++i) {
    const std::size_t reserved = i + 1 < words.size() ? line_end.size() : 0;
    if (line.size() + 1 + words[i].size() + reserved > columns) {
      text += fmt::format("{}{}\n", std::exchange(line, is_comment ? "  #" : "   "), line_end);
    }
    line += " " + words[i];
  }
  return text + line + "\n";
}

// The first sentence. If that is wider than `width`, it ends with the last of its clauses that fit.
std::string gist_of(std::string_view description, std::size_t width) {
  std::size_t stop = description.find(". ");
  if (description.substr(0, stop).ends_with("..")) ++stop;  // It belongs to "...".
  const std::string_view sentence = description.substr(0, std::min(stop, description.find(":\n")));
  if (sentence.size() <= width) return std::string(sentence);
  // After a colon, commas separate the items of a list.
  const std::string_view head =
      sentence.substr(0, std::min(sentence.find(": "), sentence.find(" (")));
  if (head.size() <= width) return std::string(head);
  std::size_t end = 0;
  for (const std::string_view boundary : {", ", "; "}) {
    const std::size_t at = head.rfind(boundary, width);
    if (at != std::string_view::npos) end = std::max(end, at);
  }
  return std::string(end > 0 ? head.substr(0, end) : head);
}

std::string flag_heading(const FlagHelp& flag) {
  const bool shows_value = !flag.value.empty() && flag.names.front().starts_with('-');
  return fmt::format("{}{}", fmt::join(flag.names, ","), shows_value ? " " + flag.value : "");
}

std::vector<EntryGroup> command_groups(const CLI::App& app) {
  std::vector<EntryGroup> groups;
  for (const CLI::App* command : visible_commands(app)) {
    // CLI11 has its own name for the group of the commands that were given none.
    const std::string& group = command->get_group();
    const std::string title = group.starts_with("Commands") ? group : "Commands";
    if (groups.empty() || groups.back().title != title) groups.push_back({title});
    groups.back().entries.push_back({command->get_name(), command->get_description()});
  }
  return groups;
}

// Where there is no room beside the names, descriptions stand below them.
std::size_t column_within(std::size_t columns, std::size_t wanted) {
  return columns < 2 * wanted ? 2 * entry_indent : wanted;
}

std::string group_text(const EntryGroup& group, std::size_t columns, std::size_t column) {
  std::string text = "\n" + wrapped(group.title + ":", columns, 0);
  for (const auto& [name, description] : group.entries) {
    std::string heading = wrapped(name, columns, entry_indent);
    std::string what = wrapped(description, columns, column);
    if (entry_indent + name.size() < column && !what.empty()) {
      heading.pop_back();
      what.erase(0, heading.size());
    }
    text += heading + what;
  }
  return text;
}

std::string brief_group_text(EntryGroup group, std::size_t columns) {
  std::size_t longest = 0;
  for (const HelpEntry& entry : group.entries) longest = std::max(longest, entry.name.size());
  const std::size_t column =
      column_within(columns, std::min(longest + 2 * entry_indent, description_column));
  for (HelpEntry& entry : group.entries) {
    entry.description = gist_of(entry.description, columns - std::min(columns, column));
  }
  return group.entries.empty() ? "" : group_text(group, columns, column);
}

}  // namespace

HelpFormatter::HelpFormatter(const HelpGuide& guide, std::size_t columns, Detail detail)
    : guide_(guide), columns_(std::min(columns, help_columns_max)), detail_(detail) {}

std::string HelpFormatter::examples(const CLI::App& command) const {
  std::string text;
  std::istringstream lines{std::string(guide_of(command, guide_).examples)};
  for (std::string line; std::getline(lines, line);) {
    if (detail_ == Detail::all || !line.starts_with('#')) text += example_lines(line, columns_);
  }
  return text.empty() ? text : "\nExamples:\n" + text;
}

std::string HelpFormatter::brief_help(const CLI::App& command) const {
  std::string text = wrapped(gist_of(command.get_description(), columns_ - 1) + ".", columns_, 0) +
                     wrapped(usage_line(command), columns_, 0);
  const std::vector<EntryGroup> commands = command_groups(command);
  if (command.get_parent() == nullptr && !commands.empty()) {
    text += brief_group_text(commands.front(), columns_) + "\n";
    for (const EntryGroup& group : std::span(commands).subspan(1)) {
      std::vector<std::string> names(std::from_range,
                                     std::views::transform(group.entries, &HelpEntry::name));
      text += wrapped(fmt::format("{}: {}.", group.title, fmt::join(names, ", ")), columns_, 0);
    }
    return text + wrapped(fmt::format("`{} COMMAND -h` shows examples and the common flags.",
                                      command.get_name()),
                          columns_, 0);
  }
  text += examples(command);
  std::size_t omitted = 0;
  for (const HelpSection& section : help_sections(command, guide_)) {
    EntryGroup group{section.title};
    for (const FlagHelp& flag : section.flags) {
      if (flag.names.back() == "--help" || flag.names.back() == "arguments") continue;
      group.entries.push_back({flag_heading(flag), flag.description});
    }
    if (section.is_common) {
      text += brief_group_text(std::move(group), columns_);
    } else {
      omitted += group.entries.size();
    }
  }
  const std::string more =
      omitted == 0 ? "" : fmt::format(", and {} more flag{}", omitted, omitted == 1 ? "" : "s");
  return text + "\n" +
         wrapped(fmt::format("`{} --help` has the details{}.", command_path(command), more),
                 columns_, 0);
}

std::string HelpFormatter::whole_help(const CLI::App& command) const {
  std::vector<EntryGroup> groups = command_groups(command);
  for (const HelpSection& section : help_sections(command, guide_)) {
    groups.push_back({section.title});
    for (const FlagHelp& flag : section.flags) {
      groups.back().entries.push_back({flag_heading(flag), section.is_abridged ? "" : flag.text()});
    }
  }
  std::string text = wrapped(command.get_description() + ".", columns_, 0) + "\n" +
                     wrapped(usage_line(command), columns_, 0) + examples(command);
  for (const EntryGroup& group : groups) {
    text += group_text(group, columns_, column_within(columns_, description_column));
  }
  const std::string footer = command.get_footer();
  return footer.empty() ? text : text + "\n" + wrapped(footer, columns_, 0);
}

std::string HelpFormatter::make_help(const CLI::App* app, std::string /*name*/,
                                     CLI::AppFormatMode /*mode*/) const {
  return detail_ == Detail::common ? brief_help(*app) : whole_help(*app);
}

void set_up_help(CLI::App& app, const HelpGuide& guide, std::span<const std::string> words) {
  const bool is_brief = !words.empty() && !std::ranges::contains(words, "--help");
  app.formatter(std::make_shared<HelpFormatter>(
      guide, screen_of(stdout).columns,
      is_brief ? HelpFormatter::Detail::common : HelpFormatter::Detail::all));
  app.set_help_flag("-h,--help", "Print the common flags (-h) or all flags (--help)");
}

std::vector<std::string> with_help_as_flag(std::vector<std::string> words) {
  if (words.empty() || words.front() != "help") return words;
  words.erase(words.begin());
  words.emplace_back("--help");
  return words;
}

}  // namespace bruit::terminal
