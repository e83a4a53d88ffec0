// All that an embedded node needs: the strategies, their options, and the wire.
// docs/library/embedding.md is the guide.
#pragma once

#include "bruit/core/feed/feed.h"          // IWYU pragma: export
#include "bruit/core/journal_queue.h"      // IWYU pragma: export
#include "bruit/core/make_strategy.h"      // IWYU pragma: export
#include "bruit/core/strategy.h"           // IWYU pragma: export
#include "bruit/core/strategy_options.h"   // IWYU pragma: export
#include "bruit/core/wire/binary_codec.h"  // IWYU pragma: export
#include "bruit/core/wire/pieces.h"        // IWYU pragma: export
