// A fixture that checks histories which a test gives as text.
#pragma once

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>

#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/recorded_history.h"
#include "bruit/workbench/judge/results.h"

namespace bruit::workbench::history_text {

inline std::string entry(const std::string& type, const std::string& process, const std::string& f,
                         const std::string& value) {
  return "{:type :" + type + ", :process " + process + ", :f :" + f + ", :value " + value + "}\n";
}

// A successful operation. `result` is the value of the completion, if it differs.
inline std::string done(const std::string& f, const std::string& value,
                        const std::string& result = "", const std::string& process = "0") {
  return entry("invoke", process, f, value) +
         entry("ok", process, f, result.empty() ? value : result);
}

class HistoryText : public testing::Test {
 public:
  HistoryText()
      : path_(testing::TempDir() + "/history-" + std::to_string(getpid()) + "-" +
              testing::UnitTest::GetInstance()->current_test_info()->name()) {}
  ~HistoryText() override { std::filesystem::remove(path_); }

 protected:
  Judgement judge(const std::string& text, const JudgeOptions& options = {}) {
    std::ofstream(path_, std::ios::binary) << text;
    return judge_history_file(path_, options);
  }
  Validity verdict(const std::string& text, const JudgeOptions& options = {}) {
    return validity_of(judge(text, options).results);
  }
  Validity complete(const std::string& text, const std::string& workload = "") {
    return verdict(text, {.workload = workload, .complete = true});
  }
  std::string error(const std::string& text, const JudgeOptions& options = {}) {
    try {
      judge(text, options);
    } catch (const HistoryError& caught) {
      return caught.what();
    }
    return "no error";
  }

  std::string path_;
};

}  // namespace bruit::workbench::history_text
