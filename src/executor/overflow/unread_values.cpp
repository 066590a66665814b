#include "executor/overflow/unread_values.h"

#include "executor/overflow/overflow_reader.h"

namespace aerolith {

Result<Chunk> UnreadValues::load(const Chunk& rows, std::size_t row,
                                 const RelationDescriptor& layout, const RelationPtr& table,
                                 Transaction& transaction) const {
    Chunk one = rows;
    one.select(std::make_shared<Selection>(1, static_cast<std::uint32_t>(row)));
    if (in_new_rows.empty()) return one;
    std::vector<std::int16_t> numbers;  // 0 for a column that has user values
    for (const ColumnDescriptor& column : layout.columns) {
        if (column.dropped) continue;
        const std::int16_t number = table->find_column(column.name)->number;
        numbers.push_back(std::ranges::count(in_new_rows, number) > 0 ? number : std::int16_t{0});
    }
    const LatestVersion newest{.commit = transaction.visible()};
    TRY(OverflowReader(*table_format(table), numbers, transaction).read_latest(one, {&newest, 1}));
    return one;
}

}  // namespace aerolith
