#include "workbench/golden_runs.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <set>

#include "places.h"

namespace bruit::workbench::golden {

TEST(GoldenRuns, AreAllNamedInTheList) {
  std::set<std::string> folders;
  for (const auto& entry : std::filesystem::directory_iterator(test_data("workbench/golden"))) {
    folders.insert(entry.path().filename().string());
  }
  EXPECT_EQ(folders, std::set<std::string>(runs.begin(), runs.end()));
}

}  // namespace bruit::workbench::golden
