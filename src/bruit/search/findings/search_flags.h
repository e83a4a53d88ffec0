// The flags of `bruit hunt` that define a search, apart from its subject, its seed and its bounds.
// A finding and a part record them. The parser of `bruit hunt` reads them back, so a replay runs
// the very command that it prints.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "bruit/search/planning/search_request.h"

namespace bruit::workbench {

// None of the words has a blank.
std::vector<std::string> search_words_of(const SearchRequest& request);

// Throws std::invalid_argument unless `words` are only such flags with their values. It does not
// interpret the values.
void check_search_flags(std::span<const std::string> words);

// Removes each "--date" and its value.
std::vector<std::string> without_date_flag(std::vector<std::string> words);

}  // namespace bruit::workbench
