// Reads a YAML document of bounded size into a tree. Merge keys are resolved, and every scalar
// stays the text that was written.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace bruit::application {

inline constexpr std::size_t yaml_depth_max = 32;
// The size counts each value and each byte of text, as often as aliases repeat them.
inline constexpr std::size_t yaml_expanded_size_max = 1'000'000;

struct YamlLine {
  std::string_view file{};  // It may be empty.
  std::size_t number = 1;
};

struct Yaml {
  enum class Kind : std::uint8_t { null, scalar, list, map };
  enum class Tag : std::uint8_t { none, reset, override };  // Compose's !reset and !override
  using Ref = std::shared_ptr<const Yaml>;

  Kind kind = Kind::null;
  Tag tag = Tag::none;
  YamlLine line{};
  std::string text{};
  std::vector<Ref> items{};
  std::vector<std::pair<std::string, Ref>> entries{};  // in the order of the file
  std::size_t expanded_size = 1;

  // A null value if it has no such key.
  const Yaml& operator[](std::string_view key) const;
  bool is_null() const { return kind == Kind::null; }
};

// Throws std::invalid_argument, whose text begins with "FILE: line N: ". `file` outlives the tree.
Yaml::Ref parse_yaml(const std::string& text, std::string_view file = {});
[[noreturn]] void fail_at_line(YamlLine line, std::string_view what);

}  // namespace bruit::application
