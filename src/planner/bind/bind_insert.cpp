#include "planner/bind/family_binder.h"
#include "planner/bind/rule_binder.h"
#include "planner/bind/select_level.h"
#include "planner/bind/target_columns.h"
#include "planner/bind/views/view_change.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

void add_row_to_scope(const std::vector<ScanColumn>& row, std::string alias, bool unqualified,
                      Scope& scope) {
    ScopeTable entry;
    entry.alias = std::move(alias);
    for (const ScanColumn& column : row) {
        entry.columns.push_back({column.name, column.id, column.type, scope.tables.size()});
        if (unqualified)
            scope.visible.push_back({column.name, make_column(column.id, column.type)});
    }
    scope.tables.push_back(std::move(entry));
}

Error generated_given(const ColumnDescriptor& column) {
    return error(SqlState::kGeneratedAlways, "cannot insert a non-DEFAULT value into column \"{}\"",
                 column.name)
        .detail(fmt::format("Column \"{}\" is a generated column.", column.name));
}

Error identity_given(const ColumnDescriptor& column) {
    return error(SqlState::kGeneratedAlways, "cannot insert a non-DEFAULT value into column \"{}\"",
                 column.name)
        .detail(fmt::format("Column \"{}\" is an identity column defined as GENERATED ALWAYS.",
                            column.name))
        .hint("Use OVERRIDING SYSTEM VALUE to override.");
}

bool is_plain_values(const ast::SelectStatement& source) {
    return !source.values.empty() && source.order_by.empty() && !source.limit && !source.offset &&
           !source.with;
}

Status check_width(std::size_t width, int location, std::size_t columns,
                   ast::List<ast::AssignmentTarget> named) {
    if (width > columns) {
        return error(SqlState::kSyntaxError, "INSERT has more expressions than target columns")
            .at(location);
    }
    if (width < columns && !named.empty()) {
        return error(SqlState::kSyntaxError, "INSERT has more target columns than expressions")
            .at(named[width].location);
    }
    return {};
}

}  // namespace

/// One row of VALUES, for the table's columns of these numbers.
Result<std::vector<ExprPtr>> Binder::bind_inserted_row(ast::ExprList written,
                                                       const InsertedColumns& to,
                                                       const Scope& scope, ExprPlace place) {
    // Beside each other: what is written for a column, and its value if that is row.*.
    std::vector<const ast::Expr*> row;
    std::vector<ExprPtr> fields;
    for (const ast::Expr* expr : written) {
        if (ExprPtr star = TRY(bind_row_star(*expr, scope, place)))
            std::ranges::move(star->children, std::back_inserter(fields));
        else
            fields.emplace_back();
        row.resize(fields.size(), expr);
    }
    const std::size_t columns = to.targets.size();
    TRY(check_width(row.size(), row.size() > columns ? row[columns]->location : -1, columns,
                    to.named));
    std::vector<ExprPtr> values;
    for (std::size_t i = 0; i < row.size(); ++i) {
        const ColumnDescriptor& column = to.targets[i];
        if (is_default(*row[i]) && !to.named.empty() && !to.named[i].steps.empty())
            return Error(SqlState::kFeatureNotSupported, "cannot set a subfield to DEFAULT")
                .at(row[i]->location);
        if (is_default(*row[i])) {
            values.push_back(TRY(bind_default(column)));
            continue;
        }
        if (column.identity == 'a' && to.overriding == ast::Overriding::kNone)
            return identity_given(column);
        if (column.generated) return generated_given(column);
        if (column.identity && to.overriding == ast::Overriding::kUser) {
            values.push_back(TRY(bind_default(column)));
            continue;
        }
        if (!fields[i]) fields[i] = TRY(bind_expr(*row[i], scope, place));
        values.push_back(TRY(assign(std::move(fields[i]), column)));
    }
    return values;
}

