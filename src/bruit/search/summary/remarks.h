// Remarks: all that tests have reported beside their violations.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>

namespace bruit::workbench {

// A warning or a note of one test.
struct Remark {
  std::string kind;
  bool is_warning = false;
  std::string text{};
  // Remarks of a kind share an example if this is the same, apart from its numbers.
  std::string message{};
};

struct Remarks {
  struct Example {
    std::uint64_t runs = 0;
    std::string text;
  };
  struct Kind {
    static constexpr std::size_t examples_max = 100;

    std::uint64_t runs = 0;                   // that had at least one such remark
    std::string first;                        // the text of the first
    std::map<std::string, Example> examples;  // by Remark::message, without its numbers

    void add(const std::string& key, const Example& example);
  };

  std::map<std::string, Kind> warnings;
  std::map<std::string, Kind> notes;
  // For each assertion, by its name: whether it should have held, and did in no test.
  std::map<std::string, bool> never_held;

  // `assertions` is that test's `never_held`.
  void add_test(std::span<const Remark> remarks, const std::map<std::string, bool>& assertions);
  // `other` is of other tests.
  void add(const Remarks& other);
};

}  // namespace bruit::workbench
