#include "txn/coordinator/commit_coordinator.h"

#include "txn/commit/recent_commits.h"
#include "txn/commit/written_keys.h"
#include "txn/coordinator/checked_attempt.h"
#include "txn/coordinator/lost_participants.h"
#include "txn/coordinator/write_splitter.h"
#include "txn/prepared/prepared_transaction.h"
#include "txn/protocol/ssi_messages.h"

namespace aerolith {

namespace {

class CommitCoordinator {
  public:
    CommitCoordinator(CommitGroups& groups, GroupLocks& locks, LockOwner& owner,
                      CommitRequest request)
        : groups_(groups),
          host_(groups.host()),
          locks_(locks),
          owner_(owner),
          request_(std::move(request)),
          cancel_(*request_.cancel) {}

    Status run() {
        if (!request_.ends_prepared.empty()) TRY(find_prepared_groups());
        if (host_.byzantine) reads_ = take_group_reads(*request_.conditions);
        TRY(split());
        if (!open_.empty()) return commit_by_votes();
        // The vote of the system group is an ordinary commit, which suffices if there is no other participant.
        if (!prepared_in_.empty()) record_prepared_groups();
        return host_.system_commits().commit(owner_, std::move(request_));
    }

  private:
    Status commit_by_votes() {
        Status outcome = attempt_until_routed();
        if (outcome.ok() || !refused_ || host_.disabled == GroupGuard::kConfirmedAbort ||
            confirm_abort(groups_, refused_->id, refused_->participants, cancel_))
            return outcome;
        return cancel_.is_cancelled() ? commit_wait_cancelled() : outcome_unknown();
    }

    Status attempt_until_routed() {
        // The visible timestamp of an idle cluster is old, and the commit's timeouts count from it.
        const Timestamp now = Timestamp::start_of_millisecond(host_.runtime.clock.wall_micros());
        if (!host_.byzantine &&
            timestamp_after(host_.system.visible(), host_.system.timeouts().release) < now)
            TRY(host_.now(cancel_));
        id_ = {host_.system.visible(), locks_.id()};
        if (host_.byzantine) id_.began = std::max(id_.began, now);  // there is no oracle
        for (Deadline deadline = host_.system.next_leader_deadline();; ++id_.attempt) {
            Status outcome = attempt();
            if (!std::exchange(has_moved_, false)) {
                for (const auto& [group, request] : voted_)
                    if (!keeping_locks_.contains(group)) locks_.hand_over(group);
                return outcome;
            }
            if (std::exchange(has_given_way_, false)) {
                deadline = host_.system.next_leader_deadline();
                renew_lifetime();
            }
            TRY(groups_.routes().reroute(deadline, cancel_));
            TRY(split_again());
        }
    }

    // In byzantine mode, the age is also the priority. It stays as high as the deletion of old votes allows.
    void renew_lifetime() {
        const Timestamp now = host_.system.visible();
        id_.began =
            host_.byzantine ? std::max(id_.began, timestamp_after(now, -kCommitLifetime / 2)) : now;
    }

    Status attempt() {
        DEBUG_ASSERT(voted_.empty() && accepted_.empty() && !failure_);
        if (!certification_.empty() && open_.size() > 1 && !TRY(may_certify(open_.begin()->first)))
            has_system_share_ = true;
        std::vector<GroupId> participants;
        if (has_system_share_) participants.push_back(kSystemGroup);
        for (const auto& [group, request] : open_) participants.push_back(group);
        for (auto& [group, request] : open_) {
            request.id = id_;
            request.share->participants = participants;
            request.share->ends_prepared = !request_.ends_prepared.empty();
            if (request.share->ends_prepared) request.share->prepared_id = request_.ends_prepared;
            if (request_.prepares) request.share->prepared_id = request_.prepares->key();
        }
        for (const auto& [group, request] : open_)
            if (!request.share->writes.empty() || !request.share->parts.empty())
                TRY(groups_.references().before_change(group, owner_, cancel_));
        locks_.add_attempt(id_);
        if (host_.byzantine) return attempt_checked();
        if (has_system_share_) return commit_with_system_group();
        open_.begin()->second.certification = certification_;
        TRY(collect_votes());
        DEBUG_ASSERT(accepted_.size() == participants.size());
        if (participants.size() > 1 || !writes_.parts().empty() ||
            !writes_.cloning_groups().empty())
            resolve(time_);
        host_.commits.count_commit();
        remember_for_receipt();
        (void)host_.system.reach(time_, cancel_);  // the next snapshot waits again
        return {};
    }

