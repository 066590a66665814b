#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "catalog/system_columns.h"
#include "parser/ast/expressions.h"
#include "parser/ast/json.h"
#include "parser/ast/merge.h"
#include "parser/ast/select.h"
#include "parser/parser.h"
#include "planner/bind/bind_environment.h"
#include "planner/bind/bound_statement.h"
#include "planner/bind/resolve.h"
#include "planner/bind/scope.h"
#include "planner/bind/variables.h"
#include "planner/deparse/query_record.h"
#include "types/own/own_types.h"

namespace aerolith {

class RuleBinder;
struct TypeInfo;

/// Where an expression stands: decides what it may contain and how errors word it.
enum class ExprPlace : std::uint8_t {
    kSelect,
    kWhere,
    kJoinOn,
    kGroupBy,
    kHaving,
    kOrderBy,
    kLimit,
    kOffset,
    kValues,
    kInsertValues,
    kUpdateSource,
    kReturning,
    kFromSubquery,
    kFunctionInFrom,
    kWindowDefinition,
    kWindowFrame,
    kCheck,
    kDefault,
    kIndex,
    kIndexPredicate,
    kGenerated,
    kFilter,
    kMergeWhen,
    kTriggerWhen,
    kPolicy,
    kCopyWhere,
    kAggregateArgument,
    kParameterValue,
    kOther,
};

/// Turns syntax trees into logical operators (PostgreSQL's parse analysis). One per statement.
class Binder {
  public:
    Binder(BindEnvironment& environment, ParameterTypes& parameters);
    Binder(const Binder&) = delete;

    Result<BoundStatement> bind(const ast::Statement& statement);

    /// An expression that may name the columns of one table (CHECK, index expressions), or none
    /// (`row` empty).
    Result<ExprPtr> bind_table_expression(const ast::Expr& expr, const RelationDescriptor* table,
                                          const std::vector<ScanColumn>& row, ExprPlace place);
    /// CALL: the procedure and its arguments.
    struct BoundCall {
        RoutinePtr routine;
        std::vector<ExprPtr> arguments;
    };
    Result<BoundCall> bind_call(const ast::FunctionCall& call);
    /// The default of a column converted to its type: its DEFAULT, identity, or NULL.
    Result<ExprPtr> bind_default(const ColumnDescriptor& column);
    Result<Type> bind_type_name(const ast::TypeName& name);
    /// Target columns, in table order, of a COPY or INSERT without a source: used by COPY FROM.
    Result<LogicalPtr> bind_copy_insert(RelationPtr table, const std::vector<std::int16_t>& columns,
                                        std::vector<OutputColumn>& inputs,
                                        std::vector<TableUse>& uses, const ast::Expr* where);
    /// Expressions and predicate of an index over the columns `row`.
    Result<IndexExpressions> bind_index(const RelationDescriptor& table,
                                        const IndexDescriptor& index,
                                        const std::vector<ScanColumn>& row);
    Result<RelationPtr> find_relation(const ast::RelationName& name, bool missing_ok = false);
    /// From now on trees keep the form they were written in, for printing: they are not to be
    /// executed.
    void record_form();
    /// The query bound last, after record_form.
    std::shared_ptr<const QueryRecord> recorded_query() const { return recorded_; }
    /// Relations the statement names, with the columns it reads of each.
    const std::vector<RelationAccess>& accesses() const { return accesses_; }
    /// Functions of the catalog that it calls.
    const std::vector<RoutinePtr>& routines() const { return routines_; }
    ColumnId next_column() const { return next_column_; }
    void reserve_columns(ColumnId first) { next_column_ = std::max(next_column_, first); }
    /// A relation, function or type of the catalog that was named, without a schema if `location` is one.
    struct Named {
        Oid object, schema;
        int location;
    };
    const Coercer& coercer() const { return coercer_; }

  private:
    friend class FamilyBinder;
    friend class JsonBinder;
    friend class RuleBinder;
    friend class SearchCycle;
    friend class ViewChange;

