#include "bruit/core/wire/roster_update.h"

#include "bruit/core/retention.h"

namespace bruit::core::roster {

std::optional<std::string> validate(const Record& record) {
  if (record.state > State::dismissed) return "a record has an unknown state";
  constexpr int version_bits = 62;  // leaves room for increments
  if (record.version >> version_bits != 0) return "the version of a record is too high";
  if (record.age < Duration::zero() || record.age > Retention::longest) {
    return "the age of a record is out of range";
  }
  if (record.name.size() > text_size_max || record.address.size() > text_size_max) {
    return "the name or address of a record is too long";
  }
  return std::nullopt;
}

std::optional<std::string> validate(const Update& update, NodeId /*sender*/,
                                    const Members& members) {
  if (!members.is_open()) return "a fixed list of members has no roster";
  if (update.is_request && update.is_reply) return "it is both a request and a reply";
  if (update.question != 0 && update.answer != 0) return "it is both a question and an answer";
  for (const Record& record : update.records) {
    if (auto wrong = validate(record)) return wrong;
  }
  return std::nullopt;
}

}  // namespace bruit::core::roster
