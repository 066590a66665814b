#include "session/instance.h"

#include <filesystem>
#include <thread>

#include "catalog/authority.h"
#include "catalog/class_order.h"
#include "catalog/predefined_roles.h"
#include "catalog/published_types.h"
#include "common/fair_share.h"
#include "common/fast_paths.h"
#include "common/unmetered.h"
#include "ddl/alter_table/row_copy.h"
#include "ddl/catalog/catalog_store.h"
#include "ddl/catalog/used_storages.h"
#include "ddl/organizations/commit_rules.h"
#include "functions/registry.h"
#include "jobs/job_scheduler.h"
#include "replication/stream/change_stream.h"
#include "runtime/wall_clock.h"
#include "security/md5_password.h"
#include "session/catalog_budget.h"
#include "session/dropped_databases.h"
#include "session/feature.h"
#include "session/instance_parts.h"
#include "session/jobs/start_scheduler.h"
#include "session/monitor/lock_wait_log.h"
#include "session/monitor/memory_watch.h"
#include "session/monitor/scheduler_service.h"
#include "session/notification_reader.h"
#include "session/session_impl.h"
#include "storage/encryption/key_manager.h"
#include "storage/mvcc/mvcc_store.h"
#include "storage/segments/segment_store.h"
#include "txn/group_service/group_service.h"
#include "txn/node/disk_space_guard.h"
#include "txn/node/read_cluster_health.h"
#include "txn/node/removal_marker.h"
#include "txn/protocol/leader_errors.h"
#include "types/datetime/epoch.h"

