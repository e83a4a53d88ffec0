#include "bruit/sandbox/linux/host/disk_file.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/resource.h>

#include <algorithm>
#include <array>
#include <climits>
#include <string_view>
#include <utility>

#include "bruit/core/check.h"
#include "bruit/sandbox/linux/throw_error.h"

namespace bruit::sandbox {
namespace {

constexpr off_t page_start(off_t offset) { return offset - offset % DiskFile::page_size; }

// The mode of a file may refuse even its owner what the program's own descriptor allows.
Descriptor reopen_file(const Descriptor& file, int flags) {
  const std::string link = own_link_of(file);
  Descriptor opened = open_for_disk(link, flags);
  struct stat status{};
  if (!opened.is_open() && errno == EACCES && ::fstat(file.get(), &status) == 0) {
    ::chmod(link.c_str(), status.st_mode | S_IRUSR | S_IWUSR);
    opened = open_for_disk(link, flags);
    ::chmod(link.c_str(), status.st_mode);
  }
  if (!opened.is_open()) throw_error("has a file that bruit cannot open");
  return opened;
}

std::string read_file_page(const Descriptor& file, off_t offset) {
  std::string bytes(DiskFile::page_size, '\0');
  if (::pread(file.get(), bytes.data(), bytes.size(), offset) < 0) {
    throw_error("has a file that bruit cannot read");
  }
  return bytes;
}

void write_file_part(const Descriptor& file, std::string_view bytes, off_t offset) {
  if (::pwrite(file.get(), bytes.data(), bytes.size(), offset) != std::ssize(bytes)) {
    throw_error("cannot undo a write");
  }
}

void set_file_length(const Descriptor& file, off_t length) {
  if (::ftruncate(file.get(), length) != 0) throw_error("cannot restore the length of a file");
}

// Holes are skipped, because servers preallocate large files.
template <typename Visit>
void for_data_pages(const Descriptor& file, off_t from, Visit visit,
                    off_t to = DiskFile::length_max) {
  for (off_t at = from; (at = ::lseek(file.get(), at, SEEK_DATA)) >= 0 && at < to;) {
    const off_t end = std::clamp(::lseek(file.get(), at, SEEK_HOLE), at + 1, to);
    for (at = page_start(at); at < end; at += DiskFile::page_size) visit(at);
  }
}

// The finaliser of SplitMix64.
std::uint64_t mix_choice(std::uint64_t seed, std::uint64_t subject) {
  std::uint64_t bits = seed + 0x9e3779b97f4a7c15 * (subject + 1);
  bits = (bits ^ (bits >> 30U)) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ (bits >> 27U)) * 0x94d049bb133111eb;
  return bits ^ (bits >> 31U);
}

}  // namespace

Descriptor open_for_disk(const std::string& path, int flags) {
  const auto open = [&] { return ::open(path.c_str(), flags | O_CLOEXEC, S_IRUSR | S_IWUSR); };
  int number = open();
  if (rlimit limit{}; number < 0 && errno == EMFILE && ::getrlimit(RLIMIT_NOFILE, &limit) == 0) {
    limit.rlim_cur = limit.rlim_max;
    ::setrlimit(RLIMIT_NOFILE, &limit);
    number = open();
  }
  if (number < 0 && errno == EMFILE) throw_error("has more unsynced files than bruit can open");
  return Descriptor(number);
}

// What a power cut keeps of one file. Each choice depends only on the seed, the file's name and the
// sector, so it stays the same while a test shrinks.
class DiskFile::Tear {
 public:
  // Without a seed, it keeps nothing.
  Tear(std::optional<std::uint64_t> seed, const std::string& path) {
    if (!seed) return;
    seed_ = *seed;
    for (const char letter : path) seed_ = mix_choice(seed_, static_cast<unsigned char>(letter));
    constexpr std::array styles{Style::all,     Style::all,     Style::none,  Style::sectors,
                                Style::sectors, Style::sectors, Style::pages, Style::pages};
    style_ = styles[choose(Subject::style, styles.size())];
    keeps_length_ = true;
  }

  // A new block becomes part of the file only when all of it was written.
  bool keeps(off_t page, off_t sector, bool is_new_block) const {
    if (style_ == Style::all || style_ == Style::none) return style_ == Style::all;
    const off_t unit = is_new_block || style_ == Style::pages ? page : sector;
    return mix_choice(seed_, static_cast<std::uint64_t>(unit)) % 2 == 0;
  }

  off_t length(off_t durable, const std::vector<off_t>& earlier, off_t current) const {
    if (!keeps_length_ || current <= durable) return durable;
    const auto growth = static_cast<std::uint64_t>(current - durable);
    const off_t between = durable + static_cast<off_t>(choose(Subject::boundary, growth));
    const std::size_t index = choose(Subject::earlier_length, earlier.size() + 1);
    const std::array options{index < earlier.size() ? earlier[index] : durable,
                             page_start(between + page_size / 2), current, current};
    return std::clamp(options[choose(Subject::length, options.size())], durable, current);
  }

