#pragma once

#include "cluster/commands/approve.h"
#include "cluster/commands/change_ownership.h"
#include "cluster/commands/commit_parts.h"
#include "cluster/commands/commit_staged.h"
#include "cluster/commands/digests.h"
#include "cluster/commands/drop_index.h"
#include "cluster/commands/drop_locks.h"
#include "cluster/commands/group_commit.h"
#include "cluster/commands/originated.h"
#include "cluster/commands/sequence_advance.h"
#include "cluster/commands/set_admin_state.h"
#include "cluster/commands/set_enrolment.h"
#include "cluster/commands/set_evidence.h"
#include "cluster/commands/set_group_placement.h"
#include "cluster/commands/set_group_repairs.h"
#include "cluster/commands/set_labels.h"
#include "cluster/commands/set_member.h"
#include "cluster/commands/set_replication.h"
#include "cluster/commands/set_version.h"
#include "cluster/commands/timestamp_advance.h"
#include "cluster/commands/write_transaction.h"

namespace aerolith {

template <Command... T>
struct CommandList {};

/// All commands except CheckedCommit, which CommitChecker applies. To add a command, create its file, add its id to
/// command.h, and list it here.
using AllCommands =
    CommandList<WriteTransaction, TimestampAdvance, SequenceAdvance, SequenceDrop, DropIndex,
                SetMember, OriginatedCommand, DropLocks, SetEvidence, CommitParts, SetAdminState,
                TakeDigests, SetDigests, SetLabels, SetVersion, SetReplication, CommitStaged,
                GroupCommit, ChangeOwnership, SetGroupPlacement, SetGroupRepairs, Approve,
                SetEnrolment>;

/// Decodes and applies an entry. Fails with XX001 if it is malformed or its command is unknown.
Status apply_entry(std::string_view entry, ApplyContext& context);

}  // namespace aerolith
