#include "session/run/prepare.h"

#include "ddl/access/check_access.h"
#include "ddl/catalog/past_catalog.h"
#include "executor/rows/table_format.h"
#include "parser/ast/call.h"
#include "parser/ast/create_table.h"
#include "parser/ast/cursor.h"
#include "parser/ast/explain.h"
#include "planner/bind/binder.h"
#include "planner/bind/literal_parameters.h"
#include "planner/bind/stored/stored_trees.h"
#include "planner/choose_partitions.h"
#include "planner/logical/parameters.h"
#include "runtime/pacing.h"
#include "session/run/statement_hints.h"
#include "session/run/view_plan.h"
#include "session/state/concealment.h"
#include "session/state/session_context.h"
#include "session/state/session_statistics.h"

namespace aerolith {

namespace {

/// Returns the query inside DECLARE CURSOR, EXPLAIN or CREATE TABLE AS, which shares the statement's parameters.
const ast::Statement* query_inside(const ast::Statement& statement, bool may_have_parameters) {
    const ast::Statement* inner = nullptr;
    if (const auto* declare = statement.try_as<ast::DeclareCursorStatement>())
        inner = declare->query;
    else if (const auto* explain = statement.try_as<ast::ExplainStatement>())
        inner = is_query_kind(explain->statement->kind)
                    ? explain->statement
                    : query_inside(*explain->statement, may_have_parameters);
    else if (const auto* create = statement.try_as<ast::CreateTableAsStatement>())
        inner = may_have_parameters && !create->materialized_view ? create->query : nullptr;
    return inner && is_query_kind(inner->kind) ? inner : nullptr;
}

PreparedPtr unplanned_statement(const RawStatement& raw, std::string_view sql,
                                std::vector<Oid> parameter_types) {
    auto prepared = std::make_shared<Prepared>();
    prepared->raw = raw;
    prepared->text = sql;
    prepared->kind = raw.kind;
    prepared->is_query = is_query_kind(raw.kind);
    prepared->parameters = std::move(parameter_types);
    return prepared;
}

PreparedPtr unplanned_copy(const Prepared& prepared) {
    return std::make_shared<Prepared>(Prepared{.text = prepared.text,
                                               .raw = prepared.raw,
                                               .stored = prepared.stored,
                                               .is_query = true,
                                               .fixed_result = true,
                                               .parameters = prepared.parameters,
                                               .more_parameters = prepared.more_parameters,
                                               .fields = prepared.fields,
                                               .kind = prepared.kind,
                                               .parse_again_at = prepared.parse_again_at,
                                               .known_values = prepared.known_values,
                                               .generated = prepared.generated,
                                               .as_of_mode = prepared.as_of_mode,
                                               .variables = prepared.variables,
                                               .wanted = prepared.wanted});
}

/// Converts the only column, or fails as an assignment would.
Status convert_result(BoundStatement& bound, Type wanted, BindEnvironment& environment) {
    if (bound.fields.size() != 1) {
        return error(SqlState::kSyntaxError, "query returned {} column{}", bound.fields.size(),
                     bound.fields.size() == 1 ? "" : "s");
    }
    ResultField& field = bound.fields.front();
    if (field.type == wanted || wanted.oid == type_oid::kRecord) return {};
    ParameterTypes parameters({}, false);
    const Coercer coercer(
        environment.eval, parameters,
        {environment.catalog, environment.search_path,
         make_routine_retainer(bound.routines, {environment.catalog, environment.database_oid},
                               environment.role)});
    // Without an assignment cast, PL/pgSQL converts the value through text at run time.
    if (!coercer.can_coerce(field.type.oid, wanted.oid, CastContext::kAssignment)) return {};
    if (bound.plan->kind == LogicalKind::kProject) {
        ProjectItem& item = static_cast<LogicalProject&>(*bound.plan).items.front();
        item.expr = TRY(coercer.coerce(std::move(item.expr), wanted, CastContext::kAssignment));
        item.column.type = item.expr->type;
        field.type = item.expr->type;
        return {};
    }
    auto project = std::make_unique<LogicalProject>();
    ExprPtr converted =
        TRY(coercer.coerce(make_column(field.id, field.type), wanted, CastContext::kAssignment));
    const OutputColumn column{bound.next_column++, field.name, converted->type};
    project->items.push_back({column, std::move(converted)});
    project->children.push_back(std::move(bound.plan));
    bound.plan = std::move(project);
    field.id = column.id;
    field.type = column.type;
    return {};
}

bool same_types(const std::vector<ResultField>& a, const std::vector<ResultField>& b) {
    const auto type = [](const ResultField& field) { return field.type.oid; };
    return std::ranges::equal(a, b, {}, type, type);
}

/// Determines the parameter types and result columns of a CALL in a Parse message.
Status prepare_call(Prepared& prepared, CatalogView& session) {
    BindEnvironment environment = session.bind_environment();
    ParameterTypes parameters(prepared.parameters, true);
    const Binder::BoundCall call =
        TRY(Binder(environment, parameters)
                .bind_call(*prepared.raw->statement->as<ast::CallStatement>().call));
    prepared.parameters = TRY(parameters.finish());
    prepared.fields = call_fields(call.routine->descriptor, call.arguments);
    prepared.returns_rows = !prepared.fields.empty();
    return {};
}

/// Replaces the syntax tree of a cached query by that of its present text, without parameters.
Status parse_again(Prepared& prepared, Parser& parser) {
    const std::vector<RawStatement> parsed = TRY(parser.parse(prepared.text));
    prepared.raw =
        *std::ranges::lower_bound(parsed, *prepared.parse_again_at, {}, &RawStatement::begin);
    prepared.parse_again_at.reset();
    prepared.parameters.clear();
    return {};
}

Result<BoundStatement> bind_prepared(const Prepared& prepared, BindEnvironment& environment) {
    return prepared.stored ? bind_stored_statement(*prepared.stored, environment)
                           : bind_statement(*prepared.raw->statement, environment,
                                            prepared.parameters, prepared.more_parameters);
}

/// Binds the statement, and binds it again if that can leave out partitions.
Result<BoundStatement> bind_pruned(const Prepared& prepared, BindEnvironment& environment,
                                   StatementContext& session) {
    BoundStatement first = TRY(bind_prepared(prepared, environment));
    PartitionChoice& choice = *environment.partitions;
    if (!choice.has_deferred()) return first;
    choice.is_first_pass = false;
    if (prepared.generated.only_inspects ||
        check_privileges(first.accesses, first.objects, session).ok())
        choose_partitions(std::move(first.plan), prepared.known_values, environment.catalog,
                          environment.eval, choice);
    return bind_prepared(prepared, environment);
}

/// Constant folding calls such a function, and many of them depend on a table or setting despite their label.
bool has_immutable_routine(const BoundStatement& bound) {
    return std::ranges::any_of(bound.routines, [](const RoutinePtr& routine) {
        return routine->descriptor.volatility == static_cast<char>(Volatility::kImmutable);
    });
}

/// Makes pg_stat_statements number the constants of a function's statement after the variables that it reads.
void reserve_variable_numbers(const LogicalOp& plan, StatementShape& shape) {
    if (deeper_than(plan, kMaxPlanDepth)) return;
    replace_parameters(*plan.clone(), [&](const ExprPtr& parameter) {
        shape.parameters = std::max(shape.parameters, parameter->get<ParameterRef>().index + 1);
    });
}

/// Removes the need for privileges on `tables`. Keeps the disclosures, which the audit log records.
void drop_privileges_on(std::span<const Oid> tables, std::vector<RelationAccess>& accesses) {
    std::vector<RelationAccess> kept;
    for (RelationAccess& access : accesses) {
        if (std::ranges::count(tables, access.relation) == 0) {
            kept.push_back(std::move(access));
        } else if (!access.disclosed.empty()) {
            kept.emplace_back().relation = access.relation;
            kept.back().disclosed = std::move(access.disclosed);
        }
    }
    accesses = std::move(kept);
}

}  // namespace

std::vector<ResultField> call_fields(const FunctionDescriptor& procedure,
                                     std::span<const ExprPtr> arguments) {
    std::vector<Oid> actual;
    for (std::size_t i = 0; i < procedure.parameters.size(); ++i)
        if (procedure.parameters[i].is_input()) actual.push_back(arguments[i]->type.oid);
    std::vector<ResultField> fields;
    for (const FunctionParameter& parameter : procedure.parameters) {
        if (parameter.is_output())
            fields.push_back(
                {parameter.name,
                 {resolved_polymorphic_type(parameter.type, procedure.input_types(), actual)}});
    }
    return fields;
}

Result<PreparedPtr> StatementPlanner::try_prepare(const RawStatement& raw, std::string_view sql,
                                                  std::vector<Oid> parameter_types,
                                                  bool more_parameters,
                                                  LiteralParameters* literals) {
    PreparedPtr prepared = unplanned_statement(raw, sql, std::move(parameter_types));
    if (literals)
        prepared->parameter_origin =
            more_parameters ? ParameterOrigin::kUnnamed : ParameterOrigin::kLiterals;
    prepared->more_parameters = more_parameters;
    if (prepared->is_query && !(raw.kind == ast::StatementKind::kSelect &&
                                raw.statement->as<ast::SelectStatement>().into)) {
        TRY(plan(*prepared, literals));
    } else {
        prepared->is_query = false;
        if (const ast::Statement* inner = query_inside(*raw.statement, more_parameters)) {
            BindEnvironment environment = session_.bind_environment();
            environment.as_of_mode = AsOfMode::kQueries;
            BoundStatement bound =
                TRY(bind_statement(*inner, environment, prepared->parameters, more_parameters));
            prepared->parameters = bound.parameters;
        } else if (raw.kind == ast::StatementKind::kCall && more_parameters) {
            TRY(prepare_call(*prepared, session_));
        }
    }
    return prepared;
}

Result<PreparedPtr> StatementPlanner::prepare(const RawStatement& raw, std::string_view sql,
                                              const std::vector<Oid>& parameter_types,
                                              bool more_parameters, LiteralParameters* literals) {
    Result<PreparedPtr> prepared =
        try_prepare(raw, sql, parameter_types, more_parameters, literals);
    // Another node may just have created a missing object.
    if (prepared.ok() || !session_.catalog_state().was_behind()) return prepared;
    return try_prepare(raw, sql, parameter_types, more_parameters, literals);
}

Result<PreparedPtr> StatementPlanner::prepare_embedded(const RawStatement& raw,
                                                       std::string_view sql, Variables& variables,
                                                       Type wanted, StoredTree stored) {
    PreparedPtr prepared = unplanned_statement(raw, sql, variables.parameter_types());
    prepared->stored = std::move(stored);
    prepared->variables = &variables;
    prepared->wanted = wanted;
    prepared->as_of_mode = AsOfMode::kQueries;
    TRY(session_.catalog_state().load());
    if (prepared->is_query) TRY(plan(*prepared));
    return prepared;
}

Result<PreparedPtr> StatementPlanner::prepare_generated(std::string_view sql,
                                                        const std::vector<Value>& parameters,
                                                        GeneratedFor generated) {
    std::string key = std::string(sql) + generated.embedded.cache_key();
    for (Oid table : generated.tables)
        key += fmt::format(" {}{}", generated.only_inspects ? 'i' : 'o', table);
    for (const Value& value : parameters) key += fmt::format(" {}", value.type().oid);
    if (auto found = generated_.find(key); found != generated_.end()) return found->second;
    PreparedPtr prepared =
        unplanned_statement(TRY(Parser().parse(sql)).front(), sql, types_of(parameters));
    prepared->is_query = true;
    prepared->generated = std::move(generated);
    TRY(plan(*prepared));
    constexpr std::size_t kMax = 256;
    if (generated_.size() >= kMax) generated_.clear();
    generated_[key] = prepared;
    return prepared;
}

void StatementPlanner::count_planning(const Prepared& prepared, std::int64_t begin) {
    if (!prepared.raw || prepared.text.empty() || prepared.denial ||
        !prepared.known_values.empty() || !prepared.arrivals.empty() ||
        !prepared.generated.tables.empty() || concealment_.is_silent())
        return;
    // Neither the validation of a function's body nor a PL/pgSQL expression is counted as a statement.
    if (prepared.variables &&
        (!session_.call_stack().is_running() || prepared.wanted.oid != kInvalidOid))
        return;
    statistics_.end_statement(*prepared.raw, prepared.text,
                              {.nanos = system_clock().monotonic_nanos() - begin,
                               .is_nested = session_.call_stack().is_running(),
                               .is_planning = true});
}

PreparedPtr StatementPlanner::plan_for_values(Prepared& prepared,
                                              const std::vector<Value>& values) {
    if (!prepared.prunes_by_values || values.empty() ||
        session_.settings().value("plan_cache_mode") == "force_generic_plan")
        return nullptr;
    const PreparedPtr narrow = unplanned_copy(prepared);
    narrow->known_values = values;
    // The statement itself reports any error when it runs.
    if (!session_.catalog_state().load().ok() || !plan(*narrow).ok() ||
        narrow->plan->constant_error)
        return nullptr;
    // As in PostgreSQL, the first runs lock only the partitions that they use. Later, a plan for
    // few tables is cheaper to reuse than to make again.
    constexpr std::int64_t kTrialRuns = 5;
    constexpr std::size_t kFewTables = 16;
    prepared.has_pruned_by_values |=
        prepared.tables.size() > std::max(narrow->tables.size(), kFewTables);
    prepared.prunes_by_values =
        ++prepared.custom_runs < kTrialRuns || prepared.has_pruned_by_values;
    return narrow;
}

Status StatementPlanner::plan_with_assumed_indexes(Prepared& prepared) {
    if (!assume_) return {};
    prepared.is_only_explained = true;
    return plan(prepared);
}

Status StatementPlanner::plan(Prepared& prepared, LiteralParameters* literals) {
    const SessionEval::Away away = session_.away();
    pace_new_work(session_.workers());
    const bool is_counted = session_.settings().hot().counts_planning;
    const std::int64_t begin = is_counted ? system_clock().monotonic_nanos() : 0;
    prepared.is_reusable = false;
    BindEnvironment environment = session_.bind_environment();
    // Parsing a range literal can call a function, which may load a newer catalog.
    const std::uint64_t catalog_number = session_.catalog().number(),
                        catalog_version = session_.catalog().version();
    if (prepared.parse_again_at) TRY(parse_again(prepared, environment.parser));
    environment.variables = prepared.variables;
    if (!prepared.generated.tables.empty()) {
        environment.constrained_tables = prepared.generated.tables;
        environment.embedded = &prepared.generated.embedded;
        environment.search_path = {kPgCatalogSchema};
        environment.detaching = DetachPolicy::kLeftOut;
    }
    environment.is_for_cursor = prepared.is_for_cursor;
    environment.as_of_mode = prepared.as_of_mode;
    environment.literals = literals;
    if (prepared.is_only_explained) environment.with_assumed_indexes = assume_;
    PartitionChoice partitions{.is_first_pass = prepared.arrivals.empty(),
                               .arrivals = prepared.arrivals};
    environment.partitions = &partitions;
    BoundStatement bound = TRY(bind_pruned(prepared, environment, session_));
    if (prepared.variables && prepared.raw && session_.settings().hot().counts_nested_statements)
        reserve_variable_numbers(*bound.plan, prepared.raw->shape);
    // A partition key that is a parameter would keep every partition in the plan.
    const bool is_reusable =
        literals && !has_immutable_routine(bound) &&
        (literals->empty() || !partitions.has_deferred()) &&
        !deeper_than(*bound.plan, kMaxPlanDepth) &&
        literals->is_reusable(*bound.plan,
                              literals->empty() ? literals->types() : bound.parameters);
    if (prepared.wanted.oid != kInvalidOid)
        TRY(convert_result(bound, prepared.wanted, environment));
    if (prepared.fixed_result && (prepared.plan || !prepared.fields.empty()) &&
        !same_types(prepared.fields, bound.fields))
        return Error(SqlState::kFeatureNotSupported, "cached plan must not change result type")
            .because(ErrorReason::kResultTypeChanged);
    prepared.parameters = bound.parameters;
    prepared.fields = bound.fields;
    prepared.positioned = bound.positioned;
    prepared.reads_transition_table = bound.reads_transition_table;
    prepared.returns_rows = bound.returns_rows;
    prepared.tables = bound.tables;
    prepared.accesses = std::move(bound.accesses);
    prepared.objects = std::move(bound.objects);
    if (prepared.generated.only_inspects)
        drop_privileges_on(prepared.generated.tables, prepared.accesses);
    prepared.routines = std::move(bound.routines);
    prepared.as_of = std::shared_ptr<const Expr>(std::move(bound.as_of));
    Status allowed = check_privileges(prepared.accesses, prepared.objects, session_);
    const bool has_parameters =
        !prepared.parameters.empty() || prepared.variables || prepared.stored;
    const bool is_generic = has_parameters && prepared.known_values.empty();
    prepared.prunes_by_values = is_generic && partitions.has_deferred();
    prepared.custom_plans =
        allowed.ok() && is_generic ? CustomPlans::make(bound, prepared.parameter_origin) : nullptr;
    if (!prepared.known_values.empty()) substitute_parameters(*bound.plan, prepared.known_values);
    const bool may_use_view =
        allowed.ok() && has_view_candidate(prepared, *bound.plan, session_.catalog());
    const std::shared_ptr<PlanHints> hints =
        allowed.ok() ? find_hints(prepared, session_) : nullptr;
    const ScopedValue<const PlanHints*> hinted(session_.eval().planning_hints, hints.get());
    // Planning evaluates immutable functions, so a statement that is denied is not planned.
    prepared.plan = allowed.ok()
                        ? plan_statement(bound, session_.eval(), hints.get())
                        : plan_query(std::make_unique<LogicalEmpty>(), {}, session_.eval());
    if (hints) hints->reports_unusable = false;  // again for each custom plan
    prepared.hints = hints;
    prepared.runs_since_planning = 0;
    prepared.denial.reset();
    if (!allowed.ok()) prepared.denial = allowed.take_error();
    prepared.arrival_plans.clear();
    prepared.view_plan =
        !may_use_view
            ? nullptr
            : plan_from_view(prepared, environment,
                             std::bind_front(bind_prepared, std::cref(prepared)), session_);
    prepared.is_reusable = is_reusable && !prepared.view_plan && !prepared.denial &&
                           !prepared.plan->constant_error &&
                           (!prepared.plan->depends_on_setting || prepared.custom_plans);
    prepared.catalog_number = catalog_number;
    prepared.catalog_version = session_.catalog_state().has_own_changes() ? 0 : catalog_version;
    prepared.search_path = session_.search_path();
    prepared.role = session_.current_role();
    prepared.row_security = session_.settings().hot().row_security;
    if (is_counted) count_planning(prepared, begin);
    return {};
}

Result<PreparedPtr> StatementPlanner::plan_for_arrivals(Prepared& prepared, Oid partition,
                                                        std::set<Oid> arrivals) {
    constexpr std::size_t kMaxCached = 16;
    const auto known = prepared.arrival_plans.find(partition);
    if (known != prepared.arrival_plans.end() && !is_stale(*known->second)) return known->second;
    const PreparedPtr made = unplanned_copy(prepared);
    made->arrivals = std::move(arrivals);
    TRY(plan(*made));
    if (made->denial) return made->denial->clone();
    if (prepared.arrival_plans.size() >= kMaxCached) prepared.arrival_plans.clear();
    // The copy has the literals of this execution as constants.
    if (prepared.parameter_origin != ParameterOrigin::kLiterals)
        prepared.arrival_plans[partition] = made;
    return made;
}

Status StatementPlanner::plan_for_past(Prepared& prepared, Timestamp moment) {
    SessionCatalog& catalog = session_.catalog_state();
    const bool hides_own_changes = prepared.as_of && catalog.has_own_changes();
    if (moment.value >= session_.catalog().read_at() && !hides_own_changes) return {};
    auto has_written = [&](const RelationDescriptor& table) {
        return !prepared.as_of && session_.transaction().has_written_in(
                                      KeySpan::of_prefix(index_prefix(table.storage)));
    };
    const CatalogPtr then = TRY(catalog.at(moment));
    if (prepared.as_of)
        for (const TableUse& use : prepared.tables)
            TRY(check_readable_as_of(*use.table, *catalog.current(), *then));
    CatalogPtr past = catalog_as_of(catalog.current(), *then, has_written);
    if (past == catalog.current()) return {};
    const std::vector<ResultField> told = prepared.fields;
    const ScopedValue may_change(prepared.fixed_result, false);
    const ScopedValue<CatalogPtr> newest = catalog.replaced_by(std::move(past));
    TRY(plan(prepared));
    if (prepared.denial) return prepared.denial->clone();
    if (same_types(told, prepared.fields)) return {};
    return Error(prepared.as_of ? SqlState::kFeatureNotSupported : SqlState::kSerializationFailure,
                 "cannot read a column as of an earlier time: its type has changed since then");
}

bool StatementPlanner::is_stale(const Prepared& prepared) {
    const Catalog& catalog = session_.catalog();
    const bool same_catalog =
        session_.catalog_state().has_own_changes() || prepared.catalog_version == 0
            ? prepared.catalog_number == catalog.number()
            : prepared.catalog_version == catalog.version();
    return !same_catalog || prepared.search_path != session_.search_path() ||
           prepared.role != session_.current_role() ||
           prepared.row_security != session_.settings().hot().row_security;
}

std::vector<Oid> types_of(std::span<const Value> values) {
    std::vector<Oid> types;
    for (const Value& value : values) types.push_back(value.type().oid);
    return types;
}

}  // namespace aerolith
