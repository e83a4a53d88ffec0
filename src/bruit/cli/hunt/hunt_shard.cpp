#include "bruit/cli/hunt/hunt_shard.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "bruit/basics/say.h"
#include "bruit/checkers/history/store.h"
#include "bruit/cli/flags/shard_flag.h"
#include "bruit/cli/output/build_name.h"
#include "bruit/cli/output/command_line.h"
#include "bruit/cli/output/output_file.h"

namespace bruit::cli {

HuntShard::HuntShard(CLI::App& command) : command_(command) {
  command
      .add_option(
          "--shard", shard_,
          "Run shard K of N, counted from 0, whose result `bruit hunt merge` reads. It has a "
          "seed of its own, and its part of an application's round. Under GNU parallel, give "
          "\"/N\"")
      ->type_name("K/N")
      ->needs("--seed");
  command
      .add_option("--parts", folder_,
                  "Write the shard's result to this directory instead of the current one. Under "
                  "Slurm and mpirun, this flag suffices, because the shard is detected")
      ->type_name("DIR")
      ->needs("--seed");
}

void HuntShard::choose(HuntSetup& setup, workbench::HuntPlan& plan) {
  if (!is_wanted()) return;
  const ChosenShard chosen =
      choose_shard(shard_, [](const char* name) { return std::getenv(name); });
  source_ = chosen.source.empty() ? "no launcher was detected" : chosen.source;
  part_.shard = plan.shard = chosen.shard;
  part_.seed = plan.seed;
  plan.seed = workbench::seed_of_shard(plan.seed, chosen.shard.index);
  // GNU parallel starts a shard for each core, and two tests keep a core busy.
  if (std::getenv("PARALLEL_SEQ") != nullptr) setup.limit_default_jobs(2);
}

void HuntShard::begin(const HuntSetup& setup) {
  if (!is_wanted()) return;
  constexpr std::array<std::string_view, 8> omitted{
      "--shard", "--json", "--junit", "--server", "--app", "--shared-files", "--bin", "--ignore"};
  part_.flags = part_.search = setup.search_words();
  for (const CLI::Option* option : command_.get_options()) {
    const std::string name = option->get_name();
    if (option->get_positional() || std::ranges::contains(omitted, name)) continue;
    if (!std::ranges::contains(part_.search, name)) part_.flags.append_range(words_of(*option));
  }
  part_.subject = setup.subject_words();
  part_.version = build_name();
  part_.program = setup.program_hash();
  if (!folder_.empty()) make_output_folder("--parts", folder_);
  write();
  workbench::say("shard {} of {} ({})\n", part_.shard.index, part_.shard.count, source_);
}

void HuntShard::finish(int status, std::string doubt, boost::json::object result,
                       std::vector<std::string> findings, workbench::FileHashes files) {
  if (!is_wanted()) return;
  part_.status = status;
  part_.doubt = std::move(doubt);
  part_.result = std::move(result);
  if (!findings.empty()) {
    part_.finding = std::move(findings.front());
    part_.other_findings.assign(findings.begin() + 1, findings.end());
  }
  part_.files = std::move(files);
  workbench::say("Part: {}\n", write());
}

std::string HuntShard::write() const {
  const std::filesystem::path file = std::filesystem::path(folder_) / file_name_of(part_);
  workbench::write_whole_file(file, to_text(part_));
  return file.string();
}

}  // namespace bruit::cli
