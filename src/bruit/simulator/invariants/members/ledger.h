// Ledger: every value that was published, under the origin and the sequence number that it got.
//
// Two publications with the same origin and number are rivals, and their origin has forked.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "bruit/checkers/history/element_list.h"
#include "bruit/core/entry.h"
#include "bruit/simulator/invariants/members/exceptions.h"

namespace bruit::workbench {

// The position of a publication in the ledger. An older one has a lower id.
using PublicationId = std::size_t;

struct Publication {
  core::Origin origin;
  std::uint64_t sequence = 0;
  ElementId value = 0;
  std::uint32_t node = 0;  // on which it was first delivered
  // The latest publication under the same member id that the publisher remembered.
  std::optional<PublicationId> previous{};
  bool is_shared = false;  // another member has delivered it
  // Another member has counted it and has stored that count, or runs without a journal.
  bool is_replicated = false;
  bool may_be_dropped = false;
  // Set if its publisher was sole at some time while it had the value.
  std::optional<Exception> sole{};
};

class Ledger {
 public:
  std::optional<PublicationId> find(const core::Origin& origin, std::uint64_t sequence,
                                    ElementId value) const;
  PublicationId add(const Publication& publication);

  std::size_t size() const { return publications_.size(); }
  Publication& operator[](PublicationId id) { return publications_[id]; }
  const Publication& operator[](PublicationId id) const { return publications_[id]; }

  // Returns the publications with this number, oldest first. The span lasts until add().
  std::span<const PublicationId> at(const core::Origin& origin, std::uint64_t sequence) const;
  bool has_forked(const core::Origin& origin) const;

 private:
  struct Numbers {
    std::map<std::uint64_t, std::vector<PublicationId>> publications;
    bool has_forked = false;
  };

  std::vector<Publication> publications_;
  std::map<core::Origin, Numbers> origins_;
};

}  // namespace bruit::workbench
