// OpReader: goes through a history in EDN, operation by operation.
//
// The format is that of Maelstrom's and Jepsen's history.edn: one map for each operation, with or
// without the tag #jepsen.history.Op, one after the other or in one vector. An operation may also
// be a JSON object, which covers JSON arrays and JSON Lines, or a row of history.txt
// (op_columns.cpp). Operations are checked against those before: indices ascend, and a client does
// one thing at a time. What a :value is, and what becomes of an operation, say those who derive
// from this.
#pragma once

#include <cstdint>
#include <iosfwd>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "bruit/checkers/history/edn_scanner.h"
#include "bruit/checkers/history/history.h"
#include "bruit/checkers/history/history_io.h"

namespace bruit::workbench {

class OpReader {
 public:
  virtual ~OpReader() = default;
  OpReader(const OpReader&) = delete;
  OpReader& operator=(const OpReader&) = delete;

  const ReadSummary& summary() const { return summary_; }

 protected:
  // What operations have to say of themselves, beside :type and :process.
  enum class Form : std::uint8_t {
    whole,   // :f, and no completion is without its invocation
    sparse,  // :value
    survey,  // nothing more: the reader of the workload checks the rest
  };

  // What an operation says of itself, in whatever order. Nothing for what it does not say.
  struct Fields {
    std::optional<std::int64_t> index{};
    std::optional<std::int64_t> time{};
    std::optional<OpType> type{};
    std::optional<Process> process{};
    std::string_view name{};      // of a process that is not a number, until it is resolved
    std::string_view f{};         // without its colon
    const char* value = nullptr;  // where it begins
    bool value_is_taken = false;
  };

  // An operation that is complete and in its place. A missing index continues the previous one,
  // and a missing time is the previous time. In a sparse history :f may be empty.
  struct Entry {
    std::int64_t index = 0;
    std::int64_t time = 0;
    OpType type{};
    Process process;
    std::string_view f{};
    // Of a completion: which of the clients' operations invoked it, counted from 0.
    std::optional<std::uint32_t> invocation{};
    bool has_value = true;
  };

  // `file` is what errors call the history.
  OpReader(std::istream& in, std::string_view file, Form form, std::uint64_t entries_max,
           Renaming renamed)
      : text_(in, file), form_(form), entries_max_(entries_max), renamed_(std::move(renamed)) {}

  // Reads all of it. Throws HistoryError, with line and column, for text that is not EDN, a field
  // that is missing, of the wrong kind or there twice, an index that is not above the one before,
  // a client that invokes while an operation of its own is open, and a completion of something
  // else than was invoked.
  void read_all();

  // An operation is read from its beginning. What was taken since the last add_op() is forgotten:
  // its text was not in memory to its end.
  virtual void begin_op() = 0;
  // The :value begins here and is to be taken. :process and :f are known if the operation has them.
  virtual void take_value(const Fields& fields) = 0;
  // The same for a key that is not among the fields, which comes with its colon. :f is known only
  // if it stood before.
  virtual void take_other(std::string_view key, const Fields& fields) = 0;
  // The fifth column of history.txt, which need not be EDN.
  virtual void take_error_text(std::string_view /*text*/) {}
  // The value and the others have been taken.
  virtual void add_op(const Entry& entry) = 0;

  EdnScanner text_;

 private:
  bool find_op();
  bool read_op();
  void take_map(Fields& fields);
  bool is_at_row();
  void take_row(Fields& fields);
  void take_value_column(Fields& fields);
  void take_error_column();
  void note_extra_fields();
  void note_time(const Entry& entry);
  void take_field(Fields& fields);
  std::string_view take_key();
  std::string_view take_f();
  OpType take_type();
  void take_process(Fields& fields);
  Process resolve_process(const Fields& fields);
  std::optional<std::int64_t> take_optional_integer(const char* what, std::int64_t max);
  void count(const char* begin, const Entry& entry);
  void check_keyword(const char* begin, std::string_view token, const char* what);
  void check_fields(const char* begin, const Fields& fields);
  void check_index(const char* begin, std::int64_t index);
  std::optional<std::uint32_t> find_invocation(const char* begin, const Entry& entry);

  struct Invocation {
    std::uint32_t number;  // among the clients' operations
    std::int64_t index;
    std::int64_t time;
    std::string f;
  };

  Form form_;
  std::uint64_t entries_max_;
  Renaming renamed_;
  ReadSummary summary_;
  std::unordered_map<std::string, std::int64_t> named_;  // numbers of named clients
  std::int64_t last_time_ = 0;
  // The latest times so far: of invocations, of completions, and of the invocations that completed.
  std::int64_t latest_invocation_ = 0;
  std::int64_t latest_completion_ = 0;
  std::int64_t latest_completed_invocation_ = 0;
  bool began_ = false;
  bool in_vector_ = false;
  char close_ = '\0';
  std::vector<std::string_view> others_;  // keys of the operation that are no fields
  std::int64_t last_index_ = -1;
  std::uint32_t client_ops_ = 0;
  std::unordered_map<std::int64_t, Invocation> open_;  // by process
};

}  // namespace bruit::workbench
