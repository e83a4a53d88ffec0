// BodyWriter: what packets and operations carry, as JSON.
#pragma once

#include <string>
#include <vector>

#include "bruit/checkers/history/history.h"
#include "bruit/workbench/network/packet.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench {

class BodyWriter {
 public:
  // Both outlive the writer. `elements` gives values their texts, and may grow.
  BodyWriter(const LoadOptions& load, const ElementTable& elements)
      : load_(load), elements_(elements) {}

  // Each appends to `out`.
  void write_body(const Packet& packet, std::string& out);
  void write_value(ElementId element, std::string& out);
  void write_values(const ElementList& list, std::string& out);

 private:
  const LoadOptions& load_;
  const ElementTable& elements_;
  std::vector<std::string> json_;  // by element: its text as JSON; empty until needed
};

}  // namespace bruit::workbench
