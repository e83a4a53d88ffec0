#include "bruit/cli/output/help_formatter.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace bruit::cli {
namespace {

// The beginning of `text` that fits, up to a space or behind a comma; all of a word that has
// neither.
std::string_view line_of(std::string_view text, std::size_t width) {
  if (text.size() <= width) return text;
  const std::size_t space = text.rfind(' ', width);
  if (space != std::string_view::npos && space > 0) return text.substr(0, space);
  const std::size_t comma = text.substr(0, width).rfind(',');
  if (comma != std::string_view::npos) return text.substr(0, comma + 1);
  return text.substr(0, text.find(' '));
}

}  // namespace

std::string wrapped(std::string_view text, std::size_t columns, std::size_t indent) {
  const std::size_t width = columns > indent + 20 ? columns - indent : 20;
  const std::string margin(indent, ' ');
  std::string lines;
  while (!text.empty()) {
    std::string_view item = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(item.size() + 1, text.size()));
    do {
      const std::string_view line = line_of(item, width);
      lines.append(line.empty() ? "" : margin).append(line).append("\n");
      item.remove_prefix(line.size());
      item.remove_prefix(std::min(item.find_first_not_of(' '), item.size()));
    } while (!item.empty());
  }
  return lines;
}

std::string HelpFormatter::entry(const std::string& name, const std::string& description) const {
  // Where there is no room beside the names, descriptions stand below them.
  const std::size_t column = columns_ < 2 * get_column_width() ? 4 : get_column_width();
  std::string text = wrapped(name, columns_, 2);
  const std::string what = wrapped(description, columns_, column);
  const bool fits_beside = name.size() + 2 < column;
  if (!fits_beside || what.empty()) return text + what;
  text.pop_back();
  return text + what.substr(text.size());
}

std::string HelpFormatter::make_option(const CLI::Option* option, bool is_positional) const {
  return entry(make_option_name(option, is_positional) + make_option_opts(option),
               make_option_desc(option));
}

std::string HelpFormatter::make_subcommand(const CLI::App* command) const {
  return entry(command->get_name(), command->get_description());
}

// An option group is a command without a name.
std::string HelpFormatter::option_group(const CLI::App* group) const {
  std::string text = fmt::format("\n{}:\n", group->get_group());
  text += wrapped(group->get_description(), columns_, 2);
  for (const CLI::Option* option : group->get_options()) {
    if (option != group->get_help_ptr()) text += make_option(option, false);
  }
  return text;
}

std::string HelpFormatter::make_help(const CLI::App* app, std::string name,
                                     CLI::AppFormatMode mode) const {
  std::string text = make_description(app) + make_usage(app, std::move(name));
  const auto positionals = app->get_options([](const CLI::Option* option) {
    return option->get_positional() && !option->get_group().empty();
  });
  if (!positionals.empty()) text += make_group("Positionals", true, positionals);
  for (const std::string& group : app->get_groups()) {
    const auto options = app->get_options([&](const CLI::Option* option) {
      return option->nonpositional() && option->get_group() == group;
    });
    if (!group.empty() && !options.empty()) text += make_group(group, false, options);
  }
  return text + make_subcommands(app, mode) + "\n" + make_footer(app);
}

std::string HelpFormatter::make_usage(const CLI::App* app, std::string name) const {
  std::string text = fmt::format("Usage: {} [OPTIONS]", name);
  for (const CLI::Option* option : app->get_options()) {
    if (option->get_positional()) text += " " + make_option_usage(option);
  }
  if (!app->get_subcommands([](const CLI::App* one) { return !one->get_name().empty(); }).empty()) {
    text += app->get_require_subcommand_min() == 0 ? " [SUBCOMMAND]" : " SUBCOMMAND";
  }
  return text + "\n";
}

std::string HelpFormatter::make_subcommands(const CLI::App* app, CLI::AppFormatMode) const {
  std::string groups;
  std::string commands;
  for (const CLI::App* one : app->get_subcommands({})) {
    if (one->get_group().empty()) continue;
    if (one->get_name().empty()) {
      groups += option_group(one);
    } else {
      commands += make_subcommand(one);
    }
  }
  return commands.empty() ? groups : groups + "\nSubcommands:\n" + commands;
}

std::string HelpFormatter::make_option_opts(const CLI::Option* option) const {
  std::string text = Formatter::make_option_opts(option);
  const std::string bracketed = " [" + option->get_default_str() + "] ";
  if (const std::size_t at = text.find(bracketed); at != std::string::npos) {
    text.replace(at, bracketed.size(), "=" + option->get_default_str());
  }
  return text;
}

std::string HelpFormatter::make_description(const CLI::App* app) const {
  return wrapped(app->get_description(), columns_, 0);
}

std::string HelpFormatter::make_footer(const CLI::App* app) const {
  return wrapped(app->get_footer(), columns_, 0);
}

}  // namespace bruit::cli
