// The accessors of pg_snapshot and txid_snapshot values.
#include "functions/families.h"
#include "functions/set/value_rows.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/oid/xid_snapshot.h"

namespace aerolith {
namespace {

std::int64_t snapshot_xmin(std::string_view snapshot) {
    return static_cast<std::int64_t>(XidSnapshotView{snapshot}.xmin());
}
std::int64_t snapshot_xmax(std::string_view snapshot) {
    return static_cast<std::int64_t>(XidSnapshotView{snapshot}.xmax());
}

bool is_visible_in_snapshot(std::int64_t xid, std::string_view bytes) {
    const XidSnapshotView snapshot{bytes};
    const auto id = static_cast<std::uint64_t>(xid);
    for (std::size_t at = 0; at < snapshot.active_count(); ++at)
        if (snapshot.active(at) == id) return false;
    return id < snapshot.xmax();
}

Result<std::unique_ptr<SetSource>> open_active_xids(EvalContext&,
                                                    std::span<const Value> arguments) {
    return produced_rows([bytes = std::string(arguments[0].as<std::string_view>()),
                          at = std::size_t{0}](EvalContext&, std::span<const Type> columns,
                                               PendingRows& rows) mutable -> Result<bool> {
        const XidSnapshotView snapshot{bytes};
        for (; at < snapshot.active_count() && rows.size() < kVectorSize; ++at)
            rows.push_back({Value::of(columns[0], static_cast<std::int64_t>(snapshot.active(at)))});
        return at < snapshot.active_count();
    });
}

constexpr FunctionSpec kSnapshotFunctions[] = {
    function(5062, "pg_snapshot_xmin(pg_snapshot) -> xid8", vectorise<snapshot_xmin>,
             "Oldest transaction ID that was active in a snapshot.",
             {"SELECT pg_snapshot_xmin('5:9:7')", "5"}),
    function(5063, "pg_snapshot_xmax(pg_snapshot) -> xid8", vectorise<snapshot_xmax>,
             "First transaction ID after all that had completed in a snapshot.",
             {"SELECT pg_snapshot_xmax('5:9:7')", "9"}),
    function(5065, "pg_visible_in_snapshot(xid8, pg_snapshot) -> boolean",
             vectorise<is_visible_in_snapshot>,
             "Tests whether a transaction had completed before a snapshot.",
             {"SELECT pg_visible_in_snapshot('7', '5:9:7')", "f"}),
    function(2945, "txid_snapshot_xmin(txid_snapshot) -> bigint", vectorise<snapshot_xmin>,
             "Oldest transaction ID that was active in a snapshot.",
             {"SELECT txid_snapshot_xmin('5:9:7')", "5"}),
    function(2946, "txid_snapshot_xmax(txid_snapshot) -> bigint", vectorise<snapshot_xmax>,
             "First transaction ID after all that had completed in a snapshot.",
             {"SELECT txid_snapshot_xmax('5:9:7')", "9"}),
    function(2948, "txid_visible_in_snapshot(bigint, txid_snapshot) -> boolean",
             vectorise<is_visible_in_snapshot>,
             "Tests whether a transaction had completed before a snapshot.",
             {"SELECT txid_visible_in_snapshot('7', '5:9:7')", "f"}),
};

constexpr SetFunctionSpec kSnapshotSets[] = {
    {.oid = 5064,
     .signature = "pg_snapshot_xip(pg_snapshot) -> setof xid8",
     .summary = "Lists the transaction IDs that were active in a snapshot.",
     .open = open_active_xids},
    {.oid = 2947,
     .signature = "txid_snapshot_xip(txid_snapshot) -> setof bigint",
     .summary = "Lists the transaction IDs that were active in a snapshot.",
     .open = open_active_xids},
};

}  // namespace

std::span<const FunctionSpec> snapshot_functions() {
    return kSnapshotFunctions;
}
std::span<const SetFunctionSpec> snapshot_set_functions() {
    return kSnapshotSets;
}

}  // namespace aerolith