    struct SelectOutput {
        LogicalPtr plan;
        std::vector<OutputColumn> columns;
        Scope* scope = nullptr;
        std::shared_ptr<const QueryRecord> record;
    };
    struct CteBinding {
        std::string name;
        std::uint32_t id = 0;
        std::vector<OutputColumn> columns;
        bool returns_rows = true;
        enum class State : std::uint8_t {
            kPending,
            kInnerWith,
            kInitialTerm,
            kRecursiveTerm,
            kDone
        } state = State::kPending;
        std::size_t self_references = 0;
        std::size_t added_columns = 0;  // by SEARCH and CYCLE
        int query_depth = 0;            // of its WITH
        const ast::CommonTableExpr* syntax = nullptr;
        std::shared_ptr<const QueryRecord> record;
    };
    /// The WITH clause being bound: where its queries stand and where their plans go.
    struct WithFrame {
        const ast::WithClause& syntax;
        const Scope* outer;
        std::size_t hidden;  // WITH queries known before this clause
        std::vector<CteBinding*> bindings;
        std::vector<LogicalPtr>& definitions;
    };
    struct Level;  // state of one query level (bind_select.cpp)

    // bind_select.cpp, bind_set_operation.cpp
    Result<SelectOutput> bind_select(const ast::SelectStatement& select, const Scope* outer,
                                     bool resolve_unknown);
    Result<SelectOutput> bind_select_body(const ast::SelectStatement& select, const Scope* outer,
                                          bool resolve_unknown);
    /// `locks`: those that the query around asks for of the tables in this one.
    Result<SelectOutput> bind_plain_select(const ast::SelectStatement& select, const Scope* outer,
                                           std::vector<ast::LockingClause> locks,
                                           bool resolve_unknown);
    Result<SelectOutput> bind_values(const ast::SelectStatement& select, const Scope* outer);
    Result<SelectOutput> bind_set_operation(const ast::SelectStatement& select, const Scope* outer);
    Result<SelectOutput> combine_set_operation(const ast::SelectStatement& select,
                                               SelectOutput left, SelectOutput right);
    Status apply_order_and_limit(const ast::SelectStatement& select, SelectOutput& output,
                                 const Scope* outer);
    Status apply_limit(const ast::SelectStatement& select, LogicalPtr& plan,
                       std::vector<SortKey> ties, const Scope& scope);
    Status convert_unknown_column(LogicalOp& plan, OutputColumn& column, Oid type,
                                  std::string_view context);
    // bind_current_of.cpp
    void add_row_places(const ast::SelectStatement& select, Level& level);
    Result<ExprPtr> bind_current_of(const ast::CurrentOf& current, const Scope& scope);
    // bind_locking.cpp
    Status check_locking(const ast::SelectStatement& select, const Level& level);
    Status bind_locking(Scope& scope, LogicalPtr& plan);
    Status lock_table(const ast::LockingClause& clause, Scope& scope, std::size_t table,
                      LogicalLockRows& lock);
    /// The locks that a query asks for of the rows of a subquery or view in its FROM.
    static Error not_lockable(const ast::LockingClause& locking, std::string_view clause);
    static std::vector<ast::LockingClause> locks_on(std::string_view alias, const Scope& scope);

    // bind_select.cpp
    Result<std::vector<SortKey>> bind_order_by(ast::List<ast::SortItem> items, Level& level);
    Result<ExprPtr> bind_order_item(const ast::Expr& syntax, Level& level, ExprPlace place,
                                    std::string_view clause);
    Status bind_targets(ast::List<ast::Target> targets, Level& level, bool resolve_unknown);
    Status bind_groups(const ast::SelectStatement& select, Level& level);
    Result<std::size_t> bind_group_expr(const ast::Expr& syntax, Level& level);
    Result<ExprPtr> bind_grouping(const ast::GroupingExpr& syntax, const Scope& scope,
                                  ExprPlace place);
    Status replace_grouping(ExprPtr& expr, Level& level);

    // bind_grouping_sets.cpp
    using GroupingSets = std::vector<std::vector<std::size_t>>;
    Result<GroupingSets> expand_group_item(const ast::GroupItem& item, Level& level);
    Result<GroupingSets> expand_cube(const ast::GroupItem& item, const GroupingSets& parts);
    Status bind_grouping_sets(const ast::SelectStatement& select, Level& level);
    LogicalPtr plan_grouping_sets(Level& level);
    Status plan_aggregates(Level& level);

