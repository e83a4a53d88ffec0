// Paragraphs: the explanation of a history of transactions or logs, with one paragraph for each
// kind of anomaly. It keeps its structure, so that a summary needs no knowledge of its wording.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace bruit::workbench {

class Paragraphs {
 public:
  // Appends a line, with its indentation and without a line feed, to the last paragraph.
  void add(std::string line);
  // The same for a line that only gives a transaction its name. A summary may omit it, because the
  // lines after it repeat what the transaction did.
  void add_introduction(std::string line);
  // The next line begins a paragraph. It has no effect before the first line.
  void end_paragraph();

  bool empty() const { return paragraphs_.empty(); }
  // Each line ends with a line feed, and an empty line separates two paragraphs.
  std::string text() const;
  // At most `lines_max` lines without their indentation: the first example as far as there is room,
  // and the first line of each later paragraph.
  std::vector<std::string> summary(std::size_t lines_max) const;

 private:
  struct Line {
    std::string text;
    bool is_introduction = false;
  };

  std::vector<std::vector<Line>> paragraphs_;
};

}  // namespace bruit::workbench
