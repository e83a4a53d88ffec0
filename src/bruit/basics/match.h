// Match: what to do with each kind that a variant may hold, for std::visit.
#pragma once

#include <concepts>

namespace bruit::workbench {

template <typename... Cases>
struct Match : Cases... {
  using Cases::operator()...;
};
template <typename... Cases>
Match(Cases...) -> Match<Cases...>;

// One case for several kinds: [](const OneOf<A, B> auto&) {}.
template <typename Kind, typename... Kinds>
concept OneOf = (std::same_as<Kind, Kinds> || ...);

}  // namespace bruit::workbench
