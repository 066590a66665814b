#include "api/rest/openapi/catalog_paths.h"

#include <algorithm>

#include "api/rest/calls.h"
#include "api/rest/operation.h"
#include "api/rest/text.h"
#include "types/type.h"

namespace aerolith::api::rest {
namespace {

struct SharedParameter {
    const char *name, *place, *type, *description;
};

constexpr SharedParameter kSharedParameters[] = {
    {"select", "query", "string", "Columns, aggregates and embedded resources"},
    {"order", "query", "string", "Sort keys, such as age.desc,name"},
    {"limit", "query", "integer", "The maximum number of rows"},
    {"offset", "query", "integer", "The number of rows to skip"},
    {"and", "query", "string", "A conjunction, such as (a.gt.1,a.lt.5)"},
    {"or", "query", "string", "A disjunction, such as (a.eq.1,b.is.null)"},
    {"columns", "query", "string", "The members of the body to store"},
    {"on_conflict", "query", "string", "The unique key of an upsert"},
    {"Prefer", "header", "string", "Such as return=representation or count=exact"},
    {"Range", "header", "string", "The first and the last row, such as 0-19"},
};

/// Returns a name that is valid for a component, and distinct for each SQL name.
std::string component_name(std::string_view name) {
    return percent_encoded(name, '-', "_");
}

/// Returns the query parameter for a column or function parameter, in quotes if the query parser needs them.
std::string parameter_name(const std::string& name) {
    const auto reserves = [&](const SharedParameter& shared) { return shared.name == name; };
    if (component_name(name) == name && std::ranges::none_of(kSharedParameters, reserves))
        return name;
    return quoted_element(name);
}

Node type_schema(const schema::DataType& type) {
    using Kind = schema::DataType::Kind;
    switch (type.kind) {
        case Kind::kBoolean:
            return typed("boolean");
        case Kind::kInteger:
            return typed("integer").set("format", "int32");
        case Kind::kBigInt:
            return typed("integer").set("format", "int64");
        case Kind::kFloat:
            return typed("number").set("format", "double");
        case Kind::kNumeric:
            return typed("number");
        case Kind::kEnum:
            return typed("string").set("enum", Nodes(type.labels.begin(), type.labels.end()));
        case Kind::kArray:
            return array_of(type_schema(*type.element));
        case Kind::kComposite:
            return typed("object").set("additionalProperties", true);
        case Kind::kJson:
        case Kind::kVoid:
            return Node();
        case Kind::kText:
        case Kind::kOther:
            break;
    }
    return typed("string").set("format", type.base == type_oid::kTimestamptz ? "date-time"
                                         : type.base == type_oid::kDate      ? "date"
                                         : type.base == type_oid::kUuid      ? "uuid"
                                                                             : "");
}

Node nullable(Node node) {
    for (auto& [key, value] : node.json.members)
        if (key == "enum") value.items.push_back(Json::null());
    if (find_member(node.json, "type")) node.set("nullable", true);
    return node;
}

/// Returns the schema of the columns for which the role has `privilege`. No column of a response is required, because
/// the parameter select may omit it.
Node row_schema(std::span<const schema::Column> columns, bool schema::Column::*privilege) {
    Node properties;
    Nodes required;
    for (const schema::Column& column : columns) {
        if (!(column.*privilege) ||
            (column.is_generated && privilege != &schema::Column::can_select))
            continue;
        const bool is_converted = column.type->to_json || column.type->from_json;
        Node node = (is_converted ? Node() : type_schema(*column.type))
                        .set("description", column.comment)
                        .set("x-sql-type", column.type->display);
        if (column.max_length > 0) node.set("maxLength", column.max_length);
        properties.set(column.name, column.not_null ? node : nullable(node));
        if (privilege == &schema::Column::can_insert && column.not_null && !column.has_default)
            required.emplace_back(column.name);
    }
    return object_of(properties, required);
}

Node any_of_schemas(const Nodes& schemas) {
    return schemas.size() == 1 ? schemas[0] : Node{{"anyOf", schemas}};
}

Node result_schema(const schema::Function& function) {
    const Node one = function.result_columns.empty()
                         ? nullable(type_schema(*function.result))
                         : row_schema(function.result_columns, &schema::Column::can_select);
    return function.returns_set ? array_of(one) : one;
}

Node arguments_schema(const schema::Function& function) {
    if (!whole_body_type(function).empty()) return type_schema(*function.parameters[0].type);
    Node properties;
    Nodes required;
    for (const schema::Parameter& parameter : function.parameters) {
        if (!parameter.name.empty())
            properties.set(parameter.name, nullable(type_schema(*parameter.type)));
        if (!parameter.has_default) required.emplace_back(parameter.name);
    }
    return object_of(properties, required);
}

/// Returns the media type of the body that calls `function`, or an empty string if no request can call it.
std::string_view call_body_type(const schema::Function& function) {
    const auto is_unnamed = [](const schema::Parameter& p) {
        return p.name.empty() && !p.has_default;
    };
    return std::ranges::any_of(function.parameters, is_unnamed) ? whole_body_type(function)
                                                                : "application/json";
}

using FunctionList = std::vector<const schema::Function*>;

Nodes query_arguments(const FunctionList& overloads) {
    using Kind = schema::DataType::Kind;
    Nodes nodes;
    std::set<std::string_view> seen{""};
    for (const schema::Function* function : overloads) {
        for (const schema::Parameter& parameter : function->parameters) {
            if (!seen.insert(parameter.name).second) continue;
            const Kind kind = parameter.type->kind;
            const bool is_literal = kind == Kind::kJson || kind == Kind::kComposite ||
                                    (kind == Kind::kArray && !parameter.is_variadic);
            nodes.push_back(parameter_node(
                parameter_name(parameter.name), "query",
                is_literal ? typed("string") : type_schema(*parameter.type),
                parameter.type->display, overloads.size() == 1 && !parameter.has_default));
        }
    }
    return nodes;
}

Node filter_node(const schema::Column& column, bool is_required) {
    return parameter_node(parameter_name(column.name), "query", typed("string"),
                          "A filter, such as eq.1", is_required);
}

class CatalogPaths {
  public:
    CatalogPaths(std::string profile, DocumentSections& document)
        : profile_(std::move(profile)), document_(document) {}

