// The parts of the shell's syntax that Compose files, Dockerfiles and Procfiles use.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace bruit::application {

// Splits at blanks, and removes quotes and backslashes. It expands nothing. Throws
// std::invalid_argument if a quote is not closed.
std::vector<std::string> split_words(std::string_view text);
// A command whose program gets exactly these words, whatever is in them. The mark of a reference
// becomes its variable (references.h).
std::string join_words(const std::vector<std::string>& words);

// Replaces `from` wherever it is a whole word of the text or the value of an option. With
// `may_be_directory`, a slash may follow it too.
std::string replace_word(std::string text, const std::string& from, const std::string& to,
                         bool may_be_directory = false);

// The first port that follows "localhost:", "127.0.0.1:" or "0.0.0.0:" in the text.
std::optional<std::uint16_t> port_of_localhost_in(std::string_view text);

// The programs that a simple command line starts, also within `sh -c`. It omits those whose names
// the shell would have to expand, and the relative paths after a `cd`.
std::vector<std::string> programs_of(std::string_view command);

// As the first word of a health check, this stands for the shell of the image.
inline constexpr std::string_view shell_keyword = "CMD-SHELL";
// Replaces that keyword by the words of `shell`.
std::vector<std::string> with_shell(std::vector<std::string> words,
                                    const std::vector<std::string>& shell);

}  // namespace bruit::application
