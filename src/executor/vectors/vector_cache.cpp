#include "executor/vectors/vector_cache.h"

#include <charconv>
#include <filesystem>

#include "common/process_memory.h"
#include "common/statement_boundary.h"
#include "executor/parallel/worker_group.h"
#include "executor/rows/table_format.h"
#include "executor/vectors/graph_file.h"
#include "runtime/background_work.h"
#include "storage/encoding/crc32c.h"
#include "storage/mvcc/mvcc_store.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

constexpr std::int64_t kIdleNanos = 10'000'000'000, kSweepNanos = 60'000'000'000;

std::size_t cache_budget() {
    return static_cast<std::size_t>(process_memory::limit_bytes() / 3);
}

bool leaves_headroom(std::size_t bytes) {
    return process_memory::has_room_for(static_cast<std::int64_t>(bytes) +
                                        process_memory::limit_bytes() / 8);
}

}  // namespace

VectorCache::VectorCache(TransactionManager& transactions, std::string directory, Runtime& runtime)
    : transactions_(transactions),
      directory_(std::move(directory)),
      clock_(runtime.clock),
      disk_(runtime.disk),
      swept_at_(clock_.monotonic_nanos()),
      service_(runtime.scheduler.start_service({"vectors", {}, std::chrono::seconds(1)},
                                               [this] { return step(); })) {}

VectorCache::~VectorCache() {
    stop_.cancel(CancelReason::kShutdown);
}

VectorCache::IndexPtr VectorCache::open(const VectorSpace& space) {
    const std::int64_t now = clock_.monotonic_nanos();
    const std::lock_guard lock(mutex_);
    const auto [place, is_new] = slots_.try_emplace(space.span.start);
    Slot& slot = place->second;
    if (!is_new && !slot.index && now - slot.used_at < kIdleNanos) return nullptr;
    if (!slot.index || slot.index->space().span.end != space.span.end ||
        slot.index->space().operator_class != space.operator_class ||
        slot.index->space().dimensions != space.dimensions)
        slot.index = std::make_shared<CachedIndex>(space, transactions_);
    slot.used_at = now;
    return slot.index;
}

Result<std::optional<NearEntries>> VectorCache::search(const VectorSpace& space,
                                                       const VectorQuery& query,
                                                       const Check& check) {
    const IndexPtr index = open(space);
    if (!index) return std::optional<NearEntries>();
    if (index->catch_up() == CachedIndex::State::kStale) {
        // Synchronizing a new index before its transaction commits would discard its graph.
        if (!TRY(has_entries(space.span, query.at))) return std::optional(NearEntries());
        TRY(synchronize(*index, query.at, check));
        if (index->needs_graph()) service_->wake();
    }
    // Another thread may have just synchronized the index at an older timestamp.
    std::optional<VectorSegments> segments;
    if (index->catch_up() == CachedIndex::State::kCurrent) segments = index->segments_at(query.at);
    if (!segments) return std::optional<NearEntries>();
    const VectorDistance::Measure measure = VectorCoder(space).measure();
    NearEntries nearest;
    for (const auto& segment : *segments)
        nearest.merge(segment->search(query, measure), query.count);
    return std::optional(std::move(nearest));
}

Status VectorCache::synchronize(CachedIndex& index, Timestamp at, const Check& check) {
    const CachedIndex::Limits limits{growth_check(), check};
    const auto saved = [&] {
        return read_graph_file(disk_, path_of(index.space().span.start), index.space(),
                               limits.fits);
    };
    return tolerate(index.synchronize(at, saved, limits), index, check);
}

Status VectorCache::tolerate(Status outcome, const CachedIndex& index, const Check& check) {
    if (outcome.ok()) return {};
    TRY(check());
    if (outcome.error().state() == SqlState::kSnapshotTooOld) return {};
    if (outcome.error().state() != SqlState::kOutOfMemory) return outcome;
    const std::lock_guard lock(mutex_);
    slots_[index.space().span.start] = {nullptr, clock_.monotonic_nanos()};
    return {};
}

Status VectorCache::build(const VectorSpace& space, const IndexEntrySource& entries,
                          TransactionId creator, const WorkerGroup& workers, const Check& check) {
    // The service does not see the index before it is built, and so cannot take the work from the statement.
    const auto index = std::make_shared<CachedIndex>(space, transactions_);
    TRY(entries ? tolerate(index->preload(entries, {growth_check(), check}), *index, check)
                : synchronize(*index, transactions_.visible(), check));
    while (TRY(index->merge(workers, {leaves_headroom, check}))) continue;
    if (index->bytes() == 0) return {};
    const std::lock_guard lock(mutex_);
    slots_[space.span.start] = {index, clock_.monotonic_nanos(), creator};
    service_->wake();
    return {};
}

