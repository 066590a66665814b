#include "api/collections/arguments.h"
#include "api/collections/collection.h"
#include "functions/json/documents/field_path.h"

namespace aerolith::api::collections {

namespace {

constexpr SqlText kCollectionColumnsSql =
    " (id text COLLATE \"C\" PRIMARY KEY DEFAULT uuidv7()::text,"
    " doc jsonb NOT NULL CONSTRAINT document_is_object CHECK (jsonb_typeof(doc) = 'object'),"
    " version bigint NOT NULL DEFAULT 1,"
    " created_at timestamptz NOT NULL DEFAULT now(),"
    " updated_at timestamptz NOT NULL DEFAULT now()";

/// Returns the part of CREATE INDEX that follows the table name.
Result<Sql> index_columns_sql(const Arguments& index) {
    const bool is_unique = TRY(index.flag("unique"));
    if (index.json("keys") == R"({"$**":1})") return Sql(" USING gin (doc jsonb_path_ops)");
    const Json* keys = index.find("keys");
    if (!keys || keys->members.empty()) return index.invalid("keys", "a nonempty object");
    const std::vector<SortField> fields = TRY(parse_sort_fields(*keys));
    Sql columns;
    if (TRY(index.flag("multikey"))) {
        for (const SortField& field : fields) columns.separate(", ").add(multikey_sql(field.path));
        return Sql(" USING gin (").add(columns).add(")");
    }
    for (const SortField& field : fields) {
        columns.separate(", ").add(ordered_key_sql(field.path));
        if (field.descending) columns.add(" DESC");
    }
    // Queries break ties by id, in the direction of their last sort field.
    if (!is_unique && fields.back().path != "_id") {
        columns.add(", id");
        if (fields.back().descending) columns.add(" DESC");
    }
    return Sql(" (").add(columns).add(")");
}

Result<Sql> create_index_sql(const CollectionName& name, const Json& definition) {
    const Arguments index =
        TRY(Arguments::of(definition, "an index", {"keys", "name", "unique", "multikey"}));
    Sql sql("CREATE ");
    if (TRY(index.flag("unique"))) sql.add("UNIQUE ");
    sql.add("INDEX ");
    if (index.find("name")) sql.name(TRY(index.string("name")));
    const Sql columns = TRY(index_columns_sql(index));
    return sql.add(" ON ").name(name.schema, name.table).add(columns);
}

/// Returns the time in a field, or NULL unless the field is a string that begins with an ISO 8601 date.
Result<Sql> field_time_sql(const std::string& field) {
    Sql text("jsonb_extract_path_text(doc");
    for (const FieldPathStep& step : TRY(parse_plain_field_path(field)))
        text.add(",").literal(step.name);
    text.add(")");
    return compose(
        "CASE WHEN {} LIKE '____-__-__%' AND pg_input_is_valid({}, 'timestamptz') THEN "
        "{}::timestamptz END",
        text, text, text);
}

Result<Sql> expiry_options_sql(const Json& definition) {
    constexpr std::int64_t kMaxSeconds = std::numeric_limits<std::int32_t>::max();
    const Arguments ttl =
        TRY(Arguments::of(definition, "the TTL", {"seconds", "field", "schedule"}));
    const std::int64_t seconds = TRY(ttl.count("seconds"));
    if (!ttl.find("seconds") || seconds > kMaxSeconds)
        return ttl.invalid("seconds", fmt::format("an integer from 0 to {}", kMaxSeconds));
    Sql time("updated_at");
    if (ttl.find("field")) time = TRY(field_time_sql(TRY(ttl.string("field"))));
    time.add(" + interval").literal(fmt::format("{} seconds", seconds));
    Sql options("ttl_expiration_expression =");
    options.literal(time.text());
    if (ttl.find("schedule")) options.add(", ttl_job_cron =").literal(TRY(ttl.string("schedule")));
    return options;
}

Result<Sql> create_table_sql(const CollectionName& name, const Arguments& options) {
    Sql sql("CREATE TABLE "), storage;
    sql.name(name.schema, name.table).add(kCollectionColumnsSql);
    if (options.find("schema"))
        sql.add(", CONSTRAINT document_schema CHECK (jsonb_matches_schema(")
            .literal(options.json("schema"))
            .add(", doc))");
    sql.add(")");
    if (const Json* ttl = options.find("ttl")) storage = TRY(expiry_options_sql(*ttl));
    if (options.find("replicas"))
        storage.separate(", ").add("replicas = ").number(TRY(options.count("replicas")));
    if (options.find("ledger"))
        storage.separate(", ").add("ledger =").literal(TRY(options.string("ledger")));
    if (!storage.empty()) sql.add(" WITH (").add(storage).add(")");
    return sql;
}

}  // namespace

Status define_collection(SqlSession& session, const CollectionName& name,
                         std::string_view options) {
    const Json object = TRY(parse_request_json(options.empty() ? "{}" : options));
    const Arguments arguments = TRY(
        Arguments::of(object, "a collection", {"schema", "indexes", "ttl", "replicas", "ledger"}));
    std::vector<Sql> statements;
    // An invalid schema would otherwise be reported by the first insert.
    if (arguments.find("schema"))
        statements.push_back(Sql("SELECT jsonb_matches_schema(")
                                 .parameter(arguments.json("schema"))
                                 .add("::jsonb, '{}')"));
    statements.push_back(TRY(create_table_sql(name, arguments)));
    statements.push_back(
        Sql("CREATE TRIGGER document_version BEFORE UPDATE ON ")
            .name(name.schema, name.table)
            .add(" FOR EACH ROW EXECUTE FUNCTION aerolith.document_version_trigger()"));
    if (const Json* indexes = arguments.find("indexes")) {
        if (indexes->kind != JsonKind::kArray) return arguments.invalid("indexes", "an array");
        for (const Json& index : indexes->items)
            statements.push_back(TRY(create_index_sql(name, index)));
    }
    for (const Sql& statement : statements) TRY(session.execute(statement));
    return {};
}

Status create_collection(SqlSession& session, const CollectionName& name,
                         std::string_view options) {
    return session.transaction([&] { return define_collection(session, name, options); });
}

Status drop_collection(SqlSession& session, const CollectionName& name) {
    TRY(session.execute(TRY(on_collection("DROP TABLE ", session, name))));
    return {};
}

Status create_index(SqlSession& session, const CollectionName& name, std::string_view definition) {
    TRY(find_collection(session, name));
    TRY(session.execute(TRY(create_index_sql(name, TRY(parse_request_json(definition))))));
    return {};
}

Status drop_index(SqlSession& session, const CollectionName& name, std::string_view index) {
    const RelationPtr table = TRY(find_collection(session, name));
    if (std::ranges::count(table->indexes, index, &IndexDescriptor::name) == 0)
        return error(SqlState::kUndefinedObject, "collection \"{}\" has no index \"{}\"",
                     name.table, index);
    TRY(session.execute(Sql("DROP INDEX ").name(name.schema, index)));
    return {};
}

}  // namespace aerolith::api::collections
