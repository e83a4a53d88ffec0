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

  // It also hides each line of the value, and the forms that it has in JSON and in a URL.
  void add(std::string_view variable, std::string_view value);
  bool empty() const { return variables_.empty(); }

  // Replaces each value by ${VARIABLE}.
  std::string hide(std::string_view text) const;
  // Replaces each byte of a value by *, which keeps the layout of a packet or a file. Returns
  // nothing if the bytes have no value.
  std::optional<std::string> blank(std::string_view bytes) const;
  // Where `text`, whose rest is still to come, can be cut without cutting a value.
  std::size_t safe_end_of(std::string_view text) const;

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