 private:
  enum class Style : std::uint8_t { none, all, sectors, pages };
  // No offset of a sector is among these numbers.
  enum class Subject : std::uint8_t { style = 1, boundary, earlier_length, length };

  std::uint64_t choose(Subject subject, std::uint64_t count) const {
    return mix_choice(seed_, static_cast<std::uint64_t>(subject)) % count;
  }

  std::uint64_t seed_ = 0;
  Style style_ = Style::none;
  bool keeps_length_ = false;
};

struct DiskFile::Damage {
  off_t length_before = 0;
  off_t length = 0;
  std::size_t kept_sectors = 0;  // These two count only sectors that had changed.
  std::size_t lost_sectors = 0;
  off_t first_lost = 0;

  // Empty if the file has lost nothing.
  std::string describe() const {
    std::string text;
    if (length < length_before) {
      text = "it has " + std::to_string(length) + " of its " + std::to_string(length_before) +
             " bytes";
    }
    if (lost_sectors == 0) return text;
    return text + (text.empty() ? "" : ", and ") + std::to_string(lost_sectors) + " of " +
           std::to_string(lost_sectors + kept_sectors) +
           " changed sectors are lost, the first at byte " + std::to_string(first_lost);
  }
};

void DiskFile::Unmap::operator()(const char* address) const {
  ::munmap(const_cast<char*>(address), size);
}

DiskFile::DiskFile(Descriptor handle) : descriptor_(std::move(handle)) {
  const struct stat now = status();
  is_regular_ = S_ISREG(now.st_mode);
  if (!is_regular_) return;
  descriptor_ = reopen_file(descriptor_, O_RDONLY);
  durable_length_ = zeros_from_ = now.st_size;
}

struct stat DiskFile::status() const {
  struct stat now{};
  ::fstat(descriptor_.get(), &now);
  return now;
}

void DiskFile::use_own_mount(const Descriptor& handle) {
  if (is_regular_ && !std::exchange(is_on_own_mount_, true)) {
    descriptor_ = reopen_file(handle, O_RDONLY);
  }
}

void DiskFile::restore_at(const std::string& path) {
  const struct stat now = status();
  int result = 0;
  if (S_ISDIR(now.st_mode)) {
    result = ::mkdir(path.c_str(), S_IRWXU);
  } else if (S_ISLNK(now.st_mode)) {
    std::array<char, PATH_MAX + 1> target{};
    const bool is_read = ::readlinkat(descriptor_.get(), "", target.data(), PATH_MAX) > 0;
    result = is_read ? ::symlink(target.data(), path.c_str()) : -1;
  } else if (!is_regular_) {
    result = ::mknod(path.c_str(), now.st_mode, now.st_rdev);
  } else if (::linkat(AT_FDCWD, own_link_of(descriptor_).c_str(), AT_FDCWD, path.c_str(),
                      AT_SYMLINK_FOLLOW) != 0) {
    Descriptor copy = open_for_disk(path, O_RDWR | O_CREAT | O_EXCL);
    if (!copy.is_open()) throw_error("cannot restore " + path);
    for_data_pages(descriptor_, 0,
                   [&](off_t at) { write_file_part(copy, read_file_page(descriptor_, at), at); });
    set_file_length(copy, now.st_size);
    descriptor_ = std::move(copy);
    view_.reset();
  }
  if (result != 0) throw_error("cannot restore " + path);
  // Only root can have a file of another user, and only root needs this call to succeed.
  [[maybe_unused]] const int ignored = ::lchown(path.c_str(), now.st_uid, now.st_gid);
  if (!S_ISLNK(now.st_mode)) ::chmod(path.c_str(), now.st_mode);
}

off_t DiskFile::allocated() const {
  return page_start(std::max(length(), reserved_) + page_size - 1);
}

void DiskFile::save(off_t from, off_t to) {
  from = page_start(from);
  for (auto page = saved_.lower_bound(from); page != saved_.end() && page->first < to; ++page) {
    page->second.is_dropped = false;
  }
  if (is_mapped_) return;
  for (off_t at = from; at < std::min(to, zeros_from_); at += page_size) {
    if (!saved_.contains(at)) saved_[at].bytes = read_file_page(descriptor_, at);
  }
}

void DiskFile::before_write(off_t from, off_t to, Time now) {
  const off_t current = length();
  const off_t known = earlier_lengths_.empty() ? durable_length_ : earlier_lengths_.back();
  if (current > known) earlier_lengths_.push_back(current);
  if (!written_at_) written_at_ = now;
  has_unsynced_times_ = true;
  if (from > current) is_sparse_ = true;
  if (!grown_at_ && to > current && to > allocated()) grown_at_ = now;
  save(from, to);
}

