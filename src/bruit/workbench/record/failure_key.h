// FailureKey: the identity of a violation, which --keep-going, --ignore and `hunt merge` share.
#pragma once

#include <compare>
#include <set>
#include <string>
#include <string_view>

#include "bruit/workbench/record/verdict.h"

namespace bruit::workbench {

// Only the failure of an application has more than a kind.
struct FailureKey {
  std::string kind;       // or its family
  std::string command{};  // of a step, if the shell has told which one failed
  std::string shape{};    // of its message
  // That the first fault has struck. One bug is often reached by several faults, so this is set
  // only if the check has said nothing in its own words.
  std::string service{};
  FailureOrigin origin{};

  // Whether a test with other faults, or with none, has failed in the same way.
  bool is_like(const FailureKey& other) const {
    return kind == other.kind && command == other.command && shape == other.shape &&
           origin.test == other.origin.test && origin.source == other.origin.source;
  }
  friend auto operator<=>(const FailureKey&, const FailureKey&) = default;
};
using FailureKeys = std::set<FailureKey>;

FailureKey key_of(const Verdict::Finding& finding);
bool has_key_like(const FailureKeys& keys, const FailureKey& key);

// The 16 hexadecimal digits by which findings store the key. A change of this hash, of
// shape_of_message() or of what CommandOutput chooses needs a new version of findings.
std::string identity_of(const FailureKey& key);

}  // namespace bruit::workbench