Result<std::vector<std::int16_t>> Binder::insert_columns(const RelationDescriptor& table,
                                                         ast::List<ast::AssignmentTarget> columns) {
    std::vector<std::int16_t> numbers;
    if (columns.empty()) {
        for (const ColumnDescriptor& column : table.columns) {
            if (!column.dropped) numbers.push_back(column.number);
        }
        return numbers;
    }
    for (const ast::AssignmentTarget& target : columns) {
        const ColumnDescriptor* column = table.find_column(target.column);
        if (!column) return undefined_target_column(table, target.column, target.location);
        const auto before = std::ranges::find(numbers, column->number);
        // Parts of one column may be given one by one.
        const bool may_repeat =
            before != numbers.end() && !target.steps.empty() &&
            !columns[static_cast<std::size_t>(before - numbers.begin())].steps.empty();
        if (before != numbers.end() && !may_repeat) {
            return error(SqlState::kDuplicateColumn, "column \"{}\" specified more than once",
                         target.column)
                .at(target.location);
        }
        numbers.push_back(column->number);
    }
    return numbers;
}

Result<std::vector<ColumnDescriptor>> Binder::insert_targets(
    const RelationDescriptor& table, const std::vector<std::int16_t>& numbers,
    ast::List<ast::AssignmentTarget> named) const {
    std::vector<ColumnDescriptor> targets;
    for (std::size_t i = 0; i < numbers.size(); ++i) {
        targets.push_back(table.column(numbers[i]));
        if (named.empty() || named[i].steps.empty()) continue;
        const PartTarget part{targets.back().name, named[i].location, &named[i].steps.back()};
        targets.back().type = TRY(type_of_part(targets.back().type, named[i].steps, part));
    }
    return targets;
}

/// The rows to insert and, for each target column, its value over them (null: DEFAULT for every
/// row).
Result<LogicalPtr> Binder::insert_source(const ast::InsertStatement& statement,
                                         const RelationDescriptor& table,
                                         const std::vector<std::int16_t>& columns,
                                         std::vector<ExprPtr>& values) {
    const ast::SelectStatement& source = *statement.source;
    std::vector<ColumnDescriptor> targets = TRY(insert_targets(table, columns, statement.columns));
    if (!is_plain_values(source)) {
        SelectOutput output = TRY(bind_select(source, rules_->outer_scope(), false));
        int location =
            output.columns.size() > columns.size() && source.targets.size() > columns.size()
                ? source.targets[columns.size()].location
                : -1;
        TRY(check_width(output.columns.size(), location, columns.size(), statement.columns));
        for (std::size_t i = 0; i < output.columns.size(); ++i) {
            const OutputColumn& column = output.columns[i];
            const ColumnDescriptor& target = targets[i];
            ExprPtr value =
                make_column(column.id, column.type,
                            i < source.targets.size() ? source.targets[i].location : -1);
            if (column.type.oid == type_oid::kUnknown) {
                // A literal in the select list takes the target's type where it stands.
                LogicalOp* top = output.plan.get();
                while (top->kind != LogicalKind::kProject && !top->children.empty())
                    top = top->children.front().get();
                if (top->kind != LogicalKind::kProject)
                    return not_supported("an untyped literal in this INSERT ... SELECT",
                                         value->location);
                for (ProjectItem& item : static_cast<LogicalProject&>(*top).items) {
                    if (item.column.id != column.id) continue;
                    item.expr = TRY(assign(std::move(item.expr), target));
                    item.column.type = item.expr->type;
                    value->type = item.expr->type;
                }
            }
            values.push_back(TRY(assign(std::move(value), target)));
        }
        return std::move(output.plan);
    }
    auto rows = std::make_unique<LogicalValues>();

    const Scope empty(rules_->outer_scope());
    // A single row is a select list, whose functions may return sets.
    const ExprPlace place =
        source.values.size() == 1 ? ExprPlace::kInsertValues : ExprPlace::kValues;
    const SetCalls calls = set_calls_;
    const InsertedColumns to{std::move(targets), statement.columns, statement.overriding};
    for (ast::ExprList row : source.values) {
        rows->rows.push_back(TRY(bind_inserted_row(row, to, empty, place)));
        if (rows->rows.back().size() != rows->rows.front().size())
            return error(SqlState::kSyntaxError, "VALUES lists must all be the same length")
                .at(row[0]->location);
    }
    for (std::size_t i = 0; i < rows->rows.front().size(); ++i) {
        const ColumnDescriptor& column = to.targets[i];
        rows->columns.push_back(new_output(column.name, column.type));
        values.push_back(make_column(rows->columns.back().id, column.type));
    }
    if (set_calls_.count > calls.count) return plan_set_row(*rows);
    return rows;
}

