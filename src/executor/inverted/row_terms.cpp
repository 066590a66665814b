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
        if (make_terms_ && !terms_of_kind_)
            terms_of_kind_ = TRY(make_terms_(index_, table_.context));
        if (!make_terms_ && classes_.size() == i)
            classes_.push_back(TRY(operator_class_of(column)));
        out.set_column(i);
        const auto add = [&](Datum value) {
            if (make_terms_) return terms_of_kind_(value, out);
            std::string key;
            return classes_[i]->terms(
                term_input(classes_[i]->uses_keys, column.type.oid, value, key), out);
        };
        if (column.number == 0) {
            const Value& value = *next++;
            if (!value.is_null()) TRY(add(value.datum()));
        } else if (const Vector& values = column_of(row, column.number); !values.is_null(row.row)) {
            TRY(add(values.at(row.row)));
        }
    }
    out.row += posted_row(row.key);
    return {};
}

bool RowTerms::are_alike(const IndexedRow& left, const IndexedRow& right) const {
    if (has_expressions(index_)) return false;
    return std::ranges::all_of(index_.columns, [&](const IndexColumn& column) {
        std::string left_key, right_key;
        auto bytes = [&](const IndexedRow& row,
                         std::string& key) -> std::optional<std::string_view> {
            const Vector& values = column_of(row, column.number);
            if (values.is_null(row.row)) return std::nullopt;
            return term_input(values.physical() != Physical::kBytes, column.type.oid,
                              values.at(row.row), key);
        };
        return bytes(left, left_key) == bytes(right, right_key);
    });
}

}  // namespace aerolith
