// Hashes that tell whether two commands have read the same files. They guard against mistakes, and
// not against forgery.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace bruit::workbench {

// Returns nothing unless it is a readable regular file of at most 512 MiB. A larger one is data,
// and reading it would delay every command.
std::optional<std::uint64_t> hash_of_file(const std::string& path);

// The files of a project by their relative names, each with 16 hexadecimal digits.
using FileHashes = std::map<std::string, std::string>;

// The hash of a file as FileHashes has it, with the limits of hash_of_file().
std::optional<std::string> hash_text_of_file(const std::string& path);

// The names that both have, with different hashes.
std::vector<std::string> differing_files(const FileHashes& first, const FileHashes& second);

}  // namespace bruit::workbench
