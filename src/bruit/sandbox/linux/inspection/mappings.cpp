#include "bruit/sandbox/linux/inspection/mappings.h"

#include <unistd.h>

#include <fstream>
#include <sstream>

namespace bruit::sandbox {

std::vector<ProcessMapping> readable_mappings_of(const Tracee& tracee) {
  std::vector<ProcessMapping> mappings;
  std::ifstream file(tracee.proc_path("smaps"));
  for (std::string line; std::getline(file, line);) {
    std::istringstream fields(line);
    std::string word;
    if (line.starts_with("Anonymous:") || line.starts_with("Swap:")) {
      Word size = 0;
      if (fields >> word >> size && size > 0) mappings.back().has_own_pages = true;
    } else if (line.starts_with("VmFlags:")) {  // the last line of an entry
      if (line.contains(" dd") || !line.contains(" rd")) mappings.pop_back();
    } else if (line.find('-') < line.find(' ')) {
      ProcessMapping& mapping = mappings.emplace_back();
      char dash = 0;
      fields >> std::hex >> mapping.begin >> dash >> mapping.end >> mapping.mode >>
          mapping.offset >> word >> word >> std::ws;
      std::getline(fields, mapping.path);
    }
  }
  return mappings;
}

std::string link_of_mapping(const Tracee& tracee, const ProcessMapping& mapping) {
  std::ostringstream range;
  range << "map_files/" << std::hex << mapping.begin << '-' << mapping.end;
  std::string link = tracee.proc_path(mapping.has_file() ? "root" + mapping.path : range.str());
  return ::access(link.c_str(), R_OK) == 0 ? link : std::string();
}

}  // namespace bruit::sandbox
