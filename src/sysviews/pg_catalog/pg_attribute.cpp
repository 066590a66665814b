#include "catalog/built_in_access.h"
#include "catalog/generated_columns.h"
#include "catalog/index_names.h"
#include "catalog/inheritance.h"
#include "catalog/system_columns.h"
#include "catalog/toast_tables.h"
#include "catalog/tree_owners.h"
#include "catalog/value_bytes.h"
#include "parser/option_comment.h"
#include "session/system_view_context.h"
#include "sysviews/acl_text.h"
#include "sysviews/announced_version.h"
#include "sysviews/facts.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "types/text/collation.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Moves the options that PostgreSQL lacks into a comment after the last of the others.
std::vector<std::string> portable_column_options(const std::vector<std::string>& options) {
    std::vector<std::string> portable, commented;
    for (const std::string& option : options)
        (option.starts_with("n_distinct") ? portable : commented).push_back(option);
    if (commented.empty()) return portable;
    if (portable.empty()) portable.push_back(fmt::format("{}=0", kOptionCommentCarrier));
    portable.back() += ' ' + option_comment(commented);
    return portable;
}

RowBuilder& attribute_part(RowBuilder& row, Oid relation, std::int64_t number,
                           std::string_view name, const Type& type) {
    row.set("attrelid", relation).set("attname", name).set("atttypid", type.oid);
    const TypeInfo* info = find_type(type.oid);
    row.set("attlen", info ? info->length : 4)
        .set("attnum", number)
        .set("attndims", info && info->category == 'A' ? 1 : 0);
    row.set("atttypmod", type.typmod).set("attbyval", !info || info->by_value);
    row.set("attalign", info ? info->alignment : 'i')
        .set("attstorage", info ? info->storage : 'p')
        .set("attislocal", true);
    return row.set("attcollation", info ? info->collation : kInvalidOid);
}

/// Before version 17, -1 and not NULL stands for the default.
void set_statistics_target(RowBuilder& row, int target, int version) {
    if (target >= 0 || version < 17) row.set("attstattarget", target);
}

Status emit_column(RowBuilder& row, CatalogView& session, int version, Oid relation,
                   const ColumnDescriptor& column) {
    if (column.dropped) {
        attribute_part(row, relation, column.number,
                       fmt::format("........pg.dropped.{}........", column.number), {kInvalidOid});
        return row.set("attisdropped", true).emit();
    }
    attribute_part(row, relation, column.number, column.name, column.type)
        .set("attnotnull", column.not_null);
    row.set("atthasdef", column.default_value && !column.identity)
        .set("atthasmissing", column.missing_value.has_value());
    row.set("attislocal", column.is_local);
    set_statistics_target(row, column.statistics_target, version);
    if (const RelationPtr table = session.catalog().relation(relation)) {
        row.set("attinhcount", inherited_count(*table, column, session.catalog()));
        if (const ConstraintDescriptor* required = table->not_null_constraint(column.number))
            row.set("attnotnull", listed_kind(*required, version) != 'c');
    }
    if (const Collation* collation =
            column.collation.empty() ? nullptr : find_collation(column.collation))
        row.set("attcollation", collation->oid);
    if (column.storage) row.set("attstorage", column.storage);
    std::vector<std::string> options = column.options;
    // pg_dump ignores compression methods in attcompression that PostgreSQL lacks, but it dumps all attoptions.
    if (column.compression == 'z' || column.compression == 'n')
        options.emplace_back(column.compression == 'z' ? "compression=zstd" : "compression=none");
    else if (column.compression)
        row.set("attcompression", column.compression);
    // An older pg_dump would print a column with attgenerated 'v' as one with a default.
    if (is_virtual_column(column) && version < 18) options.emplace_back("virtual=true");
    if (!options.empty()) row.set("attoptions", array_text(portable_column_options(options)));
    if (!column.foreign_options.empty())
        row.set("attfdwoptions", array_text(column.foreign_options));
    if (column.missing_value) {
        std::vector<std::string> value(1);
        type_info(column.type.oid)
            .print(value_from_bytes(column.type, *column.missing_value).datum(), session.format(),
                   value[0]);
        row.set("attmissingval", array_text(value));
    }
    if (column.generated) row.set("attgenerated", version < 18 ? 's' : column.generated);
    if (column.identity) row.set("attidentity", column.identity);
    if (column.acl) row.set("attacl", acl_array(session, *column.acl));
    return row.emit();
}

