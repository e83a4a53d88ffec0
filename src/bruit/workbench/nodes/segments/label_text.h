// The parts of a request or a reply that may stand in its label (packet_labels.h). A run stores
// labels, and users pass runs around, so none has a query, a literal or a quoted value.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace bruit::workbench {

// One short line that is fit to be shown.
std::string as_label(std::string_view text);

// The method and the path.
std::string label_of_http_request(std::string_view method, std::string_view target);

// A key or a path. A long identifier in it may be a token, and becomes three dots.
std::string label_of_name(std::string_view name);

// Each literal becomes a question mark, and comments are dropped. It may be too long for a label.
enum class SqlDialect : std::uint8_t { postgresql, mysql };
std::string without_literals(std::string_view sql, SqlDialect dialect);

// The words of a database's error message that come before the first value in it.
std::string label_of_error(std::string_view message);

}  // namespace bruit::workbench
