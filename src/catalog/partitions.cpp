#include "catalog/partitions.h"

#include <fmt/ranges.h>

#include "catalog/inheritance.h"
#include "catalog/value_bytes.h"
#include "functions/text/text_functions.h"
#include "types/type_info.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

std::string value_text(const BoundValue& value, Oid type, const FormatSettings& format) {
    constexpr const char* kWords[] = {"MINVALUE", "", "MAXVALUE", "NULL"};
    if (value.kind != BoundValue::Kind::kValue) return kWords[static_cast<int>(value.kind)];
    const std::string plain = printed_text(value_from_bytes({type}, value.bytes), format);
    if (type == type_oid::kBool) return plain == "t" ? "true" : "false";
    const bool is_number =
        type == type_oid::kInt4 || (type == type_oid::kNumeric && plain.find('.') != plain.npos);
    return is_number && !plain.starts_with('-') ? plain : single_quoted(plain);
}

}  // namespace

std::string values_text(const std::vector<BoundValue>& values, const PartitionKey& key,
                        const FormatSettings& format) {
    std::vector<std::string> texts;
    for (const BoundValue& value : values)
        texts.push_back(value_text(
            value, key.columns[key.strategy == 'l' ? 0 : texts.size()].type.oid, format));
    return fmt::format("({})", fmt::join(texts, ", "));
}

std::string bound_text(const RelationDescriptor& partition, const Catalog& catalog,
                       const FormatSettings& format) {
    const PartitionBound& bound = *partition.partition_bound;
    const PartitionKey& key = *catalog.relation(partition.parents[0])->partition_key;
    if (bound.is_default) return "DEFAULT";
    if (key.strategy == 'l') return "FOR VALUES IN " + values_text(bound.values, key, format);
    if (key.strategy == 'r')
        return fmt::format("FOR VALUES FROM {} TO {}", values_text(bound.values, key, format),
                           values_text(bound.upper, key, format));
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
    auto older =
        std::ranges::count_if(descendants_of(key.referenced_table, catalog),
                              [&](const RelationPtr& other) { return other->oid < partition; });
    for (int number = 1;; ++number) {
        std::string name = fmt::format("{}_{}", key.name, number);
        if (!table.find_constraint(name) && older-- == 0) return name;
    }
}

}  // namespace aerolith
