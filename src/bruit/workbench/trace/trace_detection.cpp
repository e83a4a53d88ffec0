#include "bruit/workbench/trace/trace_detection.h"

#include <boost/json/value.hpp>
#include <cstddef>
#include <istream>
#include <string>
#include <system_error>
#include <variant>

#include "bruit/checkers/history/compressed_input.h"
#include "bruit/maelstrom/json.h"

namespace bruit::workbench {

bool may_be_trace(const std::filesystem::path& file) {
  if (std::error_code ignored; !std::filesystem::is_regular_file(file, ignored)) return false;
  constexpr std::size_t line_max = std::size_t{1} << 20U;
  std::string line;
  try {
    const auto in = open_input(file.string());
    *in >> std::ws;
    for (char c = 0; line.size() < line_max && in->get(c) && c != '\n';) line += c;
  } catch (const InputCutShort&) {
    // The trace of a run that was killed ends early, and its beginning still identifies it.
    if (line.empty()) return true;
  } catch (const InputError&) {
    return false;
  }
  if (line.empty()) return true;
  const auto parsed = maelstrom::read_json(line);
  const auto* const value = std::get_if<boost::json::value>(&parsed);
  if (value == nullptr) return line.starts_with(R"({"at":)");
  const boost::json::object* const entry = value->if_object();
  return entry != nullptr && entry->contains("event") &&
         (entry->contains("at") || !entry->contains("process"));
}

}  // namespace bruit::workbench
