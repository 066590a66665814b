// table_to_xml(), query_to_xml() and the related functions. They read rows with SQL, as the current role, so that
// privileges and row security apply.
#include "session/feature.h"
#include "features/xml_mapping/xml_schema.h"
#include "functions/set/value_rows.h"
#include "functions/text/text_functions.h"
#include "functions/xml/sql_xml.h"
#include "session/backend/backend.h"
#include "session/routines/routine_calls.h"
#include "session/session_function.h"
#include "types/xml/xml.h"

namespace aerolith {
namespace {

using XmlMappedKind = XmlMapped::Kind;

XmlMappingOptions xml_mapping_options(const std::vector<Value>& arguments) {
    const auto last = std::span(arguments).last(3);
    return {last[0].as<bool>(), last[1].as<bool>(), last[2].as<std::string_view>()};
}

XmlMapped mapped_result(const Prepared& query) {
    XmlMapped result;
    for (const ResultField& field : query.fields)
        result.columns.push_back({field.name, field.type.oid});
    return result;
}

Result<XmlMapped> mapped_query(RoutineCalls& routines, const Value& sql) {
    NoVariables none;
    const std::string text(sql.as<std::string_view>());
    TRY(routines.sql().check_not_speculative());
    Result<PreparedPtr> query = routines.sql().prepare(text, none);
    if (!query.ok()) return query.take_error().in_query(text);
    if (!(*query)->is_query) return Error(SqlState::kDataException, "invalid query");
    return mapped_result(**query);
}

Result<XmlMapped> mapped_cursor(Portals& portals, const Value& name) {
    const PortalPtr portal = TRY(portals.find(name.as<std::string_view>()));
    if (!portal->statement->is_query || (!portal->run && !portal->rows))
        return error(SqlState::kInvalidCursorState, "portal \"{}\" does not return tuples",
                     portal->name);
    return mapped_result(*portal->statement);
}

/// Returns the relations `c` of pg_class that satisfy `condition`, ordered by name.
Result<std::vector<XmlMapped>> mapped_tables(CatalogView& session, std::string_view condition) {
    const PendingRows rows = TRY(query_rows(
        session.eval(),
        fmt::format(
            "SELECT n.nspname, c.relname, a.attname, a.atttypid FROM pg_catalog.pg_class c "
            "JOIN pg_catalog.pg_namespace n ON n.oid OPERATOR(pg_catalog.=) c.relnamespace "
            "LEFT JOIN pg_catalog.pg_attribute a ON a.attrelid OPERATOR(pg_catalog.=) c.oid "
            "AND a.attnum OPERATOR(pg_catalog.>) 0 AND NOT a.attisdropped "
            "WHERE {} ORDER BY c.relname, a.attnum",
            condition)));
    std::vector<XmlMapped> tables;
    for (const std::vector<Value>& row : rows) {
        const auto text = [&](std::size_t at) {
            return std::string(row[at].as<std::string_view>());
        };
        if (tables.empty() || tables.back().path.back() != text(1))
            tables.push_back(
                {XmlMappedKind::kTable, {session.database_name(), text(0), text(1)}, {}, {}});
        if (!row[2].is_null()) tables.back().columns.push_back({text(2), oid_at(row, 3)});
    }
    return tables;
}

Result<XmlMapped> mapped_table(CatalogView& session, const Value& table) {
    const auto oid = static_cast<Oid>(table.as<std::int32_t>());
    std::vector<XmlMapped> found =
        TRY(mapped_tables(session, fmt::format("c.oid OPERATOR(pg_catalog.=) '{}'", oid)));
    if (found.empty())
        return error(SqlState::kUndefinedTable, "relation with OID {} does not exist", oid);
    return std::move(found[0]);
}

Result<bool> may_use_schema(CatalogView& session, std::string_view name) {
    constexpr Oid kHasSchemaPrivilege = 2272;
    return TRY(session.eval().call_built_in(kHasSchemaPrivilege,
                                            {Value::text(name), Value::text("USAGE")}))
        .as<bool>();
}

Result<XmlMapped> mapped_schema(CatalogView& session, const Value& schema) {
    const std::string name(schema.as<std::string_view>());
    if (!TRY(may_use_schema(session, name)))
        return error(SqlState::kInsufficientPrivilege, "permission denied for schema {}", name);
    std::string condition =
        "c.relkind OPERATOR(pg_catalog.=) ANY ('{r,m,v}') AND "
        "pg_catalog.has_table_privilege(c.oid, 'SELECT') AND n.nspname OPERATOR(pg_catalog.=) ";
    quote_literal(name, condition);
    std::vector<XmlMapped> tables = TRY(mapped_tables(session, condition));
    return XmlMapped{
        XmlMappedKind::kSchema, {session.database_name(), name}, {}, std::move(tables)};
}

Result<XmlMapped> mapped_database(CatalogView& session) {
    XmlMapped database{XmlMappedKind::kDatabase, {session.database_name()}, {}, {}};
    const PendingRows schemas =
        TRY(query_rows(session.eval(), "SELECT nspname FROM pg_catalog.pg_namespace ORDER BY 1"));
    for (const std::vector<Value>& schema : schemas) {
        const auto name = schema[0].as<std::string_view>();
        if (!name.starts_with("pg_") && name != "information_schema" && name != "aerolith" &&
            TRY(may_use_schema(session, name)))
            database.members.push_back(TRY(mapped_schema(session, schema[0])));
    }
    return database;
}

class XmlRowWriter {
  public:
    using EachChunk = std::function<Status(const Chunk&)>;
    /// Passes the rows of a query or cursor to its argument.
    using RowReader = std::function<Status(const EachChunk&)>;

