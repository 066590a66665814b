#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "executor/catalog/catalog_store.h"
#include "executor/statements/statement_context.h"
#include "parser/ast/setting.h"
#include "parser/ast/transaction.h"
#include "parser/parser.h"
#include "planner/planner.h"
#include "session/deferred_checks.h"
#include "session/instance_parts.h"
#include "session/open_large_objects.h"
#include "session/portal.h"
#include "session/session_eval.h"
#include "session/settings.h"
#include "session/system_view_context.h"
#include "session/tables_in_use.h"

namespace aerolith {

class DelayedAnswer;
class RoutineCalls;

/// The Session behind the interface. Its parts: transactions (transaction_control.cpp), queries
/// (query_execution.cpp), the extended protocol (extended_query.cpp), statements of the session
/// itself (statements/).
class SessionImpl final : public Session, public StatementContext, public InternalQueries {
  public:
    SessionImpl(Instance& instance, SessionOptions options, const DatabaseDescriptor& database,
                const RoleDescriptor& role, FiberExecutor& executor, std::int32_t process_id);
    ~SessionImpl() override;
    Status start(const DatabaseDescriptor& database, const RoleDescriptor& role);

    // Session
    Status simple_query(std::string_view sql, Client& client) override;
    Status parse(std::string_view statement, std::string_view sql,
                 std::span<const Oid> parameter_types) override;
    Status bind(std::string_view portal, std::string_view statement,
                std::span<const ParameterValue> parameters,
                std::span<const ValueFormat> result_formats) override;
    Result<StatementDescription> describe_statement(std::string_view statement) override;
    Result<StatementDescription> describe_portal(std::string_view portal) override;
    Result<bool> execute(std::string_view portal, std::uint64_t max_rows, bool ends,
                         Client& client) override;
    Result<Value> call_function(Oid function, std::span<const ParameterValue> arguments,
                                Client& client) override;
    void close_statement(std::string_view statement) override;
    void close_portal(std::string_view portal) override;
    Status sync(bool failed, Client& client) override;
    StatementMeter& meter() override { return meter_; }
    Error recover(Error failure) noexcept override;
    TransactionStatus transaction_status() const override;
    CancelToken& cancel_token() override { return slot_->cancel(); }
    std::int32_t process_id() const override { return process_id_; }
    std::int32_t cancel_key() const override { return cancel_key_; }
    const FormatSettings& format() const override { return format_; }
    const Encoding& client_encoding() const override { return *hot_.client_encoding; }
    std::chrono::milliseconds idle_timeout() const override;
    std::vector<Notification> take_notifications() override;
    void set_notification_listener(std::function<void()> listener) override;
    std::vector<std::pair<std::string, std::string>> reported_settings() const override;

