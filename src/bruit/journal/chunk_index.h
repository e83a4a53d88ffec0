// ChunkIndex: which chunks hold which retained items, so that a write finds the chunks to delete in
// time proportional to their number.
//
// A stream is a sequence of numbered items: the entries of one origin, or the positions of the
// feed. A chunk holds pieces of any streams, and is dead when all of them have been cut off.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <unordered_map>
#include <vector>

namespace bruit::journal {

class ChunkIndex {
 public:
  struct Piece {
    std::uint64_t stream = 0;
    std::uint64_t first = 0;
    std::uint64_t end = 0;
    std::uint64_t chunk = 0;
  };
  // Drops the items of `stream` below `first`.
  struct Cut {
    std::uint64_t stream = 0;
    std::uint64_t first = 0;
  };

  // Joins single items to pieces.
  class Pieces {
   public:
    void add(std::uint64_t stream, std::uint64_t item, std::uint64_t chunk);
    const std::vector<Piece>& all() const { return pieces_; }

   private:
    std::vector<Piece> pieces_;
    std::unordered_map<std::uint64_t, std::size_t> latest_;  // by stream
  };

  void add(const Piece& piece);
  void cut(const Cut& cut);

  // Returns the chunks that `cuts` would leave dead. Each stream occurs once in `cuts`.
  std::vector<std::uint64_t> dead_after(std::span<const Cut> cuts) const;
  // Returns the number of retained items that `cut` would drop.
  std::uint64_t count_below(const Cut& cut) const;
  // Whether the stream has an item that `cut` would leave.
  bool outlasts(const Cut& cut) const;
  bool is_live(std::uint64_t chunk) const { return pieces_in_.contains(chunk); }
  bool has_overlap() const;

 private:
  using Stream = std::multimap<std::uint64_t, Piece>;  // by Piece::end

  std::unordered_map<std::uint64_t, Stream> streams_;
  std::unordered_map<std::uint64_t, std::size_t> pieces_in_;  // by chunk
};

}  // namespace bruit::journal
