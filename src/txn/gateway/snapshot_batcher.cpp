#include "txn/gateway/snapshot_batcher.h"

#include <boost/scope_exit.hpp>

#include "txn/protocol/leader_errors.h"

namespace aerolith {

Result<SnapshotBatcher::Answer> SnapshotBatcher::take(CancelToken& cancel) {
    const Answer answer = TRY(join_or_send(cancel));
    if (answer.timestamp <= answer.system)
        TRY(client_.await_visible(answer.timestamp, cancel));
    else
        TRY(client_.reach({answer.timestamp, answer.system}, cancel));
    return answer;
}

Result<SnapshotBatcher::Answer> SnapshotBatcher::join_or_send(CancelToken& cancel) {
    for (;;) {
        std::unique_lock lock(mutex_);
        if (!open_) return send(std::move(lock), cancel);
        const std::shared_ptr<Batch> batch = open_;
        Event& done = batch->waiters.emplace_back();
        lock.unlock();
        if (wait(done, Deadline::never(), &cancel) != WaitResult::kReady) return cancel.error();
        if (!batch->result) continue;
        if (!batch->result->ok()) return batch->result->error().clone();
        return **batch->result;
    }
}

Result<SnapshotBatcher::Answer> SnapshotBatcher::send(std::unique_lock<std::mutex> lock,
                                                      CancelToken& cancel) {
    DEBUG_ASSERT(lock.owns_lock() && !open_);
    // With a limit of one request, two busy sessions would always wait for each other.
    constexpr std::size_t kMaxInFlight = 2;
    // Bounds the added latency if the leader is far away.
    constexpr std::chrono::milliseconds kMaxDelay{1};
    const auto batch = std::make_shared<Batch>();
    const bool is_delayed = ++in_flight_ > kMaxInFlight;
    if (is_delayed) open_ = batch;
    lock.unlock();
    BOOST_SCOPE_EXIT_ALL(&) {
        {
            const std::lock_guard guard(mutex_);
            --in_flight_;
            if (open_ == batch) open_.reset();
            if (open_ && in_flight_ <= kMaxInFlight) open_->may_send.set();
        }
        for (Event& waiter : batch->waiters) waiter.set();
    };
    if (is_delayed) {
        (void)wait(batch->may_send, Deadline::after(kMaxDelay));
        const std::lock_guard guard(mutex_);
        open_.reset();
    }
    Result<Answer> answer = ask(cancel);
    if (answer.ok())
        batch->result.emplace(*answer);
    else if (!cancel.is_cancelled())
        batch->result.emplace(answer.error().clone());
    return answer;
}

Result<SnapshotBatcher::Answer> SnapshotBatcher::ask(CancelToken& cancel) {
    // A cancelled call still waits for its reply. This request has no effects, so short attempts are safe, and they
    // keep a hanging leader from delaying the cancellation.
    std::chrono::milliseconds attempt{500};
    for (const Deadline deadline = client_.next_leader_deadline(); !deadline.passed();
         client_.pause()) {
        const Leadership leader = TRY(client_.leader(deadline, cancel));
        Reply reply =
            TRY(client_.call(leader, encode_request(SnapshotRequest{client_.head(leader)}),
                             Deadline::after(attempt), cancel));
        if (reply.error) return std::move(*reply.error);
        if (reply.verdict == Verdict::kDone) {
            const auto answer = TRY(reply.as<SnapshotAnswer>());
            return Answer{answer.newest, {reply.term, answer.table_lease}, reply.visible};
        }
        TRY(cancel.check());
        attempt = std::min(2 * attempt, client_.timeouts().answer);
    }
    return no_leader_error();
}

}  // namespace aerolith
