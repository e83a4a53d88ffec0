/* Rules R1 to R8 of the kernel for three members, with the guarantee as assertions. bulk.pml has R9.
 *
 * Abstractions:
 *   - A message concerns one origin, and any member may send one to any other at any time. That covers every choice of
 *     listed rows, every partition and every loss. Ranges and digests are not modelled.
 *   - Values are numbered in the order of their publication, and a set of values is a bit mask. A checksum is the set
 *     of the values that it covers, so checksums never collide.
 *   - There is no clock. Whatever a timer may trigger can happen at any step.
 *   - A publish is durable at once. Pending writes are not modelled.
 *
 * configurations.txt chooses among these definitions:
 *   VALUES=n, FAULTS=n   Upper bounds for a run. At most 3 values.
 *   PUBLISHERS=n         The first n members publish, and may have a snapshot.
 *   JOURNAL              A member's memory can be ahead of its disk.
 *   JOIN_AND_LEAVE       Member 2 joins later, and every member may leave.
 *   ROSTER               Member 0 is the only seed. It meets members and removes them, so it can become sole.
 *   DELAY                One message can arrive late, repeatedly and at any member.
 *   NO_DROP              Members keep every entry.
 *   RESTART, WIPE, RESTORE, CLONE, REVERT   The faults of inject_fault().
 *   WRONG=variant        One of the wrong variants below.
 *
 * The calls of printf have no effect on the search. They narrate a counter-example. */

#define MEMBERS 3
#ifndef VALUES
#define VALUES 2
#endif
#define ORIGINS VALUES
#ifndef FAULTS
#define FAULTS 1
#endif
#ifndef PUBLISHERS
#define PUBLISHERS 1
#endif

/* Wrong variants. Each is a plausible simplification of a rule or of the guarantee, which Spin must refute. */
#define FORGET_BY_AGE       1 /* Members forget an origin that has ended and whose entries have expired. */
#define LINK_ONLY_IN_ENTRY  2 /* R4: a skip does not wait for the link. */
#define NO_CHECKSUM         3 /* R5: rows are compared by count. */
#define CONFIRM_BY_COUNT    4 /* R7: a count confirms entries, whatever its checksum. */
#define SOLE_BY_ROSTER_SIZE 5 /* R7: an empty roster makes a member sole, even after automatic removals. */
#define HEIR_NOT_SYNCED     6 /* R8: the heir agrees before its disk has caught up. */
#define LEAVE_UNCONFIRMED   7 /* R8: equal counts suffice to leave. */
#define NO_SEED_EXCEPTION   8 /* The guarantee also covers a seed that leaves before it has met a member. */
#define NO_FORK_EXCEPTION   9 /* The guarantee also covers a fork whose last witness skips into the other branch. */
#ifndef WRONG
#define WRONG 0
#endif

#define NONE 255
#define SEED 0
#define BIT(position) (1 << (position))
#define EACH(variable, limit) for (variable : 0 .. (limit) - 1)

/* --- State -------------------------------------------------------------------------------------------------------- */

typedef Row {
  byte count;   /* The entries below it were delivered or reported as a gap. */
  byte checksum /* Of those entries. */
}

typedef Store {
  Row row[ORIGINS];             /* Never forgotten. */
  byte held;                    /* The values whose entries the member can still send. */
  byte checksum_before[VALUES]; /* For each held entry. */
  byte unconfirmed;             /* Own values that no staying member has confirmed. */
  byte notices;                 /* The values on either side of the forks that the member knows. */
  byte current = NONE;          /* The origin of the next publish, or NONE if that starts a new one. */
  byte previous = NONE;         /* The origin of the last publish. */

  /* Only the properties read these. They are here because a member that loses state may deliver again. */
  byte delivered;
  byte reported; /* Values that a gap has covered after their publication. */
  byte published
}

