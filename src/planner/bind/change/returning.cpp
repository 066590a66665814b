#include "planner/bind/change/returning.h"

#include "planner/bind/change/target.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/query/plain_select.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

Status add_row_versions(const ast::Returning& syntax, Scope& scope,
                        const RowVersionMaker& make_version) {
    // An explicit alias hides a default one, so the explicit ones go first.
    for (const bool is_explicit : {true, false}) {
        for (const bool is_old : {true, false}) {
            std::string_view alias = is_old ? syntax.old_alias : syntax.new_alias;
            if (alias.empty() == is_explicit) continue;
            if (!is_explicit) alias = is_old ? "old" : "new";
            if (TRY(scope.find_table("", alias, -1)).table) {
                if (!is_explicit) continue;
                return error(SqlState::kDuplicateAlias,
                             "table name \"{}\" specified more than once", alias);
            }
            ScopeTable version = TRY(make_version(is_old, alias));
            version.alias = alias;
            version.schema.clear();
            version.is_row_version = true;
            scope.tables.push_back(std::move(version));
        }
    }
    return {};
}

/// Points `entry` at the row as it was before the change, if the statement can have such a row.
void show_old_row(BindContext& context, LogicalModify& modify, ScopeTable& entry) {
    std::vector<ScanColumn>* row = &modify.returning.existing;
    if (modify.kind != LogicalKind::kInsert) {
        row = entry.scan ? &entry.scan->columns : &entry.family->columns;
        if (entry.system) entry.system = row;
    } else if (modify.as<LogicalInsert>().conflict.action == ConflictClause::Action::kUpdate) {
        *row = row_columns(context, *modify.table);
        for (const ScanColumn& column : *row)
            context.uses.remember_source(column.id, modify.table->oid, column.number);
        modify.returning.action = context.new_column();
        entry.system = nullptr;
    } else {
        return;
    }
    for (std::size_t i = 0; i < entry.columns.size(); ++i) entry.columns[i].id = (*row)[i].id;
}

ScopeTable returned_version(BindContext& context, LogicalModify& modify, ScopeTable entry,
                            bool is_old) {
    modify.returning.has_versions = true;
    if (is_old) show_old_row(context, modify, entry);
    if (const ColumnId action = modify.returning.action)
        entry.presence = make_comparison("<>", make_column(action, {type_oid::kText}),
                                         make_constant(Value::text(is_old ? "INSERT" : "DELETE")));
    else if (modify.kind == (is_old ? LogicalKind::kInsert : LogicalKind::kDelete))
        entry.presence = make_constant(Value::boolean(false));
    // Even a row that never exists refers to its columns, so that they need the SELECT privilege.
    for (ScopeColumn& column : entry.columns) column.value = entry.if_present(column.reference());
    return entry;
}

}  // namespace

Result<std::vector<ProjectItem>> bind_returning_list(BindContext& context,
                                                     const ast::Returning& syntax, Scope& scope,
                                                     const RowVersionMaker& make_version) {
    const auto bind = [&] {
        return bind_target_list(context, syntax.targets, scope, ExprPlace::kReturning);
    };
    std::optional<Error> failure;
    if (syntax.old_alias.empty() && syntax.new_alias.empty()) {
        auto plain = bind();
        if (plain.ok() || (plain.error().state() != SqlState::kUndefinedTable &&
                           plain.error().state() != SqlState::kUndefinedColumn))
            return plain;
        failure = plain.take_error();
    }
    TRY(add_row_versions(syntax, scope, make_version));
    auto items = bind();
    // The first error has the better hint for a misspelt column, which now has three candidates.
    if (failure && !items.ok() && failure->reason() == ErrorReason::kNoSuchColumn &&
        items.error().reason() == ErrorReason::kNoSuchColumn &&
        items.error().diagnostic().position == failure->diagnostic().position)
        return std::move(*failure);
    return items;
}

void show_written_row(BindContext& context, LogicalModify& modify, Scope& scope) {
    ScopeTable& target = scope.tables.front();
    std::map<ColumnId, ColumnId> renamed;
    for (std::size_t i = 0; i < modify.row.size(); ++i) {
        const ScanColumn& written = modify.row[i];
        context.uses.remember_source(written.id, modify.table->oid, written.number);
        renamed[std::exchange(target.columns[i].id, written.id)] = written.id;
    }
    for (Scope::Visible& visible : scope.visible) {
        if (visible.expr->kind != ExprKind::kColumn) continue;
        if (auto new_id = renamed.find(visible.expr->column()); new_id != renamed.end())
            visible.expr->payload.emplace<ColumnId>(new_id->second);
    }
    if (target.system) target.system = &modify.system;
}

Status bind_returning(BindContext& context, const ast::Returning& syntax, LogicalModify& modify,
                      Scope& scope, BoundStatement& bound, std::size_t target) {
    if (syntax.targets.empty()) return {};
    const auto make_version = [&](bool is_old, std::string_view) -> Result<ScopeTable> {
        return returned_version(context, modify, scope.tables[target], is_old);
    };
    modify.returning.present = true;
    modify.returning.items = TRY(bind_returning_list(context, syntax, scope, make_version));
    std::vector<OutputColumn> columns;
    for (const ProjectItem& item : modify.returning.items) {
        columns.push_back(item.column);
        if (item.expr->kind == ExprKind::kColumn)
            context.uses.copy_source(item.expr->column(), item.column.id);
    }
    bound.fields = context.uses.fields_of(columns);
    bound.returns_rows = true;
    return {};
}

}  // namespace aerolith
