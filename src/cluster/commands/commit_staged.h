#pragma once

#include "cluster/commands/command.h"
#include "storage/mvcc/staged_commit.h"

namespace aerolith {

/// A large transaction in single-node mode, whose rows are in table files next to the store. They take
/// effect with the inner entry, at its timestamp.
///   body = staging id(u64) count(u32) { start(u32 size, bytes) end(u32 size, bytes) }*
///          entry of a Notify or a WriteTransaction
struct CommitStaged {
    static constexpr CommandKind kId = CommandKind::kCommitStaged;

    StagedCommit staged;
    std::string_view inner;

    void encode(ByteWriter& writer) const;
    static Result<CommitStaged> decode(ByteReader& reader);
    Status apply(ApplyContext& context) const;
};

}  // namespace aerolith
