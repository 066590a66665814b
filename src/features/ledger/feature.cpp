#include "session/feature.h"
#include "backup/backup.h"
#include "backup/object_store.h"
#include "backup/point_catalog.h"
#include "ddl/tables/ledger_placement.h"
#include "features/ledger/ledger_signing.h"
#include "features/support/ledger_access.h"
#include "jobs/job_table.h"
#include "replication/ledger/ledger_checkpoint.h"
#include "replication/ledger/ledger_sealer.h"
#include "replication/ledger/ledger_store.h"
#include "session/instance_parts.h"
#include "session/monitor/node_metrics.h"
#include "session/node_hooks.h"
#include "txn/node/disk_space_guard.h"
#include "txn/transaction_manager.h"

namespace aerolith {

std::span<const FunctionSpec> ledger_calls();
std::span<const SetFunctionSpec> ledger_sets();

namespace {

/// Background service that, on the leader, signs a checkpoint of each ledger that has grown, and publishes it. See the
/// settings aerolith.ledger_checkpoint_interval and aerolith.ledger_checkpoint_to.
class LedgerCheckpointScheduler final : public NodeHooks {
  public:
    explicit LedgerCheckpointScheduler(Instance::Parts& node);
    ~LedgerCheckpointScheduler() override { stop(); }

    /// Cancels the current round and waits for its end.
    void stop() override;
    void add_metrics(MetricList& list) override;

  private:
    void step();
    Result<bool> may_seal() const;
    Status seal_placed_ledgers();
    Status run_round();
    Status update(Oid database);
    void warn(const std::string& message) const;

