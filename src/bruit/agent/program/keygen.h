// `bruit-agent keygen`.
#pragma once

#include <string>

namespace bruit::agent {

// Prints a new key. If standard output is a file, it first closes that to other users, and throws
// std::runtime_error if it cannot.
void print_key();

// Writes a new key to a new file that only its owner can read, and syncs it. Throws
// std::runtime_error if that fails or the file exists, and leaves no incomplete file.
void create_key_file(const std::string& path);

}  // namespace bruit::agent
