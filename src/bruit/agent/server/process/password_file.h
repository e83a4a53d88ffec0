// The file of --password-file, in which each line is a valid password or a comment.
#pragma once

#include <string>
#include <vector>

namespace bruit::agent {

// Returns at least one password, and no empty one. It ignores blank lines, byte order marks and the
// white space around a password, and accepts any line ending. In a file of several lines, one that
// begins with # is a comment. Throws std::runtime_error with a message that has no password in it.
std::vector<std::string> read_passwords(const std::string& path);

}  // namespace bruit::agent
