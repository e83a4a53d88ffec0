// Interpreters as --bin: `--bin python3 node.py` and `--bin "python3 node.py"`.
//
// Other programs are not looked up in PATH, as in Maelstrom. A missing ./echo or ./node would
// otherwise start an unrelated program of the system.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace bruit::workbench {

// If `bin` and `arguments` are a known interpreter with a script, returns their words with absolute
// paths, because nodes run in another directory. Symbolic links are kept, so that Python finds its
// virtual environment. Throws std::invalid_argument if the interpreter or the script is missing.
std::optional<std::vector<std::string>> interpreter_command(
    const std::string& bin, const std::vector<std::string>& arguments);

// For a `bin` that is not a file: a sentence that shows how to write it, or nothing if it is
// neither a command with arguments nor a program in PATH.
std::string bin_advice(const std::string& bin, const std::vector<std::string>& arguments);

}  // namespace bruit::workbench
