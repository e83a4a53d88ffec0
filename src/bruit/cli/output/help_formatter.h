// Help texts that fit the terminal. In a description a line break begins a new item; every other
// break is made here.
#pragma once

#include <CLI/App.hpp>
#include <CLI/Formatter.hpp>
#include <cstddef>
#include <string>
#include <string_view>

namespace bruit::cli {

class HelpFormatter final : public CLI::Formatter {
 public:
  // Lines of up to so many columns.
  explicit HelpFormatter(std::size_t columns) : columns_(columns) {}

  std::string make_option(const CLI::Option* option, bool is_positional) const override;
  std::string make_subcommand(const CLI::App* command) const override;
  // CLI11's own versions of these four differ between its releases.
  std::string make_help(const CLI::App* app, std::string name,
                        CLI::AppFormatMode mode) const override;
  std::string make_usage(const CLI::App* app, std::string name) const override;
  std::string make_subcommands(const CLI::App* app, CLI::AppFormatMode mode) const override;
  std::string make_option_opts(const CLI::Option* option) const override;
  std::string make_description(const CLI::App* app) const override;
  std::string make_footer(const CLI::App* app) const override;

 private:
  std::string option_group(const CLI::App* group) const;
  std::string entry(const std::string& name, const std::string& description) const;

  std::size_t columns_;
};

// `text` in lines of up to `columns`, each behind so many spaces. Breaks between words, and after
// the commas of what is too long for a line.
std::string wrapped(std::string_view text, std::size_t columns, std::size_t indent);

}  // namespace bruit::cli
