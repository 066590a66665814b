#include "api/schema/lineage.h"

#include <algorithm>

#include "catalog/tree_codec.h"
#include "parser/ast/select.h"
#include "planner/bind/expr/column_names.h"
#include "runtime/stack_depth.h"

namespace aerolith::api::schema {
namespace {

struct TracedColumn {
    std::string name;
    ColumnOrigin origin = {};
};

/// The columns of a query or of an item of FROM.
struct TracedRow {
    std::vector<TracedColumn> columns;
    /// The number of leading columns whose position is known. Those of a function in FROM are not listed, which shifts
    /// all later ones.
    std::size_t placed = SIZE_MAX;

    void append(const TracedRow& more) {
        if (placed == SIZE_MAX && more.placed != SIZE_MAX) placed = columns.size() + more.placed;
        columns.insert(columns.end(), more.columns.begin(), more.columns.end());
    }
    void rename(ast::List<ast::Identifier> names) {
        if (names.size() > placed) columns.resize(placed);
        for (std::size_t i = 0; i < std::min(names.size(), columns.size()); ++i)
            columns[i].name = names[i].name;
    }
    const TracedColumn* find(std::string_view name) const {
        const auto found = std::ranges::find(columns, name, &TracedColumn::name);
        return found == columns.end() ? nullptr : &*found;
    }
};
using TracedRows = std::map<std::string_view, TracedRow>;

TracedRow untraced_row() {
    return {{}, 0};
}

/// Resolves the column references of one stored query.
class QueryTracer {
  public:
    QueryTracer(const BoundTree& tree, Lineages& lineages) : tree_(tree), lineages_(lineages) {}

    Result<TracedRow> query(const ast::SelectStatement& select, TracedRows common) {
        TRY(check_stack_depth());
        if (select.targets.empty()) return untraced_row();
        if (select.with) TRY(add_common_tables(*select.with, common));
        TracedRows named;
        TracedRow all, result;
        for (const ast::TableRef* item : select.from) all.append(TRY(from(*item, common, named)));
        for (const ast::Target& target : select.targets) result.append(output(target, all, named));
        return result;
    }

    RelationPtr relation(const ast::RelationName& name) const {
        // The key of a relation in Symbols.
        const auto found =
            tree_.objects.find(fmt::format("r{1}{0}{2}{0}", '\0', name.schema, name.name));
        return found == tree_.objects.end() ? nullptr : lineages_.catalog().relation(found->second);
    }

  private:
    Status add_common_tables(const ast::WithClause& with, TracedRows& common) {
        for (const ast::CommonTableExpr& table : with.expressions) {
            TracedRow row = untraced_row();
            if (!with.recursive && table.query->is<ast::SelectStatement>())
                row = TRY(query(table.query->as<ast::SelectStatement>(), common));
            row.rename(table.columns);
            common[table.name] = std::move(row);
        }
        return {};
    }

    static TracedRow output(const ast::Target& target, const TracedRow& all,
                            const TracedRows& named) {
        TracedColumn column{target.alias.empty() ? column_name_of(*target.expr)
                                                 : std::string(target.alias)};
        const auto* reference = target.expr->try_as<ast::ColumnRef>();
        if (!reference) {
            const auto* path = target.expr->try_as<ast::Indirection>();
            const bool expands =
                path && path->steps.back().kind == ast::IndirectionStep::Kind::kStar;
            return expands ? untraced_row() : TracedRow{{column}};
        }
        const TracedRow* row = &all;
        if (const std::size_t qualifiers = reference->parts.size() - (reference->star ? 0 : 1)) {
            const auto found = named.find(reference->parts[qualifiers - 1]);
            row = found == named.end() ? nullptr : &found->second;
        }
        if (reference->star) return row ? *row : untraced_row();
        if (const TracedColumn* source = row ? row->find(reference->parts.back()) : nullptr)
            column.origin = source->origin;
        return {{column}};
    }

    Result<TracedRow> from(const ast::TableRef& item, const TracedRows& common, TracedRows& named) {
        TRY(check_stack_depth());
        TracedRow row = untraced_row();
        std::string_view name = item.alias.name;
        if (const auto* table = item.try_as<ast::RelationRef>()) {
            const auto found =
                table->name.schema.empty() ? common.find(table->name.name) : common.end();
            if (found != common.end())
                row = found->second;
            else
                row = TRY(stored(table->name));
            renumber(row);
            if (name.empty()) name = table->name.name;
        } else if (const auto* subquery = item.try_as<ast::SubqueryRef>()) {
            row = TRY(query(*subquery->query, common));
        } else if (const auto* join = item.try_as<ast::JoinRef>()) {
            TracedRow left = TRY(from(*join->left, common, named));
            TracedRow right = TRY(from(*join->right, common, named));
            row = joined(*join, std::move(left), std::move(right));
        }
        row.rename(item.alias.columns);
        named[name] = row;
        return row;
    }

