#include "api/collections/arguments.h"
#include "api/collections/collection.h"

namespace aerolith::api::collections {

namespace {

Error document_not_found(const CollectionName& name, std::string_view id) {
    return error(kDocumentNotFound, "document \"{}\" does not exist in collection \"{}\"", id,
                 name.table);
}

Result<std::optional<Document>> fetch_document(SqlSession& session, const Sql& sql) {
    std::optional<Document> document;
    TRY(session.execute(sql, [&](RowView row) -> Status {
        document = document_of(row);
        return {};
    }));
    return document;
}

/// Returns the document of `write` without its member "_id", which sets an empty `id` and must otherwise equal it.
Result<Sql> written_document_sql(const Write& write, std::string& id) {
    const std::string embedded = TRY(embedded_id(write.json));
    Sql document;
    document.parameter(write.json).add("::jsonb");
    if (embedded.empty()) return document;
    if (id.empty()) id = embedded;
    if (id != embedded)
        return error(SqlState::kInvalidParameterValue,
                     "\"_id\" of the document is \"{}\", but its id is \"{}\"", embedded, id);
    document.add(" - '_id'");
    return document;
}

void append_insert(const Write& write, const std::string& id, const Sql& document, Sql& sql) {
    if (id.empty())
        sql.add(" (doc) VALUES (");
    else
        sql.add(" (id, doc) VALUES (").parameter(id).add(", ");
    sql.add(document).add(")");
    if (write.if_absent)
        sql.add(" ON CONFLICT (id) DO NOTHING");
    else if (write.kind == Write::Kind::kPut)
        sql.add(" ON CONFLICT (id) DO UPDATE SET doc = excluded.doc");
}

/// The ETag is compared by the statement that writes, so a concurrent change cannot slip in between.
void append_target(const Write& write, const std::string& id, Sql& sql) {
    sql.add(" WHERE id = ").parameter(id);
    if (write.if_match.empty() || std::ranges::count(write.if_match, std::string_view("*")) > 0)
        return;
    Sql etags;
    for (const std::string& etag : write.if_match) etags.separate(", ").parameter(etag);
    sql.add(" AND ").add(kEtagSql).add(" IN (").add(etags).add(")");
}

Result<Sql> write_sql(const CollectionName& name, const Write& write, std::string& id) {
    using enum Write::Kind;
    const bool inserts = write.kind == kInsert || (write.kind == kPut && write.if_match.empty());
    if (inserts ? !write.if_match.empty() : write.if_absent)
        return Error(SqlState::kInvalidParameterValue,
                     "the precondition does not apply to this operation");
    Sql document, sql;
    if (write.kind != kDelete) document = TRY(written_document_sql(write, id));
    if (write.kind != kInsert || !id.empty()) TRY(check_document_id(id));
    if (inserts) {
        sql.add("INSERT INTO ").name(name.schema, name.table);
        append_insert(write, id, document, sql);
        return sql;
    }
    sql = write.kind == kDelete ? Sql("DELETE FROM ") : Sql("UPDATE ");
    sql.name(name.schema, name.table);
    if (write.kind == kPut) sql.add(" SET doc = ").add(document);
    if (write.kind == kPatch)
        sql.add(" SET doc = aerolith.document_patch(doc, ").add(document).add(")");
    append_target(write, id, sql);
    return sql;
}

Result<Document> apply_write(SqlSession& session, const CollectionName& name, const Write& write) {
    std::string id = write.id;
    Sql sql = TRY(write_sql(name, write, id));
    sql.add(" RETURNING id, version, ").add(kEtagSql);
    std::optional<Document> document = TRY(fetch_document(session, sql));
    if (document) return *std::move(document);
    if (write.if_absent) return error(kPreconditionFailed, "document \"{}\" already exists", id);
    if (write.if_match.empty()) return document_not_found(name, id);
    return error(kPreconditionFailed, "document \"{}\" does not exist with the expected ETag", id)
        .hint("Get the document again, and repeat the change.");
}

}  // namespace

Result<Document> get_document(SqlSession& session, const CollectionName& name, std::string_view id,
                              bool with_timestamps) {
    TRY(find_collection(session, name));
    Sql sql("SELECT id, version, ");
    sql.add(kEtagSql).add(", doc");
    if (with_timestamps) sql.add(", ").add(kTimestampsSql);
    sql.add(" FROM ").name(name.schema, name.table).add(" WHERE id = ").parameter(id);
    std::optional<Document> document = TRY(fetch_document(session, sql));
    if (!document) return document_not_found(name, id);
    return *std::move(document);
}

Result<Document> write_document(SqlSession& session, const CollectionName& name,
                                const Write& write) {
    TRY(find_collection(session, name));
    return apply_write(session, name, write);
}

Result<Document> create_and_write(SqlSession& session, const CollectionName& name,
                                  const Write& write) {
    if (find_collection(session, name).ok()) return apply_write(session, name, write);
    Document document;
    bool is_defined = false;
    Status created = session.transaction([&]() -> Status {
        TRY(define_collection(session, name, {}));
        is_defined = true;
        document = TRY(apply_write(session, name, write));
        return {};
    });
    if (created.ok()) return document;
    const SqlState state = created.error().state();
    if (is_defined || (state != SqlState::kDuplicateTable && state != SqlState::kUniqueViolation))
        return created.take_error();
    return apply_write(session, name,
                       write);  // Another client has created the collection meanwhile.
}

Result<std::vector<Document>> write_batch(SqlSession& session, const CollectionName& name,
                                          std::span<const Write> writes) {
    TRY(find_collection(session, name));
    std::vector<Document> results;
    TRY(session.transaction([&]() -> Status {
        for (const Write& write : writes) {
            Result<Document> result = apply_write(session, name, write);
            if (!result.ok())
                return located(result.take_error(),
                               fmt::format("operation {}", results.size() + 1));
            results.push_back(std::move(*result));
        }
        return {};
    }));
    return results;
}

}  // namespace aerolith::api::collections
