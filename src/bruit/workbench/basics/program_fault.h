// ProgramFault: the faults that only programs in virtual time can have. The engine passes them to
// the host unread (nodes/host.h). Each is also an alternative of Fault (faults/scenario.h).
#pragma once

#include <type_traits>
#include <variant>

namespace bruit::workbench {

// Each thread of a program is delayed before a system call with this probability.
struct SetPreemption {
  double probability = 0;
  friend bool operator==(const SetPreemption&, const SetPreemption&) = default;
};

// All that programs have written so far becomes durable, so that no later power cut undoes it.
struct SyncDisks {
  friend bool operator==(const SyncDisks&, const SyncDisks&) = default;
};

using ProgramFault = std::variant<SetPreemption, SyncDisks>;

template <typename Struct, typename Variant = ProgramFault>
inline constexpr bool is_program_fault = false;
template <typename Struct, typename... Structs>
inline constexpr bool is_program_fault<Struct, std::variant<Structs...>> =
    (std::is_same_v<Struct, Structs> || ...);

template <typename Struct>
concept OfPrograms = is_program_fault<Struct>;

}  // namespace bruit::workbench
