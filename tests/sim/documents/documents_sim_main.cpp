// documents_sim <first seed> <count>: see README.md.
#include "ddl/indexes/built_in_methods.h"
#include "runtime/fiber.h"
#include "sim/documents/document_session.h"
#include "sim/seeds_main.h"
#include "sim/sim_disk.h"
#include "sim/sim_scheduler.h"
#include "storage/memory_store.h"
#include "txn/node/node_storage.h"
#include "txn/transaction_manager.h"

namespace aerolith::sim {
namespace {

class DocumentStory final : RowIdSource {
  public:
    explicit DocumentStory(std::uint64_t seed)
        : random_(seed), scheduler_(clock_, random_), disk_(std::make_unique<SimDisk>(random_)) {
        scheduler_.waiting_services = {"fold"};
        table_ = document_table(random_.below(2) ? type_oid::kInt8 : type_oid::kText);
        catalog_->add(table_);
    }

    std::string run() {
        for (int life = 0; life < 3 && failure_.empty(); ++life) live();
        if (failure_.empty() && folds_ == 0) return "no pending list was folded";
        return failure_;
    }
    std::size_t acknowledged() const { return acknowledged_; }
    std::uint64_t fingerprint() { return random_.next() ^ folds_; }

  private:
    Result<std::int64_t> next_row_ids(std::size_t count) override {
        return std::exchange(next_id_, next_id_ + static_cast<std::int64_t>(count));
    }

    void start(std::function<void()> body) {
        ++running_;
        Fiber::start(scheduler_, [this, body = std::move(body)] {
            body();
            --running_;
        });
    }
    void finish() {
        while (running_ > 0) ASSERT(scheduler_.step());
    }

    /// Whether it went well.
    bool judge(const Status& outcome) {
        if (outcome.ok()) return true;
        const SqlState state = outcome.error().state();
        if (!has_crashed_ && state != SqlState::kSerializationFailure &&
            state != SqlState::kDeadlockDetected)
            failure_ = outcome.error().message();
        return false;
    }

    void run_client(DocumentWorld& world, SessionSlot& slot) {
        slot.set_deadlock_timeout(std::chrono::milliseconds(20));
        for (bool is_first = true; !has_crashed_; is_first = false) {
            DocumentSession session(world, slot);
            if (is_first || random_.below(30) == 0)
                judge(session.count_pieces()) && judge(session.search());
            else if (judge(session.work()) && random_.below(10) > 0 && judge(session.commit()))
                ++acknowledged_;
        }
    }

    void live() {
        Runtime runtime{clock_, random_, *disk_, scheduler_};
        NodeStorageOptions options;
        options.log_segment_bytes = 256 << 10;
        options.flush_after_log_bytes = 128 << 10;
        options.log_poll = {};
        options.maintenance_every = std::chrono::milliseconds(20);
        options.history_retention = std::chrono::milliseconds(0);
        std::unique_ptr<NodeStorage> node;
        start([&] {
            node = NodeStorage::open_over(std::make_unique<MemoryStore>(image_), "/data", options,
                                          runtime)
                       .value();
        });
        finish();
        TempDirectory directory(*disk_, "/tmp");
        TempSpace temp(directory);
        auto folder = std::make_unique<PendingListMerger>(
            PendingListMerger::Node{
                node->transactions(), *this, temp,
                [this](Oid) { return Result<CatalogPtr>(CatalogPtr(catalog_)); }},
            PendingListMerger::Pace{10, 20 + random_.below(60), std::chrono::milliseconds(40)},
            runtime);
        folder->close_leftover_lists(kInvalidOid, *catalog_);
        DocumentWorld world{table_, node->transactions(), *folder, *this, temp, random_};
        has_crashed_ = false;
        std::vector<std::unique_ptr<SessionSlot>> slots;
        for (auto left = static_cast<std::int32_t>(2 + random_.below(4)); left > 0; --left) {
            slots.push_back(node->transactions().attach_session(left));
            start([&, slot = slots.back().get()] { run_client(world, *slot); });
        }
        for (auto steps = 2000 + random_.below(4000); steps > 0; --steps) {
            scheduler_.step();
            if (random_.below(1000) == 0) (void)node->vacuum(false);
        }

        auto image = std::make_shared<MemoryStoreImage>(*image_);
        std::unique_ptr<SimDisk> disk = disk_->crashed_copy();
        has_crashed_ = true;
        for (const auto& slot : slots) slot->cancel().cancel(CancelReason::kShutdown);
        finish();
        folds_ += folder->folds();
        folder.reset();
        start([&] {
            slots.clear();
            node.reset();
        });
        finish();
        disk_ = std::move(disk);
        image_ = std::move(image);
    }

    SimClock clock_;
    SeededRandom random_;
    SimScheduler scheduler_;
    std::unique_ptr<SimDisk> disk_;
    std::shared_ptr<MemoryStoreImage> image_ = std::make_shared<MemoryStoreImage>();
    RelationPtr table_;
    const std::shared_ptr<Catalog> catalog_ = std::make_shared<Catalog>();
    std::int64_t next_id_ = 1;
    int running_ = 0;
    bool has_crashed_ = false;
    std::size_t acknowledged_ = 0;
    std::uint64_t folds_ = 0;
    std::string failure_;
};

}  // namespace
}  // namespace aerolith::sim

int main(int argc, char** argv) {
    aerolith::index_methods() = aerolith::built_in_index_methods();
    return aerolith::sim::run_seeds<aerolith::sim::DocumentStory>(argc, argv);
}
