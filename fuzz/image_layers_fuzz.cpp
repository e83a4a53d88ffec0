// Layers of an image: any bytes are applied or refused, and nothing outside the root changes.
//
// The root lies deep in a scratch directory, beside files that must stay as they are. An input is a
// tar archive, or, if it begins with "entries", a list from which this builds layers. The fuzzer
// would rarely guess the checksum of a header.
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <numeric>
#include <sstream>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "bruit/application/images/image_configuration.h"
#include "bruit/application/images/unpacking/layers.h"
#include "fuzz/require.h"

namespace {

namespace fs = std::filesystem;

constexpr std::size_t block_size = 512;

struct Scratch {
  Scratch() {
    std::string name = fs::temp_directory_path() / "bruit-fuzz-XXXXXX";
    require(::mkdtemp(name.data()) != nullptr);
    top = name;
    root = top / "a/a/a/a/root";
    fs::create_directories(root);
    for (const char* const each : {"file", "a/a/a/file", "a/a/a/a/file"}) {
      std::ofstream(top / each) << "x";
    }
  }
  ~Scratch() { fs::remove_all(top); }

  // Any change to a file changes its time of change.
  std::string outside() const {
    std::string text;
    for (fs::recursive_directory_iterator entry(top); entry != end(entry); ++entry) {
      struct stat status{};
      require(::lstat(entry->path().c_str(), &status) == 0);
      if (entry->path() == root) {
        entry.disable_recursion_pending();
        status = {};
      }
      text += fmt::format("{} {} {} {}\n", entry->path().string(), status.st_mode,
                          status.st_ctim.tv_sec, status.st_ctim.tv_nsec);
    }
    return text;
  }

  fs::path top;
  fs::path root;
};

// A header of the oldest format, for an empty file.
std::string header_of(char type, const std::string& path, const std::string& target) {
  constexpr std::size_t name_size = 100;
  constexpr std::size_t checksum_offset = 148;
  std::string header(name_size, '\0');
  path.copy(header.data(), name_size - 1);
  header += fmt::format("0000750{0}0000000{0}0000000{0}00000000000{0}00000000001{0}        {1}",
                        '\0', type);
  header.append(target, 0, name_size - 1).resize(block_size);
  const unsigned sum = std::accumulate(header.begin(), header.end(), 0U, [](unsigned all, char c) {
    return all + static_cast<unsigned char>(c);
  });
  return header.replace(checksum_offset, 7, fmt::format("{:06o}{}", sum, '\0'));
}

// Each line is the type of an entry, its path and the target of a link. "@" stands for the path of
// the scratch directory, and an empty line begins another layer.
std::vector<std::string> layers_of(const std::string& input, const fs::path& top) {
  if (!input.starts_with("entries")) return {input};
  std::vector<std::string> layers(1);
  std::istringstream lines(input.substr(std::min(input.find('\n'), input.size())));
  for (std::string line; std::getline(lines, line);) {
    if (const std::size_t at = line.find('@'); at != std::string::npos) {
      line.replace(at, 1, top.string());
    }
    char type = 0;
    std::string path;
    std::string target;
    std::istringstream(line) >> type >> path >> target;
    if (line.empty()) layers.emplace_back();
    if (!line.empty()) layers.back() += header_of(type, path, target);
  }
  return layers;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace application = bruit::application;
  static const Scratch scratch;
  const std::string input(data, data + size);
  const std::string before = scratch.outside();
  try {
    if (input.starts_with('{')) application::parse_image_configuration(input);
    application::LayerTotals totals;
    for (const std::string& layer : layers_of(input, scratch.top)) {
      std::string_view rest = layer;
      application::apply_layer([&] { return std::exchange(rest, {}); }, scratch.root, totals);
    }
  } catch (const std::runtime_error& error) {
    require(*error.what() != '\0');
  }
  require(scratch.outside() == before);
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(scratch.root)) {
    struct stat status{};
    require(::lstat(entry.path().c_str(), &status) == 0);
    require((status.st_mode & (S_ISUID | S_ISGID)) == 0 && (status.st_mode & S_IRUSR) != 0);
    require(!S_ISCHR(status.st_mode) && !S_ISBLK(status.st_mode));
  }
  const std::vector<fs::path> entries(fs::directory_iterator(scratch.root), {});
  for (const fs::path& entry : entries) fs::remove_all(entry);
  return 0;
}
