// bruit journal: what is in a node's journal, and whether it is whole.
#include <fmt/format.h>

#include <CLI/App.hpp>
#include <array>
#include <cstdio>
#include <ctime>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "bruit/basics/say.h"
#include "bruit/basics/sort_by.h"
#include "bruit/cli/commands.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/journal/journal_file.h"
#include "bruit/terminal/table.h"

namespace bruit::cli {
namespace {

struct JournalCommand {
  std::string file;
  bool values = false;

  static std::string time_text(const std::optional<std::int64_t>& began) {
    const auto seconds = static_cast<std::time_t>(began.value_or(0));
    std::tm utc{};
    if (!began || gmtime_r(&seconds, &utc) == nullptr) return "";
    std::array<char, 64> text{};
    return {text.data(), std::strftime(text.data(), text.size(), "%F %T UTC", &utc)};
  }

  int run() const {
    try {
      journal::JournalFile found{std::filesystem::path(file)};
      const std::vector<core::Entry> entries = found.read();
      const journal::Stored stored = found.take_stored();
      if (values) {
        for (const core::Entry& entry : entries) fmt::print("{}\n", entry.value.bytes());
      } else {
        print(found, entries);
        print_gaps(found.owner(), stored.gaps);
      }
      for (const std::string& warning : stored.warnings) workbench::say("{}\n", warning);
      return stored.warnings.empty() ? exit_valid : exit_invalid;
    } catch (const journal::JournalError& error) {
      workbench::say("{}\n", error.what());
      return exit_invalid;
    }
  }

  void print(const journal::JournalFile& found, const std::vector<core::Entry>& entries) const {
    std::uint64_t bytes = 0;
    for (const core::Entry& entry : entries) bytes += entry.value.bytes().size();
    const journal::Owner& owner = found.owner();
    const auto cluster = found.cluster();
    fmt::print("{}: the journal of {}, {}\n", file, owner.members[owner.node.index],
               cluster ? fmt::format("a member of the cluster \"{}\"", *cluster)
                       : fmt::format("one of {} nodes", owner.members.size()));
    fmt::print("{} values of {} bytes in a file of {} bytes; all checksums match\n", entries.size(),
               bytes, std::filesystem::file_size(file));
    fmt::print("format {}{}\n", found.format(),
               found.format() < journal::JournalFile::current_format
                   ? "; the node migrates it when it next writes"
                   : "");
    std::vector<journal::Life> lives = found.lives();
    if (lives.empty()) return;
    workbench::sort_by(lives, [](const journal::Life& life) { return life.origin.node; });
    terminal::Table table({"node", "incarnation", "values", "started"});
    for (const journal::Life& life : lives) {
      table.add({owner.members[life.origin.node.index],
                 fmt::format("{:x}", life.origin.incarnation), fmt::format("{}", life.values),
                 time_text(life.began)});
    }
    fmt::print("\n{}", table.text(terminal::screen_of(stdout)));
  }

  static void print_gaps(const journal::Owner& owner, const std::vector<core::Gap>& gaps) {
    if (gaps.empty()) return;
    terminal::Table table({"latest gaps", "incarnation", "missed values"});
    for (const core::Gap& gap : gaps) {
      const bool is_known = gap.has_known_size();
      if (gap.origin == core::Origin{}) {  // merged from the gaps of any members
        table.add({"any member", "", is_known ? fmt::format("{} in all", gap.end) : "unknown"});
        continue;
      }
      table.add({owner.members[gap.origin.node.index],
                 is_known ? fmt::format("{:x}", gap.origin.incarnation) : "",
                 is_known ? fmt::format("{} to {}", gap.first, gap.end - 1) : "unknown"});
    }
    fmt::print("\n{}", table.text(terminal::screen_of(stdout)));
  }
};

}  // namespace

void add_journal_command(CLI::App& app, int& exit_code) {
  auto* command = app.add_subcommand("journal", "Verify a node's journal and show its contents");
  const auto state = std::make_shared<JournalCommand>();
  command->add_option("file", state->file, "Read this journal file; its node must not be running")
      ->type_name("FILE")
      ->required();
  command->add_flag("--values", state->values, "Print only the values, one per line");
  command->footer(
      "Exit status: 0 intact, 1 damaged, in use or not a journal, 254 invalid arguments.");
  command->callback([state, &exit_code] { exit_code = state->run(); });
}

}  // namespace bruit::cli
