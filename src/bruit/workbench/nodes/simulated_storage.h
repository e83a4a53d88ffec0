// SimulatedStorage: what a program of the node library keeps over its restarts
// (maelstrom/storage.h).
#pragma once

#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

#include "bruit/maelstrom/storage.h"

namespace bruit::workbench {

class SimulatedStorage final : public maelstrom::Storage {
 public:
  void wipe() { texts_.clear(); }
  void set_full(bool full) { is_full_ = full; }

 private:
  void write(const std::string& name, std::string_view text) override {
    if (is_full_) throw std::runtime_error("cannot save \"" + name + "\": the disk is full");
    texts_[name] = text;
  }
  std::optional<std::string> read(const std::string& name) override {
    const auto found = texts_.find(name);
    if (found == texts_.end()) return std::nullopt;
    return found->second;
  }

  std::map<std::string, std::string> texts_;
  bool is_full_ = false;
};

}  // namespace bruit::workbench
