#include "workbench/golden_runs.h"

#include <zlib.h>

#include <algorithm>
#include <memory>
#include <stdexcept>

#include "places.h"

namespace bruit::workbench::golden {

std::string read(std::string_view run, std::string_view file) {
  const std::string path =
      test_data("workbench/golden/") + std::string(run) + "/" + std::string(file) + ".gz";
  const std::unique_ptr<gzFile_s, int (*)(gzFile)> input(gzopen(path.c_str(), "rb"), gzclose);
  if (input == nullptr) throw std::runtime_error("cannot open " + path);
  std::string text;
  std::array<char, 65536> buffer{};
  int count = 0;
  while ((count = gzread(input.get(), buffer.data(), buffer.size())) > 0) {
    text.append(buffer.data(), static_cast<std::size_t>(count));
  }
  if (count < 0) throw std::runtime_error("cannot unpack " + path);
  return text;
}

std::string test_name(std::string_view run) {
  std::string name(run);
  std::replace(name.begin(), name.end(), '-', '_');
  return name;
}

}  // namespace bruit::workbench::golden
