#include "plpgsql/function_sql.h"

#include "ddl/catalog/catalog_view.h"
#include "planner/logical/operator_order.h"
#include "planner/physical/plan.h"
#include "planner/planner.h"
#include "plpgsql/capturing_client.h"
#include "runtime/stack_depth.h"
#include "types/record/record.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

PreparedExpression::PreparedExpression(std::shared_ptr<const Expr> expr) : expr_(std::move(expr)) {
    walk(*expr_, [&](const Expr& node) {
        calls_routines_ |=
            may_compare_user_bounds(node) ||
            (node.kind == ExprKind::kFunction && node.call().function->routine) ||
            (node.kind == ExprKind::kAnyAll && node.get<AnyAllCall>().comparison->routine);
    });
    is_volatile_ = volatility_of(*expr_) == Volatility::kVolatile;
}

ScalarTree* PreparedExpression::scalar_tree() {
    // The buffers of a tree pay only for an expression that runs repeatedly.
    constexpr std::size_t kRunsBeforeTree = 3;
    if (!tree_ && ++runs_ == kRunsBeforeTree) tree_ = ScalarTree::compile(expr_, true);
    return tree_.get();
}

Result<Value> PreparedExpression::evaluate(FunctionSql& sql, const std::vector<Value>& variables,
                                           bool reads_as_caller) {
    if (ScalarTree* tree = scalar_tree()) {
        Value value;
        TRY(tree->evaluate(variables, sql, value));
        return value;
    }
    if (calls_routines_ || is_volatile_) TRY(sql.check_not_speculative());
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
    instance.context->statement.variables = &variables;
    Vector result = TRY(instance.evaluator->evaluate(single_row()));
    Value value = result.value(0);
    value.set_type(expr_->type);
    idle_.push_back(std::move(instance));
    return value;
}

const Catalog& FunctionSql::resume_catalog() {
    return session_.catalog();
}

FunctionSql::OwnSnapshot::OwnSnapshot(FunctionSql& sql, bool is_needed) {
    if (!is_needed) return;
    sql_ = &sql;
    before_ = sql.take_own_snapshot();
}
FunctionSql::OwnSnapshot::~OwnSnapshot() {
    if (sql_) sql_->restore_snapshot(before_);
}

Status FunctionSql::check_not_speculative() const {
    if (!is_quiet) return {};
    return Error(SqlState::kInternalError,
                 "cannot access data or cause side effects during speculative trigger execution");
}

Status FunctionSql::report(plpgsql::ExtraCheck check, Error finding) {
    if (extra_checks().errors & check) return finding;
    TRY(check_not_speculative());
    finding.diagnostic().severity = Severity::kWarning;
    eval().notice(std::move(finding.diagnostic()));
    return {};
}

EvalContext& FunctionSql::eval() {
    return session_.eval();
}
void FunctionSql::dismiss_timeout() {
    session_.cancel_token().dismiss_statement_timeout();
}
BindEnvironment FunctionSql::bind_environment() {
    return session_.bind_environment();
}

bool FunctionSql::is_current(const Prepared& prepared) {
    return prepared.catalog_number == session_.catalog().number() &&
           prepared.role == session_.current_role() &&
           prepared.search_path == session_.search_path();
}

std::shared_ptr<const Expr> FunctionSql::simple_expression(const Prepared& prepared) {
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

Result<bool> FunctionSql::read(std::string_view sql, std::span<const Oid> columns,
                               const std::function<Status(const Chunk&)>& each) {
    NoVariables none;
    CallbackTarget rows([&](const Chunk& chunk) -> Result<bool> {
        TRY(each(chunk));
        return true;
    });
    TRY(check_stack_depth());
    TRY(check_not_speculative());
    Result<PreparedPtr> prepared = prepare(std::string(sql), none);
    if (!prepared.ok()) return prepared.take_error().in_query(sql);
    auto type_of = [](const ResultField& field) { return base_type(field.type).oid; };
    if (!(*prepared)->is_query) return false;
    if (!columns.empty() && !std::ranges::equal((*prepared)->fields, columns, {}, type_of))
        return false;
    (*prepared)->variables = &none;  // in case it must be replanned
    TRY(run(**prepared, {}, true, rows));
    return true;
}

std::vector<std::size_t> FunctionSql::call_outputs() {
    return std::exchange(call_outputs_, {});
}

Result<std::uint64_t> FunctionSql::push_utility_rows(Prepared& prepared,
                                                     const std::vector<Value>& variables,
                                                     PushTarget& target) {
    struct PushedRows final : CapturingClient {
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
    TRY(run_utility_statement(prepared, *prepared.variables, variables, rows));
    return rows.count;
}

Coercer FunctionSql::coercer(ParameterTypes& parameters) {
    return {session_.eval(),
            parameters,
            {session_.catalog(), session_.search_path(),
             make_routine_retainer(cast_functions_, {session_.catalog(), session_.database()},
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
            std::make_shared<PreparedExpression>(std::shared_ptr<const Expr>(std::move(converted)));
    }
    const std::shared_ptr<PreparedExpression> kept = conversion;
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
        Value field = nullable_value(type, given[i].is_null, given[i].value);
        field = TRY(convert(std::move(field), wanted[i].type));
        field.set_type(wanted[i].type);
        builder.add(wanted[i].name, Vector::constant(field), 0);
    }
    return Value::of<std::string_view>(to, builder.bytes());
}

}  // namespace aerolith
