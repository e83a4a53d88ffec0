#include "bruit/serve/run_results.h"

#include <algorithm>
#include <boost/json/object.hpp>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <variant>
#include <vector>

#include "bruit/checkers/history/edn.h"
#include "bruit/checkers/history/edn_json.h"
#include "bruit/maelstrom/json.h"

namespace bruit::serve {
namespace {

// A list of a million lost values is of no use on a page.
constexpr std::uintmax_t results_size_max = std::uintmax_t{16} << 20U;

struct ResultsText {
  std::string text;  // the end of the file, if the file is too large
  bool is_whole = false;
};

ResultsText read_results_file(const RunStore& store, const RunName& run, const char* name) {
  std::vector<std::string> parts = store.test_directory(run);
  parts.emplace_back(name);
  const auto path = store.file(run, parts);
  if (!path) return {};
  std::error_code error;
  const std::uintmax_t size = std::filesystem::file_size(*path, error);
  if (error) return {};
  constexpr std::uintmax_t tail_size = 65'536;
  const std::uintmax_t wanted = size <= results_size_max ? size : tail_size;
  std::string text(wanted, '\0');
  std::ifstream in(*path, std::ios::binary);
  in.seekg(static_cast<std::streamoff>(size - wanted));
  if (!in.read(text.data(), static_cast<std::streamsize>(wanted))) return {};
  return {.text = std::move(text), .is_whole = wanted == size};
}

std::optional<boost::json::value> parse_results_object(std::string_view text) {
  auto parsed = maelstrom::read_json(text);
  auto* value = std::get_if<boost::json::value>(&parsed);
  if (value == nullptr || !value->is_object()) return std::nullopt;
  return std::move(*value);
}

// In a pretty-printed map, only top-level keys are indented by a single space.
std::optional<boost::json::value> top_level_validity(std::string_view edn) {
  constexpr std::string_view key = "\n :valid? ";
  const std::size_t at = edn.rfind(key);
  if (at == std::string_view::npos) return std::nullopt;
  edn.remove_prefix(at + key.size());
  boost::json::object results;
  if (edn.starts_with(":unknown")) results["valid"] = "unknown";
  if (edn.starts_with("true") || edn.starts_with("false")) results["valid"] = edn.front() == 't';
  if (results.empty()) return std::nullopt;
  return boost::json::value(std::move(results));
}

}  // namespace

std::optional<boost::json::value> read_results(const RunStore& store, const RunName& run) {
  if (const ResultsText json = read_results_file(store, run, "results.json"); json.is_whole) {
    if (auto results = parse_results_object(json.text)) return results;
  }
  const ResultsText edn = read_results_file(store, run, "results.edn");
  if (!edn.is_whole) return top_level_validity(edn.text);
  try {
    return parse_results_object(workbench::to_json(workbench::parse_edn(edn.text)));
  } catch (const workbench::EdnError&) {
    return top_level_validity(edn.text);  // Maelstrom prints some Java objects that are not EDN
  }
}

std::optional<std::string> read_replay_command(const RunStore& store, const RunName& run,
                                               std::string_view file_name) {
  const std::string name(file_name);
  const ResultsText file = read_results_file(store, run, name.c_str());
  if (!file.is_whole || file.text.empty()) return std::nullopt;
  return file.text.substr(0, file.text.find_last_not_of('\n') + 1);
}

}  // namespace bruit::serve
