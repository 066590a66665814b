#include "session/state/session_context.h"

#include "catalog/parameter_acl.h"
#include "jobs/job_table.h"
#include "session/cancel_timer.h"
#include "session/monitor/stop_privilege.h"
#include "session/state/temporary_tables.h"
#include "storage/segments/segment_store.h"

namespace aerolith {

SessionContext::SessionContext(Instance::Parts& node, SessionOptions options, Oid database,
                               Oid role, FiberExecutor& executor, std::int32_t process_id)
    : process_(node, std::move(options), database, role, executor, process_id) {
    settings_.may_set = [this](std::string_view name) { return may_set(name); };
}

bool SessionContext::may_set(std::string_view setting) {
    return roles_.is_superuser() ||
           (catalog_.current() && has_parameter_privilege(current_role(), setting, privilege::kSet,
                                                          *catalog_.current(), database()));
}

bool SessionContext::is_setting(std::string_view name) {
    return find_setting(name) != nullptr;
}

void SessionContext::undo_settings(std::size_t kept) {
    if (setting_changes() <= kept) return;
    eval().return_home();  // the rollback may send ParameterStatus
    settings_.rollback_to(kept);
}

Status SessionContext::catalog_changed() {
    catalog_.note_own_changes();
    return catalog_.load();
}

Result<Oid> SessionContext::temporary_schema() {
    return open_temporary_schema(*this);
}

Result<Oid> SessionContext::new_oid() {
    return static_cast<Oid>(TRY(oids_.next(storage(), eval().statement_time())));
}

double SessionContext::planned_bytes(const RelationDescriptor& table) {
    return static_cast<double>(parts().table_sizes->bytes(table.storage));
}

double SessionContext::segment_bytes() {
    return static_cast<double>(storage().store().segments().max_bytes());
}

JobOrigin SessionContext::job_origin() {
    JobOrigin origin{
        database(), session_role(), current_role(), {}, std::string(frame_.utility_text)};
    // Even the default is recorded: the owner of the database can store another path before the job resumes.
    origin.settings.push_back({"search_path", settings_.value("search_path")});
    for (const SettingSpec* spec : settings_.chosen())
        if (spec->context == SettingContext::kUser && is_session_scoped(*spec))
            origin.settings.push_back({std::string(spec->name), settings_.value(spec->name)});
    return origin;
}

int SessionContext::sessions_in(Oid database) {
    return static_cast<int>(std::ranges::count(process_.node.cluster_sessions.list(cancel_token()),
                                               database, &ActivityRecord::database));
}

static bool is_controlled(const ActivityRecord& session, Instance::Parts& node) {
    return check_may_stop_at_its_node(session.process_id, *node.storage).ok();
}

int SessionContext::controlled_sessions_in(Oid database) {
    const auto counts = [&](const ActivityRecord& session) {
        return session.database == database && is_controlled(session, process_.node);
    };
    return static_cast<int>(
        std::ranges::count_if(process_.node.cluster_sessions.list(cancel_token()), counts));
}

Status SessionContext::terminate_sessions_in(Oid database) {
    ClusterSessions& nodes = process_.node.cluster_sessions;
    std::vector<ActivityRecord> sessions = nodes.list(cancel_token());
    std::erase_if(sessions, [&](const ActivityRecord& it) { return it.database != database; });
    for (const ActivityRecord& session : sessions)
        TRY(check_may_stop(*this, session.role, CancelReason::kAdministrator));
    for (const ActivityRecord& session : sessions)
        if (is_controlled(session, process_.node))
            nodes.stop(session.process_id, CancelReason::kAdministrator, cancel_token());
    return {};
}

Status SessionContext::commit_separately(const CatalogChange& change, CancelToken* cancel) {
    constexpr std::chrono::seconds kMaxTimeout{10};
    TransactionManager& transactions = process_.transactions();
    const std::unique_ptr<SessionSlot> slot = transactions.attach_session(process_.id, cancel);
    eval().return_home();
    const CancelTimer timer(process_.executor, slot->cancel(),
                            cancel ? std::chrono::seconds() : kMaxTimeout);
    const std::unique_ptr<Transaction> transaction = transactions.begin(*slot);
    TRY(transaction->begin_statement());
    CatalogStore store(*transaction, process_.database);
    const std::shared_ptr<Catalog> now = TRY(store.load(transactions.visible()));
    store.set_read_at(now->read_at());
    TRY(change(*now, store, *transaction));
    return transaction->commit();
}

}  // namespace aerolith
