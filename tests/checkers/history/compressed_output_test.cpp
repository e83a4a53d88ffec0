// What is compressed on its way can be read again, and is smaller.
#include "bruit/checkers/history/compressed_output.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

#include "bruit/checkers/history/compressed_input.h"

namespace bruit::workbench::compressed_output_test {
namespace {

TEST(CompressedOutput, IsReadBackToTheByte) {
  const std::string path = testing::TempDir() + "bruit-compressed-output.gz";
  std::string text;
  for (int i = 0; i < 100'000; ++i) text += "{\"number\":" + std::to_string(i) + "}\n";
  {
    std::ofstream file(path, std::ios::binary);
    GzipOutput packed(file);
    packed.stream() << text;
    packed.finish();
  }
  const auto in = open_input(path);
  EXPECT_EQ(std::string(std::istreambuf_iterator<char>(*in), {}), text);
  EXPECT_LT(std::filesystem::file_size(path), text.size() / 4);
}

}  // namespace
}  // namespace bruit::workbench::compressed_output_test
