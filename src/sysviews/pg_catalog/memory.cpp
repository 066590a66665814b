#include "common/memory_charge.h"
#include "common/share_budget.h"
#include "common/tenant.h"
#include "common/unmetered.h"
#include "ddl/catalog/statistics_cache.h"
#include "session/instance_parts.h"
#include "storage/segments/segment_store.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "sysviews/statistics_privileges.h"

namespace aerolith {
namespace {

/// Returns the memory areas that all sessions share, with their sizes in bytes.
std::vector<std::pair<std::string_view, std::uint64_t>> shared_areas(SystemViewContext& context) {
    NodeStorage& storage = context.session.storage();
    const NodeStorage::Statistics statistics = storage.statistics();
    return {{"memtables", statistics.memtable_bytes},
            {"column segments", storage.store().segments().bytes()},
            {"vector indexes", context.session.parts().vectors->bytes()},
            {"catalog", catalog_memory::resident_bytes()},
            {"planner statistics", statistics_cache_bytes()},
            {"row cache", storage.store().row_cache_bytes()},
            {"block cache", statistics.block_cache_bytes}};
}

struct SessionMemoryRow {
    std::int32_t process_id = 0;
    const Tenant* tenant = nullptr;
    std::int64_t retained = 0, growth = 0;
};

/// Returns the memory of the sessions of this node whose statistics the caller may see.
std::vector<SessionMemoryRow> visible_session_memory(SystemViewContext& context) {
    std::vector<SessionMemoryRow> rows;
    {
        Instance::Parts& node = context.session.parts();
        const Unmetered unmetered;  // the memory watch needs this mutex in order to make room
        const std::lock_guard lock(node.sessions_mutex);
        for (const auto& [id, session] : node.sessions)
            if (const Tenant* tenant = session.use->tenant.load())
                rows.push_back(
                    {id, tenant, session.use->memory.retained(), session.use->memory.growth()});
    }
    const StatisticsPrivileges privileges(context.session);
    std::erase_if(rows, [&](const auto& row) { return !privileges.sees(row.tenant->role); });
    return rows;
}

}  // namespace

Status produce_session_memory(SystemViewContext& context, RowBuilder& row) {
    for (const SessionMemoryRow& session : visible_session_memory(context))
        TRY(row.set("pid", session.process_id)
                .set("role", session.tenant->role)
                .set("retained_bytes", session.retained)
                .set("statement_bytes", session.growth)
                .emit());
    return {};
}

Status produce_role_memory(SystemViewContext& context, RowBuilder& row) {
    struct Sums {
        std::int64_t bytes = 0, retained = 0;
    };
    // A role has a row for each share, because its databases can be in different resource groups.
    std::map<std::pair<Oid, const ResourceShare*>, Sums> roles;
    const StatisticsPrivileges privileges(context.session);
    for (const Tenant* tenant : MemoryCharge::tenants())
        if (const std::int64_t bytes = tenant->memory.bytes;
            bytes > 0 && privileges.sees(tenant->role))
            roles[{tenant->role, &tenant->share}].bytes += bytes;
    for (const SessionMemoryRow& session : visible_session_memory(context))
        roles[{session.tenant->role, &session.tenant->share}].retained += session.retained;
    for (const auto& [key, sums] : roles) {
        const auto& [role, share] = key;
        TRY(row.set("role", role)
                .set("bytes", sums.bytes)
                .set("retained_bytes", std::min(sums.retained, sums.bytes))
                .set("share_bytes", share->memory_bytes.load())
                .set("running_budget", share_budget::running_budget(*share))
                .set("retained_budget", share_budget::retained_budget(*share))
                .emit());
    }
    return {};
}

Status produce_memory(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [area, bytes] : shared_areas(context))
        TRY(row.set("area", area).set("bytes", bytes).emit());
    return {};
}

Status produce_pg_shmem_allocations(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [area, bytes] : shared_areas(context))
        TRY(row.set("name", area).set("size", bytes).set("allocated_size", bytes).emit());
    return {};
}

/// Reports the memory that is tracked per session: its transaction's write set and its statement's allocations.
Status produce_pg_backend_memory_contexts(SystemViewContext& context, RowBuilder& row) {
    auto set_bytes = [&](std::int64_t bytes) -> RowBuilder& {
        return row.set("type", "AllocSet")
            .set("total_bytes", bytes)
            .set("used_bytes", bytes)
            .set("free_bytes", 0);
    };
    set_bytes(static_cast<std::int64_t>(context.session.transaction().write_memory_bytes()));
    TRY(row.set("name", "TopTransactionContext").set("level", 1).set("path", "{1}").emit());
    set_bytes(std::max<std::int64_t>(context.session.process().use.bytes.load(), 0));
    return row.set("name", "PortalContext").set("path", "{1,2}").set("level", 2).emit();
}

}  // namespace aerolith
