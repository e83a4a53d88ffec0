// AssertionLog: the assertions that the processes of an application report, in the format of
// Antithesis's libraries. Each host has one file, with one JSON object in each line:
//
//     {"antithesis_assert": {"assert_type": "always", "message": "..", "condition": false,
//                            "hit": true, "must_hit": true, "location": {..}, "details": {..}}}
//
// A line whose `hit` is false only declares an assertion. Their setup_complete() writes the
// following line, and all others are ignored:
//
//     {"antithesis_setup": {"status": "complete", "details": ..}}
#pragma once

#include <boost/json/object.hpp>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/platform/descriptor.h"
#include "bruit/workbench/options/secrets.h"
#include "bruit/workbench/record/application_records.h"

namespace bruit::workbench {

class AssertionLog {
 public:
  static constexpr std::string_view file_name = "sdk.jsonl";
  // Further assertions count only if they are violated, until there are twice as many.
  static constexpr std::size_t assertions_max = 10'000;
  static constexpr std::size_t line_bytes_max = std::size_t{1} << 20U;

  // Creates the file of each host in a directory of its own below `folder`. `secrets` outlives
  // the log. Throws std::system_error.
  AssertionLog(const std::filesystem::path& folder, const std::vector<std::string>& hosts,
               const Secrets& secrets);

  const std::string& directory_of(std::uint32_t host) const { return files_[host].directory; }
  // Reads what the host has written, and empties its file, which therefore stays small. No process
  // of the host may be running.
  void drain(std::uint32_t host, core::Time now);
  // The host's processes have ended, so a line that one of them had begun is never completed.
  void end_line(std::uint32_t host, core::Time now);
  // A process of the host is killed with the file open, and has written nothing to it.
  void note_unused_writer(std::uint32_t host) { files_[host].may_be_buffered = true; }
  bool has_reported_setup(std::uint32_t host) const { return files_[host].has_reported_setup; }
  void forget_setup(std::uint32_t host) { files_[host].has_reported_setup = false; }

  // Sets the fields that concern assertions.
  void add_to(ApplicationRecord& record) const;

 private:
  struct File {
    std::string directory;  // canonical
    platform::Descriptor descriptor;
    std::string begun_line{};
    bool may_be_buffered = false;  // A kill may have lost lines that were not written yet.
    bool has_reported_setup = false;
  };

  void take_bytes(std::uint32_t host, std::string_view bytes, core::Time now);
  // Returns false if the line is meant as an assertion, and cannot be read.
  bool take_line(std::uint32_t host, std::string_view line, core::Time now);
  bool take_assertion(std::uint32_t host, const boost::json::object& fields, core::Time now);

  const Secrets& secrets_;
  std::vector<File> files_;
  std::map<std::pair<AssertionRecord::Kind, std::string>, AssertionRecord> assertions_;
  std::uint64_t uncounted_ = 0;
  std::uint64_t unreadable_ = 0;
};

}  // namespace bruit::workbench
