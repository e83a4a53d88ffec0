// The capabilities that root needs to act for other users, and that a container may withhold.
//
// Without SYS_ADMIN, root gets its mount namespaces as an ordinary user does, within a user
// namespace that has only its own ids. A host can then neither change its user, nor give a file
// away, nor read a file that only another user may read.
#pragma once

#include <string>
#include <vector>

namespace bruit::sandbox {

// Their names are those of Docker's --cap-add. An ordinary user has no use for them, and lacks
// none.
std::vector<std::string> capabilities_that_root_lacks();

}  // namespace bruit::sandbox
