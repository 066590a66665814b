#include "sysviews/facts.h"

#include <deque>
#include <map>
#include <vector>

#include "catalog/aerolith_schema.h"
#include "catalog/system_domains.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// A line of the .def files: a table, or a column of the table above it.
struct Line {
    Oid table = kInvalidOid;
    std::string_view schema;
    std::string_view name;
    char kind = 0;
    Type type;
    bool not_null = false;
};

#define TABLE(oid, schema, name, kind) {oid, schema, name, kind, {}, false},
#define COLUMN(name, type, modifier, not_null) {0, {}, name, 0, {type, modifier}, not_null},
constexpr Line kLines[] = {
#include "sysviews/facts/aerolith_tables.def"
#include "sysviews/facts/tables.def"
};
#undef TABLE
#undef COLUMN

struct Facts {
    Facts() {
        columns.reserve(std::size(kLines));
        for (std::size_t at = 0; at < std::size(kLines);) {
            const Line& table = kLines[at];
            std::size_t first = columns.size();
            for (++at; at < std::size(kLines) && kLines[at].table == kInvalidOid; ++at) {
                const Line& column = kLines[at];
                // Types we lack (pg_ndistinct, inet ...) are shown as text.
                Type type = find_type(column.type.oid) ? column.type : Type{type_oid::kText};
                if (type.oid == type_oid::kAnyArray) type = {type_oid::kTextArray};
                columns.push_back({column.name, type, column.not_null});
            }
            tables.push_back({table.table, table.schema, table.name, table.kind,
                              std::span(columns).subspan(first, columns.size() - first)});
        }
        for (const SystemTableDef& table : tables) by_oid[table.oid] = &table;
        listed = tables;
        for (SystemTableDef& table : listed) {
            if (table.schema != "aerolith") continue;
            table.schema = "pg_catalog";
            table.name = listed_names.emplace_back(kListedViewPrefix).append(table.name);
        }
    }
    std::vector<SystemColumnDef> columns;
    std::vector<SystemTableDef> tables, listed;
    std::deque<std::string> listed_names;
    std::map<Oid, const SystemTableDef*> by_oid;
};

const Facts& facts() {
    static const Facts instance;
    return instance;
}

}  // namespace

std::span<const SystemTableDef> system_table_defs() {
    return facts().tables;
}

std::span<const SystemTableDef> listed_system_tables() {
    return facts().listed;
}

const SystemTableDef* find_system_table_def(Oid oid) {
    auto found = facts().by_oid.find(oid);
    return found == facts().by_oid.end() ? nullptr : found->second;
}

Type declared_type(const SystemTableDef& table, const SystemColumnDef& column) {
    return table.schema == "information_schema" ? system_domain_over(column.type) : column.type;
}

bool is_not_null(Oid table, std::string_view column) {
    const SystemTableDef* fact = find_system_table_def(table);
    if (!fact) return false;
    for (const SystemColumnDef& known : fact->columns) {
        if (known.name == column) return known.not_null;
    }
    return false;
}

}  // namespace aerolith