/* store[member] is the memory of a member. One snapshot follows, and then the disks if they can lag. */
#define SNAPSHOT MEMBERS
#ifdef JOURNAL
#define DISK(member) (SNAPSHOT + 1 + (member))
Store store[2 * MEMBERS + 1];
#else
#define DISK(member) (member)
Store store[MEMBERS + 1];
#endif
#define COUNT(member, origin_id)    store[member].row[origin_id].count
#define CHECKSUM(member, origin_id) store[member].row[origin_id].checksum
#define COUNTED(member)             (store[member].delivered | store[member].reported)

mtype = { staying, leaving, absent };
mtype status[MEMBERS] = staying;

/* The seed's view, as sets of members. */
byte roster, removed_automatically;

/* Entries and links never change, so a message names them instead of carrying them. */
typedef Entry { byte origin; byte sequence }
typedef Link { byte origin; byte count }
Entry entry[VALUES];
Link link[ORIGINS];
byte values_used, origins_used, faults_used, snapshot_owner = NONE;

/* The sender's row of one origin, and perhaps either the next entry or a skip. */
typedef Message {
  byte sender = NONE;
  byte origin;
  byte count;
  byte checksum;
  byte durable_count;
  byte value;
  byte skip_begin;
  byte skip_end;
  byte skip_checksum /* At skip_end. */
}
hidden Message message;
#ifdef DELAY
Message delayed;
#endif

/* The history of the run. Only the properties read it. */
byte published_before[VALUES]; /* By the same member, unless it has lost that state since. */
byte handed_over;              /* Values that a member had counted when it left. */
byte not_handed_over;          /* Values that left with a mere witness of a fork. */
byte replicated;               /* Values that a member accepted from a message. */
byte hidden_by_skip;           /* Replicated values whose holder skipped into the other branch of a fork. */
bool any_drop, any_fork;

/* Temporaries. None is read in a later step than the one that wrote it, so they are not part of the state. */
hidden byte i, found, span, from, to, each_origin, own_origin, counted, changed;
hidden byte is_comparable, contradicts, link_is_reached, has_caught_up;

/* --- Properties --------------------------------------------------------------------------------------------------- */

/* Spin prints the expression of a violated assertion, so each property is a variable. */
hidden byte at_most_once, in_order, only_copy_is_kept, heir_survives, no_silent_loss, gaps_have_a_cause, rows_converge;
#define CHECK(property, condition) property = ((condition) != 0); assert(property)

inline check_delivery(member, delivered_value) {
  CHECK(at_most_once, !(store[member].delivered & BIT(delivered_value)));
  EACH(i, VALUES) {
    CHECK(in_order, !((store[member].delivered & BIT(i)) && (published_before[i] & BIT(delivered_value))))
  }
}

/* An unconfirmed entry is not dropped while a member that the seed has met still exists. */
inline check_drop(member, dropped_value) {
  EACH(i, MEMBERS) {
    CHECK(only_copy_is_kept, !(store[member].unconfirmed & BIT(dropped_value)) || i == member || status[i] == absent ||
                             !((roster | removed_automatically) & BIT(i)))
  }
}

/* The guarantee, once no message changes anything: if a surviving member has counted a value, every staying member has
 * delivered it or reported a gap. */
inline check_guarantee() {
  counted = 0;
  EACH(from, MEMBERS) { counted = counted | COUNTED(from) };
  CHECK(heir_survives, !(handed_over & ~not_handed_over & ~counted));

  /* After a fork, a member may have reported a gap for a branch that no survivor has delivered. */
  counted = 0;
  EACH(from, MEMBERS) { counted = counted | (any_fork -> store[from].delivered : COUNTED(from)) };
  counted = counted & ~(WRONG == NO_FORK_EXCEPTION -> 0 : hidden_by_skip);
  EACH(to, MEMBERS) {
    CHECK(no_silent_loss, status[to] != staying || !(counted & ~COUNTED(to)));
    CHECK(gaps_have_a_cause, !store[to].reported || any_drop || any_fork)
  };
  CHECK(gaps_have_a_cause, !hidden_by_skip || (any_drop && any_fork));

  /* No link blocks forever, and digests become equal, so exchanges become short. */
  EACH(from, MEMBERS) { EACH(to, MEMBERS) { EACH(each_origin, origins_used) {
    CHECK(rows_converge, status[from] != staying || status[to] != staying ||
                         (COUNT(from, each_origin) == COUNT(to, each_origin) &&
                          (CHECKSUM(from, each_origin) == CHECKSUM(to, each_origin) || WRONG == NO_CHECKSUM)))
  } } }
}

