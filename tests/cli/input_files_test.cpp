// Schedules, latency matrices and node lists as people save them, and their limits.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/basics/plain_text.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "bruit/workbench/network/latency_matrix.h"
#include "bruit/workbench/options/node_list.h"
#include "cli/bruit_command.h"

namespace bruit::cli::input_files_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using workbench::parse_latency_matrix;
using workbench::parse_node_list;

template <typename Action>
std::string error_of(const Action& action) {
  try {
    action();
  } catch (const std::exception& error) {
    return error.what();
  }
  return "no error";
}

std::string with_line_ends(std::string_view text, std::string_view end) {
  std::string result;
  for (const char c : text) result += c == '\n' ? std::string(end) : std::string(1, c);
  return result;
}

std::string widened(std::string_view ascii, const std::string& before, const std::string& after) {
  std::string result;
  for (const char c : ascii) result.append(before).append(1, c).append(after);
  return result;
}

std::vector<std::string> saved_forms(const std::string& text) {
  return {with_line_ends(text, "\r\n"), with_line_ends(text, "\r"), "\xEF\xBB\xBF" + text};
}

workbench::Scenario schedule(std::string_view text) {
  const std::vector<std::string> nodes{"n0", "n1", "Big"};
  return workbench::parse_scenario(
      text, {.nodes = nodes, .clients = 3, .time_limit = std::chrono::seconds(10)});
}

TEST(InputFiles, GiveTheSameResultWithAByteOrderMarkAndEveryLineEnd) {
  const std::string faults = "scenario 1\n# both ways\n0s cut n0 <-> n1\n1s kill n0\n";
  ASSERT_EQ(schedule(faults).faults.size(), 2U);
  for (const std::string& text : saved_forms(faults)) EXPECT_EQ(schedule(text), schedule(faults));
  const std::string matrix = "regions a b # one way\na 1ms 2ms\nb 3ms 4ms\n";
  for (const std::string& text : saved_forms(matrix)) {
    EXPECT_EQ(parse_latency_matrix(text), parse_latency_matrix(matrix));
  }
  for (const std::string& text : saved_forms("a\nb\n")) {
    EXPECT_THAT(parse_node_list(text), ElementsAre("a", "b"));
  }
}

TEST(InputFiles, AreNamedIfTheyAreNotPlainText) {
  const std::vector<std::pair<std::string, std::string>> files{
      {"scenario 1\n# caf\xE9\n", "line 2 is not UTF-8"},
      {"\xFF\xFEs", "line 1 is not UTF-8"},
      {widened("scenario 1\n", "", std::string(1, '\0')), "line 1 is not UTF-8"},
      {"scenario,1\n", "looks like CSV"}};
  for (const auto& file : files) {
    EXPECT_THAT(error_of([&] { schedule(file.first); }), HasSubstr(file.second));
  }
  EXPECT_EQ(workbench::to_plain_text("“a” – b"), "“a” – b");
}

TEST(InputFiles, ScheduleAcceptsSynonymsBlanksAndAnyLetterCase) {
  EXPECT_EQ(schedule("Scenario 1\n0s Cut N0 -> n1 , Big\n1 s HEAL n0 → n1, Big\n2S mend\n"
                     "3s\tFreeze n1\n4s thaw n1\n5s double 0.5\n5s order 0.1 BY 5 ms\n"
                     "5s duplicate n0 -> n1 message 2\n5s loss n0 -> n1 message 3\n5s lose 0.1\n"
                     "6s Client 0 Read\n"),
            schedule("scenario 1\n0s cut n0 -> n1,Big\n1s mend n0 -> n1,Big\n2s heal\n"
                     "3s pause n1\n4s resume n1\n5s duplicate 0.5\n5s reorder 0.1 by 5ms\n"
                     "5s double n0 -> n1 message 2\n5s lose n0 -> n1 message 3\n5s loss 0.1\n"
                     "6s client 0 read\n"));
}

