// The flags of what a node keeps: on disk, and at most.
#pragma once

#include <filesystem>
#include <string_view>

#include "bruit/core/strategy_options.h"
#include "bruit/maelstrom/run.h"
#include "bruit/node/broadcast_node.h"

namespace CLI {
class App;
}

namespace bruit::cli {

struct StorageFlags {
  std::filesystem::path journal_folder;  // empty: no journal
  maelstrom::LogLimit limit{};
};

// `flags` outlives the parse.
void add_storage_flags(CLI::App& app, StorageFlags& flags);

// "1000000" values, or "500MB" (also kB and GB). Throws std::invalid_argument that says what was
// expected.
maelstrom::LogLimit parse_log_limit(std::string_view text);

// What the flags ask for, with a journal that tells of its writes through run.waker, which is made
// if need be. The strategy can have one (strategy_uses()).
maelstrom::StorageOptions storage_options(const StorageFlags& flags,
                                          const core::StrategyOptions& strategy,
                                          maelstrom::RunOptions& run);

}  // namespace bruit::cli
