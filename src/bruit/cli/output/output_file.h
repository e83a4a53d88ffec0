// Where a subcommand's results go when a flag names a file.
#pragma once

#include <cstdio>
#include <initializer_list>
#include <string>

namespace bruit::cli {

// Writes `text` to the file `path`, or to stdout for "-". Throws std::runtime_error, which names
// `flag` and the file, if that does not work.
void write_text(const std::string& flag, const std::string& path, const std::string& text);

// What write_text() throws, for an errno.
[[noreturn]] void throw_unwritable(const std::string& flag, const std::string& path, int error);

// A file that a flag names; "" if it was not given.
struct OutputFile {
  const char* flag;
  const std::string& path;
};

// To be called before long work whose results go to these files. Throws for one that cannot be
// written as write_text() would, and std::invalid_argument if two of them are stdout, or the same
// file, or if one is a finding or a part of a search. Nothing is created. Returns where text for
// people goes: stdout, or stderr if a file is there.
std::FILE* check_outputs(std::initializer_list<OutputFile> files);
// Call it after check_outputs(), so that a command that breaks off leaves no clean report behind.
void remove_old_outputs(std::initializer_list<OutputFile> files);

// The same for a folder that gets files: it is made, with those above it. Throws as write_text()
// does if there is none then, or nothing can be written there.
void make_output_folder(const std::string& flag, const std::string& folder);

}  // namespace bruit::cli
