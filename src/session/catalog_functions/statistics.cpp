#include "session/backend/backend.h"
#include "session/catalog_functions/list.h"

namespace aerolith {
namespace {

Oid object_of(const std::vector<Value>& arguments) {
    return static_cast<Oid>(arguments[0].as<std::int32_t>());
}

/// As ANALYZE has found them.
Result<Value> live_rows(Backend& session, const std::vector<Value>& arguments) {
    const TableStatisticsPtr statistics = session.catalog().statistics(object_of(arguments));
    return Value::int8(statistics ? static_cast<std::int64_t>(statistics->rows) : 0);
}

Result<Value> sessions_in(Backend& session, const std::vector<Value>& arguments) {
    return Value::int4(session.sessions_in(object_of(arguments)));
}

/// The node counts for all databases together; the one that asks gets it.
template <std::atomic<std::uint64_t> NodeCounters::*counter>
Result<Value> counted(Backend& session, const std::vector<Value>& arguments) {
    if (object_of(arguments) != session.database()) return Value::int8(0);
    return Value::int8(static_cast<std::int64_t>((session.parts().counters.*counter).load()));
}

constexpr CatalogFunction kStatistics[] = {
    {"pg_stat_get_live_tuples", live_rows},
    {"pg_stat_get_db_numbackends", sessions_in},
    {"pg_stat_get_db_xact_commit", counted<&NodeCounters::commits>},
    {"pg_stat_get_db_xact_rollback", counted<&NodeCounters::rollbacks>},
    {"pg_stat_get_db_sessions", counted<&NodeCounters::sessions>},
};

}  // namespace

std::span<const CatalogFunction> statistics_calls() {
    return kStatistics;
}

}  // namespace aerolith
