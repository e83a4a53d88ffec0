/* R9 Bulk for one connection, over which a member catches up. kernel.pml has the other rules.
 *
 * The requester sends a request at any time, because a timer cannot tell a slow reply from a lost one. Both directions
 * keep the order and may lose any message.
 *
 * configurations.txt may define WRONG=BULK_FOR_EVERY_REQUEST. That variant has no R9, and congests a slow link. */

#define BULK_FOR_EVERY_REQUEST 1
#ifndef WRONG
#define WRONG 0
#endif

#define PARTS 3 /* The backlog fills this many bulk replies. */
#define REPLIES_MAX 7
#define CAPACITY 3

chan requests = [CAPACITY] of { byte, byte };      /* The echo, and the first part that the requester lacks. */
chan replies = [CAPACITY] of { byte, byte, bool }; /* The reply's number, that part, and whether it is included. */

byte replies_sent, last_bulk_reply;       /* The replier. Replies are numbered from 1. */
byte last_reply_received, parts_received; /* The requester. */
byte bulk_in_flight;                      /* Only the properties read it. */

/* The fields of the message that a step handles. */
byte echo, part;
bool is_bulk;

/* Spin prints the expression of a violated assertion, so each property is a variable. */
hidden byte one_bulk_reply_in_flight, no_part_is_repeated;
#define CHECK(property, condition) property = (condition); assert(property)

/* R9 Bulk. After a bulk reply, the replier sends only short replies until a request echoes that reply or a later one.
 * The connection keeps the order, so such an echo proves that the bulk reply has arrived or is lost. */
inline R9_bulk() {
  is_bulk = (part < PARTS && (echo >= last_bulk_reply || WRONG == BULK_FOR_EVERY_REQUEST));
  last_bulk_reply = (is_bulk -> replies_sent : last_bulk_reply)
}

inline reply() {
  requests ? echo, part;
  replies_sent++;
  R9_bulk();
  printf("reply %d to echo %d: part %d, bulk %d\n", replies_sent, echo, part, is_bulk);
  bulk_in_flight = bulk_in_flight + is_bulk;
  CHECK(one_bulk_reply_in_flight, bulk_in_flight <= 1);
  CHECK(no_part_is_repeated, !is_bulk || part == parts_received);
  replies ! replies_sent, part, is_bulk
}

inline receive_reply() {
  replies ? last_reply_received, part, is_bulk;
  printf("reply %d arrives\n", last_reply_received);
  bulk_in_flight = bulk_in_flight - is_bulk;
  parts_received = parts_received + (is_bulk && part == parts_received)
}

inline lose_reply() {
  replies ? _, _, is_bulk;
  printf("a reply is lost\n");
  bulk_in_flight = bulk_in_flight - is_bulk
}

active proctype connection() {
  do
  :: requests ! last_reply_received, parts_received
  :: requests ? _, _ /* The request is lost. */
  :: atomic { nempty(replies) -> lose_reply() }
  :: atomic { nempty(requests) && nfull(replies) && replies_sent < REPLIES_MAX -> reply() }
  :: atomic { nempty(replies) -> receive_reply() }
  od
}
