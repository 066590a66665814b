#include "executor/rows/index_keys.h"

#include <boost/algorithm/string/predicate.hpp>

#include "catalog/index_methods.h"
#include "catalog/key_forms.h"
#include "executor/rows/bound_index_cache.h"
#include "functions/misc/planned_calls.h"
#include "planner/bind/binder.h"
#include "planner/logical/operator_order.h"
#include "planner/physical/parallel_safety.h"
#include "types/datetime/zone.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Returns whether a user-defined function appears to handle times with the caller's abbreviations. Its body is not
/// bound here, so the decision rests on its types and its text.
bool may_use_caller_zones(const Expr& call) {
    const FunctionDescriptor& function = call.call().function->routine->descriptor;
    for (const std::string& setting : function.settings)
        if (setting.starts_with("timezone_abbreviations=")) return false;
    bool has_times = false;
    walk(call, [&](const Expr& node) { has_times |= type_info(node.type.oid).category == 'D'; });
    return has_times || function.standard_body || boost::icontains(function.body, "time");
}

/// Returns whether `node` is a call whose time zone argument may have another meaning in `set` than by default.
bool may_name_regional_zone(const Expr& node, AbbreviationSet set) {
    if (node.kind != ExprKind::kFunction) return false;
    if (node.call().function->routine)
        return is_session_routine(*node.call().function) && may_use_caller_zones(node);
    const std::string_view name = node.call().function->signature.name;
    const bool is_last = name == "date_trunc" || name == "date_add" || name == "date_subtract";
    if ((!is_last && name != "timezone") || node.children.size() != (is_last ? 3U : 2U))
        return false;
    const Expr& zone = is_last ? *node.children.back() : *node.children.front();
    if (zone.type.oid == type_oid::kInterval) return false;
    if (!zone.is_constant() || zone.value().is_null()) return true;
    const auto text = zone.value().as<std::string_view>();
    const std::optional<Zone> regional = find_zone(text, set), usual = find_zone(text);
    return regional && (!usual || regional->is_fixed() != usual->is_fixed() ||
                        regional->offset_at(0) != usual->offset_at(0));
}

/// Fails with 0A000 if `set` could change a key. An entry is deleted by computing its key again, in any session.
Status check_key_abbreviations(const IndexDescriptor& index, const std::vector<ExprPtr>& exprs,
                               AbbreviationSet set) {
    if (set == AbbreviationSet::kDefault) return {};
    bool depends = false;
    for (const ExprPtr& expr : exprs)
        walk(*expr, [&](const Expr& node) { depends |= may_name_regional_zone(node, set); });
    if (!depends) return {};
    return error(SqlState::kFeatureNotSupported,
                 "index \"{}\" can be written only with timezone_abbreviations = 'Default'",
                 index.name);
}

/// Returns whether the error is caused by a value, a domain, a name or a RAISE, and not by the transaction.
bool is_error_of_expression(const Error& failure) {
    constexpr std::string_view kClasses[] = {"22", "23", "3F", "42", "P0"};
    return std::ranges::count(kClasses, sqlstate_code(failure.state()).substr(0, 2)) > 0;
}

}  // namespace

Result<IndexExpressions> IndexKeys::bind(const IndexDescriptor& index,
                                         std::optional<Error>& denial) const {
    static const Catalog nothing;
    const Catalog& catalog = context_.session.catalog ? *context_.session.catalog : nothing;
    const Oid role = context_.session.role != kInvalidOid ? context_.session.role : table_->owner;
    const BoundIndexCache cache(catalog, *table_, index, role);
    if (const auto cached = cache.find()) return cached->clone();
    // Stored trees resolve no names, so the search path is empty.
    Parser parser;
    BindEnvironment environment{catalog, {}, {}, context_.eval, parser};
    environment.role = role;
    environment.database_oid = context_.session.database;
    environment.constrained_tables = {table_->oid};
    ParameterTypes parameters({}, false);
    std::vector<ScanColumn> row;
    for (const ColumnDescriptor& column : table_->columns) {
        if (!column.dropped)
            row.push_back(
                {column.number, static_cast<ColumnId>(row.size() + 1), column.name, column.type});
    }
    Result<IndexExpressions> as_role =
        Binder(environment, parameters).bind_index(*table_, index, row);
    if (as_role.ok()) cache.store(*as_role);
    if (as_role.ok() || as_role.error().state() != SqlState::kInsufficientPrivilege) return as_role;
    denial = as_role.take_error();
    environment.role = kBootstrapRole;
    return Binder(environment, parameters).bind_index(*table_, index, row);
}

