#include "catalog/cold_rows.h"
#include "catalog/key_forms.h"
#include "catalog/partitions.h"
#include "ddl/access/authorize.h"
#include "ddl/access/maintenance_access.h"
#include "ddl/command_progress.h"
#include "ddl/handlers.h"
#include "ddl/indexes/drop_index.h"
#include "ddl/indexes/index_build.h"
#include "ddl/names.h"
#include "ddl/objects/built_in_objects.h"
#include "ddl/objects/tablespace.h"
#include "ddl/sharding/replica_placement.h"
#include "ddl/sharding/storage_id.h"
#include "ddl/tables/storage_clauses.h"
#include "parser/ast/maintenance.h"

namespace aerolith {
namespace {

/// Executes REINDEX by recomputing index entries from the rows, since a function declared IMMUTABLE may have changed. A
/// primary key index is the table's row storage itself and needs no rebuild.
class Reindexing {
  public:
    Reindexing(const ast::ReindexStatement& statement, StatementContext& context)
        : statement_(statement), context_(context) {}

    Status run() {
        TRY(read_options());
        if (concurrently_) TRY(outside_block("REINDEX CONCURRENTLY", context_));
        using Kind = ast::ReindexKind;
        switch (statement_.target) {
            case Kind::kIndex:
                return reindex_index();
            case Kind::kTable:
                return reindex_table();
            case Kind::kSchema:
                return reindex_schema();
            case Kind::kSystem:
            case Kind::kDatabase:
                return reindex_database();
        }
        UNREACHABLE();
    }

  private:
    Status read_options() {
        for (const ast::Option& option : statement_.options) {
            if (option.name == "concurrently")
                concurrently_ = option_is_on(option);
            else if (option.name == "verbose")
                verbose_ = option_is_on(option);
            else if (option.name == "tablespace")
                tablespace_ = TRY(choose_tablespace(option.text, context_));
            else
                return error(SqlState::kSyntaxError, "unrecognized REINDEX option \"{}\"",
                             option.name)
                    .at(option.location);
        }
        return {};
    }

    Status reindex_index() {
        const Catalog::IndexLocation place = TRY(find_index(statement_.relation, context_, true));
        if (!place.index) {
            const RelationPtr other = TRY(find_relation(statement_.relation, context_));
            return error(SqlState::kWrongObjectType, "\"{}\" is not an index", other->name);
        }
        if (!may_maintain(*place.table, context_))
            return error(SqlState::kInsufficientPrivilege, "permission denied for index {}",
                         place.index->name);
        if (place.table->partition_key) TRY(outside_block("REINDEX INDEX", context_));
        return reindex_with_partitions(*place.table, place.index->oid);
    }

    Status check_may_reindex_catalog() const {
        if (!concurrently_) return {};
        return Error(SqlState::kFeatureNotSupported, "cannot reindex system catalogs concurrently");
    }

    /// A system table is computed on demand, so it has nothing to rebuild.
    Status reindex_system_table(std::string_view name) {
        if (!maintains_all())
            return error(SqlState::kInsufficientPrivilege, "must be owner of table {}", name);
        TRY(check_may_reindex_catalog());
        if (!tablespace_) return {};
        return error(SqlState::kFeatureNotSupported, "cannot move system relation \"{}\"", name);
    }

    Status reindex_table() {
        const ast::RelationName& name = statement_.relation;
        if (TRY(find_system_table(name, context_))) return reindex_system_table(name.name);
        const bool is_index = TRY(find_index(name, context_, true)).index;
        const RelationPtr table = TRY(find_relation(name, context_, is_index));
        if (!table || !table->has_rows())
            return wrong_object_type(name.name, "table or materialized view");
        TRY(require_maintain(*table, context_));
        if (table->partition_key) TRY(outside_block("REINDEX TABLE", context_));
        TRY(reindex_with_partitions(*table, kInvalidOid));
        const bool is_online = concurrently_ && !table->temporary;
        if (!table->partition_key &&
            (is_online ? std::ranges::none_of(table->indexes, &IndexDescriptor::valid)
                       : table->indexes.empty()))
            context_.notice(Severity::kNotice, "table \"{}\" has no indexes {}", table->name,
                            is_online ? "that can be reindexed concurrently" : "to reindex");
        return {};
    }

