#include "bruit/journal/chunk_index.h"

#include <algorithm>

namespace bruit::journal {

void ChunkIndex::Pieces::add(std::uint64_t stream, std::uint64_t item, std::uint64_t chunk) {
  const auto extends = [&](Piece& piece) {
    if (piece.stream != stream || piece.chunk != chunk || piece.end != item) return false;
    ++piece.end;
    return true;
  };
  if (!pieces_.empty() && extends(pieces_.back())) return;
  const auto [latest, is_new] = latest_.try_emplace(stream, 0);
  if (!is_new && extends(pieces_[latest->second])) return;
  latest->second = pieces_.size();
  pieces_.push_back({stream, item, item + 1, chunk});
}

void ChunkIndex::add(const Piece& piece) {
  Stream& stream = streams_[piece.stream];
  stream.emplace_hint(stream.end(), piece.end, piece);
  ++pieces_in_[piece.chunk];
}

void ChunkIndex::cut(const Cut& cut) {
  const auto found = streams_.find(cut.stream);
  if (found == streams_.end()) return;
  Stream& stream = found->second;
  for (; !stream.empty() && stream.begin()->first <= cut.first; stream.erase(stream.begin())) {
    const std::uint64_t chunk = stream.begin()->second.chunk;
    if (--pieces_in_[chunk] == 0) pieces_in_.erase(chunk);
  }
  if (stream.empty()) {
    streams_.erase(found);
  } else {
    Piece& oldest = stream.begin()->second;
    oldest.first = std::max(oldest.first, cut.first);
  }
}

std::vector<std::uint64_t> ChunkIndex::dead_after(std::span<const Cut> cuts) const {
  std::vector<std::uint64_t> dead;
  std::unordered_map<std::uint64_t, std::size_t> dropped;
  for (const Cut& cut : cuts) {
    const auto found = streams_.find(cut.stream);
    if (found == streams_.end()) continue;
    for (const auto& [end, piece] : found->second) {
      if (end > cut.first) break;
      if (++dropped[piece.chunk] == pieces_in_.at(piece.chunk)) dead.push_back(piece.chunk);
    }
  }
  return dead;
}

std::uint64_t ChunkIndex::count_below(const Cut& cut) const {
  const auto found = streams_.find(cut.stream);
  if (found == streams_.end()) return 0;
  std::uint64_t count = 0;
  for (const auto& [end, piece] : found->second) {
    if (piece.first >= cut.first) break;
    count += std::min(end, cut.first) - piece.first;
  }
  return count;
}

bool ChunkIndex::outlasts(const Cut& cut) const {
  const auto found = streams_.find(cut.stream);
  return found != streams_.end() && found->second.rbegin()->first > cut.first;
}

bool ChunkIndex::has_overlap() const {
  const auto overlap = [](const auto& a, const auto& b) { return b.second.first < a.second.end; };
  return std::ranges::any_of(streams_, [&](const auto& stream) {
    return std::ranges::adjacent_find(stream.second, overlap) != stream.second.end();
  });
}

}  // namespace bruit::journal
