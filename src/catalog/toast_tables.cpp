#include "catalog/toast_tables.h"

#include <charconv>

#include "catalog/option_prefixes.h"

namespace aerolith {
namespace {

constexpr std::string_view kDefaultToastName = "pg_toast_";

std::string toast_name_option(bool is_index) {
    return std::string(kToastNameOptions) + (is_index ? "index" : "table");
}

Oid oid_in_toast_name(std::string_view name) {
    Oid oid = kInvalidOid;
    if (name.starts_with(kDefaultToastName))
        std::from_chars(name.data() + kDefaultToastName.size(), name.data() + name.size(), oid);
    return oid;
}

ToastRelation toast_of_table(const RelationPtr& main, std::string_view name) {
    if (!main || main->overflow == 0) return {};
    for (const bool is_index : {false, true})
        if (ToastRelation toast{main, is_index}; toast.name() == name) return toast;
    return {};
}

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

std::string ToastRelation::default_name() const {
    return fmt::format("{}{}{}", kDefaultToastName, main->oid, is_index ? "_index" : "");
}

std::string ToastRelation::name() const {
    const std::string_view given = main->option(toast_name_option(is_index));
    return given.empty() ? default_name() : std::string(given);
}

RelationDescriptor ToastRelation::renamed(std::string_view new_name) const {
    RelationDescriptor changed = *main;
    const std::string key = toast_name_option(is_index) + "=";
    std::erase_if(changed.options, [&](const std::string& each) { return each.starts_with(key); });
    if (new_name != default_name()) changed.options.push_back(key + std::string(new_name));
    return changed;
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
    if (const Oid main = oid_in_toast_name(name))
        return toast_of_table(catalog.relation(main), name);
    for (const auto& [oid, main] : catalog.relations())
        for (const std::string& option : main->options)
            if (option.starts_with(kToastNameOptions))
                if (ToastRelation toast = toast_of_table(main, name)) return toast;
    return {};
}

bool is_default_toast_name(std::string_view name) {
    return oid_in_toast_name(name) != kInvalidOid;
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
