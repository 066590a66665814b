#include "txn/commit/large_commit.h"

#include "cluster/commands/commit_staged.h"
#include "cluster/commands/write_transaction.h"
#include "runtime/failpoint.h"
#include "storage/spill/spill_space.h"
#include "txn/commit/written_keys.h"

namespace aerolith {

Status commit_through_files(LockOwner& owner, CommitRequest request, MvccStore& store, CommitPipeline& pipeline) {
    constexpr std::size_t kBytesPerPause = 64u << 10;
    const Pause pause = yielding_pause(request.cancel);
    const auto keys = std::make_shared<WrittenKeys>();
    TRY(for_each_key(request.entry, [&](std::string_view key) { keys->add(key); }));
    StagedCommitWriter writer(store);
    std::size_t bytes = 0;
    TRY(std::exchange(request.large_writes, nullptr)([&](const EncodedWrite& write) -> Status {
        keys->add(write.key);
        TRY(writer.add(write.effect, write.key, write.row));
        if ((bytes += write.key.size() + write.row.size()) < kBytesPerPause) return {};
        bytes = 0;
        return pause();
    }));
    const CommitStaged command{TRY(writer.finish()), request.entry};
    Status result = failpoint("commit.staged", *request.cancel);
    request.entry = encode_entry(command);
    request.written = keys;
    if (result.ok()) {
        Result<Timestamp> committed = pipeline.commit_entry(owner, std::move(request));
        if (!committed.ok()) result = committed.take_error();
    }
    // An entry whose outcome is unknown may still be applied. The next start removes unused files.
    if (!result.ok() && result.error().state() != SqlState::kTransactionResolutionUnknown &&
        result.error().state() != SqlState::kStatementCompletionUnknown)
        store.engine().discard_staging(command.staged.id);
    return result;
}

}  // namespace aerolith
