#include "api/rest/read_builder.h"

#include <algorithm>

#include "api/rest/codes.h"

namespace aerolith::api::rest {
namespace {

// A filter on an embedded resource repeats its conditions, so the SQL can be exponentially larger than the request.
constexpr int kMaxSubqueries = 200, kMaxComparisons = 5000;
constexpr std::size_t kMaxOutputs = 1664;

Error request_too_complex(std::size_t limit, std::string_view things) {
    return error(SqlState::kStatementTooComplex, "the request needs more than {} {}", limit,
                 things);
}

SelectSql::Output plain_output(const std::string& name, const Sql& value,
                               const schema::DataType& type) {
    return {
        .name = name, .value = converted(type.to_json, value), .is_json = type.to_json.has_value()};
}

Sql equal_columns(Source& left, const schema::Columns& left_columns, Source& right,
                  const schema::Columns& right_columns) {
    Sql sql;
    for (std::size_t at = 0; at < left_columns.size(); ++at)
        sql.separate(" AND ").add(
            compose("{} = {}", left.column(*left_columns[at]), right.column(*right_columns[at])));
    return sql;
}

void link_to_parent(Source& child, const schema::Relationship& way, Source& parent) {
    if (!way.junction) {
        child.link = equal_columns(child, way.target_columns, parent, way.columns);
        return;
    }
    Source junction = Source::of(*way.junction, child.alias + "_junction");
    child.relation = junction.item().add(" CROSS JOIN ").add(child.relation);
    child.link = equal_columns(junction, way.junction_columns, parent, way.columns);
    child.link.add(" AND ").add(
        equal_columns(child, way.target_columns, junction, way.junction_target_columns));
}

/// Adds the outputs of `child` to `parent`: as they are for a to-one relationship, whose aggregates then run in the
/// parent, and otherwise as one array each.
Status spread(SelectSql child, const std::string& alias, bool is_to_one, SelectSql& parent) {
    if (!is_to_one && child.is_grouped())
        return pgrst<127>("Feature not implemented")
            .detail("Aggregates are not implemented for one-to-many or many-to-many spreads.");
    Sql arrays;
    for (SelectSql::Output& output : child.outputs) {
        const std::string name = fmt::format("c{}", parent.outputs.size());
        parent.outputs.push_back({output.name, Sql().name(alias, name), output.aggregate,
                                  output.aggregate_cast, output.is_json || !is_to_one});
        const Sql column = Sql().name(name);
        arrays.separate(", ").add(
            compose("coalesce(pg_catalog.json_agg(e.{}), '[]') AS {}", column, column));
        output.name = name;
        output.aggregate.clear();
    }
    const Sql rows =
        is_to_one ? child.all() : compose("SELECT {} FROM ({}) AS e", arrays, child.all());
    parent.joins.add(" LEFT JOIN LATERAL (").add(rows).add(") AS ").name(alias).add(" ON true");
    return {};
}

Sql unordered_sql(const SelectSql& query) {
    const bool is_grouped = query.is_grouped();
    Sql list, groups;
    std::int64_t position = 0;
    for (const SelectSql::Output& output : query.outputs) {
        ++position;
        list.separate(", ");
        if (output.aggregate.empty()) {
            list.add(cast_sql(output.value, is_grouped && output.is_json ? "jsonb" : ""));
            if (is_grouped) groups.separate(", ").number(position);
        } else {
            list.add(cast_sql(Sql().name(output.aggregate).add("(").add(output.value).add(")"),
                              output.aggregate_cast));
        }
        list.add(" AS ").name(output.name);
    }
    return compose("SELECT {} FROM {}{}{}{}", list, query.from, query.joins,
                   clause(" WHERE ", query.where), clause(" GROUP BY ", groups));
}

}  // namespace

bool SelectSql::is_grouped() const {
    return std::ranges::any_of(outputs,
                               [](const Output& output) { return !output.aggregate.empty(); });
}

Sql SelectSql::per_group(const Sql& value) const {
    return is_grouped() ? Sql("pg_catalog.any_value(").add(value).add(")") : value;
}

Sql SelectSql::all() const {
    return unordered_sql(*this).add(clause(" ORDER BY ", order)).add(range);
}

Sql SelectSql::for_counting() const {
    if (is_grouped()) return unordered_sql(*this);
    return Sql("SELECT 1 FROM ").add(from).add(clause(" WHERE ", where));
}

Sql range_sql(const RowRange& range) {
    // The limit is a constant because the choice of the plan depends on it, and clients rarely vary it.
    Sql sql;
    if (range.limit) sql.add(" LIMIT ").number(*range.limit);
    if (range.offset != 0) sql.add(" OFFSET ").parameter(std::to_string(range.offset));
    return sql;
}

Result<SelectSql> ReadBuilder::select(Source& source, const Selection& selection) {
    SelectSql query = TRY(project(source, selection));
    query.where = TRY(where(source, selection));
    RowRange range = selection.range;
    if (limits_.max_rows)
        range.limit = std::min(range.limit.value_or(INT64_MAX), *limits_.max_rows);
    query.range = range_sql(range);
    return query;
}

Result<SelectSql> ReadBuilder::project(Source& source, const Selection& selection) {
    SelectSql query{.from = source.item()};
    for (const SelectItem& item : selection.items) {
        switch (item.kind) {
            case SelectItem::Kind::kStar:
                for (const schema::Column& column : source.columns)
                    query.outputs.push_back(
                        plain_output(column.name, source.column(column), *column.type));
                break;
            case SelectItem::Kind::kField:
                TRY(add_field(source, item, query));
                break;
            case SelectItem::Kind::kEmbedded:
                TRY(add_embedded(source, item, query));
                break;
        }
        if (query.outputs.size() > kMaxOutputs) return request_too_complex(kMaxOutputs, "columns");
    }
    query.order = TRY(order(source, selection, query));
    return query;
}

Status ReadBuilder::add_field(Source& source, const SelectItem& item, SelectSql& query) const {
    if (!item.aggregate.empty() && !limits_.allows_aggregates)
        return pgrst<123>("Use of aggregate functions is not allowed");
    if (item.field.name.empty()) {
        query.outputs.push_back({item.output_name(), Sql("1"), "count", item.aggregate_cast});
    } else if (item.field.name == "count" && item.field.path.empty() && item.aggregate.empty() &&
               !source.type_of("count")) {
        // The older spelling of count(), which PostgREST accepts even if aggregates are disabled.
        query.outputs.push_back({item.output_name(), Sql("1"), "count", item.cast});
    } else {
        const Sql value = TRY(source.field(item.field));
        SelectSql::Output output{item.output_name(), value, item.aggregate, item.aggregate_cast};
        if (item.aggregate.empty() && item.field.path.empty())
            output = plain_output(output.name, value, *source.type_of(item.field.name));
        output.value = cast_sql(output.value, item.cast);
        output.is_json &= item.cast.empty();
        query.outputs.push_back(std::move(output));
    }
    return {};
}

Result<ReadBuilder::Child> ReadBuilder::open(Source& parent, const SelectItem& item) {
    if (++subqueries_ > kMaxSubqueries) return request_too_complex(kMaxSubqueries, "subqueries");
    const Embedding way = TRY(find_embedding(parent.table, parent.name, item, profile_));
    Source source = Source::of(*way.target, fmt::format("t{}", subqueries_));
    if (way.function)
        source.relation = parent.call(*way.function);
    else
        link_to_parent(source, *way.relationship, parent);
    return Child{std::move(source), way.is_to_one};
}

Status ReadBuilder::add_embedded(Source& parent, const SelectItem& item, SelectSql& query) {
    Child child = TRY(open(parent, item));
    SelectSql rows = TRY(select(child.source, item.selection));
    if (rows.outputs.empty()) return {};
    if (item.is_spread) return spread(std::move(rows), child.source.alias, child.is_to_one, query);
    Sql value = child.is_to_one ? Sql("(SELECT pg_catalog.to_json(e.*)")
                                : Sql("(SELECT coalesce(pg_catalog.json_agg(e.*), '[]')");
    value.add(" FROM (").add(rows.all()).add(") AS e");
    // ROWS 1 makes a computed relationship to-one, but is only an estimate.
    if (child.is_to_one && child.source.link.empty()) value.add(" LIMIT 1");
    value.add(")");
    query.outputs.push_back(
        {.name = item.output_name(), .value = std::move(value), .is_json = true});
    return {};
}

Result<Sql> ReadBuilder::subquery(const Sql& value, Source& source, const Selection& selection) {
    const Sql conditions = TRY(where(source, selection));
    return compose("(SELECT {} FROM {}{}{})", value, source.item(), clause(" WHERE ", conditions),
                   range_sql(selection.range));
}

Result<Sql> ReadBuilder::exists(Source& parent, const SelectItem& item) {
    Child child = TRY(open(parent, item));
    const Sql rows = TRY(subquery(Sql("1"), child.source, item.selection));
    return Sql("EXISTS ").add(rows);
}

Result<Sql> ReadBuilder::where(Source& source, const Selection& selection) {
    Sql sql = source.link;
    for (const Condition& each : selection.conditions)
        sql.separate(" AND ").add(TRY(condition(source, selection, each)));
    for (const SelectItem& item : selection.items)
        if (item.is_inner) sql.separate(" AND ").add(TRY(exists(source, item)));
    return sql;
}

Result<Sql> ReadBuilder::condition(Source& source, const Selection& selection,
                                   const Condition& tree) {
    Sql sql;
    if (tree.comparison) sql = TRY(comparison(source, selection, tree));
    const SqlText connective = tree.is_disjunction ? SqlText(" OR ") : SqlText(" AND ");
    for (const Condition& operand : tree.operands)
        sql.separate(connective).add(TRY(condition(source, selection, operand)));
    return (tree.is_negated ? Sql("NOT (") : Sql("(")).add(sql).add(")");
}

Result<Sql> ReadBuilder::comparison(Source& source, const Selection& selection,
                                    const Condition& filter) {
    if (++comparisons_ > kMaxComparisons)
        return request_too_complex(kMaxComparisons, "comparisons");
    const std::string& name = filter.field.name;
    const std::optional<std::size_t> at = selection.find_embedded(name);
    if (!at || !filter.field.path.empty()) return source.comparison(filter);
    const SelectItem& item = selection.items[*at];
    const bool tests_null =
        filter.comparison->name == "null" || filter.comparison->name == "not_null";
    if (source.type_of(name) && (!tests_null || item.output_name() != name))
        return source.comparison(filter);
    if (!tests_null)
        return pgrst<120>(fmt::format("Bad operator on the '{}' embedded resource", name))
            .detail("Only is null or not is null filters are allowed on embedded resources");
    const Sql test = TRY(exists(source, item));
    return (filter.comparison->name == "null" ? Sql("NOT ") : Sql()).add(test);
}

Result<Sql> ReadBuilder::related_sort_key(Source& parent, const Selection& selection,
                                          const OrderTerm& term) {
    const SelectItem& item = selection.items[TRY(selection.require_embedded(term.resource))];
    Child child = TRY(open(parent, item));
    if (!child.is_to_one)
        return pgrst<118>(fmt::format("A related order on '{}' is not possible", term.resource))
            .detail(
                fmt::format("'{}' and '{}' do not form a many-to-one or one-to-one relationship",
                            parent.name, term.resource));
    const auto selected = std::ranges::find_if(item.selection.items, [&](const SelectItem& each) {
        return each.kind == SelectItem::Kind::kField && each.aggregate.empty() &&
               each.output_name() == term.field.name;
    });
    const bool is_output = selected != item.selection.items.end() && term.field.path.empty();
    const Sql value = TRY(child.source.field(is_output ? selected->field : term.field));
    return subquery(is_output ? cast_sql(value, selected->cast) : value, child.source,
                    item.selection);
}

Result<Sql> ReadBuilder::order(Source& source, const Selection& selection, const SelectSql& query) {
    const std::vector<SelectSql::Output>& outputs = query.outputs;
    Sql sql;
    for (const OrderTerm& term : selection.order) {
        sql.separate(", ");
        const auto output = std::ranges::find(outputs, term.field.name, &SelectSql::Output::name);
        if (!term.resource.empty())
            sql.add(query.per_group(TRY(related_sort_key(source, selection, term))));
        else if (output != outputs.end() && term.field.path.empty() &&
                 !source.type_of(term.field.name))
            sql.number(output - outputs.begin() + 1);
        else
            sql.add(TRY(source.field(term.field)));
        if (term.is_descending) sql.add(" DESC");
        if (term.nulls_first)
            sql.add(*term.nulls_first ? SqlText(" NULLS FIRST") : SqlText(" NULLS LAST"));
    }
    return sql;
}

}  // namespace aerolith::api::rest
