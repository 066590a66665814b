#include "api/rest/openapi/collection_paths.h"

namespace aerolith::api::rest {
namespace {

Node any_object() {
    return typed("object").set("additionalProperties", true);
}

Content ndjson_content() {
    return {"application/x-ndjson", typed("string")};
}

/// Adds a path below /api/v1/collections, and declares the parameters in its template.
void add_collection_path(DocumentSections& document, const std::string& path,
                         std::initializer_list<std::pair<const char*, Endpoint>> methods) {
    Nodes parameters;
    for (const char* name : {"collection", "id", "index"})
        if (path.find(fmt::format("{{{}}}", name)) != path.npos)
            parameters.push_back(parameter_node(name, "path", typed("string"), "", true));
    Node item{{"parameters", parameters}};
    for (const auto& [method, endpoint] : methods) item.set(method, endpoint.node("collections"));
    document.paths.set("/api/v1/collections" + path, item);
}

void add_collection_schemas(Node& schemas) {
    const Node text = typed("string"), integer = typed("integer").set("format", "int64");
    const Node time = typed("string").set("format", "date-time");
    Node version{{"id", text}, {"version", integer}, {"etag", text}};
    schemas.set("api.DocumentVersion", object_of(version, {"id", "version", "etag"}));
    version.set("created_at", time).set("updated_at", time).set("document", any_object());
    const Node stored =
        object_of(version, {"id", "version", "etag", "created_at", "updated_at", "document"});
    schemas.set("api.DocumentPage", object_of({{"documents", array_of(stored)},
                                               {"next", typed("string").set("nullable", true)}},
                                              {"documents"}));
    schemas.set("api.DocumentQuery", object_of({{"filter", any_object()},
                                                {"jsonpath", text},
                                                {"sort", any_object()},
                                                {"projection", any_object()},
                                                {"limit", integer},
                                                {"after", text}}));
    const Node kind = typed("string").set("enum", Nodes{"insert", "put", "patch", "delete"});
    const Node write = object_of(
        {{"op", kind}, {"id", text}, {"document", any_object()}, {"if_match", text}}, {"op"});
    schemas.set("api.DocumentBatch", object_of({{"operations", array_of(write)}}, {"operations"}));
    schemas.set("api.CollectionDefinition", object_of({{"name", text},
                                                       {"schema", any_object()},
                                                       {"indexes", array_of(Node())},
                                                       {"ttl", Node()},
                                                       {"replicas", integer},
                                                       {"ledger", Node()}},
                                                      {"name"}));
    const Node index = object_of({{"name", text}, {"definition", text}});
    schemas.set("api.CollectionStatistics", object_of({{"name", text},
                                                       {"documents", integer},
                                                       {"bytes", integer},
                                                       {"indexes", array_of(index)},
                                                       {"options", any_object()}},
                                                      {"name"}));
}

void add_definition_paths(DocumentSections& document) {
    const Node named = object_of({{"name", typed("string")}}, {"name"});
    const Content list =
        json_content(object_of({{"collections", array_of(named)}}, {"collections"}));
    const Content definition = json_content(component("api.CollectionDefinition"));
    const Content statistics = json_content(component("api.CollectionStatistics"));
    add_collection_path(document, "",
                        {{"get", {"listCollections", "Lists the collections", {}, {}, list}},
                         {"post",
                          {"createCollection",
                           "Creates a collection",
                           {},
                           definition,
                           json_content(named),
                           {201}}}});
    add_collection_path(document, "/{collection}",
                        {{"get", {"getCollection", "Returns statistics", {}, {}, statistics}},
                         {"delete", {"dropCollection", "Drops a collection", {}, {}, {}, {204}}}});
    const Content index = json_content(any_object());
    add_collection_path(document, "/{collection}/indexes",
                        {{"post", {"createIndex", "Creates an index", {}, index, {}, {204}}}});
    add_collection_path(document, "/{collection}/indexes/{index}",
                        {{"delete", {"dropIndex", "Drops an index", {}, {}, {}, {204}}}});
}

void add_write_paths(DocumentSections& document) {
    const Content body = json_content(any_object()),
                  version = json_content(component("api.DocumentVersion"));
    const Node match = parameter_node("If-Match", "header", typed("string"), "The expected ETag");
    const Node absent =
        parameter_node("If-None-Match", "header", typed("string"), "* if the id must be new");
    const Node create =
        parameter_node("create", "query", typed("boolean"), "Creates a missing collection");
    const Node replace =
        parameter_node("replace", "query", typed("boolean"), "Replaces existing documents");
    add_collection_path(
        document, "/{collection}/documents",
        {{"post", {"insertDocument", "Inserts a document", {create}, body, version, {201}}}});
    add_collection_path(
        document, "/{collection}/documents/{id}",
        {{"get", {"getDocument", "Returns a document", {match}, {}, body}},
         {"put",
          {"putDocument", "Stores a document", {match, absent, create}, body, version, {200, 201}}},
         {"patch", {"patchDocument", "Applies a merge patch", {match}, body, version}},
         {"delete", {"deleteDocument", "Deletes a document", {match}, {}, version}}});
    const Content batch = json_content(component("api.DocumentBatch"));
    const Content results =
        json_content(object_of({{"results", array_of(version.schema)}}, {"results"}));
    add_collection_path(
        document, "/{collection}/batch",
        {{"post", {"writeBatch", "Applies writes atomically", {}, batch, results}}});
    const Content count = json_content(object_of({{"imported", typed("integer")}}, {"imported"}));
    add_collection_path(
        document, "/{collection}/import",
        {{"post", {"importDocuments", "Imports documents", {replace}, ndjson_content(), count}}});
}

void add_query_paths(DocumentSections& document) {
    const Content query = json_content(component("api.DocumentQuery")),
                  page = json_content(component("api.DocumentPage"));
    const Content plan{"text/plain", typed("string")}, lines = ndjson_content();
    const Node filter = parameter_node("filter", "query", typed("string"), "A filter as JSON text");
    const Node resume =
        parameter_node("resume", "query", typed("string"), "The token of the last event received");
    add_collection_path(document, "/{collection}/query",
                        {{"post", {"queryDocuments", "Finds documents", {}, query, page}}});
    const Content pipeline =
        json_content(object_of({{"pipeline", array_of(any_object())}}, {"pipeline"}));
    add_collection_path(
        document, "/{collection}/aggregate",
        {{"post", {"aggregateDocuments", "Runs an aggregation pipeline", {}, pipeline, lines}}});
    add_collection_path(
        document, "/{collection}/explain",
        {{"post", {"explainQuery", "Returns the plan of a query", {}, query, plan}}});
    add_collection_path(
        document, "/{collection}/export",
        {{"get", {"exportDocuments", "Streams documents", {filter}, {}, lines}},
         {"post", {"exportQuery", "Streams the result of a query", {}, query, lines}}});
    add_collection_path(
        document, "/{collection}/watch",
        {{"get", {"watchCollection", "Streams changes", {filter, resume}, {}, lines}}});
}

}  // namespace

void add_collection_paths(DocumentSections& document) {
    add_collection_schemas(document.schemas);
    add_definition_paths(document);
    add_write_paths(document);
    add_query_paths(document);
}

}  // namespace aerolith::api::rest
