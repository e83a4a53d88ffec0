/* Rules M1, M3 and M5 of the keys for three members, with their safety as assertions.
 *
 * Abstractions:
 *   - The hashes have two spans, 0 and 1, with one key each. A page covers one span. Digests are exact.
 *   - Operations are numbered in the order of their issue, and a set of them is a bit mask. The counts of a span are the
 *     set of the operations below them, so the maximum of two counts is their union.
 *   - Any update reaches any member at any time, and any number of times. That covers the tree, the held updates and
 *     every loss.
 *   - The fetches of member 0 take time, and they or their pages may be lost. The others fetch without delay.
 *   - There is no clock and no expiry. An operation is durable when it is issued.
 *
 * configurations.txt chooses among these definitions:
 *   OPERATIONS=n    At most 3 writes and deletes.
 *   FETCHES=n       Member 0 has up to 2 fetches in flight, to different peers. With 0, it fetches without delay too.
 *   CRASH           Member 0 or 1 crashes once, back to its latest transaction.
 *   LAP             Member 0 concludes from a lap that it has all that member 1 had at the first page.
 *   WRONG=variant   One of the wrong variants below.
 *
 * The calls of printf have no effect on the search. They narrate a counter-example. */

#ifndef OPERATIONS
#define OPERATIONS 2
#endif
#ifndef FETCHES
#define FETCHES 1
#endif

/* Wrong variants. Each is a plausible simplification of a rule or of the guarantee, which Spin must refute. */
#define TEST_MINIMUM    1 /* M3: an update changes the rows if it is next by the lowest count. */
#define RAISE_LAGGING   2 /* M3: an update that changes the rows also raises the spans that lag. */
#define NO_WAITING      3 /* M3: an update does not wait for what it replaces. */
#define RAISE_ALL       4 /* M5: a page raises the counts of every span. */
#define RAISE_AT_END    5 /* M5: a count has no steps, and rises when every span has been merged. */
#define SOURCE_MINIMUM  6 /* M5: a page has the peer's lowest counts, and only the rows that those include. */
#define COUNTS_LATER    7 /* M5: the peer reads its counts later than its rows. */
#define NO_ARRIVALS     8 /* M5: a merge ignores the rows that arrived after the fetch. */
#define OLD_FETCH       9 /* M5: a page is accepted for a fetch from before a crash. */
#define TORN_STORE     10 /* M5: the journal stores counts without their rows. */
#define LAP_OVER_CRASH 11 /* M5: a lap makes its claim although its peer has restarted. */
#define KEY_ORDER      12 /* The guarantee also covers a writer's order across keys. */
#ifndef WRONG
#define WRONG 0
#endif

#define BIT(operation)       (1 << (operation))
#define HAS(set, operation)  (((set) >> (operation)) & 1)
#define COUNTS(member, span) counts[2 * (member) + (span)]
#define LOWEST(member)       (COUNTS(member, 0) & COUNTS(member, 1))
/* The operations that are counted at their own keys. */
#define SEEN(member)         ((COUNTS(member, 0) & in_span[0]) | (COUNTS(member, 1) & in_span[1]))
#define IS_NEXT(set, operation) (!HAS(set, operation) && (earlier[operation] & ~(set)) == 0)

/* The operations. */
byte issued, deletes, in_span[2];
byte earlier[OPERATIONS]; /* those of the same origin */
byte replaces[OPERATIONS];

/* The members. */
byte own[3]; /* the operations of the present origin */
byte counts[6], rows[3];

/* The member that may still crash, and its journal. */
#define NOBODY 3
byte victim = NOBODY, stored_counts[2], stored_rows;

/* The lap of member 0 with member 1: the spans that it has covered, and the peer's counts at its first page. */
byte lap_spans, lap_owed[2];
/* Only for RAISE_AT_END: the spans that member 0 has merged, and the counts that all their pages had. */
byte merged_spans, merged_counts;

