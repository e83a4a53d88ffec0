// The error of an operation (Op::error), in the two forms in which Maelstrom's clients record it.
//
// Most clients record [:name "text"] or :net-timeout. Those that interpret no error
// (workload_rules.h) record a string that begins with "indeterminate: ".
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "bruit/checkers/history/edn.h"

namespace bruit::workbench {

// The second form of an error reply, and of a timeout.
Edn indeterminate_error(std::string_view name, std::string_view text);
Edn indeterminate_timeout();
// What follows the prefix. It refers to `error`, and is nothing unless that has the second form.
std::optional<std::string_view> indeterminate_cause(const Edn& error);

// Whether the client gave up waiting, in either form.
bool is_timeout(const Edn& error);

// An excerpt of `error` for a sentence. It omits the prefix, which the node did not send.
std::string describe_client_error(const Edn& error);

}  // namespace bruit::workbench
