// The pg_stat_statements view, version 1.10 (PostgreSQL 15 manual, F.32), aggregated from the per-node rows of
// aerolith.statements. The planning, block, WAL and JIT columns are always 0.
#include "extensions/extensions.h"
#include "postgresql/extension_comments.h"

namespace aerolith {

AvailableExtension pg_stat_statements_extension() {
    constexpr std::string_view kAllNodes = R"(
SELECT userid, dbid, true AS toplevel, min(queryid) AS queryid, min(query) AS query,
0::bigint AS plans, 0::float8 AS total_plan_time, 0::float8 AS min_plan_time,
0::float8 AS max_plan_time, 0::float8 AS mean_plan_time, 0::float8 AS stddev_plan_time,
sum(calls)::bigint AS calls, sum(total_time) AS total_exec_time, min(min_time) AS min_exec_time,
max(max_time) AS max_exec_time, sum(total_time) / sum(calls)::float8 AS mean_exec_time,
CASE WHEN min(min_time) = max(max_time) THEN 0 ELSE
sqrt(greatest(0, sum(squared_time) / sum(calls)::float8 - (sum(total_time) / sum(calls)::float8) ^ 2))
END AS stddev_exec_time, sum(rows)::bigint AS rows,
0::bigint AS shared_blks_hit, 0::bigint AS shared_blks_read, 0::bigint AS shared_blks_dirtied,
0::bigint AS shared_blks_written, 0::bigint AS local_blks_hit, 0::bigint AS local_blks_read,
0::bigint AS local_blks_dirtied, 0::bigint AS local_blks_written, 0::bigint AS temp_blks_read,
0::bigint AS temp_blks_written, 0::float8 AS blk_read_time, 0::float8 AS blk_write_time,
0::float8 AS temp_blk_read_time, 0::float8 AS temp_blk_write_time, 0::bigint AS wal_records,
0::bigint AS wal_fpi, 0::numeric AS wal_bytes, 0::bigint AS jit_functions,
0::float8 AS jit_generation_time, 0::bigint AS jit_inlining_count, 0::float8 AS jit_inlining_time,
0::bigint AS jit_optimization_count, 0::float8 AS jit_optimization_time,
0::bigint AS jit_emission_count, 0::float8 AS jit_emission_time
FROM aerolith.statements GROUP BY userid, dbid, statement)";
    using type_oid::kOid, type_oid::kVoid;
    return {.name = "pg_stat_statements",
            .version = "1.10",
            .comment = extension_comment::pg_stat_statements,
            .functions = {{"pg_stat_statements_reset",
                           {},
                           kVoid,
                           "aerolith.reset_statements(0, 0, 0)",
                           Volatility::kVolatile},
                          {"pg_stat_statements_reset",
                           {kOid, kOid, type_oid::kInt8},
                           kVoid,
                           "aerolith.reset_statements($1, $2, $3)",
                           Volatility::kVolatile}},
            .views = {{"pg_stat_statements", kAllNodes}}};
}

}  // namespace aerolith
