// HuntShard: --shard and --parts of `bruit hunt`, and the part that they make it write.
#pragma once

#include <CLI/App.hpp>
#include <boost/json/object.hpp>
#include <string>

#include "bruit/cli/hunt/hunt_setup.h"
#include "bruit/search/findings/hunt_part.h"

namespace bruit::cli {

class HuntShard {
 public:
  // Adds the flags to `command`, which has --seed and outlives the object.
  explicit HuntShard(CLI::App& command);
  HuntShard(const HuntShard&) = delete;
  HuntShard& operator=(const HuntShard&) = delete;

  // The other calls do nothing unless this is true.
  bool is_wanted() const { return !shard_.empty() || !folder_.empty(); }
  // Gives `plan` the seed of this shard. Throws std::invalid_argument.
  void choose(HuntSetup& setup, workbench::HuntPlan& plan);
  // Writes a part without a status, so that a merge knows a shard that was killed, and never takes
  // the part of an earlier run for it.
  void begin(const HuntSetup& setup);
  // The first of `findings` is that of finding.txt.
  void finish(int status, std::string doubt, boost::json::object result,
              std::vector<std::string> findings, workbench::FileHashes files);

 private:
  std::string write() const;

  const CLI::App& command_;
  std::string shard_;
  std::string folder_;
  std::string source_;  // of the shard's number
  workbench::HuntPart part_;
};

}  // namespace bruit::cli