    Instance::Parts& node_;
    CancelToken stop_;
    std::int64_t last_round_;                                       // monotonic nanoseconds
    std::map<Oid, std::pair<std::string, std::string>> published_;  // location and checkpoint
    std::atomic<std::uint64_t> failures_{0};
    std::unique_ptr<Service> service_;
};

/// The restored history of a dropped table needs its placement although no rows may have one.
bool may_have_placed_history(NodeStorage& storage) {
    if (const auto placed = databases_with_placed_history(storage); placed.ok() && !placed->empty())
        return true;
    const Result<LabelsOfNodes> labels = storage.cluster()->membership().labels();
    return labels.ok() &&
           std::ranges::any_of(*labels, [](const auto& node) { return !node.second.empty(); });
}

/// Fails if the node is stopping. Resets `stop` after CANCEL JOB, which must not end the schedule.
Status check_ledger_shutdown(CancelToken& stop) {
    stop.clear_statement();
    return stop.check();
}

LedgerCheckpointScheduler::LedgerCheckpointScheduler(Instance::Parts& node)
    : node_(node), last_round_(system_clock().monotonic_nanos()) {
    service_ = thread_scheduler().start_service({"ledger", {}, std::chrono::seconds(1)}, [this] {
        step();
        return false;
    });
}

void LedgerCheckpointScheduler::stop() {
    stop_.cancel(CancelReason::kShutdown);
    service_.reset();
}

void LedgerCheckpointScheduler::warn(const std::string& message) const {
    node_.report(Severity::kWarning, message);
}

void LedgerCheckpointScheduler::step() {
    if (!node_.has_joined || !node_.leads()) return;
    // The next step retries a failure, and the next checkpoint reports a lasting one.
    if (node_.storage->cluster() && may_have_placed_history(*node_.storage))
        (void)seal_placed_ledgers();
    const std::int64_t interval =
        node_.setting_files->integer("aerolith.ledger_checkpoint_interval") * 1'000'000'000;
    const std::int64_t now = system_clock().monotonic_nanos();
    if (interval == 0 || now - last_round_ < interval) return;
    last_round_ = now;
    if (Status ran = run_round(); !ran.ok() && !stop_.is_cancelled())
        warn(fmt::format("could not take ledger checkpoints: {}", ran.error().message()));
}

/// RESTORE CLUSTER puts the restored entries before those of the new cluster, which must still be unsealed.
Result<bool> LedgerCheckpointScheduler::may_seal() const {
    if (!TRY(has_created_objects(*node_.storage))) return false;
    for (const StoredJob& job : TRY(JobTable(node_.storage->transactions()).list()))
        if (job.record.kind == RestoreTask::kJob && !job.record.has_ended()) return false;
    return true;
}

/// Every node stores the unsealed entries, so those with a placement must not wait for a checkpoint.
Status LedgerCheckpointScheduler::seal_placed_ledgers() {
    NodeStorage& storage = *node_.storage;
    std::set<Oid> databases = TRY(databases_with_placed_history(storage));
    const CatalogPtr shared = TRY(node_.catalog(kPostgresDatabase));
    for (const auto& [oid, database] : shared->databases()) databases.insert(oid);
    const auto seal = [&](Oid database) -> Status {
        const auto slot = storage.transactions().attach_session(0, &stop_);
        slot->set_database(database);
        if (!TRY(place_ledger_history(database, storage, *slot))) return {};
        const auto reader = storage.transactions().begin(*slot, {.read_only = true});
        if (!TRY(LedgerStore(*reader, {reader->visible()}, database, stop_).has_unsealed()))
            return {};
        reader->rollback();
        TRY(storage.disk_space().check_room(0));
        return TRY(may_seal()) ? seal_ledger_entries(storage, *slot, database) : Status();
    };
    for (const Oid database : databases) {
        (void)seal(database);
        TRY(check_ledger_shutdown(stop_));
    }
    return {};
}

Status LedgerCheckpointScheduler::run_round() {
    if (!TRY(may_seal())) return {};
    const CatalogPtr shared = TRY(node_.catalog(kPostgresDatabase));
    std::erase_if(published_,
                  [&](const auto& each) { return !shared->databases().contains(each.first); });
    for (const auto& [oid, database] : shared->databases()) {
        const Status updated = update(oid);
        TRY(check_ledger_shutdown(stop_));
        if (updated.ok()) continue;
        ++failures_;
        warn(fmt::format("scheduled ledger checkpoint of database \"{}\" failed: {}",
                         database->name, updated.error().message()));
    }
    return {};
}

Status LedgerCheckpointScheduler::update(Oid database) {
    TransactionManager& transactions = node_.storage->transactions();
    const auto slot = transactions.attach_session(0, &stop_);
    slot->set_database(database);
    const auto reader = transactions.begin(*slot, {.read_only = true});
    const Snapshot snapshot = TRY(reader->begin_statement());
    LedgerStore ledger(*reader, snapshot, database, stop_);
    std::string text = TRY(ledger.checkpoint());
    const std::uint64_t covered = text.empty() ? 0 : TRY(LedgerCheckpoint::parse(text)).tree.size;
    const bool has_grown = TRY(ledger.sealed()) > covered || TRY(ledger.has_unsealed());
    reader->rollback();
    // Sealing rewrites every new entry, and its commits are admitted even on a full disk.
    if (has_grown) TRY(node_.storage->disk_space().check_room(0));
    if (has_grown)
        text = TRY(take_ledger_checkpoint(
            {node_, database, *slot, std::bind_front(&LedgerCheckpointScheduler::warn, this)}));
    const std::string location = node_.setting_files->value("aerolith.ledger_checkpoint_to");
    if (text.empty() || location.empty() || published_[database] == std::pair(location, text))
        return {};
    TRY(publish_ledger_checkpoint(text, location, stop_));
    published_[database] = {location, text};
    return {};
}

void LedgerCheckpointScheduler::add_metrics(MetricList& list) {
    list.count("ledger_checkpoint_failures", failures_, "",
               "Number of scheduled ledger checkpoints that could not be signed or published.");
}

class LedgerHooks final : public SessionHooks {
  public:
    explicit LedgerHooks(SessionContext& session) : session_(session) {}
    Status after_definition(const FinishedDefinition& finished) override {
        return record_ledger_definitions(finished, ledger_version_probe(session_), session_);
    }

  private:
    SessionContext& session_;
};

Status check_ledger_setting(std::string_view name, std::string_view value) {
    if (name == "aerolith.ledger_checkpoint_to" && !value.empty()) return check_place(value);
    return {};
}

}  // namespace

Feature ledger_feature() {
    return {.functions = {ledger_calls()},
            .set_functions = {ledger_sets()},
            .node_services = {kLedgerSigning},
            .node_hooks = make_node_hooks<LedgerCheckpointScheduler>,
            .session_hooks = make_session_hooks<LedgerHooks, SessionContext>,
            .check_setting = check_ledger_setting};
}

}  // namespace aerolith
