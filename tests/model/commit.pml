/* The one-round commit across groups (docs/internals/cross-group-commit.md), with crash faults.
 *
 * Two groups own one key each. Two transactions and one reader use them. A group's Raft log is an atomic, durable step
 * of its current leader. A failover discards the leader's memory, and leaves the old leader running with old data.
 * Once a gateway has sent its commit requests, they can arrive at any time, repeatedly, or never.
 *
 * Each NO_... flag disables one rule of the protocol; commit.checks lists the property that then fails. */

/* How a transaction uses a group's key. */
#define SKIP 0
#define UPDATE 2 /* locks, reads and writes */
#define BLIND 3  /* writes without a lock, like an index entry */

#ifndef FAILOVERS
#define FAILOVERS 1
#endif

#define ABORTED 255 /* in place of a timestamp */
#define UNKNOWN 254 /* a timestamp that the leader has requested but not received */
#define MAX(a, b) (((a) > (b)) * (a) + ((a) <= (b)) * (b))

/* A share is one transaction's work in one group. Share s belongs to transaction s / 2 and to group s % 2. */
#define TXN(s) ((s) / 2)
#define GROUP(s) ((s) % 2)
#define SIBLING(s) ((s) ^ 1) /* the same transaction in the other group */
#define RIVAL(s) ((s) ^ 2)   /* the other transaction in the same group */
#define WRITES(s) (use[s] >= UPDATE)
#define READS(s) (use[s] == UPDATE)

byte use[4];
byte clock; /* the oracle's last timestamp */
byte failovers;

/* The replicated state of the groups. */
byte vote[4];     /* 0, the timestamp of the Prepare record, or ABORTED for a refusal */
bool resolved[4]; /* the Resolve record is applied */
bool fenced[4];   /* the records are deleted, and the gateway's low-water mark is past the transaction */
byte newest[2];   /* the timestamp of the key's newest version */

/* The leaders' memory. */
bool locked[4];
byte pending[4];  /* 0, UNKNOWN, or the share's timestamp */
byte in_reply[4]; /* the oracle's answer, on its way to the leader */
byte old_newest = UNKNOWN; /* group 0's newest version at a deposed leader that has no pending write */

/* The gateways' memory. */
bool executed[4];
byte seen[4]; /* the version that the transaction has read */
bool answered[2], crashed[2];

/* History variables, used only by the properties. */
byte outcome[2];      /* the first commit timestamp, or ABORTED, that any party acted on */
byte acknowledged;    /* the highest commit timestamp reported to a client for a write in group 0 */
byte closed[2];       /* the highest timestamp at which the key was read */
bool atomic_outcome = true, versions_rise = true, reads_unchanged = true, past_is_stable = true;
bool reads_are_fresh = true, nothing_stays_pending = true, never_both_commit = true;

#define CHECK(property, condition) property = (condition); assert(property)

#define SENT(s) (executed[s] && executed[SIBLING(s)])
#define PREPARED(s) (vote[s] != 0 && vote[s] != ABORTED && !resolved[s])
#define HAS_VOTED(s) (vote[s] != 0 || use[s] == SKIP)
#define DECISION(s) MAX(vote[s], vote[SIBLING(s)])
#define DECIDED(s) (DECISION(s) == ABORTED || (HAS_VOTED(s) && HAS_VOTED(SIBLING(s))))
#define FINISHED(s) (resolved[s] || fenced[s] || use[s] == SKIP)
#define PENDING_WRITE(s) (pending[s] != 0 && WRITES(s))

#ifdef NO_PENDING_ORDER
#define CONFLICTS(s) false
#else
#define CONFLICTS(s) (pending[RIVAL(s)] != 0)
#endif

#ifdef NO_LOCK_CHECK
#define HAS_LOCK(s) true
#else
#define HAS_LOCK(s) (use[s] != UPDATE || locked[s])
#endif

#ifdef NO_KEPT_OUTCOME
#define MAY_DELETE(s) true
#else
#define MAY_DELETE(s) FINISHED(SIBLING(s))
#endif

#ifdef NO_FENCE
#define UNDECIDED(s) (vote[s] == 0)
#else
#define UNDECIDED(s) (vote[s] == 0 && !fenced[s])
#endif

inline act_on(t, decision) {
    CHECK(atomic_outcome, outcome[t] == 0 || outcome[t] == decision);
    outcome[t] = decision
}

inline release(s) {
    locked[s] = false;
    pending[s] = 0;
    in_reply[s] = 0
}

inline apply(s, timestamp) {
    CHECK(reads_unchanged, !READS(s) || seen[s] == newest[GROUP(s)] || newest[GROUP(s)] > timestamp);
    if
    :: WRITES(s) ->
        CHECK(versions_rise, timestamp > newest[GROUP(s)]);
        CHECK(past_is_stable, timestamp > closed[GROUP(s)]);
        newest[GROUP(s)] = timestamp
    :: else -> closed[GROUP(s)] = MAX(closed[GROUP(s)], timestamp)
    fi
}

inline resolve(s, decision) {
    act_on(TXN(s), decision);
    if
    :: decision != ABORTED -> apply(s, decision)
    :: else
    fi;
    resolved[s] = true;
    release(s)
}

