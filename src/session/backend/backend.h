#pragma once

#include <tuple>

#include "session/backend/utility.h"
#include "session/routines/constraint_queries.h"
#include "session/routines/routine_calls.h"
#include "session/run/queries.h"
#include "session/run/query_cache.h"
#include "session/run/statement_runner.h"
#include "session/state/concealment.h"
#include "session/state/portals.h"
#include "session/state/replay_state.h"
#include "session/state/session_context.h"
#include "session/state/session_hooks.h"
#include "session/state/session_log.h"
#include "session/state/session_notifications.h"
#include "session/state/session_statistics.h"
#include "session/state/session_transaction.h"
#include "session/system_view_context.h"

namespace aerolith {

/// The protocol-independent part of a session. Creates and connects the session's components, and completes
/// StatementContext with them. Other code takes the components that it uses; see components.h. Must be used by one
/// fiber at a time.
class Backend final : public SessionContext {
  public:
    Backend(Instance::Parts& node, SessionOptions options, Oid database, Oid role,
            FiberExecutor& executor, std::int32_t process_id);
    /// Rolls back the open transaction and drops the session's temporary objects.
    ~Backend() override;

    SessionTransaction& transaction_state() { return transaction_; }
    SessionNotifications& notifications() { return notifications_; }
    SessionStatistics& statistics() { return statistics_; }
    SessionLog& log() { return log_; }
    SessionFeatures& features() { return features_; }
    ReplayState& replay() { return replay_; }
    Concealment& concealment() { return concealment_; }
    SequenceCache& sequence_cache() { return sequence_cache_; }
    PreparedStatements& prepared_statements() { return statements_; }
    Portals& portals() { return portals_; }
    StatementPlanner& planner() { return planner_; }
    QueryCache& query_cache() { return query_cache_; }
    StatementRunner& runner() { return runner_; }
    PortalRunner& portal_runner() { return portal_runner_; }
    UtilityRunner& utilities() { return utilities_; }
    RoutineCalls& routines() { return routines_; }

    /// Returns the components that a feature or a statement handler can name by their type.
    auto components() {
        return std::tie(process(), parts(), settings(), roles(), transaction_, notifications_,
                        statistics_, log_, features_, replay_, sequence_cache_, statements_,
                        portals_, query_cache_, runner_, portal_runner_, utilities(), routines_);
    }

    // CatalogView
    Transaction& transaction() override { return transaction_.current(); }
    SessionEval& eval() override { return eval_; }

    // StatementContext
    TransactionCounts& counts() override { return statistics_.counts(); }
    std::vector<Oid> history_readers(Timestamp snapshot) override {
        return transaction_.history_readers(snapshot);
    }
    void notice(Diagnostic diagnostic) override;
    using StatementContext::notice;
    bool in_transaction_block() override {
        return transaction_.state() == TransactionState::kBlock || frame().is_multi_statement;
    }
    Status dry_run(const std::function<Status()>& work) override {
        return transaction_.dry_run(work);
    }
    Status next_transaction() override;
    Status restart_transaction() override { return transaction_.restart(); }
    Result<std::uint64_t> run_plan(const PhysicalPlanPtr& plan, PushTarget& target) override {
        return runner_.run_plan(plan, target);
    }
    std::unique_ptr<ExecContext> make_exec_context() override;
    InternalQueries& internal_queries() override { return constraints_; }
    void discard_sequence_on_commit(Oid sequence, std::uint32_t generation) override {
        transaction_.discard_on_commit({sequence, generation});
    }
    Result<SettingChange> read_setting(const ast::SetStatement& statement) override;
    Status check_routine(const FunctionDescriptor& function) override;
    Status run_script(std::string_view sql) override { return runner_.run_script(sql); }
    bool claim_table_for_ddl(Oid table) override { return runner_.tables_in_use().take(table); }
    Status report_access(std::span<const RelationAccess> accesses, Status allowed) override;
    Status report_disclosures(std::span<const Disclosure> disclosures) override {
        return features_.check(&SessionHooks::before_disclosures, disclosures);
    }
    void note_scanned(const RelationPtr& table) override { concealment_.note_scanned(table); }
    Status before_drop_database(const DatabaseDescriptor& database) override;

  private:
    Status setting_changed(const SettingSpec& spec, const std::string& value);

    // Statements, routines and constraints call each other, so some members refer to later ones. Their constructors
    // only store these references.
    SessionNotifications notifications_{process()};
    SessionEval eval_{*this};
    SessionStatistics statistics_{process(), settings(), temp()};
    SequenceCache sequence_cache_;
    ReplayState replay_;
    UtilityDispatcher utilities_{*this};
    ConstraintQueries constraints_{*this, transaction_, replay_, concealment_, runner_, routines_};
    SessionTransaction transaction_{*this,          portals_,  statistics_,
                                    notifications_, features_, constraints_};
    SessionLog log_{process(), settings(), statements_};
    Concealment concealment_{*this, transaction_, log_, portals_};
    SystemViewContext view_context_{*this, transaction_, statements_, portals_};
    StatementPlanner planner_{*this, statistics_, concealment_};
    StatementRunner runner_{*this,        transaction_, statistics_, features_,
                            concealment_, planner_,     utilities_,  view_context_};
    PortalRunner portal_runner_{*this, runner_, portals_, log_, constraints_};
    RoutineCalls routines_{*this,        transaction_, statistics_,   features_,
                           concealment_, runner_,      portal_runner_};
    PreparedStatements statements_;
    QueryCache query_cache_{*this, planner_};
    Portals portals_;
    SessionFeatures features_;
};

}  // namespace aerolith
