#include "replication/views/view_header.h"

#include "catalog/cold_rows.h"
#include "catalog/descriptor_codec.h"
#include "replication/views/view_groups.h"
#include "security/digest.h"

namespace aerolith {
namespace {

std::string source_digest(const IncrementalQuery::Source& source) {
    const RelationDescriptor& table = *source.table;
    FieldWriter writer;
    // INHERIT can add a second scan of a table that is a source already.
    writer(row_identity(table), view_state_storage(table), source.columns, source.scans);
    // The expressions of virtual generated columns change without a rewrite.
    RelationDescriptor computed;
    for (const ColumnDescriptor& column : table.columns)
        if (column.generated == 'v' && !column.dropped) computed.columns.push_back(column);
    if (!computed.columns.empty()) writer(encode_descriptor(computed));
    return std::string(bytes_of(digest_of(writer.take())).substr(0, 12));
}

}  // namespace

ViewDefinition view_definition(const RelationDescriptor& view, const BoundStatement& bound,
                               const IncrementalQuery& query, const Catalog& catalog) {
    ViewDefinition definition;
    for (const auto& [oid, source] : query.sources)
        definition.sources.insert({oid, source_digest(source)});
    FieldWriter writer;
    writer(kViewStateVersion, kept_rows(view).value_or(KeptRows()).before);
    for (const TableUse& use : bound.tables) {
        if (use.table->kind != RelationKind::kView) continue;
        RelationDescriptor inner;
        inner.query = use.table->query;
        writer(encode_descriptor(inner));
    }
    for (const ObjectAccess& access : bound.objects)
        if (const ScalarFunction* function = catalog.function(access.object);
            function && function->routine)
            writer(encode_descriptor(function->routine->descriptor));
    definition.digest = bytes_of(digest_of(writer.take()));
    return definition;
}

}  // namespace aerolith
