// The operations on collections, independent of the protocol (docs/api/collections.md). Each runs parameterized SQL
// in the caller's session and is atomic. All JSON is passed as text, and is validated here.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "api/sessions/gateway.h"

namespace aerolith::api::collections {

/// Identifies a table with the columns (id text PRIMARY KEY, doc jsonb, version bigint, created_at timestamptz,
/// updated_at timestamptz).
struct CollectionName {
    std::string schema;
    std::string table;
};

/// Parses `name` or `schema.name`. Fails if the schema is not exposed; does not check that the collection exists.
Result<CollectionName> resolve_name(const Gateway& gateway, std::string_view name);

/// A stored document and its metadata.
struct Document {
    std::string id;
    std::string json;  ///< empty in the result of a write
    std::int64_t version = 0;
    std::string etag;        ///< aerolith.document_etag(doc, version, created_at), without quotes
    std::string created_at;  ///< RFC 3339; empty in the result of a write
    std::string updated_at;  ///< likewise
};

/// A change to one document.
struct Write {
    enum class Kind : std::uint8_t {
        kInsert,  ///< fails with 23505 if the id exists; an empty id means the member "_id", or else a new UUID
        kPut,    ///< inserts or replaces
        kPatch,  ///< applies a JSON merge patch (RFC 7396)
        kDelete,
    };
    Kind kind = Kind::kPut;
    std::string id;
    std::string json;
    /// Unless empty, the document must exist and have one of these ETags. "*" matches any ETag.
    std::vector<std::string> if_match;
    bool if_absent = false;  ///< for kPut: the document must not exist
};

/// Selects one page of documents. An empty string means that the part is absent.
struct Query {
    std::string filter;  ///< a MongoDB-style filter
    std::string
        jsonpath;  ///< a SQL/JSON path that must return an item, or a predicate that must be true
    std::string sort;        ///< such as {"age": -1, "name": 1}
    std::string projection;  ///< such as {"name": 1} or {"secret": 0}
    std::string after;       ///< Page::next of the previous page
    std::int64_t limit = 0;  ///< 1 to 10,000; 0 means 100
};

struct Page {
    std::vector<Document> documents;
    std::string next;  ///< empty on the last page
};

/// The SQLSTATE for a document that does not exist or is not visible to the role (HTTP 404, gRPC NOT_FOUND).
inline constexpr SqlState kDocumentNotFound = SqlState::kNoDataFound;
/// The SQLSTATE for a failed Write::if_match or if_absent (HTTP 412, gRPC FAILED_PRECONDITION).
inline constexpr SqlState kPreconditionFailed = SqlState::kAssertFailure;

/// Creates a collection. `options` is empty or an object with "schema", "indexes", "ttl", "replicas" and "ledger".
Status create_collection(SqlSession& session, const CollectionName& name, std::string_view options);
/// Drops a collection and its documents.
Status drop_collection(SqlSession& session, const CollectionName& name);
/// Creates an index. `definition` is an object with "keys", and optionally "name", "unique" and "multikey".
Status create_index(SqlSession& session, const CollectionName& name, std::string_view definition);
/// Drops an index of the collection. Fails with 42704 if it has no index of that name.
Status drop_index(SqlSession& session, const CollectionName& name, std::string_view index);
/// Returns the sorted names, as resolve_name() accepts them, of the collections on which the role has a privilege.
Result<std::vector<std::string>> list_collections(const Gateway& gateway, SqlSession& session);
/// Returns a JSON object with "name", "documents", "bytes", "indexes" and "options".
Result<std::string> collection_statistics(SqlSession& session, const CollectionName& name);

/// Returns a document, or fails with kDocumentNotFound. Its timestamps are empty unless `with_timestamps` is set.
Result<Document> get_document(SqlSession& session, const CollectionName& name, std::string_view id,
                              bool with_timestamps = true);
/// Applies `write`, and returns the id, version and ETag of the new document, or of the deleted one.
Result<Document> write_document(SqlSession& session, const CollectionName& name,
                                const Write& write);
/// Like write_document(), but first creates the collection, without options, if it does not exist.
Result<Document> create_and_write(SqlSession& session, const CollectionName& name,
                                  const Write& write);
/// Applies `writes` in order in one transaction. An error message begins with the number of the failed write.
Result<std::vector<Document>> write_batch(SqlSession& session, const CollectionName& name,
                                          std::span<const Write> writes);
/// Returns one page of the matching documents, ordered by the sort fields and then by id.
Result<Page> query_documents(SqlSession& session, const CollectionName& name, const Query& query);
/// Runs the statement of query_documents(), and returns the output of EXPLAIN ANALYZE. Only the owner may call it.
Result<std::string> explain_query(SqlSession& session, const CollectionName& name,
                                  const Query& query);

/// Stores one document per line of `source` in one transaction, and returns their number. The member "_id" is the id.
/// An existing id fails with 23505 unless `replace` is set.
Result<std::int64_t> import_documents(SqlSession& session, const CollectionName& name,
                                      const ByteSource& source, bool replace);
/// Sends the matching documents of one snapshot to `sink` as whole lines, in the format that import_documents() reads.
/// A Query::limit of 0 means all documents.
Status export_documents(SqlSession& session, const CollectionName& name, const Query& query,
                        const ByteSink& sink);

/// Runs an aggregation pipeline, which is a JSON array of stages, on one snapshot. Sends each resulting document to
/// `sink` as a line.
Status aggregate_documents(const Gateway& gateway, SqlSession& session, const CollectionName& name,
                           std::string_view pipeline, const ByteSink& sink);
/// Like explain_query(), for a pipeline. The role must own all collections that it reads.
Result<std::string> explain_pipeline(const Gateway& gateway, SqlSession& session,
                                     const CollectionName& name, std::string_view pipeline);

}  // namespace aerolith::api::collections
