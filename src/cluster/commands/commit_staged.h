#pragma once

#include "cluster/commands/command.h"
#include "storage/mvcc/staged_commit.h"

namespace aerolith {

/// Commits a large transaction in single-node mode by ingesting table files that were written in advance
/// (StagedCommit). The rows take effect with the inner entry, at its timestamp.
///   body = file_set_id(u64) span_count(u32) { start(u32 size, bytes) end(u32 size, bytes) }* inner
/// `inner` is the log entry of a WriteTransaction.
struct CommitStaged {
    static constexpr CommandKind kId = CommandKind::kCommitStaged;

    StagedCommit staged;
    std::string_view inner;

    void encode(ByteWriter& writer) const;
    static Result<CommitStaged> decode(ByteReader& reader);
    Status apply(ApplyContext& context) const;
};

}  // namespace aerolith