    void add_table(const schema::Table& table) {
        const std::string name = component_name(table.name);
        const auto define = [&](const char* suffix, bool schema::Column::*privilege) {
            document_.schemas.set(
                name + suffix,
                row_schema(table.columns, privilege).set("description", table.comment));
            return component(name + suffix);
        };
        const Content rows = json_content(array_of(define("", &schema::Column::can_select)));
        Nodes filters, key;
        for (const schema::Column& column : table.columns)
            if (column.can_select) filters.push_back(filter_node(column, false));
        for (const schema::Column* column : table.primary_key)
            key.push_back(filter_node(*column, true));
        filters = with(filters, {"and", "or", "order", "limit", "offset"});

        Node item{{"description", table.comment}};
        const auto add = [&](const char* method, const char* summary, const Nodes& parameters,
                             const Content& body, const std::vector<int>& statuses) {
            add_method(item, method, table.name, {name, summary, parameters, body, rows, statuses});
        };
        if (table.can_select) add("get", "Reads rows", with(filters, {"Range"}), {}, {200, 206});
        if (table.can_insert) {
            const Node row = define(".insert", &schema::Column::can_insert);
            add("post", "Inserts or upserts rows", with({}, {"columns", "on_conflict"}),
                json_content(any_of_schemas({row, array_of(row)})), {200, 201});
            if (table.can_update && !key.empty())
                add("put", "Upserts one row", key, json_content(row), {200, 201, 204});
        }
        if (table.can_update)
            add("patch", "Updates rows", with(filters, {"columns"}),
                json_content(define(".update", &schema::Column::can_update)), {200, 204});
        if (table.can_delete) add("delete", "Deletes rows", filters, {}, {200, 204});
        document_.paths.set(fmt::format("{}/{}", kRestPath, percent_encoded(table.name)), item);
    }

    void add_function(FunctionList overloads) {
        const schema::Function& first = *overloads[0];
        Nodes bodies, results;
        std::set<int> statuses;
        for (const schema::Function* function : overloads) {
            if (call_body_type(*function) == call_body_type(first))
                bodies.push_back(arguments_schema(*function));
            results.push_back(result_schema(*function));
            statuses.insert(function->result->kind == schema::DataType::Kind::kVoid ? 204 : 200);
            if (function->returns_set) statuses.insert(206);
        }
        Endpoint endpoint{"rpc." + component_name(first.name),
                          "Calls the function",
                          {},
                          {call_body_type(first), any_of_schemas(bodies)},
                          json_content(any_of_schemas(results)),
                          std::vector(statuses.begin(), statuses.end())};
        if (statuses.contains(206))
            endpoint.parameters = with({}, {"and", "or", "order", "limit", "offset"});
        Node item{{"description", first.comment}};
        add_method(item, "post", "rpc", endpoint);
        std::erase_if(overloads, [](const schema::Function* f) {
            return f->is_volatile || !whole_body_type(*f).empty();
        });
        endpoint.request = {};
        std::ranges::copy(query_arguments(overloads), std::back_inserter(endpoint.parameters));
        if (!overloads.empty()) add_method(item, "get", "rpc", endpoint);
        document_.paths.set(fmt::format("{}/rpc/{}", kRestPath, percent_encoded(first.name)), item);
    }

  private:
    static Nodes with(Nodes parameters, std::initializer_list<const char*> shared) {
        for (const char* name : shared) parameters.push_back(component(name, "parameters"));
        return parameters;
    }

    void add_method(Node& item, std::string_view method, const std::string& tag,
                    Endpoint endpoint) const {
        endpoint.id = fmt::format("{}_{}", method, endpoint.id);
        endpoint.parameters = with(std::move(endpoint.parameters), {"select", "Prefer"});
        if (!profile_.empty())
            endpoint.parameters.push_back(
                parameter_node(method == "get" ? "Accept-Profile" : "Content-Profile", "header",
                               typed("string").set("enum", Nodes{profile_}), "The schema", true));
        item.set(method, endpoint.node(tag));
    }

    const std::string profile_;  // empty for the default schema
    DocumentSections& document_;
};

}  // namespace

void add_catalog_paths(const schema::Schema& profile, bool is_default, DocumentSections& document) {
    CatalogPaths paths(is_default ? "" : profile.name, document);
    for (const auto& [name, table] : profile.tables)
        if (table.is_accessible()) paths.add_table(table);
    std::map<std::string_view, FunctionList> callable;
    for (const auto& [name, function] : profile.functions)
        if (function.can_execute && !call_body_type(function).empty())
            callable[name].push_back(&function);
    for (const auto& [name, overloads] : callable) paths.add_function(overloads);
}

Node shared_parameters() {
    Node nodes;
    for (const SharedParameter& shared : kSharedParameters)
        nodes.set(shared.name, parameter_node(shared.name, shared.place, typed(shared.type),
                                              shared.description));
    return nodes;
}

}  // namespace aerolith::api::rest
