/* The outcome of one `Prepare` that a cut may commit (docs/internals/byzantine-cuts.md).
 *
 * The group's leader is faulty: at any time, it requests a signature, submits a cut with or without the transaction's
 * table lock, aborts, or reports a success. The system group's log is one atomic sequence of timestamps. With f = 1, a
 * cut has enough signatures if one honest member has signed it. Each flag in cuts.checks disables one rule. */

#define CHECK(property, condition) property = (condition); assert(property)
#define DECIDED (cut_at > 0 || abort_at > 0)
#ifdef LAST_WINS
#define COMMITS (cut_at > abort_at)
#else
#define COMMITS (cut_at > 0 && (abort_at == 0 || cut_at < abort_at))
#endif

mtype = { unknown, committed, aborted };

byte clock, cut_at, abort_at, conflict_at; /* the timestamps of the system group's commits; 0 if there is none */
bool ordered, confirmed, reported;
mtype answer = unknown, applied = unknown;

bool members_agree = true;
bool answer_is_true = true;
bool only_if_ordered = true;
bool table_lock_holds = true;
bool never_committed = true;

inline abort() {
    if
    :: abort_at == 0 -> clock++; abort_at = clock
    :: else
    fi
}

active proctype gateway() {
    if
    :: answer = aborted; goto done /* the members' check has failed */
    :: ordered = true
    fi;
    if
#ifdef TRUST_REPLY
    :: reported -> answer = committed; goto done
#endif
#ifdef NO_LOGGED_ABORT
    :: !DECIDED -> answer = aborted; goto done
#else
    :: atomic { abort() }
#endif
    :: DECIDED
    fi;
    answer = (COMMITS -> committed : aborted);
done:
}

active proctype faulty_leader() {
    bool has_lock;
    do
#ifdef NO_ORDER_CHECK
    :: confirmed = true
#else
    :: ordered -> confirmed = true
#endif
    :: atomic {
#ifdef NO_SIGNATURES
           cut_at == 0 ->
#else
           cut_at == 0 && confirmed ->
#endif
           if
           :: has_lock = true
#ifdef UNSIGNED_CONDITIONS
           :: has_lock = false
#endif
           fi;
           if
           :: !has_lock || conflict_at == 0 -> clock++; cut_at = clock
           :: else
           fi
       }
    :: atomic { abort() }
    :: reported = true
    od
}

/* Holds a conflicting table lock, which a faulty leader of the system group has granted. */
active proctype other_transaction() {
    atomic { clock++; conflict_at = clock }
}

/* The members read the outcome at different times. */
active [2] proctype member() {
    atomic {
        DECIDED ->
        mtype own = (COMMITS -> committed : aborted);
        CHECK(members_agree, applied == unknown || applied == own);
        CHECK(only_if_ordered, own == aborted || ordered);
        CHECK(table_lock_holds, own == aborted || conflict_at == 0 || conflict_at > cut_at);
#ifdef NEVER_COMMITTED
        CHECK(never_committed, own == aborted);
#endif
        applied = own
    }
}

active proctype client() {
    atomic { answer != unknown && applied != unknown -> CHECK(answer_is_true, answer == applied) }
}
