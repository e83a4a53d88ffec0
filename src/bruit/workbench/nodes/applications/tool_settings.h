// The variables by which bruit changes what Python and Go cache. Each entry of an environment is
// NAME=value.
#pragma once

#include <string>
#include <vector>

namespace bruit::workbench {

// Python caches a module before it runs it. That write would be discarded with the private files,
// and would end the part of the start that a warm start saves.
void keep_python_from_caching(std::vector<std::string>& environment);

// `go test` would repeat the result of an earlier run, although a service has changed or failed.
// The user's own flags stay. With `inherits`, they may also come from bruit's environment, or from
// the file that `go env -w` writes.
void keep_go_from_caching_tests(std::vector<std::string>& environment, bool inherits);

}  // namespace bruit::workbench
