#include "bruit/checkers/history/compressed_input.h"

#include <zlib.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <streambuf>
#include <system_error>
#include <utility>
#include <vector>

#include "bruit/basics/utf8.h"

namespace bruit::workbench {
namespace {

std::string reason(int error) { return std::generic_category().message(error); }

// zlib's own reading passes plain files through.
class ZlibBuffer final : public std::streambuf {
 public:
  ZlibBuffer(const std::string& path, std::uint64_t size_max)
      : buffer_(std::size_t{1} << 18U), size_max_(size_max) {
    errno = 0;
    std::error_code ignored;
    if (std::filesystem::is_directory(path, ignored)) {
      throw InputError("cannot be read: " + reason(EISDIR));
    }
    file_ = gzopen(path.c_str(), "rb");
    if (file_ == nullptr) {
      throw InputError("cannot open: " + reason(errno == 0 ? ENOMEM : errno));
    }
    gzbuffer(file_, 1U << 17U);
  }
  ~ZlibBuffer() override { gzclose(file_); }
  ZlibBuffer(const ZlibBuffer&) = delete;
  ZlibBuffer& operator=(const ZlibBuffer&) = delete;

  // Throws InputError if `path`, the file that is open, is a regular file and too large. Compressed
  // data are decompressed once for this, unless they are too short to exceed the limit.
  void check_size(const std::string& path) {
    constexpr std::uint64_t deflate_ratio_max = 1032;
    std::error_code error;
    const std::uint64_t size = std::filesystem::file_size(path, error);
    if (error) return;
    if (size > size_max_) fail_too_large();
    if (size <= size_max_ / deflate_ratio_max || gzdirect(file_) != 0) return;
    try {
      while (read_raw(buffer_.data(), buffer_.size()) > 0) continue;
    } catch (const InputCutShort&) {
      gzclearerr(file_);  // The reader reports it when it gets there.
    }
    if (gzrewind(file_) != 0) throw InputError("cannot be read: " + reason(errno));
    size_ = 0;
    is_cut_short_ = false;
  }

 protected:
  int_type underflow() override {
    const std::size_t count = fill(buffer_.data(), buffer_.size());
    setg(buffer_.data(), buffer_.data(), buffer_.data() + count);
    return count == 0 ? traits_type::eof() : traits_type::to_int_type(buffer_.front());
  }

  // Large reads go past the buffer.
  std::streamsize xsgetn(char* to, std::streamsize wanted) override {
    const auto size = static_cast<std::size_t>(wanted);
    std::size_t done = 0;
    while (done < size) {
      const auto held = static_cast<std::size_t>(egptr() - gptr());
      if (held > 0) {
        const std::size_t taken = std::min(held, size - done);
        traits_type::copy(to + done, gptr(), taken);
        gbump(static_cast<int>(taken));
        done += taken;
        continue;
      }
      const std::size_t count = fill(to + done, size - done);
      if (count == 0) break;
      done += count;
    }
    return static_cast<std::streamsize>(done);
  }

 private:
  [[noreturn]] void fail_too_large() const {
    const bool is_gib = size_max_ >= (std::uint64_t{1} << 30U);
    throw InputError("the file exceeds the size limit of " +
                     std::to_string(size_max_ >> (is_gib ? 30U : 20U)) +
                     (is_gib ? " GiB" : " MiB") + " (after decompression); use a shorter test");
  }

  // The parsers check the rest, but could not name the cause if no part of the file is text.
  void read_head() {
    head_.resize(4);
    head_.resize(read_raw(head_.data(), head_.size()));
    const std::optional<std::size_t> at = find_invalid_utf8(head_);
    if ((at && *at + utf8_length(head_[*at]) <= head_.size()) || head_.find('\0') < head_.size()) {
      throw InputError("line 1 is not UTF-8 text. Save the file as UTF-8, plain or with gzip");
    }
    if (head_.starts_with(byte_order_mark)) head_.erase(0, byte_order_mark.size());
  }

  // Copies up to `size` bytes. Returns 0 at the end of the file.
  std::size_t fill(char* to, std::size_t size) {
    if (!std::exchange(is_started_, true)) read_head();
    if (head_.empty()) return read_raw(to, size);
    const std::size_t count = head_.copy(to, size);
    head_.erase(0, count);
    return count;
  }

  std::size_t read_raw(char* to, std::size_t size) {
    constexpr std::size_t most = std::size_t{1} << 30U;
    const int count = gzread(file_, to, static_cast<unsigned>(std::min(size, most)));
    int error = Z_OK;
    const char* const message = gzerror(file_, &error);
    // Truncation is reported after the remaining data. zlib 1.3.2 has cleared its error by then.
    if (error == Z_BUF_ERROR) is_cut_short_ = true;
    if (count == 0 && is_cut_short_) error = Z_BUF_ERROR;
    if (count < 0 || (count == 0 && is_cut_short_)) {
      if (error == Z_ERRNO) throw InputError("cannot be read: " + reason(errno));
      if (error == Z_BUF_ERROR) throw InputCutShort("the gzip data are truncated");
      throw InputError(std::string("the gzip data are damaged: ") + message);
    }
    size_ += static_cast<std::uint64_t>(count);
    if (size_ > size_max_) fail_too_large();
    return static_cast<std::size_t>(count);
  }

  gzFile file_ = nullptr;
  std::vector<char> buffer_;
  std::uint64_t size_max_;
  std::uint64_t size_ = 0;  // bytes read so far, after decompression
  bool is_started_ = false;
  bool is_cut_short_ = false;
  std::string head_;  // the first bytes, until they have been handed out
};

// An istream that owns its buffer, and lets the buffer's exceptions through.
class ZlibStream final : public std::istream {
 public:
  ZlibStream(const std::string& path, std::uint64_t size_max)
      : std::istream(nullptr), own_(path, size_max) {
    own_.check_size(path);
    rdbuf(&own_);
    exceptions(std::ios::badbit);
  }

 private:
  ZlibBuffer own_;
};

}  // namespace

std::unique_ptr<std::istream> open_input(const std::string& path, std::uint64_t size_max) {
  return std::make_unique<ZlibStream>(path, size_max);
}

std::string read_input(const std::string& path, std::uint64_t size_max) {
  const auto in = open_input(path, size_max);
  std::string text;
  std::vector<char> piece(std::size_t{1} << 16U);
  while (*in) {
    in->read(piece.data(), static_cast<std::streamsize>(piece.size()));
    text.append(piece.data(), static_cast<std::size_t>(in->gcount()));
  }
  return text;
}

}  // namespace bruit::workbench
