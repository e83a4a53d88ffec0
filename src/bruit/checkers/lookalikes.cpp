#include "bruit/checkers/lookalikes.h"

#include <fmt/format.h>

#include <string_view>

#include "bruit/checkers/history/edn_items.h"
#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/history/shape/calls.h"

namespace bruit::workbench {
namespace {

class ValueForms {
 public:
  void add(const Op& invocation, const Edn& argument, const Edn& result) {
    const bool is_collection = members_of(result) != nullptr;
    if (invocation.f == "read") {
      if (!argument.is_nil() && argument != result && is_collection)
        remark(invocation, "has an argument");
      if (!result.is_nil()) (is_collection ? reads_collections_ : reads_scalars_) = true;
    } else if (invocation.f == "add") {
      if (argument.is_nil() && !result.is_nil())
        remark(invocation, "lets the system choose its value");
    } else if (is_collection && argument != result) {
      remark(invocation, "completes with another value than its argument");
    }
  }
  void add_written(const Edn& value) {
    (members_of(value) != nullptr ? writes_collections_ : writes_scalars_) = true;
  }

  std::string clause() const {
    const bool reads_all_writes =
        writes_scalars_ && !writes_collections_ && reads_collections_ && !reads_scalars_;
    return remark_.empty() && reads_all_writes
               ? "its reads return collections of the single values that are written"
               : remark_;
  }

 private:
  void remark(const Op& invocation, std::string_view what) {
    if (remark_.empty())
      remark_ = fmt::format("the :{} at index {} {}", invocation.f, invocation.index, what);
  }

  std::string remark_;
  bool reads_collections_ = false;
  bool reads_scalars_ = false;
  bool writes_collections_ = false;
  bool writes_scalars_ = false;
};

std::string describe_lookalike(const KeyedHistory& history, const OperationNames& operations,
                               std::string_view object, std::string_view workload) {
  ValueForms forms;
  history.for_each([&](const Edn& /*key*/, const History& part, auto /*positions*/) {
    for (const Call& call : calls_of(part, operations)) {
      const Op& invocation = part.ops[call.invoked];
      const Edn argument = value_edn(invocation, part.elements);
      if (invocation.f == "write") forms.add_written(argument);
      if (call.outcome != OpType::ok || !call.completed) continue;
      forms.add(invocation, argument, value_edn(part.ops[*call.completed], part.elements));
    }
  });
  if (forms.clause().empty()) return {};
  return fmt::format(
      "bruit has no checker for this workload. Its operations have the names of those of {}, but "
      "{}. To apply those rules all the same, name the workload {}",
      object, forms.clause(), workload);
}

}  // namespace

std::string describe_register_lookalike(const KeyedHistory& history) {
  return describe_lookalike(history, {"read", "write", "cas"}, "a register", "lin-kv");
}

std::string describe_set_lookalike(const KeyedHistory& history) {
  return describe_lookalike(history, {"add"}, "a set", "set");
}

}  // namespace bruit::workbench
