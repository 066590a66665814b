#include "executor/parallel/run_parts.h"

#include <thread>

#include "common/metered.h"
#include "executor/parallel/worker_group.h"
#include "planner/physical/division.h"

namespace aerolith {

Status run_parts_on(WorkerPool& pool, std::size_t threads, std::size_t parts, StatementUse& use,
                    std::atomic<bool>& stop,
                    const std::function<Status(std::size_t thread, std::size_t part)>& work) {
    std::atomic<std::size_t> next_part{0}, running{threads};
    Status failure;
    Event done;
    // Post one task per part, so that other statements get pool time in between.
    const std::function<void(std::size_t)> take_turn = [&](std::size_t thread) {
        const std::size_t part = next_part++;
        if (part >= parts || stop) {
            if (--running == 0) done.set();
            return;
        }
        Status status = metered(use, [&] { return work(thread, part); });
        if (!status.ok() && !stop.exchange(true)) failure = std::move(status);
        pool.post([&take_turn, thread] { take_turn(thread); });
    };
    for (std::size_t thread = 0; thread < threads; ++thread)
        pool.post([&take_turn, thread] { take_turn(thread); });
    wait_uninterrupted(done);
    return failure;
}

BackgroundTask::BackgroundTask(WorkerPool& pool, StatementUse& use, std::function<Status()> work) {
    pool.post([this, &use, work = std::move(work)] {
        outcome_ = metered(use, work);
        done_.set();
    });
}

WorkerGroup WorkerGroup::for_maintenance(WorkerPool& pool, const ExecContext& statement) {
    const auto more = static_cast<std::size_t>(
        number_setting(statement.eval, "max_parallel_maintenance_workers"));
    return {&pool,
            std::min<std::size_t>(1 + more, std::max(2u, std::thread::hardware_concurrency())),
            statement.session.use};
}

Status WorkerGroup::run(std::size_t parts,
                        const std::function<Status(std::size_t part)>& work) const {
    if (!pool || threads < 2 || parts < 2) {
        for (std::size_t part = 0; part < parts; ++part) TRY(work(part));
        return {};
    }
    std::atomic<bool> stop{false};
    return run_parts_on(*pool, threads, parts, *use, stop,
                        [&](std::size_t, std::size_t part) { return work(part); });
}

}  // namespace aerolith