    XmlRowWriter(CatalogView& session, const XmlMappingOptions& options)
        : session_(session), options_(options) {}

    RowReader rows_of(std::string sql) const {
        return [this, sql = std::move(sql)](const EachChunk& each) -> Status {
            TRY(session_.eval().read_query(sql, {}, each));
            return {};
        };
    }
    /// `schema` is the XML Schema to embed, or is empty. `read` is used only if `source` is a query.
    Status put(const XmlMapped& source, std::string_view schema, const RowReader& read,
               bool is_top = true) {
        const bool has_rows = source.kind <= XmlMappedKind::kTable;
        const bool is_enclosed = !has_rows || !options_.is_forest;
        const std::string name = !source.path.empty()
                                     ? xml_name(source.path.back(), XmlEscaping::kFull)
                                 : is_enclosed ? "table"
                                               : "row";
        if (is_enclosed) out_ += start_tag(name, is_top, !schema.empty()) + '\n';
        if (!schema.empty()) out_.append(schema) += "\n\n";
        for (const XmlMapped& member : source.members) {
            TRY(put(member, {}, {}, false));
            out_ += '\n';
        }
        if (has_rows) {
            const std::string start = is_enclosed ? "<row>\n" : start_tag(name, is_top, false);
            const std::string end = is_enclosed ? "</row>\n\n" : "</" + name + ">\n\n";
            const RowReader rows = source.path.empty()
                                       ? read
                                       : rows_of("SELECT * FROM " + quoted_name(source.path[1]) +
                                                 '.' + quoted_name(source.path[2]));
            TRY(rows([&](const Chunk& chunk) { return put_rows(source, chunk, start, end); }));
        }
        if (is_enclosed) out_ += "</" + name + ">\n";
        return {};
    }
    Value result() const { return Value::of<std::string_view>({kXmlType}, out_); }

  private:
    std::string start_tag(const std::string& name, bool is_top, bool has_schema) const {
        const std::string_view target = options_.target_namespace;
        std::string tag = '<' + name;
        if (is_top) tag += " xmlns:xsi=\"http://www.w3.org/2001/XMLSchema-instance\"";
        if (is_top && !target.empty()) tag += fmt::format(" xmlns=\"{}\"", target);
        if (has_schema)
            tag += target.empty() ? " xsi:noNamespaceSchemaLocation=\"#\""
                                  : fmt::format(" xsi:schemaLocation=\"{} #\"", target);
        return tag + ">\n";
    }
    Status put_rows(const XmlMapped& source, const Chunk& chunk, std::string_view start,
                    std::string_view end) {
        // The columns were looked up before the query locked its tables.
        if (chunk.columns.size() < source.columns.size())
            return Error(SqlState::kSerializationFailure,
                         "could not map rows to XML: their columns were changed concurrently");
        std::vector<std::string> names;
        for (const XmlMapped::Column& column : source.columns)
            names.push_back(xml_name(column.name, XmlEscaping::kFull));
        for (std::size_t row = 0; row < chunk.size; ++row) {
            out_ += start;
            for (std::size_t i = 0; i < names.size(); ++i) {
                const Vector& values = chunk.columns[i];
                if (values.is_null(row)) {
                    if (options_.shows_nulls) out_ += "  <" + names[i] + " xsi:nil=\"true\"/>\n";
                    continue;
                }
                out_ += "  <" + names[i] + '>';
                TRY(append_xml_value(values.type().oid, values.at(row), session_.format(), true,
                                     out_));
                out_ += "</" + names[i] + ">\n";
            }
            out_ += end;
        }
        return check_xml_size(out_);
    }

