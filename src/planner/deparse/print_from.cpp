#include "common/scoped_value.h"
#include "planner/deparse/deparser.h"
#include "planner/from_item.h"
#include "types/type_info.h"

namespace aerolith {

std::string Deparser::shown_relation(Oid relation) const {
    if (!cte_names_.contains(names_.bare_relation(relation))) return names_.relation(relation);
    return CatalogNames{names_.catalog, {}, names_.quotes_all}.relation(relation);
}

void Deparser::put_from(const QueryRecord& query, std::string_view word) {
    bool first = true;
    for (const ast::TableRef* ref : query.syntax->from) {
        if (std::exchange(first, false)) {
            keyword(word, -8, 8, 2);
            put_from_item(query, *ref);
            continue;
        }
        out_ += ", ";
        const std::string item = text_of([&] { put_from_item(query, *ref); });
        keyword("", -8, 8, 4);
        out_ += item;
    }
}

void Deparser::put_from_item(const QueryRecord& query, const ast::TableRef& ref) {
    if (const auto* join = ref.try_as<ast::JoinRef>()) return put_join(query, *join);
    auto found = query.tables.find(&ref);
    if (found == query.tables.end()) return;
    const TableRecord& table = found->second;
    if (const auto* subquery = ref.try_as<ast::SubqueryRef>()) {
        if (subquery->lateral) out_ += "LATERAL ";
        out_ += '(';
        put_query(*table.query, nullptr, true, indent_);
        out_ += ')';
    } else if (const FromItem* item = find_from_item(ref)) {
        const XmlSyntax syntax = xml_syntax();
        const ScopedValue outer_names(taken_);
        const ScopedValue qualification(omits_table_names_);
        const auto declare = [&](const TableRecord& part, bool is_qualified) {
            ast::RelationRef named;
            named.alias.name = part.alias;
            omits_table_names_ = !is_qualified;
            aliases_[&part] = is_qualified ? choose_alias(part, named) : part.alias;
            name_columns(part, false, {});
            return aliases_[&part];
        };
        item->print(ref, table,
                    {out_, references_sibling_tables(query, table), syntax.value, syntax.type,
                     std::bind_front(&CatalogNames::quoted, &names_),
                     std::bind_front(&Deparser::keyword, this),
                     std::bind_front(&Deparser::shown_relation, this), declare});
        if (ref.alias.name.empty() && aliases_[&table] == item->name &&
            !with_renamed_columns_.contains(&table))
            return;
    } else if (const auto* function = ref.try_as<ast::FunctionRef>()) {
        put_table_function(query, *function);
    } else {
        const auto& relation = ref.as<ast::RelationRef>();
        if (relation.only) out_ += "ONLY ";
        out_ += table.relation != kInvalidOid ? shown_relation(table.relation)
                                              : names_.quoted(relation.name.name);
        if (relation.has_system_time()) {
            out_ += table.values.empty() ? " FOR SYSTEM_TIME ALL" : " FOR SYSTEM_TIME";
            for (std::size_t i = 0; i < table.values.size(); ++i) {
                const char* word = table.values.size() == 1 ? " AS OF ("
                                   : i == 0                 ? " BETWEEN ("
                                                            : " AND (";
                put_between(word, *table.values[i], ")");
            }
            const std::size_t end = out_.size();
            put_alias(query, ref);
            if (out_.size() > end) out_.insert(end, " AS");
            return;
        }
    }
    put_alias(query, ref);
    const auto* relation = ref.try_as<ast::RelationRef>();
    if (!relation || !relation->sample) return;
    out_ += " TABLESAMPLE " + names_.quoted(relation->sample->method.base());
    for (std::size_t i = 0; i < table.values.size(); ++i)
        put_between(i == 0 ? " (" : " REPEATABLE (", *table.values[i], ")");
}

/// Returns whether the functions of `table` reference other tables of the same FROM clause.
bool Deparser::references_sibling_tables(const QueryRecord& query, const TableRecord& table) {
    std::set<ColumnId> read;
    for (const SetFunctionItem& item : table.functions) {
        if (item.scalar) collect_columns(*item.scalar, read);
        for (const ExprPtr& argument : item.arguments) collect_columns(*argument, read);
    }
    for (const auto& [ref, other] : query.tables) {
        for (const TableRecord::Column& column : other.columns) {
            if (read.contains(column.id)) return true;
        }
    }
    return false;
}

void Deparser::put_table_function(const QueryRecord& query, const ast::FunctionRef& ref) {
    const TableRecord& table = query.tables.at(&ref);
    if (references_sibling_tables(query, table)) out_ += "LATERAL ";
    const bool only_unnests = table.functions.size() > 1 &&
                              std::ranges::all_of(table.functions, [](const SetFunctionItem& item) {
                                  return item.function && !item.function->routine &&
                                         !item.is_defined &&
                                         item.function->signature.name == "unnest" &&
                                         type_info(item.arguments[0]->type.oid).is_array();
                              });
    const bool is_list = ref.rows_from || only_unnests;
    if (is_list) out_ += only_unnests ? "UNNEST(" : "ROWS FROM(";
    for (std::size_t i = 0; i < table.functions.size(); ++i) {
        const SetFunctionItem& item = table.functions[i];
        if (i > 0) out_ += ", ";
        if (only_unnests) {
            put(*item.arguments[0], true);
            continue;
        }
        if (!item.function) {
            put_as_call(*item.scalar);
        } else {
            put_set_call(*item.function, item.arguments);
        }
        if (item.is_defined && ref.columns.empty()) {
            out_ += " AS ";
            put_definitions(item);
        }
    }
    if (is_list) out_ += ')';
    if (ref.with_ordinality) out_ += " WITH ORDINALITY";
}

/// FROM accepts only function-like syntax, so any other expression is wrapped in CAST(... AS type).
void Deparser::put_as_call(const Expr& expr) {
    using enum ExprKind;
    const bool is_call =
        expr.kind == kFunction
            ? !expr.call().is_cast && !expr.call().op
            : std::ranges::count(std::array{kCoalesce, kMinMax, kNullIf, kVerbatim}, expr.kind) > 0;
    if (is_call) return put(expr, true);
    put_between("CAST(", expr, " AS " + shown_type(expr.type) + ")");
}

void Deparser::put_definitions(const SetFunctionItem& function) {
    std::string_view before = "(";
    for (const OutputColumn& column : function.columns)
        out_ += fmt::format("{}{} {}", std::exchange(before, ", "), names_.quoted(column.name),
                            shown_type(column.type));
    out_ += ')';
}

void Deparser::put_alias(const QueryRecord& query, const ast::TableRef& ref) {
    const TableRecord& table = query.tables.at(&ref);
    const std::string& alias = aliases_[&table];
    bool function = ref.kind == ast::TableRefKind::kFunction;
    bool relation = ref.kind == ast::TableRefKind::kRelation;
    std::string own = table.relation != kInvalidOid ? names_.bare_relation(table.relation)
                      : relation ? std::string(ref.as<ast::RelationRef>().name.name)
                                 : std::string();
    const bool is_renamed = with_renamed_columns_.contains(&table);
    if (ref.alias.name.empty() && relation && alias == own && !is_renamed) return;
    // Without AS, this alias would be read as the keyword of UPDATE.
    if (query.change && &ref == &query.change->target &&
        (alias == "set" || query.change->syntax->kind == ast::StatementKind::kInsert))
        out_ += " AS";
    out_ += " " + names_.quoted(alias);
    if (function && !ref.as<ast::FunctionRef>().columns.empty())
        return put_definitions(table.functions.front());
    const bool list =
        !table.columns.empty() &&
        (function || is_renamed || (table.relation == kInvalidOid && !ref.alias.columns.empty()));
    for (std::size_t i = 0; list && i < table.columns.size(); ++i) {
        out_ += (i ? ", " : "(") + names_.quoted(labels_[table.columns[i].id].column);
    }
    if (list) out_ += ')';
}

void Deparser::put_join(const QueryRecord& query, const ast::JoinRef& ref) {
    static constexpr std::string_view kNames[] = {" JOIN ",      " LEFT JOIN ", " RIGHT JOIN ",
                                                  " FULL JOIN ", " ASOF JOIN ", " ASOF LEFT JOIN "};
    auto found = query.tables.find(&ref);
    const TableRecord* join = found == query.tables.end() ? nullptr : &found->second;
    bool conditional = join && (join->on || !join->merged.empty());
    bool aliased = !ref.alias.name.empty();
    bool bracket_right =
        pretty_ && ref.right->kind == ast::TableRefKind::kJoin && ref.right->alias.name.empty();
    if (aliased) std::swap(labels_, inner_labels_[&ref]);
    if (!pretty_ || aliased) out_ += '(';
    put_from_item(query, *ref.left);
    if (ref.join == ast::JoinKind::kInner && !conditional)
        keyword(" CROSS JOIN ", -8, 8, 4);
    else
        keyword(kNames[static_cast<int>(ref.join)], -8, 8, 4);
    if (bracket_right) out_ += '(';
    put_from_item(query, *ref.right);
    if (bracket_right) out_ += ')';
    if (join && !join->merged.empty()) {
        for (std::size_t i = 0; i < join->merged.size(); ++i)
            out_ += (i ? ", " : " USING (") + names_.quoted(join->merged[i].name);
        out_ += ')';
        if (!ref.using_alias.empty()) out_ += " AS " + names_.quoted(ref.using_alias);
    } else if (conditional) {
        put_between(pretty_ ? " ON " : " ON (", *join->on, pretty_ ? "" : ")");
    } else if (ref.join != ast::JoinKind::kInner) {
        out_ += " ON TRUE";
    }
    if (!pretty_ || aliased) out_ += ')';
    if (aliased) std::swap(labels_, inner_labels_[&ref]);
    if (aliased) put_alias(query, ref);
}

}  // namespace aerolith
