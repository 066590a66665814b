#pragma once

#include "backup/repository.h"
#include "storage/mvcc_store.h"
#include "txn/node_storage.h"
#include "txn/session_slot.h"
#include "txn/transaction.h"

namespace aerolith {

/// Writes what was committed to a repository, window by window, out of the versions that the nodes keep;
/// those that it has yet to write stay there. Calls block their thread.
class Archiver {
  public:
    /// 72000: the versions since `from` are not all there any more.
    static Result<std::unique_ptr<Archiver>> begin(const Repository& repository,
                                                   NodeStorage& storage, std::int64_t timeline,
                                                   Timestamp from, CancelToken& cancel);

    /// All that is visible by now. It may be tried again, but not after 72000.
    Status archive();

  private:
    /// Keeps the versions that a read at some moment needs.
    struct Hold {
        std::unique_ptr<SessionSlot> slot;
        std::unique_ptr<Transaction> transaction;
    };

    Archiver(const Repository& repository, NodeStorage& storage, std::int64_t timeline,
             CancelToken& cancel)
        : repository_(repository), storage_(storage), timeline_(timeline), cancel_(cancel) {}

    Status archive_up_to(Timestamp to);
    Status hold(Timestamp moment);
    Status check_versions() const;
    Status write(const ArchiveWindow& window) const;

    const Repository& repository_;
    NodeStorage& storage_;
    const std::int64_t timeline_;
    CancelToken& cancel_;
    const std::uint64_t replacements_ = storage_.store().replacements();
    Timestamp reach_;
    std::unique_ptr<Hold> hold_;
    bool has_written_ = false;
};

}  // namespace aerolith
