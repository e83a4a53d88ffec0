// --sockets, --server and the other flags of virtual time that `bruit test` and `bruit hunt` share.
#pragma once

#include <CLI/App.hpp>
#include <cstddef>
#include <initializer_list>
#include <optional>
#include <string>
#include <vector>

#include "bruit/workbench/options/test_options.h"

namespace bruit::cli {

// Adds --date. The option's result is the date as format_date() writes it. So "now" is resolved
// once, and every copy of the flags has the same date. `date` outlives the parse.
CLI::Option* add_date_option(CLI::App& app, std::optional<workbench::Date>& date,
                             const std::string& help);

// `app` has --server, and the last arguments outlive the parse.
CLI::Option* add_shared_files_flag(CLI::App& app, bool& shares_files);
CLI::Option* add_payloads_flag(CLI::App& app, bool& keeps_payloads);

class SocketFlags {
 public:
  // `real_time_flags` are flags of `app` that exclude these. This object outlives the parse.
  void add_to(CLI::App& app, std::initializer_list<const char*> real_time_flags);

  bool has_server() const { return !server_.empty(); }
  const std::string& server() const { return server_; }
  bool has_private_files() const { return has_server() && !shares_files_; }
  bool has_sockets() const { return sockets_ || has_server() || !subnet_.empty(); }
  const std::optional<workbench::Date>& date() const { return date_; }
  void set_date(workbench::Date date) { date_ = date; }
  // One of those that were given. Each implies virtual time.
  std::optional<std::string> flag_given() const;
  // What was given, for `bruit test`.
  std::vector<std::string> words() const;

  // Both throw CLI::ValidationError.
  void apply_to(workbench::TestOptions& options) const;
  // For a command without --bin.
  void expect_none() const;
  // Throws CLI::ValidationError if the virtual network has too few addresses.
  void expect_room_for(std::size_t nodes) const;

 private:
  bool sockets_ = false;
  std::string server_;
  std::string subnet_;
  bool shares_files_ = false;
  bool keeps_payloads_ = false;
  bool check_repeat_ = false;
  std::optional<workbench::Date> date_;
};

// Throws CLI::ValidationError if a schedule has faults that a server would not notice.
void check_faults_of_servers(const workbench::TestOptions& options);

// For a test with power cuts: prints that the program has no directory that could lose writes.
void note_missing_directory();

}  // namespace bruit::cli
