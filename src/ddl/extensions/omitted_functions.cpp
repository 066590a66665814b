#include "ddl/extensions/omitted_functions.h"

#include <fnmatch.h>

#include "common/name_list.h"

namespace aerolith {
namespace {

/// Shell patterns for "name/number of arguments". They cover the input, output, selectivity and index support functions,
/// the functions for PostgreSQL's file formats, and the additions of PostgreSQL 16 to 18.
constexpr std::pair<std::string_view, std::string_view> kOmittedFunctions[] = {
    {"adminpack", "pg_logdir_ls/0"},
    {"amcheck", "verify_heapam/6, bt_index_check/3, bt_index_parent_check/4, gin_index_check/1"},
    {"bloom", "blhandler/1"},
    {"btree_gin", "gin_extract_*, gin_compare_prefix_*, gin_btree_consistent/6, gin_*_cmp/2"},
    {"btree_gist", "gbt_*, gbtreekey*, gist_translate_cmptype_btree/1"},
    {"citext", "citext@(in|out|recv)/1"},
    {"cube", "cube_@(in|out|recv)/1, g_cube_*"},
    {"dblink", "dblink_build_sql_*, dblink_get_@(pkey|notify)/?"},
    {"dict_int", "dintdict_*"},
    {"hstore", "hstore_@(in|out|recv|subscript_handler|version_diag)/1, ghstore_*, gin_*_hstore*"},
    {"intagg", "int_agg_state/2, int_agg_final_array/1"},
    {"intarray", "_int_*sel/?, _intbig_*, bqarr_*, g_int?(big)_*, ginint4_*, querytree/1"},
    {"ltree", "@(ltree|lquery|ltxtq)_@(in|out|recv)/1, ltreeparentsel/4"},
    {"ltree", "?(_)ltree_@(gist_*|?(de)compress|consistent|penalty|picksplit|same|union)/?"},
    {"pg_stat_statements", "pg_stat_statements_reset/[03]"},
    {"pg_trgm", "gtrgm_*, gin_trgm_*, gin_extract_*_trgm/?"},
    {"pgstattuple", "pgstat?(gin|hash)index/*"},
    {"postgres_fdw", "postgres_fdw_@(get_connections|disconnect*)/?"},
    {"tsm_system_rows", "system_rows/1"},
    {"unaccent", "unaccent_init/1, unaccent_lexize/4"},
    {"vector", "@(vector|halfvec|sparsevec)_@(in|out|recv|typmod_in)/?"},
    {"vector", "@(hnsw|ivfflat)@(handler|_*_support)/1"},
};

}  // namespace

std::string_view extension_that_omits(const ast::ObjectReference& function, CatalogView& context) {
    if (function.name.parts.size() != 2 || !function.arguments_given) return {};
    const SchemaDescriptor* schema = context.catalog().find_schema(function.name.parts[0]);
    const std::string key =
        fmt::format("{}/{}", function.name.base(), function.argument_types.size());
    for (const auto& [name, patterns] : kOmittedFunctions) {
        const ExtensionDescriptor* extension = find_extension(name, context);
        if (!extension || !schema || extension->schema != schema->oid) continue;
        for (const std::string_view pattern : split_names(patterns))
            if (fnmatch(std::string(pattern).c_str(), key.c_str(), FNM_EXTMATCH) == 0) return name;
    }
    return {};
}

bool is_omitted_administration_function(const ast::ObjectReference& function) {
    constexpr const char* kPatterns[] = {
        "pg_@(start_backup|stop_backup|backup_start|backup_stop|create_restore_point|promote)",
        "pg_@(switch_wal|switch_xlog|xlog_replay_pause|xlog_replay_resume|log_standby_snapshot)",
        "pg_?(show_)replication_origin_*",
        "pg_ls_@(archive_status|logicalmap|logicalsnap|replslot|summaries)dir",
        "pg_stat_@(reset_*|have_stats)",
        "pg_@(get|log)_backend_memory_contexts",
        "pg_@(config|ident_file_mappings|get_aios|get_shmem_allocations?(_numa))",
    };
    if (function.name.parts.size() != 2 || function.name.parts[0] != "pg_catalog") return false;
    const std::string name(function.name.base());
    return std::ranges::any_of(kPatterns, [&](const char* pattern) {
        return fnmatch(pattern, name.c_str(), FNM_EXTMATCH) == 0;
    });
}

}  // namespace aerolith