/* The steps of a group's leader for one share. */
proctype participant(byte s) {
    do
    :: d_step { !executed[s] && !crashed[TXN(s)] && !(use[s] == UPDATE && locked[RIVAL(s)]) ->
        locked[s] = use[s] == UPDATE;
        seen[s] = (READS(s) -> newest[GROUP(s)] : 0);
        executed[s] = true }
    /* The commit request arrives: validate it, and mark the key as pending. */
    :: d_step { SENT(s) && UNDECIDED(s) && pending[s] == 0 && !CONFLICTS(s) && HAS_LOCK(s) -> pending[s] = UNKNOWN }
#ifdef NO_PENDING_FIRST
    :: d_step { SENT(s) && UNDECIDED(s) && pending[s] == 0 && in_reply[s] == 0 -> clock++; in_reply[s] = clock }
#endif
    :: d_step { pending[s] == UNKNOWN && in_reply[s] == 0 -> clock++; in_reply[s] = clock }
    :: d_step { pending[s] == UNKNOWN && in_reply[s] != 0 -> pending[s] = in_reply[s]; in_reply[s] = 0 }
    /* Log Prepare. If a refusal precedes it in the log, it has no effect. */
    :: d_step { pending[s] != 0 && pending[s] != UNKNOWN && UNDECIDED(s) -> vote[s] = pending[s] }
    /* Log a refusal for the gateway, after a conflict or a timeout. */
    :: d_step { SENT(s) && UNDECIDED(s) && !crashed[TXN(s)] && !answered[TXN(s)] ->
        vote[s] = ABORTED; resolved[s] = true; release(s) }
    /* Recovery: the other participant asks about a transaction that this group has no record of. */
#ifdef NO_LOGGED_REFUSAL
    :: d_step { PREPARED(s) && !HAS_VOTED(SIBLING(s)) -> resolve(s, ABORTED) }
#elif !defined(NO_RECOVERY)
    :: d_step { PREPARED(SIBLING(s)) && UNDECIDED(s) -> vote[s] = ABORTED; resolved[s] = true; release(s) }
#endif
    :: d_step { PREPARED(s) && DECIDED(s) -> resolve(s, DECISION(s)) }
    /* Delete the transaction's records. */
    :: d_step { resolved[s] && !fenced[s] && (answered[TXN(s)] || crashed[TXN(s)]) && MAY_DELETE(s) ->
        vote[s] = 0; resolved[s] = false; fenced[s] = true }
    od
}

/* `s` is the transaction's share in group 0. */
proctype gateway(byte s) {
    if
    :: d_step { SENT(s) && DECIDED(s) ->
        act_on(TXN(s), DECISION(s));
        acknowledged = (DECISION(s) != ABORTED && WRITES(s) -> MAX(acknowledged, DECISION(s)) : acknowledged);
        answered[TXN(s)] = true }
    :: d_step { SENT(s) -> crashed[TXN(s)] = true }
#ifdef NO_WAIT_FOR_VOTES
    :: d_step { SENT(s) -> act_on(TXN(s), ABORTED); answered[TXN(s)] = true }
#endif
    fi
}

inline restore(s) {
    release(s);
#ifndef NO_RESTORE
    pending[s] = (PREPARED(s) -> vote[s] : 0);
    locked[s] = PREPARED(s) && use[s] == UPDATE
#endif
}

proctype faults() {
    do
    :: d_step { failovers < FAILOVERS ->
        failovers++;
#ifdef NO_LEASE_CHECK
        old_newest = (PENDING_WRITE(0) || PENDING_WRITE(2) -> UNKNOWN : newest[0]);
#endif
        restore(0); restore(2) }
    :: d_step { failovers < FAILOVERS -> failovers++; restore(1); restore(3) }
#ifdef NO_HIGH_WATER_MARK
    :: d_step { failovers < FAILOVERS && clock > 0 -> failovers++; clock-- }
#endif
    od
}

#ifdef NO_WAIT_FOR_UNKNOWN
#define BLOCKS(s, snapshot) (PENDING_WRITE(s) && pending[s] <= snapshot)
#else
#define BLOCKS(s, snapshot) (PENDING_WRITE(s) && (pending[s] == UNKNOWN || pending[s] <= snapshot))
#endif

/* Reads group 0. One group is enough: if no group's past changes and outcomes are atomic, every snapshot is consistent.
 * Publishing a resolved timestamp makes the same promise as a read at that timestamp. */
proctype reader() {
    byte snapshot, must_see;
    if
    :: d_step { clock++; snapshot = clock; must_see = acknowledged };
        if
        :: d_step { !BLOCKS(0, snapshot) && !BLOCKS(2, snapshot) ->
            CHECK(reads_are_fresh, snapshot >= must_see && newest[0] >= must_see);
            closed[0] = MAX(closed[0], snapshot);
            snapshot = 0; must_see = 0 }
        :: d_step { old_newest != UNKNOWN -> CHECK(reads_are_fresh, old_newest >= must_see) }
        fi
    /* A point read takes no snapshot. */
    :: d_step {
#ifndef NO_POINT_READ_WAIT
        !PENDING_WRITE(0) && !PENDING_WRITE(2) ->
#endif
        CHECK(reads_are_fresh, newest[0] >= acknowledged) }
    fi
}

/* A0, A1, B0 and B1 define how the transactions A and B use the groups 0 and 1. */
init {
    byte s;
    atomic {
        use[0] = A0; use[1] = A1; use[2] = B0; use[3] = B1;
        for (s : 0 .. 3) {
            if
            :: use[s] == SKIP -> executed[s] = true
            :: else -> run participant(s)
            fi
        }
        run gateway(0); run gateway(2); run reader(); run faults()
    }
    atomic { timeout ->
#ifdef NEVER_BOTH_COMMIT
        CHECK(never_both_commit, outcome[0] % ABORTED == 0 || outcome[1] % ABORTED == 0);
#endif
        CHECK(nothing_stays_pending, pending[0] + pending[1] + pending[2] + pending[3] == 0)
    }
}
