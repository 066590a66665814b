#include "txn/rows/row_service.h"

#include "cluster/replica/replica.h"
#include "txn/rows/execute_row_read.h"

namespace aerolith {

namespace {

/// How long to wait for this node to catch up. It may be partitioned; the requester then tries another node.
constexpr std::chrono::seconds kCatchUp{2};

bool serves_request(const Placement& placement, const RowReadRequest& request) {
    if (!request.has_keys()) return placement.serves(request.span, request.at);
    return std::ranges::all_of(
        request.keys, [&](std::string_view key) { return placement.serves(key, request.at); });
}

}  // namespace

void RowService::received(RaftNode from, std::string_view message) {
    const Result<NodeRowStatus> news = decode_rows_message<NodeRowStatus>(message);
    if (news.ok()) board_.put(from, *news);
}

Status RowService::await(Timestamp seen, CancelToken& cancel) {
    auto reached = std::make_shared<Event>();
    replica_.when_visible(seen, [reached] { reached->set(); });
    switch (wait(*reached, Deadline::after(kCatchUp), &cancel)) {
        case WaitResult::kReady:
            return {};
        case WaitResult::kCancelled:
            return cancel.error();
        case WaitResult::kTimeout:
            break;
    }
    return Error(
        SqlState::kCannotConnectNow,
        "could not serve a remote read: the node has not yet applied the requested snapshot");
}

/// A remote read does not hold back the horizon. Instead, garbage collection, placement changes and snapshot
/// installations are checked for after the read.
Result<std::string> RowService::called(RaftNode, std::string_view request, CancelToken& cancel) {
    const RowReadRequest question = TRY(decode_rows_message<RowReadRequest>(request));
    const std::uint64_t replacements = store_.replacements();
    TRY(await(question.seen, cancel));
    const bool served = serves_request(placement_, question);
    RowReadResponse answer = served ? TRY(execute_row_read(store_, question)) : RowReadResponse();
    if (!served || !serves_request(placement_, question) || store_.replacements() != replacements)
        return Error(SqlState::kCannotConnectNow,
                     "could not serve a remote read: the node does not store the requested rows");
    if (is_below_horizon(question, store_))
        return Error(SqlState::kSnapshotTooOld, "snapshot too old");
    return encode_rows_message(answer);
}

}  // namespace aerolith
