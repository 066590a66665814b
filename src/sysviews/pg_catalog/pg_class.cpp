#include <set>

#include "catalog/option_prefixes.h"
#include "catalog/partitions.h"
#include "catalog/system_row_types.h"
#include "catalog/tablespaces.h"
#include "catalog/toast_tables.h"
#include "catalog/tree_owners.h"
#include "catalog/user_index_methods.h"
#include "ddl/tables/stored_expressions.h"
#include "functions/text/text_functions.h"
#include "session/system_view_context.h"
#include "sysviews/acl_text.h"
#include "sysviews/announced_version.h"
#include "sysviews/facts.h"
#include "sysviews/fixed_rows.h"
#include "sysviews/pg_catalog/pg_opclass.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {
namespace {

constexpr Oid kHeapMethod = 2;

RowBuilder& common_part(RowBuilder& row, Oid oid, std::string_view name, Oid schema, Oid owner,
                        char kind) {
    row.set("oid", oid).set("relname", name).set("relnamespace", schema).set("relowner", owner);
    row.set("relfilenode", kind == 'v' ? kInvalidOid : oid).set("reltuples", -1.0F);
    return row.set("relkind", kind)
        .set("relispopulated", true)
        .set("relpersistence", 'p')
        .set("relreplident", 'n');
}

char persistence_of(const RelationDescriptor& relation) {
    return relation.temporary ? 't' : relation.unlogged ? 'u' : 'p';
}

/// Emits a TOAST table and its index, which has no storage of its own.
Status emit_toast_table(RowBuilder& row, const RelationDescriptor& toast, const Catalog& catalog) {
    const auto emit_with_placement = [&] {
        row.set("reltablespace", existing_tablespace(toast.tablespace, catalog));
        return row.set("relpersistence", persistence_of(toast)).emit();
    };
    common_part(row, toast.oid, toast.name, toast.schema, toast.owner, 't');
    row.set("relam", kHeapMethod).set("relnatts", toast.columns.size()).set("relhasindex", true);
    if (!toast.options.empty()) row.set("reloptions", array_text(toast.options));
    TRY(emit_with_placement());
    const IndexDescriptor& index = toast.indexes.front();
    common_part(row, index.oid, index.name, toast.schema, toast.owner, 'i');
    row.set("relam", access_method(index.method)).set("relnatts", index.columns.size());
    row.set("relfilenode", kInvalidOid);
    return emit_with_placement();
}

/// `referenced` holds the tables that foreign keys refer to.
Status emit_relation(RowBuilder& row, CatalogView& session, const RelationDescriptor& relation,
                     const std::set<Oid>& referenced) {
    const Catalog& catalog = session.catalog();
    char kind = relation.partition_key ? 'p' : static_cast<char>(relation.kind);
    common_part(row, relation.oid, relation.name, relation.schema, relation.owner, kind);
    bool is_table = relation.has_rows();
    std::int64_t checks = std::ranges::count(
        relation.constraints, 'c', [version = announced_version(session)](const auto& each) {
            return listed_kind(each, version);
        });
    if (is_table) row.set("relfilenode", file_node(relation));
    row.set("relispopulated", relation.populated);
    row.set("reltype", relation.row_type).set("relam", is_table ? kHeapMethod : kInvalidOid);
    if (relation.access_method) row.set("relam", relation.access_method);
    row.set("relnatts", relation.sequence ? 3 : static_cast<std::int64_t>(relation.columns.size()))
        .set("relchecks", checks);
    bool foreign_keys = std::ranges::any_of(
        relation.constraints, [](const auto& constraint) { return constraint.kind == 'f'; });
    row.set("relhastriggers",
            foreign_keys || !relation.triggers.empty() || referenced.contains(relation.oid));
    row.set("relhasindex", !relation.indexes.empty())
        .set("relhasrules", relation.has_query() || !relation.rules.empty());
    row.set("relrowsecurity", relation.row_security)
        .set("relforcerowsecurity", relation.forces_row_security);
    row.set("reloftype", relation.of_type)
        .set("reltablespace", existing_tablespace(relation.tablespace, catalog));
    row.set("relpersistence", persistence_of(relation))
        .set("relrewrite", relation.copy ? relation.copy->storages.front() : kInvalidOid)
        .set("relreplident", is_table ? 'd' : 'n');
    if (relation.replica_identity) row.set("relreplident", relation.replica_identity);
    if (const StatisticsTotals* statistics = catalog.statistics_totals(relation.oid)) {
        row.set("reltuples", static_cast<float>(statistics->rows));
        row.set("relpages",
                relation.partition_key
                    ? -1
                    : static_cast<std::int64_t>(statistics->bytes / 8192) + (statistics->rows > 0));
    }
    if (relation.sequence) row.set("relpages", 1).set("reltuples", 1.0F);
    const std::vector<std::string> options =
        options_with_prefix(TRY(print_table_options(relation, portable_sql(session))), "");
    row.set("reltoastrelid", relation.overflow);
    if (!options.empty() && !relation.server) row.set("reloptions", array_text(options));
    row.set("relhassubclass", !catalog.children(relation.oid).empty());
    if (relation.partition_key) row.set("relfilenode", kInvalidOid).set("relam", kInvalidOid);
    if (relation.partition_bound)
        row.set("relispartition", true)
            .set("relpartbound", TreeAddress{relation.oid, relation.oid}.text());
    if (relation.acl) row.set("relacl", acl_array(session, *relation.acl));
    return row.emit();
}

Status emit_index(RowBuilder& row, const RelationDescriptor& table, const IndexDescriptor& index,
                  const Catalog& catalog) {
    common_part(row, index.oid, index.name, table.schema, table.owner,
                table.partition_key ? 'I' : 'i');
    row.set("relfilenode", table.partition_key ? kInvalidOid : file_node(index, table))
        .set("relispartition", index.parent != kInvalidOid);
    row.set("relam", listed_method(declared_method(index, catalog), catalog))
        .set("relnatts", index.columns.size() + index.included.size())
        .set("relpages", 1)
        .set("reltuples", 0.0F);
    if (const auto options = options_with_prefix(index.options, ""); !options.empty())
        row.set("reloptions", array_text(options));
    return row.set("relpersistence", persistence_of(table)).emit();
}

Status emit_system_class(RowBuilder& row, CatalogView& session, const SystemTableDef& fact,
                         bool has_index) {
    const SchemaDescriptor* schema = session.catalog().find_schema(fact.schema);
    if (!schema) return {};
    common_part(row, fact.oid, fact.name, schema->oid, kBootstrapRole, fact.kind);
    row.set("relam", fact.kind == 'r' ? kHeapMethod : kInvalidOid)
        .set("reltype", system_row_type(fact.oid))
        .set("relnatts", fact.columns.size());
    show_built_in_acl(row, "relacl", session, AclKind::kTable, fact.oid);
    return row.set("relhasrules", fact.kind == 'v').set("relhasindex", has_index).emit();
}

}  // namespace

