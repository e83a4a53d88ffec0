// TextDecoder: converts a text file to UTF-8 without a byte order mark, piece by piece.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "bruit/workbench/basics/utf16.h"

namespace bruit::workbench {

class TextDecoder {
 public:
  // Detects the encoding from the first four bytes of a file (fewer if the file is shorter): by the
  // byte order mark, or by the zero bytes of ASCII in UTF-16. Appends those bytes, decoded, to
  // `out`. Throws InputError for UTF-32 and for archives and compression formats other than gzip.
  void start(std::string_view head, std::string& out);

  // If true, the rest of the file needs no conversion.
  bool is_utf8() const { return !utf16_; }

  // Appends the UTF-8 form of the next bytes. A piece may end anywhere. Throws InputError for an
  // unpaired surrogate.
  void decode(std::string_view bytes, std::string& out);

 private:
  std::optional<Utf16Decoder> utf16_;
};

}  // namespace bruit::workbench
