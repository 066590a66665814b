#pragma once

#include "cluster/commands/commit_staged.h"
#include "cluster/commands/digests.h"
#include "cluster/commands/drop_index.h"
#include "cluster/commands/drop_locks.h"
#include "cluster/commands/notify.h"
#include "cluster/commands/originated.h"
#include "cluster/commands/parts.h"
#include "cluster/commands/place_rows.h"
#include "cluster/commands/sequence_advance.h"
#include "cluster/commands/set_evidence.h"
#include "cluster/commands/set_labels.h"
#include "cluster/commands/set_member.h"
#include "cluster/commands/set_replication.h"
#include "cluster/commands/set_shard_map.h"
#include "cluster/commands/set_standing.h"
#include "cluster/commands/set_version.h"
#include "cluster/commands/timestamp_advance.h"
#include "cluster/commands/write_transaction.h"

namespace aerolith {

template <Command... T>
struct CommandList {};

/// Every command but CheckedCommit, which CommitChecker applies. A new one: its file, its id in
/// command.h, its line here.
using AllCommands =
    CommandList<WriteTransaction, TimestampAdvance, SequenceAdvance, SequenceForget, DropIndex,
                SetShardMap, SetMember, OriginatedCommand, Notify, DropLocks, SetEvidence,
                StagePart, CommitParts, DropParts, SetStanding, TakeDigests, SetDigests, PlaceRows,
                SetLabels, SetVersion, SetReplication, CommitStaged, PrepareParts>;

/// Decodes an entry and carries it out.
Status apply_entry(std::string_view entry, ApplyContext& context);

}  // namespace aerolith