    // bind_set_calls.cpp
    /// Calls of set-returning functions bound so far in this query.
    struct SetCalls {
        std::size_t count = 0;
        int last = -1;  // where
    };
    Status refuse_set_calls(const SetCalls& before, std::string_view construct) const;
    Status refuse_set_of_truths(const SetCalls& before, std::string_view construct) const;
    static Status refuse_set_calls_in(std::span<const ExprPtr> arguments, std::string_view callee);
    ExprPtr set_function_value(SetFunctionItem& function, const Expr& call);
    void plan_set_calls(std::span<ExprPtr* const> exprs, std::span<ExprPtr* const> readers,
                        LogicalPtr& plan);
    LogicalPtr plan_set_row(LogicalValues& values);
    std::vector<ProjectItem> postpone_set_calls(Level& level);
    void project_sets(std::vector<ProjectItem> targets, LogicalPtr& plan);
    void plan_set_functions(Level& level);
    static void replace_grouped_targets(Level& level);
    Status replace_grouped(ExprPtr& expr, Level& level);

    // bind_record.cpp
    std::shared_ptr<QueryRecord> open_record(const ast::SelectStatement& select);
    void close_record(const std::shared_ptr<QueryRecord>& record, SelectOutput& output);
    void record_table(const ast::TableRef& ref, const Scope& scope,
                      std::shared_ptr<const QueryRecord> query = nullptr);
    void record_level(const Level& level);
    ExprPtr verbatim(ExprPtr expr, std::string_view text);
    static ExprPtr record_collation(ExprPtr operand, std::string_view collation);
    Result<ExprPtr> record_row_comparison(std::string_view name, const ast::RowExpr& left,
                                          const ast::RowExpr& right, const Scope& scope,
                                          ExprPlace place);

    // bind_cte.cpp
    Status bind_with(const ast::WithClause& with, const Scope* outer,
                     std::vector<LogicalPtr>& definitions);
    Status bind_common_table(WithFrame& frame, CteBinding& binding);
    Status bind_pending_cte(CteBinding& binding, int location);
    Result<SelectOutput> bind_cte_query(const WithFrame& frame, CteBinding& binding);
    /// bind_recursive.cpp
    Result<SelectOutput> bind_recursive_query(const ast::SelectStatement& select,
                                              const WithFrame& frame, CteBinding& binding);
    Result<SelectOutput> bind_recursive_union(const ast::SelectStatement& select,
                                              const Scope* outer, CteBinding& binding);
    Status check_recursive_reference(CteBinding& binding, int location);
    static LogicalPtr wrap_ctes(std::vector<LogicalPtr> definitions, LogicalPtr body);

    // bind_from.cpp
    Result<LogicalPtr> bind_from(ast::List<const ast::TableRef*> from, Scope& scope);
    Result<LogicalPtr> bind_from_beside_target(ast::List<const ast::TableRef*> from, Scope& scope);
    Result<LogicalPtr> bind_table_ref(const ast::TableRef& ref, Scope& scope);
    LogicalPtr join_pair(JoinKind kind, LogicalPtr left, LogicalPtr right);
    Result<LogicalPtr> bind_relation_ref(const ast::RelationRef& ref, Scope& scope);
    Result<LogicalPtr> bind_subquery_ref(const ast::SubqueryRef& ref, Scope& scope);
    Result<LogicalPtr> bind_function_ref(const ast::FunctionRef& ref, Scope& scope);
    Result<LogicalPtr> bind_join(const ast::JoinRef& ref, Scope& scope);
    Status add_using_alias(const ast::JoinRef& ref, const std::vector<Scope::Visible>& merged,
                           Scope& scope);
    Result<LogicalPtr> bind_cte_scan(CteBinding& binding, const ast::RelationRef& ref,
                                     Scope& scope);
    Result<LogicalPtr> bind_sample(const ast::RelationRef& ref, LogicalPtr scan, Scope& scope);
    Status check_views_allowed(const RelationDescriptor& view);
    Result<LogicalPtr> bind_view(const RelationPtr& view, const ast::RelationRef& ref,
                                 Scope& scope);
    Result<LogicalPtr> bind_sequence_ref(const RelationDescriptor& sequence,
                                         const ast::RelationRef& ref, Scope& scope);
    LogicalPtr scan_table(RelationPtr table, std::string_view alias, Scope& scope);
    LogicalPtr scan_virtual(const VirtualTable& table, std::string_view alias, Scope& scope);
    Status add_table(ScopeTable table, const ast::Alias& alias, Scope& scope);
    // bind_function_ref.cpp
    Result<std::vector<SetFunctionItem>> bind_many_unnest(const ast::FunctionCall& call,
                                                          Scope& scope);
    Status define_columns(SetFunctionItem& item, Oid result,
                          ast::List<ast::ColumnDefinitionItem> definitions, int location);
    Result<SetFunctionItem> bind_from_function(const ast::Expr& call,
                                               ast::List<ast::ColumnDefinitionItem> definitions,
                                               Scope& scope);

