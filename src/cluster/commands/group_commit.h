#pragma once

#include "cluster/commands/command.h"

namespace aerolith {

/// Refers to writes that an earlier entry has stored in a record, whose value begins with them (u32 size, bytes).
struct LoggedWrites {
    std::uint64_t stored_by = 0;  ///< a log index at or after that entry
    std::string digest;           ///< hash() of the writes, with which a receipt proves them
    void fields(auto& archive) { archive(stored_by, digest); }

    static std::string hash(std::string_view writes);
};

/// One step of a commit in the log of a commit group: a vote, rows, or both. See also check_group_entry().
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
    /// Replaces `writes` by those of the first of `records`, which this entry erases.
    std::optional<LoggedWrites> logged{};

    void fields(auto& archive) { archive(logged, records, commit, writes, erased_prefix); }
    void encode(ByteWriter& writer) const;
    static Result<GroupCommit> decode(ByteReader& reader);
    Status apply(ApplyContext& context) const;
};

/// Returns the log index whose effects must be in the store before the entry is applied, or 0; see LoggedWrites.
std::uint64_t required_applied_index(std::string_view entry);
/// Returns the number of commit groups that the cluster has created; 0 on a standalone node, and before a
/// new cluster has its first leader.
Result<std::uint32_t> stored_commit_groups(MvccStore& store);

}  // namespace aerolith
