// Registers outside Maelstrom's conventions: :key fields, initial values and failed writes.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "checkers/recorded/history_text.h"

namespace bruit::workbench::foreign_register_test {
namespace {

using history_text::done;
using history_text::entry;
using testing::Contains;
using testing::HasSubstr;
using testing::Not;
using ForeignRegister = history_text::HistoryText;

// Only the invocation has the :key.
std::string on(const std::string& key, const std::string& f, const std::string& value,
               const std::string& result = "") {
  return done(f, value + ", :key " + key, result.empty() ? value : result);
}
std::string failed(const std::string& f, const std::string& value) {
  return entry("invoke", "4", f, value) + entry("fail", "4", f, value + ", :error :timeout");
}

TEST_F(ForeignRegister, AKeyFieldNamesTheObject) {
  const std::string writes = on(":x", "write", "1") + on(":y", "write", "2");
  EXPECT_EQ(verdict(writes + on(":x", "cas", "[1 3]") + on(":y", "read", "nil", "2")),
            Validity::valid);
  EXPECT_THAT(judge(writes + on(":x", "read", "nil", "2")).words,
              HasSubstr("Key :x: a read returned 2"));
  EXPECT_THAT(judge(writes).notes, Not(Contains(HasSubstr(":key"))));
  EXPECT_EQ(verdict(on("1", "write", "[5 6]") + on("2", "write", "[5 7]") +
                    on("1", "read", "nil", "[5 6]")),
            Validity::valid);
  EXPECT_EQ(verdict(on("1", "write", "[1 6]") + on("1", "read", "[1 nil]", "[1 7]")),
            Validity::invalid);
  const std::string adds = on("1", "add", "3") + on("2", "add", "4");
  EXPECT_EQ(verdict(adds + on("1", "read", "nil", "3") + on("2", "read", "nil", "4")),
            Validity::valid);
  EXPECT_EQ(verdict(adds + on("1", "read", "nil", "[3 4]") + on("2", "read", "nil", "[4]")),
            Validity::invalid);
  EXPECT_EQ(verdict(on("1", "acquire", "nil") + on("2", "acquire", "nil")), Validity::valid);
}

TEST_F(ForeignRegister, AWorkloadThatOnlySharesItsNamesIsNotCalledInvalid) {
  for (const std::string& text :
       {done("write", "[0 [nil 3]]", "[0 [1 3]]") + done("cas", "[0 [3 4]]"),
        done("write", "1") + done("write", "2") + done("read", "nil", "#{1 2}"),
        done("write", "[[:w 0 1]]") +
            done("read", "[[:r 0 nil] [:r 1 nil]]", "[[:r 0 1] [:r 1 nil]]"),
        done("add", "nil", "7") + done("read", "nil", "[7]")}) {
    EXPECT_THAT(error(text), HasSubstr("bruit has no checker for this workload")) << text;
  }
  const std::string garbage = done("write", "1") + done("read", "nil", "[1]");
  EXPECT_EQ(verdict(garbage, {.workload = "lin-kv"}), Validity::invalid);
  EXPECT_EQ(verdict(garbage + done("read", "nil", "1")), Validity::invalid);
  EXPECT_EQ(verdict(done("write", "[1 2 3]") + done("read", "nil", "[1 2 4]")), Validity::invalid);
}

TEST_F(ForeignRegister, KeyFieldsMustAgree) {
  EXPECT_EQ(verdict(on("1", "write", "1") + on("2", "write", "2") + failed("read", "nil") +
                    on("1", "read", "nil", "1")),
            Validity::valid);
  EXPECT_THAT(error(on(":x", "write", "1") + done("read", "nil", "1")),
              HasSubstr("1 operation has no :key"));
  EXPECT_THAT(error(done("write", "1, :key :x", "1, :key :y")),
              HasSubstr("completed with the :key :y"));
}

TEST_F(ForeignRegister, OtherFieldsAreNamed) {
  const Judgement judgement =
      judge(done("write", "1, :table 3, :node \"n1\"") + done("read", "nil, :weak? true", "1"));
  EXPECT_THAT(judgement.notes, Contains(HasSubstr("ignored the fields :table and :weak?.")));
  EXPECT_THAT(judge(on("1", "txn", "[[:append 1 1]]")).notes,
              Contains(HasSubstr("the field :key")));
  EXPECT_THAT(judge(on("1", "add", "1") + done("read", "nil", "[1]")).notes,
              Contains(HasSubstr("the field :key")));
}

TEST_F(ForeignRegister, TheInitialValueIsSuggestedIfItChangesTheReason) {
  const JudgeOptions zero{.workload = "", .initial_value = Edn(0)};
  for (const std::string& text :
       {done("read", "nil", "0") + done("write", "3"), done("cas", "[0 3]"),
        done("cas", "[:a [0 1]]") + done("read", "[:b nil]", "[:b 0]"),
        entry("invoke", "2", "cas", "[0 3]") + done("read", "nil", "3") + done("cas", "[3 4]") +
            done("write", "0")}) {
    EXPECT_EQ(verdict(text), Validity::invalid) << text;
    EXPECT_THAT(judge(text).words, HasSubstr("pass --initial-value ")) << text;
    EXPECT_EQ(verdict(text, zero), Validity::valid) << text;
  }
  const std::string stale =
      done("read", "nil", "0") + done("write", "3") + done("read", "nil", "0");
  EXPECT_THAT(judge(stale).words, HasSubstr("though not the whole history"));
  EXPECT_THAT(judge(stale).words, HasSubstr("pass --initial-value 0."));
  EXPECT_EQ(judge(stale).results.at("workload", "valid-with-initial-value"), nullptr);
  EXPECT_THAT(judge(stale, zero).words, Not(HasSubstr("initial")));
  EXPECT_EQ(verdict(stale, zero), Validity::invalid);
  EXPECT_THAT(judge(done("cas", "[7 1]"), zero).words, HasSubstr("can only have held 0"));
  EXPECT_THAT(judge(done("cas", "[\"it's\" 1]")).words,
              HasSubstr(R"(--initial-value '"it'\''s"')"));
  EXPECT_EQ(verdict(done("read", "nil") + done("write", "1"),
                    {.workload = "", .complete = true, .initial_value = Edn(0)}),
            Validity::invalid);
}

TEST_F(ForeignRegister, AFailedWriteIsNamedIfItExplainsTheRead) {
  const std::string blame = "belongs to a failed write, by process 4 (index 3, error :timeout)";
  EXPECT_THAT(judge(done("write", "8") + failed("write", "8") + done("write", "5") +
                    done("read", "nil", "8"))
                  .words,
              HasSubstr("Either that value is stale"));
  EXPECT_THAT(judge(failed("write", "8") + done("write", "8") + done("write", "5") +
                    done("read", "nil", "8"))
                  .words,
              Not(HasSubstr("failed")));
  EXPECT_THAT(judge(done("write", "5") + failed("write", "8") + done("read", "nil", "8")).words,
              HasSubstr(blame));
  EXPECT_THAT(judge(done("write", "5") + failed("write", "8") + done("cas", "[8 1]")).words,
              HasSubstr(blame));
  EXPECT_THAT(judge(done("write", "8") + failed("write", "8") + done("write", "5") +
                    done("read", "nil", "8"))
                  .words,
              HasSubstr(blame));
  EXPECT_THAT(
      judge(done("cas", "[nil 5]") + failed("cas", "[5 8]") + done("read", "nil", "8")).words,
      HasSubstr("a failed cas"));
  for (const std::string& text :
       {done("write", "5") + done("read", "nil", "8") + failed("write", "8"),
        done("write", "[1 5]") + failed("write", "[2 8]") + done("read", "[1 nil]", "[1 8]"),
        done("write", "8") + done("cas", "[8 5]") + failed("cas", "[3 8]") +
            done("read", "nil", "8")}) {
    EXPECT_EQ(verdict(text), Validity::invalid);
    EXPECT_THAT(judge(text).words, Not(HasSubstr("failed"))) << text;
  }
}

}  // namespace
}  // namespace bruit::workbench::foreign_register_test
