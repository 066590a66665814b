#include "catalog/index_methods.h"
#include "session/session_function.h"
#include "txn/node/node_storage.h"

namespace aerolith {
namespace {

Result<Value> take_digests(CatalogView& session) {
    const std::uint64_t index = TRY(session.storage().take_digests(session.cancel_token()));
    return Value::int8(static_cast<std::int64_t>(index));
}

/// Runs IndexKind::check for the indexes of the session's database that have it. Fails with XX002 on a mismatch.
Status check_indexes(SessionContext& session) {
    auto is_checked = [](const IndexDescriptor& index) {
        return index.valid && kind_of(index).check;
    };
    const CatalogPtr catalog = session.catalog_state().current();
    Transaction& transaction = session.transaction();
    for (const auto& [oid, known] : catalog->relations()) {
        if (known->temporary || known->partition_key ||
            std::ranges::none_of(known->indexes, is_checked))
            continue;
        // Lock each table only while it is being checked.
        const SavepointId before = transaction.savepoint();
        TRY(transaction.lock_relation(oid, RelationLockMode::kAccessShare));
        const RelationPtr table = TRY(session.catalog_state().newest_relation(oid));
        for (std::size_t i = 0; table && i < table->indexes.size(); ++i)
            if (is_checked(table->indexes[i]))
                TRY(kind_of(table->indexes[i]).check(table, table->indexes[i], session));
        transaction.undo_statement(before);
    }
    return {};
}

Result<Value> scrub(SessionContext& session) {
    const std::uint64_t rows = TRY(session.storage().run_scrub(session.cancel_token()));
    TRY(check_indexes(session));
    return Value::int8(static_cast<std::int64_t>(rows));
}

Result<Value> cancel_scrub(CatalogView& session) {
    return Value::boolean(session.storage().cancel_scrub());
}

constexpr FunctionSpec kDigestCalls[] = {
    volatile_call<take_digests>(
        15121, "aerolith.take_digests() -> bigint",
        "Makes all nodes compute and sign digests of their data; returns the log position."),
    volatile_call<scrub>(
        15122, "aerolith.scrub() -> bigint",
        "Checks the data on this node for corruption; returns the number of rows checked."),
    volatile_call<cancel_scrub>(15123, "aerolith.cancel_scrub() -> boolean",
                                "Cancels the scrub that is running on this node."),
};

}  // namespace

std::span<const FunctionSpec> digest_calls() {
    return kDigestCalls;
}

}  // namespace aerolith
