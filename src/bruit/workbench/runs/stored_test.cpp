#include "bruit/workbench/runs/stored_test.h"

#include <utility>

#include "bruit/workbench/history/edn_fields.h"
#include "bruit/workbench/history/history_io.h"
#include "bruit/workbench/history/run_settings.h"

namespace bruit::workbench {
namespace {

// {"gossip" {:sent 24, :cut 2}, ..}
MessageFates fates_in(const Edn* types) {
  MessageFates fates;
  const auto* const map = types == nullptr ? nullptr : types->get_if<EdnMap>();
  if (map == nullptr) return fates;
  for (const auto& [type, counts] : map->entries) {
    FateCount& found = fates[edn_text(&type)];
    found.sent = static_cast<std::uint64_t>(edn_integer(counts.at("sent")));
    for (const Fate fate : all_fates) {
      found.met[static_cast<std::size_t>(fate)] =
          static_cast<std::uint64_t>(edn_integer(counts.at(to_string(fate))));
    }
  }
  return fates;
}

LinkEffects link_effects_in(const Edn& results) {
  LinkEffects effects;
  for (const auto& [name, count] : LinkEffects::fields()) {
    effects.*count = static_cast<std::uint64_t>(edn_integer(results.at("link-effects", name)));
  }
  return effects;
}

std::vector<DamagedFile> damaged_files_in(const Edn& results) {
  std::vector<DamagedFile> files;
  for (const Edn& file : edn_items(results.at("disks", "damaged-files"))) {
    files.push_back(
        {static_cast<std::uint32_t>(edn_integer(file.at("node"))), edn_text(file.at("path"))});
  }
  return files;
}

std::map<std::string, double> rates_in(const Edn& results) {
  std::map<std::string, double> rates;
  const Edn* const links = results.at("application", "rates");
  const auto* const map = links == nullptr ? nullptr : links->get_if<EdnMap>();
  if (map == nullptr) return rates;
  for (const auto& [link, rate] : map->entries) rates.emplace(edn_text(&link), edn_real(&rate));
  return rates;
}

std::map<std::string, bool> assertions_in(const Edn& results) {
  std::map<std::string, bool> assertions;
  for (const Edn& each : edn_items(results.at("application", "assertions"))) {
    assertions.emplace(edn_text(each.at("name")), edn_is_true(each.at("never-held?")));
  }
  return assertions;
}

}  // namespace

std::optional<StoredTest> read_stored_test(const std::filesystem::path& folder) {
  Edn results;
  try {
    results = read_stored_results(folder);
  } catch (const HistoryError&) {
    return std::nullopt;
  }
  std::optional<Verdict> verdict = stored_verdict(results);
  if (!verdict) return std::nullopt;
  const Edn* const unaccepted = results.at("unaccepted-shared-files");
  using Seconds = std::chrono::duration<double>;
  return StoredTest{
      .verdict = *std::move(verdict),
      .completed_operations = static_cast<std::uint64_t>(edn_integer(results.at("stats", "count"))),
      .fates = fates_in(results.at("message-types")),
      .link_effects = link_effects_in(results),
      .waited_for_timers = Seconds(edn_real(results.at("waited-for-timers"))),
      .waited_for_outside = Seconds(edn_real(results.at("waited-in-real-time"))),
      .is_repeatable = edn_is_true(results.at("repeatable?")),
      .obstacles = edn_texts(results.at("not-repeatable-because")),
      .shared_files = edn_texts(unaccepted != nullptr ? unaccepted : results.at("shared-files")),
      .why_real_time = edn_text(results.at("needs-real-time-because")),
      .trace_hash = edn_text(results.at("trace-hash")),
      .has_synced = edn_is_true(results.at("disks", "synced?")),
      .damaged_files = damaged_files_in(results),
      .has_idle_disk_faults = edn_is_true(results.at("idle-disk-faults?")),
      .setup_length = Duration(edn_integer(results.at("application", "setup-nanoseconds"))),
      .load_length = Duration(edn_integer(results.at("application", "load", "nanoseconds"))),
      .rates = rates_in(results),
      .assertions = assertions_in(results)};
}

}  // namespace bruit::workbench
