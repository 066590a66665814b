#include "cluster/signing/row_proof.h"

#include "cluster/commands/checked_commit.h"
#include "cluster/commands/list.h"

namespace aerolith {

namespace {

Error not_proven(std::string message) {
    return Error(SqlState::kInvalidParameterValue, std::move(message));
}

/// Returns the WriteTransaction or GroupCommit entry without its wrappers.
Result<std::string_view> unwrapped(std::string_view entry) {
    for (;;) {
        ByteReader reader(entry);
        switch (TRY(reader.get<CommandKind>())) {
            case CommandKind::kOriginated:
            case CommandKind::kCheckedCommit:
                entry = TRY(without_origin(entry));
                break;
            case CommandKind::kCommitParts:
                entry = TRY(decode_body<CommitParts>(reader)).inner;
                break;
            case CommandKind::kGroupCommit:
            case CommandKind::kWriteTransaction:
                return entry;
            default:
                return not_proven("the log entry does not contain a transaction");
        }
    }
}

Result<WriteTransaction> transaction_in(std::string_view entry) {
    ByteReader reader(TRY(unwrapped(entry)));
    if (TRY(reader.get<CommandKind>()) != CommandKind::kGroupCommit)
        return WriteTransaction::decode(reader);
    // A vote has its writes in a record. Only the entry that applies them proves a commit.
    const GroupCommit step = TRY(decode_body<GroupCommit>(reader));
    if (step.writes.empty() && !step.logged && !step.staged.commits())
        return not_proven("the log entry does not contain a transaction");
    return WriteTransaction{step.commit, {}, step.writes};
}

/// Returns whether the entry is a GroupCommit that applies exactly these writes from an earlier entry.
Result<bool> applies_logged_writes(std::string_view entry, std::string_view writes) {
    ByteReader reader(entry);
    if (TRY(reader.get<CommandKind>()) != CommandKind::kGroupCommit) return false;
    const GroupCommit step = TRY(decode_body<GroupCommit>(reader));
    const std::string digest = LoggedWrites::hash(writes);
    return (step.logged && step.logged->digest == digest) ||
           (step.staged.commits() &&
            std::ranges::count(step.staged.parts, digest, &LoggedParts::Part::digest) > 0);
}

}  // namespace

Result<RowWrite> proven_write(std::string_view entry, const RowProof& proof) {
    const WriteTransaction transaction = TRY(transaction_in(entry));
    std::string_view writes = transaction.writes;
    if (proof.group != 0) {
        if (!TRY(applies_logged_writes(entry, proof.writes)))
            return not_proven("the transaction parts in the row proof do not match the log entry");
        writes = proof.writes;
    }
    std::optional<RowWrite> found;
    ByteReader reader(writes);
    while (!reader.at_end()) {
        const EncodedWrite write = TRY(read_write(reader, true));
        if (write.key != proof.key) continue;
        const bool deleted =
            write.effect == WriteEffect::kDelete || write.effect == WriteEffect::kMove;
        found = RowWrite{transaction.commit, deleted, std::string(write.row)};
    }
    if (!found) return not_proven("the transaction did not write the row");
    return std::move(*found);
}

std::optional<Timestamp> commit_of(std::string_view entry) {
    const Result<WriteTransaction> transaction = transaction_in(entry);
    return transaction.ok() ? std::optional(transaction->commit) : std::nullopt;
}

}  // namespace aerolith
