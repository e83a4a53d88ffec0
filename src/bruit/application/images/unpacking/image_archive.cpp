#include "bruit/application/images/image_archive.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>

// A static link of these functions adds 25 KiB. That of their successors adds megabytes, which a
// search would load for each test.
#define OPENSSL_SUPPRESS_DEPRECATED
#include <openssl/sha.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <variant>
#include <vector>

#include "bruit/application/images/image_configuration.h"
#include "bruit/application/images/image_limits.h"
#include "bruit/application/images/root_paths.h"
#include "bruit/application/images/unpacking/layers.h"
#include "bruit/basics/excerpt.h"
#include "bruit/maelstrom/json.h"
#include "bruit/platform/descriptor.h"

namespace bruit::application {
namespace {

constexpr std::string_view how_to_save = "Write the file with `docker save --output FILE IMAGE`";

class Sha256 {
 public:
  Sha256() { SHA256_Init(&state_); }
  void add(std::string_view bytes) { SHA256_Update(&state_, bytes.data(), bytes.size()); }
  std::string finish() {
    std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
    SHA256_Final(digest.data(), &state_);
    return fmt::format("{:02x}", fmt::join(digest, ""));
  }

 private:
  SHA256_CTX state_{};
};

// A small compressed file can expand without end.
std::string_view next_counted_bytes(ArchiveReader& stream, std::uint64_t& count) {
  const std::string_view bytes = stream.next_block().bytes;
  count += bytes.size();
  if (count <= image_archive_bytes_max) return bytes;
  throw std::runtime_error(
      fmt::format("it exceeds the limit of {} GiB. Use a smaller image", image_bytes_max >> 30U));
}

platform::Descriptor open_archive(const std::filesystem::path& path) {
  platform::Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.is_open()) throw std::runtime_error(std::strerror(errno));
  return file;
}

// The layers can be in any order, so a compressed archive is first copied to one that can seek.
platform::Descriptor open_uncompressed(const std::filesystem::path& path,
                                       const std::filesystem::path& work) {
  platform::Descriptor file = open_archive(path);
  ArchiveReader stream(file.get(), ArchiveReader::Format::stream);
  if (!stream.is_compressed()) return open_archive(path);
  const std::filesystem::path copy_path = work / "uncompressed";
  std::ofstream copy(copy_path, std::ios::binary);
  platform::Descriptor result = open_archive(copy_path);
  std::filesystem::remove(copy_path);
  std::uint64_t count = 0;
  for (std::string_view bytes; copy && !(bytes = next_counted_bytes(stream, count)).empty();) {
    copy.write(bytes.data(), std::ssize(bytes));
  }
  if (!copy.flush())
    throw std::runtime_error(fmt::format("its copy failed: {}", std::strerror(errno)));
  return result;
}

// Older archives store a repeated layer as a link to the first.
void read_member(int file, std::string name, const std::function<void(ArchiveReader&)>& read) {
  constexpr std::size_t members_max = 10 * image_layers_max;
  name = clean_root_path(name);
  for (int links = 0; links < 2; ++links) {
    ::lseek(file, 0, SEEK_SET);
    ArchiveReader tar(file, ArchiveReader::Format::tar);
    std::optional<TarEntry> entry = tar.next_entry();
    for (std::size_t count = 0; entry && clean_root_path(entry->path) != name; ++count) {
      entry = count < members_max ? tar.next_entry() : std::nullopt;
    }
    if (!entry) break;
    if (!entry->hard_link && !S_ISLNK(entry->mode)) return read(tar);
    name = clean_root_path(
        entry->hard_link.value_or(fmt::format("{}/../{}", name, entry->link_target)));
  }
  if (name.starts_with("/blobs/")) {
    throw std::runtime_error(fmt::format(
        "the archive lacks {}, which its manifest names. With the containerd image store, Docker "
        "can run an image whose layers it cannot save (github.com/moby/moby/issues/49473). Upgrade "
        "Docker, remove the image, and pull or build it again. If you name a file, save that again",
        workbench::excerpt(name.substr(1))));
  }
  throw std::runtime_error(fmt::format("the archive has no {}. {}",
                                       workbench::excerpt(name.substr(name.empty() ? 0 : 1)),
                                       how_to_save));
}

std::string text_of_member(int file, const std::string& name) {
  std::string text;
  read_member(file, name, [&](ArchiveReader& tar) {
    for (std::string_view bytes; !(bytes = tar.next_block().bytes).empty();) {
      if (text.append(bytes).size() <= image_text_bytes_max) continue;
      throw std::runtime_error(fmt::format("its {} exceeds the limit of {} MiB",
                                           workbench::excerpt(name), image_text_bytes_max >> 20U));
    }
  });
  return text;
}

struct Manifest {
  std::string configuration;  // These are names in the archive.
  std::vector<std::string> layers;
};

Manifest parse_manifest(std::string_view text) {
  const auto expect = [](const auto* value) -> const auto& {
    if (value == nullptr) throw DamagedArchive("its manifest.json is invalid");
    return *value;
  };
  const auto json = maelstrom::read_json(text, maelstrom::InexactNumbers::kept_as_written);
  const auto& images = expect(expect(std::get_if<boost::json::value>(&json)).if_array());
  if (images.size() != 1) {
    throw std::runtime_error(
        fmt::format("the archive has {} images. Save each to a file of its own", images.size()));
  }
  const auto& image = expect(images.front().if_object());
  Manifest manifest{std::string(expect(expect(image.if_contains("Config")).if_string())), {}};
  if (const auto* const layers = expect(image.if_contains("Layers")).if_array()) {
    for (const auto& layer : *layers) manifest.layers.emplace_back(expect(layer.if_string()));
  }
  if (manifest.layers.size() <= image_layers_max) return manifest;
  throw std::runtime_error(fmt::format("it exceeds the limit of {} layers", image_layers_max));
}

// The name is DIGEST.json, blobs/sha256/DIGEST or sha256:DIGEST. Some tools choose another.
void verify_name(const std::string& name, const std::string& digest) {
  std::string stated = std::filesystem::path(name).stem();
  stated.erase(0, stated.find(':') + 1);
  const bool is_digest = stated.size() == digest.size() &&
                         stated.find_first_not_of("0123456789abcdef") == std::string::npos;
  if (is_digest && stated != digest) {
    throw DamagedArchive("its configuration does not have the digest that its name states");
  }
}

// `read` gets the uncompressed layer, whose bytes are added to `count`.
void read_layer(int file, const std::string& name, std::uint64_t& count,
                const std::function<void(const ByteSource&)>& read) {
  read_member(file, name, [&](ArchiveReader& tar) {
    ArchiveReader stream([&] { return tar.next_block().bytes; }, ArchiveReader::Format::stream);
    read([&] { return next_counted_bytes(stream, count); });
  });
}

std::uint64_t unpack_layers(int file, const Manifest& manifest,
                            const ImageConfiguration& configuration, const std::string& root,
                            const UnpackObserver& observer) {
  if (manifest.layers.size() != configuration.layers.size()) {
    throw DamagedArchive("its manifest and its configuration have different numbers of layers");
  }
  std::uint64_t all = 0;
  LayerTotals measured;
  for (const std::string& name : manifest.layers) {
    read_layer(file, name, all, [&](const ByteSource& layer) { measure_layer(layer, measured); });
  }
  std::filesystem::create_directory(root);
  std::uint64_t done = 0;
  LayerTotals totals;
  for (std::size_t index = 0; index < manifest.layers.size(); ++index) {
    Sha256 hash;
    read_layer(file, manifest.layers[index], done, [&](const ByteSource& layer) {
      const ByteSource hashed = [&] {
        const std::string_view bytes = layer();
        hash.add(bytes);
        observer.on_progress(std::min(done, all), all);
        return bytes;
      };
      apply_layer(hashed, root, totals);
      while (!hashed().empty()) {  // The digest covers the padding after the last entry.
      }
    });
    if ("sha256:" + hash.finish() == configuration.layers[index]) continue;
    throw DamagedArchive(fmt::format("layer {} does not have the digest {}", index + 1,
                                     workbench::excerpt(configuration.layers[index])));
  }
  return totals.bytes;
}

}  // namespace

std::optional<std::string> obstacle_to_unpacking() { return std::nullopt; }

SavedImage unpack_image(const std::filesystem::path& file, const std::filesystem::path& work,
                        const UnpackObserver& observer) {
  try {
    const platform::Descriptor archive = open_uncompressed(file, work);
    const Manifest manifest = parse_manifest(text_of_member(archive.get(), "manifest.json"));
    SavedImage image{.configuration = text_of_member(archive.get(), manifest.configuration),
                     .digest = {}};
    Sha256 hash;
    hash.add(image.configuration);
    image.digest = hash.finish();
    verify_name(manifest.configuration, image.digest);
    const ImageConfiguration configuration = parse_image_configuration(image.configuration);
    expect_image_for_this_machine(configuration);
    if (observer.wants_layers(image.digest)) {
      image.bytes = unpack_layers(archive.get(), manifest, configuration, work / "root", observer);
    }
    return image;
  } catch (const DamagedArchive& error) {
    throw std::runtime_error(
        fmt::format("the archive is damaged, or is no image: {}. {}", error.what(), how_to_save));
  }
}

}  // namespace bruit::application
