// KeyLog: the rows of the keys, by serial, as a log of additions and drops in Table::keys.
//
// K1 Append  A transaction appends its items in chunks, so it touches no page of an older row. An
//            added row counts unless a later item drops its serial.
// K2 Sweep   A lap goes through the log from its front. It removes the drops that preceded its
//            start, and the rows that those drop. The other rows keep their order.
// K3 Pace    While the log holds a drop, a transaction pays for sweeping twice the bytes that it
//            appends or drops, whichever is more. A dropped row counts with the average size. The
//            log therefore tends to about twice the size of the rows that count.
//
// A row of format 3 has its serial as its id, and reads as a chunk of one addition.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "bruit/journal/bytes.h"
#include "bruit/journal/rows.h"
#include "bruit/journal/serials.h"

namespace bruit::journal::schema {

// How much a transaction sweeps.
enum class Sweep : std::uint8_t {
  none,
  paced,  // as K3 says, but it writes at most 1 MiB more for that than it has appended
  forced  // one step that fits into log_bytes_min (database/space.h), paid for or not
};

class KeyLog {
  struct Progress {
    std::uint64_t next_chunk = 1;
    std::uint64_t cursor = 0;      // the lap continues at this id; zero if it has not started
    std::uint64_t serial_end = 0;  // above the serial of every row in the log
    std::int64_t rows = 0;         // in the log, including the dropped ones
    std::int64_t row_bytes = 0;    // of those
    std::int64_t credit = 0;       // the bytes of sweeping that are paid for
  };

  // Builds one row of the table.
  class Chunk {
   public:
    void append(std::uint64_t serial, std::string_view row);  // an empty row is a drop
    std::int64_t size() const { return std::ssize(out_.bytes()); }
    // Stores the chunk, and starts an empty one.
    void put(Rows& rows, std::uint64_t id);

   private:
    Encoder out_;
    std::uint64_t previous_ = 0;
  };

 public:
  struct Change {
    Progress progress;
    std::vector<std::uint64_t> appended_drops{};
    std::vector<std::uint64_t> swept_drops{};
  };

  // Changes the table between Rows::begin() and Rows::finish(). The KeyLog stays as it is, so a
  // failed transaction needs no undoing.
  class Writer {
   public:
    Writer(const KeyLog& log, Rows& rows) : log_(log), rows_(rows), change_{log.progress_} {}

    // Replaces a row of the same serial. `row` is not empty.
    void add(std::uint64_t serial, std::string_view row);
    void drop(std::uint64_t serial);  // the log need not hold it
    // Returns what apply() needs after the commit.
    Change finish(Sweep how);

   private:
    void append(std::uint64_t serial, std::string_view row);
    void end_chunk();
    void sweep(std::int64_t read_max, std::int64_t written_max);

    const KeyLog& log_;
    Rows& rows_;
    Change change_;
    Chunk chunk_;
    std::int64_t appended_ = 0;  // bytes
    std::int64_t dropped_ = 0;   // bytes, as estimated
  };

  using Visitor = std::function<void(std::uint64_t serial, std::string_view row)>;

  // Reads the table, and returns the number of rows that count. Throws Damage.
  std::size_t load(Rows& rows);
  // Visits the rows that count, oldest first. Only directly after load().
  void scan(Rows& rows, const Visitor& visit) const;
  void apply(const Change& change);

  bool has_rows() const { return progress_.rows > 0; }
  bool has_drops() const { return !sweeping_.empty(); }

 private:
  Progress progress_;
  Serials sweeping_;  // the drops that the lap has yet to pass
  Serials waiting_;   // the later ones; empty while the lap has not started
};

}  // namespace bruit::journal::schema
