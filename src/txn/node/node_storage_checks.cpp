// Integrity checks of a node's rows: digests and scrubs.
#include "cluster/digests/scrub.h"
#include "txn/node/node_storage.h"

namespace aerolith {

Result<std::uint64_t> NodeStorage::take_digests(CancelToken& cancel) {
    return digests().take(cancel);
}

Result<std::uint64_t> NodeStorage::run_scrub(CancelToken& cancel) {
    const ScrubProgress progress = TRY(scrub().run(cancel));
    if (progress.state == ScrubProgress::State::kCancelled)
        return Error(SqlState::kQueryCanceled, "the scrub was cancelled");
    if (progress.state == ScrubProgress::State::kFailed ||
        progress.state == ScrubProgress::State::kIncomplete)
        return Error(progress.failure.state, progress.failure.message)
            .detail(progress.failure.detail)
            .hint(progress.failure.hint);
    return progress.rows_checked;
}

bool NodeStorage::cancel_scrub() {
    const bool runs = scrub().progress().runs();
    scrub().cancel();
    return runs;
}

}  // namespace aerolith