    // bind_expr.cpp, bind_operator.cpp, bind_array.cpp, bind_sub_link.cpp
    Result<ExprPtr> bind_expr(const ast::Expr& expr, const Scope& scope, ExprPlace place);
    Result<ExprPtr> bind_query_column(const ast::ColumnRef& ref, const Scope& scope);
    // bind_variable.cpp
    Result<ExprPtr> bind_column_ref(const ast::ColumnRef& ref, const Scope& scope);
    Result<ExprPtr> bind_record_variable(ast::List<std::string_view> name, int location);
    static ExprPtr variable_value(const Variables::Variable& variable, int location, bool is_value);
    Result<ExprPtr> bind_system_column(const ScopeTable& table, const SystemColumn& column,
                                       int location);
    Result<ExprPtr> bind_constant(const ast::Constant& constant);
    Result<ExprPtr> bind_operator(const ast::Operator& op, const Scope& scope, ExprPlace place);
    Result<ExprPtr> bind_in_list(const ast::Operator& op, const Scope& scope, ExprPlace place);
    Result<ExprPtr> bind_between(const ast::Operator& op, const Scope& scope, ExprPlace place);
    Result<ExprPtr> bind_any_all(ExprPtr scalar, ExprPtr array, std::string_view name, bool all,
                                 int location);
    Result<ExprPtr> bind_row_comparison(std::string_view name, const ast::RowExpr& left,
                                        const ast::RowExpr& right, const Scope& scope,
                                        ExprPlace place, int location);
    Result<ExprPtr> bind_bool(const ast::BoolExpr& expr, const Scope& scope, ExprPlace place);
    Result<ExprPtr> bind_case(const ast::CaseExpr& expr, const Scope& scope, ExprPlace place);
    Result<ExprPtr> bind_common(ExprKind kind, ast::ExprList arguments, std::string_view name,
                                const Scope& scope, ExprPlace place, int location);
    Result<ExprPtr> bind_cast(const ast::TypeCast& cast, const Scope& scope, ExprPlace place);
    Result<ExprPtr> bind_array(const ast::ArrayExpr& array, const Scope& scope, ExprPlace place,
                               Oid wanted);
    Result<ExprPtr> bind_name_byte(ExprPtr name, ast::List<ast::IndirectionStep> steps,
                                   const Scope& scope, ExprPlace place);
    Result<ExprPtr> json_subscripts(ast::List<ast::IndirectionStep> steps, const Scope& scope,
                                    ExprPlace place);
    Result<ExprPtr> bind_json_path(ExprPtr json, ast::List<ast::IndirectionStep> steps,
                                   const Scope& scope, ExprPlace place);
    Result<ExprPtr> bind_subscripts(ExprPtr array, ast::List<ast::IndirectionStep> steps,
                                    const Scope& scope, ExprPlace place, int location);
    // bind_part.cpp
    /// value.field[1]
    Result<ExprPtr> bind_indirection(const ast::Expr& operand,
                                     ast::List<ast::IndirectionStep> steps, const Scope& scope,
                                     ExprPlace place, int location);
    Result<ExprPtr> bind_steps(ExprPtr value, ast::List<ast::IndirectionStep> steps,
                               const Scope& scope, ExprPlace place, int location);
    /// Whose part is assigned to, for messages.
    struct PartTarget {
        std::string_view column;
        int location = -1;
        const ast::IndirectionStep* last = nullptr;
    };
    Result<Type> type_of_part(Type type, ast::List<ast::IndirectionStep> steps,
                              PartTarget target) const;
    Result<ExprPtr> convert_part(ExprPtr value, Type type, const PartTarget& target);
    /// What `whole`, of this type, is when a part of it becomes `value`.
    Result<ExprPtr> assign_part(ExprPtr whole, Type type, ast::List<ast::IndirectionStep> steps,
                                ExprPtr value, const PartTarget& target, const Scope& scope);
    Result<ExprPtr> assign_field(ExprPtr whole, Type type, ast::List<ast::IndirectionStep> steps,
                                 ExprPtr value, const PartTarget& target, const Scope& scope);
    // inline_call.cpp
    ExprPtr inline_call(const Routine& routine, const std::vector<ExprPtr>& arguments,
                        int location);
    Result<ExprPtr> bind_part_assignment(const ast::FunctionCall& call, const Scope& scope,
                                         ExprPlace place);
    // bind_hint.cpp
    std::string column_hint(std::string_view alias, std::string_view name, const Scope& scope);
    Error no_such_result_column(const ast::SelectStatement& select, std::string_view name,
                                int location);
    Error no_such_column(std::string_view alias, std::string_view name, const Scope& scope,
                         int location);

