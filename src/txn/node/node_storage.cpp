#include "txn/node/node_storage.h"

#include <filesystem>
#include <thread>

#include "cluster/digests/scrub.h"
#include "cluster/membership/cluster_version.h"
#include "cluster/shards/stored_shard_map.h"
#include "cluster/state/corrupt_store.h"
#include "cluster/state/state_names.h"
#include "storage/cache/row_cache.h"
#include "storage/encryption/key_manager.h"
#include "storage/mvcc/deleted_ranges.h"
#include "storage/mvcc/mvcc_store.h"
#include "storage/rocksdb/rocks_store.h"
#include "storage/segments/segment_store.h"
#include "storage/spill/spill_space.h"
#include "txn/cleanup/maintenance.h"
#include "txn/cleanup/space_reclaimer.h"
#include "txn/node/cluster_node.h"
#include "txn/node/data_directory.h"
#include "txn/node/disk_space_guard.h"
#include "txn/node/recovery_point_tracker.h"
#include "txn/node/standalone_node.h"
#include "txn/sequences/sequence_manager.h"

namespace aerolith {

namespace {

std::size_t row_cache_bytes(const NodeStorageOptions& options) {
    constexpr std::size_t kMax = 1u << 30;
    return std::min(kMax, block_cache_bytes(options.block_cache_bytes) / 8);
}

std::size_t large_commit_bytes(const NodeStorageOptions& options) {
    return std::min(options.memtable_bytes / 4, options.write_memory_bytes);
}

/// The log space allowed for entries that groups retain for lagging members, or copy forward in the log only
/// occasionally.
constexpr std::size_t kKeptLogBytes = 192u << 20;
}  // namespace

/// The members are declared in order of construction and destroyed in reverse order.
struct NodeStorage::Parts {
    explicit Parts(Runtime& runtime) : runtime(runtime) {}
    ~Parts() {
        is_closing = true;
        if (encryption) encryption->stop();
        reclaimer.reset();
        // Else the log thread might wait forever to apply its last entries.
        if (store && disk_space->store_lacks_space()) disk_space->release_reserve();
        maintain.reset();
        if (recovery_point) recovery_point->stop();
        if (cluster) cluster->stop();
        if (alone) alone->stop();
        scrub.reset();
        if (store && ready) store->segments().store_deltas();
        if (store && ready) (void)store->engine().flush();  // else the next start replays the log
    }

    std::unique_ptr<KeyManager> encryption;
    Runtime& runtime;
    bool ready = false;
    std::atomic<bool> is_closing = false;
    std::optional<DataDirectory> directory;
    std::unique_ptr<SpillSpace> spill;
    std::optional<DiskSpaceGuard> disk_space;
    std::unique_ptr<LogStore> log;
    std::unique_ptr<MvccStore> store;
    std::unique_ptr<Service> segment_builder, row_reader;
    std::unique_ptr<ShardMap> shard_map;
    std::optional<RecoveryPointTracker> recovery_point;  // in a cluster
    // Exactly one of these two is set.
    std::unique_ptr<StandaloneNode> alone;
    std::unique_ptr<ClusterNode> cluster;
    std::unique_ptr<TransactionManager> transactions;
    std::unique_ptr<SequenceManager> sequences;
    std::unique_ptr<Maintenance> maintenance;
    std::unique_ptr<Scrub> scrub;
    std::unique_ptr<Service> maintain;
    std::unique_ptr<SpaceReclaimer> reclaimer;

