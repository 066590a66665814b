#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cluster/history/history.h"

/// Checks a history of client transactions against their isolation levels.
///
/// Transactions append unique values to lists and read lists. A list that was read shows the order in which
/// its values were written, which yields the write-write, write-read and read-write dependencies between
/// transactions. A cycle of dependencies is an anomaly. See Adya, "Weak Consistency: A Generalized Theory and
/// Optimistic Implementations for Distributed Transactions" (1999), and Kingsbury and Alvaro, "Elle:
/// Inferring Isolation Anomalies from Experimental Observations" (VLDB 2020).
///
/// Every level forbids kDuplicate to kStaleRead, kDirtyWrite and kCircularInformation. REPEATABLE READ also
/// forbids kLostUpdate, kReadSkew and kLongFork, and SERIALIZABLE forbids every cycle. Each transaction is
/// checked at its own level. Real time is also a dependency: a transaction that began after another was
/// acknowledged must follow it. See also History::uses_ssi.
namespace aerolith::history {

enum class AnomalyKind {
    kDuplicate,            ///< a value appears twice
    kNeverWritten,         ///< a value that no transaction appended
    kInternal,             ///< a transaction does not see its own appends
    kAbortedRead,          ///< G1a: a read of a rolled-back transaction's write
    kIntermediateRead,     ///< G1b: a read of a value that its writer later overwrote
    kIncompatibleOrder,    ///< two reads of a list disagree about the order of its values
    kLostWrite,            ///< an acknowledged append is missing from the final state
    kTornCommit,           ///< the final state has only some writes of a transaction
    kStaleRead,            ///< a read misses a write that was acknowledged before it was sent
    kDirtyWrite,           ///< G0: a cycle of writes
    kCircularInformation,  ///< G1c: a cycle of writes and reads
    kLostUpdate,           ///< two transactions read one version of a list and both appended
    kReadSkew,             ///< G-single: a cycle with one anti-dependency
    kLongFork,             ///< G-nonadjacent: a cycle with several, none of them adjacent
    kWriteSkew,            ///< G2: a cycle with anti-dependencies
    kRealTime,             ///< a cycle that needs a real-time edge
};

std::string_view name(AnomalyKind kind);

struct Anomaly {
    AnomalyKind kind;
    std::string what;
};

std::vector<Anomaly> check(const History& history);

}  // namespace aerolith::history
