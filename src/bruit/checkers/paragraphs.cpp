#include "bruit/checkers/paragraphs.h"

#include <algorithm>
#include <utility>

namespace bruit::workbench {

void Paragraphs::add(std::string line) {
  if (paragraphs_.empty()) paragraphs_.emplace_back();
  paragraphs_.back().push_back({.text = std::move(line)});
}

void Paragraphs::add_introduction(std::string line) {
  add(std::move(line));
  paragraphs_.back().back().is_introduction = true;
}

void Paragraphs::end_paragraph() {
  if (!paragraphs_.empty()) paragraphs_.emplace_back();
}

std::string Paragraphs::text() const {
  std::string text;
  for (const std::vector<Line>& lines : paragraphs_) {
    if (!text.empty()) text += '\n';
    for (const Line& line : lines) text += line.text + '\n';
  }
  return text;
}

std::vector<std::string> Paragraphs::summary(std::size_t lines_max) const {
  std::vector<std::string> summary;
  bool has_example = false;
  for (std::vector<Line> lines : paragraphs_) {
    const std::size_t room = lines_max - summary.size();
    if (lines.size() > room) {
      std::erase_if(lines, [](const Line& line) { return line.is_introduction; });
    }
    const std::size_t shown = std::min({lines.size(), room, has_example ? 1 : room});
    has_example = has_example || lines.size() > 1;
    for (std::size_t i = 0; i < shown; ++i) {
      const std::string& text = lines[i].text;
      summary.push_back(text.substr(text.find_first_not_of(' ')));
    }
  }
  return summary;
}

}  // namespace bruit::workbench
