#include "bruit/agent/server/write_commands.h"

#include <array>

#include "bruit/agent/protocol/fields.h"
#include "bruit/agent/protocol/stream_id.h"
#include "bruit/agent/protocol/writer.h"
#include "bruit/agent/server/server.h"

namespace bruit::agent {
namespace {

// Skips the options of XADD. The agent accepts and ignores them: every topic exists, and retention
// applies to the whole log.
Arguments skip_xadd_options(Arguments rest) {
  while (rest.size() >= 2) {
    if (is_word(rest[0], "nomkstream")) {
      rest = rest.subspan(1);
    } else if (is_word(rest[0], "maxlen") || is_word(rest[0], "minid") ||
               is_word(rest[0], "limit")) {
      const bool has_operator = rest.size() >= 3 && (rest[1] == "~" || rest[1] == "=");
      rest = rest.subspan(has_operator ? 3 : 2);
    } else {
      break;
    }
  }
  return rest;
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
  const Arguments entry = skip_xadd_options(arguments.subspan(2));
  check_entry(entry);
  const std::string_view value = encode_fields(entry.subspan(1), stage.buffer);
  return IdReply{stage.batch.publish(arguments[1], value, stage.database)};
}

}  // namespace bruit::agent
