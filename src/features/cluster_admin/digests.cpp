#include "session/backend/backend.h"
#include "features/catalog_functions/inverted_indexes.h"
#include "features/catalog_functions/list.h"
#include "txn/node/node_storage.h"

namespace aerolith {
namespace {

Result<Value> take_digests(CatalogView& session, const std::vector<Value>&) {
    const std::uint64_t index = TRY(session.storage().take_digests(session.cancel_token()));
    return Value::int8(static_cast<std::int64_t>(index));
}

Result<Value> scrub(Backend& session, const std::vector<Value>&) {
    const std::uint64_t rows = TRY(session.storage().run_scrub(session.cancel_token()));
    TRY(check_inverted_indexes(session));
    return Value::int8(static_cast<std::int64_t>(rows));
}

Result<Value> cancel_scrub(CatalogView& session, const std::vector<Value>&) {
    return Value::boolean(session.storage().cancel_scrub());
}

constexpr CatalogFunction kDigestCalls[] = {
    {"aerolith.take_digests", take_digests},
    {"aerolith.scrub", scrub},
    {"aerolith.cancel_scrub", cancel_scrub},
};

}  // namespace

std::span<const CatalogFunction> digest_calls() {
    return kDigestCalls;
}

}  // namespace aerolith
