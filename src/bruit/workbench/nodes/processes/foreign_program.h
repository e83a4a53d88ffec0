// Recognises a program that was built for another operating system or processor, as happens when a
// node is built on a Mac and tested in a container.
#pragma once

#include <string>

namespace bruit::workbench {

// Returns sentences that name the mismatch and the remedy. Returns an empty string for a script,
// for a program of this system, and for a file that it cannot read or does not recognise.
std::string describe_foreign_program(const std::string& path);

// The same as a further line of a node's failure. Such a node has started under an emulator.
std::string foreign_program_words(const std::string& path);

}  // namespace bruit::workbench
