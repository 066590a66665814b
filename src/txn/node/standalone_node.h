#pragma once

#include <memory>

#include "cluster/digests/digest_service.h"
#include "cluster/replica/local_replica.h"
#include "txn/commit/commit_pipeline.h"
#include "txn/commit/xid_registry.h"
#include "txn/locks/lock_table.h"
#include "txn/sequences/sequence_table.h"

namespace aerolith {

/// The components of a node in single-node mode, where locks, commit order and sequences are all managed locally.
class StandaloneNode {
  public:
    /// Replays the log and starts the components. For `large_commit_bytes`, see CommitPipeline::stage_large_commits().
    static Result<std::unique_ptr<StandaloneNode>> open(
        MvccStore& store, LogStore& log, Runtime& runtime, std::chrono::microseconds log_poll,
        SpillSpace& spill, std::size_t large_commit_bytes, OnNotified notified,
        CatalogHooks catalog, DigestOptions digests);
    /// Stops committing and applying log entries.
    void stop();

    StoredReplica& replica() { return replica_; }
    LockManager& locks() { return locks_; }
    CommitPipeline& commits() { return *commits_; }
    SequenceSource& sequences() { return sequences_; }
    XidRegistry& xids() { return xids_; }
    DigestService& digests() { return digests_; }

  private:
    StandaloneNode(MvccStore& store, LogStore& log, Runtime& runtime, SpillSpace& spill,
                   DigestOptions digests);

    DigestService digests_;
    LocalReplica replica_;
    LockTable locks_;
    PreparedLocks prepared_{locks_};
    SequenceTable sequences_;
    XidRegistry xids_{sequences_, replica_};
    std::unique_ptr<CommitPipeline> commits_;  // last, because its callbacks use the other members
};

}  // namespace aerolith
