// bruit::mesh: the broadcast between machines. See docs/mesh.md.
#pragma once

#include "bruit/mesh/mesh.h"  // IWYU pragma: export
