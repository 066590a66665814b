#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <set>

#include "catalog/catalog.h"
#include "common/tenant_registry.h"
#include "executor/context.h"
#include "executor/distributed/fragment_service.h"
#include "executor/inverted/pending_list_merger.h"
#include "executor/vectors/vector_cache.h"
#include "monitoring/low_disk_space_monitor.h"
#include "monitoring/node_counters.h"
#include "monitoring/plan_table.h"
#include "monitoring/trace_exporter.h"
#include "planner/advice/row_feedback.h"
#include "runtime/wait.h"
#include "runtime/worker_pool.h"
#include "session/catalog_cache.h"
#include "session/instance.h"
#include "session/monitor/activity.h"
#include "session/monitor/auto_analyzer.h"
#include "session/monitor/cluster_sessions.h"
#include "session/node_hooks.h"
#include "session/notifications.h"
#include "session/settings/setting_files.h"
#include "session/table_sizes.h"
#include "txn/sequences/sequence_manager.h"

namespace aerolith {

/// Allocates row ids for tables without a primary key. Reserves blocks from a durable sequence and hands out the ids of
/// a block in order. Thread-safe.
class RowIdAllocator final : public RowIdSource {
  public:
    explicit RowIdAllocator(SequenceManager& sequences) : sequences_(sequences) {}
    Result<std::int64_t> next_row_ids(std::size_t count) override;
    /// Must be called before this node writes to the database. The first call discards the cached
    /// block, because a database from another cluster's backup may already have rows with these ids.
    void admit_database(Oid database);

  private:
    SequenceManager& sequences_;
    std::mutex mutex_;
    std::int64_t next_ = 0;
    std::int64_t end_ = 0;
    std::set<Oid> databases_;
};

struct BackendProcess;
class CatalogBudget;
class ChangeStream;
class JobScheduler;

/// A session's entry in the node's registry. The pointers are valid while the session is registered.
struct SessionEntry {
    std::int32_t process_id = 0;
    std::int32_t cancel_key = 0;
    CancelToken* cancel = nullptr;
    StatementUse* use = nullptr;
    std::shared_ptr<Activity> activity;
};

/// The components of an Instance, shared by all sessions of the node.
struct Instance::Parts {
    InstanceOptions options;

    // The node's threads use this group of members until the storage is closed, so they are declared before `storage`.
    TenantRegistry tenants;
    std::atomic<std::uint64_t> tenants_generation{0};  // see refresh_tenants()
    CatalogCache catalogs;
    NotificationHub notifications;
    std::mutex sessions_mutex;
    std::map<std::int32_t, SessionEntry> sessions;
    ClusterSessions cluster_sessions{*this};
    FragmentService fragments;
    NodeCounters counters;
    CountTable counts;
    PreparedCounts prepared_counts;
    StatementTable statements;
    PlanTable plans;
    RowFeedback row_feedback;
    SessionHistory history;
    /// Requests from other nodes also arrive during startup and shutdown. Their handlers may access the members below
    /// only while holding this mutex, and only if `is_open` is true.
    std::mutex open_mutex;
    bool is_open = false;

    std::unique_ptr<NodeStorage> storage;
    std::unique_ptr<SettingFiles> setting_files;
    std::unique_ptr<RowIdAllocator> row_ids;
    std::shared_ptr<CatalogBudget> catalog_budget;
    std::unique_ptr<TableSizes> table_sizes;
    std::unique_ptr<TempDirectory> temp;
    std::unique_ptr<WorkerPool> workers;  // run parallel plans
    std::unique_ptr<Service> scheduler;
    std::unique_ptr<VectorCache> vectors;
    /// A deleter that stops the plan fragments running here for other nodes' queries, before the members that they use
    /// are destroyed.
    struct FragmentsEnd {
        void operator()(FragmentService* fragments) const { fragments->stop(); }
    };
    std::unique_ptr<FragmentService, FragmentsEnd> running_fragments;
    std::unique_ptr<Service> watch;  // monitors memory
    std::unique_ptr<TempSpace> folder_temp;
    std::unique_ptr<PendingListMerger> folder;
    std::int64_t start_time = 0;
    std::atomic<std::uint32_t> next_process_id{1000};
    std::atomic<bool> terminating{false};
    std::atomic<bool> is_stopping{false}, is_in_grace_period{false};  // see server/drain.h
    std::atomic<bool> has_joined{false};                              // see Instance::join()
    LowDiskSpaceMonitor disk;
    bool has_wrong_clock = false;
    TraceExporter traces;
    std::unique_ptr<Service> sampler;  // samples sessions, checks the disk and clock, sends traces
    std::unique_ptr<Service> lock_wait_logger;
    std::unique_ptr<AutoAnalyzer> analyzer;
    std::shared_ptr<JobScheduler> job_scheduler;
    std::shared_ptr<ChangeStream> changes;
    std::shared_ptr<class NotificationReader> notification_reader;
    std::vector<std::unique_ptr<NodeHooks>> features;