    // Recovery assumes that a lost group has accepted. A group with a policy of its own may be lost with one node.
    Result<bool> may_certify(GroupId group) const {
        const auto directory = TRY(GroupDirectory::cached(host_.store));
        const GroupSpec* spec = directory->find(group);
        return spec && spec->policy == ReplicaPolicy();
    }

    void remember_for_receipt() {
        if (!request_.log_index) return;
        *request_.log_index = kLoggedInCommitGroups;
        for (const auto& [group, request] : voted_) {
            GatewayLocks::session_of(owner_).last_group_commit = {group, time_.timestamp, {}};
            if (request.share && !(request.share->writes.empty() && request.share->parts.empty()))
                return;
        }
    }

    Status attempt_checked() {
        CheckedAttempt checked(groups_, locks_, owner_, writes_, reads_, id_, request_);
        has_moved_ = !TRY(checked.prepare(open_));
        if (!has_moved_) {
            for (const auto& [group, request] : open_) accepted_.push_back(group);
            record_prepared_groups();
            has_moved_ = !TRY(checked.commit());
        }
        has_given_way_ = checked.has_given_way();
        return has_moved_ ? Status(no_leader_error()) : Status();
    }

    Status find_prepared_groups() {
        prepared_in_ = TRY(read_prepared_groups(host_.store, request_.ends_prepared));
        directory_ = TRY(GroupDirectory::read(host_.store));
        return {};
    }

    void record_prepared_groups() {
        if (request_.prepares)
            append_write(request_.entry, {WriteEffect::kInsertNew,
                                          std::nullopt,
                                          prepared_groups_key(request_.prepares->key()),
                                          encode_fields(accepted_),
                                          {}});
        else if (!prepared_in_.empty())
            append_write(request_.entry, {WriteEffect::kDelete,
                                          std::nullopt,
                                          prepared_groups_key(request_.ends_prepared),
                                          {},
                                          {}});
    }

    CommitShare& share_of(GroupId group) {
        std::optional<CommitShare>& share = open_[group].share;
        return share ? *share : share.emplace();
    }

    /// Moves the shares of the commit groups to `open_`, and leaves that of the system group in `request_`.
    Status split() {
        if ((request_.read_spans || !request_.ends_prepared.empty()) &&
            host_.disabled != GroupGuard::kReportedWrites)
            TRY(collect_written_keys());
        TRY(writes_.extract(request_, locks_.locked_groups()));
        has_system_share_ = host_.byzantine || request_.large_writes ||
                            request_.entry.size() > WriteTransactionBuilder::kEmptyBytes;
        const Xid id = transaction_id();
        // A commit in doubt blocks the readers of its journal. The system group can abort it while such a group is down.
        if (!has_system_share_ && (id != 0 || writes_.has_records()))
            has_system_share_ = TRY(writes_.involves_other_policy());
        // The system group's leader learns the outcome of the ID from its own commit, or from this record.
        if (id != 0 && !has_system_share_)
            writes_.add_record(JournalKind::kXids, ByteWriter().put(id).take());
        if (request_.read_spans && !has_system_share_) encode_certification();
        TRY(add_writes());
        add_locks();
        return {};
    }

    Status split_again() {
        voted_.merge(open_);
        DEBUG_ASSERT(open_.empty());
        accepted_.clear();
        keeping_locks_.clear();
        without_locks_.clear();
        time_ = {};
        for (const auto& [group, request] : std::exchange(voted_, {}))
            TRY(writes_.add_again(request.share->writes));
        TRY(add_writes());
        add_locks();
        return {};
    }

