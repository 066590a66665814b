#include "executor/inverted/row_terms.h"

namespace aerolith {

const Vector& RowTerms::column_of(const IndexedRow& row, std::int16_t number) const {
    const std::vector<std::int16_t>& live = table_.format.live_columns();
    return row.rows
        .columns[static_cast<std::size_t>(std::ranges::find(live, number) - live.begin())];
}

Status RowTerms::read(const IndexedRow& row, TermList& out) {
    out.clear();
    const IndexKeys::Values computed = TRY(table_.computed.compute(index_, row.rows, row.row));
    if (!computed.included) return {};
    auto next = computed.values.begin();
    for (std::size_t i = 0; i < index_.columns.size(); ++i) {
        const IndexColumn& column = index_.columns[i];
        if (classes_.size() == i) classes_.push_back(TRY(operator_class_of(column)));
        out.set_column(i);
        if (column.number == 0) {
            const Value& value = *next++;
            if (!value.is_null()) TRY(classes_[i]->terms(value.as<std::string_view>(), out));
        } else if (const Vector& values = column_of(row, column.number); !values.is_null(row.row)) {
            TRY(classes_[i]->terms(values.at(row.row).as<std::string_view>(), out));
        }
    }
    return {};
}

bool RowTerms::are_alike(const IndexedRow& left, const IndexedRow& right) const {
    if (has_expressions(index_)) return false;
    return std::ranges::all_of(index_.columns, [&](const IndexColumn& column) {
        auto bytes = [&](const IndexedRow& row) -> std::optional<std::string_view> {
            const Vector& values = column_of(row, column.number);
            if (values.is_null(row.row)) return std::nullopt;
            return values.at(row.row).as<std::string_view>();
        };
        return bytes(left) == bytes(right);
    });
}

}  // namespace aerolith
