// All that a node for Maelstrom needs. docs/workbench/cpp/node-library.md is the guide.
#pragma once

#include "bruit/maelstrom/fields.h"  // IWYU pragma: export
#include "bruit/maelstrom/kv.h"      // IWYU pragma: export
#include "bruit/maelstrom/node.h"    // IWYU pragma: export
#include "bruit/maelstrom/run.h"     // IWYU pragma: export
