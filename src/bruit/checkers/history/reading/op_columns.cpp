// The part of OpReader that reads history.txt.
//
// Jepsen prints a row for each entry: the process, the type, :f and the value as EDN, and the error
// as plain text, with tabs between them. The error may have line breaks. Source: jepsen/util.clj,
// op->str and prn-op. Blanks may stand for the tabs, as in text that was copied from a terminal.
#include <algorithm>
#include <string>
#include <string_view>

#include "bruit/checkers/history/reading/op_reader.h"

namespace bruit::workbench {
namespace {

bool is_at_line_end(const EdnScanner& text) {
  return text.at_end() || text.peek() == '\n' || text.peek() == '\r';
}

void skip_column_gap(EdnScanner& text) {
  while (text.peek() == ' ' || text.peek() == '\t') text.skip();
}

void go_to_column(EdnScanner& text, const char* what) {
  skip_column_gap(text);
  if (is_at_line_end(text)) {
    text.fail(text.position(), std::string("the row ends early; expected ") + what);
  }
}

// Without the blanks at its end.
std::string_view take_rest_of_line(EdnScanner& text) {
  const char* const begin = text.position();
  while (!is_at_line_end(text)) text.skip();
  const std::string_view rest(begin, static_cast<std::size_t>(text.position() - begin));
  return rest.substr(0, rest.find_last_not_of(" \t") + 1);
}

bool is_edn(std::string_view text) {
  try {
    parse_edn(text);
    return true;
  } catch (const EdnError&) {
    return false;
  }
}

}  // namespace

// A row begins with a word and a type, or with a number and a keyword. The position does not
// change.
bool OpReader::is_at_row() {
  const char* const begin = text_.position();
  const bool is_numbered = text_.is_number();
  if (text_.peek() == '"') text_.skip();
  const bool has_process = !text_.take_token().empty();
  if (text_.peek() == '"') text_.skip();
  skip_column_gap(text_);
  const std::string_view type = text_.take_token();
  text_.go_to(begin);
  return has_process && ((is_numbered && type.starts_with(':')) || type == ":invoke" ||
                         type == ":ok" || type == ":fail" || type == ":info");
}

void OpReader::take_row(Fields& fields) {
  take_process(fields);
  go_to_column(text_, "the type, such as :invoke");
  fields.type = take_type();
  go_to_column(text_, "the function, such as :read");
  if (!text_.take_nil()) fields.f = take_f();
  go_to_column(text_, "the value (nil for none)");
  take_value_column(fields);
  const char* const value_end = text_.position();
  skip_column_gap(text_);
  if (is_at_line_end(text_)) return;
  // Jepsen records no error for an invocation, and seldom for a success. Without a tab, the text is
  // more likely the rest of a mistyped value, or the next row.
  const bool may_have_error = fields.type == OpType::fail || fields.type == OpType::info;
  const bool has_tab = std::find(value_end, text_.position(), '\t') != text_.position();
  if (const char* const rest = text_.position(); !has_tab) {
    if (take_rest_of_line(text_).ends_with("values, see history.edn)")) {
      text_.fail(rest, "the read is abbreviated; check history.edn instead");
    }
    text_.go_to(rest);
  }
  if (is_at_row() || (!has_tab && (!may_have_error || value_end == text_.position()))) {
    text_.expected("the end of the row, or a tab and an error");
  }
  take_error_column();
}

void OpReader::take_value_column(Fields& fields) {
  const char* const begin = text_.position();
  const std::string_view rest = take_rest_of_line(text_);
  // No checker reads the values of the nemesis, which may be any printed object.
  if (fields.process == Process::nemesis() && !is_edn(rest.substr(0, rest.find('\t')))) return;
  text_.go_to(begin);
  if (text_.take_form().size() > rest.size())
    text_.fail(begin, "the value does not end in its row");
  fields.value = begin;
}

void OpReader::take_error_column() {
  const std::string_view error = take_rest_of_line(text_);
  // Further lines belong to the error, unless they look like a row or like a part of one.
  while (true) {
    const char* const end = text_.position();
    text_.skip_space();
    if (text_.at_end() || is_at_row() || take_rest_of_line(text_).contains("\t:")) {
      text_.go_to(end);
      break;
    }
  }
  take_error_text(error);
}

}  // namespace bruit::workbench
