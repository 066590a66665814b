#include "txn/rows/row_service.h"

#include "cluster/replica.h"
#include "txn/rows/answer_question.h"

namespace aerolith {

namespace {

/// This node may have been cut off; whoever asks can then ask another.
constexpr std::chrono::seconds kCatchUp{2};

bool reads_at_snapshot(RowRequest kind) {
    return kind == RowRequest::kRow || kind == RowRequest::kKeysKept || kind == RowRequest::kScan ||
           kind == RowRequest::kStored || kind == RowRequest::kRows || kind == RowRequest::kChanges;
}

}  // namespace

void RowService::received(RaftNode from, std::string_view message) {
    const Result<RowNews> news = decode_rows_message<RowNews>(message);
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
    return Error(SqlState::kCannotConnectNow, "the node is behind");
}

/// Nothing holds the horizon back for who asks, but what was collected by then, placement, and
/// whether another state came, are looked at behind the read.
Result<std::string> RowService::called(RaftNode, std::string_view request, CancelToken& cancel) {
    const RowQuestion question = TRY(decode_rows_message<RowQuestion>(request));
    const std::uint64_t replacements = store_.replacements();
    TRY(await(question.seen, cancel));
    const bool served = placement_.serves(question.span, question.at);
    RowAnswer answer = served ? TRY(answer_from(store_, question)) : RowAnswer();
    if (!served || !placement_.serves(question.span, question.at) ||
        store_.replacements() != replacements)
        return Error(SqlState::kCannotConnectNow, "the node does not have the rows");
    if (reads_at_snapshot(question.kind) && store_.horizon_of(question.span.start) > question.at)
        return Error(SqlState::kSnapshotTooOld, "snapshot too old");
    return encode_rows_message(answer);
}

}  // namespace aerolith
