#pragma once

#include "replication/stream/slot_lock.h"
#include "replication/stream/slot_reader.h"
#include "replication/stream/stream_host.h"

namespace aerolith {

/// Implements AcquiredSlot on top of the slot's lock and row.
class HeldSlot final : public AcquiredSlot {
  public:
    /// `dropped` is called when drop() is.
    HeldSlot(const ChangeStreamHost& host, std::shared_ptr<SlotLock> lock, SlotState state,
             std::function<void()> dropped)
        : host_(host),
          lock_(std::move(lock)),
          state_(std::move(state)),
          dropped_(std::move(dropped)) {}

    /// Finishes the creation of the slot, whose row has been committed.
    Status find_consistent_point();

    const SlotState& state() const override { return state_; }
    Result<std::unique_ptr<ChangeReader>> read(Lsn start) override;
    Status confirm(Lsn position, CancelToken* cancel) override;
    Status drop() override;

  private:
    Status await_unrecorded_writers();
    Status update(SessionSlot& session, const std::function<void(SlotState&)>& change);

    const ChangeStreamHost& host_;
    std::shared_ptr<SlotLock> lock_;
    SlotState state_;
    const std::function<void()> dropped_;
    std::shared_ptr<ReadProgress> progress_ = std::make_shared<ReadProgress>();
    std::unique_ptr<SessionSlot> snapshot_session_;
    std::unique_ptr<Transaction> snapshot_;  // protects the row versions at the consistent point
};

}  // namespace aerolith