#define FREE 0
#define ASKED 1
#define ANSWERED 2
typedef Exchange {
  byte phase, peer, span;
  byte asked, digest;            /* the fetch */
  byte theirs, records, listing; /* the page */
  bit is_listed;
  bit is_of_present_run; /* the peer has not restarted since the page */
  byte owed[2];          /* all counts of the peer, if this may be the first page of a lap */
};
#define AT_ONCE FETCHES /* the exchange that takes no time */
Exchange exchange[FETCHES + 1];

hidden byte i, s, scratch, replaced, skipped, is_next_at_key;

/* --- The properties --- */

/* Spin prints the expression of a violated assertion, so each property is a variable. */
hidden byte no_loss, no_revival, lap_covers, in_order;
#define CHECK(property, condition) property = ((condition) != 0); assert(property)

/* Together the first two make the rows a function of the counts, so members with equal counts are equal. */
inline check_rows(member) {
  replaced = 0;
  skipped = 0;
  for (i : 0 .. OPERATIONS - 1) {
    replaced = replaced | (HAS(SEEN(member), i) -> replaces[i] : 0);
    skipped = skipped | (HAS(SEEN(member), i) -> earlier[i] & ~SEEN(member) : 0)
  }
  CHECK(no_loss, (SEEN(member) & ~deletes & ~replaced & ~rows[member]) == 0);
  CHECK(no_revival, (rows[member] & replaced) == 0);
  CHECK(in_order, WRONG != KEY_ORDER || skipped == 0)
}

/* --- The journal --- */

inline store(member) {
  if
  :: member == victim ->
     stored_counts[0] = COUNTS(member, 0);
     stored_counts[1] = COUNTS(member, 1);
     stored_rows = rows[member]
  :: else
  fi
}

inline forget_exchange(x) {
  exchange[x].phase = FREE; exchange[x].peer = 0; exchange[x].span = 0;
  exchange[x].asked = 0; exchange[x].digest = 0;
  exchange[x].theirs = 0; exchange[x].records = 0; exchange[x].listing = 0; exchange[x].is_listed = 0;
  exchange[x].is_of_present_run = 0; exchange[x].owed[0] = 0; exchange[x].owed[1] = 0
}

inline forget_lap() {
  lap_spans = 0; lap_owed[0] = 0; lap_owed[1] = 0
}

inline crash() {
  printf("member %d crashes\n", victim);
  own[victim] = 0;
  COUNTS(victim, 0) = stored_counts[0];
  COUNTS(victim, 1) = stored_counts[1];
  rows[victim] = stored_rows;
  for (s : 0 .. FETCHES - 1) {
    if
    :: victim == 0 && WRONG != OLD_FETCH -> forget_exchange(s)
    :: victim == 1 && WRONG != LAP_OVER_CRASH ->
       exchange[s].is_of_present_run = 0; exchange[s].owed[0] = 0; exchange[s].owed[1] = 0
    :: else
    fi
  }
  if
  :: victim == 0 || WRONG != LAP_OVER_CRASH -> forget_lap()
  :: else
  fi;
  check_rows(victim);
  victim = NOBODY; stored_counts[0] = 0; stored_counts[1] = 0; stored_rows = 0
}

/* --- M1 Write --- */

inline write(member, key, is_delete) {
  printf("member %d issues operation %d on key %d; it is a delete: %d\n", member, issued, key, is_delete);
  earlier[issued] = own[member];
  replaces[issued] = rows[member] & in_span[key];
  own[member] = own[member] | BIT(issued);
  in_span[key] = in_span[key] | BIT(issued);
  deletes = deletes | (is_delete << issued);
  rows[member] = (rows[member] & ~replaces[issued]) | (BIT(issued) & ~deletes);
  COUNTS(member, 0) = COUNTS(member, 0) | BIT(issued);
  COUNTS(member, 1) = COUNTS(member, 1) | BIT(issued);
  issued++;
  /* After the last operation the origins would only multiply the states. */
  for (i : 0 .. 2) { own[i] = (issued < OPERATIONS -> own[i] : 0) }
  check_rows(member);
  store(member)
}

