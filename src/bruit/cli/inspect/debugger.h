// --gdb and --core. gdb always reads a core file, so it needs no permission to attach, and no
// process ever runs outside its sandbox.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>

#include "bruit/cli/inspect/inspect_flags.h"
#include "bruit/workbench/runs/stopped_run.h"

namespace bruit::cli {

// Throws std::invalid_argument unless gdb is on the PATH.
void require_gdb();

// Both throw std::invalid_argument if the host has no such process, or else std::runtime_error.
void write_cores(const InspectRequest& request, const workbench::InspectedTest& test,
                 const workbench::HostInspector& hosts, std::uint32_t host);
// Returns the wait status of gdb, or nothing if bruit was interrupted.
std::optional<int> run_gdb(const InspectRequest& request, const workbench::InspectedTest& test,
                           const workbench::HostInspector& hosts, std::uint32_t host);

}  // namespace bruit::cli
