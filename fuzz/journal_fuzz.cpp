// The opening of a journal: any bytes are an error with the file's name, or entries that are as
// they were written.
#include <unistd.h>

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string>

#include "bruit/journal/journal_file.h"
#include "fuzz/require.h"

using bruit::journal::JournalError;
using bruit::journal::JournalFile;
using bruit::journal::Record;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const std::filesystem::path file =
      std::filesystem::temp_directory_path() / ("fuzz-" + std::to_string(::getpid()) + ".journal");
  std::filesystem::remove(file.string() + "-wal");
  std::ofstream(file, std::ios::binary)
      .write(reinterpret_cast<const char*>(data), static_cast<std::streamsize>(size));
  try {
    JournalFile journal(file);
    const std::size_t count = journal.read().size();
    // What is whole can be gone on with.
    journal.append(std::vector<Record>{{{journal.owner().node, 1'000'003}, 0, "x"}});
    const auto entries = journal.read();
    require(entries.size() == count + 1 && journal.format() == JournalFile::current_format);
    // A checkpoint that drops the new entry leaves no trace of it.
    journal.commit({.checkpoint = bruit::core::Checkpoint{{{entries.back().origin, 1, 1}}, {}}});
    for (const auto& entry : journal.read()) require(entry.origin != entries.back().origin);
  } catch (const JournalError& error) {
    require(std::string(error.what()).find(file.string()) != std::string::npos);
  }
  return 0;
}
