#include "bruit/workbench/nodes/processes/node_log.h"

#include <fmt/format.h>

#include <cerrno>
#include <system_error>

namespace bruit::workbench {

NodeLog::NodeLog(const std::filesystem::path& path, std::size_t bytes_max)
    : file_(std::fopen(path.c_str(), "we"), &std::fclose), bytes_max_(bytes_max) {
  if (file_ == nullptr) {
    throw std::system_error(errno, std::generic_category(),
                            fmt::format("cannot write the node log {}", path.string()));
  }
}

NodeLog::~NodeLog() {
  if (file_ == nullptr || lines_left_out_ == 0) return;
  const std::uint64_t lost = lines_left_out_ - last_.size();
  if (lost > 0) put(fmt::format("[bruit: {} lines were omitted here]", lost));
  for (const std::string& line : last_) put(line);
}

void NodeLog::put(std::string_view line) {
  // An empty view may hold a null pointer, which fwrite() must not be given.
  if (!line.empty()) std::fwrite(line.data(), 1, line.size(), file_.get());
  std::fputc('\n', file_.get());
}

void NodeLog::write_line(std::string_view line) {
  if (lines_left_out_ == 0 && written_ + line.size() < bytes_max_) {
    written_ += line.size() + 1;
    put(line);
    return;
  }
  ++lines_left_out_;
  if (last_.size() == last_lines) last_.pop_front();
  last_.emplace_back(line);
}

}  // namespace bruit::workbench
