// Output that is compressed on its way: gzip (RFC 1952), which compressed_input.h, zcat and
// browsers read.
#pragma once

#include <memory>
#include <ostream>

namespace bruit::workbench {

// A stream into another one. What is written arrives there compressed, in blocks of some kilobytes,
// so that no single write takes long (a few tenths of a millisecond).
class GzipOutput {
 public:
  // `sink` outlives this object. Whether writing to it failed, it knows itself.
  explicit GzipOutput(std::ostream& sink);
  ~GzipOutput();
  GzipOutput(const GzipOutput&) = delete;
  GzipOutput& operator=(const GzipOutput&) = delete;

  std::ostream& stream() { return *stream_; }
  // Writes what is left and the end of the data. Once, after the last write; without it the data
  // count as damaged.
  void finish();

 private:
  class Buffer;
  std::unique_ptr<Buffer> buffer_;
  std::unique_ptr<std::ostream> stream_;
};

}  // namespace bruit::workbench
