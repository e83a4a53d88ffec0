// Damage: the content of a journal is not what was written. JournalFile adds the file's name and
// the remedy.
#pragma once

#include <stdexcept>

namespace bruit::journal {

class Damage : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

}  // namespace bruit::journal
