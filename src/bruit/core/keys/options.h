// The options of the keys. Members may differ in all of them.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "bruit/core/time.h"

namespace bruit::core::keys {

struct Options {
  // A client's write is refused if it makes the live keys larger than this. Each key counts with
  // its largest row that shows. Rows of peers always enter.
  std::size_t bytes_max = std::size_t{256} << 20;
  // Hidden rows wait beside those for the touches of other members (M6). When all rows exceed twice
  // `bytes_max`, a member drops the oldest expired ones for as long as these exceed one part in
  // this many of it. Otherwise it refuses writes.
  std::size_t expired_share = 8;
  // An incomplete member answers reads all the same, and tells no peer that it is complete.
  bool accepts_incomplete = false;
  // The size at which a message of updates is full.
  std::size_t message_bytes = std::size_t{256} << 10;
  // Updates that wait for earlier ones. Beyond this size they are dropped, and a sync fetches them.
  std::size_t held_bytes_max = std::size_t{16} << 20;
  // A sync compares ranges of up to this many rows. Fewer make its request larger, and its reply
  // smaller.
  std::size_t range_rows = 256;
  // A probe lists up to this many counts. Beyond that it compares digests.
  std::size_t probed_counts_max = 128;
  // A neighbour gets no updates while this much of them lacks a covering receipt. Otherwise a key
  // that changes faster than the link carries it would queue all other keys behind its old values.
  std::size_t unconfirmed_bytes_max = std::size_t{4} << 20;
  // The budget of a lap's pages doubles from the first size to the second, which all laps share.
  // Small pages keep more progress on a bad link, and large ones need fewer round trips.
  std::size_t page_bytes_min = std::size_t{32} << 10;
  std::size_t page_bytes_max = std::size_t{1} << 20;
  // This much of unstored changes starts a transaction at once, and holds back further fetches. A
  // fast link would otherwise put the whole state into one transaction, which needs twice its size
  // on the disk.
  std::size_t unstored_bytes_max = std::size_t{1} << 20;

  std::size_t all_bytes_max() const { return std::max(bytes_max, 2 * bytes_max); }  // may overflow
  std::size_t expired_bytes_max() const { return bytes_max / expired_share; }
};

}  // namespace bruit::core::keys
