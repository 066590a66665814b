#include "catalog/publications.h"
#include "catalog/tree_owners.h"
#include "session/state/stored_text.h"
#include "session/system_view_context.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

Status produce_pg_publication(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [oid, publication] :
         context.session.catalog().objects<PublicationDescriptor>()) {
        const std::uint8_t events = publication->events;
        row.set("oid", oid).set("pubname", publication->name).set("pubowner", publication->owner);
        row.set("puballtables", publication->all_tables)
            .set("pubinsert", (events & TriggerDescriptor::kInsert) != 0)
            .set("pubupdate", (events & TriggerDescriptor::kUpdate) != 0)
            .set("pubdelete", (events & TriggerDescriptor::kDelete) != 0)
            .set("pubtruncate", (events & TriggerDescriptor::kTruncate) != 0);
        row.set("pubgencols", publication->generated_columns ? 's' : 'n');
        TRY(row.set("pubviaroot", publication->via_root).emit());
    }
    return {};
}

Status produce_pg_publication_rel(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [oid, entry] :
         context.session.catalog().objects<PublicationTableDescriptor>()) {
        if (entry->filter) row.set("prqual", TreeAddress{oid}.text());
        if (!entry->columns.empty()) row.set("prattrs", vector_text(entry->columns));
        TRY(row.set("oid", oid)
                .set("prpubid", entry->publication)
                .set("prrelid", entry->table)
                .emit());
    }
    return {};
}

Status produce_pg_publication_namespace(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [oid, entry] :
         context.session.catalog().objects<PublicationSchemaDescriptor>())
        TRY(row.set("oid", oid)
                .set("pnpubid", entry->publication)
                .set("pnnspid", entry->published)
                .emit());
    return {};
}

Status produce_pg_publication_sequences(SystemViewContext& context, RowBuilder& row) {
    const Catalog& catalog = context.session.catalog();
    for (const auto& [oid, publication] : catalog.objects<PublicationDescriptor>()) {
        if (!publication->all_sequences) continue;
        for (const auto& [relation_oid, relation] : catalog.relations()) {
            if (!relation->sequence || relation->temporary) continue;
            row.set("pubname", publication->name)
                .set("schemaname", catalog.schema(relation->schema)->name);
            TRY(row.set("sequencename", relation->name).emit());
        }
    }
    return {};
}

Status produce_pg_publication_tables(SystemViewContext& context, RowBuilder& row) {
    const Catalog& catalog = context.session.catalog();
    for (const auto& [oid, publication] : catalog.objects<PublicationDescriptor>()) {
        for (const RelationPtr& table : published_tables(*publication, catalog)) {
            const auto entry = restricting_entry(oid, *table, catalog);
            std::vector<std::string> names;
            for (const ColumnDescriptor& column : table->columns) {
                const bool is_listed = entry && !entry->columns.empty()
                                           ? std::ranges::count(entry->columns, column.number) > 0
                                           : !column.generated || (column.generated == 's' &&
                                                                   publication->generated_columns);
                if (is_listed && !column.dropped) names.push_back(column.name);
            }
            if (!names.empty()) row.set("attnames", array_text(names));
            if (entry && entry->filter)
                row.set("rowfilter",
                        TRY(shown_expression(context.session, entry->filter, table.get())));
            row.set("pubname", publication->name)
                .set("schemaname", catalog.schema(table->schema)->name);
            TRY(row.set("tablename", table->name).emit());
        }
    }
    return {};
}

}  // namespace aerolith
