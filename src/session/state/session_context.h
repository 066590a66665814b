#pragma once

#include <memory>

#include "ddl/statement_context.h"
#include "portal/portal.h"
#include "portal/statement_frame.h"
#include "session/session_eval.h"
#include "session/state/call_stack.h"
#include "session/state/oid_allocation.h"
#include "session/state/session_catalog.h"
#include "session/state/session_roles.h"
#include "session/state/session_settings.h"

namespace aerolith {

/// The environment of a session's statements: its identity, roles, settings and catalog, and the enclosing statement
/// and routines. Implements the part of StatementContext that depends only on these; Backend implements the rest.
class SessionContext : public StatementContext {
  public:
    BackendProcess& process() { return process_; }
    Instance::Parts& parts() { return process_.node; }
    SessionSettings& settings() { return settings_; }
    SessionCatalog& catalog_state() { return catalog_; }
    SessionRoles& roles() { return roles_; }
    StatementFrame& frame() { return frame_; }
    CallStack& call_stack() { return call_stack_; }
    TempSpace& temp() { return temp_; }

    /// Returns a scope in which the statement may run on the worker pool. See SessionEval::Away.
    SessionEval::Away away() { return {eval(), *process_.node.workers}; }
    std::unique_ptr<CursorRows> new_cursor_rows() {
        return std::make_unique<CursorRows>(temp_, settings_.work_mem_bytes());
    }
    /// Returns whether the current role may change a superuser-only setting.
    bool may_set(std::string_view setting);

    // CatalogView
    const Catalog& catalog() final { return *catalog_.current(); }
    const std::vector<Oid>& search_path() final { return catalog_.search_path(); }
    std::string temporary_schema_name() final { return catalog_.temporary_schema_name(); }
    Oid database() final { return process_.database; }
    std::string database_name() final { return process_.options.database; }
    Oid current_role() final { return process_.role; }
    NodeStorage& storage() final { return *process_.node.storage; }
    SessionEval& eval() override = 0;
    CancelToken& cancel_token() final { return process_.cancel_token(); }
    double planned_bytes(const RelationDescriptor& table) final;
    double segment_bytes() final;
    Variables* variables() final { return frame_.embedding.names; }

    // StatementContext
    RowIdSource& row_ids() final { return *process_.node.row_ids; }
    WorkerPool& workers() final { return *process_.node.workers; }
    CatalogStore& store() final { return catalog_.store(); }
    Status catalog_changed() final;
    Status refresh_catalog() final { return catalog_.load(); }
    const std::string& data_directory() final { return process_.node.options.data_directory; }
    Oid session_role() final { return roles_.session_role(); }
    void become(Oid role) final { roles_.borrow(role); }
    std::string_view& role_restriction() final { return role_pinned_by_; }
    std::size_t setting_changes() final { return settings_.savepoint_depth(); }
    void undo_settings(std::size_t kept) final;
    Result<Oid> new_oid() final;
    bool is_sole_statement() final { return frame_.is_sole_statement; }
    Status commit_separately(const CatalogChange& change, CancelToken* cancel) final;
    Result<Oid> temporary_schema() final;
    bool is_setting(std::string_view name) final;
    JobOrigin job_origin() final;
    std::string local_client_statement() final {
        const bool is_own = process_.options.is_other_local_process && !call_stack_.is_running();
        return is_own ? process_.activity->query : std::string();
    }
    int sessions_in(Oid database) final;
    int controlled_sessions_in(Oid database) final;
    Status terminate_sessions_in(Oid database) final;

  protected:
    SessionContext(Instance::Parts& node, SessionOptions options, Oid database, Oid role,
                   FiberExecutor& executor, std::int32_t process_id);

  private:
    BackendProcess process_;
    std::string_view role_pinned_by_;
    SessionSettings settings_{process_};
    SessionCatalog catalog_{process_, settings_};
    SessionRoles roles_{process_, settings_, catalog_};
    TempSpace temp_{*process_.node.temp};
    OidAllocator oids_;
    StatementFrame frame_;
    CallStack call_stack_;
};

}  // namespace aerolith
