#pragma once

#include <set>
#include "api/collections/operations.h"
#include "catalog/catalog.h"

namespace aerolith::api::collections {

inline constexpr SqlText kEtagSql = "aerolith.document_etag(doc, version, created_at)";
inline constexpr SqlText kTimestampsSql = "to_json(created_at), to_json(updated_at)";
inline constexpr SqlText kDocumentWithIdSql = "doc || jsonb_build_object('_id', id)";

/// Returns whether the relation has the columns of a collection.
bool is_collection(const RelationDescriptor& relation);
/// Returns the collection's table. Fails with 42P01 if there is none.
Result<RelationPtr> find_collection(SqlSession& session, const CollectionName& name);
/// Returns `before` followed by the quoted name. Fails like find_collection().
Result<Sql> on_collection(SqlText before, SqlSession& session, const CollectionName& name);

/// Implements create_collection() in the caller's transaction.
Status define_collection(SqlSession& session, const CollectionName& name, std::string_view options);

/// Converts a row of id, version, kEtagSql, and optionally the document and kTimestampsSql.
Document document_of(RowView row);

/// The fields that the valid, complete indexes of a collection cover.
struct IndexedFields {
    explicit IndexedFields(const RelationDescriptor& table);

    /// The fields of ordered indexes. These indexes guarantee that no document has an array on the path.
    std::set<std::string, std::less<>> ordered;
    std::set<std::string, std::less<>> multikey;
    bool has_wildcard = false;
};

/// Returns the expression that an ordered index stores for a field.
Sql ordered_key_sql(std::string_view field);
/// Returns the expression that a multikey index stores for a field.
Sql multikey_sql(std::string_view field);

}  // namespace aerolith::api::collections
