// ProgramFault: the faults that only programs in virtual time can have. The engine passes them to
// the host unread (nodes/host.h). Each is also an alternative of Fault (faults/scenario.h).
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <type_traits>
#include <variant>
#include <vector>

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

// What a power cut does to a program's directory (Kill in faults/scenario.h). A plain one keeps all
// changes of names and lengths, and loses all unsynced contents.
struct PowerLoss {
  static constexpr std::uint32_t all = std::numeric_limits<std::uint32_t>::max();
  std::uint32_t undo = 0;               // This many of the newest unsynced changes are lost too.
  std::optional<std::uint64_t> tear{};  // This seed chooses parts of the contents that are kept.
  std::vector<std::string> spared{};    // These files of the directory keep their contents.

  bool is_plain() const { return undo == 0 && !tear && spared.empty(); }
  friend bool operator==(const PowerLoss&, const PowerLoss&) = default;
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
