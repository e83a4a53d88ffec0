// The pages of an image (memory_image.h), as records of the file of the tapes. Each record is
// small, so that neither side ever holds a whole process in its own memory.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/sandbox/linux/warm/puppets.h"
#include "bruit/sandbox/linux/warm/tape_file.h"

namespace bruit::sandbox {

// What becomes of the pages that have only zeros.
enum class Zeros : std::uint8_t { stored, omitted };

// Its functions return false if the source cannot be read, or if the file of the tapes is full.
class PageWriter {
 public:
  // The ranges are offsets in the file `source`, which may be the memory of a process.
  PageWriter(const TapeFile& file, const std::string& source);

  bool add(AddressRange range, Zeros zeros);
  // Adds what read_pages() needs.
  bool finish(RecordWriter& index);

 private:
  bool flush();

  const TapeFile& file_;
  Descriptor source_;
  std::string bytes_;                 // of the next record
  std::vector<AddressRange> ranges_;  // from which those come
  RecordWriter index_;
};

// Passes the bytes of each record to `write`, with their ranges. Throws TapeMismatch if that fails.
using PageSink = std::function<bool(std::string_view, const std::vector<AddressRange>&)>;
void read_pages(const TapeFile& file, RecordReader& index, const PageSink& write);

bool write_memory(const Tracee& tracee, std::string_view bytes,
                  const std::vector<AddressRange>& ranges);

}  // namespace bruit::sandbox
