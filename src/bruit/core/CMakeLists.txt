# The protocol. Nothing but the C++ standard library may be linked here.
bruit_library(bruit_core INSTALLED
  core.h  # includes all others
  core/anti_entropy/exchange.h
  core/check.h
  core/checkpoint.h
  core/entry.h
  core/feed/cursor.h
  core/feed/feed.h
  core/journal_queue.h
  core/wire/key_messages.h
  core/keys/row.h
  core/keys/stored.h
  core/make_strategy.h
  core/member.h
  core/member_ids.h
  core/message.h
  core/mix.h
  core/retention.h
  core/wire/roster_update.h
  core/shared.h
  core/strategies/rounds/messages.h
  core/strategy.h
  core/strategy_options.h
  core/time.h
  core/value.h
  core/wire/binary_codec.h
  core/wire/pieces.h)

# Tests replace the first two units (tests/planted).
bruit_unite(bruit_core rounds anti_entropy strategies/rounds)
bruit_unite(bruit_core member member)
bruit_unite(bruit_core keys keys)
