#include "bruit/workbench/hunt/summary/leaked_state.h"

#include <fmt/format.h>

#include "bruit/workbench/basics/excerpt.h"
#include "bruit/workbench/basics/phrases.h"

namespace bruit::workbench {
namespace {

std::string list_of_paths(const std::set<std::string>& paths) {
  std::vector<std::string> shown;
  shown.reserve(paths.size());
  for (const std::string& path : paths) shown.push_back(excerpt(path));
  return enumerate(shown);
}

}  // namespace

std::vector<std::string> LeakedState::add(const FileUses& uses) {
  std::vector<std::string> leaked = uses.spared;
  spared_.insert(uses.spared.begin(), uses.spared.end());
  for (const std::string& path : uses.observed) {
    if (!left_.contains(path)) continue;
    inherited_.insert(path);
    leaked.push_back(path);
  }
  for (const std::string& path : uses.left) {
    left_.insert({path, path.substr(0, path.rfind('/') + 1)});
  }
  return leaked;
}

std::string LeakedState::describe() const {
  std::string text;
  if (!inherited_.empty()) {
    text = fmt::format("A test used {}, which an earlier test had left behind. ",
                       list_of_paths(inherited_));
  }
  if (!spared_.empty()) {
    text += fmt::format("After a power cut, a program read {} again, which no power cut reaches. ",
                        list_of_paths(spared_));
  }
  if (text.empty()) return text;
  return text +
         "Keep all state in $BRUIT_DIR, or accept the risk by adding files = \"shared\" to the "
         "application's file, which lets services change any real file. A service may keep its "
         "state anywhere if it has private files, which need version = 2 and mount namespaces.";
}

}  // namespace bruit::workbench
