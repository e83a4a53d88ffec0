#include "bruit/agent/server/keys/key_prefetch.h"

#include <array>
#include <span>

#include "bruit/agent/server/commands.h"

namespace bruit::agent {
namespace {

bool is_prefetched(const Command& command, bool only_reads) {
  return command.needs_all_keys || (!only_reads && command.writes == Command::Writes::keys);
}

}  // namespace

void prefetch_keys(const mesh::Mesh& mesh, mesh::Space database, RequestParser& parser,
                   std::string_view input, bool only_reads) {
  // Beside larger requests, a lookup takes little time.
  constexpr std::size_t window_bytes = 4 * kibibyte;
  input = input.substr(0, window_bytes);
  std::array<std::string_view, prefetched_requests> keys;
  std::size_t count = 0;
  while (count < keys.size() && input.starts_with('*') &&
         parser.parse(input, {}) == RequestParser::Status::complete) {
    const Arguments arguments = parser.arguments();
    const Command* const command = arguments.size() < 2 ? nullptr : find_command(arguments);
    if (command == nullptr || command->keys.first != 1 || !is_prefetched(*command, only_reads))
      break;
    keys[count++] = arguments[1];
    input.remove_prefix(parser.size());
    parser.reset();
  }
  parser.reset();
  if (count > 1) mesh.prefetch(std::span(keys).first(count), database);
}

}  // namespace bruit::agent
