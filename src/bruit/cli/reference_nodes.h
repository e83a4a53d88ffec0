// The solutions of challenges/ that `bruit node --challenge` runs. They are compiled into the
// command, so that `bruit challenge` needs no other file.
#pragma once

#include <optional>
#include <string_view>

#include "bruit/maelstrom/node_process.h"

namespace bruit::cli {

// Returns the example program with this name, such as "kafka-5c". Returns nothing for the broadcast
// programs, which node_program.h runs.
std::optional<maelstrom::Application> find_reference_node(std::string_view program);

}  // namespace bruit::cli
