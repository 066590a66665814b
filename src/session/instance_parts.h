#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <set>

#include "backup/backup_keeper.h"
#include "catalog/catalog.h"
#include "executor/context.h"
#include "executor/distributed/fragment_service.h"
#include "executor/inverted/pending_folder.h"
#include "runtime/wait.h"
#include "runtime/worker_pool.h"
#include "session/activity.h"
#include "session/catalog_cache.h"
#include "session/cluster_sessions.h"
#include "session/instance.h"
#include "session/monitor/auto_analyzer.h"
#include "session/monitor/disk_watch.h"
#include "session/monitor/trace_exporter.h"
#include "session/node_counters.h"
#include "session/notifications.h"
#include "session/setting_files.h"
#include "session/table_sizes.h"
#include "txn/sequence_manager.h"

namespace aerolith {

/// Row ids for tables without a primary key: blocks of a logged sequence, handed out in order.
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
class JobKeeper;

struct SessionEntry {
    std::int32_t process_id = 0;
    std::int32_t cancel_key = 0;
    CancelToken* cancel = nullptr;
    const StatementUse* use = nullptr;
    std::shared_ptr<Activity> activity;
};

struct Instance::Parts {
    InstanceOptions options;

    // The node's threads use these until its storage is closed.
    CatalogCache catalogs;
    NotificationHub notifications;
    std::mutex sessions_mutex;
    std::map<std::int32_t, SessionEntry> sessions;
    ClusterSessions cluster_sessions{*this};
    FragmentService fragments;
    NodeCounters counters;
    CountTable counts;
    StatementTable statements;
    SessionHistory history;
    /// Other nodes ask while this one starts and stops: they may look at what follows only under it.
    std::mutex open_mutex;
    bool is_open = false;

    std::unique_ptr<NodeStorage> storage;
    std::unique_ptr<SettingFiles> setting_files;
    std::unique_ptr<RowIdAllocator> row_ids;
    std::unique_ptr<TableSizes> table_sizes;
    std::unique_ptr<TempDirectory> temp;
    std::unique_ptr<WorkerPool> workers;  // of parallel plans
    /// Other nodes' plans run as long as there is what they need.
    struct FragmentsEnd {
        void operator()(FragmentService* fragments) const { fragments->stop(); }
    };
    std::unique_ptr<FragmentService, FragmentsEnd> running_fragments;
    std::unique_ptr<Service> watch;  // over what statements take
    std::unique_ptr<TempSpace> folder_temp;
    std::unique_ptr<PendingFolder> folder;
    std::int64_t start_time = 0;
    std::atomic<std::uint32_t> next_process_id{1000};
    std::atomic<bool> terminating{false};
    std::atomic<bool> has_joined{false};  // see Instance::join()
    DiskWatch disk;
    TraceExporter traces;
    std::unique_ptr<Service> sampler;  // for the history, of the disk, and for traces
    std::unique_ptr<AutoAnalyzer> analyzer;
    std::unique_ptr<BackupKeeper> backups;
    std::shared_ptr<JobKeeper> job_keeper;

    /// The catalog as committed now, read through a transaction of its own when it is not cached.
    Result<CatalogPtr> catalog(Oid database);
    /// As it was, without what transactions have not committed. REQUIRES: somebody protects the
    /// moment's row versions.
    Result<std::shared_ptr<Catalog>> read_catalog(Oid database, Timestamp moment);
    Status await_first_catalog();
    /// Whether this node leads the cluster, or is on its own.
    bool leads() const;
    /// Of its sessions that run a statement now.
    std::vector<SessionSample> sample_sessions();
    /// Until this node knows of all changes of roles. True: it cannot, and a superuser has asked to get in
    /// all the same.
    Result<bool> await_roles(const SessionOptions& asked);
    /// 57P03: it has been removed from its cluster.
    Status check_member() const;
    /// 57P03: operators have said that this node takes none.
    Status takes_clients(const RoleDescriptor& role) const;
    /// 53300: there are more sessions than the role or the database may have.
    Status within_limits(const RoleDescriptor& role, const DatabaseDescriptor& database);
    Status bootstrap();
    /// Copies of tables that no ALTER TABLE goes on with.
    Status drop_left_copies();
    /// That, and pending lists that were open. What cannot be done now VACUUM does.
    void clear_up_after_crash();
    std::int32_t new_process_id();
    /// Among the sessions, until its Backend ends.
    void enter(BackendProcess& process, std::int32_t cancel_key);
    void end_sessions(CancelReason reason);
    /// As the process comes to the limit of its memory, operators spill, then segments go, and at last the
    /// statement that has most is ended.
    void watch_memory();
};

}  // namespace aerolith
