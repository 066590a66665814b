#pragma once

#include <chrono>

#include "replication/stream/change.h"

namespace aerolith {

/// Reads the committed transactions of one database in commit order, in memory proportional to the largest row. Used
/// by one fiber or thread at a time. Must not be used after an error.
class ChangeReader {
  public:
    virtual ~ChangeReader() = default;

    /// Skips the rest of the current transaction and returns the next one, valid until the next call. Returns nullptr
    /// if there is none yet that committed at or before `limit`. Fails with 55000 if the slot has been invalidated.
    virtual Result<const StreamTransaction*> next_transaction(Timestamp limit = {UINT64_MAX}) = 0;
    /// Returns the next change of the current transaction in execution order, valid until the next call, or nullptr.
    virtual Result<const StreamChange*> next_change() = 0;
    /// Returns the catalog as of the last change, for schemas, types and publications. Before the first change it
    /// is the catalog before the commit, and after the last one that as of the commit. Its address changes only with DDL.
    virtual const CatalogPtr& catalog() const = 0;
    /// Returns the resolved timestamp: every transaction at or before it has been read to its end or skipped.
    virtual Timestamp resolved() const = 0;
    /// Waits until there may be another transaction, for at most `timeout`. Fails if the consumer is cancelled.
    virtual Status wait(std::chrono::milliseconds timeout) = 0;
};

}  // namespace aerolith
