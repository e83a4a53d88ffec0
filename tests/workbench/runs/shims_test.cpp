#include "bruit/workbench/runs/shims.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>

namespace bruit::workbench::shims_test {
namespace {

namespace fs = std::filesystem;

class Shims : public testing::Test {
 protected:
  Shims() {
    std::string name = (fs::temp_directory_path() / "bruit-shims-XXXXXX").string();
    folder_ = ::mkdtemp(name.data());
    ::setenv("PATH", (folder_.string() + ":" + path_).c_str(), 1);
  }
  ~Shims() override {
    ::setenv("PATH", path_.c_str(), 1);
    fs::remove_all(folder_);
  }

  fs::path write(const std::string& name, const std::string& text) const {
    const fs::path file = folder_ / name;
    std::ofstream(file) << text;
    fs::permissions(file, fs::perms::owner_all);
    return file;
  }

 private:
  fs::path folder_;
  std::string path_ = std::getenv("PATH");
};

TEST_F(Shims, AreScriptsInThePlaceOfAnInterpreter) {
  const fs::path shim = write("some-python", "#!/bin/sh\nexec python3 \"$@\"\n");
  EXPECT_EQ(shim_before(write("a", "#!/usr/bin/env some-python\n")), shim);
  EXPECT_EQ(shim_before(write("b", "#!/usr/bin/env -S X=1 some-python -u\n")), shim);
}

TEST_F(Shims, AreNotWhereAnInterpreterIsNamedOrIsAProgram) {
  write("some-python",
        "\x7f"
        "ELF");
  EXPECT_FALSE(shim_before(write("a", "#!/usr/bin/env some-python\n")));
  EXPECT_FALSE(shim_before(write("b", "#!/usr/bin/env no-such-program\n")));
  EXPECT_FALSE(shim_before(write("c", "#!/bin/sh\n")));
  EXPECT_FALSE(shim_before(write("d", "#!/usr/bin/env\n")));
  EXPECT_FALSE(shim_before(write("e", "")));
  EXPECT_FALSE(shim_before("/no/such/file"));
}

}  // namespace
}  // namespace bruit::workbench::shims_test
