#include "cluster/state/commit_author.h"

#include "cluster/commands/commit_parts.h"
#include "cluster/commands/write_transaction.h"
#include "cluster/state/member_keys.h"

namespace aerolith {

static Result<std::string> signed_bytes_of_commit(MvccStore& store, std::string_view cluster,
                                                  CheckedCommit commit,
                                                  const std::function<Status()>& after_part) {
    CommitParts content{{}, commit.inner};
    if (is_entry_of(CommitParts::kId, commit.inner)) {
        ByteReader body(commit.inner.substr(sizeof(CommandKind)));
        content = TRY(decode_body<CommitParts>(body));
    }
    // Only an entry without a body is an abandonment.
    const std::string_view writes = commit.inner.empty() ? "" : TRY(writes_of(content.inner));
    commit.inner = content.inner;
    CommitDigest digest = TRY(CommitDigest::begin(cluster, std::move(commit)));
    std::string value;
    for (const StoredPart& part : content.staged.stored(kSystemGroup)) {
        if (!TRY(store.get_state(part.name, value)))
            return Error(SqlState::kDataCorrupted, "a transaction part of a commit is missing");
        TRY(digest.add(TRY(part.writes_in(value))));
        TRY(after_part());
    }
    TRY(digest.add(writes));
    return digest.finish();
}

Result<std::optional<CommitVerdict>> check_commit_author(
    MvccStore& store, const SigningOptions& signing, const CheckedCommit& commit,
    const std::function<Status()>& after_part) {
    ASSERT(signing.signatures != nullptr);
    const std::string bytes =
        TRY(signed_bytes_of_commit(store, signing.cluster, commit, after_part));
    const std::optional<PublicKey> key = TRY(read_member_key(store, commit.origin.node));
    std::optional<CommitVerdict> rejection;
    if (!key || !signing.signatures->verify(*key, bytes, commit.author.signature))
        rejection = CommitVerdict::kNotSigned;
    else if (TRY(has_revoked_key(store, commit.origin.node)))
        rejection = CommitVerdict::kGatewayRemoved;
    return rejection;
}

}  // namespace aerolith
