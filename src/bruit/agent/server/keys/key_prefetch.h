// A look ahead in a pipeline, so that the lookups of its keys wait for the memory together.
#pragma once

#include <cstddef>
#include <string_view>

#include "bruit/agent/protocol/request_parser.h"
#include "bruit/mesh/mesh.h"

namespace bruit::agent {

inline constexpr std::size_t prefetched_requests = 16;

// Looks at the key commands with which `input` starts. `parser` is between two requests, and is so
// again afterwards. With `only_reads`, it stops at a command that reads no key.
void prefetch_keys(const mesh::Mesh& mesh, mesh::Space database, RequestParser& parser,
                   std::string_view input, bool only_reads);

}  // namespace bruit::agent
