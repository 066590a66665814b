#pragma once

#include <memory>

#include "ddl/statement_context.h"
#include "portal/statement_frame.h"
#include "session/backend/constraint_queries.h"
#include "session/backend/oid_allocation.h"
#include "session/backend/portals.h"
#include "session/backend/replay_state.h"
#include "session/backend/session_catalog.h"
#include "session/backend/session_hooks.h"
#include "session/backend/session_log.h"
#include "session/backend/session_notifications.h"
#include "session/backend/session_roles.h"
#include "session/backend/session_settings.h"
#include "session/backend/session_statistics.h"
#include "session/backend/session_transaction.h"
#include "session/run/query_cache.h"
#include "session/session_eval.h"
#include "session/system_view_context.h"
#include "session/tables_in_use.h"

namespace aerolith {

class RoutineCalls;

/// The protocol-independent part of a session. Owns the session's components (settings, catalog, roles, transaction,
/// portals and others) and uses them to implement StatementContext for DDL. Must be used by one fiber at a time.
class Backend final : public StatementContext {
  public:
    Backend(Instance::Parts& node, SessionOptions options, Oid database, Oid role,
            FiberExecutor& executor, std::int32_t process_id);
    /// Rolls back the open transaction and drops the session's temporary objects.
    ~Backend() override;

    BackendProcess& process() { return process_; }
    Instance::Parts& parts() { return process_.node; }
    SessionSettings& settings() { return settings_; }
    SessionCatalog& catalog_state() { return catalog_; }
    SessionRoles& roles() { return roles_; }
    SessionTransaction& transaction_state() { return transaction_; }
    SessionNotifications& notifications() { return notifications_; }
    SessionStatistics& statistics() { return statistics_; }
    SessionLog& log() { return log_; }
    SessionFeatures& features() { return features_; }
    ReplayState& replay() { return replay_; }
    ConstraintQueries& constraints() { return constraints_; }
    PreparedStatements& prepared_statements() { return statements_; }
    QueryCache& query_cache() { return query_cache_; }
    Portals& portals() { return portals_; }
    RoutineCalls& routines() { return *routines_; }
    StatementFrame& frame() { return frame_; }
    TablesInUse& tables_in_use() { return tables_in_use_; }
    SequenceCache& sequence_cache() { return sequence_cache_; }

    /// Returns a scope in which the statement may run on the worker pool. See SessionEval::Away.
    SessionEval::Away away() { return {eval_, *process_.node.workers}; }
    ExecContext exec_context(const Snapshot& snapshot);
    std::unique_ptr<CursorRows> new_cursor_rows() {
        return std::make_unique<CursorRows>(temp_, settings_.hot().work_mem_bytes);
    }

    // CatalogView
    const Catalog& catalog() override { return *catalog_.current(); }
    const std::vector<Oid>& search_path() override { return catalog_.search_path(); }
    std::string temporary_schema_name() override { return catalog_.temporary_schema_name(); }
    Oid database() override { return process_.database; }
    std::string database_name() override { return process_.options.database; }
    Oid current_role() override { return process_.role; }
    Transaction& transaction() override { return transaction_.current(); }
    NodeStorage& storage() override { return *process_.node.storage; }
    SessionEval& eval() override { return eval_; }
    CancelToken& cancel_token() override { return process_.cancel_token(); }
    double stored_bytes(const RelationDescriptor& table) override;
    double segment_bytes() override;
    Variables* variables() override { return frame_.embedding.names; }

    // StatementContext
    RowIdSource& row_ids() override { return *process_.node.row_ids; }
    WorkerPool& workers() override { return *process_.node.workers; }
    CatalogStore& store() override { return catalog_.store(); }
    TransactionCounts& counts() override { return statistics_.counts(); }
    Status catalog_changed() override;
    Status refresh_catalog() override { return catalog_.load(); }
    const std::string& data_directory() override { return process_.node.options.data_directory; }
    Oid session_role() override { return roles_.session_role(); }
    void become(Oid role) override { roles_.borrow(role); }
    std::string_view& role_restriction() override { return role_pinned_by_; }
    std::vector<Oid> history_readers(Timestamp snapshot) override {
        return transaction_.history_readers(snapshot);
    }
    std::size_t setting_changes() override { return settings_.savepoint_depth(); }
    void undo_settings(std::size_t kept) override;
    Result<Oid> new_oid() override;
    void notice(Diagnostic diagnostic) override;
    using StatementContext::notice;
    bool in_transaction_block() override {
        return transaction_.state() == TransactionState::kBlock || frame_.is_multi_statement;
    }
    bool is_sole_statement() override { return frame_.is_sole_statement; }
    Status dry_run(const std::function<Status()>& work) override {
        return transaction_.dry_run(work);
    }
    Status commit_separately(const CatalogChange& change, CancelToken* cancel) override;
    Status next_transaction() override;
    Status restart_transaction() override { return transaction_.restart(); }
    Result<std::uint64_t> run_plan(const PhysicalPlanPtr& plan, PushTarget& target) override;
    std::unique_ptr<ExecContext> make_exec_context() override;
    InternalQueries& internal_queries() override { return constraints_; }
    Result<Oid> temporary_schema() override;
    void discard_sequence_on_commit(Oid sequence, std::uint32_t generation) override {
        transaction_.discard_on_commit({sequence, generation});
    }
    Result<SettingChange> read_setting(const ast::SetStatement& statement) override;
    bool is_setting(std::string_view name) override;
    /// Returns whether the current role may change a superuser-only setting.
    bool may_set(std::string_view setting);
    JobOrigin job_origin() override;
    int sessions_in(Oid database) override;
    Status terminate_sessions_in(Oid database) override;
    Status check_routine(const FunctionDescriptor& function) override;
    Status run_script(std::string_view sql) override;
    bool claim_table_for_ddl(Oid table) override { return tables_in_use_.take(table); }
    Status report_access(std::span<const RelationAccess> accesses, Status allowed) override;
    Status before_drop_database(const DatabaseDescriptor& database) override;

  private:
    Status setting_changed(const SettingSpec& spec, const std::string& value);

    BackendProcess process_;
    std::string_view role_pinned_by_;
    SessionSettings settings_{process_};
    SessionCatalog catalog_{process_, settings_};
    SessionRoles roles_{process_, settings_, catalog_};
    SessionNotifications notifications_{process_};
    SessionEval eval_{*this};
    TempSpace temp_{*process_.node.temp};
    SessionStatistics statistics_{process_, settings_, temp_};
    TablesInUse tables_in_use_;
    SystemViewContext view_context_{*this, *this};
    SequenceCache sequence_cache_;
    OidAllocator oids_;
    StatementFrame frame_;
    SessionTransaction transaction_{*this};
    std::unique_ptr<RoutineCalls> routines_;
    PreparedStatements statements_;
    SessionLog log_{process_, settings_, statements_};
    QueryCache query_cache_{*this};
    Portals portals_;
    ConstraintQueries constraints_{*this, temp_};
    ReplayState replay_;
    SessionFeatures features_{*this};
};

}  // namespace aerolith
