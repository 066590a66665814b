#include <collections.pb.h>

#include "api/collections/operations.h"
#include "api/core/json.h"
#include "api/grpc/call.h"
#include "api/live/collection_watch.h"

namespace aerolith::api::rpc {
namespace {

using collections::CollectionName;

Status read_message(Call& call, google::protobuf::Message& message) {
    const std::string bytes = TRY(call.read());
    if (message.ParseFromString(bytes)) return {};
    return error(SqlState::kInvalidBinaryRepresentation, "the request is not a valid {}",
                 message.GetTypeName());
}

/// The first message of a call, with its collection and a session.
template <class Message>
struct Opened {
    Message request;
    CollectionName name;
    SqlSession& session;
};

template <class Message>
Result<Opened<Message>> open_call(Call& call) {
    Message request;
    TRY(read_message(call, request));
    CollectionName name = TRY(collections::resolve_name(call.gateway(), request.collection()));
    SqlSession* session = TRY(call.session());
    return Opened<Message>{std::move(request), std::move(name), *session};
}

Status reply(Call& call, const google::protobuf::Message& message) {
    call.respond(message.SerializeAsString());
    return {};
}

v1::Document message_of(collections::Document document) {
    v1::Document message;
    message.set_id(document.id);
    message.set_json(std::move(document.json));
    message.set_version(document.version);
    message.set_etag(document.etag);
    message.set_created_at(document.created_at);
    message.set_updated_at(document.updated_at);
    return message;
}

v1::Documents message_of(collections::Page page) {
    v1::Documents message;
    for (collections::Document& document : page.documents)
        *message.add_documents() = message_of(std::move(document));
    message.set_next(page.next);
    return message;
}

Result<v1::WatchEvent> message_of(const live::WatchEvent& event) {
    using Message = v1::WatchEvent;
    constexpr Message::Op kOps[] = {Message::INSERT, Message::UPDATE, Message::DELETE,
                                    Message::RESET, Message::PROGRESS};
    Message message;
    message.set_op(kOps[static_cast<std::size_t>(event.kind)]);
    message.set_resume(event.resume);
    if (const auto change = live::DocumentChange::of(event)) {
        v1::Document& document = *message.mutable_document();
        document.set_id(TRY(parse_request_json(change->id)).text);
        document.set_json(std::string(change->document));
        document.set_version(std::stoll(std::string(change->version)));
        if (!change->old_id.empty())
            message.set_old_id(TRY(parse_request_json(change->old_id)).text);
    }
    return message;
}

Result<collections::Write> write_of(const v1::Change& change) {
    using Kind = collections::Write::Kind;
    constexpr Kind kKinds[] = {Kind::kPut, Kind::kInsert, Kind::kPatch, Kind::kDelete};
    if (!v1::Change::Op_IsValid(change.op()))
        return error(SqlState::kInvalidParameterValue, "unknown operation {}",
                     static_cast<int>(change.op()));
    collections::Write write;
    write.kind = kKinds[change.op()];
    write.id = change.id();
    write.json = change.json();
    write.if_match.assign(change.if_match().begin(), change.if_match().end());
    return write;
}

collections::Query query_of(const v1::QueryRequest& request) {
    return {.filter = request.filter(),
            .jsonpath = request.jsonpath(),
            .sort = request.sort(),
            .projection = request.projection(),
            .after = request.after(),
            .limit = request.limit()};
}

Status handle_create(Call& call) {
    const auto [request, name, session] = TRY(open_call<v1::CreateRequest>(call));
    TRY(collections::create_collection(session, name, request.options()));
    return reply(call, v1::Empty());
}

Status handle_drop(Call& call) {
    const auto [request, name, session] = TRY(open_call<v1::CollectionRequest>(call));
    TRY(collections::drop_collection(session, name));
    return reply(call, v1::Empty());
}

Status handle_list(Call& call) {
    v1::Empty request;
    TRY(read_message(call, request));
    SqlSession* session = TRY(call.session());
    v1::ListResponse response;
    for (const std::string& name : TRY(collections::list_collections(call.gateway(), *session)))
        response.add_collections(name);
    return reply(call, response);
}

Status handle_statistics(Call& call) {
    const auto [request, name, session] = TRY(open_call<v1::CollectionRequest>(call));
    v1::StatisticsResponse response;
    response.set_json(TRY(collections::collection_statistics(session, name)));
    return reply(call, response);
}

Status handle_get(Call& call) {
    const auto [request, name, session] = TRY(open_call<v1::GetRequest>(call));
    return reply(call, message_of(TRY(collections::get_document(session, name, request.id()))));
}

Status handle_write(Call& call) {
    const auto [request, name, session] = TRY(open_call<v1::WriteRequest>(call));
    const collections::Write write = TRY(write_of(request.change()));
    return reply(call, message_of(TRY(collections::write_document(session, name, write))));
}

Status handle_batch(Call& call) {
    const auto [request, name, session] = TRY(open_call<v1::BatchRequest>(call));
    std::vector<collections::Write> writes;
    for (const v1::Change& change : request.changes()) writes.push_back(TRY(write_of(change)));
    collections::Page written;
    written.documents = TRY(collections::write_batch(session, name, writes));
    return reply(call, message_of(std::move(written)));
}

Status handle_query(Call& call) {
    const auto [request, name, session] = TRY(open_call<v1::QueryRequest>(call));
    return reply(call,
                 message_of(TRY(collections::query_documents(session, name, query_of(request)))));
}

// The library reports the end of a stream and the loss of its client alike, so only `last` completes an import.
Status handle_import(Call& call) {
    Opened<v1::ImportRequest> opened = TRY(open_call<v1::ImportRequest>(call));
    v1::ImportRequest& request = opened.request;
    bool is_first = true;
    const auto source = [&]() -> Result<std::optional<std::string_view>> {
        if (!std::exchange(is_first, false)) {
            if (request.last()) return std::optional<std::string_view>();
            TRY(read_message(call, request));
        }
        return std::optional<std::string_view>(request.data());
    };
    v1::ImportResponse response;
    response.set_imported(
        TRY(collections::import_documents(opened.session, opened.name, source, request.replace())));
    return reply(call, response);
}

/// Sends the lines that `produce` writes as a stream of ExportResponse messages.
Status reply_with_lines(Call& call, const std::function<Status(const ByteSink&)>& produce) {
    constexpr std::size_t kMessageBytes = 64 * 1024;
    v1::ExportResponse response;
    std::string& data = *response.mutable_data();
    TRY(produce([&](std::string_view lines) -> Status {
        while (data.size() + lines.size() > kMessageBytes) {
            const std::size_t taken = kMessageBytes - data.size();
            data += lines.substr(0, taken);
            lines.remove_prefix(taken);
            TRY(call.write(response.SerializeAsString()));
            data.clear();
        }
        data += lines;
        return {};
    }));
    return data.empty() ? Status() : reply(call, response);
}

Status handle_export(Call& call) {
    const auto opened = TRY(open_call<v1::QueryRequest>(call));
    return reply_with_lines(call, [&](const ByteSink& sink) {
        return collections::export_documents(opened.session, opened.name, query_of(opened.request),
                                             sink);
    });
}

Status handle_aggregate(Call& call) {
    const auto opened = TRY(open_call<v1::AggregateRequest>(call));
    return reply_with_lines(call, [&](const ByteSink& sink) {
        return collections::aggregate_documents(call.gateway(), opened.session, opened.name,
                                                opened.request.pipeline(), sink);
    });
}

Status handle_watch(Call& call) {
    v1::WatchRequest request;
    TRY(read_message(call, request));
    const live::CollectionWatch parameters{request.collection(), request.filter(),
                                           request.resume()};
    const std::unique_ptr<live::Watch> watch =
        TRY(parameters.open(call.gateway(), call.identity()));
    for (;;) {
        const live::WatchEvent* event = TRY(watch->next(call.cancel_token()));
        const v1::WatchEvent message = TRY(message_of(*event));
        TRY(call.write(message.SerializeAsString()));
    }
}

constexpr Method kCollectionMethods[] = {
    {"/aerolith.v1.Collections/Create", handle_create},
    {"/aerolith.v1.Collections/Drop", handle_drop},
    {"/aerolith.v1.Collections/List", handle_list},
    {"/aerolith.v1.Collections/Statistics", handle_statistics},
    {"/aerolith.v1.Collections/Get", handle_get},
    {"/aerolith.v1.Collections/Write", handle_write},
    {"/aerolith.v1.Collections/Batch", handle_batch},
    {"/aerolith.v1.Collections/Query", handle_query},
    {"/aerolith.v1.Collections/Aggregate", handle_aggregate},
    {"/aerolith.v1.Collections/Import", handle_import, true},
    {"/aerolith.v1.Collections/Export", handle_export},
    {"/aerolith.v1.Collections/Watch", handle_watch},
};

}  // namespace

std::span<const Method> collection_methods() {
    return kCollectionMethods;
}

}  // namespace aerolith::api::rpc