    StoredReplica& replica() { return cluster ? cluster->replica() : alone->replica(); }
    Result<std::map<std::uint64_t, std::uint64_t>> droppable(std::uint64_t appended);
    Status wire(std::unique_ptr<OrderedStore> engine, const std::string& data_directory,
                const NodeStorageOptions& options);
    Status join_cluster(const std::string& data_directory, const NodeStorageOptions& options);
    DigestOptions digest_options(const NodeStorageOptions& options) const;
    DigestService& digests() { return cluster ? cluster->digests() : alone->digests(); }
    void make_transactions(const NodeStorageOptions& options);
    Status start_segments(const NodeStorageOptions& options);
    Status load_shard_map();
};

Result<std::map<std::uint64_t, std::uint64_t>> NodeStorage::Parts::droppable(
    std::uint64_t appended) {
    if (cluster) return cluster->groups().droppable(appended);
    return std::map<std::uint64_t, std::uint64_t>{
        {kSystemGroup, TRY(alone->replica().droppable_index())}};
}

Status NodeStorage::Parts::wire(std::unique_ptr<OrderedStore> engine,
                                const std::string& data_directory,
                                const NodeStorageOptions& options) {
    spill = std::make_unique<SpillSpace>(
        runtime.disk, directory->spill_path(), options.write_memory_bytes,
        [this](std::uint64_t bytes) { return disk_space->check_room(bytes); });
    TRY(spill->prepare());
    const auto is_encrypted = [this] { return encryption && encryption->disk().newest_key() != 0; };
    log = TRY(open_segment_log(directory->log_path(), {options.log_segment_bytes, {}, is_encrypted},
                               runtime));
    store = std::make_unique<MvccStore>(
        std::move(engine), [this] { (void)log->sync(); }, row_cache_bytes(options));
    TRY(store->gc_horizon().open(runtime.disk, directory->gc_horizon_path()));
    disk_space->watch_store(
        {[this] { return store->engine().health(); },
         [this] { return store->engine().take_compaction_failure(); },
         // The change takes effect even if RocksDB cannot store its options.
         [this](bool allows) { (void)store->engine().allow_compactions(allows); }});
    row_reader = runtime.scheduler.start_service(
        {"read-ahead"}, [this] { return !is_closing && store->row_cache().read_ahead(); });
    store->row_cache().enable_read_ahead([this] { row_reader->wake(); });
    TRY(start_segments(options));
    TRY(load_shard_map());
    if (TRY(NodeIdentity(data_directory).exists(runtime.disk))) {
        TRY(join_cluster(data_directory, options));
    } else {
        TRY(DataDirectory::raise_format(runtime.disk, data_directory, newest_cluster_version()));
        alone = TRY(StandaloneNode::open(*store, *log, runtime, options.log_poll, *spill,
                                         large_commit_bytes(options), options.notified,
                                         options.catalog, digest_options(options)));
    }
    TRY(store->segments().resume_builds());
    make_transactions(options);
    if (recovery_point) recovery_point->start(*transactions, runtime.scheduler);
    // The retention periods apply from the first session on.
    (void)transactions->advance_horizon();
    maintenance = std::make_unique<Maintenance>(
        *store, *log, replica(), [this](std::uint64_t appended) { return droppable(appended); },
        *transactions,
        FlushSchedule::Limits{options.flush_after_log_bytes, options.log_segment_bytes,
                              cluster ? kKeptLogBytes : 0});
    ScrubOptions scrubbing{options.scrub_interval, digest_options(options).report};
    scrub = std::make_unique<Scrub>(std::move(scrubbing), digests(), *store, runtime);
    scrub->start();
    maintain = runtime.scheduler.start_service({"upkeep", {}, options.maintenance_every}, [this] {
        maintenance->run();
        return false;
    });
    reclaimer = std::make_unique<SpaceReclaimer>(store->garbage(), runtime, options.reclaim_every);
    disk_space->refresh();
    ready = true;
    return {};
}

Status NodeStorage::Parts::join_cluster(const std::string& data_directory,
                                        const NodeStorageOptions& options) {
    ClusterNodeOptions node;
    node.spill = spill.get();
    node.data_directory = data_directory;
    node.mark_store_corrupt = [this] {
        return mark_store_unsound(runtime.disk, directory->store_path());
    };
    node.map = shard_map.get();
    node.shard_bytes = options.shard_bytes;
    node.shard_writes = options.shard_writes;
    node.log_poll = options.log_poll;
    node.catalog = options.catalog;
    node.notified = options.notified;
    node.sessions = options.sessions;
    node.fragments = options.fragments;
    node.tenants = options.tenants;
    recovery_point.emplace(runtime.disk, data_directory);
    node.before_install = [this, then = options.before_install] {
        if (const Status removed = recovery_point->invalidate(); !removed.ok())
            stop_node(removed.error());
        if (then) then();
    };
    node.report = options.report;
    node.restart = options.restart;
    node.digests = digest_options(options);
    cluster = TRY(ClusterNode::open(std::move(node), *store, *log, runtime));
    return {};
}

DigestOptions NodeStorage::Parts::digest_options(const NodeStorageOptions& options) const {
    DigestOptions digests;
    digests.interval = options.digest_interval;
    digests.shards = [map = shard_map.get()] { return *map->shards(); };
    if (options.report) digests.report = options.report;
    return digests;
}

void NodeStorage::Parts::make_transactions(const NodeStorageOptions& options) {
    TransactionManagerOptions manager;
    manager.spill = spill.get();
    manager.history_retention = options.history_retention;
    manager.disk_space = &*disk_space;
    if (cluster) {
        manager.node = cluster->configuration().node;
        manager.rows = cluster->rows().sources();
        manager.needed_elsewhere = [this] { return cluster->rows().needed_elsewhere(); };
    }
    LockManager& locks = cluster ? cluster->transactions().locks() : alone->locks();
    CommitManager& commits = cluster ? cluster->transactions().commits() : alone->commits();
    SequenceSource& source = cluster ? cluster->transactions().sequences() : alone->sequences();
    transactions =
        std::make_unique<TransactionManager>(*store, locks, commits, runtime.clock, manager);
    if (cluster) cluster->start_rows(*transactions, runtime);
    sequences = std::make_unique<SequenceManager>(source);
}

Status NodeStorage::Parts::start_segments(const NodeStorageOptions& options) {
    const std::string files = directory->segments_path();
    TRY(runtime.disk.create_directories(files));
    SegmentOptions segments{
        .memory_bytes = options.segment_bytes, .disk = &runtime.disk, .directory = files};
    std::error_code unknown;
    constexpr const char* kProgram = "/proc/self/exe";
    segments.program =
        fmt::format("{} {}", std::filesystem::file_size(kProgram, unknown),
                    std::filesystem::last_write_time(kProgram, unknown).time_since_epoch().count());
    segments.disk_bytes =
        options.segment_disk_bytes.value_or(std::filesystem::space(files, unknown).available / 10);
    if (options.report)
        segments.report = [report = options.report](const Error& failure) {
            report(Severity::kWarning,
                   failure.message() + "; the column segment will be rebuilt from the rows");
        };
    if (options.tiny_segments) {
        segments.sizes.rows = 100;
        segments.sizes.block_rows = 16;
        segments.automatic = SegmentUse::kOn;
        segments.files_every = 4;
    }
    TRY(store->segments().enable(segments, runtime.clock, [this] { segment_builder->wake(); }));
    if (options.segment_bytes == 0) return {};
    segment_builder = runtime.scheduler.start_service(
        {"segments"}, [this] { return !is_closing && store->segments().build_next(); });
    return {};
}

Status NodeStorage::Parts::load_shard_map() {
    StoredShardMap stored;
    TRY(stored.refresh(*store));
    shard_map = std::make_unique<ShardMap>(stored.shards());
    return {};
}

NodeStorage::NodeStorage() = default;
NodeStorage::~NodeStorage() = default;

Result<std::unique_ptr<NodeStorage>> NodeStorage::open(const std::string& directory,
                                                       const NodeStorageOptions& options,
                                                       const std::string& master_key) {
    auto encryption = std::make_unique<KeyManager>(system_runtime(), directory);
    Runtime& runtime = encryption->runtime();
    TRY(DataDirectory::check_format(runtime.disk, directory));
    TRY(encryption->check_new_source(master_key));
    std::unique_ptr<NodeStorage> node(new NodeStorage());
    node->parts_ = std::make_unique<Parts>(runtime);
    Parts& parts = *node->parts_;
    parts.encryption = std::move(encryption);
    parts.directory = TRY(DataDirectory::claim(runtime.disk, directory));
    TRY(parts.encryption->open(master_key));
    parts.disk_space.emplace(
        runtime.disk, directory, [directory] { return measure_disk_space(directory); },
        options.report);
    const std::string store = parts.directory->store_path();
    if (TRY(NodeIdentity(directory).exists(runtime.disk)) &&
        TRY(replace_corrupt_store(runtime.disk, store)) && options.report)
        options.report(Severity::kWarning,
                       fmt::format("this node's store was corrupt and will be restored from "
                                   "another node; remove {}.damaged once the node has recovered",
                                   store));
    std::unique_ptr<OrderedStore> engine =
        TRY(open_rocks_store(store, {options.memtable_bytes, options.write_buffer_bytes,
                                     options.block_cache_bytes, &parts.encryption->disk()}));
    TRY(parts.wire(std::move(engine), directory, options));
    return node;
}

Result<std::unique_ptr<NodeStorage>> NodeStorage::open_over(std::unique_ptr<OrderedStore> store,
                                                            const std::string& directory,
                                                            const NodeStorageOptions& options,
                                                            Runtime& runtime) {
    std::unique_ptr<NodeStorage> node(new NodeStorage());
    node->parts_ = std::make_unique<Parts>(runtime);
    node->parts_->directory = TRY(DataDirectory::claim(runtime.disk, directory));
    node->parts_->disk_space.emplace(
        runtime.disk, directory, [] { return std::nullopt; }, options.report);
    TRY(node->parts_->wire(std::move(store), directory, options));
    return node;
}

TransactionManager& NodeStorage::transactions() {
    return *parts_->transactions;
}
SequenceManager& NodeStorage::sequences() {
    return *parts_->sequences;
}
MvccStore& NodeStorage::store() {
    return *parts_->store;
}
ShardMap& NodeStorage::shard_map() {
    return *parts_->shard_map;
}
DiskSpaceGuard& NodeStorage::disk_space() {
    return *parts_->disk_space;
}
KeyManager& NodeStorage::encryption() {
    return *parts_->encryption;
}
DigestService& NodeStorage::digests() {
    return parts_->digests();
}
Scrub& NodeStorage::scrub() {
    return *parts_->scrub;
}
Status NodeStorage::vacuum(bool keep_history, std::span<const std::string> prefixes,
                           std::atomic<bool>* cancelled, bool is_full) {
    return parts_->maintenance->vacuum(keep_history, prefixes, cancelled, is_full);
}
Status NodeStorage::checkpoint() {
    return parts_->maintenance->checkpoint();
}
XidSource* NodeStorage::xids() {
    return parts_->alone ? &parts_->alone->xids() : parts_->cluster->transactions().xids();
}

ClusterNode* NodeStorage::cluster() {
    return parts_->cluster.get();
}

Timestamp NodeStorage::local_snapshot(CancelToken& cancel) {
    return parts_->recovery_point ? parts_->recovery_point->local_snapshot(cancel)
                                  : parts_->transactions->visible();
}

Status NodeStorage::await_leader(const std::function<bool()>& keep_waiting) {
    if (!parts_->cluster) return {};
    while (parts_->cluster->replica().leadership().leader == 0) {
        if (!keep_waiting())
            return Error(SqlState::kCannotConnectNow,
                         "the server was stopped while waiting for a cluster leader");
        std::this_thread::sleep_for(std::chrono::milliseconds(20));
    }
    CancelToken never;
    return parts_->transactions->catch_up(never);
}

bool NodeStorage::was_created() const {
    return parts_->directory->was_created();
}

std::uint64_t NodeStorage::approximate_bytes(const KeySpan& span) {
    return parts_->transactions->rows().approximate_bytes(span, parts_->transactions->visible());
}

NodeStorage::Statistics NodeStorage::statistics() {
    LogStatistics log = parts_->log->statistics();
    StoreStatistics store = parts_->store->engine().statistics();
    Statistics result;
    result.log_bytes = log.bytes;
    result.log_segments = log.segments;
    result.log_syncs = log.syncs;
    result.commits = parts_->transactions->commits().commits();
    result.memtable_bytes = store.memtable_bytes;
    result.block_cache_bytes = store.block_cache_bytes;
    result.table_file_bytes = store.table_file_bytes + store.blob_file_bytes;
    result.tombstones_read = parts_->store->deleted_ranges().tombstones_read();
    result.spill_file_bytes = parts_->spill->file_bytes();
    result.replayed_entries = parts_->replica().replayed_entries();
    return result;
}

Result<std::uint64_t> NodeStorage::take_digests(CancelToken& cancel) {
    return digests().take(cancel);
}

Result<std::uint64_t> NodeStorage::run_scrub(CancelToken& cancel) {
    const ScrubProgress progress = TRY(scrub().run(cancel));
    if (progress.state == ScrubProgress::State::kCancelled)
        return Error(SqlState::kQueryCanceled, "the scrub was cancelled");
    if (progress.state == ScrubProgress::State::kFailed ||
        progress.state == ScrubProgress::State::kIncomplete)
        return Error(progress.failure.state, progress.failure.message)
            .detail(progress.failure.detail)
            .hint(progress.failure.hint);
    return progress.rows_checked;
}

bool NodeStorage::cancel_scrub() {
    const bool runs = scrub().progress().runs();
    scrub().cancel();
    return runs;
}

}  // namespace aerolith
