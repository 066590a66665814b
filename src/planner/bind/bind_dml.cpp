#include "catalog/partitions.h"
#include "common/scoped_value.h"
#include "functions/json/query_options.h"
#include "functions/misc/next_identity.h"
#include "functions/registry.h"
#include "planner/bind/collations.h"
#include "planner/bind/column_names.h"
#include "planner/bind/family_binder.h"
#include "planner/bind/rule_binder.h"
#include "planner/bind/select_level.h"
#include "types/type_info.h"

namespace aerolith {

Result<ExprPtr> Binder::assign(ExprPtr value, const ColumnDescriptor& column) {
    Oid from = value->type.oid;
    int location = value->location;
    if (!coercer_.can_coerce(from, column.type.oid, CastContext::kAssignment)) {
        return error(SqlState::kDatatypeMismatch,
                     "column \"{}\" is of type {} but expression is of type {}", column.name,
                     format_type({column.type.oid}), format_type({from}))
            .hint("You will need to rewrite or cast the expression.")
            .at(location);
    }
    return coercer_.coerce(std::move(value), column.type, CastContext::kAssignment);
}

Result<ExprPtr> Binder::assign_json_part(ExprPtr whole, ast::List<ast::IndirectionStep> steps,
                                         ExprPtr value, const PartTarget& target,
                                         const Scope& scope) {
    const Type json{type_oid::kJsonb};
    std::vector<ExprPtr> arguments;
    arguments.push_back(std::move(whole));
    arguments.push_back(TRY(convert_part(std::move(value), json, target)));
    arguments.push_back(TRY(json_subscripts(steps, scope, ExprPlace::kUpdateSource)));
    ExprPtr call = make_expr(ExprKind::kFunction, json, std::move(arguments), steps[0].location);
    call->payload = FunctionCall{.function = Registry::instance().scalar(json_function::kAssign)};
    return call;
}

Result<ExprPtr> Binder::bind_default(const ColumnDescriptor& column) {
    if (column.identity && !column.default_uses.empty()) {
        std::vector<ExprPtr> sequence;
        sequence.push_back(make_constant(Value::of<std::int32_t>(
            {type_oid::kRegclass}, static_cast<std::int32_t>(column.default_uses[0]))));
        ExprPtr next = make_expr(ExprKind::kFunction, {type_oid::kInt8}, std::move(sequence));
        next->payload = FunctionCall{Registry::instance().scalar(kNextIdentityFunction)};
        return assign(std::move(next), column);
    }
    std::string sql = column.generated ? std::string() : column.default_sql;
    // A domain may have a default, and may refuse NULL.
    for (TypePtr at = environment_.catalog.types().find(column.type.oid);
         at && at->kind == 'd' && sql.empty() && !column.generated;
         at = environment_.catalog.types().find(at->base.oid))
        sql = at->default_sql;
    if (sql.empty() && !column.generated)
        return with_domain_checks(make_constant(Value::null(column.type)));
    if (sql.empty()) return make_constant(Value::null(column.type));
    Parser parser;
    std::shared_ptr<const ast::Expr> syntax = TRY(parser.parse_expression(sql));
    Scope empty;
    ExprPtr value = TRY(bind_expr(*syntax, empty, ExprPlace::kDefault));
    value = TRY(assign(std::move(value), column));
    walk(*value, [](const Expr& node) { const_cast<Expr&>(node).location = -1; });
    return value;
}

Result<ExprPtr> Binder::bind_table_expression(const ast::Expr& syntax,
                                              const RelationDescriptor* table,
                                              const std::vector<ScanColumn>& row, ExprPlace place) {
    Scope& scope = *scopes_.emplace_back(std::make_unique<Scope>());
    if (table) {
        ScopeTable entry;
        entry.alias = table->name;
        for (const ScanColumn& column : row) {
            entry.columns.push_back({column.name, column.id, column.type, 0});
            scope.visible.push_back({column.name, make_column(column.id, column.type)});
        }
        scope.tables.push_back(std::move(entry));
    }
    Collations collations;
    if (table) {
        collations.learn(*table, row);
        for (const ColumnDescriptor& column : table->columns)
            has_collations_ |= !column.collation.empty();
    }
    // What the catalog stores knows nothing of the function that runs the statement.
    const bool sees_variables = place == ExprPlace::kParameterValue || place == ExprPlace::kOther ||
                                place == ExprPlace::kTriggerWhen;
    Variables* variables = environment_.variables;
    if (!sees_variables) environment_.variables = nullptr;
    Result<ExprPtr> result = bind_expr(syntax, scope, place);
    environment_.variables = variables;
    ExprPtr bound = TRY(std::move(result));
    if (has_collations_ && !recording_) TRY(collations.apply(bound));
    if (place == ExprPlace::kCheck) return coercer_.coerce_to_boolean(std::move(bound), "CHECK");
    if (place == ExprPlace::kTriggerWhen)
        return coercer_.coerce_to_boolean(std::move(bound), "WHEN");
    if (place == ExprPlace::kCopyWhere)
        return coercer_.coerce_to_boolean(std::move(bound), "WHERE");
    if (place == ExprPlace::kPolicy) return coercer_.coerce_to_boolean(std::move(bound), "POLICY");
    // The literal of a default or an argument takes the type it is assigned to.
    if (place == ExprPlace::kDefault || place == ExprPlace::kParameterValue ||
        place == ExprPlace::kGenerated)
        return bound;
    return coercer_.resolve_unknown(std::move(bound));
}

Status Binder::bind_generated(LogicalModify& modify) {
    for (const ColumnDescriptor& column : modify.table->columns) {
        if (column.dropped || !column.generated) continue;
        Parser parser;
        std::shared_ptr<const ast::Expr> syntax = TRY(parser.parse_expression(column.default_sql));
        ExprPtr value = TRY(
            bind_table_expression(*syntax, modify.table.get(), modify.row, ExprPlace::kGenerated));
        value = TRY(assign(std::move(value), column));
        walk(*value, [](const Expr& node) { const_cast<Expr&>(node).location = -1; });
        modify.generated.push_back({column.number, std::move(value)});
    }
    return {};
}

std::string Binder::schema_name(const RelationDescriptor& relation) const {
    const SchemaDescriptor* schema = environment_.catalog.schema(relation.schema);
    return schema ? schema->name : std::string();
}

void Binder::bind_foreign_keys(LogicalModify& modify) {
    const Catalog& catalog = environment_.catalog;
    auto add = [&](const RelationPtr& table, std::size_t position, const RelationPtr& referenced,
                   std::vector<ForeignKeyUse>& to) {
        to.push_back({table, position, referenced, schema_name(*table), schema_name(*referenced)});
    };
    const std::vector<ConstraintDescriptor>& own = modify.table->constraints;
    for (std::size_t i = 0; i < own.size() && modify.kind != LogicalKind::kDelete; ++i) {
        if (own[i].kind != 'f') {
            if (own[i].is_checked_late()) add(modify.table, i, modify.table, modify.references);
            continue;
        }
        if (RelationPtr referenced = catalog.relation(own[i].referenced_table))
            add(modify.table, i, referenced, modify.references);
    }
    for (const auto& [oid, table] : catalog.relations()) {
        for (std::size_t i = 0; i < table->constraints.size(); ++i) {
            const ConstraintDescriptor& constraint = table->constraints[i];
            if (constraint.kind == 'f' && !constraint.parent &&
                is_part_of(*modify.table, constraint.referenced_table, catalog))
                add(table, i, catalog.relation(constraint.referenced_table), modify.referenced_by);
        }
    }
}

Result<ExprPtr> Binder::bind_stored(const std::string& sql, const RelationDescriptor& table,
                                    const std::vector<ScanColumn>& row) {
    if (sql.empty()) return ExprPtr();
    const ScopedValue unnoted(notes_columns_, false);
    return bind_table_expression(*TRY(Parser().parse_expression(sql)), &table, row,
                                 ExprPlace::kIndex);
}

Status Binder::bind_checks(LogicalModify& modify) {
    const ScopedValue unnoted(notes_columns_, false);
    const auto of_views = std::ssize(modify.checks);
    TRY(bind_generated(modify));
    bind_foreign_keys(modify);
    for (const ConstraintDescriptor& constraint : modify.table->constraints) {
        if (constraint.kind != 'c') continue;
        Parser parser;
        std::shared_ptr<const ast::Expr> syntax =
            TRY(parser.parse_expression(constraint.check_sql));
        modify.checks.push_back({RowCheck::Kind::kConstraint, constraint.name,
                                 TRY(bind_table_expression(*syntax, modify.table.get(), modify.row,
                                                           ExprPlace::kCheck))});
    }
    // PostgreSQL checks constraints in the order of their names.
    std::ranges::sort(modify.checks.begin() + of_views, modify.checks.end(), {}, &RowCheck::name);
    if (modify.table->partition_key) return {};  // its route checks that
    if (ExprPtr within = TRY(bind_stored(partition_condition(*modify.table, environment_.catalog),
                                         *modify.table, modify.row)))
        modify.checks.push_back({RowCheck::Kind::kPartition, {}, std::move(within)});
    return {};
}

Status Binder::bind_returning(ast::List<ast::Target> targets, LogicalModify& modify, Scope& scope,
                              BoundStatement& bound) {
    if (targets.empty()) return {};
    Level level(scope);
    for (const ast::Target& target : targets) {
        if (const auto* ref = target.expr->try_as<ast::ColumnRef>(); ref && ref->star) {
            TRY(expand_star(*ref, scope, level.targets));
            continue;
        }
        ExprPtr expr = TRY(
            coercer_.resolve_unknown(TRY(bind_expr(*target.expr, scope, ExprPlace::kReturning))));
        std::string name =
            target.alias.empty() ? column_name_of(*target.expr) : std::string(target.alias);
        level.targets.push_back({new_output(name, expr->type), std::move(expr)});
    }
    modify.returning.present = true;
    modify.returning.items = std::move(level.targets);
    std::vector<OutputColumn> columns;
    for (const ProjectItem& item : modify.returning.items) {
        columns.push_back(item.column);
        if (item.expr->kind != ExprKind::kColumn) continue;
        if (auto source = sources_.find(item.expr->column()); source != sources_.end())
            sources_[item.column.id] = source->second;
    }
    bound.fields = fields_of(columns);
    bound.returns_rows = true;
    return {};
}

Result<BoundStatement> Binder::bind_unruled_change(const ast::Statement& statement) {
    if (const auto* insert = statement.try_as<ast::InsertStatement>()) return bind_insert(*insert);
    if (const auto* merge = statement.try_as<ast::MergeStatement>()) return bind_merge(*merge);
    return FamilyBinder(*this).bind_change(statement);
}

Result<BoundStatement> Binder::bind_change(const ast::Statement& statement) {
    const ast::WithClause* with = nullptr;
    switch (statement.kind) {
        case ast::StatementKind::kInsert:
            with = statement.as<ast::InsertStatement>().with;
            break;
        case ast::StatementKind::kUpdate:
            with = statement.as<ast::UpdateStatement>().with;
            break;
        case ast::StatementKind::kDelete:
            with = statement.as<ast::DeleteStatement>().with;
            break;
        default:
            with = statement.as<ast::MergeStatement>().with;
            if (!with || !with->recursive) break;
            return Error(SqlState::kSyntaxError,
                         "WITH RECURSIVE is not supported for MERGE statement");
    }
    std::vector<LogicalPtr> definitions;
    std::size_t visible_ctes = ctes_.size();
    if (!top_with_ && with_frames_.empty()) top_with_ = with;
    if (with) TRY(bind_with(*with, nullptr, definitions));
    RuleBinder rules(*this, statement);
    const ScopedValue of_this(rules_, &rules);
    BoundStatement bound = TRY(rules.finish(TRY(bind_unruled_change(statement)), with != nullptr));
    ctes_.resize(visible_ctes);
    bound.plan = wrap_ctes(std::move(definitions), std::move(bound.plan));
    return bound;
}

}  // namespace aerolith