Result<IndexKeys::Index*> IndexKeys::prepare(const IndexDescriptor& index) {
    for (auto& known : indexes_) {
        if (known->oid == index.oid) return known.get();
    }
    auto made = std::make_unique<Index>();
    IndexExpressions bound = TRY(bind(index, made->denial));
    made->oid = index.oid;
    auto evaluator = [&](ExprPtr expr) {
        rewrite(expr, [&](ExprPtr& node) {
            // The constraints of a domain may call routines too.
            made->calls_routines |=
                may_compare_user_bounds(*node) ||
                (node->kind == ExprKind::kFunction &&
                 (node->call().function->routine ||
                  node->call().function->spec->oid == kDomainValueFunction)) ||
                (node->kind == ExprKind::kAnyAll && node->get<AnyAllCall>().comparison->routine);
            if (node->kind != ExprKind::kColumn) return;
            node->kind = ExprKind::kSlot;
            node->payload.emplace<ColumnId>(node->column() - 1);
        });
        made->exprs.push_back(std::move(expr));
        return make_evaluator(*made->exprs.back(), context_);
    };
    for (ExprPtr& column : bound.columns) {
        if (column) made->columns.push_back(evaluator(std::move(column)));
    }
    for (ExprPtr& condition : bound.predicate)
        made->predicate.push_back(evaluator(std::move(condition)));
    indexes_.push_back(std::move(made));
    return indexes_.back().get();
}

bool IndexKeys::is_parallel_safe(const IndexDescriptor& index) {
    if (const auto needs_session = kind_of(index).needs_session;
        needs_session && needs_session(index))
        return false;
    if (!has_expressions(index)) return true;
    const Result<Index*> prepared = prepare(index);
    const auto uses_session = [](const Expr& node) {
        return node.kind == ExprKind::kFunction && is_session_routine(*node.call().function);
    };
    return prepared.ok() && all_parallel_safe((*prepared)->exprs) &&
           std::ranges::none_of((*prepared)->exprs,
                                [&](const ExprPtr& expr) { return any_node(*expr, uses_session); });
}

bool IndexKeys::is_pure(const IndexDescriptor& index) {
    if (!has_expressions(index)) return true;
    const Result<Index*> prepared = prepare(index);
    return prepared.ok() && !(*prepared)->calls_routines;
}

Result<IndexKeys::Values> IndexKeys::compute(const IndexDescriptor& index, const Chunk& rows,
                                             std::size_t row) {
    Values out;
    const auto has_version = [](const IndexColumn& key) { return !key.collation_version.empty(); };
    // Every writer of an entry passes here first.
    if (std::ranges::any_of(index.columns, has_version) &&
        std::ranges::count(checked_versions_, index.oid) == 0) {
        TRY(check_collation_versions(index));
        checked_versions_.push_back(index.oid);
    }
    if (!has_expressions(index)) return out;
    Index* prepared = TRY(prepare(index));
    if (prepared->denial && !is_deleted_) return prepared->denial->clone();
    TRY(check_key_abbreviations(index, prepared->exprs, context_.eval.format().abbreviations));
    const Chunk one = rows_between(rows, row, row + 1);
    // The functions of a deleted row's key run only because this store has to find the entry.
    Status evaluated = is_deleted_ && prepared->calls_routines && context_.session.internal
                           ? context_.session.internal->with_safe_search_path(
                                 [&] { return evaluate(*prepared, one, out); })
                           : evaluate(*prepared, one, out);
    if (evaluated.ok()) return out;
    if (!(is_deleted_ || ignores_predicate_) || !is_error_of_expression(evaluated.error()))
        return evaluated.take_error();
    return Values{.included = false, .is_unknown = true};
}

std::optional<std::vector<Vector>> IndexKeys::compute_all(const IndexDescriptor& index,
                                                          const Chunk& rows) {
    // The first row passes the checks that concern the whole index.
    if (rows.size == 0 || !has_expressions(index) || index.predicate || !is_pure(index) ||
        !compute(index, rows, 0).ok())
        return std::nullopt;
    Result<std::vector<Vector>> columns = evaluate_all(prepare(index).value()->columns, rows);
    return columns.ok() ? std::optional(std::move(*columns)) : std::nullopt;
}

Status IndexKeys::evaluate(const Index& index, const Chunk& row, Values& out) const {
    for (std::size_t i = 0; out.included && !ignores_predicate_ && i < index.predicate.size();
         ++i) {
        const Vector truth = TRY(index.predicate[i]->evaluate(row));
        out.included = !truth.is_null(0) && truth.at(0).as<bool>();
    }
    for (std::size_t i = 0; out.included && i < index.columns.size(); ++i)
        out.values.push_back(TRY(index.columns[i]->evaluate(row)).value(0));
    return {};
}

}  // namespace aerolith
