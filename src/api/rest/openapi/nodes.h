#pragma once

#include "api/core/json.h"

namespace aerolith::api::rest {

/// A JSON value that can be written as nested braces, such as {{"type", "array"}, {"nullable", true}}.
struct Node {
    Node() = default;
    // NOLINTBEGIN(google-explicit-constructor)
    Node(std::initializer_list<std::pair<std::string_view, Node>> members);
    Node(const char* text) : json(Json::string(text)) {}
    Node(const std::string& text) : json(Json::string(text)) {}
    Node(bool truth) : json(Json::boolean(truth)) {}
    Node(std::int32_t number) : json(Json::number(std::to_string(number))) {}
    Node(std::vector<Node> items);
    // NOLINTEND(google-explicit-constructor)

    /// Appends a member to this object, unless `value` is an empty string or array.
    Node& set(std::string_view key, Node value);

    Json json = Json::object();
};
using Nodes = std::vector<Node>;

/// Returns the schema of a primitive type, such as "string".
Node typed(const char* type);
Node array_of(const Node& items);
/// Returns the schema of an object. `required` names some of its `properties`.
Node object_of(const Node& properties, const Nodes& required = {});
/// Returns a reference to an entry of a section of "components".
Node component(std::string_view name, std::string_view section = "schemas");
/// Returns a Parameter Object. `place` is "path", "query" or "header".
Node parameter_node(const std::string& name, const char* place, const Node& schema,
                    const std::string& description, bool is_required = false);

/// A request or response body. `type` is empty if there is none.
struct Content {
    std::string_view type;
    Node schema;
};
inline Content json_content(Node schema) {
    return {"application/json", std::move(schema)};
}

/// An Operation Object of OpenAPI.
struct Endpoint {
    std::string id, summary;
    Nodes parameters;
    Content request, response;
    std::vector<int> statuses = {200};  ///< of success

    Node node(const std::string& tag) const;
};

/// The sections of the document that describe routes.
struct DocumentSections {
    Node paths, schemas;
};

}  // namespace aerolith::api::rest
