// What a kind of anomaly is and what a consistency model promises, for who meets them for the first
// time.
#pragma once

#include <string_view>

#include "bruit/checkers/txn/anomaly.h"
#include "bruit/checkers/txn/consistency_model.h"

namespace bruit::workbench::txn {

inline std::string_view meaning(Anomaly kind) {
  switch (kind) {
    case Anomaly::G0:
    case Anomaly::G0_process:
    case Anomaly::G0_realtime:
      return "transactions overwrote each other's writes, so no serial order exists";
    case Anomaly::G1a:
      return "a transaction read a write of a failed transaction";
    case Anomaly::G1b:
      return "a transaction read an intermediate write of another transaction";
    case Anomaly::G1c:
    case Anomaly::G1c_process:
    case Anomaly::G1c_realtime:
      return "transactions saw or overwrote each other's writes, so no serial order exists";
    case Anomaly::G_single_item:
    case Anomaly::G_single_item_process:
    case Anomaly::G_single_item_realtime:
      return "a transaction missed a write that came before it";
    case Anomaly::G_nonadjacent_item:
    case Anomaly::G_nonadjacent_item_process:
    case Anomaly::G_nonadjacent_item_realtime:
      return "transactions missed writes that came before them";
    case Anomaly::G2_item:
    case Anomaly::G2_item_process:
    case Anomaly::G2_item_realtime:
      return "transactions missed each other's writes, so no serial order exists";
    case Anomaly::cyclic_versions:
      return "the values of a key have no consistent order";
    case Anomaly::dirty_update:
      return "a transaction appended to a write of a failed transaction";
    case Anomaly::duplicate_elements:
      return "a read returned an element more than once";
    case Anomaly::future_read:
      return "a transaction read its own later write";
    case Anomaly::incompatible_order:
      return "two reads of a key disagree: neither is a prefix of the other";
    case Anomaly::internal:
      return "a transaction did not observe its own earlier read or write";
    case Anomaly::lost_update:
      return "several transactions read the same value and each overwrote it";
    case Anomaly::cycle_search_timeout:
      return "the search for cycles reached its limit";
    case Anomaly::empty_transaction_graph:
      return "no transaction depends on another, so there is nothing to check";
    default:
      return "the dependencies form a cycle that the consistency model forbids";
  }
}

// What a model asks for, for who meets it for the first time. Only of those that a test of nodes
// mostly ends at.
inline std::string_view promise(Model model) {
  switch (model) {
    case Model::read_uncommitted:
      return " This weakest model only requires that writing transactions have the same order on "
             "all keys.";
    case Model::read_committed:
      return " The model forbids reading the writes of failed or unfinished transactions.";
    case Model::read_atomic:
      return " The model requires that a transaction is visible entirely or not at all, and sees "
             "its own writes.";
    case Model::cursor_stability:
    case Model::update_atomic:
      return " The model forbids lost updates.";
    case Model::snapshot_isolation:
      return " The model requires that a transaction reads one snapshot, and forbids lost updates.";
    case Model::repeatable_read:
    case Model::serializable:
      return " The model requires results that some serial order explains.";
    case Model::strong_session_snapshot_isolation:
    case Model::strong_session_serializable:
      return " The model requires that a client sees its own earlier reads and writes.";
    case Model::strong_snapshot_isolation:
    case Model::strong_serializable:
      return " The model requires that a transaction sees every write acknowledged before it "
             "began.";
    default:
      return "";
  }
}

}  // namespace bruit::workbench::txn
