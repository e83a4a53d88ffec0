#include "bruit/workbench/runs/run_tables.h"

#include <fmt/format.h>

#include <string>
#include <vector>

#include "bruit/checkers/history/store.h"

namespace bruit::workbench {
namespace {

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

void write_table_of_syncs(const std::filesystem::path& folder, const DiskObservations& disks) {
  if (!disks.syncs.empty()) write_whole_file(folder / "syncs.tsv", table_of_syncs(disks.syncs));
}

}  // namespace bruit::workbench