Status produce_pg_inherits(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [oid, table] : context.session.catalog().relations()) {
        std::int64_t position = 0;
        for (Oid parent : table->parents)
            TRY(row.set("inhrelid", oid)
                    .set("inhparent", parent)
                    .set("inhseqno", ++position)
                    .set("inhdetachpending", table->detach_pending)
                    .emit());
        for (const IndexDescriptor& index : table->indexes)
            if (index.parent != kInvalidOid)
                TRY(row.set("inhrelid", index.oid)
                        .set("inhparent", index.parent)
                        .set("inhseqno", 1)
                        .emit());
    }
    return {};
}

Status produce_pg_class(SystemViewContext& context, const ObjectFilter& filter, RowBuilder& row) {
    const Catalog& catalog = context.session.catalog();
    std::set<Oid> referenced;
    for (const auto& [oid, relation] : catalog.relations()) {
        for (const ConstraintDescriptor& constraint : relation->constraints)
            referenced.insert(constraint.referenced_table);
    }
    for (const auto& [oid, relation] : catalog.relations()) {
        if (filter.accepts(oid, relation->name))
            TRY(emit_relation(row, context.session, *relation, referenced));
        for (const IndexDescriptor& index : relation->indexes) {
            if (!filter.accepts(index.oid, index.name)) continue;
            row.set("reltablespace", existing_tablespace(index.tablespace, catalog));
            row.set("relhassubclass", std::ranges::any_of(catalog.children(oid), [&](Oid child) {
                        return partition_of_index(*catalog.relation(child), index.oid);
                    }));
            TRY(emit_index(row, *relation, index, catalog));
        }
    }
    for (const RelationPtr& toast : toast_tables(filter, catalog))
        TRY(emit_toast_table(row, *toast, catalog));
    for (const auto& [oid, type] : catalog.types()) {
        if (type->kind != 'c' || !filter.accepts(type->relation, type->name)) continue;
        common_part(row, type->relation, type->name, type->schema, type->owner, 'c');
        TRY(row.set("relfilenode", kInvalidOid)
                .set("reltype", oid)
                .set("relnatts", type->attributes.size())
                .set("reltuples", 0.0F)
                .emit());
    }
    for (const SystemTableDef& fact : listed_system_tables()) {
        const RelationPtr keyed = VirtualTables::keys().relation(fact.oid);
        if (filter.accepts(fact.oid, fact.name))
            TRY(emit_system_class(row, context.session, fact, keyed != nullptr));
        if (!keyed) continue;
        for (const IndexDescriptor& index : keyed->indexes)
            if (filter.accepts(index.oid, index.name))
                TRY(emit_index(row, *keyed, index, context.session.catalog()));
    }
    return {};
}

}  // namespace aerolith
