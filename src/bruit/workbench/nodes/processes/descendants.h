// Descendants: the processes that a process has started, and those that they have started.
//
// On Linux, AdoptOrphans makes this process the parent of a descendant whose parent has ended.
// Elsewhere such an orphan is found only while it stays in the process group of another descendant.
#pragma once

#include <sys/types.h>

#include <functional>
#include <string>
#include <vector>

namespace bruit::workbench {

struct Descendant {
  pid_t pid = 0;
  pid_t ancestor = 0;   // the child of the process that was asked for, through which it descends
  std::string command;  // as in ps: "python3 node.py". Only lasting_descendants() sets it
};

// Of `process`, its children included; what has ended and waits for its parent is left out. Lists
// all processes of the machine once.
std::vector<Descendant> descendants_of(pid_t process);

// Those of this process that `counts` and that are no command of a script which is just passing by:
// they are there now and 50 ms later. By process id.
std::vector<Descendant> lasting_descendants(const std::function<bool(const Descendant&)>& counts);

// Waits until a child of this process has ended, whatever signals come meanwhile, and buries it: its
// status, as from waitpid.
int wait_for_end(pid_t child);

// While such an object lives, orphans among this process's descendants become its children.
class AdoptOrphans {
 public:
  AdoptOrphans();
  ~AdoptOrphans();
  AdoptOrphans(const AdoptOrphans&) = delete;
  AdoptOrphans& operator=(const AdoptOrphans&) = delete;

 private:
  bool before_;
};

}  // namespace bruit::workbench
