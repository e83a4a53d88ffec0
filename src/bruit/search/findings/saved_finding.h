// SavedFinding: a failure that a search has found, as the file finding.txt has it. The format is
// described in this module's README.md. It is a schedule whose comments hold the rest, so
// --schedule reads it too. It holds no command, absolute path or environment variable.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/search/classify.h"
#include "bruit/search/hunt_case.h"
#include "bruit/search/hunt_plan.h"

namespace bruit::workbench {

inline constexpr std::uint64_t finding_format = 5;

struct SavedFinding {
  enum class Subject : std::uint8_t { program, server, strategy, application };

  std::string version{};               // of the bruit that wrote it
  std::set<std::string> violations{};  // as violations_of() names them; at least one
  std::set<std::string> identities{};  // of its failures (failure_key.h); none before version 3
  // The version that has defined them. Version 3 has no origins, and version 4 no contexts.
  std::uint64_t identity_format = finding_format;
  std::string verdict{};  // its first sentence
  Subject subject = Subject::program;
  std::string program{};  // its hash
  // Those that the pilot of an application has read; none in version 1. The text has them as
  // folded_files.h describes.
  FileHashes files{};
  bool has_private_files = false;  // Its services had them; never in version 1.

  HuntCase test{};      // the shrunk one
  std::string trace{};  // the hash of its run; empty if that was not repeatable

  std::vector<std::string> search{};  // as search_words_of() gives them
  std::uint64_t search_seed = 0;
  std::uint64_t found_after = 1;
  Duration time_scale = time_scale_min;

  HuntCase original{};               // its `aims` are those of the finding
  std::uint32_t original_fails = 0;  // of `other_seed_count`

  std::size_t search_line = 0;  // in the file that it was read from, for an error in a value

  // Whether `identities` has what --ignore needs.
  bool knows_identities() const { return !identities.empty() && identity_format == finding_format; }
  // Whether each of `identities` is also one of this version, although a failure may have others
  // now.
  bool has_valid_identities() const { return !identities.empty() && identity_format >= 4; }
  // Without knows_identities(), it is true if nothing in the finding contradicts the key.
  bool has_failure(FailureKey key) const;

  // Makes `failed` the test of the finding. The verdict loses its paths and special characters.
  void set_failure(const HuntCase& failed, const TestOutcome& outcome);
  // For an application whose hosts may have changed: its faults strike those with the same names.
  // Throws ScenarioError if one of these is missing.
  void adopt_hosts(const std::vector<std::string>& hosts);
};

// The families of the violations of a test, as words of letters, digits and dashes.
std::set<std::string> violations_of(const TestOutcome& outcome);

std::set<std::string> identities_of(const TestOutcome& outcome);

std::string to_text(const SavedFinding& finding);

// Reads a file in the forms of plain_text.h, in linear time. Throws std::invalid_argument, whose
// text begins with "line N: " or "the file ".
SavedFinding parse_finding(std::string_view bytes);

}  // namespace bruit::workbench
