#pragma once

#include "txn/gateway/group_routes.h"
#include "txn/protocol/read_time.h"

namespace aerolith {

class MemberReads;

/// Receives a key and its entry in the reply, or nullptr if it has none. Returns whether to continue.
using RemoteKeyVisitor = std::function<bool(const std::string& key, const RowReadEntry* entry)>;

/// Reads the rows of commit groups: from the local store at or below a resolved timestamp that this node has applied,
/// and otherwise from the leaders. Thread-safe.
class GroupRows {
  public:
    /// `byzantine` is nullptr unless the cluster is in byzantine mode.
    GroupRows(CommitGroups& groups, MemberReads* byzantine);

    /// Answers a request for one key, or of the kinds kScan, kUntouched, kDivide and kSize. A scan with
    /// RowReadResponse::more continues after its last row. The estimates kDivide and kSize come from the
    /// owner of the first key, and wait for no commit if their timestamp is 0. REQUIRES: the span has no system keys.
    Result<RowReadResponse> read(const RowReadRequest& request, CancelToken& cancel);
    /// Answers kDivide or kSize. Unlike read(), fails with 57P03 if the owner does not answer at once.
    Result<RowReadResponse> estimate(RowReadRequest request, CancelToken& cancel);
    /// Visits all pages that the groups return for a request of the kind kChanges, in key order.
    Status read_changes(const RowReadRequest& request,
                        const std::function<Status(const RowReadResponse&)>& visit,
                        CancelToken& cancel);
    /// Reads the newest versions of distinct keys, with one call to each group; see RowReadKind::kNewestRows. Skips
    /// system keys, and those that have moved or do not fit into one reply.
    Status read_newest(std::vector<std::string> keys, Timestamp since,
                       const RemoteKeyVisitor& visit, CancelToken& cancel);
    /// Sends requests of the kind kRows or kJournal, all at the same time and only once. For a large one, a member whose replica lags
    /// requests a read index instead of the rows.
    /// The result omits the groups that fail or do not answer. Fails only with read_restart().
    Result<std::map<GroupId, RowReadResponse>> try_read_all(
        const std::map<GroupId, RowReadRequest>& requests, CancelToken& cancel);

    bool is_member(GroupId group) const;
    /// Returns the ReadTime::ticket for a statement that begins now. Tickets ascend.
    std::uint64_t next_ticket() { return ++last_ticket_; }
    /// Returns whether the local replica has applied all commits of the group up to the snapshot. For a provisional
    /// one, the leader must also have reported, since the statement began, that there is no later commit.
    bool can_read_here(GroupId group, ReadTime time);
    /// Returns whether the group is a reference group that has no commit which the local replica lacks.
    bool has_all_commits(GroupId group);
    /// Returns nullopt unless the local store can answer `read`, whose keys are routed to `group`. An answer is valid if
    /// this returns the same number before and after reading it.
    std::optional<std::uint64_t> local_version(GroupId group, const RowReadRequest& read);
    /// Returns the ownership that local_version() has last checked, or else reads it. Valid like an answer between two
    /// calls of that method.
    Result<std::shared_ptr<const GroupOwnership>> ownership(GroupId group);
    /// On a member of the group, gets a read index for the snapshot from the leader, and waits briefly until it is applied.
    void apply_read_index(GroupId group, ReadTime time, CancelToken& cancel);
    /// Calls apply_read_index() unless can_read_here() holds.
    void catch_up(GroupId group, ReadTime time, CancelToken& cancel);

    /// Returns the newest version of a leased key from the local store, as read_newest_version() does. Returns nullopt if
    /// the replica does not reach the KeyLease::index `index` soon, or no longer has the key.
    std::optional<PrefetchedVersions::Version> read_leased(GroupId group, RaftIndex index,
                                                           std::string_view key, Timestamp since,
                                                           CancelToken& cancel);

    void note_resolved(GroupId group, ResolvedTimestamp resolved);
    /// Returns a recent resolved timestamp that the local replica has applied; 0 if there is none. It never decreases.
    ResolvedTimestamp applied_through(GroupId group);
    /// Returns a timestamp at or below which no group has, or will have, a pending commit.
    Timestamp resolved();

    // --- Follower reads
    /// Makes later results of follower_snapshot() include all commits that are visible now.
    void require_visible();
    /// Returns the newest snapshot at which the local replicas can answer. It includes what require_visible() has required,
    /// and the catalog's last change; this calls the leaders of the groups whose replicas lack those. Groups without a
    /// leader are ignored.
    Timestamp follower_snapshot(CancelToken& cancel);

  private:
    struct Progress {
        ResolvedTimestamp newest;
        ResolvedTimestamp applied;  ///< an earlier one, which a busy follower has reached
        ResolvedTimestamp
            awaited;  ///< the next `applied` of a follower that never reaches `newest`
        /// Every commit that was acknowledged before `ticket` was issued is at or below `last_commit`.
        std::uint64_t ticket = 0;
        Timestamp last_commit;
        std::shared_ptr<const GroupOwnership> ownership;  ///< of the local replica, as last read
        std::uint64_t rewrites =
            0;  ///< MvccStore::rewrites() before that; a snapshot can raise the horizon

        /// Returns whether the snapshot is from the oracle, or the leader has confirmed that it misses no commit.
        bool is_current_for(ReadTime time) const {
            return time.ticket == 0 || (ticket >= time.ticket && last_commit <= time.at);
        }
    };
    bool is_applied(GroupId group, const ResolvedTimestamp& resolved) const;
    /// Returns whether the local replica has applied `index` before the timeout.
    bool await_applied(GroupId group, RaftIndex index, std::chrono::milliseconds timeout,
                       CancelToken& cancel) const;
    /// Like local_version(), but ignores whether the replica has the snapshot. `rewrites` is from before that was checked.
    std::optional<std::uint64_t> version_if_owned(GroupId group, const RowReadRequest& read,
                                                  std::uint64_t rewrites);
    ReadGroupRows read_index_request(ReadTime time) const;
    /// Waits briefly until the local replica has applied the answer to a read_index_request().
    void await_read_index(GroupId group, const RowReadRequest& read,
                          const ReadGroupRows::Answer& answer, CancelToken& cancel);
    bool prefers_read_index(GroupId group, const RowReadRequest& read);
    /// Records what the leader's answer to `read` shows about the group. Fails if the statement must restart.
    Status note_answer(GroupId group, const RowReadRequest& read,
                       const ReadGroupRows::Answer& answer, CancelToken& cancel);
    /// Returns nullopt if the local store cannot answer.
    Result<std::optional<RowReadResponse>> read_here(GroupId group, const RowReadRequest& read);
    /// Answers the request for the first part of its span that one group owns, and removes that part from the span.
    Result<RowReadResponse> read_piece(RowReadRequest& rest, CancelToken& cancel);
    /// The result omits the groups that do not own the keys.
    Result<std::map<GroupId, RowReadResponse>> read_all(std::map<GroupId, ReadGroupRows> requests,
                                                        CancelToken& cancel);

    CommitGroups& groups_;
    const GroupLayout layout_;
    const FindReplica find_;
    MvccStore& store_;
    GroupClient& client_;
    GroupRoutes& routes_;
    LeaderClient& system_;
    MemberReads* const
        byzantine_;  // replaces the leaders in byzantine mode, and is otherwise nullptr
    std::atomic<std::uint64_t> required_{0};  // a timestamp; see require_visible()
    std::atomic<std::uint64_t> last_ticket_{0};
    std::mutex mutex_;
    std::map<GroupId, Progress> progress_;
};

}  // namespace aerolith
