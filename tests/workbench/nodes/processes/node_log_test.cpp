// What a node writes to stderr is kept up to a limit, and what is left out is told.
#include "bruit/workbench/nodes/processes/node_log.h"

#include <gtest/gtest.h>

#include <fstream>
#include <iterator>
#include <string>

namespace bruit::workbench::node_log_test {
namespace {

std::string content(const std::string& path) {
  std::ifstream in(path);
  return {std::istreambuf_iterator<char>(in), {}};
}

TEST(NodeLog, KeepsTheBeginningAndTheEnd) {
  const std::string path = testing::TempDir() + "bruit-node-log-long";
  {
    NodeLog log(path, 10);
    for (int i = 0; i < 100; ++i) log.write_line(std::to_string(i));
  }
  std::string expected = "0\n1\n2\n3\n4\n[bruit: 63 lines were omitted here]\n";
  for (int i = 68; i < 100; ++i) expected += std::to_string(i) + "\n";
  EXPECT_EQ(content(path), expected);
}

TEST(NodeLog, OfAFewLinesHasJustThose) {
  const std::string path = testing::TempDir() + "bruit-node-log-short";
  { NodeLog(path).write_line("hello"); }
  EXPECT_EQ(content(path), "hello\n");
}

}  // namespace
}  // namespace bruit::workbench::node_log_test
