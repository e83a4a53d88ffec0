#include "bruit/application/init/yaml_tree.h"

#include <fmt/format.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include <algorithm>
#include <map>
#include <set>
#include <sstream>
#include <stdexcept>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/plain_text.h"
#include "bruit/text/typed_text.h"

namespace bruit::application {
namespace {

Yaml::Tag tag_of(const std::string& text) {
  if (text == "!reset") return Yaml::Tag::reset;
  return text == "!override" ? Yaml::Tag::override : Yaml::Tag::none;
}

// yaml-cpp's own tree resolves no merge key, and has no limit for aliases.
class TreeBuilder final : public YAML::EventHandler {
 public:
  explicit TreeBuilder(std::string_view file)
      : file_(file), root_(std::make_shared<const Yaml>(Yaml{.line = {file}})) {}

  Yaml::Ref root() const { return root_; }
  YamlLine line_of(const YAML::Mark& mark) const {
    return {file_, static_cast<std::size_t>(std::max(mark.line, 0)) + 1};
  }

  void OnDocumentStart(const YAML::Mark& /*mark*/) override { anchors_.clear(); }
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    add({.line = line_of(mark)}, anchor);
  }
  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& value) override {
    add({.kind = Yaml::Kind::scalar,
         .tag = tag_of(tag),
         .line = line_of(mark),
         .text = value,
         .expanded_size = 1 + value.size()},
        anchor);
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    const auto value = anchors_.find(anchor);
    if (value == anchors_.end()) fail_at_line(line_of(mark), "an alias lies within its own anchor");
    attach(value->second, line_of(mark));
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value /*style*/) override {
    open(Yaml::Kind::list, tag_of(tag), mark, anchor);
  }
  void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value /*style*/) override {
    open(Yaml::Kind::map, tag_of(tag), mark, anchor);
  }
  void OnSequenceEnd() override { close(); }
  void OnMapEnd() override { close(); }

 private:
  void open(Yaml::Kind kind, Yaml::Tag tag, const YAML::Mark& mark, YAML::anchor_t anchor) {
    if (open_.size() == yaml_depth_max) {
      fail_at_line(line_of(mark), fmt::format("the file exceeds the limit of {} levels of nesting",
                                              yaml_depth_max));
    }
    open_.emplace_back(Yaml{.kind = kind, .tag = tag, .line = line_of(mark)}, anchor);
  }

  void close() {
    auto [value, anchor] = std::move(open_.back());
    open_.pop_back();
    if (value.kind == Yaml::Kind::map) pair_up(value);
    add(std::move(value), anchor);
  }

  // A key of the map itself comes before any merged one, and an earlier merge before a later one.
  static void pair_up(Yaml& map) {
    const std::vector<Yaml::Ref> items = std::exchange(map.items, {});
    std::set<std::string_view> keys;
    std::vector<Yaml::Ref> merged;
    for (std::size_t i = 0; i + 1 < items.size(); i += 2) {
      const Yaml& key = *items[i];
      const Yaml::Ref& value = items[i + 1];
      if (key.text == "<<") {
        merged.append_range(value->items);
        merged.push_back(value);
      } else if (keys.insert(key.text).second) {
        map.entries.emplace_back(key.text, value);
      } else {
        fail_at_line(key.line, fmt::format("the key `{}` is given twice. Remove one of them",
                                           workbench::excerpt(key.text)));
      }
    }
    for (const Yaml::Ref& other : merged) {
      for (const auto& entry : other->entries) {
        if (keys.insert(entry.first).second) map.entries.push_back(entry);
      }
    }
  }

  void add(Yaml value, YAML::anchor_t anchor) {
    const auto shared = std::make_shared<const Yaml>(std::move(value));
    if (anchor != YAML::NullAnchor) anchors_[anchor] = shared;
    attach(shared, shared->line);
  }

  void attach(const Yaml::Ref& value, YamlLine line) {
    if (open_.empty()) {
      if (!root_->is_null() && !value->is_null()) {
        fail_at_line(line, "a second document begins. Keep only one in the file");
      }
      if (!value->is_null()) root_ = value;
      return;
    }
    Yaml& parent = open_.back().first;
    parent.items.push_back(value);
    parent.expanded_size += value->expanded_size;
    if (parent.expanded_size <= yaml_expanded_size_max) return;
    fail_at_line(line, fmt::format("with its aliases expanded, the file exceeds the limit of {} "
                                   "values and characters",
                                   yaml_expanded_size_max));
  }

  std::string_view file_;
  Yaml::Ref root_;
  std::vector<std::pair<Yaml, YAML::anchor_t>> open_;
  std::map<YAML::anchor_t, Yaml::Ref> anchors_;
};

// yaml-cpp may take such a line for a part of the value above it.
void refuse_tabs_before_keys(std::string_view text, std::string_view file) {
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::string_view line = take_line(text);
    const std::size_t first = line.find_first_not_of(" \t");
    if (line.starts_with('\t') && first < line.size() && line[first] != '#') {
      fail_at_line({file, number},
                   "the line is indented with a tab, which YAML forbids. Use spaces");
    }
  }
}

}  // namespace

const Yaml& Yaml::operator[](std::string_view key) const {
  static const Yaml none;
  const auto found = std::ranges::find(
      entries, key, [](const auto& each) { return std::string_view(each.first); });
  return found == entries.end() ? none : *found->second;
}

void fail_at_line(YamlLine line, std::string_view what) {
  throw std::invalid_argument(
      fmt::format("{}{}{}", line.file, line.file.empty() ? "" : ": ",
                  workbench::fit_to_show(fmt::format("line {}: {}", line.number, what))));
}

// After some errors, yaml-cpp reports empty documents without end.
Yaml::Ref parse_yaml(const std::string& text, std::string_view file) {
  constexpr int documents_max = 4;
  refuse_tabs_before_keys(text, file);
  std::istringstream stream(text);
  TreeBuilder builder(file);
  try {
    YAML::Parser parser(stream);
    for (int documents = 0; parser.HandleNextDocument(builder);) {
      if (++documents == documents_max) fail_at_line({file}, "the file is not one YAML document");
    }
  } catch (const YAML::Exception& error) {
    fail_at_line(builder.line_of(error.mark),
                 fmt::format("invalid YAML: {}. Check the indentation and the quotes", error.msg));
  }
  return builder.root();
}

}  // namespace bruit::application
