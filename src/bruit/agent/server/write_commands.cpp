#include "bruit/agent/server/write_commands.h"

#include <fmt/format.h>

#include <array>
#include <utility>

#include "bruit/agent/protocol/fields.h"
#include "bruit/agent/protocol/stream_id.h"
#include "bruit/agent/protocol/writer.h"
#include "bruit/agent/server/keys/key_access.h"
#include "bruit/agent/server/refused_commands.h"
#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"

namespace bruit::agent {
namespace {

// The options of XADD. Approximate trimming is a hint, which Redis too may leave without an effect.
struct AddOptions {
  bool trims = false, is_approximate = false, has_limit = false, needs_stream = false;
  Arguments entry{};  // what follows them
};

void check_count(std::string_view text, std::string_view option) {
  if (integer_argument(text) >= 0) return;
  throw CommandError(fmt::format("ERR The {} argument must be >= 0.", option));
}

// `rest` begins with MAXLEN or MINID. Returns what follows the threshold.
Arguments parse_trimming(Arguments rest, AddOptions& options) {
  if (std::exchange(options.trims, true)) {
    throw CommandError(
        "ERR syntax error, MAXLEN and MINID options at the same time are not compatible");
  }
  const std::size_t threshold = rest.size() >= 3 && (rest[1] == "~" || rest[1] == "=") ? 2 : 1;
  options.is_approximate = threshold == 2 && rest[1] == "~";
  if (is_word(rest[0], "maxlen")) {
    check_count(rest[threshold], "MAXLEN");
  } else if (!StreamId::parse(rest[threshold])) {
    throw CommandError(invalid_id_error);
  }
  return rest.subspan(threshold + 1);
}

AddOptions parse_xadd_options(Arguments rest) {
  AddOptions options;
  while (rest.size() >= 2) {
    if (is_word(rest[0], "nomkstream")) {
      options.needs_stream = true;
      rest = rest.subspan(1);
    } else if (is_word(rest[0], "maxlen") || is_word(rest[0], "minid")) {
      rest = parse_trimming(rest, options);
    } else if (is_word(rest[0], "limit")) {
      check_count(rest[1], "LIMIT");
      options.has_limit = true;
      rest = rest.subspan(2);
    } else {
      break;
    }
  }
  if (options.has_limit && !options.is_approximate) {
    throw CommandError(options.trims
                           ? "ERR syntax error, LIMIT cannot be used without the special ~ option"
                           : "ERR syntax error, LIMIT cannot be used without specifying a trimming "
                             "strategy");
  }
  options.entry = rest;
  return options;
}

void refuse_exact_options(const AddOptions& options) {
  if (options.needs_stream) throw UnsupportedWrite(not_atomic_error("xadd nomkstream"));
  if (!options.trims || options.is_approximate) return;
  throw UnsupportedWrite(
      "ERR exact trimming is refused: only the retention drops entries. Write MAXLEN ~ or MINID ~, "
      "and set --retain-for and --retain-bytes");
}

void claim_stream(Stage& stage, std::string_view name) {
  AddedStreams& added = stage.session.state().added_streams;
  if (added.contains(stage.database, name)) return;
  const KeyAccess keys(stage);
  if (stage.server.mesh().has_all_keys() && keys.get(name) && !keys.is_stream(name)) {
    throw CommandError(wrong_type_error);
  }
  if (is_topic(name)) added.add(stage.database, name);
}

// `entry` is the id followed by the fields.
void check_entry(Arguments entry) {
  const bool has_id = !entry.empty() && entry[0] != "*";
  if (has_id && !StreamId::parse(entry[0]) && !entry[0].ends_with("-*")) {
    throw CommandError(invalid_id_error);
  }
  if (entry.size() < 3 || entry.size() % 2 == 0) throw CommandError(arity_error("xadd"));
  if (has_id) throw UnsupportedWrite("ERR the agent assigns the ids of entries. Pass * as the id");
  for (std::size_t index = 1; index < entry.size(); index += 2) {
    if (entry[index] == gap_field) {
      throw UnsupportedWrite("ERR the field name 'gap' is reserved for gaps");
    }
  }
}

StagedReply stage_message(Stage& stage, mesh::Space space, Arguments arguments) {
  const std::array fields{plain_field, arguments[2]};
  stage.batch.publish(arguments[1], encode_fields(fields, stage.buffer), space);
  KnownReply reply;
  Writer(reply.bytes).integer(stage.server.channels().count_receivers(space, arguments[1]));
  return reply;
}

}  // namespace

StagedReply stage_publish(Stage& stage, Arguments arguments) {
  return stage_message(stage, channel_space, arguments);
}

StagedReply stage_spublish(Stage& stage, Arguments arguments) {
  return stage_message(stage, shard_space, arguments);
}

StagedReply stage_xadd(Stage& stage, Arguments arguments) {
  const AddOptions options = parse_xadd_options(arguments.subspan(2));
  check_entry(options.entry);
  refuse_exact_options(options);
  claim_stream(stage, arguments[1]);
  const Fields fields = options.entry.subspan(1);
  std::string_view value = encode_entry(fields, stage.buffer);
  // The field "value" may be as large as a message.
  if (value.size() > stage.server.config().mesh.value_size_max) {
    value = encode_fields(fields, stage.buffer);
  }
  return IdReply{stage.batch.publish(arguments[1], value, stage.database)};
}

}  // namespace bruit::agent
