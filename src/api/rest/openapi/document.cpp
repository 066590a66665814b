#include "api/rest/openapi/document.h"

#include "api/rest/openapi/catalog_paths.h"
#include "api/rest/openapi/collection_paths.h"

namespace aerolith::api::rest {
namespace {

Node error_response_node() {
    const Node text = typed("string");
    const Node body = object_of({{"code", text},
                                 {"message", text},
                                 {"details", Node()},
                                 {"hint", typed("string").set("nullable", true)},
                                 {"sqlstate", text},
                                 {"position", typed("integer")}},
                                {Node("code"), Node("message")});
    return {{"description", "An error"},
            {"content", Node().set("application/json", {{"schema", body}})}};
}

}  // namespace

std::string openapi_document(const schema::Schema& profile, bool is_default) {
    DocumentSections sections;
    add_catalog_paths(profile, is_default, sections);
    add_collection_paths(sections);
    Node schemes;
    Nodes security;
    for (const char* scheme : {"basic", "bearer"}) {
        schemes.set(scheme, typed("http").set("scheme", scheme));
        security.emplace_back().json.members.emplace_back(scheme, Json::array());
    }
    Node components{{"parameters", shared_parameters()}, {"securitySchemes", schemes}};
    components.set("responses", {{"error", error_response_node()}})
        .set("schemas", std::move(sections.schemas));
    Node document{{"openapi", "3.0.3"}, {"security", security}};
    document.set("info", {{"title", "AerolithDB: " + profile.name},
                          {"description", profile.comment},
                          {"version", "1"}});
    document.set("paths", std::move(sections.paths)).set("components", std::move(components));
    return json_text(document.json);
}

}  // namespace aerolith::api::rest
