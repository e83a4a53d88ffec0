#include "bruit/journal/database/log_check.h"

#include <bit>
#include <cstddef>
#include <fstream>
#include <string>
#include <string_view>

namespace bruit::journal {
namespace {

constexpr std::size_t log_header_size = 32;
constexpr std::size_t frame_header_size = 24;

std::uint32_t word_at(std::string_view bytes, std::size_t offset,
                      std::endian order = std::endian::big) {
  std::uint32_t word = 0;
  for (std::size_t i = 0; i < 4; ++i) {
    const char byte = bytes[offset + (order == std::endian::big ? i : 3 - i)];
    word = word << 8 | static_cast<unsigned char>(byte);
  }
  return word;
}

// It runs over the header and all frames. Each of them stores the value up to its own end.
struct LogChecksum {
  std::uint32_t first = 0;
  std::uint32_t second = 0;
  friend bool operator==(const LogChecksum&, const LogChecksum&) = default;

  static LogChecksum stored_at(std::string_view bytes, std::size_t offset) {
    return {word_at(bytes, offset), word_at(bytes, offset + 4)};
  }

  // The size of `bytes` is a multiple of 8.
  LogChecksum extended(std::string_view bytes, std::endian order) const {
    LogChecksum sum = *this;
    for (std::size_t offset = 0; offset < bytes.size(); offset += 8) {
      sum.first += word_at(bytes, offset, order) + sum.second;
      sum.second += word_at(bytes, offset + 4, order) + sum.first;
    }
    return sum;
  }
};

struct LogHeader {
  std::string_view bytes;

  std::uint32_t magic() const { return word_at(bytes, 0); }
  std::endian order() const { return magic() % 2 == 1 ? std::endian::big : std::endian::little; }
  std::uint32_t page_size() const { return word_at(bytes, 8); }
  std::string_view salt() const { return bytes.substr(16, 8); }
  LogChecksum checksum() const { return LogChecksum::stored_at(bytes, 24); }
  bool is_valid() const {
    constexpr std::uint32_t big_endian_magic = 0x377f0683;
    constexpr std::uint32_t page_size_min = 512;
    constexpr std::uint32_t page_size_max = 65'536;
    return (magic() | 1) == big_endian_magic && std::has_single_bit(page_size()) &&
           page_size() >= page_size_min && page_size() <= page_size_max &&
           LogChecksum{}.extended(bytes.substr(0, 24), order()) == checksum();
  }
};

struct LogFrame {
  std::string_view bytes;

  std::uint32_t page() const { return word_at(bytes, 0); }
  bool is_commit() const { return word_at(bytes, 4) != 0; }
  LogChecksum checksum() const { return LogChecksum::stored_at(bytes, 16); }
  // SQLite changes the salt whenever it starts the log anew, so outdated frames have another one.
  bool follows(LogChecksum previous, const LogHeader& header) const {
    return bytes.substr(8, 8) == header.salt() &&
           previous.extended(bytes.substr(0, 8), header.order())
                   .extended(bytes.substr(frame_header_size), header.order()) == checksum();
  }
};

bool read_into(std::string& bytes, std::istream& in) {
  return static_cast<bool>(in.read(bytes.data(), std::ssize(bytes)));
}

// Valid frames after an invalid one prove nothing by themselves, not even a commit frame: a power
// cut can tear the last transaction anywhere, and a shorter transaction overwrites the start of one
// that failed. But SQLite only continues from a commit frame that it has synced.
bool has_commit_beyond_damage(std::istream& in, const LogHeader& header) {
  bool is_beyond_damage = false;
  std::uint32_t committed_page = 0;  // of the previous frame, if that is a valid commit frame
  LogChecksum previous = header.checksum();
  for (std::string bytes(frame_header_size + header.page_size(), '\0'); read_into(bytes, in);) {
    const LogFrame frame{bytes};
    const bool is_valid = frame.follows(previous, header);
    // On some devices SQLite fills the last sector of a transaction with copies of its commit
    // frame.
    const bool is_padding = frame.is_commit() && frame.page() == committed_page;
    if (is_beyond_damage && is_valid && committed_page != 0 && !is_padding) return true;
    is_beyond_damage = is_beyond_damage || !is_valid;
    committed_page = is_valid && frame.is_commit() ? frame.page() : 0;
    previous = frame.checksum();
  }
  return false;
}

}  // namespace

LogState check_log(const std::filesystem::path& log) {
  std::error_code error;
  const std::uintmax_t size = std::filesystem::file_size(log, error);
  if (error) return LogState::absent;
  if (size <= log_header_size) return LogState::empty;
  std::ifstream in(log, std::ios::binary);
  std::string bytes(log_header_size, '\0');
  if (!read_into(bytes, in)) return LogState::absent;
  const LogHeader header{bytes};
  // SQLite syncs the header before it writes a frame.
  if (!header.is_valid()) return LogState::damaged_header;
  return has_commit_beyond_damage(in, header) ? LogState::damaged_frame : LogState::plausible;
}

}  // namespace bruit::journal
