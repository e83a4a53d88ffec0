// Phrases that sentences for people are made of.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "bruit/core/time.h"

namespace bruit::workbench {

// "1.203 s". It is rounded down, as the milliseconds in lists of events are.
std::string moment_text(core::Duration time);
// "at 1.203 s"
std::string at_time(core::Duration time);

// "3, 5, 8 and 12 more": the first `shown` of them, or all if only one more would be left out.
std::string enumerate(std::span<const std::string> items, std::size_t shown = 5,
                      std::string_view before_last = "and");

// "1 value", "3 values"; `many` where it is not the noun with an s.
std::string count_of(std::uint64_t count, std::string_view noun, std::string_view many = {});

// With a capital at the beginning, as a sentence has it.
std::string capitalised(std::string_view text);

// What a checker calls by a name: "A value was lost (lost-write, found 3 times)."
std::string found_in_words(std::string_view what, std::string_view name, std::uint64_t count);

}  // namespace bruit::workbench
