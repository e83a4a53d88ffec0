// MergedSearch: the sum of the parts that the shards of one search have written.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/search/findings/hunt_part.h"
#include "bruit/search/findings/saved_finding.h"
#include "bruit/search/summary/search_summary.h"

namespace bruit::workbench {

struct MergedFinding {
  const HuntPart* part = nullptr;
  SavedFinding finding;
  std::string text;       // of its file
  std::string file_name;  // It has a hash of the text, so that no merge overwrites another finding.
  std::string late_check{};
};

// A shard that has neither a finding nor a conclusive search.
struct OpenShard {
  std::uint64_t index = 0;
  std::string_view state;
  std::string why{};
};

struct MergedSearch {
  std::uint64_t shard_count = 0;
  std::vector<const HuntPart*> parts{};  // by shard
  SearchSummary summary{};
  std::uint64_t fewest_runs = 0;             // of a shard that has ended
  std::vector<std::string> untried_kinds{};  // by every such shard
  std::vector<MergedFinding> findings{};     // the smallest first
  std::vector<OpenShard> open_shards{};

  bool has_failure() const;
  // The findings of each failure, in the order of their smallest ones.
  std::vector<std::vector<const MergedFinding*>> groups() const;
};

// `parts` belong to one search, are not empty, and outlive the result.
MergedSearch merge_parts(std::span<const HuntPart> parts);

}  // namespace bruit::workbench
