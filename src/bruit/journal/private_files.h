// Keeps a member's journal from the other users of the host.
#pragma once

#include <filesystem>

namespace bruit::journal {

// Creates the directory of `journal`, and the file itself unless a journal is there. Only the owner
// can then use the journal's files. The mode of a directory that exists stays as it is, because
// other files may need it. Throws JournalError if other users can still read a file.
void make_private_journal(const std::filesystem::path& journal);

}  // namespace bruit::journal
