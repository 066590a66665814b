// IMPORT FOREIGN SCHEMA, with the options and the resulting definitions of postgres_fdw, and for the Parquet files of file_fdw.
#include <fmt/ranges.h>

#include "catalog/foreign_tables.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/objects/foreign_data.h"
#include "functions/text/text_functions.h"
#include "parser/parser.h"
#include "types/array/array.h"
#include "types/boolean/boolean.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

using ImportOptions = std::map<std::string_view, bool>;

Result<ImportOptions> read_import_options(ast::List<ast::Option> given) {
    ImportOptions options{{"import_collate", true},
                          {"import_default", false},
                          {"import_generated", true},
                          {"import_not_null", true}};
    for (const ast::Option& option : given) {
        if (!options.contains(option.name))
            return error(SqlState::kFdwInvalidOptionName, "invalid option \"{}\"", option.name);
        const std::optional<bool> value = parse_boolean_word(option.text);
        if (!value)
            return error(SqlState::kSyntaxError, "{} requires a Boolean value", option.name);
        options[option.name] = *value;
    }
    return options;
}

/// Returns the query for the remote tables. A row has the name of a table, the definitions of its columns and no
/// path. A schema without tables yields a row of NULLs, and a missing schema none.
std::string remote_definitions_query(const ast::ImportForeignSchemaStatement& statement,
                                     const ImportOptions& options) {
    std::vector<std::string> names;
    for (const std::string_view table : statement.tables) names.push_back(single_quoted(table));
    const bool is_limited = !names.empty() && !statement.excludes_tables;
    std::string chosen = is_limited ? "" : " AND NOT c.relispartition";
    if (!names.empty())
        chosen += fmt::format(" AND c.relname {}IN ({})", is_limited ? "" : "NOT ",
                              fmt::join(names, ", "));
    // Before PostgreSQL 12, pg_attribute has no column attgenerated.
    return fmt::format(R"(
        SELECT c.relname::text, (
            SELECT string_agg(format('%I %s OPTIONS (column_name %L)', attname, format_type(atttypid, atttypmod), attname)
                || CASE WHEN {0} AND attcollation NOT IN (0, 100)
                   THEN format(' COLLATE %I.%I', o.nspname, collname) ELSE '' END
                || CASE WHEN to_json(a) ->> 'attgenerated' = 's'
                   THEN CASE WHEN {1} THEN format(' GENERATED ALWAYS AS (%s) STORED', pg_get_expr(adbin, adrelid)) ELSE '' END
                   WHEN {2} AND adbin IS NOT NULL AND coalesce(to_json(a) ->> 'attgenerated', '') = ''
                   THEN ' DEFAULT ' || pg_get_expr(adbin, adrelid) ELSE '' END
                || CASE WHEN {3} AND attnotnull THEN ' NOT NULL' ELSE '' END, ', ' ORDER BY attnum)
            FROM pg_attribute a LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
            LEFT JOIN pg_collation k ON k.oid = attcollation LEFT JOIN pg_namespace o ON o.oid = collnamespace
            WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped), NULL::text
        FROM pg_namespace n LEFT JOIN pg_class c ON c.relnamespace = n.oid AND c.relkind IN ('r', 'v', 'f', 'm', 'p'){4}
        WHERE n.nspname = {5} ORDER BY 1)",
                       options.at("import_collate"), options.at("import_generated"),
                       options.at("import_default"), options.at("import_not_null"), chosen,
                       single_quoted(statement.remote_schema));
}

/// The name of a schema is too short for many paths, so an option can replace it.
Result<std::string> imported_folder(const ast::ImportForeignSchemaStatement& statement) {
    std::string_view folder = statement.remote_schema;
    for (const ast::Option& option : statement.options) {
        if (option.name != "directory")
            return error(SqlState::kFdwInvalidOptionName, "invalid option \"{}\"", option.name);
        folder = option.text;
    }
    return std::string(folder);
}

/// `path` is empty for postgres_fdw.
Status create_imported_table(std::string_view name, std::string_view columns, std::string_view path,
                             const ast::ImportForeignSchemaStatement& statement,
                             StatementContext& context) {
    const std::string options =
        !path.empty() ? fmt::format("filename {}, format 'parquet'", single_quoted(path))
                      : fmt::format("schema_name {}, table_name {}",
                                    single_quoted(statement.remote_schema), single_quoted(name));
    const std::string sql = fmt::format("CREATE FOREIGN TABLE {}.{} ({}) SERVER {} OPTIONS ({})",
                                        quoted_name(statement.local_schema), quoted_name(name),
                                        columns, quoted_name(statement.server), options);
    // The other server has written a part of the text, and must not add statements.
    if (Parser parser; TRY(parser.parse(sql)).size() != 1)
        return error(SqlState::kFdwError, "the remote definition of table \"{}\" is invalid", name);
    return context.run_script(sql);
}

}  // namespace

Result<std::string> execute_import_foreign_schema(
    const ast::ImportForeignSchemaStatement& statement, StatementContext& context) {
    const Oid server =
        TRY(usable_foreign_object(ast::ObjectType::kForeignServer, statement.server, context));
    TRY(creation_schema({{}, statement.local_schema, {}}, context));
    const ForeignHandler handler = handler_of_server(server, context.catalog());
    if (handler == ForeignHandler::kNone)
        return foreign_access_error("IMPORT FOREIGN SCHEMA from this wrapper", server,
                                    context.catalog());
    const bool is_folder = handler == ForeignHandler::kFile;
    const ForeignCall call{
        .server = server,
        .sql = is_folder ? TRY(imported_folder(statement))
                         : remote_definitions_query(statement,
                                                    TRY(read_import_options(statement.options)))};
    std::vector<Value> arguments = call.arguments();
    if (is_folder) {
        arguments.push_back(text_array({statement.tables.begin(), statement.tables.end()}));
        arguments.push_back(Value::boolean(statement.excludes_tables || statement.tables.empty()));
    }
    const auto tables = TRY(context.eval().open_routine(foreign_scan_routine(), arguments));
    const Type text{type_oid::kText};
    for (const std::string_view column : {"name", "columns", "path"})
        tables->define_column(column, text);
    for (bool has_schema = is_folder;; has_schema = true) {
        Chunk rows{{Vector(text), Vector(text), Vector(text)}, 0};
        TRY(tables->next(context.eval(), rows));
        if (rows.size == 0 && has_schema) return std::string("IMPORT FOREIGN SCHEMA");
        if (rows.size == 0)
            return error(SqlState::kFdwSchemaNotFound,
                         "schema \"{}\" is not present on foreign server \"{}\"",
                         statement.remote_schema, statement.server);
        for (std::size_t row = 0; row < rows.size && !rows.columns[0].is_null(row); ++row) {
            const auto field = [&](std::size_t column) {
                const Vector& values = rows.columns[column];
                return values.is_null(row) ? "" : values.at(row).as<std::string_view>();
            };
            TRY(create_imported_table(field(0), field(1), field(2), statement, context));
        }
    }
}

}  // namespace aerolith