std::size_t VectorCache::bytes() const {
    const std::lock_guard lock(mutex_);
    std::size_t sum = 0;
    for (const auto& [start, slot] : slots_) sum += slot.index ? slot.index->bytes() : 0;
    return sum;
}

MemoryCheck VectorCache::growth_check() {
    return [this, admitted = std::size_t{0}](std::size_t more) mutable {
        while (bytes() + admitted + more > cache_budget() || !leaves_headroom(more))
            if (!evict_lru(clock_.monotonic_nanos() - kIdleNanos)) return false;
        admitted += more;
        return true;
    };
}

void VectorCache::evict_one() {
    evict_lru(INT64_MAX);
}

bool VectorCache::evict_lru(std::int64_t used_before) {
    IndexPtr evicted;  // destroyed after the mutex is released
    const std::lock_guard lock(mutex_);
    Slot* oldest = nullptr;
    for (auto& [start, slot] : slots_) {
        if (!slot.index || slot.index->bytes() == 0 || slot.used_at >= used_before) continue;
        oldest = &slot;
        used_before = slot.used_at;
    }
    if (oldest) evicted = std::move(oldest->index);
    return oldest != nullptr;
}

Result<bool> VectorCache::has_entries(const KeySpan& span, Timestamp at) const {
    KeyValueBatch batch;
    TRY(transactions_.store().scan(span, at, Direction::kForward)->next(batch, 1));
    return !batch.empty();
}

std::string VectorCache::path_of(std::string_view start) const {
    return fmt::format("{}/{}-{:08x}", directory_, load_big<IndexId>(start.data()),
                       crc32c(0, start));
}

bool VectorCache::step() {
    std::vector<std::weak_ptr<CachedIndex>> indexes;
    {
        const std::lock_guard lock(mutex_);
        for (const auto& [start, slot] : slots_) indexes.push_back(slot.index);
    }
    // After a failure the work is still due, and a later step tries it again.
    bool has_merged = false, threw = false;
    for (const std::weak_ptr<CachedIndex>& each : indexes) {
        const IndexPtr index = each.lock();
        if (!index || stop_.is_cancelled()) continue;
        (void)guarded(threw, [&]() -> Status {
            has_merged |= TRY(maintain(*index));
            return {};
        });
    }
    if (bytes() > cache_budget()) evict_one();
    if (const std::int64_t now = clock_.monotonic_nanos(); now - swept_at_ > kSweepNanos) {
        swept_at_ = now;
        (void)sweep();
    }
    return has_merged;
}

Result<bool> VectorCache::maintain(CachedIndex& index) {
    const BackgroundWork background;
    const auto check = [this]() -> Status {
        if (process_memory::is_exhausted()) return out_of_memory(0);
        return stop_.check();
    };
    index.catch_up();
    const bool has_merged = TRY(index.merge({}, {leaves_headroom, check}));
    const VectorSegments unsaved = index.take_unsaved();
    if (unsaved.empty()) return has_merged;
    TRY(disk_.create_directories(directory_));
    // The file only saves time, so it must not take the space that commits need.
    constexpr std::size_t kFreeSpaceFactor = 4;
    std::error_code unknown;
    if (std::filesystem::space(directory_, unknown).available > kFreeSpaceFactor * index.bytes())
        TRY(write_graph_file(disk_, path_of(index.space().span.start), index.space(), unsaved));
    return has_merged;
}

Status VectorCache::sweep() {
    std::map<IndexId, std::vector<std::string>> files;  // also has the indexes without a file
    if (TRY(disk_.exists(directory_))) {
        const std::vector<std::string> names = TRY(disk_.list(directory_));
        for (const std::string& name : names) {
            IndexId id = 0;
            std::from_chars(name.data(), name.data() + name.size(), id);
            if (id != 0) files[id].push_back(name);
        }
    }
    const std::vector<TransactionInfo> running = transactions_.transactions();
    {
        const std::lock_guard lock(mutex_);
        for (const auto& [start, slot] : slots_) files[load_big<IndexId>(start.data())];
        for (const auto& [start, slot] : slots_)
            if (swept_at_ - slot.used_at < kIdleNanos ||
                (slot.creator != 0 &&
                 std::ranges::count(running, slot.creator, &TransactionInfo::transaction_id) > 0))
                files.erase(load_big<IndexId>(start.data()));
    }
    for (const auto& [id, names] : files) {
        const KeySpan span = KeySpan::of_prefix(index_prefix(id));
        if (TRY(has_entries(span, transactions_.visible()))) continue;
        for (const std::string& name : names) TRY(disk_.remove(directory_ + "/" + name));
        const std::lock_guard lock(mutex_);
        slots_.erase(slots_.lower_bound(span.start), slots_.lower_bound(span.end));
    }
    return {};
}

}  // namespace aerolith
