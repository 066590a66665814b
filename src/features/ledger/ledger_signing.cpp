#include "features/ledger/ledger_signing.h"

#include "backup/object_store.h"
#include "features/support/ledger_access.h"
#include "jobs/durable_job.h"
#include "replication/ledger/ledger_checkpoint.h"
#include "replication/ledger/ledger_sealer.h"
#include "runtime/blocking.h"
#include "runtime/clock.h"
#include "runtime/failpoint.h"
#include "runtime/jobs.h"
#include "storage/encoding/fields.h"
#include "storage/encryption/key_manager.h"
#include "txn/gateway/commit_groups.h"
#include "txn/placement/group_placement.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

/// Bounds the work of one signing request. A longer stretch of the ledger gets intermediate checkpoints.
constexpr std::uint64_t kMaxEntriesPerSignature = 16384;
constexpr std::size_t kMaxBytesPerSignature = 8u << 20;

std::uint64_t ledger_clock() {
    return static_cast<std::uint64_t>(system_runtime().clock.wall_micros() / 1'000'000);
}

std::string ledger_key_directory(Instance::Parts& node) {
    const std::string& data = node.options.data_directory;
    return node.storage->cluster() ? NodeIdentity(data).directory() : data + "/ledger";
}

std::uint64_t ledger_quorum(ClusterNode* cluster) {
    if (!cluster) return 1;
    return quorum_of(cluster->configuration().replication.mode,
                     count_voters(cluster->replica().status().configuration));
}

/// Returns the size of the checkpoint after one of size `covered`. Its last entry may exceed the limit on bytes.
Result<std::uint64_t> next_checkpoint_size(std::uint64_t covered, std::uint64_t sealed,
                                           LedgerStore& ledger) {
    const std::uint64_t end = std::min(sealed, covered + kMaxEntriesPerSignature);
    for (std::size_t bytes = 0; covered < end; ++covered) {
        if (bytes >= kMaxBytesPerSignature) return covered;
        bytes += TRY(ledger.slot(covered)).entry_bytes;
    }
    return end;
}

/// Returns the keys of the history that a placement keeps away from this node.
Result<SpanSet> history_placed_elsewhere(NodeStorage& storage) {
    SpanSet keys;
    CommitGroups* groups = storage.transactions().rows().groups();
    if (!groups) return keys;
    const GroupDirectory directory = TRY(GroupDirectory::read(storage.store()));
    for (const HistoryRule& rule : directory.histories)
        if (!groups->rows().is_member(storage.shard_map().shard_of(rule.prefix).group))
            keys.add(KeySpan::of_prefix(rule.prefix));
    return keys;
}

/// Hashes the entry unless it is `elsewhere`. A signature must not depend on the nodes of a table's placement.
Result<Digest> own_leaf_hash(std::uint64_t position, LedgerStore& ledger,
                             const SpanSet& elsewhere) {
    const Digest stored = TRY(ledger.slot(position)).hash;
    if (!elsewhere.empty() && elsewhere.contains(TRY(ledger.block_key(position))))
        return Digest(stored);
    if (merkle_leaf_hash(TRY(ledger.entry(position)).leaf()) == stored) return Digest(stored);
    return ledger_invalid(fmt::format("entry {} does not match the stored tree", position));
}

/// Checks that the stored entries lead from the previous checkpoint to `next`.
Status check_against_entries(const LedgerCheckpoint& next, LedgerStore& ledger,
                             NodeStorage& storage) {
    MerkleFrontier tree;
    if (const std::string text = TRY(ledger.checkpoint()); !text.empty()) {
        const TreeHead previous = TRY(LedgerCheckpoint::parse(text)).tree;
        tree = TRY(MerkleFrontier::read(0, previous.size, ledger.subtrees()));
        if (tree.root() != previous.root)
            return ledger_invalid("the stored tree does not match the previous checkpoint");
    }
    if (next.tree.size < tree.size() || next.tree.size - tree.size() > kMaxEntriesPerSignature)
        return ledger_invalid("the new checkpoint does not follow the previous one");
    const SpanSet elsewhere = TRY(history_placed_elsewhere(storage));
    while (tree.size() < next.tree.size)
        tree.append(TRY(own_leaf_hash(tree.size(), ledger, elsewhere)));
    if (tree.root() != next.tree.root || next.ledger != TRY(ledger.subtrees()(0, 0)))
        return ledger_invalid("the stored entries do not match the new checkpoint");
    return {};
}

