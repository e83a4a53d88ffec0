#include "bruit/workbench/nodes/processes/node_files.h"

#include <system_error>
#include <utility>

#include "bruit/basics/say.h"
#include "bruit/checkers/history/store.h"

namespace bruit::workbench {

NodeFiles::NodeFiles(Program program, const TestOptions& options,
                     const std::filesystem::path& log_folder, HostContext& context)
    : program_(std::move(program)),
      options_(options),
      context_(context),
      log_folder_(log_folder),
      node_folders_(std::filesystem::absolute(log_folder).parent_path() / node_folders_name) {}

Program NodeFiles::prepare(std::uint32_t node) {
  if (program_.wants_folder()) make_folder(node);
  return prepare(node, node_folders_ / options_.load.nodes[node]);
}

Program NodeFiles::prepare(std::uint32_t node, const std::string& path) {
  logs_.try_emplace(node, log_folder_ / (options_.load.nodes[node] + ".log"));
  return program_.with_folder(path);
}

std::string NodeFiles::make_folder(std::uint32_t node) const {
  const std::filesystem::path folder = node_folders_ / options_.load.nodes[node];
  std::filesystem::create_directories(folder);
  return std::filesystem::canonical(folder);
}

void NodeFiles::log(std::uint32_t node, std::string_view line, Time now) {
  context_.logged(node, {}, line, now);
  logs_.at(node).write_line(line);
  if (options_.environment.log_stderr) say("{}: {}\n", options_.load.nodes[node], line);
}

void NodeFiles::remove_folder(std::uint32_t node) const {
  remove_tree(node_folders_ / options_.load.nodes[node]);
}

bool NodeFiles::has_own_file(std::uint32_t node) const {
  std::error_code error;
  std::filesystem::recursive_directory_iterator entry(node_folders_ / options_.load.nodes[node],
                                                      error);
  for (; !error && entry != end(entry); entry.increment(error)) {
    if (!entry->is_directory(error)) return true;
  }
  return false;
}

bool NodeFiles::is_in_node_folder(const std::filesystem::path& file) const {
  std::error_code ignored;
  return std::filesystem::weakly_canonical(file, ignored)
      .string()
      .starts_with(std::filesystem::weakly_canonical(node_folders_, ignored).string());
}

}  // namespace bruit::workbench
