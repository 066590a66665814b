#include "features/monitoring_history/node_history.h"

#include "ddl/organizations/node_roles.h"
#include "runtime/timeout_scale.h"
#include "session/instance_parts.h"
#include "txn/node/disk_space_guard.h"

namespace aerolith::history {
namespace {

constexpr RecordKind kRecordKinds[] = {RecordKind::kMetrics, RecordKind::kStatements,
                                       RecordKind::kPlanUses, RecordKind::kPlanTexts};

struct RecentRequest {
    RecordKind kind = RecordKind::kMetrics;
    std::int64_t since = 0;
    void fields(auto& archive) { archive(kind, since); }
};

std::string kind_prefix(RecordKind kind) {
    return with_big_endian({}, kMonitoringIndex) + static_cast<char>(kind);
}

std::string storage_key(const RecordKey& key) {
    std::string bytes = kind_prefix(key.kind);
    append_big(bytes, static_cast<std::uint64_t>(key.start));
    append_big(bytes, key.node);
    return bytes + static_cast<char>(key.level);
}

std::optional<RecordKey> decode_storage_key(RecordKind kind, std::string_view bytes) {
    constexpr std::size_t kStartAt = 5, kNodeAt = 13, kLevelAt = 17;
    if (bytes.size() != kLevelAt + 1) return std::nullopt;
    const auto start = load_big<std::uint64_t>(bytes.data() + kStartAt);
    const auto level = static_cast<Level>(bytes[kLevelAt]);
    if (start > INT64_MAX / 2 || level > Level::kOfDay) return std::nullopt;
    return RecordKey{kind, static_cast<std::int64_t>(start),
                     load_big<std::uint32_t>(bytes.data() + kNodeAt), level};
}

/// Adds the stored records that are visible in `snapshot`.
Status add_stored(RecordKind kind, Transaction& transaction, const Snapshot& snapshot,
                  Records& records, CancelToken& cancel) {
    constexpr std::size_t kBatchRows = 64;
    const auto cursor = TRY(transaction.scan(snapshot, KeySpan::of_prefix(kind_prefix(kind))));
    for (KeyValueBatch batch;;) {
        TRY(cancel.check());
        TRY(cursor->next(batch, kBatchRows));
        if (batch.empty()) return {};
        for (std::size_t i = 0; i < batch.size(); ++i)
            if (const std::optional<RecordKey> key = decode_storage_key(kind, batch.key(i)))
                records.emplace_hint(records.end(), *key, batch.value(i));
    }
}

std::vector<RecentRecord> request_recent(ClusterNode& cluster, RaftNode other,
                                         const RecentRequest& request, CancelToken& cancel) {
    const Result<std::string> answer = cluster.network().call(
        other, PeerService::kSessions, kRecentHistory.request(encode_fields(request)),
        Deadline::after(std::chrono::seconds(2) * failure_timeout_scale), &cancel);
    if (!answer.ok()) return {};
    auto records = decode_fields<std::vector<RecentRecord>>(*answer);
    // A faulty node must not make the writer commit arbitrary amounts.
    constexpr std::size_t kMaxRecords = 2 * kKeptInMemory / kMinute, kMaxBytes = 16u << 20;
    if (!records.ok() || records->size() > kMaxRecords || answer->size() > kMaxBytes) return {};
    return std::move(*records);
}

}  // namespace

NodeHistory::NodeHistory(Instance::Parts& node)
    : node_(node), recorder_(node), written_at_(system_clock().monotonic_nanos()) {
    // The first samples come sooner, so that a new node has something to plot.
    const auto sample_interval = [this] { return std::chrono::seconds(samples_ < 5 ? 1 : 5); };
    sampler_ = thread_scheduler().start_service(
        {"history", {}, std::chrono::seconds(1), sample_interval}, [this] {
            record();
            return false;
        });
    writer_ =
        thread_scheduler().start_service({"history-write", {}, std::chrono::seconds(1)}, [this] {
            write();
            return false;
        });
}

std::int64_t NodeHistory::retention() const {
    return node_.setting_files->integer("aerolith.monitoring_retention") * kSecond;
}

void NodeHistory::record() {
    const bool is_last = is_stopping_;
    if (retention() > 0)
        recorder_.sample();
    else
        recorder_.pause();
    samples_ = std::min(samples_ + 1, 5);
    if (is_last && !last_sampled_.is_set()) last_sampled_.set();
}

void NodeHistory::before_stop() {
    const Deadline deadline = Deadline::after(std::chrono::seconds(1) * failure_timeout_scale);
    is_stopping_ = true;
    sampler_->wake();
    (void)wait(last_sampled_, deadline);
    writer_->wake();
    (void)wait(last_written_, deadline);
    stop_.cancel(CancelReason::kShutdown);
}

void NodeHistory::stop() {
    stop_.cancel(CancelReason::kShutdown);
    sampler_.reset();
    writer_.reset();
}

Result<std::string> NodeHistory::serve(std::uint64_t, std::string_view request,
                                       Instance::Parts& node) {
    const auto [kind, since] = TRY(decode_fields<RecentRequest>(request));
    const std::lock_guard lock(node.open_mutex);
    if (!node.is_open)
        return Error(SqlState::kCannotConnectNow, "the node is starting up or shutting down");
    return encode_fields(node.feature<NodeHistory>().recorder_.read(kind, since));
}

void NodeHistory::add_recent(RecordKind kind, bool of_all_nodes, Records& records,
                             CancelToken& cancel) {
    const std::int64_t now = system_clock().wall_micros();
    std::map<RaftNode, std::int64_t> newest;
    for (const auto& [key, value] : records)
        if (key.kind == kind && key.start <= now) newest[key.node] = key.start;
    const auto add = [&](RaftNode node, std::vector<RecentRecord> recent) {
        for (RecentRecord& each : recent)
            if (each.start >= now - kKeptInMemory && each.start <= now + kMinute)
                records[{kind, each.start, static_cast<std::uint32_t>(node)}] =
                    std::move(each.value);
    };
    const RaftNode self = node_of(*node_.storage);
    add(self, recorder_.read(kind, newest[self]));
    if (ClusterNode* cluster = node_.storage->cluster(); cluster && of_all_nodes)
        for (const RaftNode other : cluster->connected_members())
            add(other, request_recent(*cluster, other, {kind, newest[other]}, cancel));
}

Result<Records> NodeHistory::read(RecordKind kind, CancelToken& cancel) {
    // A transaction of its own keeps these reads out of the caller's snapshot and read set.
    TransactionManager& transactions = node_.storage->transactions();
    const std::unique_ptr<SessionSlot> slot = transactions.attach_session(0, &cancel);
    const auto transaction = transactions.begin(*slot, {.read_only = true});
    const Snapshot snapshot{transactions.visible(), UINT32_MAX};
    transaction->pin(snapshot);
    Records records;
    TRY(add_stored(kind, *transaction, snapshot, records, cancel));
    add_recent(kind, true, records, cancel);
    TRY(cancel.check());
    return records;
}

// With organizations, only a node at which a superuser can log in may write system rows.
bool NodeHistory::is_writer(bool is_stopping) {
    const ClusterNode* cluster = node_.storage->cluster();
    if (!node_.has_joined || (cluster && cluster->leader_of(kSystemGroup) == 0)) return false;
    const Result<CatalogPtr> catalog = node_.catalog(kInvalidOid);
    if (!catalog.ok()) return false;
    const auto able = nodes_for_jobs(kPostgresDatabase, kBootstrapRole, **catalog, *node_.storage);
    if (!able.ok()) return false;
    if (!*able) return is_stopping || node_.leads();
    const auto self = std::ranges::find(**able, node_of(*node_.storage));
    return self != (*able)->end() && (is_stopping || self == (*able)->begin());
}

Status NodeHistory::store(bool of_all_nodes) {
    TransactionManager& transactions = node_.storage->transactions();
    const std::unique_ptr<SessionSlot> slot = transactions.attach_session(0, &stop_);
    const auto transaction = transactions.begin(*slot);
    TRY(transaction->begin_statement());
    TRY(transaction->lock_row(with_big_endian({}, kMonitoringIndex), RowLockMode::kUpdate));
    const Snapshot snapshot = TRY(transaction->begin_statement());
    Records before;
    for (const RecordKind kind : kRecordKinds)
        TRY(add_stored(kind, *transaction, snapshot, before, stop_));
    Records after = before;
    for (const RecordKind kind : kRecordKinds) add_recent(kind, of_all_nodes, after, stop_);
    if (of_all_nodes) {
        const auto kilobytes = node_.setting_files->integer("aerolith.monitoring_max_size");
        compact_records(after, system_clock().wall_micros(),
                        {retention(), static_cast<std::size_t>(kilobytes) << 10});
    }

    const auto write = [&](const RecordKey& record, const std::string* value) -> Status {
        const std::string key = storage_key(record);
        TRY(transaction->lock_row(key, RowLockMode::kUpdate));
        return value ? transaction->put(key, *value, PutKind::kReplace) : transaction->erase(key);
    };
    for (const auto& [key, value] : before)
        if (!after.contains(key)) TRY(write(key, nullptr));
    for (const auto& [key, value] : after)
        if (const auto old = before.find(key); old == before.end() || old->second != value)
            TRY(write(key, &value));
    return transaction->commit();
}

void NodeHistory::write() {
    if (last_written_.is_set()) return;
    const bool is_last = last_sampled_.is_set();
    const std::int64_t interval =
        node_.setting_files->integer("aerolith.monitoring_write_interval") * 1'000'000'000;
    const std::int64_t now = system_clock().monotonic_nanos();
    // System rows are admitted on a full disk, but the operator needs the remaining space.
    if (interval > 0 && (is_last || now - written_at_ >= interval) && is_writer(is_last) &&
        !node_.storage->disk_space().is_full()) {
        written_at_ = now;
        const Status stored = store(!is_last);
        if (!std::exchange(has_failed_, !stored.ok()) && !stored.ok() && !is_stopping_)
            node_.report(Severity::kLog,
                         "could not store the monitoring history, and will retry: " +
                             stored.error().message());
    }
    if (is_last) last_written_.set();
}

}  // namespace aerolith::history
