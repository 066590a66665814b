#pragma once

#include <memory>
#include <vector>

#include "executor/foreign_keys/deferred_event.h"

namespace aerolith {

class TempSpace;

/// A FIFO queue of the foreign key checks and AFTER triggers that wait for the end of a statement or transaction. The
/// newest events are in memory and older ones in a temporary file. Not thread-safe.
class EventQueue {
  public:
    EventQueue();
    EventQueue(EventQueue&& other) noexcept;
    EventQueue& operator=(EventQueue&& other) noexcept;
    ~EventQueue();

    bool empty() const { return size() == 0; }
    std::size_t size() const { return spilled_count_ + recent_.size(); }

    /// Appends an event. Callers must call bound_memory() at least once for each chunk of rows.
    void add(DeferredEvent event);
    /// Writes the events in memory to disk if they take more than `bytes`. `temp` must outlive the queue.
    Status bound_memory(TempSpace& temp, std::size_t bytes) {
        return recent_bytes_ > bytes ? spill(temp) : Status();
    }
    /// Moves all events of `other` to the end of this queue, applying bound_memory(temp, bytes).
    Status append(EventQueue other, TempSpace& temp, std::size_t bytes);

    /// Removes and returns a batch of events from the front. The batch is empty only if the queue is.
    Result<std::vector<DeferredEvent>> pop_batch();
    /// Returns copies of a batch of events that starts at position `first`. REQUIRES: first < size().
    Result<std::vector<DeferredEvent>> read_batch(std::size_t first) const;
    /// Removes all events but the first `count`.
    void truncate(std::size_t count);

  private:
    class Pages;

    Status spill(TempSpace& temp);

    std::unique_ptr<Pages> pages_;
    std::size_t spilled_count_ = 0;
    std::vector<DeferredEvent> recent_;
    std::size_t recent_bytes_ = 0;
};

}  // namespace aerolith