/* --- M3 Update --- */

inline update(member, operation) {
  printf("member %d receives update %d\n", member, operation);
  scratch = COUNTS(member, HAS(in_span[1], operation));
  is_next_at_key = (WRONG == TEST_MINIMUM -> IS_NEXT(LOWEST(member), operation) : IS_NEXT(scratch, operation));
  if
  :: is_next_at_key && (replaces[operation] & ~scratch) != 0 && WRONG != NO_WAITING /* It waits. */
  :: else ->
     if
     :: is_next_at_key -> rows[member] = (rows[member] & ~replaces[operation]) | (BIT(operation) & ~deletes)
     :: else
     fi;
     for (s : 0 .. 1) {
       if
       :: IS_NEXT(COUNTS(member, s), operation) || (is_next_at_key && WRONG == RAISE_LAGGING) ->
          COUNTS(member, s) = COUNTS(member, s) | BIT(operation) | earlier[operation]
       :: else
       fi
     }
  fi;
  check_rows(member)
}

/* --- M5 Sync --- */

inline fetch(x, member, source, part) {
  printf("member %d fetches span %d from member %d\n", member, part, source);
  exchange[x].phase = ASKED; exchange[x].peer = source; exchange[x].span = part;
  exchange[x].asked = COUNTS(member, part);
  exchange[x].digest = rows[member] & in_span[part]
}

inline answer(x) {
  printf("member %d answers\n", exchange[x].peer);
  exchange[x].phase = ANSWERED;
  exchange[x].theirs =
      (WRONG == SOURCE_MINIMUM -> LOWEST(exchange[x].peer) : COUNTS(exchange[x].peer, exchange[x].span));
  scratch = rows[exchange[x].peer] & in_span[exchange[x].span] & exchange[x].theirs;
  exchange[x].records = scratch & ~exchange[x].asked;
  exchange[x].is_listed = (scratch & exchange[x].asked) != exchange[x].digest;
  exchange[x].listing = (exchange[x].is_listed -> scratch & exchange[x].asked : 0);
  exchange[x].digest = 0;
#ifdef LAP
  if
  :: x != AT_ONCE && exchange[x].peer == 1 ->
     exchange[x].is_of_present_run = 1;
     exchange[x].owed[0] = (lap_spans == 0 -> COUNTS(1, 0) : 0);
     exchange[x].owed[1] = (lap_spans == 0 -> COUNTS(1, 1) : 0)
  :: else
  fi
#endif
}

inline raise_counts(x, member) {
  if
  :: WRONG == RAISE_AT_END && member == 0 ->
     merged_counts = (merged_spans == 0 -> exchange[x].theirs : merged_counts & exchange[x].theirs);
     merged_spans = merged_spans | BIT(exchange[x].span);
     if
     :: merged_spans == 3 ->
        COUNTS(0, 0) = COUNTS(0, 0) | merged_counts; COUNTS(0, 1) = COUNTS(0, 0);
        merged_spans = 0; merged_counts = 0
     :: else
     fi
  :: else ->
     for (s : 0 .. 1) {
       COUNTS(member, s) = COUNTS(member, s) | (s == exchange[x].span || WRONG == RAISE_ALL -> exchange[x].theirs : 0)
     }
  fi
}

inline continue_lap(x) {
  if
  :: exchange[x].is_of_present_run ->
     lap_owed[0] = lap_owed[0] | exchange[x].owed[0];
     lap_owed[1] = lap_owed[1] | exchange[x].owed[1];
     lap_spans = lap_spans | BIT(exchange[x].span);
     if
     :: lap_spans == 3 ->
        CHECK(lap_covers, ((lap_owed[0] & ~COUNTS(0, 0)) | (lap_owed[1] & ~COUNTS(0, 1))) == 0);
        forget_lap()
     :: else
     fi
  :: else
  fi
}

