#include "common/scoped_value.h"
#include "parser/ast/merge.h"
#include "planner/deparse/deparser.h"

#include <fmt/ranges.h>

namespace aerolith {

void Deparser::put_change(const QueryRecord& query) {
    const ChangeRecord& change = *query.change;
    indent_ += kStep;
    space();
    switch (change.syntax->kind) {
        case ast::StatementKind::kInsert:
            put_insert(query);
            break;
        case ast::StatementKind::kMerge:
            put_merge(query);
            break;
        default:
            put_update_or_delete(query);
    }
    if (query.visible_targets == 0) return;
    keyword(" RETURNING", -kStep, kStep, 1);
    std::vector<std::string> renamed;
    for (const ast::RelationRef& version : change.versions) {
        const auto table = query.tables.find(&version);
        if (table == query.tables.end()) continue;
        const bool is_old = &version == change.versions;
        if (const std::string& alias = aliases_[&table->second]; alias != (is_old ? "old" : "new"))
            renamed.push_back(
                fmt::format("{} AS {}", is_old ? "OLD" : "NEW", names_.quoted(alias)));
    }
    if (!renamed.empty()) out_ += fmt::format(" WITH ({})", fmt::join(renamed, ", "));
    put_targets(query, nullptr, true);
}

void Deparser::put_update_or_delete(const QueryRecord& query) {
    const ChangeRecord& change = *query.change;
    const bool updates = change.syntax->kind == ast::StatementKind::kUpdate;
    out_ += updates ? "UPDATE " : "DELETE FROM ";
    put_from_item(query, change.target);
    if (updates) {
        out_ += " SET ";
        put_assignments(change.actions.front().assignments);
    }
    put_from(query, updates ? " FROM " : " USING ");
    put_clause(" WHERE ", query.where, 1);
}

void Deparser::put_insert(const QueryRecord& query) {
    const ChangeRecord& change = *query.change;
    const TableRecord& table = query.tables.at(&change.target);
    out_ += "INSERT INTO " + shown_relation(table.relation);
    if (const std::string& alias = aliases_[&table];
        !change.target.alias.name.empty() || alias != names_.bare_relation(table.relation))
        out_ += " AS " + names_.quoted(alias);
    out_ += ' ';
    put_inserted(change.actions.front(), change.source.get(), 2);
    if (change.conflict) put_conflict(*change.conflict);
}

void Deparser::put_inserted(const ChangeRecord::Action& action, const QueryRecord* source,
                            int values_indent) {
    for (std::size_t i = 0; i < action.assignments.size(); ++i) {
        out_ += i ? ", " : "(";
        put_assigned_column(action.assignments[i]);
    }
    if (!action.assignments.empty()) out_ += ") ";
    if (action.overriding != ast::Overriding::kNone)
        out_ += action.overriding == ast::Overriding::kUser ? "OVERRIDING USER VALUE "
                                                            : "OVERRIDING SYSTEM VALUE ";
    if (source) return put_query(*source, nullptr, false, indent_);
    if (action.rows.empty()) {
        out_ += "DEFAULT VALUES";
        return;
    }
    const bool is_single = action.rows.size() == 1;
    if (is_single)
        keyword("VALUES ", -kStep, kStep, values_indent);
    else
        out_ += "VALUES ";
    for (const std::vector<ExprPtr>& row : action.rows) {
        out_ += &row == action.rows.data() ? "(" : ", (";
        for (const ExprPtr& value : row) {
            if (&value != row.data()) out_ += is_single ? ", " : ",";
            put_assigned_value(value);
        }
        out_ += ')';
    }
}

void Deparser::put_assigned_value(const ExprPtr& value) {
    if (value)
        put_list_item(*value, false);
    else
        out_ += "DEFAULT";
}

void Deparser::put_assigned_column(const ChangeRecord::Assignment& target) {
    using Kind = ast::IndirectionStep::Kind;
    out_ += names_.quoted(target.column);
    for (const ChangeRecord::Step& step : target.steps) {
        if (step.kind == Kind::kField) {
            out_ += "." + names_.quoted(step.field);
            continue;
        }
        out_ += '[';
        if (step.lower) put(*step.lower, false);
        if (step.kind == Kind::kSlice) out_ += ':';
        if (step.upper) put(*step.upper, false);
        out_ += ']';
    }
}

void Deparser::put_assignments(const std::vector<ChangeRecord::Assignment>& assignments) {
    for (std::size_t i = 0; i < assignments.size(); i += assignments[i].width) {
        const ChangeRecord::Assignment& first = assignments[i];
        if (i > 0) out_ += ", ";
        if (!first.query) {
            put_assigned_column(first);
            out_ += " = ";
            put_assigned_value(first.value);
            continue;
        }
        for (std::size_t column = 0; column < first.width; ++column) {
            out_ += column ? ", " : "(";
            put_assigned_column(assignments[i + column]);
        }
        out_ += ") = (";
        put_query(*first.query, nullptr, false, indent_);
        out_ += ')';
    }
}

void Deparser::put_conflict(const ChangeRecord::Conflict& conflict) {
    out_ += " ON CONFLICT";
    if (!conflict.constraint.empty())
        out_ += " ON CONSTRAINT " + names_.quoted(conflict.constraint);
    if (!conflict.arbiters.empty()) {
        const ScopedValue unqualified(omits_table_names_, true);
        for (const ExprPtr& element : conflict.arbiters) {
            const bool is_collated = element->kind == ExprKind::kCollate;
            const ExprPtr& key = is_collated ? element->children.front() : element;
            const bool is_bare = key->kind == ExprKind::kColumn ||
                                 (key->kind == ExprKind::kFunction && !key->call().op &&
                                  !key->call().is_cast && !key->call().sql_syntax);
            out_ += &element == conflict.arbiters.data() ? "(" : ", ";
            const std::string text = text_of([&] { put(*key, false); });
            out_ += is_bare ? text : "(" + text + ")";
            if (is_collated)
                out_ += " COLLATE " + names_.collation(element->value().as<std::string_view>());
        }
        out_ += ')';
        put_clause(" WHERE ", conflict.predicate, 1);
    }
    out_ += conflict.assignments.empty() ? " DO NOTHING" : " DO UPDATE SET ";
    put_assignments(conflict.assignments);
    put_clause(" WHERE ", conflict.where, 1);
}

void Deparser::put_merge(const QueryRecord& query) {
    using Action = ast::MergeWhen::Action;
    const ChangeRecord& change = *query.change;
    out_ += "MERGE INTO ";
    put_from_item(query, change.target);
    put_from(query, " USING ");
    put_clause(" ON ", query.where, 2);
    const ChangeRecord::Action* action = change.actions.data();
    const ast::List<ast::MergeWhen> clauses = change.syntax->as<ast::MergeStatement>().when;
    const bool names_sides = std::ranges::any_of(clauses, &ast::MergeWhen::by_source);
    for (const ast::MergeWhen& when : clauses) {
        const bool has_both = when.matched && !when.by_source;
        keyword(has_both ? " WHEN MATCHED" : " WHEN NOT MATCHED", -kStep, kStep, 2);
        if (names_sides && !has_both) out_ += when.by_source ? " BY SOURCE" : " BY TARGET";
        put_clause(" AND ", action->condition, 3);
        keyword(" THEN ", -kStep, kStep, 3);
        if (when.action == Action::kInsert) {
            out_ += "INSERT ";
            put_inserted(*action, nullptr, 5);
        } else {
            out_ += when.action == Action::kUpdate   ? "UPDATE SET "
                    : when.action == Action::kDelete ? "DELETE"
                                                     : "DO NOTHING";
            put_assignments(action->assignments);
        }
        ++action;
    }
}

}  // namespace aerolith
