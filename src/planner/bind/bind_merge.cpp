#include "catalog/foreign_tables.h"
#include "planner/bind/binder.h"
#include "planner/bind/family_binder.h"

namespace aerolith {
namespace {

Status check_reachable(ast::List<ast::MergeWhen> clauses) {
    bool is_decided[] = {false, false};
    for (const ast::MergeWhen& when : clauses) {
        if (is_decided[when.matched]) {
            return Error(SqlState::kSyntaxError,
                         "unreachable WHEN clause specified after unconditional WHEN clause");
        }
        is_decided[when.matched] = !when.condition;
    }
    return {};
}

/// A join without an alias has no name, whatever its tables are called.
bool goes_by(const ast::TableRef& source, const Scope& scope, std::string_view name) {
    const bool has_name = source.kind != ast::TableRefKind::kJoin || !source.alias.name.empty();
    return has_name && scope.tables.back().alias == name;
}

/// The names of both, for what is said of rows that match.
std::unique_ptr<Scope> scope_of_both(const Scope& target, const Scope& source) {
    auto both = std::make_unique<Scope>();
    for (const Scope* side : {&target, &source}) {
        both->tables.insert(both->tables.end(), side->tables.begin(), side->tables.end());
        for (const Scope::Visible& column : side->visible) both->visible.push_back(column.clone());
    }
    return both;
}

bool inserts(const LogicalMerge& merge) {
    return std::ranges::any_of(merge.actions, [](const MergeAction& action) {
        return action.kind == MergeAction::Kind::kInsert;
    });
}

}  // namespace

Status Binder::check_merge_target(const ast::RelationName& name) {
    const RelationPtr relation = TRY(find_relation(name, true));
    if (!relation || relation->kind == RelationKind::kTable) return {};
    if (relation->kind == RelationKind::kForeignTable)
        return no_handler(*relation, environment_.catalog);
    return error(SqlState::kFeatureNotSupported, "cannot execute MERGE on relation \"{}\"",
                 relation->name)
        .detail(fmt::format("This operation is not supported for {}.",
                            relation->kind == RelationKind::kView       ? "views"
                            : relation->kind == RelationKind::kSequence ? "sequences"
                                                                        : "materialized views"));
}

Result<BoundStatement> Binder::bind_merge(const ast::MergeStatement& statement) {
    TRY(check_reachable(statement.when));
    TRY(check_merge_target(statement.relation->name));
    auto merge = std::make_unique<LogicalMerge>();
    merge->table = TRY(find_target(statement.relation->name));
    const RelationDescriptor& table = *merge->table;
    if (!table.rules.empty())
        return error(SqlState::kFeatureNotSupported, "cannot execute MERGE on relation \"{}\"",
                     table.name)
            .detail("MERGE is not supported for relations with rules.");
    const bool has_members =
        !statement.relation->only && !environment_.catalog.children(table.oid).empty();
    FamilyBinder family(*this);
    Scope& target = *scopes_.emplace_back(std::make_unique<Scope>());
    if (!has_members) changed_target_ = table.oid;
    LogicalPtr target_rows =
        TRY(has_members ? family.scan_target(merge->table, *statement.relation, target)
                        : bind_relation_ref(*statement.relation, target));
    merge->alias = target.tables.front().alias;
    merge->mark = has_members ? target.tables[0].family->marks[0]
                              : mark_target(target.tables[0], RowLockStrength::kUpdate);

    Scope& source = *scopes_.emplace_back(std::make_unique<Scope>());
    source.beside = &target;
    LogicalPtr source_rows = TRY(bind_table_ref(*statement.source, source));
    if (goes_by(*statement.source, source, merge->alias)) {
        return error(SqlState::kDuplicateAlias, "name \"{}\" specified more than once",
                     merge->alias)
            .detail("The name is used both as MERGE target table and data source.");
    }
    const Scope& both = *scopes_.emplace_back(scope_of_both(target, source));
    ExprPtr condition = TRY(coercer_.coerce_to_boolean(
        TRY(bind_expr(*statement.condition, both, ExprPlace::kJoinOn)), "JOIN/ON"));
    for (const ast::MergeWhen& when : statement.when)
        merge->actions.push_back(TRY(bind_merge_when(when, table, when.matched ? both : source)));
    merge->row = row_columns(table);
    TRY(bind_checks(*merge));
    TRY(family.route_rows(*merge));
    if (has_members)
        TRY(family.add_members(*merge, target.tables.front()));
    else
        complete_mark(merge->mark, target.tables.front());

    LogicalPtr joined = join_pair(inserts(*merge) ? JoinKind::kLeft : JoinKind::kInner,
                                  std::move(source_rows), std::move(target_rows));
    split_conjunction(std::move(condition), static_cast<LogicalJoin&>(*joined).conditions);
    for (const ExprPtr& each : static_cast<LogicalJoin&>(*joined).conditions)
        merge->recheck.push_back(each->clone());
    TRY(secure_change(*merge, &target.tables.front()));
    merge->children.push_back(std::move(joined));
    BoundStatement bound;
    bound.plan = std::move(merge);
    return bound;
}

Result<MergeAction> Binder::bind_merge_when(const ast::MergeWhen& when,
                                            const RelationDescriptor& table, const Scope& scope) {
    MergeAction action;
    action.matched = when.matched;
    if (when.condition) {
        action.condition = TRY(coercer_.coerce_to_boolean(
            TRY(bind_expr(*when.condition, scope, ExprPlace::kMergeWhen)), "WHEN"));
    }
    switch (when.action) {
        case ast::MergeWhen::Action::kNothing:
            access(table.oid, check_as_).needed |= privilege::kSelect;
            break;
        case ast::MergeWhen::Action::kInsert:
            action.kind = MergeAction::Kind::kInsert;
            action.values = TRY(bind_merge_insert(when, table, scope));
            break;
        case ast::MergeWhen::Action::kUpdate:
            action.kind = MergeAction::Kind::kUpdate;
            action.values = TRY(bind_assignments(when.assignments, table, scope));
            access(table.oid, check_as_).needed |= privilege::kUpdate;
            for (const AssignmentTarget& value : action.values)
                access(table.oid, check_as_).updated.insert(value.number);
            break;
        case ast::MergeWhen::Action::kDelete:
            action.kind = MergeAction::Kind::kDelete;
            access(table.oid, check_as_).needed |= privilege::kDelete;
            break;
    }
    return action;
}

Result<std::vector<AssignmentTarget>> Binder::bind_merge_insert(const ast::MergeWhen& when,
                                                                const RelationDescriptor& table,
                                                                const Scope& scope) {
    const std::vector<std::int16_t> numbers = TRY(insert_columns(table, when.columns));
    std::vector<ExprPtr> given;
    const SetCalls calls = set_calls_;
    if (!when.values.empty()) {
        for (const ast::AssignmentTarget& target : when.columns)
            if (!target.steps.empty())
                return not_supported("assignment to a part of a column in MERGE", target.location);
        given = TRY(bind_inserted_row(
            when.values,
            {TRY(insert_targets(table, numbers, when.columns)), when.columns, when.overriding},
            scope, ExprPlace::kInsertValues));
    }
    if (set_calls_.count > calls.count) {
        return Error(SqlState::kFeatureNotSupported,
                     "set-valued function called in context that cannot accept a set")
            .at(set_calls_.last);
    }
    RelationAccess& used = access(table.oid, check_as_);
    used.needed |= privilege::kInsert;
    used.inserted.insert(numbers.begin(),
                         numbers.begin() + static_cast<std::ptrdiff_t>(given.size()));
    std::vector<AssignmentTarget> values;
    for (const ColumnDescriptor& column : table.columns) {
        if (column.dropped) continue;
        const auto at =
            static_cast<std::size_t>(std::ranges::find(numbers, column.number) - numbers.begin());
        values.push_back(
            {column.number, at < given.size() ? std::move(given[at]) : TRY(bind_default(column))});
    }
    return values;
}

/// In a WHEN condition.
Result<ExprPtr> Binder::bind_merge_column(const ast::ColumnRef& ref, const Scope& scope) {
    ExprPtr column = TRY(bind_column_ref(ref, scope));
    for (const ScopeTable& table : scope.tables) {
        for (std::size_t i = 0; table.system && i < table.system->size(); ++i) {
            const ScanColumn& known = (*table.system)[i];
            if (column->kind != ExprKind::kColumn || known.id != column->column() ||
                known.number >= 0 || known.number == kTableOidColumn)
                continue;
            return error(SqlState::kInvalidColumnReference,
                         "cannot use system column \"{}\" in MERGE WHEN condition", known.name)
                .at(ref.location);
        }
    }
    return column;
}

}  // namespace aerolith