    Status add_writes() {
        for (auto& [group, writes] : TRY(writes_.take_unstaged()))
            share_of(group).writes = std::move(writes);
        for (const auto& [group, parts] : writes_.parts()) share_of(group).parts = parts;
        return {};
    }

    void add_locks() {
        for (const GroupId group : locks_.locked_groups()) share_of(group);
        // A group that is down releases the locks when it returns; see release_ended_holds().
        for (const GroupId group : prepared_in_)
            if (!directory_.is_down(group)) share_of(group);
        for (const KeySpan& span : reads_.keys) {
            for (const GroupRoutes::Piece& piece : groups_.routes().pieces(span)) {
                share_of(piece.group);
                open_[piece.group].reads.add(piece.span);
            }
        }
    }

    Xid transaction_id() const {
        const GatewaySession& session = GatewayLocks::session_of(owner_);
        const std::lock_guard lock(session.mutex);
        return session.xids.own;
    }

    // A large certification would delay the commits that share its request to the oracle, so the system group votes.
    void encode_certification() {
        constexpr std::size_t kMaxBytes = 64u << 10;
        const GatewaySession& session = GatewayLocks::session_of(owner_);
        Certification certification{host_.system.self(), session.id, session.ssi_begun_by};
        for (const KeySpan& span : request_.read_spans->spans())
            certification.reads.push_back({span.start, span.end});
        if (request_.written) certification.writes = request_.written->spans();
        std::string encoded = encode_fields(certification);
        has_system_share_ = encoded.size() > kMaxBytes;
        if (!has_system_share_) certification_ = std::move(encoded);
    }

    /// Sets CommitRequest::written, because SSI needs the keys of all groups. REQUIRES: the request is not yet split.
    Status collect_written_keys() {
        DEBUG_ASSERT(open_.empty() && writes_.parts().empty());
        const auto keys = std::make_shared<WrittenKeys>();
        request_.written = keys;
        TRY(for_each_key(request_.entry, [&](std::string_view key) { keys->add(key); }));
        if (!request_.large_writes) return {};
        return request_.large_writes([&](const EncodedWrite& write) {
            keys->add(write.key);
            return cancel_.check();
        });
    }

    // The system group's log is in timestamp order, so that group votes last, with an ordinary commit.
    Status commit_with_system_group() {
        const std::string key = system_vote_key(id_.name());
        TRY(host_.locks.acquire(owner_, LockManager::row_tag(key),
                                static_cast<std::uint8_t>(RowLockMode::kUpdate), WaitPolicy::kBlock,
                                cancel_));
        TRY(collect_votes());
        DEBUG_ASSERT(open_.empty() && accepted_.size() == voted_.size());
        // Salvage needs the other participants.
        append_write(request_.entry,
                     {WriteEffect::kInsertNew, std::nullopt, key, encode_fields(accepted_), {}});
        record_prepared_groups();
        request_.sync = true;
        if (Status voted = host_.commits.commit(owner_, std::move(request_)); !voted.ok()) {
            // A serialization failure is final. After other failures, recovery finds the outcome.
            if (voted.error().state() == SqlState::kSerializationFailure) resolve(std::nullopt);
            return voted;
        }
        RowBuffer row;
        const Result<MvccStore::Version> vote = host_.store.latest(key, row);
        if (vote.ok() && vote->found && !vote->deleted)
            resolve(OracleTime{vote->commit, vote->commit});
        return {};
    }

