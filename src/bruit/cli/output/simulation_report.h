// What `bruit sim` says of many runs: for people, for spreadsheets, for programs.
#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <string>
#include <vector>

#include "bruit/simulator/simulation_batch.h"
#include "bruit/terminal/screen.h"

namespace bruit::cli {

// "1856 of 2000 runs passed, 0 failed, 144 say nothing"; what there is none of is left out.
std::string outcomes_text(const workbench::SimulationSummary& summary);

// "latency 100 ms constant"; or how many regions have latencies of their own.
std::string latency_text(const workbench::TestOptions& test);

// ", partitions, kills, 5 % of messages lost"; empty without faults.
std::string faults_text(const workbench::TestOptions& test);

// A table of all figures.
std::string simulation_table(const workbench::SimulationSummary& summary, const terminal::Screen& screen);

// A table of how often the runs needed each documented exception. Empty for a fixed list.
std::string exceptions_text(const workbench::SimulationSummary& summary, const terminal::Screen& screen);

// What EnvironmentOptions::random_options draws from this seed.
std::string drawn_options_text(workbench::SimulationOptions options, std::uint64_t seed, const terminal::Screen& screen);

// One line for each run, with a header; times in milliseconds, empty where there is no figure.
std::string simulation_csv(const std::vector<workbench::SimulationResult>& results);

// All figures, times in milliseconds, null where there is none. `options` goes in as it is.
boost::json::object simulation_json(const workbench::SimulationSummary& summary,
                                    workbench::SeedRange seeds, boost::json::object options,
                                    double wall_seconds);

// The options of a simulation, all of them, so that the result tells how it was made.
boost::json::object options_json(const workbench::SimulationOptions& options);

}  // namespace bruit::cli
