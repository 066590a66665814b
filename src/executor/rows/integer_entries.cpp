#include "executor/rows/integer_entries.h"

#include "catalog/index_cover.h"
#include "catalog/key_equality.h"
#include "common/short_bytes.h"
#include "executor/rows/row_packing.h"
#include "planner/logical/comparisons.h"

namespace aerolith {

/// All entries are copies of the first, with the column values and row keys patched in.
bool IntegerEntries::encode(const TableFormat& format, const IndexDescriptor& index,
                            const Chunk& rows, const std::string_view* row_keys) {
    const std::span keys(row_keys, rows.size);
    if (keys.empty() || index.predicate || format.table().is_colocated(index) ||
        !stored_columns(index).empty() || std::ranges::any_of(keys, [&](std::string_view key) {
            return key.size() != keys[0].size();
        }))
        return false;
    const std::vector<std::int16_t>& live = format.live_columns();
    std::vector<const Vector*> columns;
    for (const IndexColumn& part : index.columns) {
        if (part.number == 0 || part.descending || is_opaque(part)) return false;
        const Vector& column =
            rows.columns.begin()[std::ranges::find(live, part.number) - live.begin()];
        if (column.has_nulls() || !compare_as_integers(column.type().oid, column.type().oid))
            return false;
        columns.push_back(&column);
    }

    const TableFormat::Entry first = format.index_entry(index, rows, 0, keys[0], {});
    key_bytes_ = first.key.size();
    const std::size_t stride = entry_bytes_ = key_bytes_ + first.value.size();
    repeat_entry(first.key + first.value, keys.size(), bytes_);
    char* place = bytes_.data() + sizeof(IndexId);
    for (const Vector* column : columns)
        dispatch_physical(column->physical(), [&, values = column->view()]<class T>() {
            if constexpr (std::is_integral_v<T> && std::is_signed_v<T>) {
                char* const to = std::exchange(place, place + 1 + sizeof(T));
                for (std::size_t row = 0; row < keys.size(); ++row)
                    store_integer_column(values.get<T>(row), to + row * stride);
            }
        });
    if (first.unique) place = bytes_.data() + stride - (keys[0].size() - sizeof(IndexId));
    for (std::size_t row = 0; row < keys.size(); ++row)
        copy_short(place + row * stride, keys[row].substr(sizeof(IndexId)));
    return true;
}

}  // namespace aerolith
