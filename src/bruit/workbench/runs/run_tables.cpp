#include "bruit/workbench/runs/run_tables.h"

#include <fmt/format.h>

#include <string>
#include <string_view>
#include <vector>

#include "bruit/workbench/faults/schedule_words.h"
#include "bruit/workbench/history/store.h"

namespace bruit::workbench {
namespace {

std::string table_of_changes(const std::vector<ChangeRecord>& changes) {
  std::string text = "node\tat_ns\tnew_blocks\tcall\tpath\n";
  for (const ChangeRecord& change : changes) {
    text += fmt::format("{}\t{}\t{}\t{}\t{}\n", change.node, change.at.count(), change.new_blocks,
                        change.call, change.path);
  }
  return text;
}

std::string table_of_syncs(const std::vector<SyncRecord>& syncs) {
  std::string text =
      "node\tbegan_ns\ttook_effect_ns\thas_writes\thas_grown\tgrew_ns\tcall\tpath\t"
      "follows_deletion\n";
  for (const SyncRecord& sync : syncs) {
    text += fmt::format("{}\t{}\t{}\t{:d}\t{:d}\t{}\t{}\t{}\t{:d}\n", sync.node, sync.began.count(),
                        sync.took_effect.count(), sync.has_writes, sync.grew.has_value(),
                        sync.grew.value_or(Duration()).count(), sync.call, sync.path,
                        sync.follows_deletion);
  }
  return text;
}

std::string table_of_packets(const std::vector<PacketRecord>& packets, bool is_of_setup) {
  std::string text = "at_ns\tfrom\tto\tbytes\tis_reply\twords\n";
  for (const PacketRecord& packet : packets) {
    if (!packet.has_data() || packet.precedes_load() != is_of_setup) continue;
    text += fmt::format("{}\t{}\t{}\t{}\t{:d}\t{}\n", packet.at.count(), packet.from, packet.to,
                        packet.size, packet.is_reply, packet.words);
  }
  return text;
}

std::string table_of_files(const FileUses& uses) {
  std::string text = "use\tpath\n";
  const auto add = [&](std::string_view use, const std::vector<std::string>& paths) {
    for (const std::string& path : paths) {
      text += fmt::format("{}\t{}\n", use, schedule_word_of_path(path));
    }
  };
  if (uses.are_private) add("private", {"/"});
  add("warm", uses.warm_programs);
  for (const auto& [path, hash] : uses.project) add(hash, {path});
  return text;
}

}  // namespace

FileUses file_uses_of(const sandbox::OutsideFiles& files, const Application& application,
                      bool hashes_inputs) {
  FileUses uses{.are_private = application.rules.has_private_files,
                .warm_programs = files.warm_programs};
  const std::string project = std::filesystem::path(application.directory) / "";
  for (const std::string& path : files.inputs) {
    if (!hashes_inputs || !path.starts_with(project)) continue;
    if (const auto hash = hash_text_of_file(path)) {
      uses.project.emplace(path.substr(project.size()), *hash);
    }
  }
  if (hashes_inputs) uses.project.merge(application.hashes_of_images());
  return uses;
}

void write_run_tables(const std::filesystem::path& folder, const Observations& seen,
                      bool is_application) {
  const DiskObservations& disks = seen.disks;
  if (!disks.changes.empty())
    write_whole_file(folder / "changes.tsv", table_of_changes(disks.changes));
  if (!disks.syncs.empty()) write_whole_file(folder / "syncs.tsv", table_of_syncs(disks.syncs));
  if (!is_application) return;
  write_whole_file(folder / "setup-packets.tsv",
                   table_of_packets(seen.packets, /*is_of_setup=*/true));
  write_whole_file(folder / "packets.tsv", table_of_packets(seen.packets, /*is_of_setup=*/false));
  write_whole_file(folder / "files.tsv", table_of_files(seen.application.files));
}

}  // namespace bruit::workbench
