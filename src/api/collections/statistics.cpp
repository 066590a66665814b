#include "api/collections/collection.h"

namespace aerolith::api::collections {

Result<std::vector<std::string>> list_collections(const Gateway& gateway, SqlSession& session) {
    const std::shared_ptr<const Catalog> catalog = session.catalog();
    std::vector<std::string> names;
    for (const std::string& exposed : gateway.schemas()) {
        const SchemaDescriptor* schema = catalog->find_schema(exposed);
        if (!schema) continue;
        Sql sql("SELECT relname FROM pg_catalog.pg_class WHERE relnamespace = ");
        sql.parameter(std::to_string(schema->oid))
            .add(
                "::oid AND relkind IN ('r', 'p', 'v', 'm') AND has_schema_privilege(relnamespace, "
                "'USAGE')"
                " AND has_any_column_privilege(oid, 'SELECT, INSERT, UPDATE')");
        TRY(session.execute(sql, [&](RowView row) -> Status {
            const RelationPtr table = catalog->find_relation(schema->oid, *row[0]);
            if (!table || !is_collection(*table)) return {};
            const bool is_plain =
                exposed == gateway.schemas()[0] && table->name.find('.') == std::string::npos;
            names.push_back(is_plain ? table->name : exposed + "." + table->name);
            return {};
        }));
    }
    std::ranges::sort(names);
    return names;
}

Result<std::string> collection_statistics(SqlSession& session, const CollectionName& name) {
    Sql sql = TRY(on_collection("SELECT jsonb_build_object('documents', (SELECT count(*) FROM ",
                                session, name));
    sql.add(R"(), 'name', relname, 'bytes', pg_total_relation_size(c.oid),
        'indexes', ARRAY(SELECT jsonb_build_object('name', i.relname, 'definition', pg_get_indexdef(i.oid))
                         FROM pg_catalog.pg_index JOIN pg_catalog.pg_class i ON i.oid = indexrelid
                         WHERE indrelid = c.oid ORDER BY i.relname),
        'options', (SELECT coalesce(jsonb_object_agg(option_name, option_value), '{}')
                    FROM pg_options_to_table(c.reloptions)))
        FROM pg_catalog.pg_class c WHERE c.oid = )");
    sql.parameter(Sql().name(name.schema, name.table).text()).add("::text::regclass");
    return TRY(session.value(sql)).value_or("{}");
}

}  // namespace aerolith::api::collections