    bool maintains_all() {
        return authority_of(context_).acts_as(context_.current_role(), kMaintainRole);
    }

    Status reindex_schema() {
        const SchemaDescriptor* schema = TRY(get_schema(statement_.name, context_));
        if (!maintains_all()) TRY(require_owner(*schema, context_));
        return reindex_all(schema->oid, "SCHEMA");
    }

    Status reindex_database() {
        if (statement_.target == ast::ReindexKind::kSystem) TRY(check_may_reindex_catalog());
        const DatabaseDescriptor* database =
            context_.catalog().find_database(context_.database_name());
        if (!database || (!statement_.name.empty() && statement_.name != database->name))
            return Error(SqlState::kFeatureNotSupported,
                         "can only reindex the currently open database");
        if (!maintains_all()) TRY(require_owner(*database, context_));
        return reindex_all(kInvalidOid,
                           statement_.target == ast::ReindexKind::kSystem ? "SYSTEM" : "DATABASE");
    }

    /// Reindexes the tables of `schema`, or of all schemas if it is kInvalidOid.
    Status reindex_all(Oid schema, std::string_view what) {
        TRY(outside_block(fmt::format("REINDEX {}", what), context_));
        // System tables have no indexes
        if (statement_.target == ast::ReindexKind::kSystem) return {};
        std::vector<Oid> tables;
        for (const auto& [oid, table] : context_.catalog().relations()) {
            if ((schema == kInvalidOid || table->schema == schema) && table->has_rows() &&
                !table->partition_key && !is_of_another_session(*table, context_))
                tables.push_back(oid);
        }
        for (Oid table : tables) {
            TRY(context_.next_transaction());
            TRY(reindex(table, kInvalidOid));
        }
        return {};
    }

    /// Here and below, kInvalidOid as the index means all indexes of the table.
    Status reindex_with_partitions(const RelationDescriptor& table, Oid index) {
        if (!table.partition_key) return reindex(table.oid, index);
        std::vector<RelationPtr> partitions;
        for (Oid child : context_.catalog().children(table.oid))
            partitions.push_back(context_.catalog().relation(child));
        for (const RelationPtr& partition : partitions) {
            const IndexDescriptor* own = index ? partition_of_index(*partition, index) : nullptr;
            if (own || (!index && !partition->server))
                TRY(reindex_with_partitions(*partition, own ? own->oid : kInvalidOid));
        }
        return {};
    }

    Status reindex(Oid oid, Oid only) {
        const RelationPtr table =
            TRY(context_.lock_latest(oid, concurrently_ ? RelationLockMode::kShareUpdateExclusive
                                                        : RelationLockMode::kShare));
        if (!table) return {};
        if (is_of_another_session(*table, context_))
            return Error(SqlState::kFeatureNotSupported,
                         "cannot reindex temporary tables of other sessions");
        const bool is_online = concurrently_ && !table->temporary;
        std::vector<Oid> chosen;
        for (const IndexDescriptor& index : table->indexes) {
            if (only && index.oid != only) continue;
            if (is_online && !index.valid && !only)
                warn_of(*table, index);
            else
                chosen.push_back(index.oid);
        }
        std::vector<Oid> stale = chosen;
        std::erase_if(
            stale, [&](Oid index) { return table->find_index(index)->storage == table->storage; });
        if (is_online)
            TRY(replace_concurrently(*table, stale));
        else
            for (Oid index : stale) TRY(rebuild_index(oid, index, context_));
        if (tablespace_) TRY(move_indexes(oid, chosen));
        if (verbose_)
            for (Oid index : chosen)
                context_.notice(Severity::kInfo, "index \"{}\" was reindexed",
                                table->find_index(index)->name);
        return {};
    }

