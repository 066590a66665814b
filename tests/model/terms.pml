/* The end of a term in byzantine mode (docs/internals/byzantine-liveness.md), with one faulty member of four.
 *
 * The faulty member wants every term and complains about every leader at all times. So f + 1 voters want a term if one
 * honest member does, and 2f + 1 voters if two do. The model covers one period, in which each member honours BUDGET of
 * its complaints. A member reads the reports of the others at any time, together with the complaints that they relay.
 *
 * Each flag in terms.checks disables one rule. */

#ifndef BUDGET
#define BUDGET 2
#endif
#define LAST_TERM (BUDGET + 1)

#define LEFT ((_pid + 1) % 3)
#define RIGHT ((_pid + 2) % 3)
#define CHECK(property, condition) property = (condition); assert(property)

byte term[3];
byte wanted[3];
byte spent[3]; /* the complaints that each member has charged to the faulty one */

bool terms_within_budget = true;
bool others_can_follow = true; /* f + 1 honest members want each term that one of them has entered */
bool never_deposed = true;

#ifdef NO_BUDGET
#define HAS_BUDGET (wanted[_pid] < LAST_TERM)
#else
#define HAS_BUDGET (wanted[_pid] < LAST_TERM && spent[_pid] < BUDGET)
#endif

#ifdef ENTER_ALONE
#define IS_AGREED (wanted[_pid] > term[_pid])
#else
#define IS_AGREED (wanted[_pid] > term[_pid] && (wanted[LEFT] >= wanted[_pid] || wanted[RIGHT] >= wanted[_pid]))
#endif

#ifdef NO_RELAYED_CHARGE
#define CHARGE(other) 0
#else
#define CHARGE(other) (wanted[other] - wanted[_pid])
#endif

#ifdef NO_ADMISSION
#define ADMITS_ANY_TERM (term[_pid] < LAST_TERM && wanted[_pid] == term[_pid])
#else
#define ADMITS_ANY_TERM false
#endif

#ifdef NEVER_DEPOSED
#define MAY_REACH_BUDGET false
#else
#define MAY_REACH_BUDGET true
#endif

active [3] proctype member()
{
    do
    /* Honours a complaint. */
    :: atomic {
        (wanted[_pid] == term[_pid] && HAS_BUDGET) ->
        wanted[_pid]++;
        spent[_pid]++
    }
    /* Joins f + 1 voters. */
    :: atomic {
        (wanted[LEFT] > wanted[_pid]) ->
        spent[_pid] = spent[_pid] + CHARGE(LEFT);
        wanted[_pid] = wanted[LEFT]
    }
    :: atomic {
        (wanted[RIGHT] > wanted[_pid]) ->
        spent[_pid] = spent[_pid] + CHARGE(RIGHT);
        wanted[_pid] = wanted[RIGHT]
    }
    /* Enters the term that 2f + 1 voters want. */
    :: atomic {
        IS_AGREED ->
        term[_pid] = wanted[_pid];
        CHECK(terms_within_budget, term[_pid] <= BUDGET);
        CHECK(others_can_follow, wanted[LEFT] >= term[_pid] || wanted[RIGHT] >= term[_pid]);
        CHECK(never_deposed, MAY_REACH_BUDGET || term[_pid] < BUDGET)
    }
    /* Takes the term of the faulty member's message, as Raft does. */
    :: atomic {
        ADMITS_ANY_TERM ->
        term[_pid]++;
        wanted[_pid]++;
        CHECK(terms_within_budget, term[_pid] <= BUDGET)
    }
    od
}
