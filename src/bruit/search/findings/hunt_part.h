// HuntPart: what one shard of a search has done, as the file hunt-K-of-N.json has it. The format is
// described in this module's README.md.
#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/basics/file_hashes.h"
#include "bruit/basics/shard.h"

namespace bruit::workbench {

// Version 1 has no `files`, and version 2 no `other_findings`.
inline constexpr std::uint64_t hunt_part_format = 3;

// A shard is an ordinary search with this seed. Shard 0 keeps `seed`. The others get a hash, since
// a sum would repeat the shards of the neighbouring seeds.
std::uint64_t seed_of_shard(std::uint64_t seed, std::uint64_t index);

struct HuntPart {
  Shard shard;
  // All parts of one search agree in these four, and in the number of shards.
  std::string version{};              // of bruit
  std::uint64_t seed = 0;             // as it was given
  std::vector<std::string> search{};  // as search_words_of() gives them
  std::string program{};              // its hash
  // What the pilot of an application has read. Parts agree in the files that they both have.
  FileHashes files{};

  // For the commands that a merge prints. It runs none of them.
  std::vector<std::string> flags{};    // of `bruit hunt`, without --shard and `subject`
  std::vector<std::string> subject{};  // --bin, --server and the arguments, or the strategy

  // The exit status of the shard: 0, 1 or 2. Nothing while it runs, and so after it was killed.
  std::optional<int> status{};
  std::string doubt{};                        // why the status is 2
  boost::json::object result{};               // what --json writes
  std::string finding{};                      // the text of finding.txt; never empty with status 1
  std::vector<std::string> other_findings{};  // those of --keep-going; none without `finding`

  bool has_failure() const { return status == 1; }
  bool is_inconclusive() const { return status == 2; }
};

std::string file_name_of(const HuntPart& part);
std::string to_text(const HuntPart& part);
// Throws std::invalid_argument, also if the part's finding is damaged.
HuntPart parse_hunt_part(std::string_view bytes);

// Throws std::invalid_argument if a shard is given twice, or if the parts belong to different
// searches. `names` are those of their files.
void check_parts_match(std::span<const HuntPart> parts, std::span<const std::string> names);

}  // namespace bruit::workbench
