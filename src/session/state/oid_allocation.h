#pragma once

#include "txn/node/node_storage.h"
#include "txn/sequences/sequence_source.h"

namespace aerolith {

/// Allocates between 1 and `count` consecutive OIDs, which also serve as storage ids. A rollback does not free them.
/// Thread-safe.
///
/// A repeated OID would let a new object overwrite an old one. In byzantine mode the OIDs therefore come from a counter
/// row whose updates every replica checks, which costs one commit per call. That mode fails with 54000 when no OIDs are
/// left, and with 40001 if the leader does not advance the OID sequence.
Result<SequenceValues> allocate_oids(NodeStorage& storage, std::int64_t count);

/// Hands out OIDs to one session, one at a time. In byzantine mode it allocates several with one commit. The unused ones
/// are discarded when statement_timestamp() changes, so that OIDs roughly follow the order of creation. Not thread-safe.
class OidAllocator {
  public:
    /// Returns a new OID for the statement that began at `statement_time`. Fails like allocate_oids().
    Result<std::int64_t> next(NodeStorage& storage, std::int64_t statement_time);

  private:
    SequenceValues unused_;
    std::int64_t statement_time_ = 0;
};

}  // namespace aerolith