    // StatementContext
    Transaction& transaction() override { return *transaction_; }
    NodeStorage& storage() override { return *parts_.storage; }
    SessionSlot& slot() { return *slot_; }
    /// Values for the query inside a statement that is none itself, DECLARE CURSOR and EXPLAIN.
    const std::vector<Value>& utility_parameters() const { return utility_parameters_; }
    OpenLargeObjects& large_objects() { return large_objects_; }
    std::size_t savepoint_depth() const { return savepoints_.size(); }
    PendingNotifications& pending_notifications() { return pending_notifications_; }
    /// Where in a cluster's log the last transaction that wrote is; 0: nowhere, or unknown.
    std::uint64_t last_log_index() const { return last_log_index_; }
    /// NOTIFY and pg_notify(): when the transaction commits.
    Status send_notification(std::string_view channel, std::string_view payload);
    EvalContext& eval() override { return eval_; }
    RowIdSource& row_ids() override { return *parts_.row_ids; }
    const Catalog& catalog() override { return *catalog_; }
    CatalogStore& store() override { return *store_; }
    Status catalog_changed() override;
    Status refresh_catalog() override;
    /// As it is now, whatever the running statement sees. REQUIRES: locked.
    Result<RelationPtr> newest_relation(Oid oid);
    Oid database() override { return database_; }
    std::string database_name() override { return options_.database; }
    Oid current_role() override { return role_; }
    Oid session_role() override { return session_role_; }
    const std::vector<Oid>& search_path() override { return search_path_; }
    /// How many at its front the setting does not name.
    std::size_t implied_schemas() const { return implied_schemas_; }
    Result<Oid> new_oid() override;
    void notice(Diagnostic diagnostic) override;
    using StatementContext::notice;
    bool in_transaction_block() override { return state_ == State::kBlock || in_statement_string_; }
    bool is_whole_transaction() override { return is_whole_transaction_; }
    Status try_out(const std::function<Status()>& work) override;
    Status commit_beside(const CatalogChange& change, CancelToken* cancel) override;
    Status next_transaction() override;
    Status restart_transaction() override;
    Status run_plan(const PhysicalPlanPtr& plan, PushTarget& target) override;
    std::unique_ptr<ExecContext> make_exec_context() override;
    std::unique_ptr<ExecContext> make_exec_context(const PhysicalPlanPtr& plan) override;
    std::unique_ptr<ExecContext> make_exec_context(const Snapshot& snapshot);
    std::unique_ptr<ExecContext> make_exec_context(const Snapshot& snapshot,
                                                   const PhysicalPlanPtr& plan);
    void forget_sequence_on_commit(Oid sequence, std::uint32_t generation) override;
    Result<SettingChange> read_setting(const ast::SetStatement& statement) override;
    void become(Oid role) override;
    int sessions_in(Oid database) override;
    double stored_bytes(const RelationDescriptor& table) override;
    Status check_routine(const FunctionDescriptor& function) override;
    bool take_table(Oid table) override { return tables_in_use_.take(table); }
    TablesInUse& tables_in_use() { return tables_in_use_; }
    Variables* variables() override { return embedded_.names; }

    InternalQueries& internal_queries() override { return *this; }
    // temporary_tables.cpp
    std::string temporary_schema_name() override;
    Result<Oid> temporary_schema() override;
    /// ON COMMIT DELETE ROWS and DROP.
    Status end_temporary_tables();
    Status drop_temporary_objects();

    // InternalQueries (internal_queries.cpp)
    Result<std::uint64_t> run_internal(std::string_view sql, std::vector<Value> parameters,
                                       std::vector<Value>* first_row) override;
    Result<bool> finds_and_locks(std::string_view sql, std::vector<Value> parameters) override;
    Result<std::uint64_t> run_internal_at(std::optional<Timestamp> timestamp, std::string_view sql,
                                          std::vector<Value> parameters,
                                          std::vector<Value>* first_row);
    bool is_deferred(const ConstraintDescriptor& constraint) override;
    Result<bool> hold(ForeignKeyUse& use) override;
    Status claim(std::string_view key) override;
    bool may_show(Oid relation, std::span<const std::int16_t> columns) override;
    std::vector<ForeignKeyEvent> take_events() override;
    void defer(ForeignKeyEvent event) override;
    Result<TriggerOutcome> fire(const TriggerCall& call) override;
    Chunk fire_quietly(const TriggerCall& call, const Chunk* before, const Chunk& after) override;
    bool is_deferred(const TriggerDescriptor& trigger) override;
    Status settle_deferred(bool all);
    Status set_constraints(const ast::SetConstraintsStatement& statement);

    // For the session's own parts
    const SessionOptions& options() const { return options_; }
    std::chrono::milliseconds statement_timeout() const {
        return std::chrono::milliseconds(hot_.statement_timeout_ms);
    }
    Settings& settings() { return settings_; }
    bool may_see(const SettingSpec& spec) const;
    /// As SHOW prints it, to who may see it.
    Result<std::string> shown_setting(const SettingSpec& spec) const;
    Instance::Parts& parts() { return parts_; }
    StatementUse& use() { return use_; }
    std::shared_ptr<Activity> activity() const { return activity_; }
    SequenceCache& sequence_cache() { return sequence_cache_; }
    FiberExecutor& executor() { return executor_; }
    std::map<std::string, PreparedPtr, std::less<>>& prepared_statements() { return statements_; }
    std::map<std::string, PortalPtr, std::less<>>& portals() { return portals_; }
    std::unique_ptr<CursorRows> new_cursor_rows() {
        return std::make_unique<CursorRows>(temp_, hot_.work_mem_bytes);
    }
    Client& client() { return *client_; }
    Parser& session_parser() { return parser_; }

