#include <iostream>
#include "server/doc/actions.h"
#include "server/doc/output.h"
#include "types/text/utf8.h"

namespace aerolith::doc {

namespace {

ApiRequest document_request(const char* method, const DocOptions& options) {
    ApiRequest request{method, collection_path(options, "documents/" + url_encoded(options.id))};
    if (!options.if_match.empty())
        request.headers.push_back(fmt::format("If-Match: \"{}\"", options.if_match));
    if (options.if_absent) request.headers.emplace_back("If-None-Match: *");
    return request;
}

Status print_response(Invocation& call, const ApiRequest& request) {
    const Json response = TRY(call.client.send(request));
    return print_objects({response}, call.options.format);
}

}  // namespace

Result<Json> parse_object(std::string_view text, std::string_view label) {
    Status encoding = check_utf8(text);
    Result<Json> parsed = encoding.ok() ? parse_json(text) : encoding.take_error();
    if (!parsed.ok()) return parsed.take_error().context(std::string(label));
    if (parsed->kind != JsonKind::kObject)
        return error(SqlState::kInvalidParameterValue, "{} must be a JSON object", label);
    return parsed;
}

Status run_create(Invocation& call) {
    Json body =
        TRY(parse_object(call.options.json.empty() ? "{}" : call.options.json, "the definition"));
    body.members.emplace_back("name", Json::string(call.options.collection));
    TRY(call.client.send({"POST", "", api::json_text(body)}));
    return {};
}

Status run_list(Invocation& call) {
    const Json response = TRY(call.client.send({}));
    if (const Json* collections = api::find_member(response, "collections"))
        for (const Json& collection : collections->items)
            TRY(print_line(member_text(collection, "name")));
    return {};
}

Status run_put(Invocation& call) {
    std::string text = call.options.json;
    if (text.empty() || text == "-") text.assign(std::istreambuf_iterator<char>(std::cin), {});
    Json document = TRY(parse_object(text, "the document"));
    TRY(call.cipher.seal(document, call.options.id));
    ApiRequest request = document_request(call.options.merge ? "PATCH" : "PUT", call.options);
    request.body = api::json_text(document);
    return print_response(call, request);
}

Status run_get(Invocation& call) {
    Json document = TRY(call.client.send(document_request("GET", call.options)));
    if (call.options.etag) return print_line(call.client.etag());
    TRY(call.cipher.open(document, call.options.id));
    return print_objects({document}, call.options.format);
}

Status run_delete(Invocation& call) {
    return print_response(call, document_request("DELETE", call.options));
}

}  // namespace aerolith::doc
