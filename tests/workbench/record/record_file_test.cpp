// record.json keeps what a search and a report need.
#include "bruit/workbench/record/record_file.h"

#include <gtest/gtest.h>

namespace bruit::workbench::record_file_test {
namespace {

using std::chrono::milliseconds;

TestRecord sample() {
  TestRecord record;
  record.verdict.findings = {{.kind = "storm",
                              .severity = Severity::warning,
                              .text = {"a \"b\"\n"},
                              .time = milliseconds(-3),
                              .rate = LinkRate{1, 2, true, 0.1}}};
  record.seen.fates["gossip"] = {24, {0, 0, 0, 2}};
  record.seen.waited_for_timers = milliseconds(1500);
  record.seen.packets = {{.at = milliseconds(2),
                          .kind = PacketRecord::Kind::close,
                          .sent = milliseconds(1),
                          .connection = 7,
                          .offset = 99}};
  record.seen.application.files.project = {{"caf\xe9.py", "0123"}};
  return record;
}

TEST(RecordFile, ReadsWhatItHasWritten) {
  const TestRecord record = parse_record(to_json(sample())).value();
  EXPECT_EQ(to_json(record), to_json(sample()));
  EXPECT_EQ(record.verdict.findings.at(0).rate.value().highest, 0.1);
  EXPECT_EQ(record.seen.fates.at("gossip").of(Fate::cut), 2);
  EXPECT_TRUE(record.seen.has_timers());
  EXPECT_EQ(record.seen.packets.at(0).offset, 99);
  EXPECT_TRUE(record.seen.application.files.project.contains("caf\xe9.py"))
      << "a name need not be UTF-8";
}

TEST(RecordFile, OnlyTheCompleteFormHasTheClientsAndTheLogLines) {
  TestRecord written = sample();
  written.seen.clients = {.successes = {{1, milliseconds(5), milliseconds(3)}},
                          .reading_nodes = 2,
                          .load = {{milliseconds(1), 3, change_of(Workload::txn_list_append, 7)}},
                          .timeouts = {4, "read", milliseconds(9)}};
  LineKinds& lines = written.seen.application.log_lines;
  const LineKinds::Origin origin{.run = ~std::uint64_t{0}};
  for (const char* line : {"connected", "served a request", "served a request"}) {
    lines.add("api", line, origin);
  }
  EXPECT_EQ(to_json(written), to_json(sample()));

  const Observations seen = parse_record(to_complete_json(written)).value().seen;
  EXPECT_EQ(seen.clients.successes.at(0).invoked, milliseconds(3));
  EXPECT_EQ(seen.clients.reading_nodes, 2);
  EXPECT_EQ(seen.clients.load, written.seen.clients.load);
  EXPECT_EQ(seen.clients.timeouts.last_operation, "read");
  EXPECT_TRUE(seen.application.log_lines.is_rare("api", "connected"));
  EXPECT_TRUE(seen.application.log_lines.contains("api", "served a request"));
  EXPECT_FALSE(seen.application.log_lines.is_rare("api", "served a request"));
}

TEST(RecordFile, RefusesADamagedFileAndALaterVersion) {
  const std::string text = to_json(sample());
  EXPECT_FALSE(parse_record(text.substr(0, text.size() / 2)));
  EXPECT_FALSE(parse_record(R"({"version":1,"seen":{"packets":3}})"));
  EXPECT_FALSE(parse_record(R"({"version":3})"));
  EXPECT_TRUE(parse_record(R"({"version":1})"));
}

}  // namespace
}  // namespace bruit::workbench::record_file_test
