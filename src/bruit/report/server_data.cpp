#include "bruit/report/server_data.h"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <vector>

#include "bruit/basics/excerpt.h"

namespace bruit::workbench::report {
namespace {

constexpr std::uintmax_t server_log_bytes_max = 4'000'000;  // of all nodes together

// The last whole lines that fit into `size_max` bytes.
std::string end_of_log(const std::filesystem::path& path, std::uintmax_t size_max) {
  std::error_code ignored;
  const std::uintmax_t size = std::filesystem::file_size(path, ignored);
  std::ifstream file(path, std::ios::binary);
  std::string text;
  std::string line;
  if (size > size_max && file.seekg(static_cast<std::streamoff>(size - size_max))) {
    std::getline(file, line);
    text = "[bruit: the earlier lines are in node-logs/" + path.filename().string() + "]\n";
  }
  while (std::getline(file, line)) text += excerpt(line) + '\n';
  return text;
}

}  // namespace

void write_server_data(JsonObject& page, const RunRecord& record) {
  if (record.results.at("sockets") == nullptr) return;
  const std::filesystem::path folder(record.folder);
  std::ifstream connections(folder / "connections.json", std::ios::binary);
  // It goes into the page as a string, so that a damaged file cannot break the other data.
  page.text("connections", std::string(std::istreambuf_iterator<char>(connections), {}));
  if (record.results.at("server") == nullptr && record.results.at("application") == nullptr) return;
  const std::span nodes(record.nodes.data(), record.node_count());
  page.objects("server_logs", nodes, [&](JsonObject& entry, const std::string& node) {
    const std::filesystem::path name = std::filesystem::path(node + ".server.log").filename();
    entry.text("node", node);
    entry.text("text",
               end_of_log(folder / "node-logs" / name, server_log_bytes_max / nodes.size()));
  });
}

}  // namespace bruit::workbench::report