    // bind_row.cpp
    Result<std::vector<ExprPtr>> bind_row_fields(ast::ExprList row, const Scope& scope,
                                                 ExprPlace place);
    Result<ExprPtr> bind_row(const ast::RowExpr& row, const Scope& scope, ExprPlace place);
    /// `is_value`: not only its columns are wanted, so that it is NULL where an outer join found
    /// none.
    ExprPtr whole_row(const ScopeTable& table, int location, bool is_value);
    std::optional<std::size_t> key_position(const ScopeTable& table) const;
    ExprPtr existence_of(const ScopeTable& table);
    /// The row `alias.*` or `(row).*` stands for; null when the syntax is neither.
    Result<ExprPtr> bind_row_star(const ast::Expr& expr, const Scope& scope, ExprPlace place,
                                  bool is_value = false);
    Result<ExprPtr> select_field(ExprPtr row, std::string_view field, int location);
    struct RowField {
        std::string name;
        Type type;
    };
    /// Of a record whose columns are known: a function's, or a column that was made of one.
    std::vector<RowField> fields_of_row(const Expr& record) const;
    /// Of a composite type, or the row type of a table; none: it is no such type.
    std::vector<RowField> fields_of_type(Oid type) const;
    bool has_columns(Oid type) const { return !fields_of_type(base_type({type}).oid).empty(); }
    static ExprPtr field_of(ExprPtr record, std::size_t position, Type type, int location);
    /// So that (x).field works of the column x that the target becomes.
    void remember_fields(const ProjectItem& target);
    Result<ExprPtr> bind_row_null_test(ExprPtr row, bool negated, int location);
    Result<ExprPtr> bind_row_of_query(const ast::SelectStatement& query, std::size_t columns,
                                      const Scope& scope, ExprPlace place, int location,
                                      std::vector<Type>& types);
    Result<ExprPtr> bind_row_sub_link_comparison(std::string_view name, const ast::RowExpr& left,
                                                 const ast::SubLink& right, const Scope& scope,
                                                 ExprPlace place, int location);
    Result<ExprPtr> compare_rows(std::string_view name, std::vector<ExprPtr> left,
                                 std::vector<ExprPtr> right, int location);
    Result<ExprPtr> bind_sub_link(const ast::SubLink& link, const Scope& scope, ExprPlace place);
    Result<SelectOutput> bind_inner_select(const ast::SelectStatement& query, const Scope& scope,
                                           ExprPlace place);
    Result<ExprPtr> bind_sql_value(const ast::SqlValueFunction& function);

