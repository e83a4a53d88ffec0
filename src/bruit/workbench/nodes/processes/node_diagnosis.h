// Why a node failed, for people: what it said last on stderr, and what its pipes tell of a node
// that does not answer. Each text begins with a line break, to end an error message with, or is
// empty.
#pragma once

#include <string>

#include "bruit/maelstrom/codec.h"
#include "bruit/workbench/nodes/processes/node_streams.h"

namespace bruit::workbench {

std::string last_words(NodeStreams& node);

// May take a second, and may close the node's stdin. `reader` knows a message when it sees one.
std::string explain_silence(NodeStreams& node, maelstrom::MessageReader& reader);

// The same of a node that has answered before and does not any more: half a sentence, without a
// line break in front.
std::string explain_late_silence(NodeStreams& node, maelstrom::MessageReader& reader);

}  // namespace bruit::workbench
