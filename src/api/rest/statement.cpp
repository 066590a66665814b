#include "api/rest/statement.h"

#include "api/rest/writes.h"
#include "types/type.h"

namespace aerolith::api::rest {
namespace {

Sql count_sql(const Sql& rows) {
    return Sql("(SELECT pg_catalog.count(*) FROM (").add(rows).add(") AS counted)");
}

Sql raw_text(Sql value, const schema::MediaHandler& handler) {
    if (handler.result->base == type_oid::kBytea)
        value = Sql("pg_catalog.encode(").add(value).add(", 'hex')");
    return Sql("coalesce((").add(value).add(")::text, '')");
}

/// Returns the expression that formats all rows r with an aggregate.
Sql aggregated_rows(const schema::MediaHandler& handler) {
    Sql row("r.*");
    if (handler.table) row = Sql("ROW(r.*)::").name(handler.table->schema, handler.table->name);
    return raw_text(converted(handler.aggregate, row), handler);
}

/// Returns the expression that formats the row r, or only its column `scalar` if that is not empty. It is never NULL.
Sql formatted_row(const Operation& operation, std::string_view scalar) {
    using Format = Representation::Format;
    const Format format =
        operation.returns_location() ? Format::kJson : operation.representation.format;
    // The text of a record differs from CSV only in its parentheses and doubled backslashes.
    if (format == Format::kCsv)
        return Sql(
            R"(pg_catalog.replace(pg_catalog.substr(pg_catalog.left(ROW(r.*)::text, -1), 2), E'\\\\', E'\\'))");
    // As in PostgREST, the search path must lead to the extension postgis.
    if (format == Format::kGeoJson) return Sql("st_asgeojson(r.*)");
    Sql value = scalar.empty() ? Sql("r.*") : Sql().name("r", scalar);
    if (format == Format::kRaw) return raw_text(value, operation.representation.handler);
    value = Sql("pg_catalog.to_json(").add(value).add(")");
    if (operation.representation.strips_nulls)
        value = Sql("pg_catalog.json_strip_nulls(").add(value).add(")");
    return scalar.empty() ? value : Sql("coalesce(").add(value).add(", 'null')");
}

/// The components of a statement that returns rows.
struct StatementParts {
    Sql with;  ///< defines pgrst_source
    SelectSql rows;
    Sql total;
    bool counts_source = false;
    bool is_scalar = false;
};

Statement assemble(const Operation& operation, const StatementParts& parts) {
    Statement statement{.sql = parts.with};
    for (const SelectSql::Output& output : parts.rows.outputs)
        statement.column_names.push_back(output.name);
    Sql page("SELECT ");
    if (operation.is_head || (operation.function && !operation.returns_rows())) {
        statement.yield = Statement::Yield::kCount;
        page.add("pg_catalog.count(*)");
    } else if (!operation.representation.handler.aggregate.name.empty() &&
               operation.returns_rows()) {
        statement.yield = Statement::Yield::kCount;
        page.add("pg_catalog.count(*) || ':' || ")
            .add(aggregated_rows(operation.representation.handler));
    } else {
        page.add(formatted_row(operation, parts.is_scalar ? statement.column_names[0] : ""));
    }
    page.add(" FROM (").add(parts.rows.all()).add(") AS r");
    if (parts.total.empty() && !parts.counts_source) {
        statement.sql.add(page);
        return statement;
    }
    // The outer join returns the counts, from the same snapshot, even if the page is empty.
    const Sql total = parts.total.empty() ? Sql("NULL") : parts.total;
    const Sql affected =
        parts.counts_source ? count_sql(Sql("SELECT 1 FROM pgrst_source")) : Sql("NULL");
    statement.sql.add(
        compose("SELECT page.*, counts.* FROM (SELECT {} AS total, {} AS affected) AS counts LEFT "
                "JOIN ({}) AS page ON true",
                total, affected, page));
    return statement;
}

/// Returns a key column in the form that a filter accepts.
Sql key_text_sql(Source& source, const schema::Column& column) {
    if (!column.type->to_json || !column.type->from_text)
        return cast_sql(source.column(column), "text");
    return converted(column.type->to_json, source.column(column)).add(" #>> '{}'");
}

Source derived(Source source) {
    source.alias = "t0";
    source.relation = Sql("pgrst_source");
    source.is_derived = true;
    return source;
}

Result<Statement> read_statement(const Operation& operation, ReadBuilder& reads) {
    Source source = Source::of(*operation.table, "t0");
    StatementParts parts;
    parts.rows = TRY(reads.select(source, operation.query.root));
    const std::string_view count = operation.preferences["count"];
    if (count.empty() || parts.rows.range.empty()) return assemble(operation, parts);
    const Sql all = parts.rows.for_counting();
    if (count == "exact") parts.total = count_sql(all);
    if (count == "estimated")
        parts.total = count_sql(Sql(all).add(range_sql({0, kMaxExactEstimate + 1})));
    Statement statement = assemble(operation, parts);
    if (count != "exact") statement.estimate.add("EXPLAIN (FORMAT json) ").add(all);
    return statement;
}

Result<Statement> call_statement(const Operation& operation, ReadBuilder& reads) {
    const schema::Function& function = *operation.function;
    const schema::Column scalar{.name = function.name, .type = function.result};
    Source source = derived(function.result_table ? Source::of(*function.result_table, "")
                                                  : Source{function.name, function.result_columns});
    // The planner would omit a call whose value is unused, and with it any error that the function raises.
    const bool is_unused =
        function.result_columns.empty() && (operation.is_head || !operation.returns_rows());
    StatementParts parts{is_unused ? Sql("WITH pgrst_source AS MATERIALIZED (SELECT ")
                                   : Sql("WITH pgrst_source AS (SELECT ")};
    if (function.result_columns.empty()) {
        source.columns = {&scalar, 1};
        source.table = nullptr;
        parts.with.add(operation.call).add(" AS ").name(scalar.name).add(") ");
    } else {
        parts.with.add("* FROM ").add(operation.call).add(") ");
    }
    parts.rows = TRY(reads.select(source, operation.query.root));
    parts.is_scalar = function.result_columns.empty() && parts.rows.outputs.size() == 1;
    // Counting runs the function to its end, whatever the filters and the limit are.
    parts.counts_source = function.is_volatile || !operation.preferences["max-affected"].empty();
    if (!operation.preferences["count"].empty() && !parts.rows.range.empty())
        parts.total = count_sql(parts.rows.for_counting());
    return assemble(operation, parts);
}

Result<Statement> write_statement(const Operation& operation, ReadBuilder& reads) {
    const Selection& root = operation.query.root;
    Sql write = TRY(write_sql(operation, reads));
    Source source = derived(Source::of(*operation.table, ""));
    StatementParts parts{.counts_source = true};
    parts.rows = TRY(reads.project(source, root));
    if (write.empty()) return Statement{Statement::Yield::kNothing, Sql("SELECT WHERE false")};
    if (operation.returns_location()) {
        source.used.clear();
        parts.rows = {.from = source.item(), .range = range_sql({0, 1})};
        for (const schema::Column* column : operation.table->primary_key)
            parts.rows.outputs.push_back({column->name, key_text_sql(source, *column)});
    } else if (!operation.returns_rows()) {
        return Statement{Statement::Yield::kNothing, std::move(write)};
    } else if (operation.kind == Operation::Kind::kInsert) {
        parts.rows.where = TRY(reads.where(source, root));
        parts.rows.range = range_sql(root.range);
    } else {
        // Only !inner applies: the filters chose the rows by their old values.
        const Selection unfiltered{.items = root.items};
        parts.rows.where = TRY(reads.where(source, unfiltered));
    }
    // RETURNING needs the SELECT privilege, so it lists only the columns that the response uses.
    Sql returned;
    for (const schema::Column* column : source.used)
        returned.separate(", ").name(kWriteAlias, column->name);
    parts.with = compose("WITH pgrst_source AS ({} RETURNING {}) ", write,
                         returned.empty() ? Sql("1") : returned);
    return assemble(operation, parts);
}

}  // namespace

Result<Statement> build_statement(const Operation& operation, const ReadLimits& limits) {
    ReadBuilder reads(operation.profile->name, limits);
    if (operation.is_write()) return write_statement(operation, reads);
    return operation.function ? call_statement(operation, reads) : read_statement(operation, reads);
}

}  // namespace aerolith::api::rest
