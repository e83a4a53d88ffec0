#include "bruit/checkers/history/history_io.h"

#include <ostream>

#include <fmt/format.h>

namespace bruit::workbench {
namespace {

// Visitor: appends the EDN text of an operation's value.
struct ValuePrinter {
  std::string& out;
  const ElementTable& elements;

  void operator()(const Nil&) const { out += "nil"; }
  void operator()(ElementId element) const { out += elements.text(element); }
  void operator()(const ElementList& list) const {
    out += '[';
    bool first = true;
    for (const ElementId element : list) {
      if (!first) out += ' ';
      first = false;
      out += elements.text(element);
    }
    out += ']';
  }
  void operator()(const Edn& edn) const { append_edn(out, edn); }
};

void append_value(std::string& out, const OpValue& value, const ElementTable& elements) {
  std::visit(ValuePrinter{out, elements}, value);
}

void append_process(std::string& out, Process process) {
  if (process.is_nemesis()) {
    out += ":nemesis";
  } else {
    out += fmt::format("{}", process.id);
  }
}

// One line of history.edn, its line feed included.
void append_edn_line(std::string& out, const Op& op, const ElementTable& elements) {
  out += fmt::format("{{:index {}, :time {}, :type :{}, :process ", op.index, op.time.count(),
                     to_string(op.type));
  append_process(out, op.process);
  out += ", :f :";
  out += op.f;
  out += ", :value ";
  append_value(out, op.value, elements);
  if (op.final) out += ", :final? true";
  if (const auto* const more = op.more.get_if<EdnMap>()) {
    for (const EdnEntry& entry : more->entries) {
      out += ", ";
      append_edn(out, entry.key);
      out += ' ';
      append_edn(out, entry.value);
    }
  }
  if (!op.error.is_nil()) {
    out += ", :error ";
    append_edn(out, op.error);
  }
  out += "}\n";
}

// Each read of a set lists all values, and history.edn has them already. The remark makes the row
// invalid, so that no program checks what is left of it.
void append_abbreviated(std::string& out, const ElementList& list, const ElementTable& elements) {
  const auto text = [&](std::size_t place) -> const std::string& {
    return elements.text(list[place]);
  };
  const std::size_t size = list.size();
  out += fmt::format("[{} {} {} ... {} {} {}] ({} values, see history.edn)", text(0), text(1),
                     text(2), text(size - 3), text(size - 2), text(size - 1), size);
}

// As jepsen.util/prn-op prints it, except for a long read.
void append_txt_line(std::string& out, const Op& op, const ElementTable& elements) {
  append_process(out, op.process);
  out += fmt::format("\t:{}\t:{}\t", to_string(op.type), op.f);
  constexpr std::size_t listed_max = 100;
  if (const auto* list = std::get_if<ElementList>(&op.value); list && list->size() > listed_max) {
    append_abbreviated(out, *list, elements);
  } else {
    append_value(out, op.value, elements);
  }
  if (!op.error.is_nil()) {
    out += '\t';
    append_edn(out, op.error);
  }
  out += '\n';
}

template <typename AppendLine>
void write_lines(std::ostream& out, const History& history, AppendLine append_line) {
  constexpr std::size_t chunk = 1 << 16;
  std::string text;
  const auto flush = [&] {
    out.write(text.data(), static_cast<std::streamsize>(text.size()));
    text.clear();
  };
  for (const Op& op : history.ops) {
    append_line(text, op, history.elements);
    if (text.size() >= chunk) flush();
  }
  flush();
}

}  // namespace

Edn to_edn(const Op& op, const ElementTable& elements) {
  EdnMap map;
  map.set("index", op.index);
  map.set("time", op.time.count());
  map.set("type", Edn::keyword(to_string(op.type)));
  map.set("process", op.process.is_nemesis() ? Edn::keyword("nemesis") : Edn(op.process.id));
  map.set("f", Edn::keyword(op.f));
  map.set("value", value_edn(op, elements));
  if (op.final) map.set("final?", true);
  if (const auto* const more = op.more.get_if<EdnMap>()) {
    map.entries.insert(map.entries.end(), more->entries.begin(), more->entries.end());
  }
  if (!op.error.is_nil()) map.set("error", op.error);
  return map;
}

Edn value_edn(const Op& op, const ElementTable& elements) {
  struct ToEdn {
    const ElementTable& elements;

    Edn operator()(const Nil&) const { return {}; }
    Edn operator()(ElementId element) const { return elements.value(element); }
    Edn operator()(const ElementList& list) const {
      EdnVector items;
      items.items.reserve(list.size());
      for (const ElementId element : list) items.items.push_back(elements.value(element));
      return items;
    }
    Edn operator()(const Edn& edn) const { return edn; }
  };
  return std::visit(ToEdn{elements}, op.value);
}

void write_history_edn(std::ostream& out, const History& history) {
  write_lines(out, history, append_edn_line);
}

void write_history_txt(std::ostream& out, const History& history) {
  write_lines(out, history, append_txt_line);
}

HistoryError::HistoryError(std::string_view file, std::size_t line, std::string_view problem)
    : std::runtime_error(line == 0 ? fmt::format("{}: {}", file, problem)
                                   : fmt::format("{}:{}: {}", file, line, problem)) {}

}  // namespace bruit::workbench