    // Transactions (transaction_control.cpp)
    Status ensure_transaction();
    Result<std::string> execute_transaction(const ast::Statement& statement);
    Status commit_transaction();
    void rollback_transaction() noexcept;
    Status hold_cursors();
    /// After a failed statement.
    void abort_statement() noexcept;
    Result<CatalogPtr> committed_catalog(std::uint64_t& generation);
    Result<std::string> define(const ast::Statement& statement, UtilityHandler handler);
    Status load_catalog();
    Status read_catalog();
    Status read_own_changes(bool only_new);
    /// Of the newest catalog: what the transaction's snapshot is too old for.
    Status mark_newer_indexes();
    Status begin_block(const ast::Statement& statement);
    Status apply_modes(const ast::Statement& statement);
    /// What pg_export_snapshot() gives and SET TRANSACTION SNAPSHOT takes: on any node, as long as
    /// the versions are kept, which they are while the other transaction lasts.
    Result<std::string> export_snapshot();
    Status import_snapshot(std::string_view name);

    // Queries (query_execution.cpp)
    Status plan_prepared(Prepared& prepared);
    bool reads_the_past(const Prepared& prepared) const;
    Result<CatalogPtr> catalog_at(Timestamp moment);
    /// Again, if the catalog has changed since.
    Status plan_for_past(Prepared& prepared, Timestamp moment);
    /// See Transaction::lock_relations().
    Result<std::optional<Timestamp>> lock_tables(const std::vector<TableUse>& tables);
    /// Plan and table locks, repeated until the catalog stood still meanwhile.
    Status prepare_to_run(Prepared& prepared);
    Result<Snapshot> statement_snapshot(const Prepared& prepared);
    /// The moment that AS OF SYSTEM TIME names.
    Result<Timestamp> system_time(const Expr& as_of);
    /// The statement asks no other node: neither for its snapshot nor for table locks.
    bool reads_from_follower(const Prepared& prepared) const;
    Status hold_tables(const Prepared& prepared);
    bool has_follower_snapshot(const Prepared& prepared) const;
    WorkerPool* parallel_workers() const;
    /// Of the cluster, those that can be asked now.
    std::size_t other_nodes() const;
    /// REQUIRES: prepare_to_run(), just now.
    Status run_query(Portal& portal, Client& client);
    /// Starts a cursor's plan at this statement's snapshot.
    Status open_cursor(Portal& portal);
    Result<Chunk> fetch_rows(CursorRun& run, std::uint64_t max_rows);
    Result<bool> run_portal(Portal& portal, std::uint64_t max_rows, Client& client);
    /// Runs one statement that is not a query and gives its tag.
    Result<std::string> run_utility(const ast::Statement& statement, std::string_view text,
                                    Client& client);
    Result<PreparedPtr> make_prepared(const RawStatement& raw, std::string_view sql,
                                      std::vector<Oid> parameter_types,
                                      bool more_parameters = false);
    Result<PreparedPtr> try_prepare(const RawStatement& raw, std::string_view sql,
                                    std::vector<Oid> parameter_types, bool more_parameters);
    /// Whether another node had changes that this one had not; the catalog has them now.
    bool catalog_was_behind();
    Result<std::unique_ptr<ExecContext>> open_exec_context(Prepared& prepared,
                                                           std::vector<Value> parameters);
    void close_all_portals(bool keep_holdable);
    void add_portal(std::string name, PortalPtr portal);

