#include "api/rest/openapi/nodes.h"

namespace aerolith::api::rest {
namespace {

Node content_node(const Content& content) {
    return Node().set(content.type, {{"schema", content.schema}});
}

}  // namespace

Node::Node(std::initializer_list<std::pair<std::string_view, Node>> members) {
    for (const auto& [key, value] : members) set(key, value);
}

Node::Node(std::vector<Node> items) : json(Json::array()) {
    for (Node& item : items) json.items.push_back(std::move(item.json));
}

Node& Node::set(std::string_view key, Node value) {
    const bool may_be_empty =
        value.json.kind == JsonKind::kString || value.json.kind == JsonKind::kArray;
    if (!may_be_empty || !value.json.text.empty() || !value.json.items.empty())
        json.members.emplace_back(std::string(key), std::move(value.json));
    return *this;
}

Node typed(const char* type) {
    return {{"type", type}};
}

Node array_of(const Node& items) {
    return typed("array").set("items", items);
}

Node object_of(const Node& properties, const Nodes& required) {
    return typed("object").set("properties", properties).set("required", required);
}

Node component(std::string_view name, std::string_view section) {
    return {{"$ref", fmt::format("#/components/{}/{}", section, name)}};
}

Node parameter_node(const std::string& name, const char* place, const Node& schema,
                    const std::string& description, bool is_required) {
    return {{"name", name},
            {"in", place},
            {"required", is_required},
            {"description", description},
            {"schema", schema}};
}

Node Endpoint::node(const std::string& tag) const {
    Node responses;
    for (const int status : statuses) {
        Node entry{{"description", status == 201   ? "Created"
                                   : status == 204 ? "No content"
                                   : status == 206 ? "Some of the rows"
                                                   : "Success"}};
        if (status != 204) entry.set("content", content_node(response));
        responses.set(std::to_string(status), entry);
    }
    responses.set("default", component("error", "responses"));
    Node result{{"operationId", id},
                {"tags", Nodes{tag}},
                {"summary", summary},
                {"parameters", parameters}};
    if (!request.type.empty())
        result.set("requestBody", {{"required", true}, {"content", content_node(request)}});
    return result.set("responses", responses);
}

}  // namespace aerolith::api::rest
