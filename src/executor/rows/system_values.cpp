#include "executor/rows/system_values.h"
#include "catalog/system_columns.h"
#include "types/type_info.h"

namespace aerolith {

std::vector<Vector> system_values(const TableFormat& format, std::span<const std::int16_t> numbers,
                                  std::span<const WrittenRow> stored, std::int32_t deleter) {
    std::vector<Vector> columns;
    for (const std::int16_t number : numbers) {
        Vector& column = columns.emplace_back(Type{system_column(number).type});
        for (std::size_t row = 0; row < stored.size(); ++row)
            format.set_system_column(number, stored[row].key, stored[row].bytes, deleter, column,
                                     row);
    }
    return columns;
}

std::vector<Vector> unstored_system_values(Oid table, std::span<const std::int16_t> numbers) {
    std::vector<Vector> columns;
    for (const std::int16_t number : numbers) {
        const TypeInfo& type = type_info(system_column(number).type);
        if (number == kCtidColumn) {
            columns.push_back(Vector::constant(
                parse_typed("(4294967295,0)", {type.oid}, FormatSettings()).value()));
        } else {
            const auto value = static_cast<std::int32_t>(number == kTableOidColumn ? table : 0);
            columns.push_back(Vector::constant(Value::of({type.oid}, value)));
        }
    }
    return columns;
}

Chunk with_system_values(Chunk rows, const TableFormat& format,
                         std::span<const WrittenRow> stored) {
    ASSERT(stored.size() == rows.size);
    for (const SystemColumn& column : kSystemColumns)
        rows.columns.push_back(system_values(format, {&column.number, 1}, stored).front());
    return rows;
}

}  // namespace aerolith
