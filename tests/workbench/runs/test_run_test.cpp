// A whole test of a program, as far as it can be told without time passing.
#include "bruit/workbench/runs/test_run.h"

#include <gtest/gtest.h>
#include <stdlib.h>

#include <atomic>
#include <filesystem>
#include <string>

namespace bruit::workbench::test_run_test {
namespace {

TEST(TestRun, BeginsNothingAfterAnInterrupt) {
  std::string store = (std::filesystem::temp_directory_path() / "bruit-run-XXXXXX").string();
  ASSERT_NE(::mkdtemp(store.data()), nullptr);
  const std::atomic<bool> stop = true;
  const TestRun run = run_test(TestOptions(), Program("/bin/cat", {}), store, {}, &stop);
  ASSERT_TRUE(run.early_end);
  EXPECT_EQ(run.early_end->kind, EarlyEnd::Kind::interrupt);
  EXPECT_TRUE(std::filesystem::is_empty(run.folder / "node-logs"));
  std::filesystem::remove_all(store);
}

}  // namespace
}  // namespace bruit::workbench::test_run_test
