#include "catalog/virtual_table.h"

#include "catalog/aerolith_schema.h"
#include "catalog/catalog.h"

namespace aerolith {
namespace {

std::vector<VirtualTable>& installed() {
    static std::vector<VirtualTable> tables;
    return tables;
}

auto& installed_by_name() {
    static std::unordered_multimap<std::string_view, const VirtualTable*> tables;
    return tables;
}

Catalog& installed_keys() {
    static Catalog keys;
    return keys;
}

}  // namespace

void VirtualTables::install(std::vector<VirtualTable> tables, Catalog keys) {
    installed_keys() = std::move(keys);
    installed_by_name().clear();
    installed() = std::move(tables);
    for (const VirtualTable& table : installed()) installed_by_name().emplace(table.name, &table);
}

const VirtualTable* VirtualTables::find(std::string_view schema, std::string_view name) {
    if (name.starts_with(kListedViewPrefix) && schema == "pg_catalog")
        return find("aerolith", name.substr(kListedViewPrefix.size()));
    schema = stored_schema_name(schema);
    for (auto [each, end] = installed_by_name().equal_range(name); each != end; ++each) {
        if (each->second->schema == schema) return each->second;
    }
    return nullptr;
}

const VirtualTable* VirtualTables::find(Oid oid) {
    for (const VirtualTable& table : installed()) {
        if (table.oid == oid) return &table;
    }
    return nullptr;
}

const Catalog& VirtualTables::keys() {
    return installed_keys();
}

const std::vector<VirtualTable>& VirtualTables::all() {
    return installed();
}

}  // namespace aerolith
