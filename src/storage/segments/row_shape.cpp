#include "storage/segments/row_shape.h"

#include "common/assert.h"
#include "common/bytes.h"

namespace aerolith {

RowShape::RowShape(std::vector<Column> columns) : columns_(std::move(columns)) {
    std::vector<PhysicalKind> kinds;
    layouts_.emplace_back(std::uint16_t{0}, kinds);
    for (const Column& column : columns_) {
        kinds.push_back(column.kind);
        layouts_.emplace_back(static_cast<std::uint16_t>(kinds.size()), kinds);
    }
}

Status RowShape::check(std::string_view row) const {
    const std::uint16_t version = TRY(row_version(row));
    if (version >= layouts_.size())
        return error(SqlState::kDataCorrupted, "stored row has unknown layout {}", version);
    return layouts_[version].check(row);
}

RowValue RowShape::value(std::string_view row, std::size_t column) const {
    DEBUG_ASSERT(check(row).ok());
    const RowLayout& layout = layouts_[load_little<std::uint16_t>(row.data())];
    const Column& wanted = columns_[column];
    if (column >= layout.column_count())
        return wanted.missing ? RowValue{false, *wanted.missing} : RowValue{true};
    if (layout.is_null(row, column)) return {true};
    if (wanted.kind == PhysicalKind::kVariable) return {false, layout.variable_at(row, column)};
    return {false, {layout.fixed_at(row, column), fixed_size(wanted.kind)}};
}

}  // namespace aerolith
