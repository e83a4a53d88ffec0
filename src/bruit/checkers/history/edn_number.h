// Numbers as EDN writes them (and Clojure, for ratios and 0x1f).
#pragma once

#include <optional>
#include <string_view>

#include "bruit/checkers/history/edn.h"

namespace bruit::workbench {

constexpr bool is_digit(char c) { return c >= '0' && c <= '9'; }

// `token` is not empty. Nothing if it is no number. Integers beyond 64 bits, ratios and decimals
// such as 1.5M keep their digits (EdnExactNumber).
std::optional<Edn> parse_edn_number(std::string_view token);

}  // namespace bruit::workbench
