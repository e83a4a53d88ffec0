// Parses the text of an application file, and reads its values by their types.
//
// All functions throw std::invalid_argument, whose text begins with "line N: " or "the file ", and
// ends with a remedy.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/workbench/options/application.h"

#define TOML_ENABLE_FORMATTERS 0
#include <toml++/toml.h>

namespace bruit::application {

[[noreturn]] void refuse_entry(std::size_t line, std::string_view what);
// `what` follows the name of the key.
[[noreturn]] void refuse_entry(const toml::key& key, std::string_view what);
// `whose` is the table, as in "a service".
[[noreturn]] void refuse_key(const toml::key& key, const std::vector<std::string>& known,
                             std::string_view whose);

toml::table parse_toml(std::string_view text);

bool truth_of(const toml::key& key, const toml::node& node);
const toml::table& table_of(const toml::key& key, const toml::node& node);
workbench::Duration timeout_of(const toml::key& key, const toml::node& node);
workbench::Date date_of(const toml::key& key, const toml::node& node);

class ReferenceResolver;

// Reads the values that have text.
class TextValues {
 public:
  // Without a resolver, which outlives the object, a reference is checked and read as its text.
  explicit TextValues(ReferenceResolver* resolver) : resolver_(resolver) {}

  std::string text_of(const toml::key& key, const std::string& text) const;
  std::string command_of(const toml::key& key, const toml::node& node) const;
  // A single text or number stands for a list of one.
  std::vector<std::string> list_of(const toml::key& key, const toml::node& node,
                                   std::string_view example) const;
  // The names of faults as --kinds has them, each of which is a single kind or one of `groups`.
  // Commas within an entry separate names too.
  std::vector<std::string> kind_names_of(const toml::key& key, const toml::node& node,
                                         std::vector<std::string> groups) const;
  // A word of a command in an image: a text, a number or a reference, which may give several.
  std::vector<std::string> words_of(const toml::key& key, const toml::node& node) const;
  // Returns NAME=value. `has_image` holds if each host that gets the variable has an image.
  std::string variable_of(const toml::key& key, const toml::node& node, bool has_image) const;

 private:
  std::string value_of_reference(const toml::key& key, const toml::table& reference,
                                 bool is_variable) const;

  ReferenceResolver* resolver_;
};

}  // namespace bruit::application