    Status move_indexes(Oid oid, const std::vector<Oid>& indexes) {
        const RelationPtr table =
            TRY(context_.lock_latest(oid, RelationLockMode::kShareUpdateExclusive));
        if (!table) return {};
        RelationDescriptor changed = *table;
        for (IndexDescriptor& index : changed.indexes)
            if (std::ranges::count(indexes, index.oid) > 0) index.tablespace = *tablespace_;
        return context_.save(changed);
    }

    void warn_of(const RelationDescriptor& table, const IndexDescriptor& index) {
        context_.notice(
            {.severity = Severity::kWarning,
             .state = SqlState::kObjectNotInPrerequisiteState,
             .message = fmt::format("skipping reindex of invalid index \"{}.{}\"",
                                    context_.catalog().schema(table.schema)->name, index.name),
             .hint = "Use DROP INDEX or REINDEX INDEX."});
    }

    /// Builds a duplicate of each index without blocking writers, swaps their storage and drops the duplicate. After a
    /// failure the duplicate remains as an invalid index, as in PostgreSQL.
    Status replace_concurrently(const RelationDescriptor& table, const std::vector<Oid>& indexes) {
        std::vector<Oid> twins;
        for (Oid index : indexes) {
            const RelationPtr now =
                TRY(context_.lock_latest(table.oid, RelationLockMode::kShareUpdateExclusive));
            if (!now || !now->find_index(index)) continue;
            TRY(require_unused(*now, "REINDEX INDEX", context_));
            const IndexDescriptor twin = TRY(add_duplicate_index(*now, *now->find_index(index)));
            const RelationPtr with_twin = context_.catalog().relation(table.oid);
            TRY(context_.next_transaction());
            TRY(build_index_concurrently(with_twin, twin, context_, index));
            twins.push_back(twin.oid);
        }
        TRY(context_.next_transaction());
        return drop_unread_indexes(table.oid, twins, context_);
    }

    Result<IndexDescriptor> add_duplicate_index(RelationDescriptor table, IndexDescriptor twin) {
        twin.oid = TRY(context_.new_oid());
        twin.storage = TRY(new_storage_id(context_));
        refresh_collation_versions(twin);
        twin.name = choose_name(twin.name, "", "ccnew", table.schema, context_);
        twin.constraint = twin.parent = kInvalidOid;
        twin.valid = twin.primary = twin.clustered = false;
        TRY(claim_relation_name(table.schema, twin.name, twin.oid, context_));
        table.indexes.push_back(twin);
        TRY(context_.save(table));
        TRY(place_table_replicas(table, context_));
        return twin;
    }

    const ast::ReindexStatement& statement_;
    StatementContext& context_;
    std::optional<Oid> tablespace_;
    bool concurrently_ = false, verbose_ = false;
};

}  // namespace

Status rebuild_index(Oid table, Oid index, StatementContext& context) {
    // Lock exclusively: a statement planned with the old index storage would miss later writes.
    const RelationPtr locked = TRY(context.lock_latest(table, RelationLockMode::kAccessExclusive));
    if (!locked || !locked->find_index(index)) return {};
    RelationDescriptor changed = *locked;
    TRY(require_unused(changed, "REINDEX INDEX", context));
    IndexDescriptor& built = changed.index(index);
    context.transaction().drop_index_on_commit(built.storage);
    built.storage = TRY(new_storage_id(changed, context));
    built.valid = true;
    refresh_collation_versions(built);
    TRY(context.save(changed));
    CommandProgress progress(ProgressView::kCreateIndex, "REINDEX", table, "building index",
                             context);
    progress.set("index_relid", index);
    const RelationPtr indexed = context.catalog().relation(table);
    // The index of a cold partition is empty.
    return is_cold(*indexed) ? Status() : build_index(indexed, built, context);
}

Result<std::string> execute_reindex(const ast::ReindexStatement& statement,
                                    StatementContext& context) {
    TRY(Reindexing(statement, context).run());
    return std::string("REINDEX");
}

}  // namespace aerolith
