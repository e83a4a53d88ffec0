// The agent's request parser, and what it does with arguments: patterns and stored fields.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/agent/protocol/fields.h"
#include "bruit/agent/protocol/glob.h"
#include "bruit/agent/protocol/request_parser.h"
#include "bruit/agent/protocol/writer.h"
#include "fuzz/require.h"

namespace {

using namespace bruit::agent;
using Status = RequestParser::Status;

std::vector<std::string_view> copy_of(Arguments arguments) {
  return {arguments.begin(), arguments.end()};
}

void check_arguments(Arguments arguments) {
  std::string bytes;
  Writer(bytes).array(arguments.size());
  for (const std::string_view argument : arguments) Writer(bytes).bulk(argument);
  RequestParser again;
  require(again.parse(bytes, {}) == Status::complete && again.size() == bytes.size());
  require(copy_of(again.arguments()) == copy_of(arguments));
  if (arguments.size() < 2) return;

  glob_matches(arguments[0].substr(0, topic_bytes_max), arguments[1].substr(0, topic_bytes_max));
  std::vector<std::string_view> fields;
  decode_fields(arguments[1], fields);
  std::vector<std::string_view> decoded;
  decode_fields(encode_fields(fields, bytes), decoded);
  require(decoded == fields && fields_as_json(fields).ends_with('}'));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  const RequestLimits limits{.bytes_max = 1024, .arguments_max = 16};
  RequestParser whole;
  const Status expected = whole.parse(input, limits);
  RequestParser bytewise;
  Status status = Status::incomplete;
  for (std::size_t end = 1; end <= size && status == Status::incomplete; ++end) {
    status = bytewise.parse(input.substr(0, end), limits);
  }
  require(status == expected);
  if (status != Status::complete) return 0;
  require(whole.size() == bytewise.size() && whole.size() <= limits.bytes_max);
  require(copy_of(whole.arguments()) == copy_of(bytewise.arguments()));
  check_arguments(whole.arguments());
  return 0;
}
