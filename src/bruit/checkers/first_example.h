// FirstExample: what the first example in a text on transactions or logs is about.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/checkers/history/speakers.h"

namespace bruit::workbench {

// Later examples use the labels T1 and T2 again, for other operations. They are ignored.
class FirstExample {
 public:
  // A paragraph begins. `anomaly` is its kind, and is empty if it has none.
  void begin(std::string_view anomaly) {
    if (anomaly_.empty()) anomaly_ = anomaly;
    is_over_ = !entries_.empty();
  }
  void cite(std::uint64_t index, std::string_view label = {}) {
    if (!is_over_) entries_.push_back({.index = index, .label = std::string(label)});
  }

  // The kind of anomaly that the text explains first.
  const std::string& anomaly() const { return anomaly_; }
  const std::vector<Citation>& entries() const { return entries_; }

 private:
  std::string anomaly_;
  std::vector<Citation> entries_;
  bool is_over_ = false;
};

}  // namespace bruit::workbench
