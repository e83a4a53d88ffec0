// bruit::mesh: the broadcast between machines. See docs/library/mesh.md.
#pragma once

#include "bruit/mesh/mesh.h"  // IWYU pragma: export