Result<std::string> check_and_sign_ledger(std::string_view request, Instance::Parts& node) {
    constexpr std::uint64_t kMaxClockSkew = 600;
    Oid database = kInvalidOid;
    Timestamp sealed_at;
    std::string line;
    FieldReader reader(request);
    reader(database, sealed_at, line);
    TRY(reader.finish());
    const LedgerCheckpoint next = TRY(LedgerCheckpoint::parse(line));
    TransactionManager& transactions = node.storage->transactions();
    if (transactions.visible() < sealed_at) return std::string();
    if (next.quorum != ledger_quorum(node.storage->cluster()) ||
        next.time > ledger_clock() + kMaxClockSkew || next.time + kMaxClockSkew < ledger_clock())
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "the checkpoint has the wrong quorum or time");
    CancelToken never;
    const auto session = transactions.attach_session(0);
    const auto transaction = transactions.begin(*session, {.read_only = true});
    LedgerStore ledger(*transaction, {transactions.visible()}, database, never);
    TRY(check_against_entries(next, ledger, *node.storage));
    Disk& disk = node.storage->encryption().disk();
    if (!node.storage->cluster()) TRY(ensure_ledger_key(disk, ledger_key_directory(node)));
    return next.sign(disk, ledger_key_directory(node));
}

/// Returns the verified signature line of a voter.
Result<std::string> request_ledger_signature(RaftNode voter, const LedgerCheckpoint& next,
                                             const std::string& request,
                                             const CheckpointTask& task) {
    constexpr std::chrono::seconds kLimit{5};
    constexpr std::chrono::milliseconds kPause{5};
    ClusterNode& cluster = *task.node.storage->cluster();
    if (voter == cluster.configuration().node)
        return sign_ledger_checkpoint(node_of(*task.node.storage), request, task.node);
    const Deadline deadline = Deadline::after(kLimit * failure_timeout_scale);
    while (cluster.connected(voter) && !deadline.passed()) {
        const std::string line = TRY(cluster.network().call(voter, PeerService::kSessions,
                                                            kLedgerSigning.request(request),
                                                            deadline, &task.slot.cancel()));
        if (!line.empty()) {
            const std::string authority =
                TRY(system_disk().read_file(ledger_key_directory(task.node) + "/ca.crt"));
            if (TRY(next.signer_of(line, authority)) != voter)
                return ledger_invalid("the signature is from another node");
            return line;
        }
        Event never;
        (void)wait(never, Deadline::after(kPause), &task.slot.cancel());
    }
    return Error(SqlState::kCannotConnectNow, "it is unreachable or lags behind");
}

/// Returns the checkpoint with the signatures of a quorum.
Result<std::string> collect_ledger_signatures(const LedgerCheckpoint& next,
                                              const CheckpointTask& task) {
    std::string text = next.line(), refusals;
    const std::string request =
        encode_fields(task.database, task.node.storage->transactions().visible(), text);
    ClusterNode* cluster = task.node.storage->cluster();
    if (!cluster)
        return text + '\n' +
               TRY(sign_ledger_checkpoint(node_of(*task.node.storage), request, task.node));
    const RaftConfiguration members = cluster->replica().status().configuration;
    std::uint64_t signers = 0;
    for (const RaftMember& member : members) {
        if (!is_voter(members, member.id)) continue;
        const Result<std::string> line = request_ledger_signature(member.id, next, request, task);
        TRY(task.slot.cancel().check());
        if (line.ok()) {
            (text += '\n') += *line;
            if (++signers == next.quorum) return text;
            continue;
        }
        const std::string refusal =
            fmt::format("node {} did not sign: {}", member.id, line.error().message());
        if (line.error().state() == SqlState::kDataCorrupted) task.warn(refusal);
        refusals.append(refusals.empty() ? "" : "\n").append(refusal);
    }
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "could not take a ledger checkpoint: only {} of {} required nodes signed", signers,
                 next.quorum)
        .detail(refusals);
}

