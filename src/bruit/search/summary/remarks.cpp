#include "bruit/search/summary/remarks.h"

#include "bruit/basics/text_shapes.h"

namespace bruit::workbench {
namespace {

void add_remark_kinds(std::map<std::string, Remarks::Kind>& sums,
                      const std::map<std::string, Remarks::Kind>& others) {
  for (const auto& [name, other] : others) {
    Remarks::Kind& sum = sums[name];
    if (sum.runs == 0) sum.first = other.first;
    sum.runs += other.runs;
    for (const auto& [key, example] : other.examples) sum.add(key, example);
  }
}

}  // namespace

void Remarks::Kind::add(const std::string& key, const Example& example) {
  if (examples.size() >= examples_max && !examples.contains(key)) return;
  examples.try_emplace(key, Example{0, example.text}).first->second.runs += example.runs;
}

void Remarks::add_test(std::span<const Remark> remarks,
                       const std::map<std::string, bool>& assertions) {
  Remarks test{.warnings = {}, .notes = {}, .never_held = assertions};
  for (const Remark& remark : remarks) {
    auto& kinds = remark.is_warning ? test.warnings : test.notes;
    Kind& kind = kinds.try_emplace(remark.kind, Kind{1, remark.text, {}}).first->second;
    kind.examples.try_emplace(without_numbers(remark.message), Example{1, remark.text});
  }
  add(test);
}

void Remarks::add(const Remarks& other) {
  add_remark_kinds(warnings, other.warnings);
  add_remark_kinds(notes, other.notes);
  for (const auto& [name, has_never_held] : other.never_held) {
    bool& never = never_held.try_emplace(name, true).first->second;
    never = never && has_never_held;
  }
}

}  // namespace bruit::workbench
