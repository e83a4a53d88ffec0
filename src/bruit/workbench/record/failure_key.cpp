#include "bruit/workbench/record/failure_key.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "bruit/core/fnv.h"
#include "bruit/workbench/record/message_shape.h"

namespace bruit::workbench {
namespace {

// Shrinking keeps the family of a violation. The kind of a cycle depends on which other
// transactions were there, and a stale read is empty if the earlier writes are gone.
std::string family_of(const std::string& kind) {
  constexpr std::array cycles{"G0", "G1c", "G2", "G-"};
  if (std::ranges::any_of(cycles, [&](const char* name) { return kind.starts_with(name); })) {
    return "cycle";
  }
  return kind == finding_kinds::empty_read ? std::string(finding_kinds::not_linearizable) : kind;
}

}  // namespace

FailureKey key_of(const Verdict::Finding& finding) {
  // curl and make report the failures of all services with the same words.
  const std::string& message = finding.message;
  const bool is_silent =
      message.empty() || (finding.origin.source.empty() &&
                          (message.starts_with("curl: (") || message.contains(": *** [")));
  return {family_of(finding.kind), finding.command, shape_of_message(finding.message),
          is_silent ? finding.struck_service : std::string(), finding.origin};
}

bool has_key_like(const FailureKeys& keys, const FailureKey& key) {
  return std::ranges::any_of(keys, [&](const FailureKey& each) { return each.is_like(key); });
}

std::string identity_of(const FailureKey& key) {
  std::string text = fmt::format("{}\n{}\n{}\n{}", key.kind, key.command, key.shape, key.service);
  if (!key.origin.test.empty() || !key.origin.source.empty()) {
    text += fmt::format("\n{}\n{}", key.origin.test, key.origin.source);
  }
  if (!key.origin.context.empty()) text += "\n" + key.origin.context;
  return fmt::format("{:016x}", core::fnv1a(std::string_view(text)));
}

}  // namespace bruit::workbench
