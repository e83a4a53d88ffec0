#include "bruit/workbench/history/reading/text_decoder.h"

#include <array>
#include <utility>

#include "bruit/workbench/basics/utf8.h"
#include "bruit/workbench/history/compressed_input.h"

namespace bruit::workbench {
namespace {

void refuse_unsupported_format(std::string_view head) {
  using namespace std::string_view_literals;
  constexpr std::array<std::pair<std::string_view, std::string_view>, 6> formats{{
      {"\xff\xfe\0\0"sv, "encoded as UTF-32"},
      {"\0\0\xfe\xff"sv, "encoded as UTF-32"},
      {"PK\3\4", "a ZIP archive"},
      {"BZh", "compressed with bzip2"},
      {"\xfd\x37\x7a\x58", "compressed with xz"},
      {"\x28\xb5\x2f\xfd", "compressed with Zstandard"},
  }};
  for (const auto& [signature, name] : formats) {
    if (!head.starts_with(signature)) continue;
    throw InputError("the file is " + std::string(name) +
                     "; convert it to UTF-8 or UTF-16 text, plain or compressed with gzip");
  }
}

}  // namespace

void TextDecoder::start(std::string_view head, std::string& out) {
  refuse_unsupported_format(head);
  if (head.starts_with("\xef\xbb\xbf")) {
    head.remove_prefix(3);
  } else if (head.starts_with("\xff\xfe") || head.starts_with("\xfe\xff")) {
    encoding_ = head[0] == '\xff' ? Encoding::utf16_little_endian : Encoding::utf16_big_endian;
    head.remove_prefix(2);
  } else if (head.size() >= 2 && (head[0] == '\0') != (head[1] == '\0')) {
    encoding_ = head[1] == '\0' ? Encoding::utf16_little_endian : Encoding::utf16_big_endian;
  }
  if (is_utf8()) {
    out += head;
  } else {
    decode(head, out);
  }
}

void TextDecoder::decode(std::string_view bytes, std::string& out) {
  for (const char each : bytes) {
    const std::uint32_t byte = static_cast<unsigned char>(each);
    has_first_byte_ = !has_first_byte_;
    if (has_first_byte_) {
      first_byte_ = byte;
    } else if (encoding_ == Encoding::utf16_big_endian) {
      append_unit(first_byte_ << 8U | byte, out);
    } else {
      append_unit(byte << 8U | first_byte_, out);
    }
  }
}

void TextDecoder::append_unit(std::uint32_t unit, std::string& out) {
  const bool is_high = unit >= 0xd800 && unit <= 0xdbff;
  const bool is_low = unit >= 0xdc00 && unit <= 0xdfff;
  if (is_low != (high_surrogate_ != 0)) {
    throw InputError("the file is not valid UTF-16: it has an unpaired surrogate");
  }
  if (is_high) {
    high_surrogate_ = unit;
  } else if (is_low) {
    const std::uint32_t high = std::exchange(high_surrogate_, 0);
    append_utf8(out, 0x10000 + ((high - 0xd800) << 10U) + (unit - 0xdc00));
  } else {
    append_utf8(out, unit);
  }
}

}  // namespace bruit::workbench
