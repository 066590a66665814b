#include "server/doc/actions.h"
#include "server/doc/output.h"

namespace aerolith::doc {

Result<Json> query_body(const DocOptions& options, std::int64_t limit) {
    Json body = Json::object();
    const std::pair<const char*, std::string_view> parts[] = {
        {"filter", options.filter}, {"sort", options.sort}, {"projection", options.projection}};
    for (const auto& [name, text] : parts)
        if (!text.empty()) body.members.emplace_back(name, TRY(parse_object(text, name)));
    if (!options.jsonpath.empty())
        body.members.emplace_back("jsonpath", Json::string(options.jsonpath));
    body.members.emplace_back("limit", Json::number(std::to_string(limit)));
    return body;
}

Status for_each_page(Invocation& call, const std::function<Status(std::vector<Json>&)>& each) {
    constexpr std::int64_t kPageSize = 1000;
    std::int64_t remaining =
        call.options.limit > 0 ? call.options.limit : std::numeric_limits<std::int64_t>::max();
    std::string after;
    do {
        Json body = TRY(query_body(call.options, std::min(remaining, kPageSize)));
        if (!after.empty()) body.members.emplace_back("after", Json::string(after));
        Json page = TRY(call.client.send(
            {"POST", collection_path(call.options, "query"), api::json_text(body)}));
        Json* entries = mutable_member(page, "documents");
        auto has_document = [](const Json& entry) {
            return api::find_member(entry, "document") != nullptr;
        };
        if (!entries || !std::ranges::all_of(entries->items, has_document))
            return Error(SqlState::kProtocolViolation,
                         "the server's response is not a page of documents");
        remaining -= std::ssize(entries->items);
        TRY(each(entries->items));
        after = member_text(page, "next");
    } while (!after.empty() && remaining > 0);
    return {};
}

std::uint64_t expected_documents(Invocation& call) {
    const DocOptions& options = call.options;
    if (!options.progress || !options.filter.empty() || !options.jsonpath.empty() ||
        options.limit > 0)
        return 0;
    const Result<Json> statistics = call.client.send({"GET", collection_path(options, "")});
    return statistics.ok()
               ? std::strtoull(member_text(*statistics, "documents").c_str(), nullptr, 10)
               : 0;
}

Status run_query(Invocation& call) {
    return for_each_page(call, [&](std::vector<Json>& entries) -> Status {
        std::vector<Json> documents;
        for (Json& entry : entries) {
            const std::string id = member_text(entry, "id");
            Json& document = documents.emplace_back(std::move(*mutable_member(entry, "document")));
            TRY(call.cipher.open(document, id));
            std::erase_if(document.members,
                          [](const JsonMember& member) { return member.first == "_id"; });
            document.members.emplace(document.members.begin(), "_id", Json::string(id));
        }
        return print_objects(documents, call.options.format);
    });
}

Status run_aggregate(Invocation& call) {
    constexpr std::size_t kRowsPerTable = 1000;
    ApiRequest request{"POST", collection_path(call.options, "aggregate"), call.options.json};
    std::vector<Json> documents;
    request.each_line = [&](std::string_view line) -> Result<bool> {
        documents.push_back(TRY(parse_object(line, "a line of the response")));
        if (documents.size() == kRowsPerTable)
            TRY(print_objects(std::exchange(documents, {}), call.options.format));
        return true;
    };
    TRY(call.client.send(request));
    return print_objects(documents, call.options.format);
}

}  // namespace aerolith::doc