struct SigningStep {
    std::string checkpoint;
    std::uint64_t covered, sealed;
};

/// Commits a checkpoint that covers as many further entries as one signing request may.
Result<SigningStep> sign_next_checkpoint(const CheckpointTask& task) {
    const std::string key = ledger_key(task.database, LedgerRow::kCheckpoint);
    const auto transaction = task.node.storage->transactions().begin(task.slot);
    TRY(transaction->begin_statement());
    TRY(transaction->lock_row(key, RowLockMode::kUpdate));
    const Snapshot locked = TRY(transaction->begin_statement());
    LedgerStore ledger(*transaction, locked, task.database, task.slot.cancel());
    const std::uint64_t sealed = TRY(ledger.sealed());
    if (sealed == 0)
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "the ledger of this database is empty")
            .hint("Create a ledger table and commit.");
    const std::string previous = TRY(ledger.checkpoint());
    const std::uint64_t covered =
        previous.empty() ? 0 : TRY(LedgerCheckpoint::parse(previous)).tree.size;
    LedgerCheckpoint next;
    next.ledger = TRY(ledger.subtrees()(0, 0));
    next.tree.size = TRY(next_checkpoint_size(covered, sealed, ledger));
    next.tree.root = TRY(MerkleFrontier::read(0, next.tree.size, ledger.subtrees())).root();
    next.time = ledger_clock();
    next.quorum = ledger_quorum(task.node.storage->cluster());
    std::string text = TRY(collect_ledger_signatures(next, task));
    TRY(transaction->put(key, text, PutKind::kReplace));
    TRY(transaction->commit());
    return SigningStep{std::move(text), next.tree.size, sealed};
}

}  // namespace

Result<std::string> sign_ledger_checkpoint(std::uint64_t, std::string_view request,
                                           Instance::Parts& node) {
    Result<std::string> line =
        Error(SqlState::kCannotConnectNow, "the node is starting or stopping");
    run_blocking(nullptr, [&](std::atomic<bool>&) {
        const std::lock_guard lock(node.open_mutex);
        if (node.is_open) line = check_and_sign_ledger(request, node);
    });
    return line;
}

Result<std::string> take_ledger_checkpoint(const CheckpointTask& task) {
    TRY(seal_ledger_entries(*task.node.storage, task.slot, task.database));
    SigningStep step = TRY(sign_next_checkpoint(task));
    const std::uint64_t target = step.sealed;
    if (step.covered == target) return std::move(step.checkpoint);
    return run_as_job("ledger signing", fmt::format("database {}", task.database),
                      task.slot.cancel(), [&](Job& job) -> Result<std::string> {
                          for (;;) {
                              job.progress(std::min(step.covered, target), target);
                              if (step.covered >= target) return std::move(step.checkpoint);
                              TRY(failpoint("ledger.step_signed", task.slot.cancel()));
                              TRY(task.slot.cancel().check());
                              step = TRY(sign_next_checkpoint(task));
                          }
                      });
}

Result<std::string> take_ledger_checkpoint(SessionContext& session) {
    const auto side = ledger_side_session(session);
    const auto warn = [&](const std::string& text) { session.notice(Severity::kWarning, text); };
    return take_ledger_checkpoint({session.parts(), session.database(), *side, warn});
}

Status publish_ledger_checkpoint(const std::string& text, std::string_view uri,
                                 CancelToken& cancel) {
    const LedgerCheckpoint checkpoint = TRY(LedgerCheckpoint::parse(text));
    // The root is part of the name, so that a fork cannot overwrite the evidence against it.
    const std::string name =
        fmt::format("{:.16}/{:020}-{}-{:.16}.checkpoint", to_hex(bytes_of(checkpoint.ledger)),
                    checkpoint.tree.size, checkpoint.time, to_hex(bytes_of(checkpoint.tree.root)));
    const std::unique_ptr<ObjectStore> store = TRY(open_object_store(uri, cancel));
    Status written;
    run_blocking(&cancel, [&](std::atomic<bool>&) { written = store->put(name, text + '\n'); });
    return written;
}

}  // namespace aerolith
