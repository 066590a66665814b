#include "session/routines/function_sql.h"

#include "catalog/tree_codec.h"
#include "executor/foreign_keys/foreign_keys.h"
#include "functions/text/text_functions.h"
#include "planner/bind/stored/stored_trees.h"
#include "planner/physical/plan.h"
#include "planner/planner.h"
#include "runtime/stack_depth.h"
#include "session/backend/backend.h"
#include "session/routines/kept_rows.h"
#include "session/routines/routine_calls.h"
#include "session/run/embedded_statements.h"
#include "session/run/queries.h"
#include "session/statements/session_statements.h"
#include "types/own/own_types.h"
#include "types/record/record.h"
#include "types/type_info.h"

namespace aerolith {

ReadyExpression::ReadyExpression(std::shared_ptr<const Expr> expr) : expr_(std::move(expr)) {
    walk(*expr_, [&](const Expr& node) {
        calls_routines_ |=
            (node.kind == ExprKind::kFunction && node.call().function->routine) ||
            (node.kind == ExprKind::kAnyAll && node.get<AnyAllCall>().comparison->routine);
    });
    is_volatile_ = volatility_of(*expr_) == Volatility::kVolatile;
}

ScalarTree* ReadyExpression::scalar_tree() {
    // The buffers of a tree pay only for an expression that runs repeatedly.
    constexpr std::size_t kRunsBeforeTree = 3;
    if (!tree_ && ++runs_ == kRunsBeforeTree) tree_ = ScalarTree::compile(*expr_);
    return tree_.get();
}

Result<Value> ReadyExpression::evaluate(FunctionSql& sql, const std::vector<Value>& variables,
                                        bool reads_as_caller) {
    if (ScalarTree* tree = scalar_tree()) {
        Value value;
        TRY(tree->evaluate(variables, sql.eval(), value));
        return value;
    }
    if (calls_routines_ || is_volatile_) TRY(sql.may_act());
    const FunctionSql::OwnSnapshot snapshot(sql, calls_routines_ && !reads_as_caller);
    Instance instance;
    if (!idle_.empty()) {
        instance = std::move(idle_.back());
        idle_.pop_back();
    }
    if (!instance.evaluator || instance.epoch != sql.epoch()) {
        instance.evaluator.reset();
        instance.epoch = sql.epoch();
        instance.context = sql.expression_context();
        instance.evaluator = make_evaluator(*expr_, *instance.context);
    }
    instance.context->variables = &variables;
    Vector result = TRY(instance.evaluator->evaluate(single_row()));
    Value value = result.value(0);
    value.set_type(expr_->type);
    idle_.push_back(std::move(instance));
    return value;
}

FunctionSql::OwnSnapshot::OwnSnapshot(FunctionSql& sql, bool is_needed) {
    if (!is_needed) return;
    session_ = &sql.session_;
    before_ = session_->frame().snapshot;
    if (const Result<Snapshot> now = session_->transaction_state().begin_statement({}, true);
        now.ok())
        session_->frame().snapshot = *now;
}
FunctionSql::OwnSnapshot::~OwnSnapshot() {
    if (session_) session_->frame().snapshot = before_;
}

Status FunctionSql::may_act() const {
    if (!is_quiet) return {};
    return Error(SqlState::kInternalError, "cannot access data or cause side effects during speculative trigger execution");
}

EvalContext& FunctionSql::eval() {
    return session_.eval();
}
Result<Value> FunctionSql::call(const Routine& routine, std::span<Value> arguments, Type result) {
    return calls_.call_one(routine, arguments, result);
}
BindEnvironment FunctionSql::bind_environment() {
    return session_.bind_environment();
}
std::uint64_t FunctionSql::epoch() const {
    return session_.transaction_state().count();
}

Result<PreparedPtr> FunctionSql::prepare(const std::string& text, Variables& variables,
                                         Type wanted) {
    std::vector<RawStatement> statements = TRY(Parser().parse(text));
    if (statements.size() != 1)
        return Error(SqlState::kSyntaxError,
                     statements.empty() ? "missing expression"
                                        : "cannot insert multiple commands into a statement");
    PreparedPtr prepared =
        TRY(make_embedded(statements.front(), text, variables, wanted, session_));
    if (prepared->kind == ast::StatementKind::kExplain ||
        prepared->kind == ast::StatementKind::kShow) {
        Session::StatementDescription description;
        describe_session_statement(*statements.front().statement, session_, description);
        prepared->returns_rows = true;
        prepared->fields = std::move(description.fields);
    }
    return prepared;
}

Result<PreparedPtr> FunctionSql::prepare(const StoredTree& statement, Variables& variables) {
    const std::shared_ptr<const ast::Statement> root = TRY(decode_statement(statement->nodes));
    return make_embedded({root, root->kind}, {}, variables, {}, session_, statement);
}

Result<FunctionSql::Condition> FunctionSql::prepare_condition(const BoundTree& tree,
                                                              const RelationDescriptor& table) {
    const SessionEval::Away away = session_.away();
    BindEnvironment environment = bind_environment();
    BoundStatement bound = TRY(bind_stored_condition(tree, table, environment));
    Prepared prepared;
    prepared.is_query = true;
    prepared.plan = plan_statement(bound, eval());
    if (prepared.plan->constant_error) return prepared.plan->constant_error->clone();
    std::shared_ptr<const Expr> condition = lone_expression(prepared);
    ASSERT(condition);
    return Condition{std::make_shared<ReadyExpression>(std::move(condition)),
                     std::move(bound.routines)};
}

bool FunctionSql::is_current(const Prepared& prepared) {
    return prepared.catalog_number == session_.catalog().number() &&
           prepared.role == session_.current_role() &&
           prepared.search_path == session_.search_path();
}

std::shared_ptr<const Expr> FunctionSql::lone_expression(const Prepared& prepared) {
    if (!prepared.is_query || !prepared.plan || prepared.plan->constant_error ||
        prepared.plan->correlation_count > 0)
        return nullptr;
    const PhysicalNode* node = prepared.plan->root.get();
    if (node->kind != PlanKind::kProject || node->child().kind != PlanKind::kEmpty) return nullptr;
    const auto& project = static_cast<const PhysicalProject&>(*node);
    if (project.exprs.size() != 1 || contains_kind(*project.exprs[0], ExprKind::kSubquery))
        return nullptr;
    return {prepared.plan, project.exprs[0].get()};
}

std::unique_ptr<ExecContext> FunctionSql::expression_context() {
    return std::make_unique<ExecContext>(session_.exec_context(session_.transaction().snapshot()));
}

Result<std::uint64_t> FunctionSql::run(Prepared& prepared, const std::vector<Value>& variables,
                                       bool reads_as_caller, PushTarget& target,
                                       const RowsByNumber* rows) {
    TRY(may_act());
    if (!prepared.is_query && prepared.returns_rows)
        return push_answer(prepared, variables, target);
    return run_embedded(prepared, variables, reads_as_caller, target, rows, session_);
}

Result<bool> FunctionSql::read(std::string_view sql, std::span<const Oid> columns,
                               const std::function<Status(const Chunk&)>& each) {
    struct : Variables {
        Result<std::optional<Variable>> find(std::span<const std::string_view>) override {
            return std::optional<Variable>();
        }
    } none;
    struct Rows final : PushTarget {
        explicit Rows(const std::function<Status(const Chunk&)>& each) : each(each) {}
        Result<bool> push(Chunk& chunk) override {
            TRY(each(chunk));
            return true;
        }
        const std::function<Status(const Chunk&)>& each;
    } rows(each);
    TRY(check_stack_depth());
    TRY(may_act());
    Result<PreparedPtr> prepared = prepare(std::string(sql), none);
    if (!prepared.ok()) {
        Diagnostic& diagnostic = prepared.error().diagnostic();
        diagnostic.internal_query = sql;
        diagnostic.internal_position = std::exchange(diagnostic.position, -1);
        return prepared.take_error();
    }
    auto type_of = [](const ResultField& field) { return base_type(field.type).oid; };
    if (!std::ranges::equal((*prepared)->fields, columns, {}, type_of)) return false;
    (*prepared)->variables = &none;  // in case it must be replanned
    TRY(run(**prepared, {}, true, rows));
    return true;
}

Result<std::string> FunctionSql::run_other(Prepared& prepared, Variables& names,
                                           const std::vector<Value>& variables, Client& client) {
    TRY(may_act());
    return run_embedded_utility(prepared, {&names, &variables}, client, session_);
}
std::vector<std::size_t> FunctionSql::call_outputs() {
    return std::exchange(call_outputs_, {});
}

Result<std::string> FunctionSql::open(PreparedPtr prepared, std::vector<Value> variables,
                                      std::string name, std::optional<bool> scroll,
                                      bool is_positioned) {
    TRY(may_act());
    if (name.empty()) name = session_.portals().new_name();
    if (session_.portals().contains(name))
        return error(SqlState::kDuplicateCursor, "cursor \"{}\" already in use", name);
    auto portal = std::make_shared<Portal>();
    portal->name = name;
    portal->statement = std::move(prepared);
    portal->parameters = std::move(variables);
    portal->is_cursor = true;
    portal->is_positioned = is_positioned;
    portal->scrollable = scroll.value_or(false);
    portal->no_scroll = scroll && !*scroll;
    portal->creation_time = session_.eval().clock_time();
    if (portal->statement->is_query)
        TRY(open_cursor(*portal, session_));
    else
        TRY(keep_answer(*portal));
    session_.portals().add(std::move(portal));
    return name;
}

Result<std::uint64_t> FunctionSql::push_answer(Prepared& prepared,
                                               const std::vector<Value>& variables,
                                               PushTarget& target) {
    struct PushedRows final : KeptRows {
        explicit PushedRows(PushTarget& target) : target(target) {}
        Status send_rows(const Chunk& rows, std::span<const ValueFormat>) override {
            Chunk chunk = rows;
            count += rows.size;
            if (wants_more) wants_more = TRY(target.push(chunk));
            return {};
        }
        PushTarget& target;
        bool wants_more = true;
    } rows(target);
    TRY(run_other(prepared, *prepared.variables, variables, rows));
    return rows.count;
}

Status FunctionSql::keep_answer(Portal& portal) {
    portal.rows = session_.new_cursor_rows();
    CollectTarget answer;
    TRY(push_answer(*portal.statement, portal.parameters, answer));
    for (const Chunk& chunk : answer.chunks) TRY(portal.rows->add(chunk));
    return portal.rows->finish();
}

void FunctionSql::keep_beyond_transaction(const std::string& cursor) {
    session_.portals().all().at(cursor)->is_read_by_loop = true;
}

Result<Chunk> FunctionSql::fetch(const std::string& cursor, std::uint64_t rows) {
    TRY(may_act());
    // A reference, in case it is closed meanwhile
    const PortalPtr portal = TRY(session_.portals().find(cursor));
    if (portal->run) {
        Chunk next = TRY(fetch_rows(*portal->run, rows, session_));
        return std::move(portal->pass(next));
    }
    // The cursor was materialized when its transaction ended.
    CursorRows& kept = *portal->rows;
    const std::uint64_t first = kept.position() + 1;
    rows = std::min(rows, kept.size() - std::min(kept.position(), kept.size()));
    Chunk all;
    TRY(kept.send(first, 1, std::min<std::uint64_t>(rows, kVectorSize), [&](Chunk& chunk) {
        if (all.size > 0) return Status();  // leave the next page for the next fetch
        all = chunk;
        portal->pass(all);
        kept.move_to(kept.position() + chunk.size);
        return Status();
    }));
    return all;
}

Status FunctionSql::close(const std::string& cursor) {
    TRY(may_act());
    return session_.portals().close_cursor(cursor);
}

Result<FunctionSql::Fetched> FunctionSql::move(const std::string& cursor, std::string_view verb,
                                               const std::string& direction) {
    TRY(may_act());
    const std::string text =
        fmt::format("{} {} FROM {}", verb, direction, quoted_name(cursor, true));
    const std::vector<RawStatement> parsed = TRY(Parser().parse(text));
    Prepared prepared;
    prepared.raw = parsed.front();
    prepared.text = text;
    KeptRows kept;
    const std::string tag = TRY(run_embedded_utility(prepared, {}, kept, session_));
    Fetched fetched;
    fetched.fields = std::move(kept.fields);
    fetched.count = std::stoull(tag.substr(tag.rfind(' ') + 1));
    if (!kept.rows.empty()) fetched.row = std::move(kept.rows.front());
    return fetched;
}

Coercer FunctionSql::coercer(ParameterTypes& parameters) {
    return {session_.eval(),
            parameters,
            {session_.catalog(), session_.search_path(),
             keep_in(cast_functions_, {session_.catalog(), session_.database()},
                     session_.current_role())}};
}

Result<Value> FunctionSql::convert(Value value, Type to) {
    const Type from = value.type();
    const bool same = from.oid == to.oid && (to.typmod < 0 || from.typmod == to.typmod);
    if (same || to.oid == kInvalidOid) return value;
    if (to.oid == type_oid::kRecord) {
        if (value.is_null()) return Value::null(to);
        if (type_info(base_type(from).oid).kind == 'c') return value;
        return Error(SqlState::kDatatypeMismatch,
                     "cannot return non-composite value from function returning composite type");
    }
    const TypeInfo& info = type_info(to.oid);
    if (value.is_null() && info.kind != 'd') return Value::null(to);
    const TypeInfo& base = type_info(base_type(to).oid);
    const TypeInfo* given = find_type(base_type(from).oid);
    if (base.kind == 'c' && !value.is_null() && given && given->oid != base.oid &&
        (given->oid == type_oid::kRecord || given->kind == 'c')) {
        value = TRY(convert_row(value, {base.oid}));
        return base.oid == to.oid ? Result<Value>(std::move(value)) : convert(std::move(value), to);
    }
    if (const std::uint64_t now = session_.catalog().number(); now != conversions_catalog_) {
        conversions_.clear();
        cast_functions_.clear();
        conversions_catalog_ = now;
    }
    auto& conversion = conversions_[{from.oid, {to.oid, to.typmod}}];
    if (!conversion) {
        ParameterTypes parameters({from.oid}, false);
        const Coercer coercer = this->coercer(parameters);
        auto parameter = std::make_unique<Expr>(ExprKind::kParameter, Type{from.oid});
        parameter->payload = ParameterRef{0};
        const bool assigns = coercer.can_coerce(from.oid, to.oid, CastContext::kAssignment);
        ExprPtr converted;
        if (assigns) {
            converted = TRY(coercer.coerce(std::move(parameter), to, CastContext::kAssignment));
        } else {
            parameter = TRY(
                coercer.coerce(std::move(parameter), {type_oid::kText}, CastContext::kExplicit));
            converted = TRY(coercer.coerce(std::move(parameter), to, CastContext::kExplicit));
        }
        conversion =
            std::make_shared<ReadyExpression>(std::shared_ptr<const Expr>(std::move(converted)));
    }
    const std::shared_ptr<ReadyExpression> kept = conversion;
    const std::vector<RoutinePtr> called = cast_functions_;
    return kept->evaluate(*this, {std::move(value)});
}

/// Converts a row field by field.
Result<Value> FunctionSql::convert_row(const Value& row, Type to) {
    const std::vector<RowTypeField> wanted = row_type_fields(type_info(to.oid));
    const std::vector<RecordField> given = read_record(row.as<std::string_view>());
    if (given.size() != wanted.size())
        return Error(SqlState::kDatatypeMismatch,
                     "returned record type does not match expected record type")
            .detail(fmt::format(
                "Number of returned columns ({}) does not match expected column count ({}).",
                given.size(), wanted.size()));
    RecordBuilder builder(wanted.size());
    for (std::size_t i = 0; i < wanted.size(); ++i) {
        const Type type{given[i].type};
        Value field = given[i].is_null
                          ? Value::null(type)
                          : Value::from(type, physical_of_type(type.oid), given[i].value);
        field = TRY(convert(std::move(field), wanted[i].type));
        field.set_type(wanted[i].type);
        builder.add(wanted[i].name, Vector::constant(field), 0);
    }
    return Value::of<std::string_view>(to, builder.bytes());
}

std::size_t FunctionSql::begin_subtransaction() {
    return session_.transaction_state().add_savepoint("");
}
Status FunctionSql::end_subtransaction(std::size_t subtransaction, bool undo) {
    Status undone = undo ? session_.transaction_state().roll_back_to(subtransaction) : Status();
    session_.transaction_state().release(subtransaction);
    return undone;
}
Status FunctionSql::end_transaction(bool commit, bool chain) {
    TRY(may_act());
    return end_transaction_of_procedure(commit, chain, session_);
}

}  // namespace aerolith