/* --- Helpers ------------------------------------------------------------------------------------------------------ */

inline copy_store(target, source) {
  EACH(i, VALUES) {
    COUNT(target, i) = COUNT(source, i);
    CHECKSUM(target, i) = CHECKSUM(source, i);
    store[target].checksum_before[i] = store[source].checksum_before[i]
  };
  store[target].held = store[source].held;
  store[target].unconfirmed = store[source].unconfirmed;
  store[target].notices = store[source].notices;
  store[target].current = store[source].current;
  store[target].previous = store[source].previous;
  store[target].delivered = store[source].delivered;
  store[target].reported = store[source].reported;
  store[target].published = store[source].published
}

inline erase(member) {
  EACH(i, VALUES) { COUNT(member, i) = 0; CHECKSUM(member, i) = 0; store[member].checksum_before[i] = 0 };
  store[member].held = 0;
  store[member].unconfirmed = 0;
  store[member].notices = 0;
  store[member].current = NONE;
  store[member].previous = NONE;
  store[member].delivered = 0;
  store[member].reported = 0;
  store[member].published = 0;
  copy_store(DISK(member), member)
}

inline copy_message(target, source) {
  target.sender = source.sender;
  target.origin = source.origin;
  target.count = source.count;
  target.checksum = source.checksum;
  target.durable_count = source.durable_count;
  target.value = source.value;
  target.skip_begin = source.skip_begin;
  target.skip_end = source.skip_end;
  target.skip_checksum = source.skip_checksum
}

/* Sets `found` to the value that the member holds at this position of an origin, or to NONE. */
inline find_held(member, origin_id, position) {
  found = NONE;
  EACH(i, VALUES) {
    if
    :: (store[member].held & BIT(i)) && entry[i].origin == origin_id && entry[i].sequence == position -> found = i
    :: else
    fi
  }
}

/* Sets `span` to the values that were published in this range of an origin, on any branch. */
inline find_span(origin_id, begin, limit) {
  span = 0;
  EACH(i, values_used) {
    if
    :: entry[i].origin == origin_id && begin <= entry[i].sequence && entry[i].sequence < limit -> span = span | BIT(i)
    :: else
    fi
  }
}

/* Compares the message's row with the member's checksum at the same count. The member knows that checksum only at its
 * own count and before a held entry. */
inline compare_rows(member) {
  find_held(member, message.origin, message.count);
  if
  :: message.count == COUNT(member, message.origin) ->
     is_comparable = true;
     contradicts = (message.checksum != CHECKSUM(member, message.origin))
  :: else ->
     is_comparable = (found != NONE);
     contradicts = (is_comparable && message.checksum != store[member].checksum_before[found])
  fi
}

/* A notice is an origin with count 1 and no entry, so R2 spreads it as a gap. The model spreads it directly. */
inline add_notices(member, affected) {
  changed = changed || ((affected) & ~store[member].notices);
  store[member].notices = store[member].notices | (affected);
  store[member].reported = store[member].reported | store[member].notices
}

/* --- Rules -------------------------------------------------------------------------------------------------------- */

/* R1 Accept. The member delivers the next entry of an origin. It stores the preceding checksum with the entry, so that
 * it can compare rows with a member that is behind. */
inline R1_accept(member, next) {
  printf("R1: member %d delivers value %d\n", member, next);
  check_delivery(member, next);
  store[member].checksum_before[next] = CHECKSUM(member, entry[next].origin);
  CHECKSUM(member, entry[next].origin) = CHECKSUM(member, entry[next].origin) | BIT(next);
  COUNT(member, entry[next].origin)++;
  store[member].held = store[member].held | BIT(next);
  store[member].delivered = store[member].delivered | BIT(next);
  changed = true
}

