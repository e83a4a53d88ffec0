#include "bruit/workbench/nodes/segments/label_text.h"

#include <algorithm>
#include <cstddef>

namespace bruit::workbench {
namespace {

constexpr std::size_t shown_label_size_max = 70;
constexpr std::size_t examined_label_size_max = 1000;

bool is_label_digit(char letter) { return letter >= '0' && letter <= '9'; }

bool is_of_identifier(char letter) {
  return is_label_digit(letter) || (letter >= 'a' && letter <= 'z') ||
         (letter >= 'A' && letter <= 'Z') || letter == '_';
}

// A path or a key may contain a token. About half of the letters of a random one are capitals,
// which is far more than a name in camel case has.
bool may_be_token(std::string_view word) {
  constexpr std::size_t token_size_min = 16;
  if (word.size() < token_size_min) return false;
  const auto capitals = static_cast<std::size_t>(
      std::ranges::count_if(word, [](char letter) { return letter >= 'A' && letter <= 'Z'; }));
  return std::ranges::any_of(word, is_label_digit) || 4 * capitals > word.size();
}

// The size of the front of `text` up to the end of `closing`, or all of it.
std::size_t size_until(std::string_view text, std::string_view closing, std::size_t from) {
  const std::size_t end = text.find(closing, from);
  return end == std::string_view::npos ? text.size() : end + closing.size();
}

// A doubled quote is taken for the end of one string and the start of the next. Whether a backslash
// escapes a quote depends on a prefix and on settings of the server, so all the rest may be a
// string.
std::size_t size_of_string(std::string_view sql) {
  const std::size_t size = size_until(sql, sql.substr(0, 1), 1);
  const std::size_t backslashes = size - 2 - sql.substr(0, size - 1).find_last_not_of('\\');
  return backslashes % 2 == 0 ? size : sql.size();
}

// PostgreSQL's comments nest.
std::size_t size_of_block_comment(std::string_view sql, SqlDialect dialect) {
  std::size_t at = 2;
  for (int depth = 1; depth > 0 && at < sql.size(); ++at) {
    const std::string_view pair = sql.substr(at, 2);
    const int step = pair == "*/" ? -1 : pair == "/*" && dialect != SqlDialect::mysql ? 1 : 0;
    depth += step;
    if (step != 0) ++at;
  }
  return at;
}

// These three return 0 unless `sql` begins with such a token. "Lexical Structure" in PostgreSQL's
// manual and "Language Structure" in MySQL's describe them.
std::size_t size_of_comment(std::string_view sql, SqlDialect dialect) {
  if (sql.starts_with("/*")) return size_of_block_comment(sql, dialect);
  const bool has_blank = sql.size() > 2 && static_cast<unsigned char>(sql[2]) <= ' ';
  const bool ends_with_line = dialect == SqlDialect::mysql
                                  ? (sql.starts_with("--") && has_blank) || sql.starts_with('#')
                                  : sql.starts_with("--");
  return ends_with_line ? size_until(sql, "\n", 0) : 0;
}

std::size_t size_of_quoted_name(std::string_view sql, SqlDialect dialect) {
  const std::string_view quote = dialect == SqlDialect::mysql ? "`" : "\"";
  return sql.starts_with(quote) ? size_until(sql, quote, 1) : 0;
}

std::size_t size_of_literal(std::string_view sql, char previous, SqlDialect dialect) {
  const bool is_mysql = dialect == SqlDialect::mysql;
  if (sql.starts_with('\'') || (is_mysql && sql.starts_with('"'))) return size_of_string(sql);
  const auto is_of_name = [](char letter) {
    return is_of_identifier(letter) || static_cast<unsigned char>(letter) > '\x7f';
  };
  if (is_of_name(previous) || previous == '$') return 0;
  const auto word =
      static_cast<std::size_t>(std::ranges::find_if_not(sql.substr(1), is_of_name) - sql.begin());
  if (is_label_digit(sql.front())) return word;
  const bool is_dollar_quote =
      !is_mysql && sql.starts_with('$') && sql.substr(word).starts_with('$');
  return is_dollar_quote ? size_until(sql, sql.substr(0, word + 1), word + 1) : 0;
}

}  // namespace

std::string as_label(std::string_view text) {
  std::string label;
  for (const char letter : text.substr(0, examined_label_size_max)) {
    const bool is_blank = static_cast<unsigned char>(letter) <= ' ';
    if (letter == '"' || letter == '`') continue;  // A label is shown in quotes.
    if (is_blank && (label.empty() || label.ends_with(' '))) continue;
    label += is_blank ? ' ' : static_cast<unsigned char>(letter) > '~' ? '?' : letter;
  }
  while (label.ends_with(' ') || label.ends_with(';')) label.pop_back();
  return label.size() > shown_label_size_max ? label.substr(0, shown_label_size_max - 3) + "..."
                                             : label;
}

// A request to a proxy names a host, which may follow a user and a password.
std::string label_of_http_request(std::string_view method, std::string_view target) {
  target = target.substr(0, target.find_first_of("?#;"));
  if (const std::size_t scheme = target.find("://");
      !target.starts_with('/') && scheme < target.size()) {
    target.remove_prefix(std::min(target.find('/', scheme + 3), target.size()));
  }
  return as_label(std::string(method) + " " + label_of_name(target));
}

std::string label_of_name(std::string_view name) {
  const auto is_of_token = [](char letter) { return is_of_identifier(letter) || letter == '-'; };
  std::string text;
  for (name = name.substr(0, examined_label_size_max); !name.empty();) {
    const auto size =
        static_cast<std::size_t>(std::ranges::find_if_not(name, is_of_token) - name.begin());
    const std::string_view word = name.substr(0, std::max<std::size_t>(size, 1));
    text += may_be_token(word) ? "..." : word;
    name.remove_prefix(word.size());
  }
  return as_label(text);
}

std::string without_literals(std::string_view sql, SqlDialect dialect) {
  std::string text;
  constexpr std::size_t statement_size_max = 4000;
  while (!sql.empty() && text.size() < statement_size_max) {
    std::size_t size = size_of_comment(sql, dialect);
    if (size > 0) {
      text += ' ';
    } else if (size = size_of_literal(sql, text.empty() ? ' ' : text.back(), dialect); size > 0) {
      if (!text.ends_with('?')) text += '?';
    } else {
      size = std::max<std::size_t>(size_of_quoted_name(sql, dialect), 1);
      text += sql.substr(0, std::min(size, statement_size_max));
    }
    sql.remove_prefix(size);
  }
  return text;
}

std::string label_of_error(std::string_view message) {
  return as_label(message.substr(0, message.find_first_of("'\"`:(=0123456789")));
}

}  // namespace bruit::workbench
