#include "cluster/groups/part_transfer.h"

#include "cluster/state/snapshot_transfer.h"
#include "cluster/state/state_names.h"

namespace aerolith {

namespace {

constexpr std::size_t kAnswerBytes = 4u << 20;

Result<RaftIndex> applied_here(MvccStore& store) {
    std::string value;
    if (!TRY(store.get_state(state_names::applied(kSystemGroup), value))) return RaftIndex{0};
    return TRY(decode_applied(value)).index;
}

Result<PartsResponse> pending_parts(MvccStore& store, const PartsRequest& asked,
                                    std::deque<std::string>& bodies) {
    TRY(check_applied(store, {{kSystemGroup, asked.applied}, {asked.group, asked.last}}));
    PartsResponse answer;
    std::size_t bytes = 0;
    const std::string end = state_names::part(asked.group, asked.last);
    auto parts = store.iterate_state(state_names::kPartPrefix);
    for (parts->seek(state_names::part(asked.group, asked.first));
         parts->valid() && parts->key() <= end; parts->next()) {
        answer.more = bytes >= kAnswerBytes;
        if (answer.more) break;
        const std::string& body = bodies.emplace_back(parts->value());
        bytes += body.size();
        answer.parts.push_back({load_big<RaftIndex>(parts->key().data() + end.size() - 8), body});
    }
    TRY(parts->status());
    answer.applied = TRY(applied_here(store));
    return answer;
}

/// Builds a response from a log entry; it has no parts unless the entry is a StagePart.
Result<std::string> answer_with(const PartsResponse& empty, RaftIndex index,
                                const RaftBytes& entry) {
    PartsResponse answer = empty;
    ByteReader reader(*entry);
    if (TRY(reader.get<CommandKind>()) == CommandKind::kStagePart)
        answer.parts.push_back({index, reader.rest()});
    return answer.encode();
}

}  // namespace

std::string PartsRequest::encode() const {
    ByteWriter writer;
    writer.put(kPartsRequestTag).put(group).put(first).put(last).put(applied);
    return writer.take();
}

Result<PartsRequest> PartsRequest::decode(std::string_view bytes) {
    ByteReader reader(bytes);
    TRY(reader.get<std::uint8_t>());
    PartsRequest request;
    request.group = TRY(reader.get<std::uint64_t>());
    request.first = TRY(reader.get<RaftIndex>());
    request.last = TRY(reader.get<RaftIndex>());
    request.applied = TRY(reader.get<RaftIndex>());
    return request;
}

std::string PartsResponse::encode() const {
    ByteWriter writer;
    writer.put(applied).put(static_cast<std::uint8_t>(more));
    for (const Part& part : parts) writer.put(part.index).put(part.body);
    return writer.take();
}

Result<PartsResponse> PartsResponse::decode(std::string_view bytes) {
    ByteReader reader(bytes);
    PartsResponse answer;
    answer.applied = TRY(reader.get<RaftIndex>());
    answer.more = TRY(reader.get<std::uint8_t>()) != 0;
    while (!reader.at_end()) {
        const auto index = TRY(reader.get<RaftIndex>());
        answer.parts.push_back({index, TRY(reader.get_string())});
    }
    return answer;
}

void serve_parts(MvccStore& store, const FindEntry& find_entry, std::string_view request,
                 const RespondWithParts& respond) {
    const Result<PartsRequest> asked = PartsRequest::decode(request);
    if (!asked.ok()) return respond(asked.error().clone());
    std::deque<std::string> bodies;
    Result<PartsResponse> kept = pending_parts(store, *asked, bodies);
    if (!kept.ok()) return respond(kept.take_error());
    if (!kept->parts.empty() || asked->first != asked->last) return respond(kept->encode());
    find_entry(asked->group, asked->last,
               [respond, empty = *kept, index = asked->last](const Result<RaftBytes>& entry) {
                   respond(entry.ok() ? answer_with(empty, index, *entry)
                                      : Result<std::string>(empty.encode()));
               });
}

}  // namespace aerolith
