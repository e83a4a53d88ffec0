#include "bruit/workbench/basics/plain_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <utility>

#include "bruit/workbench/basics/typed_text.h"
#include "bruit/workbench/basics/utf16.h"
#include "bruit/workbench/basics/utf8.h"

namespace bruit::workbench {
namespace {

using TextPair = std::pair<std::string_view, std::string_view>;

void reject_document_formats(std::string_view bytes) {
  constexpr std::array<TextPair, 5> signatures{
      {{"PK\x03\x04", "a ZIP archive, such as an .xlsx, .ods or .docx document"},
       {"\xD0\xCF\x11\xE0", "an .xls or .doc document"},
       {"{\\rtf", "a rich text (RTF) document"},
       {"%PDF-", "a PDF document"},
       {"\x1F\x8B", "compressed with gzip"}}};
  for (const auto& [signature, format] : signatures) {
    if (!bytes.starts_with(signature)) continue;
    throw std::invalid_argument(fmt::format("the file is {}; save it as plain text", format));
  }
}

// UTF-16 or UTF-32.
struct WideEncoding {
  std::size_t unit_size = 2;
  bool big_endian = false;

  std::uint32_t unit_at(std::string_view bytes, std::size_t at) const {
    std::uint32_t unit = 0;
    for (std::size_t i = 0; i < unit_size; ++i) {
      const std::size_t offset = big_endian ? i : unit_size - 1 - i;
      unit = unit << 8U | static_cast<unsigned char>(bytes[at + offset]);
    }
    return unit;
  }
};

// The first character of our formats is a byte order mark or ASCII.
std::optional<WideEncoding> detect_wide_encoding(std::string_view bytes) {
  for (const WideEncoding encoding : {WideEncoding{4, false}, WideEncoding{4, true},
                                      WideEncoding{2, false}, WideEncoding{2, true}}) {
    if (bytes.size() < encoding.unit_size) continue;
    const std::uint32_t first = encoding.unit_at(bytes, 0);
    if (first == 0xFEFF || (first > 0 && first < 0x80)) return encoding;
  }
  return std::nullopt;
}

std::string decode_wide_text(std::string_view bytes, WideEncoding encoding) {
  const auto reject = [&] {
    throw std::invalid_argument(fmt::format(
        "the file starts as UTF-{} but is damaged; save it as UTF-8", 8 * encoding.unit_size));
  };
  std::string text;
  if (encoding.unit_size == 2) {
    Utf16Decoder decoder(encoding.big_endian);
    if (!decoder.decode(bytes, text) || decoder.is_within_character()) reject();
    return text;
  }
  if (bytes.size() % encoding.unit_size != 0) reject();
  for (std::size_t at = 0; at < bytes.size(); at += encoding.unit_size) {
    const std::uint32_t code = encoding.unit_at(bytes, at);
    if (code > 0x10FFFF || is_high_surrogate(code) || is_low_surrogate(code)) reject();
    append_utf8(text, code);
  }
  return text;
}

// Of the bytes in which Windows-1252 differs from Latin-1, only punctuation affects parsing.
std::string decode_windows_1252(std::string_view bytes) {
  std::string text;
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte == 0x96 || byte == 0x97) {
      text += '-';
    } else if (byte == 0x93 || byte == 0x94) {
      text += '"';
    } else {
      append_utf8(text, byte >= 0x80 && byte < 0xA0 ? 0xFFFDU : byte);
    }
  }
  return text;
}

constexpr std::array<TextPair, 21> plain_replacements{{
    {"\r\n", "\n"},         {"\r", "\n"},           {"\v", "\n"},           {"\f", "\n"},
    {"\xC2\x85", "\n"},     {"\xE2\x80\xA8", "\n"}, {"\xE2\x80\xA9", "\n"}, {"\x1A", ""},
    {"\xEF\xBB\xBF", ""},   {"\xE2\x80\x8B", ""},   {"\xC2\xA0", " "},      {"\xE2\x80\xAF", " "},
    {"\xE2\x80\x89", " "},  {"\xE3\x80\x80", " "},  {"\xE2\x80\x90", "-"},  {"\xE2\x80\x91", "-"},
    {"\xE2\x80\x93", "-"},  {"\xE2\x80\x94", "-"},  {"\xE2\x88\x92", "-"},  {"\xE2\x80\x9C", "\""},
    {"\xE2\x80\x9D", "\""},
}};

std::string replace_special_characters(std::string_view text) {
  std::string result;
  result.reserve(text.size());
  const auto is_special = [](char c) {
    const auto byte = static_cast<unsigned char>(c);
    return byte >= 0xC0 || (byte < 0x20 && c != '\n' && c != '\t');
  };
  while (true) {
    const auto ordinary =
        static_cast<std::size_t>(std::find_if(text.begin(), text.end(), is_special) - text.begin());
    result += text.substr(0, ordinary);
    text.remove_prefix(ordinary);
    if (text.empty()) return result;
    TextPair step{text.substr(0, 1), text.substr(0, 1)};
    for (const TextPair& replacement : plain_replacements) {
      if (!text.starts_with(replacement.first)) continue;
      step = replacement;
      break;
    }
    result += step.second;
    text.remove_prefix(step.first.size());
  }
}

// Removes one cell from the start of `line`, and stops at its delimiter or at a comment.
std::string take_csv_cell(std::string_view& line, char delimiter) {
  std::string cell;
  bool is_quoted = false;
  for (; !line.empty(); line.remove_prefix(1)) {
    const char c = line.front();
    if (!is_quoted && (c == delimiter || c == '#')) break;
    if (c != '"') {
      cell += c;
    } else if (is_quoted && line.starts_with("\"\"")) {
      cell += c;
      line.remove_prefix(1);
    } else {
      is_quoted = !is_quoted;
    }
  }
  if (is_quoted) throw std::invalid_argument("a quote is not closed; a cell must fit on one line");
  return std::string(trim(cell));
}

}  // namespace

std::string to_plain_text(std::string_view bytes) {
  reject_document_formats(bytes);
  std::string decoded;
  if (const auto encoding = detect_wide_encoding(bytes)) {
    decoded = decode_wide_text(bytes, *encoding);
    bytes = decoded;
  } else if (find_invalid_utf8(bytes)) {
    decoded = decode_windows_1252(bytes);
    bytes = decoded;
  }
  if (bytes.find('\0') != std::string_view::npos) {
    throw std::invalid_argument("the file contains NUL bytes; save it as plain text in UTF-8");
  }
  return replace_special_characters(bytes);
}

std::string_view take_line(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find('\n'));
  text.remove_prefix(std::min(line.size() + 1, text.size()));
  return line;
}

std::vector<std::string> split_csv_line(std::string_view line, char delimiter,
                                        std::size_t cells_max) {
  std::vector<std::string> cells;
  for (std::size_t column = 0;; ++column) {
    std::string cell = take_csv_cell(line, delimiter);
    if (column == 0 && cell.starts_with('#')) break;  // a comment that a spreadsheet quoted
    if (!cell.empty()) {
      if (column >= cells_max) {
        throw std::invalid_argument(
            fmt::format("the row exceeds the limit of {} cells", cells_max));
      }
      cells.resize(column);
      cells.push_back(std::move(cell));
    }
    if (!line.starts_with(delimiter)) break;
    line.remove_prefix(1);
  }
  return cells;
}

bool is_csv_delimiter_hint(std::string_view line) {
  if (line.starts_with('"')) line.remove_prefix(1);
  return ascii_lower(line.substr(0, 4)) == "sep=";
}

}  // namespace bruit::workbench
