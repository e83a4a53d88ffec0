// ComposeValues: reads the values of a Compose file in all their forms, and expands their
// variables.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "bruit/application/init/project_files.h"
#include "bruit/application/init/volume_plan.h"
#include "bruit/application/init/yaml_tree.h"

namespace bruit::application {

// Its functions throw std::invalid_argument, whose text names the file and the line.
class ComposeValues {
 public:
  // `draft` outlives the object.
  explicit ComposeValues(ApplicationDraft& draft) : draft_(draft), variables_(draft) {}

  // Only the commands and the variables of a service have marks. Its names, ports and paths define
  // the test, and so get the present values.
  std::string text_of(const Yaml& value, Interpolation::Marks marks = Interpolation::Marks::none);
  // A null value is false.
  bool truth_of(const Yaml& value);
  // A single value stands for a list of one.
  static std::vector<const Yaml*> items_of(const Yaml& value);
  // Compose splits a command as a shell does, but runs no shell.
  std::vector<std::string> words_of(const Yaml& value);
  // A mount comes before those within it. Of two with one target, the later counts.
  std::vector<ComposeMount> mounts_of(const Yaml& service);
  void read_environment(const std::string& name, const Yaml& service, Variables& variables);
  // Without `test`, it keeps `words`, which are those of the Dockerfile.
  void read_health_check(const Yaml& check, std::vector<std::string>& words);

  // Lists a part of a service that the draft lacks.
  void leave_out(const std::string& service, std::string_view what);
  const Interpolation& variables() const { return variables_; }

 protected:
  ApplicationDraft& draft_;

 private:
  ComposeMount mount_of(const Yaml& volume);
  void inherit(const std::string& variable, Variables& variables);

  Interpolation variables_;
};

}  // namespace bruit::application
