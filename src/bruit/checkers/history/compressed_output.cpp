#include "bruit/checkers/history/compressed_output.h"

#include <zlib.h>

#include <array>
#include <new>
#include <streambuf>

namespace bruit::workbench {

class GzipOutput::Buffer final : public std::streambuf {
 public:
  explicit Buffer(std::ostream& sink) : sink_(sink) {
    constexpr int with_gzip_header = 16 + MAX_WBITS;
    constexpr int usual_memory = 8;
    if (deflateInit2(&state_, Z_BEST_SPEED, Z_DEFLATED, with_gzip_header, usual_memory,
                     Z_DEFAULT_STRATEGY) != Z_OK) {
      throw std::bad_alloc();
    }
    setp(plain_.data(), plain_.data() + plain_.size());
  }
  ~Buffer() override { deflateEnd(&state_); }
  Buffer(const Buffer&) = delete;
  Buffer& operator=(const Buffer&) = delete;

  void finish() { deflate_all(Z_FINISH); }

 protected:
  int_type overflow(int_type next) override {
    deflate_all(Z_NO_FLUSH);
    if (!sink_) return traits_type::eof();
    if (!traits_type::eq_int_type(next, traits_type::eof())) {
      *pptr() = traits_type::to_char_type(next);
      pbump(1);
    }
    return traits_type::not_eof(next);
  }

 private:
  void deflate_all(int flush) {
    state_.next_in = reinterpret_cast<Bytef*>(pbase());
    state_.avail_in = static_cast<uInt>(pptr() - pbase());
    do {
      state_.next_out = packed_.data();
      state_.avail_out = static_cast<uInt>(packed_.size());
      ::deflate(&state_, flush);
      const std::size_t size = packed_.size() - state_.avail_out;
      sink_.write(reinterpret_cast<const char*>(packed_.data()),
                  static_cast<std::streamsize>(size));
    } while (state_.avail_out == 0);
    setp(plain_.data(), plain_.data() + plain_.size());
  }

  std::ostream& sink_;
  z_stream state_{};
  std::array<char, std::size_t{16} * 1024> plain_{};
  std::array<Bytef, std::size_t{16} * 1024> packed_{};
};

GzipOutput::GzipOutput(std::ostream& sink)
    : buffer_(std::make_unique<Buffer>(sink)),
      stream_(std::make_unique<std::ostream>(buffer_.get())) {}
GzipOutput::~GzipOutput() = default;

void GzipOutput::finish() { buffer_->finish(); }

}  // namespace bruit::workbench
