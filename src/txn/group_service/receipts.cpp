// Builds receipts, which prove that an entry is in the replicated log.
#include "txn/group_service/receipts.h"

#include "cluster/commands/list.h"
#include "runtime/timeout_scale.h"
#include "storage/mvcc/mvcc_store.h"
#include "txn/gateway/commit_groups.h"
#include "txn/group_service/group_digests.h"

namespace aerolith {

namespace {

constexpr std::chrono::seconds kReceiptLimit{5};
constexpr std::chrono::milliseconds kAskAgain{20};
constexpr std::size_t kMaxParts = 16u << 20;  // bytes; twice as many as JSON

/// Makes a request to a replica and waits for the callback, which runs on the replica's thread.
template <class T>
Result<T> await_answer(const std::function<void(std::function<void(Result<T>)>)>& ask,
                       const Deadline& deadline, CancelToken& cancel) {
    struct Answer {
        Event arrived;
        std::optional<Result<T>> result;
    };
    auto answer = std::make_shared<Answer>();
    ask([answer](Result<T> result) {
        answer->result.emplace(std::move(result));
        answer->arrived.set();
    });
    if (wait(answer->arrived, deadline, &cancel) == WaitResult::kCancelled) return cancel.error();
    if (!answer->arrived.is_set())
        return Error(
            SqlState::kAdminShutdown,
            "could not build the receipt: the node is shutting down or did not respond in time");
    return std::move(*answer->result);
}

Error too_large(std::string_view what, std::size_t limit) {
    return error(SqlState::kProgramLimitExceeded,
                 "the transaction that last changed the row is too large for a receipt")
        .detail(fmt::format("There are more than {} bytes in {}.", limit, what));
}

/// Returns whether the log entry is the `Resolve` of the commit with this name.
bool resolves_commit(std::string_view name, std::string_view entry) {
    if (!is_entry_of(GroupCommit::kId, entry)) return false;
    ByteReader body(entry.substr(sizeof(CommandKind)));
    const Result<GroupCommit> command = decode_body<GroupCommit>(body);
    return command.ok() && command->commit != Timestamp() && !command->records.empty() &&
           command->records.front().name == GroupLeader::kPrepareRecord + std::string(name);
}

/// `name` is as in RequestReceipt.
Result<Receipt> receipt_at_timestamp(RaftReplica& replica, Timestamp commit, CancelToken& cancel,
                                     const std::string& name = {}) {
    std::function<bool(std::string_view)> matches;
    if (!name.empty()) matches = std::bind_front(resolves_commit, name);
    const auto index = TRY(await_answer<RaftIndex>(
        [&](auto then) { replica.find_commit(commit, matches, std::move(then)); },
        Deadline::after(kReceiptLimit * failure_timeout_scale), cancel));
    return receipt_of_entry(replica, index, cancel);
}

Result<Receipt> receipt_of_commit(RaftReplica& replica, Timestamp commit, CancelToken& cancel) {
    Receipt receipt = TRY(receipt_at_timestamp(replica, commit, cancel));
    if (receipt.data.empty()) return too_large("its log entry", Receipt::kMaxData);
    return receipt;
}

Status check_proven_row(const Receipt& receipt, bool deleted, std::string_view row) {
    const Result<RowWrite> written = row_of_receipt(receipt);
    if (written.ok() && written->deleted == deleted && written->row == row) return {};
    return Error(SqlState::kDataCorrupted,
                 "could not build the receipt: the stored row differs from the write in the log");
}

Error no_row_for_receipt() {
    return Error(SqlState::kUndefinedObject, "there is no row with this key");
}

/// Returns the receipt for a row of a commit whose entries refer to LoggedWrites, or nullopt if the commit has not
/// written the row in this group. `last` is the commit's last entry.
Result<std::optional<Receipt>> receipt_of_logged_row(RaftReplica& replica, RaftIndex last,
                                                     Timestamp commit, RowProof proof,
                                                     CancelToken& cancel) {
    std::map<std::string, std::pair<RaftIndex, RaftBytes>> applied_by;  // by the name of the record
    proof.group = replica.group();
    for (RaftIndex index = last; index == last || !applied_by.empty(); --index) {
        const RaftBytes bytes = TRY(await_answer<RaftBytes>(
            [&](auto then) { replica.entry(index, std::move(then)); },
            Deadline::after(kReceiptLimit * failure_timeout_scale), cancel));
        ByteReader reader(*bytes);
        const Result<CommandKind> kind = reader.get<CommandKind>();
        if (!kind.ok() || *kind != GroupCommit::kId) continue;
        const GroupCommit entry = TRY(decode_body<GroupCommit>(reader));
        if (entry.logged && entry.commit == commit)
            applied_by[entry.records.front().name] = {index, bytes};
        if (entry.staged.commits() && entry.commit == commit)
            for (const LoggedParts::Part& part : entry.staged.parts)
                applied_by[LoggedParts::kWritesRecord + part.name] = {index, bytes};
        for (const auto& [name, value] : entry.records) {
            if (value.empty() || !applied_by.contains(name)) continue;
            const auto [applied_at, applying] = applied_by.extract(name).mapped();
            proof.writes = TRY(ByteReader(value).get_string());
            if (!proven_write(*applying, proof).ok()) continue;
            Receipt receipt = TRY(receipt_of_entry(replica, applied_at, cancel));
            receipt.row = std::move(proof);
            return std::optional(std::move(receipt));
        }
    }
    return std::optional<Receipt>();
}

/// The row may have moved since its last change, so the logs of all local groups are searched.
Result<Receipt> receipt_of_group_row(CommitGroups& groups, const RowProof& proof,
                                     CancelToken& cancel) {
    const Timestamp now = TRY(groups.host().snapshot(cancel));
    const RowReadRequest read{RowReadKind::kNewest, now, {}, KeySpan::of_key(proof.key)};
    const RowReadResponse newest = TRY(groups.rows().read(read, cancel));
    if (!newest.found) return no_row_for_receipt();
    TRY(await_own_groups(groups, newest.commit, cancel));
    const GroupId owner = groups.routes().group_of(proof.key);
    Error failure =
        error(SqlState::kObjectNotInPrerequisiteState,
              "could not build the receipt: this node has no log with the row's last change")
            .hint(fmt::format(
                "Request the receipt from a member of commit group {}, soon after the commit.",
                owner));
    for (const GroupId group : groups.host().layout.groups()) {
        if (!groups.rows().is_member(group)) continue;
        Result<Receipt> receipt =
            receipt_of_commit(*groups.host().find(group), newest.commit, cancel);
        TRY(cancel.check());
        if (!receipt.ok()) {
            if (group == owner) failure = receipt.take_error();
        } else if (proven_write(receipt->data, proof).ok()) {
            receipt->row = proof;
            TRY(check_proven_row(*receipt, newest.deleted, newest.row));
            return receipt;
        } else {
            auto logged = receipt_of_logged_row(*groups.host().find(group), receipt->index,
                                                newest.commit, proof, cancel);
            if (!logged.ok()) {
                failure = logged.take_error();
            } else if (*logged) {
                TRY(check_proven_row(**logged, newest.deleted, newest.row));
                return std::move(**logged);
            }
        }
    }
    return failure;
}

Result<Receipt> receipt_from_leader(CommitGroups& groups, GroupId group, RequestReceipt request,
                                    CancelToken& cancel) {
    const auto answers =
        TRY(groups.client().ask_all<RequestReceipt>({{group, std::move(request)}}, cancel));
    return receipt_from_json(answers.at(group));
}

}  // namespace

Result<Receipt> receipt_of_entry(RaftReplica& replica, RaftIndex index, CancelToken& cancel) {
    const Deadline deadline = Deadline::after(kReceiptLimit * failure_timeout_scale);
    for (;;) {
        Result<Receipt> receipt = await_answer<Receipt>(
            [&](auto then) { replica.receipt(index, std::move(then)); }, deadline, cancel);
        const bool may_come = !receipt.ok() &&
                              receipt.error().state() == SqlState::kCannotConnectNow &&
                              !deadline.passed();
        if (!may_come) return receipt;
        (void)pause_for(kAskAgain, &cancel);
    }
}

Result<std::string> serve_receipt(CommitGroups& groups, GroupId group, std::string_view body,
                                  CancelToken& cancel) {
    const auto request = TRY(decode_fields<RequestReceipt>(body));
    if (!request.key.empty())
        return encode_fields(receipt_to_json(
            TRY(receipt_of_group_row(groups, {request.table, request.key, 0, {}}, cancel))));
    // A commit in several groups is acknowledged before it is applied.
    groups.rows().catch_up(group, request.commit, cancel);
    if (!groups.rows().can_read_here(group, request.commit)) return no_leader_error();
    return encode_fields(receipt_to_json(TRY(
        receipt_at_timestamp(*groups.host().find(group), request.commit, cancel, request.name))));
}

Result<Receipt> receipt_of_last_group_commit(CommitGroups& groups, LockOwner& session,
                                             CancelToken& cancel) {
    const auto [group, commit, name] = GatewayLocks::session_of(session).last_group_commit;
    Receipt receipt = TRY(receipt_from_leader(groups, group, {commit, {}, {}, name}, cancel));
    if (name.empty() || resolves_commit(name, receipt.data)) return receipt;
    return error(SqlState::kProtocolViolation,
                 "the leader of commit group {} has sent the receipt of another transaction", group)
        .hint("Request a row receipt from a member of the group.");
}

Result<Receipt> receipt_of_row(CommitGroups& groups, RaftReplica& system, std::string_view key,
                               std::string table, CancelToken& cancel) {
    if (GroupLayout::is_data(key)) {
        // A Byzantine leader could return the receipt of an older version.
        const GroupId owner = groups.routes().group_of(key);
        if (!groups.rows().is_member(owner) && !groups.host().byzantine)
            return receipt_from_leader(groups, owner, {{}, std::move(table), std::string(key)},
                                       cancel);
        return receipt_of_group_row(groups, {std::move(table), std::string(key), 0, {}}, cancel);
    }
    RowBuffer row;
    const MvccStore::Version version = TRY(groups.host().store.latest(key, row));
    if (!version.found) return no_row_for_receipt();
    Receipt receipt = TRY(receipt_of_commit(system, version.commit, cancel));
    receipt.row = RowProof{std::move(table), std::string(key), 0, {}};
    TRY(check_proven_row(receipt, version.deleted, row.view()));
    return receipt;
}

}  // namespace aerolith
