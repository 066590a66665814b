#include "api/collections/http_handler.h"
#include <algorithm>
#include "api/collections/arguments.h"
#include "api/collections/http_format.h"
#include "api/live/watch_route.h"

namespace aerolith::api::collections {

namespace {

/// An authenticated request for an endpoint.
struct Call {
    Exchange& exchange;
    const Request& request;
    SqlSession& session;
    CollectionName name;    ///< empty if the path has no collection
    std::string_view item;  ///< the document id or index name in the path
    std::string_view body;
};

Status serve_list(Call& call) {
    Json list = Json::array();
    for (const std::string& name : TRY(list_collections(call.exchange.gateway(), call.session)))
        list.items.emplace_back(Json::object()).members.emplace_back("name", Json::string(name));
    return call.exchange.respond(200, fmt::format("{{\"collections\":{}}}", json_text(list)));
}

Status serve_create(Call& call) {
    Json options = TRY(parse_request_json(call.body));
    const Json* name = find_member(options, "name");
    if (!name || name->kind != JsonKind::kString)
        return Error(SqlState::kInvalidParameterValue, "\"name\" of a collection must be a string");
    const std::string response = fmt::format("{{\"name\":{}}}", json_text(*name));
    const CollectionName resolved = TRY(resolve_name(call.exchange.gateway(), name->text));
    std::erase_if(options.members, [](const JsonMember& member) { return member.first == "name"; });
    TRY(create_collection(call.session, resolved, json_text(options)));
    return call.exchange.respond(201, response);
}

Status serve_statistics(Call& call) {
    return call.exchange.respond(200, TRY(collection_statistics(call.session, call.name)));
}

Status serve_drop(Call& call) {
    TRY(drop_collection(call.session, call.name));
    return call.exchange.respond(204);
}

Status serve_create_index(Call& call) {
    TRY(create_index(call.session, call.name, call.body));
    return call.exchange.respond(204);
}

Status serve_drop_index(Call& call) {
    TRY(drop_index(call.session, call.name, call.item));
    return call.exchange.respond(204);
}

Status serve_get(Call& call) {
    const Document document = TRY(get_document(call.session, call.name, call.item, false));
    auto is_current = [&](std::string_view etag) { return etag == "*" || etag == document.etag; };
    const std::vector<std::string> required = header_etags(call.request, "if-match");
    if (!required.empty() && std::ranges::none_of(required, is_current))
        return error(kPreconditionFailed, "document \"{}\" does not have the expected ETag",
                     document.id);
    call.exchange.set_header("ETag", '"' + document.etag + '"');
    for (const std::string_view cached : header_etags(call.request, "if-none-match"))
        if (is_current(cached.substr(cached.starts_with("W/") ? 2 : 0)))
            return call.exchange.respond(304);
    return call.exchange.respond(200, document.json);
}

template <Write::Kind kind>
Status serve_write(Call& call) {
    Write write{kind, std::string(call.item), std::string(call.body),
                header_etags(call.request, "if-match")};
    for (const std::string& etag : header_etags(call.request, "if-none-match")) {
        if (etag != "*") return not_supported("If-None-Match with an ETag in a write");
        write.if_absent = true;
    }
    const Json parameters = TRY(query_string_object(call.request));
    const bool creates = TRY(TRY(Arguments::of(parameters, "a write", {"create"})).flag("create"));
    const Document document = TRY(creates ? create_and_write(call.session, call.name, write)
                                          : write_document(call.session, call.name, write));
    const bool stores = kind != Write::Kind::kDelete;
    if (stores) call.exchange.set_header("ETag", '"' + document.etag + '"');
    std::string response;
    append_document(document, response);
    return call.exchange.respond(stores && document.version == 1 ? 201 : 200, response);
}

Status serve_batch(Call& call) {
    const std::vector<Write> writes = TRY(parse_batch(call.body));
    std::string response = "{\"results\":";
    append_documents(TRY(write_batch(call.session, call.name, writes)), response);
    return call.exchange.respond(200, response += '}');
}

Result<Query> requested_query(const Call& call) {
    if (call.request.method == "POST") return parse_query(TRY(parse_request_json(call.body)));
    if (!call.body.empty())
        return Error(SqlState::kInvalidParameterValue,
                     "a query in the request body needs the method POST");
    return parse_query(TRY(query_string_object(call.request)));
}

Status serve_query(Call& call) {
    const Page page = TRY(query_documents(call.session, call.name, TRY(requested_query(call))));
    std::string response = "{\"documents\":";
    append_documents(page.documents, response);
    response +=
        page.next.empty() ? ",\"next\":null}" : fmt::format(",\"next\":\"{}\"}}", page.next);
    return call.exchange.respond(200, response);
}

/// Returns the stages of a body that is {"pipeline": stages}, or only the array.
Result<std::string> requested_pipeline(const Json& body) {
    if (body.kind == JsonKind::kArray) return json_text(body);
    const Arguments arguments = TRY(Arguments::of(body, "an aggregation", {"pipeline"}));
    if (!arguments.find("pipeline")) return arguments.invalid("pipeline", "an array of stages");
    return arguments.json("pipeline");
}

Status serve_aggregate(Call& call) {
    const std::string pipeline = TRY(requested_pipeline(TRY(parse_request_json(call.body))));
    TRY(call.exchange.respond(200, {}, "application/x-ndjson"));
    return aggregate_documents(call.exchange.gateway(), call.session, call.name, pipeline,
                               [&](std::string_view lines) { return call.exchange.write(lines); });
}

Status serve_explain(Call& call) {
    const Json body = TRY(parse_request_json(call.body));
    const std::string plan =
        find_member(body, "pipeline")
            ? TRY(explain_pipeline(call.exchange.gateway(), call.session, call.name,
                                   TRY(requested_pipeline(body))))
            : TRY(explain_query(call.session, call.name, TRY(parse_query(body))));
    return call.exchange.respond(200, plan, "text/plain; charset=utf-8");
}

Status serve_import(Call& call) {
    const Json object = TRY(query_string_object(call.request));
    const bool replace = TRY(TRY(Arguments::of(object, "an import", {"replace"})).flag("replace"));
    const ByteSource body = [&] { return call.exchange.read_body(); };
    const std::int64_t count = TRY(import_documents(call.session, call.name, body, replace));
    return call.exchange.respond(200, fmt::format("{{\"imported\":{}}}", count));
}

Status serve_export(Call& call) {
    const Query query = TRY(requested_query(call));
    TRY(call.exchange.respond(200, {}, "application/x-ndjson"));
    return export_documents(call.session, call.name, query,
                            [&](std::string_view lines) { return call.exchange.write(lines); });
}

/// A method for the first `segments` of the path collection/resource/item.
struct Endpoint {
    std::string_view method;
    std::size_t segments;
    std::string_view resource;
    Status (*serve)(Call&);
    bool has_parameters = false;
};

constexpr Endpoint kEndpoints[] = {
    {"GET", 3, "documents", serve_get},
    {"PUT", 3, "documents", serve_write<Write::Kind::kPut>, true},
    {"PATCH", 3, "documents", serve_write<Write::Kind::kPatch>},
    {"DELETE", 3, "documents", serve_write<Write::Kind::kDelete>},
    {"POST", 2, "documents", serve_write<Write::Kind::kInsert>, true},
    {"GET", 2, "documents", serve_query, true},
    {"POST", 2, "query", serve_query},
    {"POST", 2, "aggregate", serve_aggregate},
    {"POST", 2, "explain", serve_explain},
    {"POST", 2, "batch", serve_batch},
    {"POST", 2, "import", serve_import, true},
    {"GET", 2, "export", serve_export, true},
    {"POST", 2, "export", serve_export},
    {"POST", 2, "indexes", serve_create_index},
    {"DELETE", 3, "indexes", serve_drop_index},
    {"GET", 1, "", serve_statistics},
    {"DELETE", 1, "", serve_drop},
    {"GET", 0, "", serve_list},
    {"POST", 0, "", serve_create},
};

Status serve_endpoint(const Endpoint& endpoint, Exchange& exchange) {
    const Request& request = exchange.request();
    std::string_view body;
    if (endpoint.serve != serve_import) body = TRY(exchange.body());
    SqlSession* session = TRY(exchange.session());
    if (!endpoint.has_parameters && !request.query.empty())
        return error(SqlState::kInvalidParameterValue, "unknown parameter \"{}\"",
                     request.query[0].first);
    Call call{exchange, request, *session, {}, {}, body};
    if (endpoint.segments > 0)
        call.name = TRY(resolve_name(exchange.gateway(), request.segments[0]));
    if (endpoint.segments > 2) call.item = request.segments[2];
    Status served = endpoint.serve(call);
    if (!served.ok() && served.error().state() == kPreconditionFailed)
        return exchange.reject(412, served.error());
    return served;
}

}  // namespace

Status handle_request(Exchange& exchange) {
    const Request& request = exchange.request();
    const std::vector<std::string>& path = request.segments;
    if (path.size() == 2 && path[1] == "watch" && request.method == "GET")
        return live::serve_collection_watch(exchange, path[0]);
    std::string allowed;
    for (const Endpoint& endpoint : kEndpoints) {
        if (endpoint.segments != path.size() || (path.size() > 1 && endpoint.resource != path[1]))
            continue;
        if (endpoint.method == request.method ||
            (endpoint.method == "GET" && request.method == "HEAD"))
            return serve_endpoint(endpoint, exchange);
        allowed.append(allowed.empty() ? "" : ", ").append(endpoint.method);
    }
    if (allowed.empty())
        return exchange.reject(
            404, Error(SqlState::kUndefinedObject, "collections have no such endpoint"));
    exchange.set_header("Allow", allowed);
    return exchange.reject(
        405, error(SqlState::kFeatureNotSupported, "this endpoint supports only {}", allowed));
}

}  // namespace aerolith::api::collections
