#include "bruit/application/images/unpacking/archive_reader.h"

#include <archive.h>
#include <archive_entry.h>

#include <new>
#include <utility>

#include "bruit/basics/excerpt.h"

namespace bruit::application {

ArchiveReader::ArchiveReader(Format format) : archive_(archive_read_new(), archive_read_free) {
  if (!archive_) throw std::bad_alloc();
  archive_read_support_format_empty(archive_.get());
  if (format == Format::tar) {
    archive_read_support_format_tar(archive_.get());
  } else {
    archive_read_support_format_raw(archive_.get());
    archive_read_support_filter_gzip(archive_.get());
    archive_read_support_filter_zstd(archive_.get());
  }
}

// No exception may pass through the library, which is written in C.
ArchiveReader::ArchiveReader(ByteSource source, Format format) : ArchiveReader(format) {
  source_ = std::move(source);
  const auto read = [](archive*, void* context, const void** data) -> la_ssize_t {
    auto& self = *static_cast<ArchiveReader*>(context);
    try {
      const std::string_view bytes = self.source_();
      *data = bytes.data();
      return std::ssize(bytes);
    } catch (...) {
      self.error_of_source_ = std::current_exception();
      return -1;
    }
  };
  begin(archive_read_open(archive_.get(), this, nullptr, read, nullptr), format);
}

ArchiveReader::ArchiveReader(int descriptor, Format format) : ArchiveReader(format) {
  constexpr std::size_t buffer_size = std::size_t{1} << 16U;
  begin(archive_read_open_fd(archive_.get(), descriptor, buffer_size), format);
}

void ArchiveReader::begin(int result, Format format) {
  check(result);
  if (format == Format::stream) next_entry();
}

// A warning says that a name does not fit the locale. The name then has the archive's own bytes.
bool ArchiveReader::check(int result) const {
  if (error_of_source_) std::rethrow_exception(error_of_source_);
  if (result == ARCHIVE_OK || result == ARCHIVE_WARN) return true;
  if (result == ARCHIVE_EOF) return false;
  const char* const why = archive_error_string(archive_.get());
  throw DamagedArchive(why != nullptr ? workbench::excerpt(why) : "it ends too early");
}

bool ArchiveReader::is_compressed() const { return archive_filter_count(archive_.get()) > 1; }

std::optional<TarEntry> ArchiveReader::next_entry() {
  archive_entry* entry = nullptr;
  has_ended_ = has_ended_ || !check(archive_read_next_header(archive_.get(), &entry));
  if (has_ended_) return std::nullopt;
  const char* const path = archive_entry_pathname(entry);
  if (path == nullptr || archive_entry_size(entry) < 0) {
    throw DamagedArchive("an entry has no name or no size");
  }
  TarEntry result{.path = path,
                  .mode = archive_entry_mode(entry),
                  .size = static_cast<std::uint64_t>(archive_entry_size(entry)),
                  .modified = {archive_entry_mtime(entry), archive_entry_mtime_nsec(entry)}};
  if (const char* const first = archive_entry_hardlink(entry)) result.hard_link = first;
  if (const char* const target = archive_entry_symlink(entry)) result.link_target = target;
  return result;
}

ArchiveReader::Block ArchiveReader::next_block() {
  const void* data = nullptr;
  std::size_t size = 0;
  la_int64_t offset = 0;
  while (!has_ended_ && check(archive_read_data_block(archive_.get(), &data, &size, &offset))) {
    if (size == 0) continue;
    return {{static_cast<const char*>(data), size}, static_cast<std::uint64_t>(offset)};
  }
  return {};
}

}  // namespace bruit::application