Result<BoundStatement> Binder::bind_insert(const ast::InsertStatement& statement) {
    auto insert = std::make_unique<LogicalInsert>();
    insert->table = TRY(find_target(statement.relation, TriggerDescriptor::kInsert));
    const RelationDescriptor& table = *insert->table;
    insert->alias = statement.alias.empty() ? table.name : std::string(statement.alias);
    std::vector<std::int16_t> columns = TRY(insert_columns(table, statement.columns));
    access(table.oid, check_as_).needed |= privilege::kInsert;

    std::vector<ExprPtr> given;
    LogicalPtr source = std::make_unique<LogicalEmpty>();
    if (statement.source) source = TRY(insert_source(statement, table, columns, given));
    insert->given.assign(columns.begin(), columns.begin() + std::ssize(given));
    for (const ColumnDescriptor& column : table.columns) {
        if (column.dropped) continue;
        ExprPtr value;
        for (std::size_t i = 0; i < given.size(); ++i) {
            if (columns[i] != column.number) continue;
            if (!statement.columns.empty() && !statement.columns[i].steps.empty()) {
                const ast::AssignmentTarget& part = statement.columns[i];
                const PartTarget target{column.name, part.location, &part.steps.back()};
                if (!value) value = make_constant(Value::null(column.type));
                value = TRY(assign_part(std::move(value), column.type, part.steps,
                                        std::move(given[i]), target, Scope()));
                continue;
            }
            // Rows of VALUES have their defaults already.
            const bool from_values = is_plain_values(*statement.source);
            if (from_values || !column.identity || statement.overriding != ast::Overriding::kUser)
                value = std::move(given[i]);
            if (column.generated && !from_values) return generated_given(column);
            if (column.identity == 'a' && statement.overriding == ast::Overriding::kNone &&
                !from_values) {
                return identity_given(column);
            }
        }
        if (!value) value = TRY(bind_default(column));
        insert->values.push_back({column.number, std::move(value)});
    }
    insert->row = row_columns(table);
    insert->children.push_back(rules_->for_outer_rows(std::move(source)));
    BoundStatement bound;
    Scope scope;
    add_row_to_scope(insert->row, insert->alias, true, scope);
    scope.tables.back().source = table.oid;
    if (table.kind == RelationKind::kTable) scope.tables.back().system = &insert->system;
    if (statement.alias.empty()) scope.tables.back().schema = schema_name(table);
    for (const ScanColumn& column : insert->row)
        remember_source(column.id, table.oid, column.number);
    if (statement.on_conflict) TRY(bind_on_conflict(*statement.on_conflict, *insert));
    TRY(bind_returning(statement.returning, *insert, scope, bound));
    TRY(ViewChange(*this, *insert, nullptr, statement.on_conflict).rewrite());
    if (!rules_->is_replaced()) TRY(FamilyBinder(*this).route_rows(*insert));
    bound.plan = std::move(insert);
    return bound;
}

