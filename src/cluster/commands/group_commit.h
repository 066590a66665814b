#pragma once

#include "cluster/commands/command.h"

namespace aerolith {

/// Creates the commit groups of a new cluster (docs/internals/cross-group-commit.md). Body: count(u32).
struct CreateCommitGroups {
    static constexpr CommandKind kId = CommandKind::kCreateCommitGroups;
    std::uint32_t count = 0;

    void encode(ByteWriter& writer) const { writer.put(count); }
    static Result<CreateCommitGroups> decode(ByteReader& reader) {
        return CreateCommitGroups{TRY(reader.get<std::uint32_t>())};
    }
    Status apply(ApplyContext& context) const;
};

/// One step of a commit in the log of a commit group: a vote, rows, or both. The leader makes all decisions.
/// Body: the fields in order.
struct GroupCommit {
    static constexpr CommandKind kId = CommandKind::kGroupCommit;
    /// A value under state_names::group_record(). An empty value erases the record.
    struct Record {
        std::string name, value;
        void fields(auto& archive) { archive(name, value); }
    };
    std::vector<Record> records;
    Timestamp commit;
    std::string_view writes;    ///< as in a WriteTransaction
    std::string erased_prefix;  ///< unless it is empty, the records that begin with it are erased

    void fields(auto& archive) { archive(records, commit, writes, erased_prefix); }
    void encode(ByteWriter& writer) const;
    static Result<GroupCommit> decode(ByteReader& reader);
    Status apply(ApplyContext& context) const;
};

/// Returns the number of commit groups that the cluster has created; usually 0.
Result<std::uint32_t> stored_commit_groups(MvccStore& store);
/// Returns the error (0A000) for a feature that does not work with commit groups yet.
Error unsupported_with_commit_groups(std::string_view feature);
/// Fails with unsupported_with_commit_groups() if the cluster has commit groups.
Status refuse_with_commit_groups(MvccStore& store, std::string_view feature);

}  // namespace aerolith
