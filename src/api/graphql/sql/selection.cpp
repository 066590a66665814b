#include "api/graphql/sql/selection.h"

#include <algorithm>

#include "api/graphql/mapping/scalar_types.h"
#include "api/graphql/sql/filter.h"

namespace aerolith::api::graphql {
namespace {

/// Casts `value` to text unless its conversion to JSON already has the form that the GraphQL scalar needs.
Sql result_value(Sql value, const schema::DataType& type, const NamedType& scalar) {
    if (type.kind == schema::DataType::Kind::kVoid) return Sql("true");
    constexpr Oid kInet = 869;  // its cast adds a netmask
    const bool is_inet = (type.element ? type.element : &type)->base == kInet;
    if (scalar.format == NamedType::Format::kNumericString ||
        scalar.format == NamedType::Format::kJson || (scalar.name == "Opaque" && !is_inet))
        value.add("::pg_catalog.text").add(maps_to_list(type) ? Sql("[]") : Sql());
    return value;
}

Result<Sql> function_call(const SelectedField& selected, RowScope& parent) {
    const schema::Function& function = *selected.field->function;
    Sql list;
    if (parent.table) {
        for (const schema::Column& column : parent.table->columns)
            list.separate(", ").add(parent.column(column));
        return compose("{}(ROW({})::{})", qualified(function), list,
                       qualified(*function.parameters[0].type));
    }
    const auto arguments =
        std::span(selected.field->arguments->fields).last(function.parameters.size());
    bool has_gap = false;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        const schema::Parameter& parameter = function.parameters[i];
        const Value* value = selected.arguments.find(arguments[i].name);
        if (!value && parameter.has_default) {
            has_gap = true;
            continue;
        }
        if (has_gap && parameter.name.empty())
            return error(SqlState::kInvalidParameterValue,
                         "Argument \"{}\" requires all arguments before it.", arguments[i].name)
                .at(selected.arguments.position);
        list.separate(", ");
        if (parameter.is_variadic) list.add("VARIADIC ");
        if (has_gap) list.name(parameter.name).add(" => ");
        list.add(compose("{}::{}", value ? parameter_of(*value) : Sql("NULL"),
                         qualified(*parameter.type)));
    }
    return compose("{}({})", qualified(function), list);
}

Sql conjunction(Sql left, const Sql& right) {
    if (!right.empty()) left.separate(" AND ").add(right);
    return left;
}

/// Returns an array of the tuples of one page.
Sql page_rows(const Page& page, std::uint64_t limit, const Sql& source, Sql condition,
              RowScope& rows) {
    for (const bool is_before : {false, true})
        condition = conjunction(std::move(condition), cursor_condition(page, is_before, rows));
    const Sql order = order_clause(page, rows);
    Sql from = compose("{}{}{} LIMIT ", source, clause(" WHERE ", condition), order);
    from.number(static_cast<std::int64_t>(limit));
    if (page.offset > 0) from.add(" OFFSET ").parameter(fmt::to_string(page.offset));
    if (!rows.has_subqueries)
        return compose("ARRAY(SELECT {} FROM {})", tuple_of(rows.values), from);
    // The subqueries must run only for the rows of the page, not for all rows that are sorted or skipped.
    Sql columns;
    for (const schema::Column* column : rows.used_columns)
        columns.separate(", ").name(column->name);
    return compose("ARRAY(SELECT {} FROM (SELECT {} FROM {}) {}{})", tuple_of(rows.values), columns,
                   from, rows.alias, order);
}

bool selects_within(const SelectedField& connection, std::string_view name) {
    return std::any_of(connection.children.begin(), connection.children.end(),
                       [&](const SelectedField& member) {
                           return member.field->name != "nodes" && member.selects(name);
                       });
}

}  // namespace

Result<Sql> row_source(const SelectedField& selected, RowScope& parent, RowScope& rows,
                       Sql& condition) {
    const Field& field = *selected.field;
    if (field.relationship) condition = join_condition(*field.relationship, parent, rows);
    if (field.source == Source::kByKey) {
        for (const Field& part : field.arguments->fields) {
            const Sql operand =
                operand_for(*part.column, parameter_of(*selected.arguments.find(part.name)));
            condition.separate(" AND ")
                .add(rows.column(*part.column))
                .add(operator_for(*part.column, Sql("=")))
                .add(operand);
        }
    }
    if (!field.function) return compose("{} {}", qualified(*field.table), rows.alias);
    // In FROM, a null result becomes a row of nulls.
    if (!field.function->returns_set) condition = compose("NOT (ROW({}.*) IS NULL)", rows.alias);
    return compose("{} {}", TRY(function_call(selected, parent)), rows.alias);
}

