// Fault generators: from options and a seed to a scenario.
//
// `partition` follows Maelstrom 0.2.4 (nemesis.clj; Jepsen's `flip-flop` of start and stop,
// staggered): operations follow each other after U[0, 2 * interval), the first at once; start draws
// one of the four shapes uniformly. --nemesis kill and pause follow Jepsen 0.3.7's combined nemesis
// (nemesis/combined.clj, which Maelstrom has but does not offer): operations follow each other in
// the same way; each is drawn from the kinds that are asked for; a kill (or pause) strikes a random
// set of nodes (one, any number, less than a third, less than half, more than half, or all), and
// the next one of that kind restarts (or resumes) all of them. --nemesis power-cut replaces the
// kills, or half of them, and --nemesis preempt lasts as long as the load. The others are ours:
//
//   one-way       a link, or all that one node sends, or all that it hears, is cut
//   pause, kill   a node is frozen, or dead and then restarted
//   latency-jump  the mean latency is ten times as high, from 200 ms to an hour, and at least
//                 twice the highest of a matrix or a replay
//                 these four come after U[0, 2 * interval) and last U[0, interval)
//   reorder       one message in ten takes longer, by up to the mean latency and at least 10 ms
//   drift         every clock runs fast or slow by up to 1 %
//   disk          with journals: the disk of a node is full, or each of its syncs takes up to a
//                 second longer; as the four above
//   churn         after each U[0, interval / 2) the membership changes: a member leaves or crashes
//                 and a new one joins within an interval, a node moves, or a running member is
//                 removed. One change in sixteen replaces all members within an interval.
//   slow-link     the links of a node carry 500 B/s to 64 kB/s; suspend: a machine is suspended.
//                 Both come after U[0, 2 * interval) and last U[0, interval)
//   congestion    all links between nodes share a capacity of 1 to 32 messages per node and second,
//                 or the usual one if that is lower; at times like those of slow-link
//   clock-step    after each U[0, 2 * interval) a wall clock jumps by a second to 34 years, in
//                 either direction. Every second step is undone within an interval
//   clock-offset  every wall clock is ahead or behind by a millisecond to 70 minutes
//   restore, revert  after U[0, 2 * interval) a node takes a snapshot, to which it returns after
//                 U[0, interval)
//   clone         after each U[0, 2 * interval) a node starts from the disk of another one
//   torn-write, lost-name  a node gets that form of a power cut, at times like those of a kill
//   disk-full, disk-error, disk-slow  the disk of a program is in that state, at the same times. A
//                 power cut follows the first two after U[0, interval)
//   loss, duplicate, reorder and drift last as long as the load
//
// and noise, which is no fault but what machines do:
//
//   jitter        every message takes up to 2 ms longer
//   slow-host     every message takes 2 to 5 ms longer, to services and from them, too
//   start-noise   for two seconds one message in 50 takes up to 300 ms longer; then jitter
//   stall         once, after 7/20 of the load, nothing arrives anywhere for a while, and then all
//   stall-node    then, too, one node is frozen for a while
//
// With random options, the members of some runs live for U[0, 2 * mean) each, with a mean of a
// tenth to all of the load. They then leave or crash, and a new member takes their node.
//
// With journals each kill leaves a random part of what was being written.
//
// Each kind draws from a stream of its own: adding one leaves the others as they were. (The network
// draws loss, duplication and reordering message by message, from one stream.) All faults end with
// the load (nemesis.h).
#pragma once

#include "bruit/workbench/faults/scenario.h"

namespace bruit::workbench {

// What deliveries take under a JVM on a machine with much to do.
inline constexpr SetReordering slow_host{1, std::chrono::milliseconds(5),
                                         std::chrono::milliseconds(2)};

// What `--faults loss` and `duplicate` mean without a probability.
inline constexpr double usual_loss = 0.05;
inline constexpr double usual_duplication = 0.02;
// What `--nemesis preempt` means.
inline constexpr double usual_preemption = 0.05;
// What `stall` and `stall-node` mean without a duration.
inline constexpr Duration usual_stall = std::chrono::seconds(1);
// Every fault of a fixed list of members; partitions are asked for beside it.
FaultSettings chaos();
// The same, and every fault of an open cluster, slow links and congestion.
FaultSettings all_faults();

// A function of the options, their seed included. No faults if none is asked for.
Scenario generate_faults(const TestOptions& options);

}  // namespace bruit::workbench