/* A row that the fetch counted is gone if its span is listed without it. One that arrived later is gone if it is not
 * among the records. */
inline merge(x, member) {
  printf("member %d merges span %d from member %d\n", member, exchange[x].span, exchange[x].peer);
  scratch = rows[member] & in_span[exchange[x].span] & exchange[x].theirs;
  scratch = (exchange[x].is_listed -> scratch & exchange[x].asked & ~exchange[x].listing : 0) |
            (WRONG == NO_ARRIVALS -> 0 : scratch & ~exchange[x].asked & ~exchange[x].records);
  rows[member] = (rows[member] & ~scratch) | (exchange[x].records & ~COUNTS(member, exchange[x].span));
  raise_counts(x, member);
  continue_lap(x);
  forget_exchange(x);
  check_rows(member)
}

/* --- The cluster --- */

/* The two spans are alike, so the first operation is on key 0. */
#define WRITES(member, key) \
  :: d_step { issued < OPERATIONS && (issued > 0 || key == 0) -> write(member, key, 0) } \
  :: d_step { issued < OPERATIONS && (rows[member] & in_span[key]) != 0 -> write(member, key, 1) }
#define UPDATES(operation) \
  :: d_step { operation < issued -> update(0, operation) } \
  :: d_step { operation < issued -> update(1, operation) } \
  :: d_step { operation < issued -> update(2, operation) }
#define SYNCS_AT_ONCE(member, source) \
  :: d_step { fetch(AT_ONCE, member, source, 0); answer(AT_ONCE); merge(AT_ONCE, member) } \
  :: d_step { fetch(AT_ONCE, member, source, 1); answer(AT_ONCE); merge(AT_ONCE, member) }
#define FETCHES_FROM(x, source) \
  :: d_step { exchange[x].phase == FREE -> fetch(x, 0, source, 0) } \
  :: d_step { exchange[x].phase == FREE -> fetch(x, 0, source, 1) }
#define IN_FLIGHT(x) \
  :: d_step { exchange[x].phase == ASKED -> answer(x) } \
  :: d_step { exchange[x].phase == ANSWERED && WRONG == COUNTS_LATER -> \
              exchange[x].theirs = COUNTS(exchange[x].peer, exchange[x].span) } \
  :: d_step { exchange[x].phase == ANSWERED -> merge(x, 0) } \
  :: d_step { exchange[x].phase != FREE -> forget_exchange(x) }

active proctype cluster() {
#ifdef CRASH
  if
  :: victim = 0
  :: FETCHES > 0 -> victim = 1 /* Without a delay the members are alike. */
  fi;
#endif
  do
  WRITES(0, 0) WRITES(0, 1) WRITES(1, 0) WRITES(1, 1) WRITES(2, 0) WRITES(2, 1)
  UPDATES(0) UPDATES(1)
#if OPERATIONS > 2
  UPDATES(2)
#endif
  SYNCS_AT_ONCE(1, 0) SYNCS_AT_ONCE(1, 2) SYNCS_AT_ONCE(2, 0) SYNCS_AT_ONCE(2, 1)
#if FETCHES == 0
  SYNCS_AT_ONCE(0, 1) SYNCS_AT_ONCE(0, 2)
#elif FETCHES == 1
  FETCHES_FROM(0, 1) FETCHES_FROM(0, 2) IN_FLIGHT(0)
#else
  FETCHES_FROM(0, 1) IN_FLIGHT(0) FETCHES_FROM(1, 2) IN_FLIGHT(1)
#endif
  :: d_step { victim != NOBODY -> store(victim) }
  :: d_step { victim != NOBODY && WRONG == TORN_STORE ->
              stored_counts[0] = COUNTS(victim, 0); stored_counts[1] = COUNTS(victim, 1) }
  :: d_step { victim != NOBODY -> crash() }
  od
}