    Result<TracedRow> stored(const ast::RelationName& name) {
        const RelationPtr source = relation(name);
        const auto bound = source ? tree_.rows.find(source->oid) : tree_.rows.end();
        if (bound == tree_.rows.end()) return untraced_row();
        const Lineage* lineage = TRY(lineages_.of(*source));
        TracedRow row;
        for (const BoundColumn& column : bound->second) {
            const auto at = static_cast<std::size_t>(column.number - 1);
            row.columns.push_back({column.name, at < lineage->columns.size() ? lineage->columns[at]
                                                                             : ColumnOrigin{}});
        }
        return row;
    }

    void renumber(TracedRow& row) {
        std::map<int, int> numbers;
        for (const TracedColumn& column : row.columns) numbers[column.origin.occurrence] = 0;
        for (auto& [old, number] : numbers) number = ++occurrences_;
        for (TracedColumn& column : row.columns)
            column.origin.occurrence = numbers[column.origin.occurrence];
    }

    static TracedRow joined(const ast::JoinRef& join, TracedRow left, TracedRow right) {
        std::vector<std::string> merged;
        for (const ast::Identifier& column : join.using_columns) merged.emplace_back(column.name);
        for (const TracedColumn& column : left.columns)
            if (join.natural && right.find(column.name)) merged.push_back(column.name);
        TracedRow row;
        if ((join.natural || !merged.empty()) && std::min(left.placed, right.placed) != SIZE_MAX)
            row.placed = 0;
        for (const std::string& name : merged) {
            const TracedColumn* source =
                (join.join == ast::JoinKind::kRight ? right : left).find(name);
            row.columns.push_back(source && join.join != ast::JoinKind::kFull ? *source
                                                                              : TracedColumn{name});
            for (TracedRow* side : {&left, &right})
                std::erase_if(side->columns, [&](const TracedColumn& c) { return c.name == name; });
        }
        row.append(left);
        row.append(right);
        return row;
    }

    const BoundTree& tree_;
    Lineages& lineages_;
    int occurrences_ = 0;
};

bool only_filters_one_relation(const ast::SelectStatement& query) {
    return query.from.size() == 1 && query.from[0]->is<ast::RelationRef>() && !query.distinct &&
           query.distinct_on.empty() && query.group_by.empty() && !query.having && !query.with &&
           !query.limit && !query.offset && query.windows.empty();
}

Status trace_view(const RelationDescriptor& view, Lineages& lineages, Lineage& lineage) {
    lineage.is_simple = false;
    lineage.events = lineage.custom_events = view.instead_of() | view.replaced_by_rules();
    const auto statement = TRY(decode_statement(view.query->nodes));
    const auto& query = statement->as<ast::SelectStatement>();
    QueryTracer tracer(*view.query, lineages);
    const TracedRow row = TRY(tracer.query(query, {}));
    bool has_origin = false;
    for (std::size_t i = 0; i < std::min({row.placed, row.columns.size(), view.columns.size()});
         ++i) {
        lineage.columns[i] = row.columns[i].origin;
        has_origin |= lineage.columns[i].table != kInvalidOid;
    }
    if (!has_origin || !only_filters_one_relation(query)) return {};
    const RelationPtr base = tracer.relation(query.from[0]->as<ast::RelationRef>().name);
    const Lineage* below = TRY(lineages.of(*base));
    lineage.is_simple = below->is_simple;
    if (view.kind == RelationKind::kView) lineage.events |= below->events;
    return {};
}

}  // namespace

Result<const Lineage*> Lineages::of(const RelationDescriptor& relation) {
    // The entry exists before the view is traced, which ends a cycle of views.
    const auto [entry, is_new] = known_.try_emplace(relation.oid);
    Lineage& lineage = entry->second;
    if (!is_new) return &lineage;
    lineage.columns.resize(relation.columns.size());
    if (relation.has_query() && relation.query) {
        TRY(trace_view(relation, *this, lineage));
        return &lineage;
    }
    for (std::size_t i = 0; i < relation.columns.size(); ++i)
        lineage.columns[i] = {relation.oid, relation.columns[i].number};
    if (relation.kind == RelationKind::kTable)
        lineage.events =
            TriggerDescriptor::kInsert | TriggerDescriptor::kUpdate | TriggerDescriptor::kDelete;
    return &lineage;
}

}  // namespace aerolith::api::schema
