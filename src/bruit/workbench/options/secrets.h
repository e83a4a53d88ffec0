// Secrets: the values that the references of an application file have read. bruit removes them from
// all that it prints or stores of a test.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace bruit::workbench {

class Secrets {
 public:
  // A shorter value, such as "true" or a port, would also replace much that is not secret.
  static constexpr std::size_t size_min = 8;

  // These parts of the value are hidden too: each line, the password of a URL, and the beginning
  // and the end where a test runner has shortened it. Any sign in it may be escaped, as in a URL,
  // in JSON or in HTML.
  void add(std::string_view variable, std::string_view value);
  bool empty() const { return variables_.empty(); }

  // Replaces each value by ${VARIABLE}.
  std::string hide(std::string_view text) const;
  // Replaces each byte of a value by *, which keeps the layout of a packet or a file. Returns
  // nothing if the bytes have no value.
  std::optional<std::string> blank(std::string_view bytes) const;
  // The last position up to `limit` at which `text` can be cut without cutting a value. The text
  // may end within one.
  std::size_t safe_cut_of(std::string_view text, std::size_t limit) const;

 private:
  struct Occurrence {
    std::size_t end = 0;
    const std::string* variable = nullptr;
  };

  // By their beginnings. They may overlap.
  std::map<std::size_t, Occurrence> occurrences_in(std::string_view text) const;

  std::map<std::string, std::string, std::less<>> variables_;  // by the text to hide
};

}  // namespace bruit::workbench
