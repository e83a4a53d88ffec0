// What a run says about files: those that its test has used, and the table of its syncs.
#pragma once

#include <filesystem>

#include "bruit/sandbox/outside_files.h"
#include "bruit/workbench/options/application.h"
#include "bruit/workbench/record/test_record.h"

namespace bruit::workbench {

// `hashes_inputs` fills FileUses::project.
FileUses file_uses_of(const sandbox::OutsideFiles& files, const Application& application,
                      bool hashes_inputs);

// Writes syncs.tsv unless it would be empty. Throws StoreError.
void write_table_of_syncs(const std::filesystem::path& folder, const DiskObservations& disks);

}  // namespace bruit::workbench