    CatalogView& session_;
    const XmlMappingOptions options_;
    std::string out_;
};

template <auto describe>
Result<Value> to_xml_schema(Backend& session, const std::vector<Value>& arguments) {
    const XmlMapped source = TRY(call_with_components(describe, session, arguments[0]));
    const std::string schema =
        TRY(xml_schema_of(source, xml_mapping_options(arguments), session.eval()));
    return Value::of<std::string_view>({kXmlType}, schema);
}

template <auto describe, bool with_schema>
Result<Value> to_xml(Backend& session, const std::vector<Value>& arguments) {
    const XmlMappingOptions options = xml_mapping_options(arguments);
    const XmlMapped source = TRY(call_with_components(describe, session, arguments[0]));
    std::string schema;
    if (with_schema) schema = TRY(xml_schema_of(source, options, session.eval()));
    XmlRowWriter writer(session, options);
    XmlRowWriter::RowReader read;
    if (source.kind == XmlMappedKind::kQuery)
        read = writer.rows_of(std::string(arguments[0].as<std::string_view>()));
    TRY(writer.put(source, schema, read));
    return writer.result();
}

Result<Value> cursor_to_xml(CatalogView& session, Portals& portals, RoutineCalls& routines,
                            const std::vector<Value>& arguments) {
    const XmlMapped source = TRY(mapped_cursor(portals, arguments[0]));
    const std::string cursor(arguments[0].as<std::string_view>());
    std::int64_t left = arguments[1].as<std::int32_t>();
    if (left < 0) return not_supported("cursor_to_xml with a negative count");
    XmlRowWriter writer(session, xml_mapping_options(arguments));
    TRY(writer.put(source, {}, [&](const XmlRowWriter::EachChunk& each) -> Status {
        while (left > 0) {
            const Chunk chunk = TRY(routines.sql().fetch(
                cursor, std::min<std::uint64_t>(static_cast<std::uint64_t>(left), kVectorSize)));
            if (chunk.size == 0) break;
            left -= static_cast<std::int64_t>(chunk.size);
            TRY(each(chunk));
        }
        return {};
    }));
    return writer.result();
}

constexpr FunctionSpec kXmlMappingCalls[] = {
    stable_call<to_xml<mapped_table, false>>(
        2923, "table_to_xml(regclass, boolean, boolean, text) -> xml",
        "Maps the rows of a table to XML."),
    stable_call<to_xml_schema<mapped_table>>(
        2926, "table_to_xmlschema(regclass, boolean, boolean, text) -> xml",
        "XML Schema of the result of table_to_xml."),
    stable_call<to_xml<mapped_table, true>>(
        2929, "table_to_xml_and_xmlschema(regclass, boolean, boolean, text) -> xml",
        "Maps the rows of a table to XML, with their XML Schema."),
    volatile_call<to_xml<mapped_query, false>>(2924,
                                               "query_to_xml(text, boolean, boolean, text) -> xml",
                                               "Runs a read-only query and maps its rows to XML."),
    volatile_call<to_xml_schema<mapped_query>>(
        2927, "query_to_xmlschema(text, boolean, boolean, text) -> xml",
        "XML Schema of the result of query_to_xml."),
    volatile_call<to_xml<mapped_query, true>>(
        2930, "query_to_xml_and_xmlschema(text, boolean, boolean, text) -> xml",
        "Runs a read-only query and maps its rows to XML, with their XML Schema."),
    volatile_call<cursor_to_xml>(2925,
                                 "cursor_to_xml(refcursor, integer, boolean, boolean, text) -> xml",
                                 "Fetches a number of rows from a cursor and maps them to XML."),
    volatile_call<to_xml_schema<mapped_cursor>>(
        2928, "cursor_to_xmlschema(refcursor, boolean, boolean, text) -> xml",
        "XML Schema of the result of cursor_to_xml."),
    stable_call<to_xml<mapped_schema, false>>(
        2933, "schema_to_xml(name, boolean, boolean, text) -> xml",
        "Maps the readable tables and views of a schema to XML."),
    stable_call<to_xml_schema<mapped_schema>>(
        2934, "schema_to_xmlschema(name, boolean, boolean, text) -> xml",
        "XML Schema of the result of schema_to_xml."),
    stable_call<to_xml<mapped_schema, true>>(
        2935, "schema_to_xml_and_xmlschema(name, boolean, boolean, text) -> xml",
        "Like schema_to_xml, with the XML Schema."),
    stable_call<to_xml<mapped_database, false>>(
        2936, "database_to_xml(boolean, boolean, text) -> xml",
        "Maps the readable tables and views of the current database to XML."),
    stable_call<to_xml_schema<mapped_database>>(
        2937, "database_to_xmlschema(boolean, boolean, text) -> xml",
        "XML Schema of the result of database_to_xml."),
    stable_call<to_xml<mapped_database, true>>(
        2938, "database_to_xml_and_xmlschema(boolean, boolean, text) -> xml",
        "Like database_to_xml, with the XML Schema."),
};

}  // namespace

Feature xml_mapping_feature() {
    return {.functions = {kXmlMappingCalls}};
}

}  // namespace aerolith