    // Statements inside functions (embedded_statements.cpp)
    /// Counts them: see FunctionSql::epoch().
    std::uint64_t transaction_count() const { return transaction_count_; }
    /// The keys of the catalog that a statement of several transactions has committed so far.
    const std::vector<std::string>& committed_steps() const { return committed_steps_; }
    Result<PreparedPtr> make_embedded(const RawStatement& raw, std::string_view sql,
                                      Variables& variables, Type wanted);
    Result<std::uint64_t> run_embedded(Prepared& prepared, const std::vector<Value>& variables,
                                       bool reads_as_caller, PushTarget& target,
                                       const std::map<std::uint32_t, WithRows*>* rows);
    /// Names and values of the function that runs a statement.
    struct Embedding {
        Variables* names = nullptr;
        const std::vector<Value>* values = nullptr;
    };
    Result<std::string> run_embedded_utility(Prepared& prepared, Embedding from, Client& client);
    const Embedding& embedding() const { return embedded_; }
    /// Which arguments of the last CALL its outputs are for.
    std::vector<std::size_t>& call_outputs() { return call_outputs_; }
    std::string new_cursor_name() { return fmt::format("<unnamed portal {}>", ++unnamed_cursors_); }
    std::size_t begin_subtransaction();
    Status end_subtransaction(std::size_t subtransaction, bool undo);
    Status end_transaction_of_procedure(bool commit, bool chain);
    /// Of the statement that runs, the innermost.
    Snapshot& running_snapshot() { return running_snapshot_; }
    RoutineCalls& routines() { return *routines_; }

  private:
    enum class State : std::uint8_t { kIdle, kImplicit, kBlock, kFailed };

    struct NamedSavepoint {
        std::string name;
        SavepointId id;
        std::size_t settings_depth;
        std::size_t notifications;
        std::size_t forgotten_sequences;
        std::uint64_t last_portal;  // that was there before
        DeferredChecks::Mark deferred;
    };

    /// Runs a portal that is no query. Rows that it answers may be asked for in parts; true: there
    /// may be more of them.
    Result<bool> run_utility_portal(Portal& portal, std::uint64_t max_rows, Client& client);
    Result<PreparedPtr> internal_statement(std::string_view sql,
                                           const std::vector<Value>& parameters);
    Result<std::vector<RawStatement>> parse_text(std::string_view sql);
    Status decode_parameters(std::span<const ParameterValue> parameters, Portal& portal);
    Status run_statement(const RawStatement& raw, std::string_view sql, Client& client);
    /// Behind what a statement has read and written, before anybody hears of success: whose session
    /// is to end may have read rows that were about to be replaced.
    Status check_end();
    Status run_last(const RawStatement& raw, std::string_view sql, Client& client);
    bool is_first_of_transaction(const Portal& portal) const;
    /// Whether a statement that is all of its transaction may, after so many runs.
    bool can_run_anew(const Error& error, const DelayedAnswer& answer, int runs);
    Status check_block_lives() const;
    /// The same, but that the statement may end the block.
    Status check_failed_block(const ast::Statement& statement) const;
    void show_transaction_options(const TransactionOptions& options, bool uncommitted);
    void refresh_hot_settings(const SettingSpec& spec, const std::string& value);
    Status setting_changed(const SettingSpec& spec, std::string& value);
    void follow_setting_files();
    void resolve_search_path();
    // session_role.cpp
    Status set_role(std::string_view name);
    Status set_session_authorization(std::string_view name);
    // two_phase_commit.cpp
    /// REQUIRES: a block. It has ended afterwards.
    Result<std::string> prepare_transaction(std::string_view id);
    Status ready_to_prepare(std::string_view id);
    Result<bool> uses_temporary_objects();
    Status keep_prepared(std::string_view id) noexcept;
    Result<std::string> end_prepared_transaction(std::string_view id, bool commits);
    void close_portals_since(const NamedSavepoint& savepoint);
    Status undo_savepoint(std::size_t position);
    void forget_savepoint(std::size_t position);
    Status roll_back_to_savepoint(std::string_view name);
    Status release_savepoint(std::string_view name);
    /// From here on there is no way back.
    Status commit_written() noexcept;
    void finish_transaction(bool committed) noexcept;
    void set_activity(std::string_view state, std::string_view query);
    bool changes_data_in_read_only(const Prepared& prepared) const;

