#include "bruit/journal/row_encodings.h"

namespace bruit::journal::schema {
namespace {

void write_optional(Encoder& out, const std::optional<std::int64_t>& number) {
  out.number(number ? 1 : 0);
  if (number) out.signed_number(*number);
}

std::optional<std::int64_t> read_optional(Decoder& in) {
  if (in.number() == 0) return std::nullopt;
  return in.signed_number();
}

// Wraps around instead of overflowing, whatever a file holds.
WallTime add(WallTime time, std::int64_t difference) {
  return static_cast<WallTime>(static_cast<std::uint64_t>(time) +
                               static_cast<std::uint64_t>(difference));
}

}  // namespace

void write(Encoder& out, const Identity& row) {
  out.number(row.self).text(row.cluster);
  for (const std::string& name : row.names) out.text(name);
}

void read(Decoder& in, Identity& row) {
  row = {.self = in.number(), .cluster = std::string(in.text())};
  while (!in.at_end()) row.names.emplace_back(in.text());
}

void write(Encoder& out, const OriginRow& row) {
  out.number(row.key.member).number(row.key.incarnation);
  write_optional(out, row.began);
  out.number(row.is_listed ? 1 : 0).number(row.first).number(row.count).number(row.replicated);
  out.signed_number(row.newest).number(row.published).number(row.checksum);
  out.number(row.link.incarnation).number(row.link.count);
  for (const core::Checkpoint::Anchor& anchor : row.anchors) {
    out.number(anchor.sequence).number(anchor.checksum);
  }
}

void read(Decoder& in, OriginRow& row) {
  row = {.key = {in.number(), in.number()},
         .began = read_optional(in),
         .is_listed = in.number() != 0,
         .first = in.number(),
         .count = in.number(),
         .replicated = in.number(),
         .newest = in.signed_number()};
  if (in.at_end()) return;  // a row of format 2
  row.published = in.number();
  row.checksum = in.number();
  row.link = {in.number(), in.number()};
  while (!in.at_end()) row.anchors.push_back({in.number(), in.number()});
}

void write(Encoder& out, const Head& row) {
  out.number(row.entries).number(row.next_origin).number(row.feed_first);
  for (const ContactRow& contact : row.contacts) {
    out.number(contact.member).signed_number(contact.started).signed_number(contact.heard);
  }
}

void read(Decoder& in, Head& row) {
  row = {.entries = in.number(), .next_origin = in.number(), .feed_first = in.number()};
  while (!in.at_end()) {
    row.contacts.push_back({in.number(), in.signed_number(), in.signed_number()});
  }
}

void write(Encoder& out, const Latest& row) {
  out.number(row.transaction).number(row.own.member).number(row.own.incarnation);
}

void read(Decoder& in, Latest& row) {
  row = {.transaction = in.number(), .own = {in.number(), in.number()}};
}

void write(Encoder& out, const GapRow& row) {
  out.number(row.key.member).number(row.key.incarnation).number(row.first).number(row.end);
}

void read(Decoder& in, GapRow& row) {
  row = {.key = {in.number(), in.number()}, .first = in.number(), .end = in.number()};
}

void write(Encoder& out, const FeedRow& row) {
  write(out, row.range);
  write_optional(out, row.reported);
}

void read(Decoder& in, FeedRow& row) {
  read(in, row.range);
  row.reported = read_optional(in);
}

void write(Encoder& out, const RosterRow& row) { out.text(row.bytes).signed_number(row.stored); }

void read(Decoder& in, RosterRow& row) {
  row = {.bytes = std::string(in.text()), .stored = in.signed_number()};
}

void write(Encoder& out, const core::Feed::Run& row) { out.number(row.number).number(row.first); }

void read(Decoder& in, core::Feed::Run& row) { row = {in.number(), in.number()}; }

void write(Encoder& out, const ChunkEntry& row, WallTime previous) {
  out.number(row.origin).number(row.sequence).signed_number(row.born - previous).text(row.value);
}

void read(Decoder& in, ChunkEntry& row) {
  row = {.origin = in.number(),
         .sequence = in.number(),
         .born = add(row.born, in.signed_number()),
         .value = in.text()};
}

}  // namespace bruit::journal::schema
