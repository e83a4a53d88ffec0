// VersionOrder: in which order the elements of a list were appended, as far as that is known.
//
// Every read tells the order of what it found, so the longest read of a key is the order of its
// versions. Elements that nobody read have no place in it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "bruit/checkers/txn/key_numbers.h"
#include "bruit/checkers/txn/lists/list_records.h"

namespace bruit::workbench::txn {

// Made once and used for one key after the other, so that its memory is used again.
struct VersionOrder {
  List longest;                      // the read that it comes from; empty if there was none
  std::vector<Atom> versions;        // the same without repetitions
  std::size_t first_repetition = 0;  // in `longest`: of an element that was there before
  bool diverges = false;             // there are reads that it does not begin with
  ElementIndex slots;                // of each version: its position in `versions`, from 1

  // Takes the order of another key.
  void find(const ListRecords& records, std::uint32_t key);

 private:
  void find_longest(const ListRecords& records, std::uint32_t key);
  void take_only_append(const ListRecords& records, std::uint32_t key);
};

// Whose reads count.
enum class Readers : std::uint8_t { possible, all };

// The distinct lists that were read of a key, none of them empty, by length; those of equal length
// as the original has them. Each as the position of a read in TxnHistory::mops().
std::vector<std::uint32_t> sorted_reads(const ListRecords& records, std::uint32_t key,
                                        Readers readers);

// A list without its repetitions.
std::vector<Atom> distinct(List list);

}  // namespace bruit::workbench::txn
