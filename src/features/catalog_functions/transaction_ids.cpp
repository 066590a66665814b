// The functions that report transaction IDs, their states and snapshots of them.
#include "common/bytes.h"
#include "session/session_function.h"
#include "txn/commit/xid_source.h"
#include "txn/node/node_storage.h"

namespace aerolith {
namespace {

Result<Value> current_xid(SessionTransaction& transaction) {
    return Value::int8(TRY(transaction.durable_id()));
}

Result<Value> assigned_xid(SessionTransaction& transaction) {
    if (!transaction.current().transaction_id_if_assigned()) return Value::null({type_oid::kInt8});
    return current_xid(transaction);
}

Result<Value> current_xid_snapshot(SessionContext& session) {
    XidSource* xids = session.storage().xids();
    if (!xids) return not_supported("a snapshot of transaction IDs in byzantine mode");
    const Transaction& transaction = session.transaction();
    const bool is_fixed = transaction.isolation() != IsolationLevel::kReadCommitted;
    const XidSource::IdSnapshot snapshot =
        TRY(xids->snapshot(session.process().slot->locks(),
                           session.frame().snapshot.value_or(transaction.snapshot()).timestamp,
                           is_fixed ? transaction.start_wall_micros() : INT64_MAX));
    std::string bytes;  // see XidSnapshotView
    append_big(bytes, snapshot.xmin);
    append_big(bytes, snapshot.xmax);
    for (const Xid id : snapshot.running) append_big(bytes, id);
    return Value::text(bytes);
}

Result<Value> xid_status(CatalogView& session, const std::vector<Value>& arguments) {
    XidSource* xids = session.storage().xids();
    if (!xids) return not_supported("the status of a transaction ID in byzantine mode");
    switch (TRY(xids->state(static_cast<Xid>(arguments[0].as<std::int64_t>())))) {
        case XidSource::State::kRunning:
            return Value::text("in progress");
        case XidSource::State::kCommitted:
            return Value::text("committed");
        case XidSource::State::kAborted:
            return Value::text("aborted");
        case XidSource::State::kUnknown:
            break;
    }
    return no_text();
}

constexpr FunctionSpec kTransactionIdCalls[] = {
    stable_call<current_xid>(5059, "pg_current_xact_id() -> xid8"),
    stable_call<assigned_xid>(5060, "pg_current_xact_id_if_assigned() -> xid8"),
    stable_call<current_xid_snapshot>(5061, "pg_current_snapshot() -> pg_snapshot",
                                      "Current snapshot as transaction IDs, on a standalone node."),
    stable_call<current_xid_snapshot>(2944, "txid_current_snapshot() -> txid_snapshot",
                                      "Current snapshot as transaction IDs, on a standalone node."),
    volatile_call<xid_status>(5066, "pg_xact_status(xid8) -> text",
                              "Commit status of a recent transaction, on a standalone node."),
    volatile_call<xid_status>(3360, "txid_status(bigint) -> text",
                              "Commit status of a recent transaction, on a standalone node."),
    stable_call<current_xid>(2943, "txid_current() -> bigint"),
    stable_call<assigned_xid>(3348, "txid_current_if_assigned() -> bigint"),
};

}  // namespace

std::span<const FunctionSpec> transaction_id_calls() {
    return kTransactionIdCalls;
}

}  // namespace aerolith
