#include "functions/families.h"
#include "functions/misc/catalog_kernel.h"

namespace aerolith {
namespace {

constexpr FunctionSpec kOriginFunctions[] = {
    volatile_(internal(6003, "pg_replication_origin_create(text) -> oid",
                       strict_catalog_kernel<"pg_replication_origin_create">,
                       "Creates a replication origin.")),
    volatile_(internal(6004, "pg_replication_origin_drop(text) -> void",
                       strict_catalog_kernel<"pg_replication_origin_drop">,
                       "Drops a replication origin.")),
    stable(internal(6005, "pg_replication_origin_oid(text) -> oid",
                    strict_catalog_kernel<"pg_replication_origin_oid">,
                    "Returns the identifier of a replication origin.")),
    volatile_(internal(6006, "pg_replication_origin_session_setup(text) -> void",
                       strict_catalog_kernel<"pg_replication_origin_session_setup">,
                       "Marks the session as replaying from an origin.")),
    volatile_(internal(6007, "pg_replication_origin_session_reset() -> void",
                       strict_catalog_kernel<"pg_replication_origin_session_reset">,
                       "Detaches the session from its origin.")),
    volatile_(internal(6008, "pg_replication_origin_session_is_setup() -> boolean",
                       strict_catalog_kernel<"pg_replication_origin_session_is_setup">,
                       "Returns whether the session has an origin.")),
    volatile_(internal(6009, "pg_replication_origin_session_progress(boolean) -> pg_lsn",
                       strict_catalog_kernel<"pg_replication_origin_session_progress">,
                       "Returns the position of the session's origin.")),
    volatile_(internal(6010, "pg_replication_origin_xact_setup(pg_lsn, timestamptz) -> void",
                       strict_catalog_kernel<"pg_replication_origin_xact_setup">,
                       "Sets the position and time of the replayed commit.")),
    volatile_(internal(6011, "pg_replication_origin_xact_reset() -> void",
                       strict_catalog_kernel<"pg_replication_origin_xact_reset">,
                       "Clears the position and time of the replayed commit.")),
    volatile_(internal(6012, "pg_replication_origin_advance(text, pg_lsn) -> void",
                       strict_catalog_kernel<"pg_replication_origin_advance">,
                       "Sets the position of a replication origin.")),
    volatile_(internal(6013, "pg_replication_origin_progress(text, boolean) -> pg_lsn",
                       strict_catalog_kernel<"pg_replication_origin_progress">,
                       "Returns the position of a replication origin.")),
    volatile_(
        on_null(internal(6232, "pg_stat_reset_subscription_stats(oid) -> void",
                         catalog_kernel<"pg_stat_reset_subscription_stats">,
                         "Resets the error counts of one subscription, or with NULL of all."))),
};

}  // namespace

std::span<const FunctionSpec> origin_functions() {
    return kOriginFunctions;
}

}  // namespace aerolith
