// Help texts that fit the terminal. In a description a line break begins a new item; every other
// break is made here.
#pragma once

#include <CLI/App.hpp>
#include <CLI/Formatter.hpp>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace bruit::cli {

class HelpFormatter final : public CLI::Formatter {
 public:
  // -h shows the common flags. --help shows all flags and the notes at the end.
  enum class Detail : std::uint8_t { common, all };

  explicit HelpFormatter(std::size_t columns, Detail detail = Detail::all)
      : columns_(columns), detail_(detail) {}

  // Lays out the whole text, so that it is the same with every version of CLI11.
  std::string make_help(const CLI::App* app, std::string name,
                        CLI::AppFormatMode mode) const override;

 private:
  std::string entry(const std::string& name, const std::string& description) const;

  std::size_t columns_;
  Detail detail_;
};

// `text` in lines of up to `columns`, each behind so many spaces. Breaks between words, and after
// the commas of what is too long for a line.
std::string wrapped(std::string_view text, std::size_t columns, std::size_t indent);

}  // namespace bruit::cli
