#include "bruit/application/images/image_cache.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <sstream>
#include <stdexcept>
#include <utility>
#include <vector>

#include "bruit/application/images/engine.h"
#include "bruit/application/images/image_archive.h"
#include "bruit/basics/excerpt.h"
#include "bruit/basics/say.h"
#include "bruit/checkers/history/store.h"
#include "bruit/platform/descriptor.h"
#include "bruit/platform/files.h"

namespace bruit::application {
namespace {

namespace fs = std::filesystem;

constexpr const char* unfinished_name = "unfinished";
constexpr std::size_t digest_size = 64;
constexpr unsigned mebibyte_bits = 20;

fs::path usual_cache_directory() {
  for (const auto& [variable, below] : {std::pair("XDG_CACHE_HOME", ""), {"HOME", ".cache"}}) {
    const char* const value = std::getenv(variable);
    if (value != nullptr && *value == '/') return fs::path(value) / below / "bruit/images";
  }
  throw std::runtime_error("it needs a cache. Set HOME or XDG_CACHE_HOME to an absolute path");
}

platform::Descriptor open_directory(const fs::path& path) {
  return platform::Descriptor(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
}

// Others must not change the files while a layer is applied, and an image may have secrets.
platform::Descriptor lock_cache(const fs::path& directory) {
  std::error_code error;
  fs::create_directories(directory / "aliases", error);
  if (!error) fs::permissions(directory, fs::perms::owner_all, error);
  platform::Descriptor lock = open_directory(directory);
  if (!error && ::flock(lock.get(), LOCK_EX | LOCK_NB) != 0) {
    if (errno == EWOULDBLOCK)
      workbench::say("Waiting for another bruit, which is unpacking an image.\n");
    if (::flock(lock.get(), LOCK_EX) != 0) error.assign(errno, std::generic_category());
  }
  if (!error) return lock;
  throw std::runtime_error(
      fmt::format("the cache {} cannot be used: {}. Set XDG_CACHE_HOME to another directory",
                  directory.string(), error.message()));
}

// Lines suit a terminal and the log of a CI job alike.
class ProgressLines {
 public:
  bool is_due() {
    constexpr std::chrono::seconds interval(3);
    const auto now = std::chrono::steady_clock::now();
    if (now - last_ < interval) return false;
    last_ = now;
    return true;
  }

 private:
  std::chrono::steady_clock::time_point last_ = std::chrono::steady_clock::now();
};

}  // namespace

ImageCache::ImageCache() : directory_(usual_cache_directory()) {}

// The entry may be removed between the opening and the lock. It then has no path any more.
std::optional<CachedImage> ImageCache::find(const std::string& digest) const {
  static std::vector<platform::Descriptor> entries_in_use;
  if (digest.size() != digest_size) return std::nullopt;
  const fs::path entry = directory_ / digest;
  platform::Descriptor use = open_directory(entry);
  ::flock(use.get(), LOCK_SH);
  std::ostringstream configuration;
  std::error_code error;
  const fs::path root = fs::canonical(entry / "root", error);
  if (error || !(configuration << std::ifstream(entry / "config.json").rdbuf()))
    return std::nullopt;
  ::futimens(use.get(), nullptr);
  entries_in_use.push_back(std::move(use));
  return CachedImage{digest, root, configuration.str()};
}

std::optional<CachedImage> ImageCache::find_alias(const std::string& alias) const {
  std::error_code ignored;
  return find(fs::read_symlink(directory_ / "aliases" / alias, ignored).filename());
}

// Any write to the file changes its time of change, which no program can set.
CachedImage ImageCache::get_file(const fs::path& file, const std::string& name) const {
  struct stat status{};
  if (::stat(file.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) {
    throw std::runtime_error(
        fmt::format("{} is not a file. Write it with `docker save --output FILE IMAGE`",
                    workbench::excerpt(file.lexically_normal().string())));
  }
  const std::string alias =
      fmt::format("file-{}-{}-{}-{}-{}", status.st_dev, status.st_ino, status.st_size,
                  status.st_ctime, fs::last_write_time(file).time_since_epoch().count());
  return get(alias, name, [&](const fs::path&) { return file; });
}

CachedImage ImageCache::get_from_engine(const std::string& name) const {
  const EngineImage image = find_engine_image(name);
  return get("id-" + image.id, name, [&](const fs::path& work) {
    workbench::say("Copying the image {} from {}.\n", name, workbench::excerpt(image.engine));
    ProgressLines progress;
    save_engine_image(image, work / "saved.tar", [&](std::uint64_t bytes) {
      if (progress.is_due()) workbench::say("  {} MiB\n", bytes >> mebibyte_bits);
    });
    return work / "saved.tar";
  });
}

CachedImage ImageCache::get(const std::string& alias, const std::string& name,
                            const GetArchive& get_archive) const {
  if (std::optional<CachedImage> image = find_alias(alias)) return *image;
  const platform::Descriptor lock = lock_cache(directory_);
  if (std::optional<CachedImage> image = find_alias(alias)) return *image;
  const fs::path work = directory_ / unfinished_name;
  fs::remove_all(work);
  fs::create_directory(work);
  std::string digest;
  try {
    digest = add(get_archive(work), name);
  } catch (...) {
    workbench::remove_tree(work);
    throw;
  }
  fs::remove_all(work);
  fs::remove(directory_ / "aliases" / alias);
  fs::create_directory_symlink("../" + digest, directory_ / "aliases" / alias);
  const std::optional<CachedImage> image = find(digest);
  prune();
  return image.value();
}

std::string ImageCache::add(const fs::path& archive, const std::string& name) const {
  const fs::path entry = directory_ / unfinished_name / "entry";
  fs::create_directory(entry);
  ProgressLines progress;
  bool is_new = false;
  const auto wants_layers = [&](const std::string& digest) {
    is_new = !find(digest);
    if (is_new) {
      workbench::say("Unpacking the image {} into {}. Remove that directory to empty the cache.\n",
                     workbench::excerpt(name), directory_.string());
    }
    return is_new;
  };
  const auto on_progress = [&](std::uint64_t done, std::uint64_t all) {
    if (!progress.is_due()) return;
    workbench::say("  {} of {} MiB\n", done >> mebibyte_bits, all >> mebibyte_bits);
  };
  const SavedImage image = unpack_image(archive, entry, {wants_layers, on_progress});
  if (!is_new) return image.digest;
  constexpr auto for_all = static_cast<fs::perms>(0755);
  fs::permissions(entry / "root", for_all);
  workbench::write_whole_file(entry / "config.json", image.configuration);
  workbench::write_whole_file(entry / "bytes", std::to_string(image.bytes));
  fs::remove(directory_ / unfinished_name / "saved.tar");  // It need not reach the disk.
  if (!platform::sync_file_system(open_directory(entry).get())) {
    throw std::runtime_error(fmt::format("its files cannot be stored: {}", std::strerror(errno)));
  }
  fs::remove_all(directory_ / image.digest);  // A user may have removed a part of it.
  fs::rename(entry, directory_ / image.digest);
  return image.digest;
}

// An entry first loses its name, so an interruption leaves no part of it in use.
void ImageCache::prune() const {
  std::vector<std::pair<fs::file_time_type, fs::path>> entries;
  for (const fs::directory_entry& entry : fs::directory_iterator(directory_)) {
    if (entry.path().filename().native().size() != digest_size) continue;
    entries.emplace_back(entry.last_write_time(), entry.path());
  }
  std::ranges::sort(entries, std::greater());
  std::uint64_t kept = 0;
  for (const auto& [time, entry] : entries) {
    std::uint64_t bytes = 0;
    std::ifstream(entry / "bytes") >> bytes;
    kept += bytes;
    if (kept <= image_cache_bytes_max) continue;
    const platform::Descriptor lock = open_directory(entry);
    if (::flock(lock.get(), LOCK_EX | LOCK_NB) != 0) continue;
    fs::rename(entry, directory_ / unfinished_name);
    fs::remove_all(directory_ / unfinished_name);
  }
  for (const fs::directory_entry& alias : fs::directory_iterator(directory_ / "aliases")) {
    if (!fs::exists(alias.path())) fs::remove(alias.path());
  }
}

}  // namespace bruit::application
