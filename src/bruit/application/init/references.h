// References: what a draft has in place of the values of the environment and of env files.
//
// Such a value may be a secret, and bruit.toml is meant for version control. So the texts of a
// draft have a mark for it, which join_words() turns into a variable of the shell, and to_toml()
// into a reference that each run resolves.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace bruit::application {

using Variables = std::map<std::string, std::string>;

// A text is a series of these.
struct TextPart {
  enum class Kind : char { literal, mark, split_mark };  // The last stands for any number of words.

  Kind kind = Kind::literal;
  std::string text{};  // of a mark: the name of its variable of the shell
};
std::vector<TextPart> parts_of(std::string_view text);
std::string to_text(const TextPart& part);

struct Reference {
  std::string variable;                  // that it names first
  std::string expression{};              // as in Compose; empty if it has `env_files`
  std::vector<std::string> env_files{};  // of which the last that sets `variable` counts
  std::string value{};                   // at present

  friend bool operator==(const Reference&, const Reference&) = default;
};

class References {
 public:
  // Returns its mark.
  std::string add(const Reference& reference);
  const Reference& at(const TextPart& mark) const { return by_name_.at(mark.text); }
  // The text with the present values, which must reach no file and no message.
  std::string resolved(std::string_view text) const;
  // The variables that a shell command needs, each with its mark.
  Variables needed_by(std::string_view command) const;

 private:
  std::map<std::string, Reference> by_name_;
};

}  // namespace bruit::application