/* R2 Skip. The sender has dropped the entries that the member needs. The member reports a gap, and adopts the count and
 * the checksum at their end. Only R1 and R2 raise a count, so equal rows imply the guarantee. */
inline R2_skip(member) {
  printf("R2: member %d skips to count %d of origin %d\n", member, message.skip_end, message.origin);
  store[member].reported = store[member].reported | message.skip_checksum;
  COUNT(member, message.origin) = message.skip_end;
  CHECKSUM(member, message.origin) = message.skip_checksum;
  changed = true
}

/* R3 Exchange. A request lists a row. A member that leaves shows no durable count, because its copy is about to go. */
inline R3_exchange_row(member, origin_id) {
  message.sender = member;
  message.origin = origin_id;
  message.count = COUNT(member, origin_id);
  message.checksum = CHECKSUM(member, origin_id);
  message.durable_count = (status[member] == staying -> COUNT(DISK(member), origin_id) : 0);
  message.value = NONE;
  message.skip_begin = 0;
  message.skip_end = 0;
  message.skip_checksum = 0
}

/* R3 Exchange. A reply adds the first entry that the requester lacks, or else a skip to the next held entry. */
inline R3_exchange_reply(member, requester, origin_id) {
  R3_exchange_row(member, origin_id);
  find_held(member, origin_id, COUNT(requester, origin_id));
  if
  :: COUNT(requester, origin_id) < message.count && found != NONE -> message.value = found
  :: COUNT(requester, origin_id) < message.count && found == NONE ->
     message.skip_begin = COUNT(requester, origin_id);
     message.skip_end = message.skip_begin;
     do
     :: found == NONE && message.skip_end < message.count ->
        message.skip_end++;
        find_held(member, origin_id, message.skip_end)
     :: else -> break
     od;
     message.skip_checksum = (found == NONE -> message.checksum : store[member].checksum_before[found])
  :: else
  fi
}

/* R4 Link. A new origin names the member's previous origin and its count. That keeps the order across restarts. */
inline R4_link_new_origin(member) {
  if
  :: store[member].current == NONE ->
     if
     :: store[member].previous != NONE ->
        link[origins_used].origin = store[member].previous;
        link[origins_used].count = COUNT(member, store[member].previous)
     :: else
     fi;
     store[member].current = origins_used;
     origins_used++
  :: else
  fi
}

/* R4 Link. A first entry waits for the linked count. So does a skip, or old values could follow newer ones. */
inline R4_link_wait(member) {
  link_is_reached = (COUNT(member, link[message.origin].origin) >= link[message.origin].count)
}

/* R5 Fork. Equal counts with different checksums prove that an origin has two branches. The side with the smaller
 * checksum adopts the larger one, so that the rows converge, and creates a notice. */
inline R5_fork(member) {
  if
  :: WRONG != NO_CHECKSUM && message.count == COUNT(member, message.origin) &&
     message.checksum > CHECKSUM(member, message.origin) ->
     printf("R5: member %d finds a fork of origin %d\n", member, message.origin);
     add_notices(member, CHECKSUM(member, message.origin) | message.checksum);
     CHECKSUM(member, message.origin) = message.checksum;
     changed = true
  :: else
  fi
}

/* R5 Fork. A skip overwrites the checksum, which may be the last evidence of a fork. A publisher with unconfirmed
 * entries in the origin creates a notice. Any other member cannot tell, which is the documented exception for forks. */
inline R5_fork_before_skip(member) {
  find_span(message.origin, 0, VALUES);
  if
  :: store[member].unconfirmed & span -> add_notices(member, CHECKSUM(member, message.origin) | message.skip_checksum)
  :: else ->
     hidden_by_skip = hidden_by_skip | (CHECKSUM(member, message.origin) & ~message.skip_checksum & replicated)
  fi
}