    // bind_function.cpp
    Result<ExprPtr> bind_function(const ast::FunctionCall& call, const Scope& scope,
                                  ExprPlace place);
    /// Built-in functions, and those of the catalog that the search path finds.
    Result<ResolvedCall> resolve_call(const ast::ObjectName& name,
                                      std::span<const ExprPtr> arguments, bool variadic_call,
                                      int location);
    /// 42501 unless the reader may call it.
    Status use_routine(const Routine& routine);
    Result<ExprPtr> bind_stored_default(const FunctionParameter& parameter);
    Result<ExprPtr> bind_aggregate(const ast::FunctionCall& call, ResolvedCall& resolved,
                                   std::vector<ExprPtr> arguments, const Scope& scope,
                                   ExprPlace place);
    Result<ExprPtr> make_aggregate(const ast::FunctionCall& call, Oid result,
                                   AggregateCall aggregate, std::vector<ExprPtr> arguments,
                                   const Scope& scope, ExprPlace place);
    // bind_outer_aggregate.cpp
    /// Where in `query` the query stands that is being bound inside it.
    ExprPlace place_within(const Scope& query) const;
    /// An aggregate called at `place`, or what stands for one that belongs to a query around.
    Result<ExprPtr> place_aggregate(ExprPtr aggregate, const Scope& scope, ExprPlace place);
    Result<ExprPtr> bind_ordered_set(const ast::FunctionCall& call, std::vector<ExprPtr> arguments,
                                     const Scope& scope, ExprPlace place);
    Status check_aggregate_place(int location, ExprPlace place);
    Status check_grouping_place(int location, ExprPlace place);
    Status check_window_place(const ast::FunctionCall& call, ExprPlace place);

    // bind_window.cpp
    Result<ExprPtr> bind_window_call(const ast::FunctionCall& call, ResolvedCall& resolved,
                                     std::vector<ExprPtr> arguments, const Scope& scope,
                                     ExprPlace place);
    Result<WindowSpecification> bind_window(const ast::WindowDefinition& syntax, const Scope& scope,
                                            std::size_t known_windows);
    Status bind_frame(const ast::WindowDefinition& syntax, WindowSpecification& window,
                      const Scope& scope);
    Status bind_range_bound(WindowFrameBound& bound, bool is_start,
                            const WindowSpecification& window, const Scope& scope,
                            const ast::Expr& offset);
    Status check_named_windows(const ast::SelectStatement& select, const Scope& scope);
    Status plan_windows(Level& level);

    Status order_named_arguments(const ast::FunctionCall& call, std::vector<ExprPtr>& arguments);
    Status add_default_arguments(const ResolvedCall& resolved, std::vector<ExprPtr>& arguments);
    Result<std::vector<ExprPtr>> convert_arguments(ResolvedCall& resolved,
                                                   std::vector<ExprPtr> arguments);
    Result<ExprPtr> call_builtin(std::string_view name, std::vector<ExprPtr> arguments,
                                 int location);

