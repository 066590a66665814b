#pragma once

#include <set>

#include "catalog/descriptors.h"
#include "catalog/stored_field.h"

namespace aerolith {

/// A statistics object (CREATE STATISTICS): a group of columns whose combinations ANALYZE examines.
struct StatisticsDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'x';
    static constexpr Oid kCatalog = 3381;  // pg_statistic_ext
    static constexpr std::string_view kWords = "statistics object";
    /// The letters of `kinds`, with their names in SQL.
    static constexpr std::pair<char, std::string_view> kKinds[] = {
        {'d', "ndistinct"}, {'f', "dependencies"}, {'m', "mcv"}};

    Oid table = kInvalidOid;
    std::vector<std::int16_t> columns;  // ascending
    std::vector<StoredTree> expressions;
    std::string kinds;         // in the order of kKinds; empty for a single expression
    std::int16_t target = -1;  // pg_statistic_ext.stxstattarget; -1: that of the columns

    bool has(char kind) const { return kinds.find(kind) != std::string::npos; }
    std::vector<Oid> needs() const { return {}; }
    const std::vector<StoredTree>& trees() const { return expressions; }
    /// Returns `columns` and the columns that the expressions read.
    std::set<std::int16_t> table_columns() const {
        std::set<std::int16_t> all(columns.begin(), columns.end());
        for (const StoredTree& tree : expressions)
            for (const std::int16_t number : own_columns(tree)) all.insert(number);
        return all;
    }
    void visit_oids(auto&& visit) { visit(table, expressions); }
    void map_fields(auto& mapper) {
        STORED_FIELD(table), STORED_FIELD(columns), STORED_FIELD(expressions);
        STORED_FIELD(kinds), STORED_FIELD(target);
    }
};

}  // namespace aerolith
