#include "common/scoped_value.h"
#include "functions/text/text_functions.h"
#include "parser/ast/json.h"
#include "planner/deparse/deparser.h"
#include "planner/logical/operator_order.h"

namespace aerolith {
namespace {

void trim_spaces(std::string& text) {
    while (text.ends_with(' ')) text.pop_back();
}

bool has_own_clauses(const QueryRecord& query) {
    const ast::SelectStatement& syntax = *query.syntax;
    return syntax.with || !syntax.order_by.empty() || !syntax.locking.empty() || syntax.limit ||
           syntax.offset;
}

/// Returns the names of the output columns that are not simply the input column of the same name.
std::set<std::string> shadowing_outputs(const QueryRecord& query,
                                        const std::vector<std::string>& names, const auto& labels) {
    std::set<std::string> shadowing;
    for (std::size_t i = 0; i < query.visible_targets; ++i) {
        const ProjectItem& item = query.targets[i];
        const std::string& name = i < names.size() ? names[i] : item.column.name;
        const auto label =
            item.expr->kind == ExprKind::kColumn ? labels.find(item.expr->column()) : labels.end();
        if (label == labels.end() || label->second.column != name) shadowing.insert(name);
    }
    return shadowing;
}

}  // namespace

void Deparser::space() {
    if (!is_one_line_ || !(out_.empty() || out_.ends_with(' ') || out_.ends_with('('))) out_ += ' ';
}

/// Starts a new line with `text`. `before` and `after` adjust the indentation; `plus` indents only this line.
void Deparser::keyword(std::string_view text, int before, int after, int plus) {
    if (is_one_line_) {
        if (!text.empty() && text[0] != ')') space();
        out_ += text.substr(std::min(text.find_first_not_of(' '), text.size()));
        return;
    }
    indent_ += before;
    trim_spaces(out_);
    out_ += '\n';
    constexpr int kLimit = 40;
    int amount = std::max(indent_, 0);
    if (amount >= kLimit) {
        // Limit the indentation of deeply nested queries.
        amount = kLimit + (amount - kLimit) / (kStep / 4);
        amount %= kLimit;
    }
    amount += plus;
    out_.append(static_cast<std::size_t>(amount), ' ');
    out_ += text;
    indent_ = std::max(indent_ + after, 0);
}

std::string Deparser::print(const QueryRecord& query, const std::vector<std::string>* columns) {
    // Reserve old and new, which a rewrite rule may reference.
    taken_.insert({"old", "new"});
    put_query(query, columns, true, 0);
    return std::exchange(out_, {});
}

std::string Deparser::print_in_body(const QueryRecord& query, bool as_value) {
    is_one_line_ = as_value;
    if (as_value)
        put(*query.targets.front().expr, false);
    else
        put_query(query, nullptr, false, 1);
    return std::exchange(out_, {});
}

void Deparser::put_query(const QueryRecord& query, Names columns, bool visible_names, int indent) {
    const ScopedValue outer_indent(indent_, indent);
    // As in PostgreSQL, the outermost query of a view does not qualify the columns of its only table.
    const ScopedValue unqualified(omits_table_names_,
                                  columns && !is_in_query_ && query.tables.size() == 1);
    const ScopedValue in_query(is_in_query_, true);
    const ScopedValue outer_names(taken_);
    const ScopedValue outer_ctes(cte_names_);
    for (const auto& [id, call] : query.outer_aggregates) outer_aggregates_[id] = call.get();
    name_tables(query);
    for (const auto& [id, column] : query.system_columns)
        labels_[id] = {labels_[column.second].table, column.first};
    const ScopedValue shadowed(shadowed_names_, omits_table_names_
                                                    ? shadowing_outputs(query, *columns, labels_)
                                                    : std::set<std::string>());
    put_with(query);
    bool combined = !query.branches.empty();
    if (query.change)
        put_change(query);
    else if (combined)
        put_set_operations(query, query.branches.size(), columns, visible_names);
    else
        put_select(query, columns, visible_names);
    if (!query.order.empty()) {
        keyword(" ORDER BY ", -kStep, kStep, 1);
        put_order_by(query, query.order, combined);
    }
    put_limit(query);
    put_locking(query);
}

void Deparser::put_with(const QueryRecord& query) {
    if (!query.syntax->with) return;
    const ast::WithClause& with = *query.syntax->with;
    for (const ast::CommonTableExpr& each : with.expressions) cte_names_.insert(each.name);
    indent_ += kStep;
    space();
    out_ += with.recursive ? "WITH RECURSIVE " : "WITH ";
    for (std::size_t i = 0; i < query.ctes.size(); ++i) {
        const ast::CommonTableExpr& syntax = with.expressions[i];
        if (i > 0) out_ += ", ";
        out_ += names_.quoted(syntax.name);
        for (std::size_t c = 0; c < syntax.columns.size(); ++c)
            out_ += (c ? ", " : "(") + names_.quoted(syntax.columns[c].name);
        if (!syntax.columns.empty()) out_ += ')';
        out_ += " AS ";
        if (syntax.materialize == ast::CteMaterialize::kAlways) out_ += "MATERIALIZED ";
        if (syntax.materialize == ast::CteMaterialize::kNever) out_ += "NOT MATERIALIZED ";
        out_ += '(';
        keyword("", 0, 0, 0);
        put_query(*query.ctes[i], nullptr, true, indent_);
        keyword("", 0, 0, 0);
        out_ += ')';
        put_search_and_cycle(syntax, *query.ctes[i]);
    }
    indent_ -= kStep;
    keyword("", 0, 0, 0);
}

void Deparser::put_search_and_cycle(const ast::CommonTableExpr& syntax, const QueryRecord& query) {
    auto put_columns = [&](ast::List<ast::Identifier> columns, std::string_view set) {
        for (std::size_t i = 0; i < columns.size(); ++i)
            out_ += (i ? ", " : "") + names_.quoted(columns[i].name);
        out_ += " SET " + names_.quoted(set);
    };
    if (syntax.search) {
        out_ +=
            syntax.search->breadth_first ? " SEARCH BREADTH FIRST BY " : " SEARCH DEPTH FIRST BY ";
        put_columns(syntax.search->columns, syntax.search->sequence_column);
    }
    if (!syntax.cycle) return;
    out_ += " CYCLE ";
    put_columns(syntax.cycle->columns, syntax.cycle->mark_column);
    if (query.marked) {
        put_between(" TO ", *query.marked);
        put_between(" DEFAULT ", *query.unmarked);
    }
    out_ += " USING " + names_.quoted(syntax.cycle->path_column);
}

void Deparser::put_operand(const QueryRecord& query, Names columns, bool visible_names) {
    bool bracketed = has_own_clauses(query);
    if (bracketed) out_ += '(';
    put_query(query, columns, visible_names, indent_);
    if (bracketed) out_ += ')';
}

/// Prints the first `count` branches of a chain of set operations.
void Deparser::put_set_operations(const QueryRecord& query, std::size_t count, Names columns,
                                  bool visible_names) {
    static constexpr std::string_view kNames[] = {"", "UNION ", "INTERSECT ", "EXCEPT "};
    const QueryRecord::Branch& last = query.branches[count - 1];
    if (count == 1) return put_operand(*last.query, columns, visible_names);
    const ast::SelectStatement* inner = query.branches[count - 2].operation;
    bool left_set = inner || (!query.branches[0].query->branches.empty() &&
                              !has_own_clauses(*query.branches[0].query));
    bool same = inner && inner->set_operation == last.operation->set_operation &&
                inner->all == last.operation->all;
    bool bracketed = left_set && !same;
    int step = bracketed ? kStep : 0;
    if (bracketed) {
        out_ += '(';
        keyword("", step, 0, 0);
    }
    put_set_operations(query, count - 1, columns, visible_names);
    keyword(bracketed ? ") " : "", -step, 0, 0);
    if (is_one_line_) space();
    out_ += kNames[static_cast<int>(last.operation->set_operation)];
    if (last.operation->all) out_ += "ALL ";
    bool right_set = !last.query->branches.empty() && !has_own_clauses(*last.query);
    step = right_set ? kStep : 0;
    if (right_set) out_ += '(';
    keyword("", step, 0, 0);
    put_operand(*last.query, columns, false);
    indent_ -= step;
    if (right_set) keyword(")", 0, 0, 0);
}

void Deparser::put_select(const QueryRecord& query, Names columns, bool visible_names) {
    indent_ += kStep;
    space();
    if (!query.values.empty()) return put_named_values(query, columns);
    out_ += "SELECT";
    if (query.syntax->distinct || !query.distinct_on.empty()) out_ += " DISTINCT";
    for (std::size_t i = 0; i < query.distinct_on.size(); ++i) {
        out_ += i ? ", " : " ON (";
        put_sort_expression(query, *query.distinct_on[i], false);
    }
    if (!query.distinct_on.empty()) out_ += ')';
    put_targets(query, columns, visible_names);
    put_from(query);
    put_clause(" WHERE ", query.where, 1);
    if (!query.syntax->group_by.empty()) {
        // GROUP BY prefers an input column to an output column of the same name.
        const ScopedValue shadowed(shadowed_names_, std::set<std::string>());
        keyword(query.syntax->group_distinct ? " GROUP BY DISTINCT " : " GROUP BY ", -kStep, kStep,
                1);
        if (!query.has_grouping_sets && !query.groups.empty()) {
            for (std::size_t i = 0; i < query.groups.size(); ++i) {
                if (i > 0) out_ += ", ";
                put_sort_expression(query, *query.groups[i], false);
            }
        } else {
            put_group_items(query, query.syntax->group_by, ast::GroupItem::Kind::kEmpty);
        }
    }
    put_clause(" HAVING ", query.having, 0);
    put_named_windows(query);
}

void Deparser::put_group_items(const QueryRecord& query, ast::List<ast::GroupItem> items,
                               ast::GroupItem::Kind parent) {
    using Kind = ast::GroupItem::Kind;
    for (const ast::GroupItem& item : items) {
        if (&item != items.data()) out_ += ", ";
        if (item.kind == Kind::kExpr) {
            const std::vector<std::size_t>& keys = query.group_items.at(&item);
            const bool is_list =
                parent == Kind::kSets || (parent != Kind::kEmpty && keys.size() > 1);
            if (is_list) out_ += '(';
            for (const std::size_t& key : keys) {
                if (&key != keys.data()) out_ += ", ";
                put_sort_expression(query, *query.groups[key], false);
            }
            if (is_list) out_ += ')';
            continue;
        }
        out_ += item.kind == Kind::kRollup ? "ROLLUP("
                : item.kind == Kind::kCube ? "CUBE("
                : item.kind == Kind::kSets ? "GROUPING SETS ("
                                           : "(";
        put_group_items(query, item.items, item.kind);
        out_ += ')';
    }
}

/// VALUES cannot name its columns, so a view with other names than column1 and so on selects from it.
void Deparser::put_named_values(const QueryRecord& query, Names columns) {
    const auto own_name = [](std::size_t i) { return fmt::format("column{}", i + 1); };
    std::size_t same = 0;
    while (columns && same < columns->size() && (*columns)[same] == own_name(same)) ++same;
    if (!columns || same == columns->size()) return put_values(query);
    out_ += "SELECT";
    for (std::size_t i = 0; i < columns->size(); ++i) {
        out_ += i ? ", " : " ";
        if (i > 0) keyword("", -kStep, kStep, 4);
        out_ += own_name(i);
        if ((*columns)[i] != own_name(i)) out_ += " AS " + names_.quoted((*columns)[i]);
    }
    keyword(" FROM (", -kStep, kStep, 2);
    put_values(query);
    out_ += ") \"*VALUES*\"";
}

void Deparser::put_values(const QueryRecord& query) {
    out_ += "VALUES ";
    for (std::size_t row = 0; row < query.values.size(); ++row) {
        out_ += row ? ", (" : "(";
        for (std::size_t i = 0; i < query.values[row].size(); ++i) {
            if (i > 0) out_ += ',';
            put_list_item(*query.values[row][i], false);
        }
        out_ += ')';
    }
}

void Deparser::put_targets(const QueryRecord& query, Names columns, bool visible_names) {
    for (std::size_t i = 0; i < query.visible_targets; ++i) {
        const ProjectItem& item = query.targets[i];
        std::string text = text_of([&] { put_list_item(*item.expr, true); });
        std::string shown = visible_names ? "" : "?column?";
        if (item.expr->kind == ExprKind::kColumn) {
            if (auto label = labels_.find(item.expr->column()); label != labels_.end())
                shown = label->second.column;
        }
        const std::string& wanted =
            columns && i < columns->size() ? (*columns)[i] : item.column.name;
        // A computed column of USING is printed as its name.
        const bool is_named =
            item.expr->kind == ExprKind::kVerbatim ? text == quoted_name(wanted) : shown == wanted;
        if (!is_named) text += " AS " + names_.quoted(wanted);
        out_ += i ? ", " : " ";
        if (text.starts_with('\n'))
            trim_spaces(out_);
        else if (i > 0)
            keyword("", -kStep, kStep, 4);
        out_ += text;
    }
}

/// Prints a reference to a target as the target's expression, or as its position if `ordinals` is true.
void Deparser::put_sort_expression(const QueryRecord& query, const Expr& expr, bool ordinals) {
    const Expr* shown = &expr;
    for (std::size_t i = 0; i < query.columns.size() && ordinals; ++i) {
        bool this_one = expr.kind == ExprKind::kColumn && query.columns[i].id == expr.column();
        if (!this_one) continue;
        out_ += std::to_string(i + 1);
        return;
    }
    for (const ProjectItem& item : query.targets) {
        if (expr.kind == ExprKind::kColumn && item.column.id == expr.column())
            shown = item.expr.get();
    }
    if (shown->is_constant()) return put_constant(shown->value(), TypeLabel::kAlways);
    if (shown->kind == ExprKind::kColumn) {
        // Without its table, the name would refer to the output column.
        const auto label = labels_.find(shown->column());
        const bool is_shadowed =
            label != labels_.end() && shadowed_names_.contains(label->second.column);
        const ScopedValue unqualified(omits_table_names_, omits_table_names_ && !is_shadowed);
        return put(*shown, true);
    }
    bool call = shown->kind == ExprKind::kAggregate || shown->kind == ExprKind::kWindow ||
                shown->kind == ExprKind::kSetFunction || shown->kind == ExprKind::kTypmod ||
                (shown->kind == ExprKind::kFunction && !shown->call().op);
    bool brackets = pretty_ || call;
    if (brackets) out_ += '(';
    put(*shown, true);
    if (brackets) out_ += ')';
}

void Deparser::put_direction(const SortKey& key) {
    const auto put_using = [&](std::string_view op) {
        out_ += fmt::format(" USING {} NULLS {}", op, key.nulls_first ? "FIRST" : "LAST");
    };
    if (is_operator_order(*key.expr))
        put_using(shown_operator(*key.expr->children[1]->call().op));
    else if (key.ignores_collation)
        put_using(key.descending ? "~>~" : "~<~");
    else if (key.descending)
        out_ += key.nulls_first ? " DESC" : " DESC NULLS LAST";
    else if (key.nulls_first)
        out_ += " NULLS FIRST";
}

void Deparser::put_order_by(const QueryRecord& query, const std::vector<SortKey>& keys,
                            bool ordinals) {
    bool first = true;
    for (const SortKey& key : keys) {
        if (!std::exchange(first, false)) out_ += ", ";
        put_sort_expression(query, sorted_value(key), ordinals || !query.values.empty());
        put_direction(key);
    }
}

void Deparser::put_clause(std::string_view word, const ExprPtr& expr, int plus) {
    if (!expr) return;
    keyword(word, -kStep, kStep, plus);
    put(*expr, false);
}

void Deparser::put_limit(const QueryRecord& query) {
    put_clause(" OFFSET ", query.offset, 0);
    if (!query.limit && query.syntax->limit) keyword(" LIMIT ALL", -kStep, kStep, 0);
    const bool ties = query.syntax->with_ties;
    put_clause(ties ? " FETCH FIRST (" : " LIMIT ", query.limit, 0);
    if (ties && query.limit) out_ += ") ROWS WITH TIES";
}

void Deparser::put_locking(const QueryRecord& query) {
    static constexpr std::string_view kStrengths[] = {" FOR KEY SHARE", " FOR SHARE",
                                                      " FOR NO KEY UPDATE", " FOR UPDATE"};
    static constexpr std::string_view kWaits[] = {"", " SKIP LOCKED", " NOWAIT"};
    auto put_lock = [&](const ast::LockingClause& clause, std::string_view alias) {
        keyword(kStrengths[static_cast<int>(clause.strength)], -kStep, kStep, 0);
        if (!alias.empty()) out_ += " OF " + names_.quoted(alias);
        out_ += kWaits[static_cast<int>(clause.wait)];
    };
    for (const ast::LockingClause& clause : query.syntax->locking) {
        for (const ast::RelationName& name : clause.relations)
            for (const auto& [ref, table] : query.tables)
                if (table.alias == name.name) put_lock(clause, aliases_[&table]);
        if (!clause.relations.empty()) continue;
        if (!std::ranges::all_of(query.syntax->from, [&](const ast::TableRef* ref) {
                return ref->is<ast::RelationRef>() && query.tables.at(ref).relation != kInvalidOid;
            })) {
            put_lock(clause, {});
            continue;
        }
        for (const ast::TableRef* ref : query.syntax->from)
            put_lock(clause, aliases_[&query.tables.at(ref)]);
    }
}

}  // namespace aerolith
