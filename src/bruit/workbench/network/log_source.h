// LogSource: which of a node's programs wrote a line to stderr.
#pragma once

namespace bruit::workbench {

enum class LogSource : bool { node, server };

}  // namespace bruit::workbench
