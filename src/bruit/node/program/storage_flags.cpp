#include "bruit/node/program/storage_flags.h"

#include <CLI/App.hpp>
#include <charconv>
#include <iostream>
#include <memory>
#include <stdexcept>
#include <utility>

#include "bruit/journal/journal_folder.h"
#include "bruit/journal/journal_writer.h"

namespace bruit::cli {
namespace {

class FileJournal final : public maelstrom::Journal {
 public:
  FileJournal(journal::JournalFile file, std::vector<core::Entry> entries,
              core::JournalState state, std::shared_ptr<maelstrom::Waker> waker)
      : entries_(std::move(entries)),
        state_(std::move(state)),
        writer_(std::move(file), [waker = std::move(waker)] { waker->wake(); }) {}

  std::vector<core::Entry> take_entries() override { return std::exchange(entries_, {}); }
  std::optional<core::JournalState> take_state() override { return std::exchange(state_, {}); }
  void write(const core::JournalQueue::Batch& batch) override {
    writer_.commit(journal::transaction_of(batch));
  }
  std::optional<Written> take_written(core::Duration timeout) override {
    auto written = writer_.take_written(timeout);
    if (!written) return std::nullopt;
    return Written{.error = std::move(written->error),
                   .is_there_perhaps = written->is_there_perhaps};
  }

 private:
  std::vector<core::Entry> entries_;
  core::JournalState state_;
  journal::JournalWriter writer_;
};

}  // namespace

maelstrom::LogLimit parse_log_limit(std::string_view text) {
  std::uint64_t number = 0;
  const char* end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data(), end, number);
  const std::string_view unit(rest, static_cast<std::size_t>(end - rest));
  maelstrom::LogLimit limit;
  constexpr std::uint64_t thousand = 1000;
  for (const auto& [name, bytes] : {std::pair<std::string_view, std::uint64_t>{"kB", thousand},
                                    {"MB", thousand * thousand},
                                    {"GB", thousand * thousand * thousand}}) {
    if (unit == name && number <= limit.bytes / bytes) limit.bytes = number * bytes;
  }
  if (unit.empty()) limit.values = number;
  const bool is_set =
      limit.values != maelstrom::LogLimit().values || limit.bytes != maelstrom::LogLimit().bytes;
  if (error != std::errc{} || number == 0 || !is_set) {
    throw std::invalid_argument("\"" + std::string(text) +
                                "\" is not a valid limit; expected a number of values such as "
                                "1000000, or a size such as 500MB");
  }
  return limit;
}

void add_storage_flags(CLI::App& app, StorageFlags& flags) {
  app.add_option("--journal", flags.journal_folder,
                 "Store accepted values in this directory, one file per node, so that they survive "
                 "a crash; see docs/library/journal.md")
      ->type_name("DIR");
  app.add_option_function<std::string>(
         "--log-limit",
         [&flags](const std::string& text) {
           try {
             flags.limit = parse_log_limit(text);
           } catch (const std::invalid_argument& error) {
             throw CLI::ValidationError("--log-limit", error.what());
           }
         },
         "Reject clients once the log has this many values (1000000) or this size (500MB)")
      ->type_name("LIMIT");
}

maelstrom::StorageOptions storage_options(const StorageFlags& flags,
                                          const core::StrategyOptions& strategy,
                                          maelstrom::RunOptions& run) {
  maelstrom::StorageOptions options{.journal = {}, .limit = flags.limit};
  if (flags.journal_folder.empty()) return options;
  if (run.waker == nullptr) run.waker = std::make_shared<maelstrom::Waker>();
  options.journal = [folder = flags.journal_folder, life = strategy.incarnation, waker = run.waker](
                        const std::vector<std::string>& members,
                        core::NodeId node) -> std::unique_ptr<maelstrom::Journal> {
    journal::make_folder(folder);
    journal::JournalFile file(journal::journal_path(folder, members[node.index]),
                              {.members = members, .node = node});
    std::vector<core::Entry> entries = file.read();
    file.begin_life(life);
    journal::Stored stored = file.take_stored();
    for (const std::string& warning : stored.warnings) std::cerr << "warning: " << warning << '\n';
    return std::make_unique<FileJournal>(std::move(file), std::move(entries),
                                         std::move(stored.state), waker);
  };
  return options;
}

}  // namespace bruit::cli
