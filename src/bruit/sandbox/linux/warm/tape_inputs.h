// TapeInputs: the files that a segment of a tape (tape.h) has read, and that no program of the test
// had changed. A puppet skips the calls that read them, so each must be the same before it begins.
#pragma once

#include <compare>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "bruit/sandbox/linux/machine.h"
#include "bruit/sandbox/record.h"

namespace bruit::sandbox {

class TapeInputs {
 public:
  enum class Use : std::uint8_t {
    examine,  // as by stat()
    open,
    list,
    load,  // exec has read it.
  };
  struct Lookup {
    std::string path;  // absolute
    Use use = Use::examine;
    bool follows_link = true;
    int flags = 0;  // of open()

    friend auto operator<=>(const Lookup&, const Lookup&) = default;
  };

  // The tracee is any thread of the sandbox. With `has_first_files`, no earlier start of the host
  // has changed its private files, so that only an edit of the machine's files can change an input.
  TapeInputs(Machine& machine, const Tracee& tracee, bool has_first_files);

  // Call this before the call runs. Returns false if the file is no input, because it belongs to
  // the kernel or the test has changed it. A missing file is an input too.
  bool add(const Lookup& lookup);
  // The sandbox gives this name to another file, or to none. What a lookup then finds there cannot
  // be checked before the segment begins.
  void note_new_meaning(const std::string& path) { changed_names_.insert(path); }
  // Returns those that were added since the previous call.
  std::string take_record() { return std::exchange(added_, {}).bytes(); }

  // Returns false if an input of the record has changed. Otherwise the sandbox notes their use.
  bool reuse(std::string_view record) const;

 private:
  // These two return nothing if the file is no input.
  std::optional<std::size_t> version_in_sandbox(const Lookup& lookup) const;
  std::optional<std::size_t> version_of_changed_directory(struct stat directory) const;
  // Returns nothing if the machine's file does not decide.
  std::optional<std::size_t> version_on_machine(const Lookup& lookup) const;
  bool has_changed_name(std::string_view path) const;

  Machine& machine_;
  Descriptor root_;
  bool has_first_files_;
  FileTime began_;  // on the sandbox's wall clock
  std::set<Lookup> known_;
  std::set<std::string, std::less<>> changed_names_;
  RecordWriter added_;
};

}  // namespace bruit::sandbox
