#include "catalog/index_cover.h"

#include <algorithm>

namespace aerolith {

bool is_decodable_key(Oid type) {
    using namespace type_oid;
    constexpr Oid kTypes[] = {kBool, kInt2,      kInt4,        kInt8, kDate,   kTime,
                              kUuid, kTimestamp, kTimestamptz, kText, kVarchar};
    return std::ranges::count(kTypes, type) > 0;
}

bool has_decodable_keys(const IndexDescriptor& index) {
    return std::ranges::all_of(index.columns, [](const IndexColumn& column) {
        return column.form == IndexColumn::Form::kPlain && is_decodable_key(column.type.oid);
    });
}

bool has_decodable_keys(const RelationDescriptor& table) {
    return !table.key_columns.empty() &&
           std::ranges::all_of(table.key_columns, [&](std::int16_t number) {
               return is_decodable_key(table.column(number).type.oid);
           });
}

std::vector<std::int16_t> stored_columns(const IndexDescriptor& index) {
    if (!index.stores_included) return {};
    std::vector<std::int16_t> numbers = index.included;
    for (const IndexColumn& column : index.columns)
        if (column.number != 0 && !has_decodable_keys(index)) numbers.push_back(column.number);
    std::ranges::sort(numbers);
    numbers.erase(std::unique(numbers.begin(), numbers.end()), numbers.end());
    return numbers;
}

bool covers(const RelationDescriptor& table, const IndexDescriptor& index,
            std::span<const std::int16_t> columns) {
    const std::vector<std::int16_t> stored = stored_columns(index);
    return std::ranges::all_of(columns, [&](std::int16_t number) {
        return number > 0 &&
               (std::ranges::count(stored, number) > 0 ||
                (std::ranges::count(index.columns, number, &IndexColumn::number) > 0 &&
                 has_decodable_keys(index)) ||
                (std::ranges::count(table.key_columns, number) > 0 && has_decodable_keys(table)));
    });
}

}  // namespace aerolith
