#include "bruit/sandbox/linux/inspection/mappings.h"

#include <unistd.h>

#include <fstream>
#include <sstream>

namespace bruit::sandbox {

std::vector<ProcessMapping> mappings_of(const Tracee& tracee, MappingDetails details) {
  std::vector<ProcessMapping> mappings;
  std::ifstream file(tracee.proc_path(details == MappingDetails::included ? "smaps" : "maps"));
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with("Anonymous:") || line.starts_with("Swap:")) {
      if (!line.ends_with(" 0 kB")) mappings.back().has_own_pages = true;
    } else if (line.starts_with("VmFlags:")) {
      mappings.back().flags = line.substr(line.find(':') + 1) + " ";
    } else if (line.find('-') < line.find(' ')) {
      ProcessMapping& mapping = mappings.emplace_back();
      char dash = 0;
      std::string device;
      std::istringstream fields(line);
      fields >> std::hex >> mapping.begin >> dash >> mapping.end >> mapping.mode >>
          mapping.offset >> device >> std::dec >> mapping.inode >> std::ws;
      std::getline(fields, mapping.path);
    }
  }
  return mappings;
}

std::vector<ProcessMapping> readable_mappings_of(const Tracee& tracee) {
  std::vector<ProcessMapping> mappings = mappings_of(tracee);
  std::erase_if(mappings, [](const ProcessMapping& each) {
    return each.has_flag("dd") || !each.has_flag("rd");
  });
  return mappings;
}

std::string link_of_mapping(const Tracee& tracee, const ProcessMapping& mapping) {
  std::ostringstream range;
  range << "map_files/" << std::hex << mapping.begin << '-' << mapping.end;
  std::string link = tracee.proc_path(mapping.has_file() ? "root" + mapping.path : range.str());
  return ::access(link.c_str(), R_OK) == 0 ? link : std::string();
}

}  // namespace bruit::sandbox
