#include "bruit/workbench/record/record_file.h"

#include <boost/json/value.hpp>
#include <cstdint>
#include <exception>
#include <utility>
#include <variant>

#include "bruit/checkers/history/compressed_input.h"
#include "bruit/maelstrom/json.h"
#include "bruit/workbench/record/record_fields.h"

namespace bruit::workbench {
namespace {

constexpr std::int64_t record_version = 2;
// Half a million packets with the longest texts take less than that.
constexpr std::uint64_t record_size_max = std::uint64_t{1} << 30U;

FieldWriter write_stored_fields(const TestRecord& record) {
  FieldWriter writer;
  writer("version", record_version);
  each_field(record, writer);
  return writer;
}

}  // namespace

std::string to_json(const TestRecord& record) { return write_stored_fields(record).take(); }

std::string to_complete_json(const TestRecord& record) {
  FieldWriter writer = write_stored_fields(record);
  writer.keep_empty_fields();
  each_further_field(record, writer);
  return std::move(writer).take();
}

std::optional<TestRecord> parse_record(std::string_view text) {
  const auto parsed = maelstrom::read_json(text);
  try {
    const FieldReader reader(std::get<boost::json::value>(parsed));
    std::int64_t version = 0;
    reader("version", version);
    if (version < 1 || version > record_version) return std::nullopt;
    TestRecord record;
    each_field(record, reader);
    each_further_field(record, reader);
    return record;
  } catch (const std::exception&) {
    return std::nullopt;
  }
}

std::optional<TestRecord> read_record_file(const std::filesystem::path& run) {
  try {
    return parse_record(read_input((run / record_file_name).string(), record_size_max));
  } catch (const InputError&) {
    return std::nullopt;
  }
}

}  // namespace bruit::workbench