// A hole needs no saving, because it is a hole again when the file has its former length back.
void DiskFile::before_truncation(off_t length) {
  for_data_pages(descriptor_, length, [&](off_t at) { save(at, at + 1); });
}

void DiskFile::before_allocation(off_t end, Time now) {
  if (!grown_at_ && end > allocated()) grown_at_ = now;
  reserved_ = std::max(reserved_, end);
}

void DiskFile::before_mapping(Time now) {
  if (!written_at_) written_at_ = now;
  has_unsynced_times_ = true;
  if (is_mapped_) return;
  for (auto& [offset, page] : saved_) page.is_dropped = false;
  for_data_pages(descriptor_, 0, [&](off_t at) { save(at, at + 1); });
  is_mapped_ = true;
}

void DiskFile::commit_length(off_t length) {
  durable_length_ = length;
  zeros_from_ = std::min(zeros_from_, length);
}

void DiskFile::note_rename(const std::string& path) {
  if (written_at_ && !is_mapped_ && written_as_.empty()) written_as_ = path;
}

// The model does not know where the holes are, so any page of zeros in a sparse file counts as one.
bool DiskFile::has_unsynced_metadata(Range range, bool is_data_only) const {
  if (has_unsynced_times_ && !is_data_only) return true;
  if (std::min(range.to, length()) > durable_length_) return true;
  return is_sparse_ && std::ranges::any_of(suspect_pages(range), [&](off_t offset) {
           const std::string durable = durable_page(offset);
           return durable.find_first_not_of('\0') == std::string::npos &&
                  durable != read_file_page(descriptor_, offset);
         });
}

// The image grows up to `to`. The pages that this exposes outside the range keep their zeros.
void DiskFile::sync_pages(off_t from, off_t to) {
  if (to > zeros_from_) {
    for (const off_t offset : suspect_pages({zeros_from_, to})) {
      std::string durable = durable_page(offset);
      saved_[offset].bytes = std::move(durable);
    }
    zeros_from_ = to;
    durable_length_ = std::max(durable_length_, to);
  }
  for (const off_t offset : suspect_pages({from, to})) {
    if (is_mapped_) {
      saved_[offset].bytes = read_file_page(descriptor_, offset);
    } else if (!is_dropped(offset)) {
      saved_.erase(offset);
    }
  }
}

void DiskFile::sync(Range range, bool is_data_only, Time now) {
  const off_t current = length();
  const off_t from = page_start(range.from);
  const off_t to = std::min(page_start(range.to + page_size - 1), current);
  if (!is_data_only && !is_mapped_) has_unsynced_times_ = false;
  if (from > 0 || to < current) {
    if (from < to) sync_pages(from, to);
    if (is_mapped_ || !saved_.empty() || zeros_from_ < current) return;
  }
  written_as_.clear();
  durable_length_ = zeros_from_ = current;
  earlier_lengths_.clear();
  grown_at_.reset();
  if (is_mapped_) {
    written_at_ = now;  // The next store is not seen.
    return copy_mapped_pages(current);
  }
  written_at_.reset();
  std::erase_if(saved_,
                [&](const auto& page) { return !page.second.is_dropped || page.first >= current; });
  if (saved_.empty()) dropped_write_at_.reset();
}

// Most pages are unchanged, and comparing them through a mapping is several times faster than
// reading them.
void DiskFile::copy_mapped_pages(off_t length) {
  const auto size = static_cast<std::size_t>(length);
  if (size > 0 && (!view_ || view_.get_deleter().size < size)) {
    void* const address = ::mmap(nullptr, size, PROT_READ, MAP_SHARED, descriptor_.get(), 0);
    if (address == MAP_FAILED) throw_error("has a file that bruit cannot map");
    view_ = {static_cast<const char*>(address), Unmap{size}};
  }
  auto next = saved_.begin();
  for_data_pages(descriptor_, 0, [&](off_t at) {
    if (at >= length) return;
    while (next != saved_.end() && next->first < at) next = saved_.erase(next);
    next = saved_.try_emplace(next, at);
    const std::string_view live(view_.get() + at, std::min(page_size, length - at));
    if (next->second.bytes != live) next->second.bytes = live;
    ++next;
  });
  saved_.erase(next, saved_.end());
}

std::string DiskFile::durable_page(off_t offset) const {
  BRUIT_CHECK(offset == page_start(offset));
  std::string bytes;
  if (const auto page = saved_.find(offset); page != saved_.end()) {
    bytes = page->second.bytes;
  } else if (!is_mapped_ && offset < zeros_from_) {
    bytes = read_file_page(descriptor_, offset);
  }
  bytes.resize(std::clamp<off_t>(zeros_from_ - offset, 0, page_size));
  bytes.resize(page_size);
  return bytes;
}

