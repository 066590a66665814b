#include "session/instance_parts.h"
#include "storage/segments/segment_store.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {
namespace {

/// Returns the memory areas that all sessions share, with their sizes in bytes.
std::vector<std::pair<std::string_view, std::uint64_t>> shared_areas(SystemViewContext& context) {
    NodeStorage& storage = context.session.storage();
    const NodeStorage::Statistics statistics = storage.statistics();
    return {{"memtables", statistics.memtable_bytes},
            {"column segments", storage.store().segments().bytes()},
            {"vector indexes", context.session.parts().vectors->bytes()},
            {"row cache", storage.store().row_cache_bytes()},
            {"block cache", statistics.block_cache_bytes}};
}

}  // namespace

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
        return row.set("total_bytes", bytes).set("used_bytes", bytes).set("free_bytes", 0);
    };
    set_bytes(static_cast<std::int64_t>(context.session.transaction().write_memory_bytes()));
    TRY(row.set("name", "TopTransactionContext").set("level", 0).emit());
    set_bytes(std::max<std::int64_t>(context.session.process().use.bytes.load(), 0));
    return row.set("name", "PortalContext")
        .set("parent", "TopTransactionContext")
        .set("level", 1)
        .emit();
}

}  // namespace aerolith
