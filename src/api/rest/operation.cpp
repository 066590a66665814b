#include "api/rest/operation.h"

#include <algorithm>

#include "api/rest/calls.h"
#include "api/rest/codes.h"
#include "api/rest/expressions.h"
#include "api/rest/text.h"

namespace aerolith::api::rest {
namespace {

constexpr std::pair<std::string_view, Operation::Kind> kTableMethods[] = {
    {"GET", Operation::Kind::kRead},     {"HEAD", Operation::Kind::kRead},
    {"POST", Operation::Kind::kInsert},  {"PUT", Operation::Kind::kPut},
    {"PATCH", Operation::Kind::kUpdate}, {"DELETE", Operation::Kind::kDelete}};

bool is_call(const Request& request) {
    return request.segments.size() == 2 && request.segments[0] == "rpc";
}

bool is_safe_method(const Request& request) {
    return request.method == "GET" || request.method == "HEAD" || request.method == "OPTIONS";
}

/// Returns a header whose value may be quoted in an error.
Result<std::string_view> text_header(const Request& request, std::string_view name) {
    TRY(check_request_text(request.header(name)));
    return request.header(name);
}

Result<std::string> body_type(const Request& request) {
    const std::string_view header = TRY(text_header(request, "content-type"));
    return with_ascii_lower(header.empty() ? "application/json" : split_once(header, ';').first);
}

Result<const schema::Table*> requested_table(const Request& request,
                                             const schema::Schema& profile) {
    if (request.segments.size() != 1) return pgrst<125>("Invalid path specified in request URL");
    if (const schema::Table* table = profile.find_table(request.segments[0])) return table;
    return pgrst<205>(fmt::format("Could not find the table '{}.{}' in the schema cache",
                                  profile.name, request.segments[0]));
}

Status resolve_table(const Request& request, std::string_view body, Operation& operation) {
    operation.table = TRY(requested_table(request, *operation.profile));
    const auto* method = std::ranges::find_if(
        kTableMethods, [&](const auto& entry) { return entry.first == request.method; });
    if (method == std::end(kTableMethods))
        return pgrst<117>("Unsupported HTTP method: " + request.method);
    operation.kind = method->second;
    operation.is_read_only = !operation.is_write();
    if (!operation.is_write() || operation.kind == Operation::Kind::kDelete) return {};
    const std::string type = TRY(body_type(request));
    operation.payload = TRY(parse_payload(type, body, operation.query.columns));
    return {};
}

Status resolve_function(const Request& request, std::string_view body, Operation& operation) {
    const bool is_safe = is_safe_method(request);
    if (!is_safe && request.method != "POST")
        return pgrst<101>(fmt::format("Cannot use the {} method on RPC", request.method));
    const std::string type = TRY(body_type(request));
    const std::string& name = request.segments[1];
    Call call = TRY(
        is_safe
            ? call_with_arguments(*operation.profile, name, payload_of(operation.query.arguments))
            : call_with_body(*operation.profile, name, type, body, operation.query.columns));
    operation.kind = Operation::Kind::kCall;
    operation.function = call.function;
    operation.call = std::move(call.sql);
    operation.is_read_only = is_safe || !call.function->is_volatile;
    if (!operation.preferences["max-affected"].empty() && !call.function->returns_set)
        return pgrst<128>(
            "Function must return SETOF or TABLE when max-affected preference is used with "
            "handling=strict");
    return {};
}

void drop_unused_preferences(Operation& operation) {
    auto& values = operation.preferences.values;
    if (operation.kind != Operation::Kind::kInsert ||
        (operation.preferences["resolution"] == "merge-duplicates" &&
         operation.table->primary_key.empty() && operation.query.on_conflict.empty()))
        values.erase("resolution");
    if (operation.kind == Operation::Kind::kRead) values.erase("max-affected");
    if (operation.kind != Operation::Kind::kInsert && operation.kind != Operation::Kind::kUpdate)
        values.erase("missing");
    if (!operation.is_write()) values.erase("return");
}

/// Returns the media handlers that apply, the most specific one first.
std::vector<schema::MediaHandler> media_handlers(const Operation& operation) {
    std::vector<schema::MediaHandler> handlers;
    const schema::Function* function = operation.function;
    if (function && function->result_columns.empty() &&
        function->result->name.find('/') != std::string::npos)
        handlers.push_back({.result = function->result});
    const auto add_for = [&](const schema::Table* table) {
        for (const schema::MediaHandler& handler : operation.profile->media_handlers)
            if (handler.table == table) handlers.push_back(handler);
    };
    const std::vector<SelectItem>& items = operation.query.root.items;
    if (items.size() == 1 && items[0].kind == SelectItem::Kind::kStar)
        add_for(function ? function->result_table : operation.table);
    add_for(nullptr);
    return handlers;
}

}  // namespace

Result<const schema::Schema*> find_profile(const Request& request, const schema::Model& model) {
    const std::string_view name =
        TRY(text_header(request, is_safe_method(request) ? "accept-profile" : "content-profile"));
    if (name.empty()) return &model.schemas.front();
    if (const schema::Schema* found = model.find_schema(name)) return found;
    std::string exposed;
    for (const schema::Schema& each : model.schemas)
        exposed += (exposed.empty() ? "" : ", ") + each.name;
    return pgrst<106>(fmt::format("Invalid schema: {}", name))
        .hint("Only the following schemas are exposed: " + exposed);
}

Result<Operation> resolve_operation(const Request& request, std::string_view body,
                                    const schema::Schema& profile) {
    Operation operation{.is_head = request.method == "HEAD", .profile = &profile};
    const std::string_view prefer = TRY(text_header(request, "prefer"));
    const std::string_view accept = TRY(text_header(request, "accept"));
    operation.preferences = TRY(parse_preferences(prefer));
    operation.query = TRY(parse_query(request.query, is_call(request) && is_safe_method(request)));
    TRY(check_casts(operation.query.root, profile));
    TRY(is_call(request) ? resolve_function(request, body, operation)
                         : resolve_table(request, body, operation));
    drop_unused_preferences(operation);
    operation.representation = TRY(negotiate(accept, media_handlers(operation)));
    if (!operation.representation.explain.empty() && !operation.preferences["max-affected"].empty())
        return pgrst<122>("The preference max-affected cannot be enforced for a plan");
    RowRange& range = operation.query.root.range;
    if (is_safe_method(request)) range = TRY(restrict_range(range, request.header("range")));
    return operation;
}

Result<std::string> allowed_methods(const Request& request, const schema::Schema& profile) {
    if (is_call(request)) {
        const auto [first, last] = profile.functions.equal_range(request.segments[1]);
        if (first == last)
            return function_not_found(profile, request.segments[1], " without parameters");
        const bool is_volatile =
            std::all_of(first, last, [](const auto& entry) { return entry.second.is_volatile; });
        return is_volatile ? "OPTIONS,POST" : "OPTIONS,GET,HEAD,POST";
    }
    const schema::Table* table = TRY(requested_table(request, profile));
    std::string methods = "OPTIONS";
    if (table->can_select) methods += ",GET,HEAD";
    if (table->can_insert) methods += ",POST";
    if (table->can_insert && table->can_update && !table->primary_key.empty()) methods += ",PUT";
    if (table->can_update) methods += ",PATCH";
    if (table->can_delete) methods += ",DELETE";
    return methods;
}

}  // namespace aerolith::api::rest
