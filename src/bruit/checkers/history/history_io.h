// Histories as files: history.edn and history.txt in Jepsen's form, and both read back.
//
// history.edn has one operation a line: {:index 0, :time 51572540, :type :invoke, :process 0,
// :f :broadcast, :value 0}, times in nanoseconds. history.txt is for people: process, type, f,
// value and error with tabs between. Both are written operation by operation, so a history needs no
// second copy in memory.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <iosfwd>
#include <map>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/checkers/history/edn.h"
#include "bruit/checkers/history/history.h"

namespace bruit::workbench {

// The map that stands for one operation, keys in Jepsen's order; :final? and :error where there.
Edn to_edn(const Op& op, const ElementTable& elements);
// Its :value alone.
Edn value_edn(const Op& op, const ElementTable& elements);

// Writes to a stream; the caller checks the stream's state afterwards.
void write_history_edn(std::ostream& out, const History& history);
void write_history_txt(std::ostream& out, const History& history);

// What is wrong with a file that is not a history. what() is "file:line: problem", with the column
// where one is known; lines count from 1, and line 0 leaves the place out.
class HistoryError : public std::runtime_error {
 public:
  HistoryError(std::string_view file, std::size_t line, std::string_view problem);
};

// Facts about a history file that the history in memory does not keep.
struct ReadSummary {
  // A client that is named by a keyword or a string gets a number, counted from this one.
  static constexpr std::int64_t first_named_process = 1'000'000'000;

  std::uint64_t entries = 0;                 // of clients and of the nemesis
  bool has_times = false;                    // at least one entry has :time
  std::vector<std::string> named_processes;  // in the order of their numbers
  // Successful operations of the nemesis, by :f. No checker reads them.
  std::map<std::string, std::uint64_t> nemesis_successes;
  // Fields of clients' entries that may change the meaning of an operation, such as :key or :table,
  // each with its colon. Only the first few names are kept.
  std::set<std::string, std::less<>> extra_fields;
  // The largest step back in :time that changes which operations are concurrent, and its entry.
  Duration time_regression{};
  std::uint64_t time_regression_index = 0;
  // By its times, an operation ended before another began that precedes it entirely in the file.
  // Threads that append to one log cannot cause that.
  bool times_reverse_order = false;
  bool is_in_columns = false;  // the file has the form of history.txt, which omits all such fields
};

// Values of :f, and the names under which they are read.
using Renaming = std::map<std::string, std::string, std::less<>>;

struct ReadRules {
  Renaming renamed{};
  // A collection that a :read returns becomes an ElementList, which does not keep its kind.
  bool reads_elements = true;
};

// Reads a history; `file` is what errors call it. op_reader.h says in which forms. Keys that no
// checker uses (:exception, :node, ...) are passed over. A :key is kept in Op::more. A :read's list
// may be a vector, a list or a set; :broadcast and :add have one element, whatever it is. A history
// that ends with open operations is complete.
//
// Throws HistoryError, with line and column, for text that is not EDN, a field that is missing or
// of the wrong kind, an index that is not above the one before, a client that invokes while an
// operation of its own is open, and a completion without an invocation of the same :f.
History read_history_edn(std::istream& in, std::string_view file, ReadSummary* summary = nullptr,
                         const ReadRules& rules = {});

// The same, of a file, which may be compressed. Throws HistoryError also if it cannot be opened or
// read.
History read_history_file(const std::string& path, ReadSummary* summary = nullptr,
                          const ReadRules& rules = {});

}  // namespace bruit::workbench
