// Reads the files of a project for `bruit init`, and expands the variables in them as Compose does.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/application/init/draft.h"

namespace bruit::application {

inline constexpr std::size_t project_file_bytes_max = std::size_t{256} << 10U;
// Of the values of all variables that one project expands.
inline constexpr std::size_t expanded_bytes_max = std::size_t{1} << 20U;

// Returns it with LF line ends. Throws std::invalid_argument, which names the file.
std::string read_project_file(const std::filesystem::path& path);

// Its functions throw std::invalid_argument.
class Interpolation {
 public:
  // It reads the project's .env, if there is one. `draft` outlives the object.
  explicit Interpolation(ApplicationDraft& draft);

  // Replaces $NAME, ${NAME}, ${NAME:-default} and the other forms of Compose, and $$ by $.
  std::string expand(std::string_view text) { return expand(text, Marks::none); }
  // The same, but with the marks of the draft's references instead of the values. With
  // Marks::of_values, a default takes the place of its variable if that is not set now.
  enum class Marks : std::uint8_t { none, of_values, of_all };
  std::string expand(std::string_view text, Marks marks);
  // A variable that the last of these calls has read as empty, for lack of a value and a default.
  const std::string& unset_in_last_text() const { return last_unset_; }
  // The variables whose values that call has taken.
  const Variables& values_in_last_text() const { return last_values_; }
  // The environment of this process comes before .env.
  std::optional<std::string> find(const std::string& name) const;
  const Variables& dot_env() const { return dot_env_; }
  // Adds the lines NAME=value of a file. An error names the file and the line.
  void read_env_file(const std::filesystem::path& path, Variables& variables);
  // Sets the variables of these files of the project to the marks of their references.
  void refer_to_env_files(const std::vector<std::string>& files, Variables& variables);

 private:
  std::string expand(std::string_view text, std::size_t depth, Marks marks = Marks::none);
  std::string mark_of(std::string_view inner, const std::string& value);
  std::string expand_braces(std::string_view inner, std::size_t depth);
  std::string take_value(std::string_view& text);

  ApplicationDraft& draft_;
  Variables dot_env_;
  const Variables* being_read_ = nullptr;  // Its earlier lines count too.
  std::set<std::string> unset_;
  std::string last_unset_;
  Variables last_values_;
  std::size_t values_taken_ = 0;  // from the environment or from a file
  std::size_t expanded_bytes_ = 0;
};

}  // namespace bruit::application
