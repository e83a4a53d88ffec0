// TextDecoder: converts a text file to UTF-8 without a byte order mark, piece by piece.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace bruit::workbench {

class TextDecoder {
 public:
  // Detects the encoding from the first four bytes of a file (fewer if the file is shorter): by the
  // byte order mark, or by the zero bytes of ASCII in UTF-16. Appends those bytes, decoded, to
  // `out`. Throws InputError for UTF-32 and for archives and compression formats other than gzip.
  void start(std::string_view head, std::string& out);

  // If true, the rest of the file needs no conversion.
  bool is_utf8() const { return encoding_ == Encoding::utf8; }

  // Appends the UTF-8 form of the next bytes of a UTF-16 file. A piece may end anywhere. Throws
  // InputError for an unpaired surrogate.
  void decode(std::string_view bytes, std::string& out);

 private:
  enum class Encoding : std::uint8_t { utf8, utf16_little_endian, utf16_big_endian };

  void append_unit(std::uint32_t unit, std::string& out);

  Encoding encoding_ = Encoding::utf8;
  bool has_first_byte_ = false;
  std::uint32_t first_byte_ = 0;
  std::uint32_t high_surrogate_ = 0;
};

}  // namespace bruit::workbench
