// A broadcast node as a program: its flags, and running it on stdin and stdout. `bruit node` and
// the programs broadcast-3a to broadcast-3e are this with different defaults.
#pragma once

#include <CLI/App.hpp>

#include "bruit/core/make_strategy.h"
#include "bruit/maelstrom/run.h"
#include "bruit/node/program/storage_flags.h"

namespace bruit::cli {

struct NodeProgramOptions {
  core::StrategyOptions strategy;
  maelstrom::RunOptions run;
  StorageFlags storage;
};

// Adds the flags; what `options` holds already are the defaults shown in the help.
void add_node_options(CLI::App& app, NodeProgramOptions& options);

// Runs the node until its input ends; the exit code is that of maelstrom::run(). `app` has parsed
// the options.
int run_node(const CLI::App& app, const NodeProgramOptions& options);

}  // namespace bruit::cli
