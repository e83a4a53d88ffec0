// What `bruit sim` does with a single seed: a trace of it, and the smallest run that fails like it.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "bruit/cli/output/output_file.h"
#include "bruit/simulator/simulation.h"

namespace bruit::cli {

// Runs the seed and writes every event to the file, as trace_writer.h has it; compressed if the
// name ends in .gz.
// Throws std::runtime_error if that does not work.
workbench::SimulationResult simulate_with_trace(workbench::SimulationOptions options,
                                                std::uint64_t seed, const OutputFile& to);

// Runs these seeds again, leaves the trace and the report of each in `folder`, and says where.
void report_seeds(const workbench::SimulationOptions& options, std::span<const std::uint64_t> seeds,
                  const std::string& folder);

// Shrinks a run that fails and writes its schedule to `path`, with the command that replays it
// above. `words` begin that command. Shows how far it is on stderr, and in the end
// what remains. The trace and the report of the small run go to `report_folder` if it is not empty.
// Throws std::runtime_error if a file cannot be written.
void shrink_to_file(const workbench::SimulationOptions& options, std::vector<std::string> words,
                    const std::string& path, const std::string& report_folder);

}  // namespace bruit::cli
