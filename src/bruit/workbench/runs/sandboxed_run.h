// Drives an engine with node programs in virtual time. Real time is real_time.h.
#pragma once

#include "bruit/workbench/runs/real_time.h"

namespace bruit::workbench {

// As run_processes(), but the caller handles signals, and `stop` may become true at any time. Sets
// RunTiming::virtual_time, except for its trace hash.
RunTiming run_sandboxes(Engine& engine, const ConductLog& conduct, const Program& program,
                        const std::filesystem::path& log_folder,
                        const std::function<void(const Progress&)>& on_progress,
                        const std::atomic<bool>* stop);

}  // namespace bruit::workbench