/* R6 Renew. A peer's row exceeds or contradicts the member's current origin, so the member has lost state. Its next
 * publish starts another origin instead of reusing sequence numbers. */
inline R6_renew(member) {
  if
  :: store[member].current == message.origin && (message.count > COUNT(member, message.origin) || contradicts) ->
     printf("R6: member %d ends origin %d\n", member, message.origin);
     store[member].current = NONE
  :: else
  fi
}

/* R7 Keep. Another member's durable count confirms own entries, if its checksum matches. Otherwise the old branch would
 * confirm the new values of a reverted publisher. */
inline R7_keep_confirm(member) {
  find_span(message.origin, 0, message.durable_count);
  if
  :: (store[member].unconfirmed & span) && message.sender != member &&
     ((is_comparable && !contradicts) || WRONG == CONFIRM_BY_COUNT) ->
     printf("R7: member %d confirms entries of member %d\n", message.sender, member);
     store[member].unconfirmed = store[member].unconfirmed & ~span
  :: else
  fi
}

/* R7 Keep. Only a sole member drops an unconfirmed entry. An automatically removed member may merely be cut off, so
 * its removal makes no member sole. The other members know the seed, and are never sole. */
#ifdef ROSTER
#define IS_SOLE(member) (member == SEED && !roster && (!removed_automatically || WRONG == SOLE_BY_ROSTER_SIZE))
#else
#define IS_SOLE(member) false
#endif
#define R7_KEEP_ALLOWS_DROP(member, candidate) (!(store[member].unconfirmed & BIT(candidate)) || IS_SOLE(member))

/* R8 Leave. A member leaves when its own entries are confirmed and a staying heir has caught up with it on disk. Counts
 * alone do not suffice, because the heir may have counted another branch. */
#define AGREED_STORE(heir) (WRONG == HEIR_NOT_SYNCED -> heir : DISK(heir))
inline R8_leave(member, heir) {
  has_caught_up = !(store[member].notices & ~store[AGREED_STORE(heir)].notices);
  EACH(i, ORIGINS) { has_caught_up = has_caught_up && COUNT(AGREED_STORE(heir), i) >= COUNT(member, i) };
  if
  :: has_caught_up && (!store[member].unconfirmed || WRONG == LEAVE_UNCONFIRMED) -> depart(member)
  :: else
  fi
}

/* R8 Leave. An heir takes over what the member knew when it asked. The model therefore stops a leaving member's input
 * once its entries are confirmed. */
#define R8_LEAVE_ALLOWS_INPUT(member) \
  (status[member] == staying || (status[member] == leaving && store[member].unconfirmed))

/* --- Steps of a member -------------------------------------------------------------------------------------------- */

#define CAN_SEND(member, receiver) (member != receiver && status[member] != absent && R8_LEAVE_ALLOWS_INPUT(receiver))
#define CAN_PUBLISH(member) \
  (member < PUBLISHERS && status[member] == staying && (store[member].current != NONE || origins_used < ORIGINS))

inline receive(member) {
  compare_rows(member);
  R6_renew(member);
  R7_keep_confirm(member);
  R4_link_wait(member);
  if
  :: message.value != NONE && entry[message.value].sequence == COUNT(member, message.origin) &&
     (link_is_reached || COUNT(member, message.origin) > 0) ->
     R1_accept(member, message.value);
     replicated = replicated | BIT(message.value)
  :: message.skip_begin <= COUNT(member, message.origin) && COUNT(member, message.origin) < message.skip_end &&
     (link_is_reached || WRONG == LINK_ONLY_IN_ENTRY) ->
     R5_fork_before_skip(member);
     R2_skip(member)
  :: else
  fi;
  R5_fork(member)
}

