// Little-endian numbers and length-prefixed texts, for the frames and the stored roster.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace bruit::mesh::detail {

inline void put_number(std::string& out, std::uint64_t number, std::size_t size) {
  for (std::size_t i = 0; i < size; ++i) out += static_cast<char>(number >> 8 * i);
}

// `text` is shorter than 64 KiB.
inline void put_text(std::string& out, std::string_view text) {
  put_number(out, text.size(), 2);
  out += text;
}

// Past the end of the input all numbers are zero and all texts are empty.
class ByteReader {
 public:
  explicit ByteReader(std::string_view bytes) : rest_(bytes) {}

  std::string_view take(std::size_t size) {
    is_cut_short_ = is_cut_short_ || size > rest_.size();
    if (is_cut_short_) return rest_ = {};
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return taken;
  }
  std::uint64_t number(std::size_t size) {
    std::uint64_t result = 0;
    const std::string_view bytes = take(size);
    for (std::size_t i = 0; i < bytes.size(); ++i) {
      result |= std::uint64_t{static_cast<unsigned char>(bytes[i])} << 8 * i;
    }
    return result;
  }
  std::string_view text() { return take(static_cast<std::size_t>(number(2))); }

  bool is_at_end() const { return rest_.empty(); }
  bool is_cut_short() const { return is_cut_short_; }

 private:
  std::string_view rest_;
  bool is_cut_short_ = false;
};

// Returns `text` in quotes, with a question mark for each control character.
inline std::string in_quotes(std::string_view text) {
  std::string result = "\"";
  for (const char c : text) result += static_cast<unsigned char>(c) < ' ' || c == '\x7f' ? '?' : c;
  return result + '"';
}

}  // namespace bruit::mesh::detail