    /// Returns success once all commit groups have accepted.
    Status collect_votes() {
        TRY(renew_requests());
        const LeaderTimeouts& timeouts = host_.system.timeouts();
        const Deadline withdraw_at = Deadline::after(attempt_timeout(id_, timeouts.next_leader));
        for (Deadline deadline = host_.system.next_leader_deadline();;) {
            TRY(exchange_votes());
            if (open_.empty()) return {};
            host_.system.pause();
            // Only silence counts, because an overloaded group is slow but available.
            if (have_all_answered() && !cancel_.is_cancelled())
                deadline = Deadline::after(failure_ ? timeouts.release : timeouts.next_leader);
            for (auto& [group, request] : open_)
                request.withdraws = !failure_ && withdraw_at.passed();
            if (failure_) {
                if (deadline.passed() || host_.system.stopped()) return give_up();
                continue;
            }
            Status renewed = deadline.passed()
                                 ? Status(GroupClient::unavailable(open_.begin()->first))
                                 : renew_requests();
            if (renewed.ok()) continue;
            if (has_system_share_) {
                resolve(std::nullopt);
                return renewed;
            }
            // A request may still be accepted, so only a logged refusal aborts the transaction.
            failure_ = renewed.take_error();
            for (auto& [group, request] : open_) {
                request.share.reset();
                request.withdraws = false;
            }
            deadline = Deadline::after(timeouts.release);
        }
    }

    /// Returns whether each open group has answered since this function last returned true.
    bool have_all_answered() {
        if (!std::ranges::all_of(open_,
                                 [&](const auto& each) { return undecided_.contains(each.first); }))
            return false;
        undecided_.clear();
        return true;
    }

    Status renew_requests() {
        TRY(cancel_.check());
        // This can fail because a delayed request has been accepted. The votes then show that.
        for (const GroupId group : std::exchange(without_locks_, {})) TRY(locks_.relock(group));
        const LockEpoch epoch = TRY(host_.locks.lock_epoch(
            owner_, [&] { return host_.find(kSystemGroup)->applied_index(); }, cancel_));
        expires_ = std::max(
            expires_, timestamp_after(host_.system.visible(), 2 * host_.system.timeouts().release));
        for (auto& [group, request] : open_) {
            request.held = locks_.held_in(group);
            request.epoch = epoch;
            request.expires = expires_;
        }
        return {};
    }

    /// Returns whether the certifying group must not be asked yet. A certification yields the commit timestamp only if
    /// all other groups have their timestamps.
    bool withholds_last_vote() const {
        const RequestGroupVote& last = open_.begin()->second;
        return open_.size() > 1 && !last.certification.empty() && last.share && !last.withdraws;
    }

    std::map<GroupId, Result<GroupVote>> request_votes() {
        CancelToken never;
        decltype(open_)::node_type withheld;
        if (withholds_last_vote()) {
            withheld = open_.extract(open_.begin());
            undecided_.insert(withheld.key());
        }
        // The groups that this node leads work while the remote calls block.
        for (const auto& [group, request] : open_)
            if (const auto own = open_.size() > 1 ? groups_.leader(group) : nullptr)
                (void)own->vote(request, Deadline{0}, never);
        auto votes = groups_.client().call_all(open_, never);
        open_.insert(std::move(withheld));
        return votes;
    }

    /// Requests the open votes once. Fails if the transaction is aborted.
    Status exchange_votes() {
        refused_.reset();
        const bool has_withheld = withholds_last_vote();
        std::optional<GroupVote> refusal;
        for (const auto& [group, vote] : request_votes()) {
            if (!vote.ok()) continue;
            if (vote->kind == GroupVote::Kind::kUndecided) {
                undecided_.insert(group);
                continue;
            }
            if (vote->kind == GroupVote::Kind::kLocksMissing) {
                without_locks_.push_back(group);
                continue;
            }
            voted_.insert(open_.extract(group));
            if (vote->kind == GroupVote::Kind::kMoved) keeping_locks_.insert(group);
            time_.raise(vote->time);
            if (vote->awaits_large_commit) has_given_way_ = true;
            if (!vote->is_refusal())
                accepted_.push_back(group);
            else if (!refusal || refusal->kind == GroupVote::Kind::kMoved)
                refusal = *vote;
        }
        if (!refusal) return has_withheld && open_.size() == 1 ? exchange_votes() : Status();
        // The group may have forgotten that it once accepted.
        if (refusal->time.timestamp >= timestamp_after(id_.began, kCommitLifetime))
            return outcome_unknown();
        note_refusal();
        has_moved_ = refusal->kind == GroupVote::Kind::kMoved && !failure_;
        resolve(std::nullopt);
        if (failure_) return std::move(*failure_);
        if (refusal->kind == GroupVote::Kind::kNotSerializable) return no_serial_order();
        return Error(SqlState::kSerializationFailure,
                     "could not serialize access because a commit group gave up waiting for the "
                     "commit")
            .hint("The transaction might succeed if retried.");
    }

