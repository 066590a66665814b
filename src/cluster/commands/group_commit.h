#pragma once

#include "cluster/commands/command.h"
#include "cluster/state/part_ingester.h"

namespace aerolith {

/// Refers to writes that an earlier entry has stored in a record, whose value begins with them (u32 size, bytes).
struct LoggedWrites {
    std::uint64_t stored_by = 0;  ///< a log index at or after that entry
    std::string digest;           ///< hash() of the writes, with which a receipt proves them
    void fields(auto& archive) { archive(stored_by, digest); }

    static std::string hash(std::string_view writes);
};

/// Refers to the staged parts of a large transaction, each of which an earlier entry has stored in two records.
struct LoggedParts {
    /// The first bytes of the names of the records with the writes (u32 size, bytes), and with the leader's description.
    static constexpr char kWritesRecord[] = "W", kHeadRecord[] = "S";

    enum class Step : std::uint8_t {
        kNone,
        kWrite,     ///< commits the writes one by one, and erases the records
        kIngest,    ///< the same, by ingesting table files
        kAnnounce,  ///< changes nothing, but lets the replicas write the files for a later kIngest
    };
    struct Part {
        std::string name;    ///< of the records, without the first byte
        std::string digest;  ///< LoggedWrites::hash()
        void fields(auto& archive) { archive(name, digest); }
    };
    Step step = Step::kNone;
    std::vector<Part> parts{};
    void fields(auto& archive) { archive(step, parts); }

    bool commits() const { return step == Step::kWrite || step == Step::kIngest; }
    std::vector<StoredPart> stored(std::uint64_t group) const;
    /// Calls `then` with the writes of each part, and then ApplyContext::write_so_far(). Fails with XX001 if a part is
    /// missing or does not match its digest.
    Status for_each(ApplyContext& context,
                    const std::function<Status(std::string_view writes)>& then) const;
    /// Performs the step. REQUIRES: the log entry is the only one of its batch.
    Status apply(Timestamp commit, ApplyContext& context) const;
    /// Returns the step of a log entry of any kind, without decoding it.
    static Step step_of(std::string_view entry);
};

/// One step of a commit in the log of a commit group: a vote, rows, or both. See also check_group_entry(). The system
/// group logs it only to stage parts, and for its CheckedEpoch.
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
    LoggedParts staged{};  ///< further writes of the commit

    void fields(auto& archive) { archive(staged, logged, records, commit, writes, erased_prefix); }
    Status apply(ApplyContext& context) const;
};

/// Returns the log index whose effects must be in the store before the entry is applied, or 0; see LoggedWrites.
std::uint64_t required_applied_index(std::string_view entry);
/// Returns the number of commit groups that the cluster has created; 0 on a standalone node, and before a
/// new cluster has its first leader.
Result<std::uint32_t> stored_commit_groups(MvccStore& store);

}  // namespace aerolith
