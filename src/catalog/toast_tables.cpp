#include "catalog/toast_tables.h"

#include <charconv>

#include "catalog/option_prefixes.h"

namespace aerolith {
namespace {

constexpr std::string_view kToastNamePrefix = "pg_toast_";

void add_toast_column(RelationDescriptor& table, std::string_view name, Oid type, bool is_key) {
    ColumnDescriptor& column = table.columns.emplace_back();
    column.number = table.next_column++;
    column.name = name;
    column.type = {type};
    column.storage = 'p';
    if (!is_key) return;
    IndexColumn& key = table.indexes.front().columns.emplace_back();
    key.number = column.number;
    key.type = column.type;
}

}  // namespace

SchemaPtr toast_schema() {
    return std::make_shared<const SchemaDescriptor>(
        SchemaDescriptor{kToastSchema, "pg_toast", kBootstrapRole, std::nullopt,
                         "reserved schema for TOAST tables"});
}

std::string ToastRelation::name() const {
    return fmt::format("{}{}{}", kToastNamePrefix, main->oid, is_index ? "_index" : "");
}

RelationPtr ToastRelation::table() const {
    const ToastRelation chunks{main, false}, key{main, true};
    auto toast = std::make_shared<RelationDescriptor>();
    toast->oid = chunks.oid();
    toast->name = chunks.name();
    toast->schema = kToastSchema;
    toast->owner = main->owner;
    toast->temporary = main->temporary;
    toast->unlogged = main->unlogged;
    toast->options = options_with_prefix(main->options, kToastPrefix);
    IndexDescriptor& index = toast->indexes.emplace_back();
    index.oid = key.oid();
    index.name = key.name();
    index.unique = index.primary = true;
    index.storage = toast->storage = main->overflow;
    index.tablespace = toast->tablespace = main->tablespace;
    // The types follow the layout in executor/overflow/stored_pieces.h.
    add_toast_column(*toast, "chunk_id", type_oid::kInt8, true);
    add_toast_column(*toast, "chunk_seq", type_oid::kBytea, true);
    add_toast_column(*toast, "chunk_data", type_oid::kBytea, false);
    return toast;
}

ToastRelation find_toast(Oid oid, const Catalog& catalog) {
    const RelationPtr main = catalog.table_of_part(oid);
    if (!main || (oid != main->overflow && oid != main->storage) || main->overflow == 0) return {};
    return {main, oid != main->overflow};
}

ToastRelation find_toast(std::string_view name, const Catalog& catalog) {
    if (!name.starts_with(kToastNamePrefix)) return {};
    Oid oid = kInvalidOid;
    std::from_chars(name.data() + kToastNamePrefix.size(), name.data() + name.size(), oid);
    const RelationPtr main = catalog.relation(oid);
    if (!main || main->overflow == 0) return {};
    const ToastRelation toast{main, name.ends_with("_index")};
    return toast.name() == name ? toast : ToastRelation();
}

std::vector<RelationPtr> toast_tables(const ObjectFilter& filter, const Catalog& catalog) {
    std::vector<RelationPtr> tables;
    if (filter.oid || filter.name) {
        if (const ToastRelation toast =
                filter.oid ? find_toast(*filter.oid, catalog) : find_toast(*filter.name, catalog))
            tables.push_back(toast.table());
        return tables;
    }
    for (const auto& [oid, main] : catalog.relations())
        if (main->overflow != 0) tables.push_back(ToastRelation{main}.table());
    return tables;
}

}  // namespace aerolith
