// The pg_stat_statements view, version 1.10 (PostgreSQL 15 manual, F.32), aggregated from the per-node rows of
// aerolith.statements. The block, WAL and JIT columns are always 0.
#include "extensions/support/definitions.h"
#include "functions/misc/catalog_kernel.h"

namespace aerolith {

BuiltInExtension pg_stat_statements_extension() {
    // The arguments are the count column, and the suffixes of the source and the result columns.
    constexpr std::string_view kPhase = R"(
sum({0})::bigint AS {0}, sum(total_{1}) AS total_{2},
coalesce(min(min_{1}) FILTER (WHERE {0} > 0), 0) AS min_{2}, max(max_{1}) AS max_{2},
sum(total_{1}) / greatest(sum({0}), 1)::float8 AS mean_{2},
CASE WHEN min(min_{1}) = max(max_{1}) THEN 0 ELSE
sqrt(greatest(0, sum(squared_{1}) / sum({0})::float8 - (sum(total_{1}) / sum({0})::float8) ^ 2::float8))
END AS stddev_{2})";
    const std::string planning = fmt::format(kPhase, "plans", "plan_time", "plan_time");
    const std::string execution = fmt::format(kPhase, "calls", "time", "exec_time");
    constexpr std::string_view kAllNodes = R"(
SELECT userid, dbid, toplevel, min(queryid) AS queryid, CASE WHEN {} THEN min(query) END AS query,
{}, {}, sum(rows)::bigint AS rows,
0::bigint AS shared_blks_hit, 0::bigint AS shared_blks_read, 0::bigint AS shared_blks_dirtied,
0::bigint AS shared_blks_written, 0::bigint AS local_blks_hit, 0::bigint AS local_blks_read,
0::bigint AS local_blks_dirtied, 0::bigint AS local_blks_written, 0::bigint AS temp_blks_read,
0::bigint AS temp_blks_written, 0::float8 AS blk_read_time, 0::float8 AS blk_write_time,
0::float8 AS temp_blk_read_time, 0::float8 AS temp_blk_write_time, 0::bigint AS wal_records,
0::bigint AS wal_fpi, 0::numeric AS wal_bytes, 0::bigint AS jit_functions,
0::float8 AS jit_generation_time, 0::bigint AS jit_inlining_count, 0::float8 AS jit_inlining_time,
0::bigint AS jit_optimization_count, 0::float8 AS jit_optimization_time,
0::bigint AS jit_emission_count, 0::float8 AS jit_emission_time
FROM aerolith.statements GROUP BY userid, dbid, statement, toplevel)";
    BuiltInExtension extension{"pg_stat_statements", "1.10", extension_comment::pg_stat_statements};
    extension.trusted = false;
    extension.functions = {
        {"pg_stat_statements_reset(userid oid = 0, dbid oid = 0, queryid int8 = 0) -> void",
         strict_catalog_kernel<"aerolith.reset_statements">,
         {},
         NativeFunction::kVolatile},
        {"pg_stat_statements_info(OUT dealloc int8, OUT stats_reset timestamptz) -> record",
         strict_catalog_kernel<"pg_stat_statements_info">,
         {},
         NativeFunction::kVolatile}};
    extension.script = fmt::format(R"(
        CREATE VIEW pg_stat_statements AS {};
        CREATE FUNCTION pg_stat_statements(showtext boolean) RETURNS SETOF pg_stat_statements STRICT
            BEGIN ATOMIC {}; END;
        CREATE VIEW pg_stat_statements_info AS SELECT * FROM pg_stat_statements_info();
        GRANT SELECT ON pg_stat_statements, pg_stat_statements_info TO PUBLIC;
        REVOKE ALL ON FUNCTION pg_stat_statements_reset(oid, oid, bigint) FROM PUBLIC;)",
                                   fmt::format(kAllNodes, "true", planning, execution),
                                   fmt::format(kAllNodes, "showtext", planning, execution));
    return extension;
}

}  // namespace aerolith
