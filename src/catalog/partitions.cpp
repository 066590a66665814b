#include "catalog/partitions.h"

#include <fmt/ranges.h>

#include "catalog/inheritance.h"
#include "functions/text/text_functions.h"

namespace aerolith {
namespace {

using Terms = std::vector<std::string>;
using ValueKind = BoundValue::Kind;

std::string joined(Terms terms, std::string_view word) {
    std::erase(terms, "");
    return terms.empty() ? "" : fmt::format("({})", fmt::join(terms, word));
}

/// Without a type: it takes that of the key.
std::string literal(const BoundValue& value) {
    std::string text;
    quote_literal(value.text, text);
    return text;
}

std::string list_condition(const std::string& key, const std::vector<BoundValue>& values) {
    Terms listed;
    for (const BoundValue& value : values)
        if (value.kind == ValueKind::kValue) listed.push_back(literal(value));
    const std::string among = listed.empty() ? "" : key + " IN " + joined(listed, ", ");
    return listed.size() < values.size() ? joined({key + " IS NULL", among}, " OR ")
                                         : joined({key + " IS NOT NULL", among}, " AND ");
}

/// The keys from `at` on compared as a row with one end of a range; empty: all rows are within.
std::string end_condition(const Terms& keys, const std::vector<BoundValue>& end, std::size_t at,
                          bool is_lower) {
    if (end[at].kind != ValueKind::kValue) return {};
    const auto compared = [&](std::string_view op) {
        return fmt::format("{} {} {}", keys[at], op, literal(end[at]));
    };
    const bool is_last = at + 1 == keys.size();
    if (is_last || end[at + 1].kind != ValueKind::kValue) {
        const bool is_above = !is_last && end[at + 1].kind == ValueKind::kMaximum;
        return compared(is_lower ? (is_above ? ">" : ">=") : (is_above ? "<=" : "<"));
    }
    return joined({compared(is_lower ? ">" : "<"),
                   joined({compared("="), end_condition(keys, end, at + 1, is_lower)}, " AND ")},
                  " OR ");
}

std::string range_condition(const Terms& keys, const PartitionBound& bound) {
    Terms terms;
    for (const std::string& key : keys) terms.push_back(key + " IS NOT NULL");
    terms.push_back(end_condition(keys, bound.values, 0, true));
    terms.push_back(end_condition(keys, bound.upper, 0, false));
    return joined(std::move(terms), " AND ");
}

std::string value_text(const BoundValue& value, Oid type) {
    constexpr const char* kWords[] = {"MINVALUE", "", "MAXVALUE", "NULL"};
    if (value.kind != BoundValue::Kind::kValue) return kWords[static_cast<int>(value.kind)];
    if (type == type_oid::kBool) return value.text == "t" ? "true" : "false";
    const bool is_number = type == type_oid::kInt4 ||
                           (type == type_oid::kNumeric && value.text.find('.') != value.text.npos);
    if (is_number && !value.text.starts_with('-')) return value.text;
    std::string text = "'";
    for (char c : value.text) text.append(c == '\'' ? 2 : 1, c);
    return text + "'";
}

}  // namespace

std::string values_text(const std::vector<BoundValue>& values, const PartitionKey& key) {
    Terms texts;
    for (const BoundValue& value : values)
        texts.push_back(
            value_text(value, key.columns[key.strategy == 'l' ? 0 : texts.size()].type.oid));
    return joined(std::move(texts), ", ");
}

std::string bound_text(const RelationDescriptor& partition, const Catalog& catalog) {
    const PartitionBound& bound = *partition.partition_bound;
    const PartitionKey& key = *catalog.relation(partition.parents[0])->partition_key;
    if (bound.is_default) return "DEFAULT";
    if (key.strategy == 'l') return "FOR VALUES IN " + values_text(bound.values, key);
    if (key.strategy == 'r')
        return fmt::format("FOR VALUES FROM {} TO {}", values_text(bound.values, key),
                           values_text(bound.upper, key));
    return fmt::format("FOR VALUES WITH (modulus {}, remainder {})", bound.modulus,
                       bound.remainder);
}

std::vector<RelationPtr> partition_ancestors(RelationPtr table, const Catalog& catalog) {
    std::vector<RelationPtr> all{std::move(table)};
    while (all.back()->partition_bound) all.push_back(catalog.relation(all.back()->parents[0]));
    return all;
}

bool is_part_of(const RelationDescriptor& part, Oid table, const Catalog& catalog) {
    return part.oid == table ||
           (part.partition_bound && is_part_of(*catalog.relation(part.parents[0]), table, catalog));
}

RelationPtr default_partition(const RelationDescriptor& table, const Catalog& catalog) {
    for (Oid oid : catalog.children(table.oid))
        if (RelationPtr child = catalog.relation(oid); child->partition_bound->is_default)
            return child;
    return nullptr;
}

const IndexDescriptor* partition_of_index(const RelationDescriptor& partition, Oid index) {
    const auto found = std::ranges::find(partition.indexes, index, &IndexDescriptor::parent);
    return found == partition.indexes.end() ? nullptr : &*found;
}

std::string name_at_partition(const ConstraintDescriptor& key, const RelationDescriptor& table,
                              Oid partition, const Catalog& catalog) {
    std::string stem = table.name;
    for (std::int16_t column : key.columns) stem += "_" + table.column(column).name;
    auto older =
        std::ranges::count_if(descendants_of(key.referenced_table, catalog),
                              [&](const RelationPtr& other) { return other->oid < partition; });
    for (int number = 0;; ++number) {
        std::string name = fmt::format("{}_fkey{}", stem, number ? std::to_string(number) : "");
        if (!table.find_constraint(name) && older-- == 0) return name;
    }
}

std::string key_sql(const IndexColumn& column, const RelationDescriptor& table) {
    return column.number == 0 ? "(" + column.expression_sql + ")"
                              : quoted_name(table.column(column.number).name);
}

std::string bound_condition(const PartitionBound& bound, const RelationDescriptor& parent,
                            const Catalog& catalog) {
    if (bound.is_default) {
        Terms others;
        for (Oid oid : catalog.children(parent.oid))
            if (const RelationPtr other = catalog.relation(oid);
                !other->partition_bound->is_default && !other->detach_pending)
                others.push_back(bound_condition(*other->partition_bound, parent, catalog));
        return others.empty() ? "" : "NOT " + joined(std::move(others), " OR ");
    }
    Terms keys;
    for (const IndexColumn& column : parent.partition_key->columns)
        keys.push_back(key_sql(column, parent));
    switch (parent.partition_key->strategy) {
        case 'l':
            return list_condition(keys[0], bound.values);
        case 'r':
            return range_condition(keys, bound);
        default:
            return fmt::format("pg_catalog.satisfies_hash_partition('{}', {}, {}, {})", parent.oid,
                               bound.modulus, bound.remainder, fmt::join(keys, ", "));
    }
}

std::string partition_condition(const RelationDescriptor& partition, const Catalog& catalog) {
    if (!partition.partition_bound) return {};
    const RelationPtr parent = catalog.relation(partition.parents[0]);
    return joined({partition_condition(*parent, catalog),
                   bound_condition(*partition.partition_bound, *parent, catalog)},
                  " AND ");
}

}  // namespace aerolith