bool DiskFile::is_dropped(off_t offset) const {
  const auto page = saved_.find(offset);
  return page != saved_.end() && page->second.is_dropped;
}

std::vector<off_t> DiskFile::suspect_pages(Range range) const {
  const off_t from = page_start(range.from);
  std::vector<off_t> pages;
  for (auto page = saved_.lower_bound(from); page != saved_.end() && page->first < range.to;
       ++page) {
    pages.push_back(page->first);
  }
  const auto add = [&](off_t offset) {
    if (!saved_.contains(offset)) pages.push_back(offset);
  };
  for_data_pages(descriptor_, is_mapped_ ? from : std::max(from, zeros_from_), add, range.to);
  std::ranges::sort(pages);
  return pages;
}

// The pages of a mapped file are not dropped. A store to the mapping is not seen, so it could not
// make them unsynced again, and a program that repeats its stores would be accused of a loss.
bool DiskFile::fail_sync(Range range) {
  const off_t current = length();
  bool has_failed = false;
  for (const off_t offset : suspect_pages(range)) {
    if (offset >= current || is_dropped(offset)) continue;
    std::string durable = durable_page(offset);
    if (durable == read_file_page(descriptor_, offset)) continue;
    if (is_mapped_) return true;
    saved_[offset] = {.bytes = std::move(durable), .is_dropped = true};
    has_failed = true;
  }
  if (has_failed && !dropped_write_at_) dropped_write_at_ = written_at_;
  return has_failed;
}

bool DiskFile::is_settled() const {
  if (!is_regular_) return true;
  const struct stat now = status();
  return now.st_nlink == 0 ||
         (!is_mapped_ && !has_unsynced_times_ && saved_.empty() && now.st_size == zeros_from_ &&
          now.st_size == durable_length_ && reserved_ <= now.st_size);
}

void DiskFile::restore_page(off_t offset, const Tear& tear, const Descriptor& output,
                            Damage& damage) const {
  const std::string durable = durable_page(offset);
  const std::string live = read_file_page(descriptor_, offset);
  const off_t end = std::min(page_size, damage.length - offset);
  for (off_t at = 0; at < end; at += sector_size) {
    const std::string_view old =
        std::string_view(durable).substr(at, std::min(sector_size, end - at));
    if (live.compare(at, old.size(), old) == 0) continue;
    if (!is_dropped(offset) && tear.keeps(offset, offset + at, offset >= zeros_from_)) {
      ++damage.kept_sectors;
      continue;
    }
    if (damage.lost_sectors++ == 0) damage.first_lost = offset + at;
    write_file_part(output, old, offset + at);
  }
}

// After a change of its length, the file's writes went to other blocks. So none of them is kept if
// that change is lost.
std::optional<DiskLoss> DiskFile::cut_power(const std::string& path, const PowerCut& cut,
                                            Time now) {
  BRUIT_CHECK(0 <= zeros_from_ && zeros_from_ <= durable_length_);
  if (!has_lost_length_ && std::ranges::contains(cut.spared, path)) return std::nullopt;
  const Tear tear(has_lost_length_ ? std::nullopt : cut.tear, path);
  Damage damage{.length_before = length()};
  damage.length = tear.length(durable_length_, earlier_lengths_, damage.length_before);
  BRUIT_CHECK(damage.length >= durable_length_);
  const std::vector<off_t> pages = suspect_pages({});
  if (pages.empty() && damage.length == damage.length_before) return std::nullopt;
  const Descriptor output = reopen_file(descriptor_, O_WRONLY);
  if (damage.length != damage.length_before) set_file_length(output, damage.length);
  for (const off_t offset : pages) restore_page(offset, tear, output, damage);
  BRUIT_CHECK(length() == damage.length);
  const std::string lost = damage.describe();
  // Without a write, the loss of the change of length has explained everything.
  if (lost.empty() || (!written_at_ && !dropped_write_at_)) return std::nullopt;
  const bool has_failed = std::ranges::any_of(pages, [&](off_t at) { return is_dropped(at); });
  const bool was_renamed = !written_as_.empty() && written_as_ != path;
  const std::string subject =
      was_renamed ? path + ", which was renamed from " + written_as_ + "," : path;
  return DiskLoss{
      .what = subject + (has_failed ? " had a sync that failed: " : " was not synced: ") + lost,
      .file = has_lost_length_ ? "" : path,
      .age = now - dropped_write_at_.value_or(written_at_.value_or(now)),
      .is_plain = !was_renamed && !has_failed};
}

}  // namespace bruit::sandbox