TEST(InputFiles, MatrixMayBeCsv) {
  const auto expected = parse_latency_matrix("regions us-east eu\nus-east 0 75.5ms\neu 80ms 1ms");
  for (const char* text : {
           "regions,us-east,eu\nus-east,0,75.5ms\neu,80ms,1ms\n",
           ",us east,eu\nus east,0,75.5,\neu, 80 ms ,1,\n,,,\n",
           "sep=;\nfrom/to;us east;eu\nus east;0;75,5\neu;80;1\n",
           "\"\",\"us east\",\"eu\"\n\"us east\",\"0\",\"75,5\"\n\"eu\",\"80\",\"1\"\n",
           ",us east,eu\nus east,0,7.55E+01\neu,8e1,1\n",
           "\tus east\teu\nus east\t0\t75.5\neu\t80\t1\n",
           "Measured:,today\n,,,\n,Regions,us east,eu\n,us east,0,75.5\n,eu,80,1\n",
           "latency (s),us east,eu\nus east,0,0.0755\neu,0.08,.001\n",
           "s/d,us east,eu\nus east,0,75.5\neu,80,1\n",
       }) {
    EXPECT_EQ(parse_latency_matrix(text), expected) << text;
  }
}

TEST(InputFiles, MatrixRejectsCellsThatItWouldHaveToGuess) {
  const std::vector<std::pair<std::string, std::string>> files{
      {",a\na,\"1,250\"\n", "line 2: \"1,250\" is ambiguous"},
      {";a\na;1.250\n", "line 2: \"1.250\" is ambiguous"},
      {";a\na;1 250\n", "line 2: \"1 250\" has a thousands separator"},
      {",a,b\na,,2\nb,3,4\n", "line 2: a cell has no latency"},
      {",a,b\nb,1,2\na,3,4\n", "line 2: \"b\" begins the row"},
      {",a\na,\"1\n", "line 2: a quote is not closed"}};
  for (const auto& file : files) {
    EXPECT_THAT(error_of([&] { parse_latency_matrix(file.first); }), HasSubstr(file.second));
  }
}

TEST(InputFiles, NodeListMayBeOneColumnOrOneRow) {
  for (const char* text : {" a \n\n# none\nb", "\"a\",,\n,,\n\"b\",,\n", "a; b\n", "sep=,\na,b"}) {
    EXPECT_THAT(parse_node_list(text), ElementsAre("a", "b")) << text;
  }
  EXPECT_THAT(error_of([] { parse_node_list("a,1\nb,2\n"); }), HasSubstr("several columns"));
}

TEST(InputFiles, AreRejectedBeyondTheirSizeLimit) {
  const TemporaryFolder folder;
  const std::string path = (folder.path() / "large").string();
  std::ofstream(path) << "x";
  std::filesystem::resize_file(path, std::uintmax_t{513} << 20U);  // sparse
  const std::vector<std::pair<std::vector<std::string>, std::string>> commands{
      {{"sim", "--schedule", path}, "64 MiB"},
      {{"sim", "--latency-matrix", path}, "32 MiB"},
      {{"sim", "--nodes-file", path}, "16 MiB"},
      {{"sim", "--nodes-file", "/dev/zero"}, "16 MiB"},
      {{"sweep", "merge", path}, "512 MiB"}};
  for (const auto& [words, limit] : commands) {
    const Finished finished = run_bruit(words);
    EXPECT_EQ(finished.code, 254);
    EXPECT_THAT(finished.err, HasSubstr(words.back() + ": the file exceeds the limit of " + limit));
  }
}

TEST(InputFiles, AreRejectedBeyondTheirOtherLimits) {
  const std::string long_line(workbench::schedule_line_bytes_max + 1, 'x');
  EXPECT_THAT(error_of([&] { schedule(long_line); }), HasSubstr("exceeds the limit of 8 MiB"));
  EXPECT_THAT(error_of([] { parse_latency_matrix(widened(std::string(5000, 'a'), ",", "")); }),
              HasSubstr("at most 1000 regions"));
}

}  // namespace
}  // namespace bruit::cli::input_files_test