    void note_refusal() {
        if (has_system_share_ || open_.size() + voted_.size() == 1) return;
        refused_ = RefusedAttempt{id_, {}};
        for (const auto& [group, request] : open_) refused_->participants.push_back(group);
        for (const auto& [group, request] : voted_) refused_->participants.push_back(group);
    }

    // The caller releases the table locks next, so the requests in flight must expire first.
    Error give_up() {
        const Deadline deadline = host_.system.next_leader_deadline();
        while (host_.system.visible() <= expires_ && !deadline.passed() && !host_.system.stopped())
            host_.system.pause();
        return cancel_.is_cancelled() ? commit_wait_cancelled() : outcome_unknown();
    }

    void resolve(std::optional<OracleTime> commit) {
        DEBUG_ASSERT(!commit || (open_.empty() && accepted_.size() == voted_.size()));
        // An abort needs a logged refusal, unless the vote of the system group is missing.
        DEBUG_ASSERT(commit || has_system_share_ || accepted_.size() < voted_.size());
        for (const GroupId group : accepted_)
            groups_.client().send(group, {id_, commit, has_moved_});
        if (commit) await_parts(*commit);
    }

    // The client should find its rows unlocked, and a clone needs the transaction's snapshot until it is applied. The transaction is committed even if this wait is interrupted.
    void await_parts(OracleTime commit) {
        std::map<GroupId, FinishCommit> requests;
        for (const auto& [group, parts] : writes_.parts()) requests[group] = {{id_, commit}};
        for (const GroupId group : writes_.cloning_groups()) requests[group] = {{id_, commit}};
        while (!requests.empty() && !cancel_.is_cancelled() && !host_.system.stopped()) {
            const auto answers = groups_.client().ask_all(requests, cancel_);
            if (!answers.ok()) return;
            std::erase_if(requests, [&](const auto& each) { return answers->at(each.first); });
        }
    }

    CommitGroups& groups_;
    const CommitGroupsHost& host_;
    GroupLocks& locks_;
    LockOwner& owner_;
    CommitRequest request_;
    CancelToken& cancel_;
    WriteSplitter writes_{groups_, locks_.id(), cancel_};
    CommitId id_;
    GroupReads reads_;            // only in byzantine mode
    bool has_given_way_ = false;  // the attempt was aborted in favour of another commit
    bool has_system_share_ = false;
    std::string certification_;                 // for RequestGroupVote
    std::map<GroupId, RequestGroupVote> open_;  // the groups that have not voted
    std::map<GroupId, RequestGroupVote> voted_;
    std::set<GroupId> undecided_;      // the groups that have answered without a vote
    std::set<GroupId> keeping_locks_;  // the groups that have voted kMoved
    bool has_moved_ = false;           // the attempt has failed only with kMoved
    std::vector<GroupId> accepted_, without_locks_, prepared_in_;
    GroupDirectory directory_;  // read only to end a prepared transaction
    struct RefusedAttempt {
        CommitId id;
        std::vector<GroupId> participants;
    };
    std::optional<RefusedAttempt> refused_;  // the last attempt, if its abort needs confirm_abort()
    OracleTime time_;
    Timestamp expires_;
    std::optional<Error> failure_;  // the reason for which the open groups are asked to refuse
};

}  // namespace

Status coordinate_commit(CommitGroups& groups, GroupLocks& locks, LockOwner& owner,
                         CommitRequest request) {
    return CommitCoordinator(groups, locks, owner, std::move(request)).run();
}

}  // namespace aerolith
