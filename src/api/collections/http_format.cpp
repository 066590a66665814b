#include "api/collections/http_format.h"
#include <algorithm>
#include "api/collections/arguments.h"

namespace aerolith::api::collections {

namespace {

Result<Write> parse_operation(const Json& object) {
    constexpr std::string_view kKinds[] = {"insert", "put", "patch",
                                           "delete"};  // in the order of Write::Kind
    const Arguments operation =
        TRY(Arguments::of(object, "an operation", {"op", "id", "document", "if_match"}));
    const std::string name = TRY(operation.string("op"));
    const auto* kind = std::ranges::find(kKinds, name);
    if (kind == std::end(kKinds)) return operation.invalid("op", "insert, put, patch or delete");
    Write write;
    write.kind = static_cast<Write::Kind>(kind - kKinds);
    write.id = TRY(operation.string("id"));
    write.json = operation.json("document");
    if (write.json.empty() != (write.kind == Write::Kind::kDelete))
        return operation.invalid("document", write.json.empty() ? "an object" : "absent");
    if (operation.find("if_match")) write.if_match.push_back(TRY(operation.string("if_match")));
    return write;
}

}  // namespace

Result<Json> query_string_object(const Request& request) {
    Json object = Json::object();
    for (const auto& [name, text] : request.query) {
        Result<Json> value =
            name == "jsonpath" || name == "after" ? Json::string(text) : parse_request_json(text);
        if (!value.ok()) return located(value.take_error(), fmt::format("parameter \"{}\"", name));
        object.members.emplace_back(name, std::move(*value));
    }
    return object;
}

Result<Query> parse_query(const Json& object) {
    const Arguments arguments = TRY(Arguments::of(
        object, "a query", {"filter", "jsonpath", "sort", "projection", "limit", "after"}));
    Query query;
    query.filter = arguments.json("filter");
    query.jsonpath = TRY(arguments.string("jsonpath"));
    query.sort = arguments.json("sort");
    query.projection = arguments.json("projection");
    query.limit = TRY(arguments.count("limit"));
    query.after = TRY(arguments.string("after"));
    return query;
}

Result<std::vector<Write>> parse_batch(std::string_view body) {
    const Json object = TRY(parse_request_json(body));
    const Arguments batch = TRY(Arguments::of(object, "a batch", {"operations"}));
    const Json* operations = batch.find("operations");
    if (!operations || operations->kind != JsonKind::kArray)
        return batch.invalid("operations", "an array");
    std::vector<Write> writes;
    for (const Json& operation : operations->items) {
        Result<Write> write = parse_operation(operation);
        if (!write.ok())
            return located(write.take_error(), fmt::format("operation {}", writes.size() + 1));
        writes.push_back(std::move(*write));
    }
    return writes;
}

std::vector<std::string> header_etags(const Request& request, std::string_view header) {
    const auto found = std::ranges::find(request.headers, header, &NamedValues::value_type::first);
    if (found == request.headers.end()) return {};
    std::vector<std::string> etags(1);
    for (const char character : found->second) {
        if (character == ',')
            etags.emplace_back();
        else if (character != '"' && character != ' ' && character != '\t')
            etags.back() += character;
    }
    return etags;
}

void append_document(const Document& document, std::string& out) {
    append_json_string(document.id, out += "{\"id\":");
    out.append(",\"version\":").append(std::to_string(document.version));
    out.append(",\"etag\":\"").append(document.etag) += '"';
    if (!document.json.empty()) {
        out.append(",\"created_at\":\"").append(document.created_at);
        out.append("\",\"updated_at\":\"").append(document.updated_at);
        out.append("\",\"document\":").append(document.json);
    }
    out += '}';
}

void append_documents(const std::vector<Document>& documents, std::string& out) {
    out += '[';
    for (const Document& document : documents) {
        if (&document != documents.data()) out += ',';
        append_document(document, out);
    }
    out += ']';
}

}  // namespace aerolith::api::collections
