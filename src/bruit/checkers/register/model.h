// Model: the sequential specification of an object, for the search for a linearization.
//
// The search knows operations as RegisterOperation. With a model, the kinds mean this: a `read`
// never changes the state, a `write` gives the same state whatever was before, and a `cas` is any
// other operation. Two operations of one kind with the same numbers must be interchangeable.
#pragma once

#include <cstdint>
#include <optional>

#include "bruit/checkers/history/edn.h"
#include "bruit/checkers/register/register_linearizability.h"

namespace bruit::workbench {

class Model {
 public:
  // The initial state is 0. States that no operation of the history tells apart may share a number.
  using State = std::uint32_t;
  // Only operations that succeed in any state can follow it, up to the next `write`.
  static constexpr State unreadable = UINT32_MAX;

  Model() = default;
  Model(const Model&) = delete;
  Model& operator=(const Model&) = delete;
  virtual ~Model() = default;

  // The state after the operation. Nothing if the operation cannot have had its result in `state`.
  virtual std::optional<State> step(State state, const RegisterOperation& operation) = 0;
  // The same step on the value that people see.
  virtual void apply(Edn& value, const RegisterOperation& operation) const = 0;
};

}  // namespace bruit::workbench
