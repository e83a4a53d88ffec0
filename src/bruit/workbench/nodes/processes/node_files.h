// NodeFiles: the files that the nodes of one test have: a log of stderr each, and a directory for
// those that ask for one (child_process.h). Both outlive a node's restarts.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string_view>

#include "bruit/workbench/nodes/host.h"
#include "bruit/workbench/nodes/processes/child_process.h"
#include "bruit/workbench/nodes/processes/node_log.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench {

inline constexpr std::string_view node_folders_name = "node-folders";

class NodeFiles {
 public:
  // Logs are `log_folder`/<node>.log, and directories are `log_folder`/../node-folders/<node>.
  // `options` and `context` outlive the object.
  NodeFiles(Program program, const TestOptions& options, const std::filesystem::path& log_folder,
            HostContext& context);

  // Creates the node's files unless they exist, and returns the program that it runs. Throws
  // std::system_error.
  Program prepare(std::uint32_t node);
  // The same for a node that sees its directory at `path`, which make_folder() has created.
  Program prepare(std::uint32_t node, const std::string& path);
  // Creates the node's directory unless it exists, and returns its canonical path.
  std::string make_folder(std::uint32_t node) const;
  const Program& program() const { return program_; }
  const std::filesystem::path& node_folders() const { return node_folders_; }
  // Also reports the line to the context, and prints it if the options ask for that.
  void log(std::uint32_t node, std::string_view line, Time now);
  void flush_log(std::uint32_t node) { logs_.at(node).flush(); }
  void remove_folder(std::uint32_t node) const;
  // Whether the node's directory has anything but empty directories.
  bool has_own_file(std::uint32_t node) const;
  bool is_in_node_folder(const std::filesystem::path& file) const;

 private:
  Program program_;
  const TestOptions& options_;
  HostContext& context_;
  std::filesystem::path log_folder_;
  std::filesystem::path node_folders_;  // absolute, since nodes run elsewhere
  std::map<std::uint32_t, NodeLog> logs_;
};

}  // namespace bruit::workbench
