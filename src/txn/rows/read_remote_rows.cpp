#include "cluster/replica/replica.h"
#include "cluster/rpc/peer_network.h"
#include "runtime/timeout_scale.h"
#include "txn/rows/committed_rows.h"

namespace aerolith {

namespace {

/// How long to wait for a node with the rows to come back or be replaced.
constexpr std::chrono::seconds kTimeout{10};
constexpr std::chrono::milliseconds kRowRetryInterval{20};

Error nobody_has_rows(const Placement::Piece& piece) {
    std::string nodes;
    for (const RaftNode node : piece.elsewhere)
        nodes += fmt::format("{}{}", nodes.empty() ? "" : ", ", node);
    return Error(SqlState::kCannotConnectNow,
                 "could not read rows: no node that stores them is reachable")
        .detail(fmt::format("The rows are stored on these nodes: {}.", nodes))
        .hint(
            "Start one of these nodes. To tolerate more failures, raise the replication factor "
            "with ALTER TABLE ... SET (replicas = n).");
}

Error rows_too_old() {
    return Error(SqlState::kSnapshotTooOld, "snapshot too old")
        .detail("The rows were moved to other nodes after the snapshot was taken.");
}

/// Returns whether the request should be retried on another node.
bool may_go_elsewhere(const Error& error) {
    return error.state() == SqlState::kCannotConnectNow ||
           error.state() == SqlState::kConnectionFailure;
}

}  // namespace

Result<std::optional<RowReadResponse>> read_remote_rows(const RowSources& sources,
                                                        const RowReadRequest& question,
                                                        CancelToken& cancel) {
    RowReadRequest asked = question;
    asked.seen = question.must_have_applied(sources.replica.visible());
    const std::string request = encode_rows_message(asked);
    // An estimate is not worth waiting for.
    const bool waits = question.kind != RowReadKind::kSize;
    const Deadline timeouts =
        Deadline::after(waits ? kTimeout * failure_timeout_scale : std::chrono::seconds(0));
    const Direction direction = question.reverse ? Direction::kReverse : Direction::kForward;
    Event never;
    for (;;) {
        const Placement::Piece piece =
            sources.placement.first_piece(question.span, direction, question.at);
        if (piece.here) return std::optional<RowReadResponse>();
        if (piece.elsewhere.empty()) return rows_too_old();
        for (std::size_t i = 0; i < piece.elsewhere.size(); ++i) {
            const std::size_t next = (sources.placement.self() + i) % piece.elsewhere.size();
            const RaftNode node = piece.elsewhere[next];
            if (!sources.network.connected(node)) continue;
            Result<std::string> answer = sources.network.call(
                node, PeerService::kRows, request,
                Deadline::after(kRowReplyTimeout * failure_timeout_scale), &cancel);
            if (answer.ok())
                return std::optional(TRY(decode_rows_message<RowReadResponse>(*answer)));
            TRY(cancel.check());
            if (!may_go_elsewhere(answer.error())) return answer.take_error();
        }
        if (timeouts.passed()) return nobody_has_rows(piece);
        if (wait(never, Deadline::after(kRowRetryInterval), &cancel) == WaitResult::kCancelled)
            return cancel.error();
    }
}

}  // namespace aerolith
