#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace aerolith::history {

using Key = int;
/// An appended value. Values are unique within a history.
using Value = std::int64_t;
using List = std::vector<Value>;
/// A time on the clock that all clients share.
using Instant = std::int64_t;

enum class Isolation { kReadCommitted, kRepeatableRead, kSerializable };

/// kUnknown means that the connection was lost during COMMIT. Either all or none of the appends are visible.
enum class Outcome { kCommitted, kAborted, kUnknown };

struct Operation {
    enum class Kind { kAppend, kRead };

    Kind kind = Kind::kRead;
    Key key = 0;
    Value value = 0;     ///< the appended value
    List list;           ///< the list that was read, with the transaction's own appends
    Instant called = 0;  ///< when the client sent the statement
};

struct Transaction {
    Isolation isolation = Isolation::kSerializable;
    Outcome outcome = Outcome::kUnknown;
    Instant begun = 0;  ///< before its first statement was sent
    Instant ended = 0;  ///< when its client received the outcome
    std::vector<Operation> operations;
    std::string client;  ///< for reports: the client and its node
};

/// The clients' record of their transactions on append-only lists.
struct History {
    std::vector<Transaction> transactions;
    /// The lists at the end of the run. A missing key has an empty list.
    std::map<Key, List> final_lists;
    /// Whether the final lists were read. If so, they must contain all acknowledged appends.
    bool complete = false;
    /// Whether the server uses serializable snapshot isolation, as PostgreSQL does. SERIALIZABLE transactions then
    /// have a serial order among themselves, and snapshot isolation from those at lower levels.
    bool uses_ssi = false;
};

}  // namespace aerolith::history