/// Unique indexes over exactly the columns and expressions named; a partial one when its predicate
/// is given, too.
Status Binder::infer_arbiters(const ast::OnConflict& syntax, LogicalInsert& insert) {
    const RelationDescriptor& table = *insert.table;
    std::set<std::int16_t> wanted;
    std::vector<ExprPtr> exprs, conditions;
    for (const ast::IndexElement& element : syntax.arbiter) {
        if (element.expr) {
            exprs.push_back(
                TRY(bind_table_expression(*element.expr, &table, insert.row, ExprPlace::kIndex)));
            continue;
        }
        const ColumnDescriptor* column = table.find_column(element.column);
        if (!column)
            return error(SqlState::kUndefinedColumn, "column \"{}\" does not exist", element.column)
                .at(element.location);
        wanted.insert(column->number);
    }
    if (syntax.arbiter_where) {
        ExprPtr condition = TRY(bind_table_expression(*syntax.arbiter_where, &table, insert.row,
                                                      ExprPlace::kIndexPredicate));
        split_conjunction(TRY(coercer_.coerce_to_boolean(std::move(condition), "WHERE")),
                          conditions);
    }
    auto among = [](const std::vector<ExprPtr>& list, const Expr& expr) {
        return std::ranges::any_of(list,
                                   [&](const ExprPtr& known) { return same_expr(*known, expr); });
    };
    for (const IndexDescriptor& index : table.indexes) {
        if (!index.unique || !index.valid || table.excludes(index)) continue;
        IndexExpressions bound = TRY(bind_index(table, index, insert.row));
        std::set<std::int16_t> has;
        bool fits = true;
        for (std::size_t i = 0; i < index.columns.size(); ++i) {
            if (index.columns[i].number != 0)
                has.insert(index.columns[i].number);
            else
                fits = fits && among(exprs, *bound.columns[i]);
        }
        for (const ExprPtr& part : bound.predicate) fits = fits && among(conditions, *part);
        std::erase(bound.columns, nullptr);
        for (const ExprPtr& expr : exprs) fits = fits && among(bound.columns, *expr);
        if (fits && has == wanted) insert.conflict.arbiters.push_back(index.oid);
    }
    return {};
}

Status Binder::bind_arbiters(const ast::OnConflict& syntax, LogicalInsert& insert) {
    const RelationDescriptor& table = *insert.table;

    if (!syntax.constraint.empty()) {
        const ConstraintDescriptor* constraint = table.find_constraint(syntax.constraint);
        if (!constraint) {
            return error(SqlState::kUndefinedObject,
                         "constraint \"{}\" for table \"{}\" does not exist", syntax.constraint,
                         table.name)
                .at(syntax.location);
        }
        if (constraint->index == kInvalidOid)
            return error(SqlState::kWrongObjectType,
                         "constraint in ON CONFLICT clause has no associated index");
        if (constraint->kind == 'x' && syntax.do_update) {
            return error(SqlState::kWrongObjectType,
                         "ON CONFLICT DO UPDATE not supported with exclusion constraints");
        }
        if (constraint->deferrable) {
            return error(SqlState::kObjectNotInPrerequisiteState,
                         "ON CONFLICT does not support deferrable unique constraints/exclusion "
                         "constraints as arbiters");
        }
        insert.conflict.arbiters.push_back(constraint->index);
    } else if (!syntax.arbiter.empty()) {
        TRY(infer_arbiters(syntax, insert));
        if (insert.conflict.arbiters.empty()) {
            return error(SqlState::kInvalidColumnReference,
                         "there is no unique or exclusion constraint matching the ON CONFLICT "
                         "specification");
        }
    } else if (syntax.do_update) {
        return error(SqlState::kSyntaxError,
                     "ON CONFLICT DO UPDATE requires inference specification or constraint name")
            .hint("For example, ON CONFLICT (column_name).")
            .at(syntax.location);
    }
    for (const ConstraintDescriptor& constraint : table.constraints)
        if (!constraint.operators.empty() &&
            (insert.conflict.arbiters.empty() || insert.conflict.arbiters[0] == constraint.index))
            return not_supported(
                       "ON CONFLICT for an exclusion constraint with other operators than =")
                .hint("Name the columns of a unique key.");
    // Whether there is a conflict tells what is in these columns.
    for (Oid arbiter : insert.conflict.arbiters)
        for (const IndexColumn& column : table.find_index(arbiter)->columns)
            if (column.number > 0) access(table.oid, check_as_).selected.insert(column.number);
    return {};
}

