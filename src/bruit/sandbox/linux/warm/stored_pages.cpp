#include "bruit/sandbox/linux/warm/stored_pages.h"

#include <fcntl.h>
#include <sys/uio.h>

#include <algorithm>
#include <array>
#include <climits>

namespace bruit::sandbox {
namespace {

constexpr Word size_of_one_read = 64 * page_size_max;
constexpr Word size_of_page_record = Word{4} << 20U;

}  // namespace

PageWriter::PageWriter(const TapeFile& file, const std::string& source)
    : file_(file), source_(::open(source.c_str(), O_RDONLY | O_CLOEXEC)) {}

bool PageWriter::add(AddressRange range, Zeros zeros) {
  static const std::string empty_page(page_size_max, '\0');
  std::string piece(std::min(range.size(), size_of_one_read), '\0');
  for (Word address = range.begin; address < range.end;) {
    piece.resize(std::min<Word>(piece.size(), range.end - address));
    const auto offset = static_cast<off_t>(address);
    if (::pread(source_.get(), piece.data(), piece.size(), offset) != std::ssize(piece)) {
      return false;
    }
    for (std::size_t at = 0; at < piece.size(); at += page_size_max) {
      const std::string_view page = std::string_view(piece).substr(at, page_size_max);
      const Word begin = std::exchange(address, address + page.size());
      if (zeros == Zeros::omitted && empty_page.starts_with(page)) continue;
      if (ranges_.empty() || ranges_.back().end != begin) ranges_.push_back({begin, begin});
      ranges_.back().end = address;
      bytes_ += page;
      if ((bytes_.size() >= size_of_page_record || ranges_.size() == IOV_MAX) && !flush()) {
        return false;
      }
    }
  }
  return true;
}

bool PageWriter::flush() {
  if (bytes_.empty()) return true;
  const std::optional<TapeFile::Place> place = file_.append(bytes_);
  if (!place) return false;
  index_.put(*place);
  index_.put_list(std::exchange(ranges_, {}));
  bytes_.clear();
  return true;
}

bool PageWriter::finish(RecordWriter& index) {
  if (!flush()) return false;
  index.put_text(index_.bytes());
  return true;
}

void read_pages(const TapeFile& file, RecordReader& index, const PageSink& write) {
  for (RecordReader records(index.take_text()); !records.rest().empty();) {
    const std::optional<RecordReader> pages = file.read(records.take<TapeFile::Place>());
    if (!pages || !write(pages->rest(), records.take_list<AddressRange>())) {
      throw TapeMismatch("the pages of an image");
    }
  }
}

bool write_memory(const Tracee& tracee, std::string_view bytes,
                  const std::vector<AddressRange>& ranges) {
  std::vector<iovec> there;
  there.reserve(ranges.size());
  for (const AddressRange& each : ranges) {
    // NOLINTNEXTLINE(performance-no-int-to-ptr): an address in the other process
    there.push_back({reinterpret_cast<void*>(each.begin), each.size()});
  }
  const iovec here{const_cast<char*>(bytes.data()), bytes.size()};
  return ::process_vm_writev(tracee.tid(), &here, 1, there.data(), there.size(), 0) ==
         std::ssize(bytes);
}

}  // namespace bruit::sandbox
