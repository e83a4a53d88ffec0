// NodeLog: the file for what a node writes to stderr, up to a limit. Of a node that goes on for
// ever the beginning is kept, and the last lines, with a line between them that says so.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <deque>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

namespace bruit::workbench {

class NodeLog {
 public:
  // Guess: more than anybody reads, less than a disk minds from 25 nodes.
  static constexpr std::size_t limit = 32 * 1024 * 1024;
  // At most so many last lines follow what was left out.
  static constexpr std::size_t last_lines = 32;

  // Throws std::system_error if the file cannot be made.
  explicit NodeLog(const std::filesystem::path& path, std::size_t bytes_max = limit);
  // Writes the last lines, if some were left out.
  ~NodeLog();
  NodeLog(NodeLog&&) = default;
  NodeLog& operator=(NodeLog&&) = delete;

  void write_line(std::string_view line);
  // Makes the lines so far visible to readers of the file, such as `tail -f`.
  void flush() { std::fflush(file_.get()); }

 private:
  void put(std::string_view line);

  std::unique_ptr<std::FILE, int (*)(std::FILE*)> file_;
  std::size_t bytes_max_;
  std::size_t written_ = 0;
  std::uint64_t lines_left_out_ = 0;
  std::deque<std::string> last_;
};

}  // namespace bruit::workbench
