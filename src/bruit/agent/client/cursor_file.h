// The file of `subscribe --cursor`: an id on the first line and its topic on the second.
#pragma once

#include <optional>
#include <string>

#include "bruit/agent/client/locked_file.h"
#include "bruit/agent/protocol/stream_id.h"

namespace bruit::agent {

// The functions throw std::runtime_error with a message for the user.
class CursorFile {
 public:
  // Opens or creates the file as a LockedFile.
  CursorFile(std::string path, std::string topic);

  // Returns the id that the file held when it was opened.
  std::optional<StreamId> initial() const { return initial_; }

  // Overwrites the id with one write of constant size. Only the first call waits for the disk: an
  // older id after a power failure merely repeats values.
  void save(StreamId id);

  const LockedFile& lock() const { return file_; }

 private:
  void load();

  std::string path_;
  std::string topic_;
  LockedFile file_;
  std::optional<StreamId> initial_;
  bool is_synchronized_ = false;
};

}  // namespace bruit::agent
