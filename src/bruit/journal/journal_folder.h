// Where journals lie: a file for each node, in one folder.
#pragma once

#include <filesystem>
#include <string>

namespace bruit::journal {

// The file of `node`'s journal in a folder.
std::filesystem::path journal_path(const std::filesystem::path& folder, const std::string& node);
// Makes the folder, and sees to it that it survives a power cut. Throws JournalError.
void make_folder(const std::filesystem::path& folder);
// Creates the directory of `journal`, and the file itself unless a journal is there. Only the owner
// can then use the journal's files. The mode of a directory that exists stays as it is, because
// other files may need it. Throws JournalError if other users can still read a file.
void make_private_journal(const std::filesystem::path& journal);

}  // namespace bruit::journal