    /// Returns a feature's own object. REQUIRES: that feature is installed.
    template <class T>
    T& feature() {
        for (const auto& each : features)
            if (auto* own = dynamic_cast<T*>(each.get())) return *own;
        std::abort();
    }

    /// Returns the latest committed catalog of `database`. On a cache miss, loads it in a separate transaction.
    /// The catalog of kInvalidOid has only the shared objects.
    Result<CatalogPtr> catalog(Oid database);
    /// Loads the committed catalog of `database` as of `moment`, bypassing the cache.
    /// REQUIRES: the row versions at `moment` are protected from garbage collection.
    Result<std::shared_ptr<Catalog>> read_catalog(Oid database, Timestamp moment);
    /// Waits until the initial catalog exists. The node that founds the cluster creates it.
    Status await_first_catalog();
    /// Charges a session to `tenant` from now on. While the session is registered, it follows the tenant to other groups.
    void charge(StatementUse& use, TenantId tenant);
    /// Applies the resource groups of a committed catalog to `tenants` and to all sessions.
    void update_tenants(const Catalog& catalog);
    /// Loads the catalog of `database` if a commit may have changed the resource groups.
    void refresh_tenants(Oid database);
    /// Cancels the statements that have exceeded the max_statement_time of their resource groups.
    void watch_statement_times();
    /// Writes a line to the server log.
    void report(Severity severity, const std::string& text) const {
        if (options.storage.report) options.storage.report(severity, text);
    }
    /// Returns true if this node is the cluster leader or runs in single-node mode.
    bool leads() const;
    /// Returns the process id and the activity of each local session.
    std::vector<std::pair<std::int32_t, std::shared_ptr<Activity>>> activities();
    /// Returns one sample for each local session that is executing a statement.
    std::vector<SessionSample> sample_sessions();
    /// Waits until this node has applied all committed role changes. Returns whether it gave up and the client must be
    /// authenticated with possibly stale roles: this is allowed if no leader is available and the client is a superuser
    /// who requested `read_from = local`. For other clients, fails if there is no leader.
    Result<bool> await_roles(const SessionOptions& asked);
    /// Fails with 57P03 if this node has been removed from its cluster.
    Status check_member() const;
    /// Fails with 57P03 if this node is stopping, or is draining or quarantined and `role` is not a superuser.
    Status check_accepts_connections(const RoleDescriptor& role, bool allows_grace = true) const;
    /// Fails with 53300 if a connection limit is exceeded: that of the role, that of the database, the slots
    /// reserved for superusers, or the role's fair share. The new session, `use`, must already be registered.
    Status check_connection_limits(const RoleDescriptor& role, const DatabaseDescriptor& database,
                                   const StatementUse& use);
    Status bootstrap();
    /// Drops the table copies left by interrupted ALTER TABLE statements that will not be resumed.
    Status drop_abandoned_copies();
    /// Calls drop_abandoned_copies() and closes the pending lists of inverted (GIN) indexes that a crash left open.
    /// Ignores errors: VACUUM does the remaining work.
    void clean_up_after_crash();
    std::int32_t new_process_id();
    /// Registers a session. It stays registered until it ends.
    void enter(BackendProcess& process, std::int32_t cancel_key);
    void end_sessions(CancelReason reason);
};

}  // namespace aerolith
