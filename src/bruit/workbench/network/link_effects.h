// LinkEffects: how many messages of a run, or packets of its sockets, each fault of links affected.
// A fault that affected none has tested nothing.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <utility>

namespace bruit::workbench {

struct LinkEffects {
  std::uint64_t between_nodes = 0;  // all that one node sent to another, affected or not
  std::uint64_t lost = 0;           // other than by a cut or a crash
  std::uint64_t duplicated = 0;
  std::uint64_t held = 0;
  std::uint64_t cut = 0;
  std::uint64_t delayed = 0;  // sent during a reordering, or on a link with a latency of its own

  // The counts, with their keys in the results.
  static constexpr auto fields() {
    using Field = std::pair<std::string_view, std::uint64_t LinkEffects::*>;
    return std::array{Field("between-nodes", &LinkEffects::between_nodes),
                      Field("lost", &LinkEffects::lost),
                      Field("duplicated", &LinkEffects::duplicated),
                      Field("held", &LinkEffects::held),
                      Field("cut", &LinkEffects::cut),
                      Field("delayed", &LinkEffects::delayed)};
  }

  void add(const LinkEffects& more) {
    for (const auto& [name, count] : fields()) this->*count += more.*count;
  }
};

}  // namespace bruit::workbench