    // bind_dml.cpp, bind_insert.cpp, bind_update.cpp
    /// A data change with its WITH clause around it.
    Result<BoundStatement> bind_change(const ast::Statement& statement);
    Result<BoundStatement> bind_unruled_change(const ast::Statement& statement);
    Result<BoundStatement> bind_insert(const ast::InsertStatement& statement);
    /// The rows of a plan for which WHERE holds.
    Result<LogicalPtr> keep_where(const ast::Expr& where, LogicalPtr plan, const Scope& scope);
    Result<BoundStatement> bind_update(const ast::UpdateStatement& statement);
    Result<BoundStatement> bind_delete(const ast::DeleteStatement& statement);
    Result<std::vector<std::int16_t>> insert_columns(const RelationDescriptor& table,
                                                     ast::List<ast::AssignmentTarget> columns);
    struct InsertedColumns {
        /// With the type of the part that is given, where it is one.
        std::vector<ColumnDescriptor> targets;
        ast::List<ast::AssignmentTarget> named;  // as written, if they are
        ast::Overriding overriding;
    };
    Result<std::vector<ColumnDescriptor>> insert_targets(
        const RelationDescriptor& table, const std::vector<std::int16_t>& numbers,
        ast::List<ast::AssignmentTarget> named) const;
    Result<std::vector<ExprPtr>> bind_inserted_row(ast::ExprList written, const InsertedColumns& to,
                                                   const Scope& scope, ExprPlace place);
    Result<LogicalPtr> insert_source(const ast::InsertStatement& statement,
                                     const RelationDescriptor& table,
                                     const std::vector<std::int16_t>& columns,
                                     std::vector<ExprPtr>& values);
    Status infer_arbiters(const ast::OnConflict& syntax, LogicalInsert& insert);
    Status bind_arbiters(const ast::OnConflict& syntax, LogicalInsert& insert);
    Status bind_on_conflict(const ast::OnConflict& syntax, LogicalInsert& insert);
    Result<std::vector<AssignmentTarget>> bind_assignments(ast::List<ast::Assignment> assignments,
                                                           const RelationDescriptor& table,
                                                           const Scope& scope);
    Result<ExprPtr> bind_query_field(const ast::MultiAssign& multi, const ast::SubLink& link,
                                     const ColumnDescriptor& column, const Scope& scope);

    Status keep_copied(const ast::Expr& where, LogicalInsert& insert);

    // bind_policy.cpp
    /// Whose rights count for what is bound now.
    Oid reader() const { return check_as_ != kInvalidOid ? check_as_ : environment_.role; }
    /// Whether row-level security decides which rows of the table the reader sees.
    Result<bool> is_secured(const RelationDescriptor& table);
    Result<ExprPtr> bind_policy(std::string_view sql, const RelationDescriptor& table,
                                const std::vector<ScanColumn>& row);
    Result<std::vector<RowCheck>> policy_checks(const RelationDescriptor& table, char command,
                                                const std::vector<ScanColumn>& row, bool is_write);
    Status hide_rows(const ScopeTable& table, char command);
    /// Puts a barrier above the scan of the table that was added last.
    Status secure_scan(LogicalPtr& scan, ScopeTable& table, bool is_target);
    /// Of a change whose other parts are bound. `target`: where its rows come from; null: INSERT.
    Status secure_change(LogicalModify& modify, const ScopeTable* target);

    // bind_merge.cpp
    Result<BoundStatement> bind_merge(const ast::MergeStatement& statement);
    Result<MergeAction> bind_merge_when(const ast::MergeWhen& when, const RelationDescriptor& table,
                                        const Scope& scope);
    Result<std::vector<AssignmentTarget>> bind_merge_insert(const ast::MergeWhen& when,
                                                            const RelationDescriptor& table,
                                                            const Scope& scope);
    Status check_merge_target(const ast::RelationName& name);
    Result<ExprPtr> bind_merge_column(const ast::ColumnRef& ref, const Scope& scope);

    void bind_scan_indexes(LogicalScan& scan);
    Status bind_generated(LogicalModify& modify);
    void bind_foreign_keys(LogicalModify& modify);
    Status bind_checks(LogicalModify& modify);
    /// Stored SQL over the table's columns, for which nobody needs a privilege; null: it is empty.
    Result<ExprPtr> bind_stored(const std::string& sql, const RelationDescriptor& table,
                                const std::vector<ScanColumn>& row);
    Status bind_returning(ast::List<ast::Target> targets, LogicalModify& modify, Scope& scope,
                          BoundStatement& bound);
    /// What a column of type jsonb becomes when a part of it is assigned.
    Result<ExprPtr> assign_json_part(ExprPtr whole, ast::List<ast::IndirectionStep> steps,
                                     ExprPtr value, const PartTarget& target, const Scope& scope);
    Result<ExprPtr> assign(ExprPtr value, const ColumnDescriptor& column);
    std::string schema_name(const RelationDescriptor& relation) const;
    Result<RelationPtr> find_target(const ast::RelationName& name, std::uint8_t event = 0);
    /// Of a change whose clauses are bound: what its table adds to them. `target`: null of INSERT.
    Status complete_change(LogicalModify& change, const ScopeTable* target,
                           const ast::OnConflict* conflict);
    void note_written(const LogicalModify& change);
    std::vector<ScanColumn> row_columns(const RelationDescriptor& table);
    RowMark mark_target(const ScopeTable& table, RowLockStrength strength);
    /// With the system columns that were named since the mark was made.
    static void complete_mark(RowMark& mark, const ScopeTable& table);
    ColumnId row_key_of(LogicalScan& scan);

