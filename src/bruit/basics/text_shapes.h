// Reduces a line or a packet to the words that it shares with others of its kind.
#pragma once

#include <string>
#include <string_view>

namespace bruit::workbench {

// Each number becomes #, and so does each word that may be a hexadecimal number. Each blank and
// each byte outside ASCII becomes a question mark.
std::string without_numbers(std::string_view text);

// The first two words without digits, with a space between them. It is empty if there are none, or
// if the bytes look encrypted or compressed.
std::string first_words_of(std::string_view bytes);

// "#3fa9": it tells words apart, and is too short to reveal one. A hidden word stays as it is.
std::string hidden_word(std::string_view word);
// Both take words with spaces between them.
std::string with_hidden_words(std::string_view words);
std::string without_hidden_words(std::string_view words);

}  // namespace bruit::workbench