    Instance::Parts& parts_;
    SessionOptions options_;
    Oid database_;
    Oid role_;  // CURRENT_USER
    Oid session_role_;
    Oid login_role_;  // who connected
    FiberExecutor& executor_;
    std::int32_t process_id_;
    std::int32_t cancel_key_ = 0;
    std::unique_ptr<SessionSlot> slot_;
    StatementUse use_{slot_->cancel()};
    StatementMeter meter_{use_};
    Settings settings_;
    std::uint64_t settings_generation_ = 0;  // of the files
    /// Settings every statement asks for, in the form it needs them.
    struct HotSettings {
        TransactionOptions default_options;
        bool default_uncommitted = false;  // READ UNCOMMITTED was asked for
        std::int64_t statement_timeout_ms = 0;
        std::int64_t idle_timeout_ms = 0, idle_in_transaction_timeout_ms = 0;
        std::size_t work_mem_bytes = 4u << 20;
        double hash_mem_multiplier = 2;
        bool synchronous_commit = true;
        bool parallel = true;
        bool reads_from_follower = false;
        bool keeps_foreign_keys = true;
        bool row_security = true;
        bool strings_have_escapes = false;
        const Encoding* client_encoding = find_encoding("UTF8");
    } hot_;
    bool shown_uncommitted_ = false;
    TransactionOptions shown_options_;  // what transaction_isolation and its kin say
    FormatSettings format_;
    SessionEval eval_;
    TempSpace temp_;
    TablesInUse tables_in_use_;
    SystemViewContext view_context_{*this};
    Parser parser_;
    SequenceCache sequence_cache_, system_sequences_;
    std::shared_ptr<Activity> activity_;

    State state_ = State::kIdle;
    bool in_statement_string_ = false;
    bool is_whole_transaction_ = false;  // the statement that runs
    std::unique_ptr<Transaction> transaction_;
    std::optional<CatalogStore> store_;
    bool has_moved_on_ = false;  // a statement, to its next transaction
    CatalogPtr catalog_;
    CatalogPtr past_catalog_;  // of the transaction's snapshot, once it was needed
    std::uint64_t catalog_generation_ = 0;
    bool own_catalog_changes_ = false;
    /// What catalog_ was made of, as long as there are such changes; nothing: they were undone.
    struct OwnCatalog {
        std::uint64_t generation = 0;
        std::size_t changes = 0;  // of store_
        CatalogPtr catalog;
    };
    std::optional<OwnCatalog> own_catalog_;
    std::uint64_t last_log_index_ = 0;  // of the last transaction that wrote, in a cluster
    std::vector<Oid> search_path_;
    std::size_t implied_schemas_ = 0;
    SavepointId base_savepoint_ = 0;
    std::vector<NamedSavepoint> savepoints_;
    std::vector<SequenceId> forgotten_sequences_;
    OpenLargeObjects large_objects_;
    std::vector<Value> utility_parameters_;
    PendingNotifications pending_notifications_;
    std::shared_ptr<Mailbox> mailbox_ = std::make_shared<Mailbox>();
    bool first_statement_done_ = false;
    bool has_executed_ = false;  // a portal, in this transaction
    /// Taken with the plan, for the statement's run that follows.
    struct FollowerSnapshot {
        const Prepared* statement;
        Snapshot snapshot;
    };
    std::optional<FollowerSnapshot> follower_snapshot_;
    /// What had been committed when the statement that is about to run had its tables.
    std::optional<Timestamp> newest_;
    Snapshot running_snapshot_;  // of the statement that runs, the innermost
    Embedding embedded_;         // of a utility statement
    std::vector<std::size_t> call_outputs_;
    std::uint64_t transaction_count_ = 0;
    std::vector<std::string> committed_steps_;
    std::uint64_t unnamed_cursors_ = 0;
    std::unique_ptr<RoutineCalls> routines_;

    std::map<std::string, PreparedPtr, std::less<>> statements_;
    std::map<std::string, PortalPtr, std::less<>> portals_;
    std::uint64_t last_portal_ = 0;
    std::map<std::string, PreparedPtr, std::less<>> internal_statements_;
    bool has_temporary_schema_ = false;
    std::vector<ForeignKeyEvent> internal_events_;
    DeferredChecks deferred_;
    Client* client_ = nullptr;
};

}  // namespace aerolith