inline publish(member) {
  R4_link_new_origin(member);
  own_origin = store[member].current;
  printf("member %d publishes value %d in origin %d\n", member, values_used, own_origin);
  store[member].previous = own_origin;
  find_span(own_origin, COUNT(member, own_origin), VALUES);
  any_fork = any_fork || span;
  entry[values_used].origin = own_origin;
  entry[values_used].sequence = COUNT(member, own_origin);
  published_before[values_used] = store[member].published;
  store[member].published = store[member].published | BIT(values_used);
  store[member].unconfirmed = store[member].unconfirmed | BIT(values_used);
  R1_accept(member, values_used);
  values_used++;
  copy_store(DISK(member), member)
}

inline drop(member, dropped) {
  printf("member %d drops value %d\n", member, dropped);
  check_drop(member, dropped);
  store[member].held = store[member].held & ~BIT(dropped);
  store[member].unconfirmed = store[member].unconfirmed & ~BIT(dropped);
  store[member].checksum_before[dropped] = 0;
  any_drop = true
}

/* An heir takes over counts, but not the evidence of another member's fork. */
inline depart(member) {
  printf("member %d has left\n", member);
  handed_over = handed_over | (any_fork -> store[member].published : COUNTED(member));
  not_handed_over = not_handed_over | (any_fork && !store[member].published -> COUNTED(member) : 0);
  erase(member);
  status[member] = absent
}

/* --- The environment ---------------------------------------------------------------------------------------------- */

/* The choices of one step. They are reset afterwards, so that they do not distinguish states. */
byte self, peer, choice;

inline choose(variable, limit) {
  if
  :: variable = 0
  :: limit > 1 -> variable = 1
  :: limit > 2 -> variable = 2
  fi
}

inline hear_from_peer() {
  choose(peer, MEMBERS);
  choose(choice, origins_used);
  if
  :: d_step { CAN_SEND(peer, self) -> R3_exchange_reply(peer, self, choice); receive(self); skip }
  :: d_step { CAN_SEND(peer, self) -> R3_exchange_row(peer, choice); receive(self); skip }
  :: d_step { CAN_SEND(peer, self) && choice == 0 -> add_notices(self, store[peer].notices) }
#ifdef DELAY
  :: d_step {
       CAN_SEND(peer, self) && delayed.sender == NONE && COUNT(peer, choice) > 0 ->
       R3_exchange_reply(peer, self, choice);
       copy_message(delayed, message)
     }
#endif
  :: else
  fi
}

inline drop_an_entry() {
  choose(choice, values_used);
  if
  :: d_step { (store[self].held & BIT(choice)) && R7_KEEP_ALLOWS_DROP(self, choice) -> drop(self, choice) }
  :: else
  fi
}

/* The seed meets a member, removes it automatically, or learns that it has left. */
inline change_roster() {
  choose(peer, MEMBERS);
  if
  :: d_step {
       CAN_SEND(peer, SEED) ->
       printf("the seed meets member %d\n", peer);
       roster = roster | BIT(peer);
       removed_automatically = removed_automatically & ~BIT(peer)
     }
  :: d_step {
       roster & BIT(peer) ->
       printf("the seed removes member %d automatically\n", peer);
       roster = roster & ~BIT(peer);
       removed_automatically = removed_automatically | BIT(peer)
     }
  :: d_step {
       status[peer] == absent ->
       roster = roster & ~BIT(peer);
       removed_automatically = removed_automatically & ~BIT(peer)
     }
  :: else
  fi
}

inline join_or_leave() {
  if
  :: d_step { status[self] == absent && self == MEMBERS - 1 -> status[self] = staying }
  :: d_step { status[self] == staying -> status[self] = leaving }
  :: status[self] == leaving ->
     choose(peer, MEMBERS);
     if
     :: d_step { status[peer] == staying -> R8_leave(self, peer); skip }
#if WRONG == NO_SEED_EXCEPTION
     :: d_step { status[peer] == staying && IS_SOLE(self) -> depart(self); skip }
#endif
     :: else
     fi
  :: else
  fi
}

