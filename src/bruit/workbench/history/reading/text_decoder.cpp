#include "bruit/workbench/history/reading/text_decoder.h"

#include <array>
#include <utility>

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
    utf16_.emplace(/*is_big_endian=*/head[0] == '\xfe');
    head.remove_prefix(2);
  } else if (head.size() >= 2 && (head[0] == '\0') != (head[1] == '\0')) {
    utf16_.emplace(/*is_big_endian=*/head[0] == '\0');
  }
  decode(head, out);
}

void TextDecoder::decode(std::string_view bytes, std::string& out) {
  if (!utf16_) {
    out += bytes;
  } else if (!utf16_->decode(bytes, out)) {
    throw InputError("the file is not valid UTF-16: it has an unpaired surrogate");
  }
}

}  // namespace bruit::workbench
