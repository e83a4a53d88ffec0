// --ignore of `hunt` and `replay`, which takes findings and kinds of violation.
#pragma once

#include <CLI/App.hpp>
#include <set>
#include <string>
#include <vector>

namespace bruit::cli {

struct Ignored {
  std::vector<std::string> words;        // of SearchPolicy::ignored
  std::set<std::string> older_findings;  // the files that lack this release's identities
};

// `ignored` outlives `command`. Its words have the identities instead of the files, so a finding or
// a part that records them needs no file.
void add_ignore_option(CLI::App& command, Ignored& ignored);

}  // namespace bruit::cli
