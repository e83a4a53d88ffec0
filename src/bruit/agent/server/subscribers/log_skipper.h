// LogSkipper: moves a subscriber that reads the log past the messages of other topics.
//
// If each of N returning subscribers passed the messages of all N, a restart would cost N squared.
// The skipper merges the indexes of the subscriber's topics instead, so that a message costs a few
// logarithmic steps. It skips nothing where reading every message is cheaper.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/agent/server/subscribers/subscribed_names.h"
#include "bruit/mesh/mesh.h"

namespace bruit::agent {

class LogSkipper {
 public:
  // Whether skip() may follow without another plan().
  bool covers(mesh::Cursor after) const { return after < until_; }
  // Prepares for the part of the log from `after` to `until`.
  void plan(const mesh::Mesh& mesh, const SubscribedNames& names, mesh::Cursor after,
            mesh::Cursor until);
  // Returns `after`, or a later cursor up to which the names have no message and the log no gap.
  // Successive calls pass ascending cursors.
  mesh::Cursor skip(const mesh::Mesh& mesh, mesh::Cursor after);

 private:
  struct Source {
    mesh::Cursor next;  // of the topic's next message, or of the next gap
    mesh::Space space;
    std::string topic;
  };

  bool add_matches(const mesh::Mesh& mesh, const TopicSet& patterns, std::size_t effort);
  // Returns whether the source has a further item.
  bool advance(const mesh::Mesh& mesh, Source& source, mesh::Cursor after);

  std::vector<Source> sources_;  // a heap with the lowest `next` first; empty unless `skips_`
  mesh::Cursor until_;           // no `next` is above it
  bool skips_ = false;
};

}  // namespace bruit::agent
