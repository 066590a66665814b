#include "api/collections/collection.h"
#include <charconv>
#include "catalog/tree_codec.h"
#include "parser/ast/expressions.h"

namespace aerolith::api::collections {

namespace {

/// Returns the field if `expression` is aerolith.function(column, 'field').
std::optional<std::string> field_argument_of(const ast::Expr& expression,
                                             std::string_view function) {
    const auto* call = expression.try_as<ast::FunctionCall>();
    if (!call || call->name.parts.size() != 2 || call->name.parts[0] != "aerolith" ||
        call->name.base() != function || call->arguments.size() != 2 ||
        !call->arguments[0].value->is<ast::ColumnRef>())
        return std::nullopt;
    const ast::Expr* field = call->arguments[1].value;
    if (const auto* cast = field->try_as<ast::TypeCast>())
        field = cast->operand;  // pg_dump adds ::text
    const auto* constant = field->try_as<ast::Constant>();
    if (!constant) return std::nullopt;
    return std::string(constant->text);
}

}  // namespace

Result<CollectionName> resolve_name(const Gateway& gateway, std::string_view name) {
    constexpr std::size_t kMaxBytes = 63;
    const std::size_t dot = name.find('.');
    const std::string_view schema =
        TRY(gateway.exposed_schema(name.substr(0, dot == name.npos ? 0 : dot)));
    if (dot != name.npos) name.remove_prefix(dot + 1);
    if (name.empty() || name.size() > kMaxBytes)
        return error(SqlState::kInvalidName, "a collection name must have 1 to {} bytes",
                     kMaxBytes);
    return CollectionName{std::string(schema), std::string(name)};
}

bool is_collection(const RelationDescriptor& relation) {
    constexpr std::pair<std::string_view, Oid> kColumns[] = {
        {"id", type_oid::kText},
        {"doc", type_oid::kJsonb},
        {"version", type_oid::kInt8},
        {"created_at", type_oid::kTimestamptz},
        {"updated_at", type_oid::kTimestamptz}};
    return std::ranges::all_of(kColumns, [&](const auto& wanted) {
        const auto* column = relation.find_column(wanted.first);
        return column && column->type.oid == wanted.second;
    });
}

Result<RelationPtr> find_collection(SqlSession& session, const CollectionName& name) {
    const Catalog& catalog = *session.catalog();
    const SchemaDescriptor* schema = catalog.find_schema(name.schema);
    RelationPtr table = schema ? catalog.find_relation(schema->oid, name.table) : nullptr;
    if (table && is_collection(*table)) return table;
    return error(SqlState::kUndefinedTable, "collection \"{}\" does not exist", name.table);
}

Result<Sql> on_collection(SqlText before, SqlSession& session, const CollectionName& name) {
    TRY(find_collection(session, name));
    Sql sql(before);
    sql.name(name.schema, name.table);
    return sql;
}

Document document_of(RowView row) {
    auto timestamp = [&](std::size_t at) {
        return at < row.size() && row[at] ? row[at]->substr(1, row[at]->size() - 2) : "";
    };
    Document document;
    document.id = row[0].value_or("");
    if (row[1]) std::from_chars(row[1]->begin(), row[1]->end(), document.version);
    document.etag = row[2].value_or("");
    if (row.size() > 3) document.json = row[3].value_or("null");
    document.created_at = timestamp(4);
    document.updated_at = timestamp(5);
    return document;
}

IndexedFields::IndexedFields(const RelationDescriptor& table) {
    const std::int16_t doc = table.find_column("doc")->number;
    for (const IndexDescriptor& index : table.indexes) {
        if (!index.valid || index.predicate) continue;
        for (const IndexColumn& column : index.columns) {
            has_wildcard |= column.number == doc && index.method == "gin";
            if (!depends_on(column.expression, {table.oid, doc}, table.oid)) continue;
            const auto tree = decode_expression(column.expression->nodes);
            if (!tree.ok()) continue;
            if (auto field = field_argument_of(**tree, "document_key"))
                ordered.insert(*std::move(field));
            if (auto field = field_argument_of(**tree, "document_keys"))
                multikey.insert(*std::move(field));
        }
    }
}

Sql ordered_key_sql(std::string_view field) {
    if (field == "_id") return Sql("id");
    return Sql("aerolith.document_key(doc,").literal(field).add(")");
}

Sql multikey_sql(std::string_view field) {
    return Sql("aerolith.document_keys(doc,").literal(field).add(")");
}

}  // namespace aerolith::api::collections