namespace aerolith {

Result<std::shared_ptr<Catalog>> Instance::Parts::read_catalog(Oid database, Timestamp moment) {
    std::unique_ptr<SessionSlot> slot = storage->transactions().attach_session(0);
    std::unique_ptr<Transaction> transaction =
        storage->transactions().begin(*slot, {.read_only = true});
    return CatalogStore(*transaction, database).load(moment);
}

Result<CatalogPtr> Instance::Parts::catalog(Oid database) {
    std::uint64_t generation = 0;
    if (CatalogPtr cached = catalogs.find(database, generation)) return cached;
    const SharedAllocations allocations;
    // The catalogs of all databases share the index pages of the shared objects.
    if (database != kInvalidOid && !catalogs.older(database).catalog) TRY(catalog(kInvalidOid));
    const CatalogCache::Ticket ticket = catalogs.ticket();
    const std::unique_ptr<SessionSlot> slot = storage->transactions().attach_session(0);
    const auto transaction = storage->transactions().begin(*slot, {.read_only = true});
    // Read the timestamp first: every commit visible at `now` has already recorded its changed keys.
    const Timestamp now = storage->transactions().visible();
    CatalogCache::Older older = catalogs.older(database);
    const bool is_cached = older.catalog != nullptr;
    if (!is_cached) older = catalogs.older(kInvalidOid);
    if (is_cached && older.catalog->read_at() > now.value) return older.catalog;
    CatalogStore store(*transaction, database, &storage->store());
    std::shared_ptr<Catalog> loaded;
    if (is_cached) {
        loaded = TRY(store.load(now, *older.catalog, older.changed));
        publish_types(*loaded, true, store.objects_at(older.changed), nullptr);
    } else {
        if (database != kInvalidOid) row_ids->admit_database(database);
        catalogs.evict(catalog_memory::budget(), {});
        const Snapshot snapshot{now, UINT32_MAX};
        transaction->pin(snapshot);  // until the transaction ends
        const bool has_shared = older.catalog && older.catalog->read_at() <= now.value;
        loaded = TRY(has_shared ? store.load(now, *older.catalog, older.changed) : store.load(now));
        if (has_shared) TRY(store.add_database(*loaded));
        publish_types(*loaded, true);
    }
    publish_default_classes(database, default_classes_in(*loaded), loaded->read_at());
    loaded->set_version(ticket.generation == 0 ? 0 : loaded->number());
    update_tenants(*loaded);
    return catalogs.store(database, std::move(loaded), ticket);
}

Status Instance::Parts::drop_abandoned_copies() {
    const CatalogPtr shared = TRY(catalog(kPostgresDatabase));
    for (const auto& [database, descriptor] : shared->databases()) {
        const CatalogPtr known = TRY(catalog(database));
        std::unique_ptr<SessionSlot> slot = storage->transactions().attach_session(0);
        std::unique_ptr<Transaction> transaction = storage->transactions().begin(*slot);
        CatalogStore store(*transaction, database);
        store.set_read_at(known->read_at());
        if (!TRY(aerolith::drop_abandoned_copies(*known, JobTable(storage->transactions()), store,
                                                 *transaction)))
            continue;
        (void)transaction->commit();  // the next start tries again
    }
    return {};
}

static Status close_leftover_lists(Instance::Parts& parts) {
    const CatalogPtr shared = TRY(parts.catalog(kPostgresDatabase));
    for (const auto& [database, descriptor] : shared->databases())
        parts.folder->close_leftover_lists(database, *TRY(parts.catalog(database)));
    return {};
}

void Instance::Parts::clean_up_after_crash() {
    (void)drop_abandoned_copies();
    (void)close_leftover_lists(*this);
}

static void watch_disk(Instance::Parts& parts) {
    parts.storage->disk_space().refresh();
    std::error_code failure;
    const auto disk = std::filesystem::space(parts.options.data_directory, failure);
    if (failure) return;
    if (const std::optional<std::string> warning = parts.disk.look(disk.capacity, disk.available))
        parts.report(Severity::kWarning, *warning);
}

static void watch_clock(Instance::Parts& parts) {
    const std::int64_t newest_commit = parts.storage->transactions().visible().wall_micros();
    wall_clock().observe_past(std::min(newest_commit, INT64_MAX / 1000) * 1000);
    observe_system_clock();
    const std::int64_t offset = wall_clock().offset();
    const bool is_wrong = std::abs(offset) > WallClock::kTolerance;
    if (std::exchange(parts.has_wrong_clock, is_wrong) == is_wrong) return;
    if (!is_wrong) return parts.report(Severity::kLog, "the node uses this machine's clock again");
    parts.report(
        Severity::kWarning,
        fmt::format("this machine's clock is {:.1f} s {} the time that the node uses: check its "
                    "time synchronization, and see \"Clocks\" in the manual",
                    static_cast<double>(std::abs(offset)) / 1e9,
                    offset > 0 ? "ahead of" : "behind"));
}

static void drop_false_removal_note(Instance::Parts& parts) {
    const ClusterNode* cluster = parts.storage->cluster();
    const RemovalMarker note(system_disk(), parts.options.data_directory);
    if (cluster && note.exists() && cluster->replica().leadership().leader != 0 &&
        parts.check_member().ok())
        note.remove();
}

static void send_traces(Instance::Parts& parts) {
    const ClusterNode* cluster = parts.storage->cluster();
    const Status sent = parts.traces.step(parts.setting_files->value("aerolith.otlp_endpoint"),
                                          cluster ? cluster->configuration().node : 1);
    if (sent.ok()) return;
    const Diagnostic& failure = sent.error().diagnostic();
    parts.report(Severity::kWarning,
                 fmt::format("could not export traces, spans were dropped: {}. {}", failure.message,
                             failure.detail));
}

Instance::Instance(std::unique_ptr<Parts> parts) : parts_(std::move(parts)) {
    for (const Feature& feature : installed_features())
        if (feature.node_hooks) parts_->features.push_back(feature.node_hooks(*this));
    const std::lock_guard lock(parts_->open_mutex);
    parts_->is_open = true;
}

Instance::~Instance() {
    terminate_sessions();
    for (const auto& feature : parts_->features) feature->stop();
    parts_->job_scheduler.reset();  // its threads use this object
    const std::lock_guard lock(parts_->open_mutex);
    parts_->is_open = false;
}

Result<std::unique_ptr<Instance>> Instance::open(InstanceOptions options,
                                                 const std::string& master_key) {
    Registry::instance();  // registers the jsonpath parser with its type
    auto parts = std::make_unique<Parts>();
    options.storage.catalog = {
        [catalogs = &parts->catalogs](const auto* keys) { catalogs->begin_change(keys); },
        [catalogs = &parts->catalogs] { catalogs->end_change(); }, read_used_storages,
        make_commit_authority};
    // Installing a snapshot removes rows. A statement that may have missed rows must not report success: see
    // SessionImpl::check_end().
    options.storage.before_install = [parts = parts.get()] {
        parts->end_sessions(CancelReason::kAdministrator);
        parts->fragments.end_all();
    };
    options.storage.notified = [hub = &parts->notifications] { hub->wake_reader(); };
    options.storage.sessions = &parts->cluster_sessions;
    options.storage.fragments = &parts->fragments;
    options.storage.tenants = &parts->tenants;
    // The store creates its first memtables before the setting files are read.
    if (const auto paths = options.settings.find("aerolith.disabled_fast_paths");
        paths != options.settings.end())
        disabled_fast_paths = TRY(parse_fast_paths(paths->second));
    parts->storage = TRY(NodeStorage::open(options.data_directory, options.storage, master_key));
    options.directory_claimed();
    KeyManager& encryption = parts->storage->encryption();
    parts->cluster_sessions.set_node(parts->storage->cluster());
    jobs().set_node(node_of(*parts->storage));
    parts->options = std::move(options);
    parts->temp =
        std::make_unique<TempDirectory>(encryption.disk(), parts->options.data_directory + "/tmp");
    TRY(parts->temp->prepare());
    parts->setting_files = std::make_unique<SettingFiles>(
        system_disk(), parts->options.data_directory, parts->options.settings,
        [parts = parts.get()](const SettingFiles& settings) {
            parts->statements.set_capacity(
                static_cast<std::size_t>(settings.integer("pg_stat_statements.max")));
            catalog_memory::set_budget(settings.integer("aerolith.max_catalog_size") << 10);
            spans().turn(!settings.value("aerolith.otlp_endpoint").empty());
            disabled_fast_paths =
                parse_fast_paths(settings.value("aerolith.disabled_fast_paths")).value();
            parts->storage->encryption().set_rotation_interval(
                std::chrono::seconds(settings.integer("aerolith.key_rotation_interval")));
            configure_admission(settings);
            parts->options.settings_loaded(settings);
        });
    TRY(parts->setting_files->open());
    encryption.start(parts->options.storage.report);
    parts->workers =
        std::make_unique<WorkerPool>("worker", std::max(2u, std::thread::hardware_concurrency()));
    parts->vectors = std::make_unique<VectorCache>(parts->storage->transactions(),
                                                   parts->options.data_directory + "/vectors",
                                                   encryption.runtime());
    constexpr std::chrono::milliseconds kWatchInterval{20};
    const auto watch_interval = [parts = parts.get(), kWatchInterval] {
        const std::lock_guard lock(parts->sessions_mutex);
        return parts->sessions.empty() ? 5 * kWatchInterval : kWatchInterval;
    };
    parts->watch = thread_scheduler().start_service(
        {"watch", {}, kWatchInterval, watch_interval},
        [parts = parts.get(), memory = std::make_shared<MemoryWatch>(*parts)] {
            memory->run_round();
            parts->watch_statement_times();
            return false;
        });
    parts->scheduler = start_scheduler_service(*parts);
    parts->row_ids = std::make_unique<RowIdAllocator>(parts->storage->sequences());
    parts->catalog_budget = std::make_shared<CatalogBudget>(*parts);
    parts->table_sizes = std::make_unique<TableSizes>(*parts->storage, system_clock());
    parts->start_time = system_clock().wall_micros();
    TRY(parts->await_first_catalog());
    parts->catalog_budget->start();
    parts->fragments.start(
        {parts->storage->transactions(), *parts->row_ids, *parts->temp, *parts->workers,
         parts->storage->cluster(),
         [parts = parts.get()](Oid database) { return parts->catalog(database); }, &parts->counts,
         parts->vectors.get(), &parts->tenants});
    parts->running_fragments.reset(&parts->fragments);
    parts->folder_temp = std::make_unique<TempSpace>(*parts->temp);
    parts->folder = std::make_unique<PendingListMerger>(
        PendingListMerger::Node{
            parts->storage->transactions(), *parts->row_ids, *parts->folder_temp,
            [parts = parts.get()](Oid database) { return parts->catalog(database); }},
        PendingListMerger::Pace(), system_runtime());
    parts->sampler = thread_scheduler().start_service(
        {"sample", {}, std::chrono::seconds(1)}, [parts = parts.get()] {
            parts->history.add(parts->sample_sessions(), system_clock().wall_micros());
            parts->refresh_tenants(kInvalidOid);
            watch_disk(*parts);
            watch_clock(*parts);
            drop_false_removal_note(*parts);
            end_sessions_of_dropped_databases(*parts);
            send_traces(*parts);
            return false;
        });
    parts->lock_wait_logger = start_lock_wait_logger(*parts);
    parts->analyzer = std::make_unique<AutoAnalyzer>(*parts);
    const auto leads = [parts = parts.get()] { return parts->has_joined.load() && parts->leads(); };
    const auto report = std::bind_front(&Parts::report, parts.get());
    parts->changes = std::make_shared<ChangeStream>(ChangeStreamHost{
        parts->storage->transactions(), std::bind_front(&Parts::catalog, parts.get()),
        std::bind_front(&SettingFiles::integer, parts->setting_files.get()), leads, report});
    parts->notification_reader =
        std::make_shared<NotificationReader>(parts->storage->transactions(), parts->notifications);
    std::unique_ptr<Instance> instance(new Instance(std::move(parts)));
    instance->parts_->job_scheduler = start_job_scheduler(*instance, leads, report);
    if (!instance->storage().cluster()) TRY(instance->join({}));
    return instance;
}

Status Instance::join(const std::function<bool()>& keep_waiting) {
    if (parts_->has_joined.load()) return {};
    TRY(parts_->storage->await_leader(keep_waiting));
    parts_->clean_up_after_crash();
    parts_->has_joined.store(true);
    return {};
}

bool Instance::Parts::leads() const {
    const ClusterNode* cluster = storage->cluster();
    return !cluster || cluster->replica().leadership().leader == cluster->configuration().node;
}

std::vector<SessionSample> Instance::Parts::sample_sessions() {
    std::vector<SessionSample> samples;
    const std::int64_t now = system_clock().wall_micros();
    const Unmetered unmetered;  // the memory watch needs this mutex in order to make room
    const std::lock_guard lock(sessions_mutex);
    for (const auto& [process_id, entry] : sessions) {
        Activity& activity = *entry.activity;
        const std::lock_guard inner(activity.mutex);
        if (activity.state == "active")
            samples.push_back({now, process_id, activity.database, activity.role,
                               entry.use->wait_event.load(std::memory_order_relaxed),
                               activity.fingerprint.load(std::memory_order_relaxed)});
    }
    return samples;
}

Status Instance::Parts::check_member() const {
    const ClusterNode* cluster = storage->cluster();
    if (!cluster) return {};
    const RaftNode self = cluster->configuration().node;
    const bool was_told = cluster->replica().leadership().leader == 0 &&
                          RemovalMarker(system_disk(), options.data_directory).exists();
    if (!was_told && !TRY(cluster->membership().was_removed(self))) return {};
    return error(SqlState::kCannotConnectNow, "node {} has been removed from the cluster", self)
        .hint("Connect to another node. This one may be stopped.");
}

Result<bool> Instance::Parts::await_roles(const SessionOptions& asked) {
    const ClusterNode* cluster = storage->cluster();
    const bool is_joined = has_joined.load();
    const auto does_without_leader = [&]() -> Result<bool> {
        const std::pair<std::string, std::string> local("read_from", "local");
        if (!cluster || std::ranges::count(asked.settings, local) == 0) return false;
        const CatalogPtr known = TRY(catalog(kPostgresDatabase));
        const RoleDescriptor* role = known->find_role(asked.user);
        return role && role->superuser;
    };
    if (cluster && (!is_joined || cluster->replica().leadership().leader == 0)) {
        if (TRY(does_without_leader())) return true;
        TRY(check_member());
    }
    CancelToken never;
    Status waited = is_joined ? storage->transactions().catch_up(never) : no_leader_error();
    if (waited.ok()) return false;
    // The leader may have failed before this node noticed.
    if (TRY(does_without_leader())) return true;
    TRY(check_member());
    return waited.take_error().hint(
        "A majority of the cluster's nodes must be running and connected. Check them with "
        "\"aerolith cluster status\". Superusers can read this node's local data with "
        "PGOPTIONS='-c read_from=local'.");
}

/// Returns an empty string once VALID UNTIL has passed.
static std::string valid_password(const RoleDescriptor& role) {
    const std::int64_t now = system_clock().wall_micros() - kUnixMicrosAt2000;
    return role.valid_until && *role.valid_until < now ? std::string() : role.password;
}

Result<std::optional<std::string>> Instance::password_verifier(const SessionOptions& asked) {
    TRY(parts_->await_roles(asked));
    CatalogPtr catalog = TRY(parts_->catalog(kPostgresDatabase));
    const RoleDescriptor* found = catalog->find_role(asked.user);
    return found ? std::optional<std::string>(valid_password(*found)) : std::nullopt;
}

Status Instance::admit_login(const SessionOptions& asked, Status authenticated) {
    for (const auto& feature : parts_->features)
        authenticated = feature->admit_login(asked, std::move(authenticated));
    return authenticated;
}

Result<bool> Instance::may_monitor(std::string_view user, std::string_view password,
                                   const std::string& client_address) {
    const CatalogPtr catalog = TRY(parts_->catalog(kPostgresDatabase));
    const RoleDescriptor* role = catalog->find_role(user);
    Status checked;
    if (!matches_password(role ? valid_password(*role) : "", user, password))
        checked = Error(SqlState::kInvalidPassword, "password authentication failed");
    const SessionOptions asked{.user = std::string(user), .client_address = client_address};
    return admit_login(asked, std::move(checked)).ok() && role->can_login &&
           AccessChecker(*catalog, kInvalidOid).acts_as(role->oid, kMonitorRole);
}

Result<std::unique_ptr<Session>> Instance::start_session(SessionOptions options,
                                                         FiberExecutor& executor,
                                                         bool needs_login) {
    Result<std::unique_ptr<Session>> session = open_session(options, executor, needs_login);
    if (!session.ok())
        for (const auto& feature : parts_->features)
            feature->on_rejected_login(options, session.error());
    return session;
}

Result<std::unique_ptr<Session>> Instance::open_session(SessionOptions options,
                                                        FiberExecutor& executor, bool needs_login) {
    if (TRY(parts_->await_roles(options)))
        options.settings.emplace_back("default_transaction_read_only", "on");
    CatalogPtr catalog = TRY(parts_->catalog(kPostgresDatabase));
    const RoleDescriptor* role = catalog->find_role(options.user);
    auto fatal = [](Error error) { return std::move(error).severity(Severity::kFatal); };
    if (!role)
        return fatal(error(SqlState::kInvalidAuthorizationSpecification,
                           "role \"{}\" does not exist", options.user));
    if (needs_login && !role->can_login)
        return fatal(error(SqlState::kInvalidAuthorizationSpecification,
                           "role \"{}\" is not permitted to log in", options.user));
    if (Status taken = parts_->check_accepts_connections(*role);
        !taken.ok() &&
        (parts_->is_stopping ||
         !AccessChecker(*catalog, kPostgresDatabase).acts_as(role->oid, kOperateClusterRole))) {
        NodeCounters::count(parts_->counters.sessions_refused);
        return fatal(taken.take_error());
    }
    if (options.database.empty()) options.database = options.user;
    const DatabaseDescriptor* database = catalog->find_database(options.database);
    if (!database)
        return fatal(error(SqlState::kInvalidCatalogName, "database \"{}\" does not exist",
                           options.database));
    if (!(AccessChecker(*catalog, database->oid).on(role->oid, *database) & privilege::kConnect)) {
        return fatal(error(SqlState::kInsufficientPrivilege,
                           "permission denied for database \"{}\"", options.database)
                         .detail("User does not have CONNECT privilege."));
    }
    if (!database->allow_connections) {
        return fatal(error(SqlState::kObjectNotInPrerequisiteState,
                           "database \"{}\" is not currently accepting connections",
                           options.database));
    }
    {
        std::lock_guard lock(parts_->sessions_mutex);
        if (parts_->terminating)
            return fatal(
                Error(SqlState::kCannotConnectNow, "the database system is shutting down"));
        if (static_cast<int>(parts_->sessions.size()) >= parts_->options.max_connections) {
            NodeCounters::count(parts_->counters.sessions_refused);
            return fatal(Error(SqlState::kTooManyConnections, "sorry, too many clients already"));
        }
    }
    auto session = std::make_unique<SessionImpl>(*this, std::move(options), database->oid,
                                                 role->oid, executor, parts_->new_process_id());
    TRY(session->backend().settings().start(*database, *role, catalog.get()));
    parts_->enter(session->backend().process(), session->cancel_key());
    // Register before counting, so that two concurrent connections cannot both take the last slot.
    if (Status counted = parts_->check_connection_limits(*role, *database, session->meter().use());
        !counted.ok()) {
        NodeCounters::count(parts_->counters.sessions_refused);
        return fatal(counted.take_error());
    }
    if (Status started = session->backend().features().check(&SessionHooks::start, true);
        !started.ok())
        return fatal(started.take_error());
    NodeCounters::count(parts_->counters.sessions);
    parts_->counts.add({database->oid}, {{Count::kSessions, 1}});
    session->backend().log().connected();
    return std::unique_ptr<Session>(std::move(session));
}

std::vector<std::pair<std::int32_t, std::shared_ptr<Activity>>> Instance::Parts::activities() {
    std::vector<std::pair<std::int32_t, std::shared_ptr<Activity>>> all;
    const Unmetered unmetered;  // the memory watch needs this mutex in order to make room
    const std::lock_guard lock(sessions_mutex);
    for (const auto& [process_id, entry] : sessions) all.emplace_back(process_id, entry.activity);
    return all;
}

std::int32_t Instance::Parts::new_process_id() {
    return storage->transactions().new_process_id(next_process_id);
}

void Instance::Parts::enter(BackendProcess& process, std::int32_t cancel_key) {
    const std::lock_guard lock(sessions_mutex);
    // The tenant may have changed its group while the session was not registered.
    process.use.tenant = tenants.find(id_of_tenant(process.use.tenant));
    sessions[process.id] = {process.id, cancel_key, &process.cancel_token(), &process.use,
                            process.activity};
    if (terminating) process.cancel_token().cancel(CancelReason::kShutdown);
}

Status Instance::Parts::check_connection_limits(const RoleDescriptor& role,
                                                const DatabaseDescriptor& database,
                                                const StatementUse& use) {
    if (role.superuser) return {};
    const std::int64_t reserved = std::min<std::int64_t>(
        setting_files->integer("superuser_reserved_connections"), options.max_connections - 1);
    if (const std::lock_guard lock(sessions_mutex);
        std::ssize(this->sessions) > options.max_connections - reserved)
        return Error(SqlState::kTooManyConnections,
                     "remaining connection slots are reserved for non-replication superuser "
                     "connections");
    std::uint64_t own = 0, all = 0;
    {
        const std::lock_guard lock(sessions_mutex);
        all = this->sessions.size() - 1;
        for (const auto& [id, session] : this->sessions) {
            const Tenant* tenant = session.use->tenant.load();
            own += session.use != &use && tenant && use.tenant &&
                   &tenant->share == &use.tenant.load()->share;
        }
    }
    if (!is_below_fair_share(own, all, static_cast<std::uint64_t>(options.max_connections)))
        return error(SqlState::kTooManyConnections, "too many connections for role \"{}\"",
                     role.name)
            .detail(
                "A role or resource group can use three quarters of the slots that others leave.")
            .hint("Close idle sessions, or raise --max-connections.");
    CancelToken never;
    const auto exceeds = [&](std::int32_t limit, Oid ActivityRecord::*of, Oid who) -> Result<bool> {
        return limit >= 0 && TRY(cluster_sessions.count(of, who, never)) > limit;
    };
    if (TRY(exceeds(role.connection_limit, &ActivityRecord::role, role.oid))) {
        return error(SqlState::kTooManyConnections, "too many connections for role \"{}\"",
                     role.name);
    }
    if (TRY(exceeds(database.connection_limit, &ActivityRecord::database, database.oid))) {
        return error(SqlState::kTooManyConnections, "too many connections for database \"{}\"",
                     database.name);
    }
    return {};
}

/// A draining node admits superusers, so that they can administer the node.
Status Instance::Parts::check_accepts_connections(const RoleDescriptor& role,
                                                  bool allows_grace) const {
    const bool has_grace = allows_grace && is_in_grace_period;
    if (is_stopping && !has_grace)
        return Error(SqlState::kCannotConnectNow, "the database system is shutting down");
    const ClusterNode* cluster = storage->cluster();
    if (!cluster || role.superuser) return {};
    const RaftNode self = cluster->configuration().node;
    const NodeAdminState standing = cluster->membership().standing(self);
    if (standing == NodeAdminState() || (has_grace && !standing.quarantined)) return {};
    return error(SqlState::kCannotConnectNow, "node {} {}", self,
                 standing.quarantined ? "is in quarantine"
                                      : "is being drained and does not accept new connections")
        .hint("Connect to another node of the cluster.");
}

void Instance::cancel(std::int32_t process_id, std::int32_t cancel_key) {
    std::lock_guard lock(parts_->sessions_mutex);
    auto found = parts_->sessions.find(process_id);
    if (found != parts_->sessions.end() && found->second.cancel_key == cancel_key)
        found->second.cancel->cancel(CancelReason::kUserRequest);
}

std::uint64_t Instance::step_down() {
    ClusterNode* cluster = parts_->storage->cluster();
    if (!cluster) return 0;
    cluster->transactions().group_service().announce_shutdown();
    const RaftNode successor = cluster->administration().step_down();
    cluster->transactions().group_service().await_lock_inheritance();
    return successor;
}

void Instance::terminate_sessions() {
    {
        std::lock_guard lock(parts_->sessions_mutex);
        parts_->terminating = true;
    }
    parts_->end_sessions(CancelReason::kShutdown);
}

void Instance::Parts::end_sessions(CancelReason reason) {
    std::lock_guard lock(sessions_mutex);
    for (auto& [process_id, entry] : sessions) entry.cancel->cancel(reason);
}

Status Instance::reload_settings() {
    return parts_->setting_files->reload();
}

Result<std::string> Instance::check_ready() {
    if (parts_->terminating || parts_->is_stopping)
        return Error(SqlState::kCannotConnectNow, "the database system is shutting down");
    TRY(parts_->check_member());
    const ClusterNode* cluster = parts_->storage->cluster();
    if (cluster && !parts_->has_joined.load())
        return Error(SqlState::kCannotConnectNow, "this node has no known leader");
    const std::string outages =
        cluster ? TRY(TRY(read_cluster_health(*cluster)).check_ready()) : "";
    if (parts_->storage->disk_space().is_full())
        return Error(SqlState::kDiskFull, "the disk of the data directory is full");
    TRY(parts_->check_accepts_connections(RoleDescriptor(), false));
    return outages;
}

const InstanceOptions& Instance::options() const {
    return parts_->options;
}
NodeStorage& Instance::storage() {
    return *parts_->storage;
}

}  // namespace aerolith