/* A member that loses its state is no survivor, so the values that were handed over to it are no longer owed. */
inline lose_state(member) {
  faults_used++;
  handed_over = handed_over & ~COUNTED(member)
}

inline inject_fault() {
  if
#ifdef RESTART /* The process crashes, and starts from its disk. */
  :: d_step {
       printf("member %d restarts\n", self);
       faults_used++;
       copy_store(self, DISK(self));
       store[self].current = NONE
     }
#endif
#ifdef WIPE /* The process starts with an empty disk. */
  :: d_step { printf("member %d is wiped\n", self); lose_state(self); erase(self) }
#endif
#ifdef RESTORE /* The process starts from its backup. */
  :: d_step {
       snapshot_owner == self ->
       printf("member %d is restored\n", self);
       lose_state(self);
       copy_store(self, SNAPSHOT);
       store[self].current = NONE
     }
#endif
#ifdef CLONE /* The process starts from another member's backup. */
  :: d_step {
       snapshot_owner != NONE && snapshot_owner != self ->
       printf("member %d becomes a clone\n", self);
       lose_state(self);
       copy_store(self, SNAPSHOT);
       store[self].current = NONE
     }
#endif
#ifdef REVERT /* The virtual machine returns to its snapshot, and the process continues the same origin. */
  :: d_step {
       snapshot_owner == self ->
       printf("member %d is reverted\n", self);
       lose_state(self);
       copy_store(self, SNAPSHOT)
     }
#endif
  :: true
  fi
}

inline take_snapshot() {
  printf("member %d is backed up\n", self);
  R4_link_new_origin(self);
  snapshot_owner = self;
  copy_store(SNAPSHOT, self)
}

/* Heals every partition, and exchanges messages until none changes anything. */
inline settle() {
  printf("the cluster settles\n");
  changed = true;
  do
  :: changed ->
     changed = false;
     EACH(from, MEMBERS) { EACH(to, MEMBERS) {
       if
       :: from != to && status[from] != absent && status[to] != absent ->
          EACH(each_origin, origins_used) { R3_exchange_reply(from, to, each_origin); receive(to) };
          add_notices(to, store[from].notices)
       :: else
       fi
     } }
  :: else -> break
  od
}

/* The cluster may settle in every reachable state, so the guarantee is checked from each of them. A d_step that would
 * end with a loop ends with `skip`, because Spin does not let a `break` leave a d_step. */
active proctype cluster() {
#ifdef JOIN_AND_LEAVE
  status[MEMBERS - 1] = absent;
#endif
  do
  :: d_step { settle(); check_guarantee(); skip }
  :: atomic {
       choose(self, MEMBERS);
       if
       :: hear_from_peer()
#ifdef DELAY
       :: d_step {
            delayed.sender != NONE && status[self] == staying ->
            copy_message(message, delayed);
            receive(self);
            skip
          }
#endif
       :: d_step { values_used < VALUES && CAN_PUBLISH(self) -> publish(self) }
#ifndef NO_DROP
       :: drop_an_entry()
#endif
#if WRONG == FORGET_BY_AGE
       :: d_step {
            store[0].current != 0 && values_used == VALUES && !(store[0].held | store[1].held | store[2].held) ->
            printf("all members forget origin 0\n");
            EACH(i, MEMBERS) { COUNT(i, 0) = 0; CHECKSUM(i, 0) = 0 };
            skip
          }
#endif
#ifdef JOURNAL
       :: d_step { printf("member %d syncs\n", self); copy_store(DISK(self), self) }
#endif
#ifdef ROSTER
       :: self == SEED -> change_roster()
#endif
#ifdef JOIN_AND_LEAVE
       :: join_or_leave()
#endif
#if defined(RESTORE) || defined(CLONE) || defined(REVERT)
       :: d_step { snapshot_owner == NONE && CAN_PUBLISH(self) -> take_snapshot() }
#endif
       :: faults_used < FAULTS && status[self] == staying -> inject_fault()
       fi;
       self = 0;
       peer = 0;
       choice = 0
     }
  od
}
