#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <deque>
#include <map>
#include <vector>

namespace aerolith {

/// One competitor in a FairQueue. Thread-safe.
struct FairFlow {
    std::atomic<std::int64_t> weight{100};
    std::atomic<std::int64_t> cpu_nanos{0};  ///< the service received so far, on any thread
    std::atomic<std::int64_t> queued{0};     ///< items in all queues
};

/// Orders the items of several flows by start-time fair queueing (Goyal, Vin and Cheng, SIGCOMM 1996). The cost of an
/// item is not known in advance, so a flow's virtual time advances as its FairFlow::cpu_nanos grows. Not thread-safe.
template <class Item>
class FairQueue {
  public:
    /// A flow is served at least this often, whatever its weight, because its statements may hold locks or be cancelled.
    static constexpr std::int64_t kMaxGapNanos = 100'000'000;

    bool empty() const { return size_ == 0; }
    std::size_t size() const { return size_; }
    /// Returns whether a flow other than `flow` has items.
    bool has_other_than(const FairFlow& flow) const {
        return backlog_.size() > 1 || (!backlog_.empty() && backlog_.front()->flow != &flow);
    }

    /// Appends `item` to the items of `flow`, which must outlive the queue. `now` is in monotonic nanoseconds.
    void push(FairFlow& flow, Item item, std::int64_t now) {
        Lane& lane = lanes_[&flow];
        if (lane.items.empty()) {
            lane.flow = &flow;
            lane.served_at = now;
            advance(lane);
            // A flow neither saves up while it is idle, nor pays for capacity that no other flow wanted.
            lane.start = std::clamp(lane.start, virtual_time_ - kMaxCreditNanos / weight_of(lane),
                                    virtual_time_ + kMaxDebtNanos / weight_of(lane));
            backlog_.push_back(&lane);
        }
        lane.items.push_back(std::move(item));
        ++size_;
        flow.queued.fetch_add(1, std::memory_order_relaxed);
    }

    /// Removes and returns the oldest item of the flow with the least virtual time. REQUIRES: !empty().
    Item pop(std::int64_t now) {
        for (Lane* lane : backlog_) advance(*lane);
        auto next = std::ranges::min_element(backlog_, {}, &Lane::start);
        virtual_time_ = std::max(virtual_time_, (*next)->start);
        const auto oldest = std::ranges::min_element(backlog_, {}, &Lane::served_at);
        // Not twice in a row: with many flows, all gaps are long, and the weights must still count.
        took_oldest_ = !took_oldest_ && now - (*oldest)->served_at > kMaxGapNanos;
        if (took_oldest_) next = oldest;
        Lane& lane = **next;
        Item item = std::move(lane.items.front());
        lane.items.pop_front();
        lane.served_at = now;
        if (lane.items.empty()) backlog_.erase(next);
        --size_;
        lane.flow->queued.fetch_sub(1, std::memory_order_relaxed);
        return item;
    }

  private:
    static constexpr double kMaxCreditNanos = 4e6, kMaxDebtNanos = 50e6;

    struct Lane {
        FairFlow* flow = nullptr;
        std::deque<Item> items;
        double start = 0;  // the start tag of the first item
        std::int64_t cpu_nanos = 0, served_at = 0;
    };

    static double weight_of(const Lane& lane) {
        return static_cast<double>(lane.flow->weight.load(std::memory_order_relaxed));
    }
    static void advance(Lane& lane) {
        const std::int64_t used = lane.flow->cpu_nanos.load(std::memory_order_relaxed);
        lane.start += static_cast<double>(used - lane.cpu_nanos) / weight_of(lane);
        lane.cpu_nanos = used;
    }

    std::map<const FairFlow*, Lane> lanes_;
    std::vector<Lane*> backlog_;  // the lanes that have items
    std::size_t size_ = 0;
    double virtual_time_ = 0;
    bool took_oldest_ = false;
};

}  // namespace aerolith