Status SelectionCompiler::add_fields(std::span<const SelectedField> fields, RowScope& row) {
    for (const SelectedField& selected : fields) {
        const Field& field = *selected.field;
        std::size_t& slot = plan_.slots[selected.id];
        if (field.column) {
            const auto [entry, is_new] = row.slots.emplace(field.column, row.values.size());
            if (is_new)
                row.add(result_value(row.column(*field.column), *field.column->type,
                                     *field.type.named));
            slot = entry->second;
        } else if (field.table) {
            slot = row.add(TRY(field.type.named->is_connection ? connection(selected, row)
                                                               : single_row(selected, row)));
        } else if (field.function) {
            slot = row.add(TRY(scalar_function(selected, row)));
        }
    }
    return {};
}

Result<Sql> SelectionCompiler::scalar_function(const SelectedField& selected, RowScope& parent) {
    const schema::Function& function = *selected.field->function;
    const NamedType& scalar = *selected.field->type.named;
    const bool is_paged = function.returns_set && !function.is_volatile;
    const std::uint64_t count = is_paged ? TRY(page_size(selected.arguments.non_null("first"))) : 1;
    const RowScope rows = TRY(scopes_.open(parent, nullptr, count, selected.arguments.position));
    const Sql call = TRY(function_call(selected, parent));
    if (!function.returns_set && function.result->kind != schema::DataType::Kind::kVoid)
        return result_value(call, *function.result, scalar);
    Sql query = compose("SELECT pg_catalog.to_json({}) FROM {} {}(v)",
                        result_value(Sql("v"), *function.result, scalar), call, rows.alias);
    if (is_paged) query.add(" LIMIT ").number(static_cast<std::int64_t>(count));
    return function.returns_set ? compose("ARRAY({})", query) : compose("({})", query);
}

Result<Sql> SelectionCompiler::single_row(const SelectedField& selected, RowScope& parent) {
    RowScope row = TRY(scopes_.open(parent, selected.field->table, 1, selected.arguments.position));
    TRY(add_fields(selected.children, row));
    Sql condition;
    const Sql source = TRY(row_source(selected, parent, row, condition));
    return compose("(SELECT {} FROM {}{})", tuple_of(row.values), source,
                   clause(" WHERE ", condition));
}

/// All selections of nodes and edges of a connection share one tuple for each row.
Status SelectionCompiler::add_nodes(const SelectedField& connection, ConnectionLayout& layout,
                                    RowScope& rows) {
    for (const SelectedField& member : connection.children) {
        if (member.field->name == "nodes") TRY(add_fields(member.children, rows));
        if (member.field->name != "edges") continue;
        for (const SelectedField& part : member.children) TRY(add_fields(part.children, rows));
    }
    layout.key_slot = rows.values.size();
    if (layout.page.is_keyset &&
        (selects_within(connection, "cursor") || selects_within(connection, "startCursor") ||
         selects_within(connection, "endCursor"))) {
        for (const SortKey& key : layout.page.order)
            rows.add(rows.column(*key.column).add("::pg_catalog.text"));
    }
    return {};
}

Result<Sql> SelectionCompiler::connection(const SelectedField& selected, RowScope& parent) {
    ConnectionLayout& layout = plan_.connections[selected.id];
    const Page& page = layout.page = TRY(page_of(selected));
    const bool needs_rows =
        selected.selects("nodes") || selected.selects("edges") || selected.selects("pageInfo");
    // One more row shows whether there is another page.
    const std::uint64_t limit =
        page.size + selects_within(selected, page.is_backward ? "hasPreviousPage" : "hasNextPage");
    RowScope rows = TRY(scopes_.open(parent, selected.field->table, needs_rows ? limit : 1,
                                     selected.arguments.position));
    TRY(add_nodes(selected, layout, rows));
    Sql join;
    const Sql source = TRY(row_source(selected, parent, rows, join));
    const Sql condition = conjunction(join, TRY(filter_condition(selected, rows, scopes_)));

    RowScope parts;
    parts.add(needs_rows ? page_rows(page, limit, source, condition, rows) : Sql("false"));
    if (selected.selects("totalCount"))
        layout.count_slot = parts.add(compose("(SELECT pg_catalog.count(*) FROM {}{})", source,
                                              clause(" WHERE ", condition)));
    const Sql ahead = cursor_condition(page, page.is_backward, rows);
    if (!ahead.empty() &&
        selects_within(selected, page.is_backward ? "hasNextPage" : "hasPreviousPage")) {
        // If any row is behind the cursor, then the first one is.
        layout.behind_slot =
            parts.add(compose("(SELECT ({}) IS NOT TRUE FROM {}{}{} LIMIT 1)", ahead, source,
                              clause(" WHERE ", condition), order_clause(page, rows)));
    }
    return tuple_of(parts.values);
}

}  // namespace aerolith::api::graphql
