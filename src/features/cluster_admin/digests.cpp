#include "features/catalog_functions/inverted_indexes.h"
#include "session/session_function.h"
#include "txn/node/node_storage.h"

namespace aerolith {
namespace {

Result<Value> take_digests(CatalogView& session, const std::vector<Value>&) {
    const std::uint64_t index = TRY(session.storage().take_digests(session.cancel_token()));
    return Value::int8(static_cast<std::int64_t>(index));
}

Result<Value> scrub(SessionContext& session, const std::vector<Value>&) {
    const std::uint64_t rows = TRY(session.storage().run_scrub(session.cancel_token()));
    TRY(check_indexes(session));
    return Value::int8(static_cast<std::int64_t>(rows));
}

Result<Value> cancel_scrub(CatalogView& session, const std::vector<Value>&) {
    return Value::boolean(session.storage().cancel_scrub());
}

constexpr FunctionSpec kDigestCalls[] = {
    volatile_(internal(
        15121, "aerolith.take_digests() -> bigint", session_kernel<take_digests>,
        "Makes all nodes compute and sign digests of their data; returns the log position.")),
    volatile_(internal(
        15122, "aerolith.scrub() -> bigint", session_kernel<scrub>,
        "Checks the data on this node for corruption; returns the number of rows checked.")),
    volatile_(internal(15123, "aerolith.cancel_scrub() -> boolean", session_kernel<cancel_scrub>,
                       "Cancels the scrub that is running on this node.")),
};

}  // namespace

std::span<const FunctionSpec> digest_calls() {
    return kDigestCalls;
}

}  // namespace aerolith