Status emit_system_columns(RowBuilder& row, Oid relation, CatalogView& session) {
    for (const SystemColumn& column : kSystemColumns) {
        if (const auto acl = system_column_acl(session.catalog(), relation, column.number))
            row.set("attacl", acl_array(session, *acl));
        TRY(attribute_part(row, relation, column.number, column.name, {column.type})
                .set("attnotnull", true)
                .emit());
    }
    return {};
}

Status emit_index_columns(RowBuilder& row, int version, const RelationDescriptor& table,
                          const IndexDescriptor& index) {
    std::int64_t number = 0;
    for (const std::string& name : index_attribute_names(index, table)) {
        const auto at = static_cast<std::size_t>(number++);
        const IndexColumn* key = at < index.columns.size() ? &index.columns[at] : nullptr;
        const std::int16_t source = key ? key->number : index.included[at - index.columns.size()];
        attribute_part(row, index.oid, number, name, key ? key->type : table.column(source).type);
        set_statistics_target(row, key ? key->statistics_target.value_or(-1) : -1, version);
        if (source > 0 && table.column(source).storage)
            row.set("attstorage", table.column(source).storage);
        TRY(row.emit());
    }
    return {};
}

Status emit_sequence_columns(RowBuilder& row, Oid sequence) {
    const auto emit = [&](int number, std::string_view name, Oid type) {
        return attribute_part(row, sequence, number, name, {type}).set("attnotnull", true).emit();
    };
    TRY(emit(1, "last_value", type_oid::kInt8));
    TRY(emit(2, "log_cnt", type_oid::kInt8));
    return emit(3, "is_called", type_oid::kBool);
}

}  // namespace

Status produce_pg_attribute(SystemViewContext& context, const ObjectFilter& filter,
                            RowBuilder& row) {
    const int version = announced_version(context.session);
    for (const auto& [oid, relation] : context.session.catalog().relations()) {
        if (filter.accepts(oid, relation->name)) {
            if (relation->sequence) TRY(emit_sequence_columns(row, oid));
            if (relation->kind != RelationKind::kView)
                TRY(emit_system_columns(row, oid, context.session));
            for (const ColumnDescriptor& column : relation->columns)
                TRY(emit_column(row, context.session, version, oid, column));
        }
        for (const IndexDescriptor& index : relation->indexes)
            if (filter.accepts(index.oid, index.name))
                TRY(emit_index_columns(row, version, *relation, index));
    }
    for (const RelationPtr& toast : toast_tables(filter, context.session.catalog())) {
        for (const ColumnDescriptor& column : toast->columns)
            TRY(emit_column(row, context.session, version, toast->oid, column));
        TRY(emit_index_columns(row, version, *toast, toast->indexes.front()));
    }
    for (const auto& [oid, type] : context.session.catalog().types()) {
        if (!filter.accepts(type->relation, type->name)) continue;
        for (const ColumnDescriptor& attribute : type->attributes)
            TRY(emit_column(row, context.session, version, type->relation, attribute));
    }
    for (const auto& [oid, table] : VirtualTables::keys().relations()) {
        for (const IndexDescriptor& index : table->indexes)
            if (filter.accepts(index.oid, index.name))
                TRY(emit_index_columns(row, version, *table, index));
    }
    for (const SystemTableDef& fact : system_table_defs()) {
        if (!filter.accepts(fact.oid, fact.name)) continue;
        if (fact.kind == 'r') TRY(emit_system_columns(row, fact.oid, context.session));
        std::int16_t number = 0;
        for (const SystemColumnDef& column : fact.columns) {
            if (const auto acl = system_column_acl(context.session.catalog(), fact.oid, ++number))
                row.set("attacl", acl_array(context.session, *acl));
            TRY(attribute_part(row, fact.oid, number, column.name, declared_type(fact, column))
                    .set("attnotnull", column.not_null)
                    .emit());
        }
    }
    return {};
}

Status produce_pg_attrdef(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [oid, relation] : context.session.catalog().relations()) {
        for (const ColumnDescriptor& column : relation->columns) {
            if (column.dropped || !column.default_value || column.identity) continue;
            TRY(row.set("oid", column.default_oid)
                    .set("adrelid", oid)
                    .set("adnum", column.number)
                    .set("adbin", TreeAddress{oid, column.default_oid}.text())
                    .emit());
        }
    }
    return {};
}

}  // namespace aerolith