Status Binder::bind_on_conflict(const ast::OnConflict& syntax, LogicalInsert& insert) {
    const RelationDescriptor& table = *insert.table;
    insert.conflict.action =
        syntax.do_update ? ConflictClause::Action::kUpdate : ConflictClause::Action::kNothing;
    if (!syntax.do_update) return {};
    insert.conflict.excluded = row_columns(table);
    for (const ScanColumn& column : insert.conflict.excluded)
        remember_source(column.id, table.oid, column.number);
    Scope both;
    add_row_to_scope(insert.row, insert.alias, true, both);
    if (insert.alias == table.name) both.tables.back().schema = schema_name(table);
    add_row_to_scope(insert.conflict.excluded, "excluded", true, both);
    insert.conflict.assignments = TRY(bind_assignments(syntax.assignments, table, both));

    if (syntax.where) {
        insert.conflict.where = TRY(coercer_.coerce_to_boolean(
            TRY(bind_expr(*syntax.where, both, ExprPlace::kWhere)), "WHERE"));
    }
    return {};
}

/// COPY ... WHERE: over the rows as they would be stored, defaults included.
Status Binder::keep_copied(const ast::Expr& where, LogicalInsert& insert) {
    auto rows = std::make_unique<LogicalProject>();
    std::vector<ScanColumn> columns;
    for (AssignmentTarget& value : insert.values) {
        const OutputColumn column =
            new_output(insert.table->column(value.number).name, value.expr->type);
        columns.push_back({value.number, column.id, column.name, column.type});
        rows->items.push_back({column, std::move(value.expr)});
        value.expr = make_column(column.id, column.type);
    }
    rows->children = std::move(insert.children);
    auto filter = std::make_unique<LogicalFilter>();
    split_conjunction(
        TRY(bind_table_expression(where, insert.table.get(), columns, ExprPlace::kCopyWhere)),
        filter->conditions);
    filter->children.push_back(std::move(rows));
    insert.children.clear();
    insert.children.push_back(std::move(filter));
    return {};
}

Result<LogicalPtr> Binder::bind_copy_insert(RelationPtr table,
                                            const std::vector<std::int16_t>& columns,
                                            std::vector<OutputColumn>& inputs,
                                            std::vector<TableUse>& uses, const ast::Expr* where) {
    auto insert = std::make_unique<LogicalInsert>();
    insert->table = table;
    insert->alias = table->name;
    use_table(table, TableAccess::kWrite);
    uses = tables_;
    access(table->oid, check_as_).needed |= privilege::kInsert;
    access(table->oid, check_as_).inserted.insert(columns.begin(), columns.end());
    // The child is a row source of its own, filled by the COPY stream; it stands as VALUES without
    // rows.
    auto source = std::make_unique<LogicalValues>();
    for (std::int16_t number : columns)
        source->columns.push_back(
            new_output(table->column(number).name, table->column(number).type));
    inputs = source->columns;
    for (const ColumnDescriptor& column : table->columns) {
        if (column.dropped) continue;
        ExprPtr value;
        for (std::size_t i = 0; i < columns.size(); ++i) {
            if (columns[i] == column.number)
                value = with_domain_checks(make_column(inputs[i].id, inputs[i].type));
        }
        if (!value) value = TRY(bind_default(column));
        insert->values.push_back({column.number, std::move(value)});
    }
    insert->row = row_columns(*table);
    TRY(bind_checks(*insert));
    TRY(FamilyBinder(*this).route_rows(*insert));
    insert->children.push_back(std::move(source));
    if (where) TRY(keep_copied(*where, *insert));
    if (TRY(is_secured(*table)))
        return Error(SqlState::kFeatureNotSupported,
                     "COPY FROM not supported with row-level security")
            .hint("Use INSERT statements instead.");
    return insert;
}

}  // namespace aerolith
