#include "cluster/replica/local_replica.h"

#include <doctest/doctest.h>

#include <condition_variable>
#include <future>
#include <thread>

#include "cluster/commands/write_transaction.h"
#include "common/timing_for_test.h"
#include "runtime/disk.h"
#include "runtime/random.h"
#include "storage/memory_store.h"

namespace aerolith {
namespace {

/// Its disk ends no sync while it is held.
class HeldLog final : public LogStore {
  public:
    Status append(std::span<const LogRecord> records, bool sync_now) override {
        {
            const std::lock_guard lock(mutex_);
            written_ += records.size();
        }
        return sync_now ? sync() : Status();
    }
    Status sync() override {
        std::unique_lock lock(mutex_);
        const std::size_t written = written_;
        ++waiting_;
        changed_.notify_all();
        changed_.wait(lock, [&] { return !is_held_; });
        --waiting_;
        durable_ = std::max(durable_, written);
        return {};
    }
    Status replay(const std::function<Status(const LogRecord&)>&) override { return {}; }
    Status drop_below(const std::map<std::uint64_t, std::uint64_t>&) override { return {}; }
    Status prepare() override { return {}; }
    LogStatistics statistics() override { return {}; }

    void hold(bool is_held) {
        const std::lock_guard lock(mutex_);
        is_held_ = is_held;
        changed_.notify_all();
    }
    bool await_syncs(int count) {
        std::unique_lock lock(mutex_);
        return changed_.wait_for(lock, testing::kHangTimeout, [&] { return waiting_ == count; });
    }
    std::size_t durable() {
        const std::lock_guard lock(mutex_);
        return durable_;
    }

  private:
    std::mutex mutex_;
    std::condition_variable changed_;
    std::size_t written_ = 0, durable_ = 0;
    int waiting_ = 0;
    bool is_held_ = false;
};

/// The log thread only counts how often it is woken: the test takes its steps.
struct ManualScheduler final : Scheduler {
    struct Counting final : Service {
        explicit Counting(std::atomic<int>& wakes) : wakes(wakes) {}
        void wake() override { ++wakes; }
        std::atomic<int>& wakes;
    };
    std::unique_ptr<Service> start_service(ServiceOptions, std::function<bool()> work) override {
        step = std::move(work);
        return std::make_unique<Counting>(wakes);
    }

    std::function<bool()> step;
    std::atomic<int> wakes{0};
};

struct ReplicaOverHeldLog {
    ReplicaOverHeldLog() {
        REQUIRE(replica.recover().ok());
        replica.start({});
    }

    /// Of a row whose key is its timestamp's. Gives how many entries were durable when it was acknowledged.
    std::future<std::size_t> commit(std::uint64_t at, ProposeOptions options = {}) {
        WriteTransactionBuilder builder({});
        builder.add(WriteEffect::kInsertNew, key(at), "row");
        std::string entry = builder.take();
        WriteTransactionBuilder::set_timestamp(entry, {at});
        auto told = std::make_shared<std::promise<std::size_t>>();
        replica.propose(std::move(entry), options,
                        [this, told](const Status&) { told->set_value(log.durable()); });
        return told->get_future();
    }
    static std::string key(std::uint64_t at) { return fmt::format("rows{}", at); }

    HeldLog log;
    MvccStore store{std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>()),
                    [this] { (void)log.sync(); }};
    ManualScheduler log_thread;
    Runtime runtime{system_clock(), system_random(), system_disk(), log_thread};
    LocalReplica replica{1, store, log, runtime};
};

TEST_CASE("a commit is not applied or acknowledged before its log entry is synced") {
    ReplicaOverHeldLog node;
    std::future<std::size_t> first = node.commit(1);
    node.log_thread.step();
    CHECK(first.get() == 1);
    node.log.hold(true);
    std::future<std::size_t> second = node.commit(2);
    const std::jthread writing(node.log_thread.step);
    CHECK(node.log.await_syncs(1));
    RowBuffer row;
    CHECK_FALSE(node.store.latest(node.key(2), row).value().found);
    CHECK(node.replica.visible() == Timestamp{1});
    CHECK(node.store.latest(node.key(1), row).value().found);
    node.log.hold(false);
    CHECK(second.get() == 2);
    CHECK(node.store.latest(node.key(2), row).value().found);
    CHECK(node.replica.visible() == Timestamp{2});
}

TEST_CASE("a thread that is lent writes the log, and leaves nothing behind that came meanwhile") {
    ReplicaOverHeldLog node;
    node.log.hold(true);
    std::future<std::size_t> first = node.commit(1, {.lends_thread = true});
    std::jthread lent([&] { node.replica.lend_thread(); });
    CHECK(node.log.await_syncs(1));
    std::future<std::size_t> second = node.commit(2, {.lends_thread = true});
    node.replica.lend_thread();
    CHECK_FALSE(node.log_thread.step());
    CHECK(node.log_thread.wakes == 0);
    node.log.hold(false);
    lent.join();
    CHECK(first.get() == 1);
    CHECK(node.log_thread.wakes == 1);
    CHECK(node.log_thread.step());
    CHECK(second.get() == 2);
}

}  // namespace
}  // namespace aerolith
