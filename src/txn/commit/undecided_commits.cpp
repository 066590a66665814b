#include "txn/commit/undecided_commits.h"

#include <list>
#include <mutex>

#include "common/mutex_held.h"
#include "txn/locks/lock_table.h"

namespace aerolith {

struct UndecidedCommits::State {
    using Holders = std::list<LockOwner>;

    /// REQUIRES: mutex is held.
    void release(Holders::iterator holder) {
        DEBUG_ASSERT(is_held(mutex) && table);
        table->release_after(*holder, 0);
        table->detach(*holder);
        holders.erase(holder);
    }

    std::mutex mutex;
    LockTable* table = nullptr;  ///< nullptr after the destructor
    Holders holders;
};

UndecidedCommits::UndecidedCommits(LockTable& table) : state_(std::make_shared<State>()) {
    state_->table = &table;
}

// NOLINTNEXTLINE(bugprone-exception-escape): only bad_alloc, and the locks must not stay held
UndecidedCommits::~UndecidedCommits() {
    const std::lock_guard lock(state_->mutex);
    while (!state_->holders.empty()) state_->release(state_->holders.begin());
    state_->table = nullptr;
}

void UndecidedCommits::adopt(PendingProposal& proposal, LockOwner& owner,
                             Replica::OnApplied finish) {
    std::unique_lock lock(state_->mutex);
    // Process 0, as for a prepared transaction: the session may go on with another transaction.
    const auto holder = state_->holders.emplace(state_->holders.end(), 0);
    holder->database = owner.database;
    holder->set_transaction_id(owner.transaction_id());
    state_->table->attach(*holder);
    state_->table->inherit(*holder, owner);
    lock.unlock();
    proposal.when_decided(
        [state = state_, holder, finish = std::move(finish)](const Status& outcome) {
            const std::lock_guard decided(state->mutex);
            if (!state->table) return;
            finish(outcome);
            state->release(holder);
        });
}

}  // namespace aerolith
