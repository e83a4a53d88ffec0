// Splits a shell script into words and operators, by the rules of POSIX, 2.2 to 2.4.
#pragma once

#include <string_view>
#include <vector>

namespace bruit::workbench {

struct ShellTokens {
  struct Token {
    // A part of the script. A word keeps its quotes, and includes whole expansions, subshells and
    // redirections without a blank.
    std::string_view text;
    bool is_operator = false;  // a line break, ;, &, &&, |, |& or ||
  };

  std::vector<Token> tokens{};  // without comments and the lines of here-documents
  bool is_whole = true;         // Otherwise they end before a construct that is not understood.
};

ShellTokens split_shell_script(std::string_view script);

}  // namespace bruit::workbench