    // binder.cpp
    const TypeInfo* find_own_type(const ast::ObjectName& name) const;
    ColumnId new_column() { return next_column_++; }
    std::map<ColumnId, std::vector<RowField>> row_fields_;
    OutputColumn new_output(std::string_view name, Type type) {
        return {new_column(), std::string(name), type};
    }
    void use_table(const RelationPtr& table, TableAccess access);
    Result<ExprPtr> bind_computed_column(const ast::ColumnRef& ref, const Scope& scope);
    Status expand_star(const ast::ColumnRef& ref, const Scope& scope,
                       std::vector<ProjectItem>& items);
    void remember_source(ColumnId id, Oid table, std::int16_t attribute) {
        sources_[id] = {table, attribute, check_as_};
    }
    RelationAccess& access(Oid relation, Oid role);
    /// The columns in `expr` are read.
    void note_columns(const Expr& expr);
    bool notes_columns_ = true;  // false in expressions of the table's own
    std::vector<ResultField> fields_of(const std::vector<OutputColumn>& columns) const;

    BindEnvironment& environment_;
    ParameterTypes& parameters_;
    Coercer coercer_;
    ColumnId next_column_ = 1;  // 0 names no column
    std::uint32_t next_cte_ = 0;
    std::vector<TableUse> tables_;
    std::vector<CteBinding*> ctes_;  // innermost last
    std::vector<std::unique_ptr<CteBinding>> cte_storage_;
    std::vector<WithFrame*> with_frames_;  // WITH clauses whose queries are being bound
    RecursionContext recursion_ = RecursionContext::kAllowed;
    const ast::WithClause* top_with_ = nullptr;   // of the statement itself: may change data
    std::vector<std::unique_ptr<Scope>> scopes_;  // kept while binding: plans point into them
    struct Source {
        Oid table;
        std::int16_t attribute;
        Oid role;
    };
    std::map<ColumnId, Source> sources_;
    std::vector<RelationAccess> accesses_;  // in the order they are named
    std::vector<RoutinePtr> routines_;
    const ast::SelectStatement* cursor_query_ = nullptr;
    std::vector<Oid> positioned_;
    Oid changed_target_ =
        kInvalidOid;  // named next in FROM as the target of UPDATE or DELETE, not to be read
    Oid check_as_ = kInvalidOid;  // the role that reads, inside a view
    std::vector<ast::LockingClause>
        outer_locks_;  // of the query around, for the tables of the one bound next
    ExprPtr as_of_;
    SetCalls set_calls_;
    std::vector<std::pair<const Scope*, ExprPlace>> sub_links_;  // being bound, innermost last
    int query_depth_ = 0;
    int view_depth_ = 0;
    std::vector<Oid> secured_;  // tables whose policies are being bound, the innermost last
    bool ignores_policies_ = environment_.ignores_policies;
    int aggregate_depth_ = 0;
    RuleBinder* rules_ = nullptr;          // of the change that is being bound
    std::vector<Named>* named_ = nullptr;  // where somebody wants to know
    void note_name(const ObjectHead& object, bool is_qualified, int location) const {
        if (named_) named_->push_back({object.oid, object.schema, is_qualified ? -1 : location});
    }
    bool has_collations_ = false;  // somewhere in what was bound: see collations.h
    bool recording_ = false;
    QueryRecord* record_ = nullptr;  // of the query being bound
    std::shared_ptr<const QueryRecord> recorded_;
};

/// The binding of one whole statement, with parameter types given by the client (0: unknown).
/// Without `more_parameters` the given ones are all there are.
Result<BoundStatement> bind_statement(const ast::Statement& statement, BindEnvironment& environment,
                                      std::vector<Oid> parameter_types,
                                      bool more_parameters = false);

}  // namespace aerolith
