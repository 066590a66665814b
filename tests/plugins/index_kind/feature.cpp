// The access method last_digit: groups the rows by the last digit of an integer column, and supports =.
#include "session/feature.h"
#include "executor/bitmap/index_search_result.h"
#include "executor/expression/evaluator.h"
#include "executor/rows/entry_value.h"
#include "executor/rows/index_writer.h"
#include "extensions/extensions.h"
#include "planner/physical/access_path.h"
#include "planner/physical/scan_costs.h"

namespace aerolith {
namespace {

Status accept_integer(IndexColumn& column, const IndexDescriptor&, std::string_view,
                      StatementContext&) {
    if (column.number > 0 && column.type.oid == type_oid::kInt4) return {};
    return not_supported("a last_digit index on anything but an integer column");
}

std::string digit_prefix(const IndexDescriptor& index, const Value& value) {
    return index_prefix(index.storage) +
           (value.is_null() ? 'N' : std::to_string(value.as<std::int32_t>()).back());
}

void encode_digit(const TableFormat& format, const IndexDescriptor& index, const IndexedRow& row,
                  const std::vector<Value>&, IndexEntry& entry) {
    const std::vector<std::int16_t>& live = format.live_columns();
    const Vector& column =
        row.rows.columns.begin()[std::ranges::find(live, index.columns[0].number) - live.begin()];
    const std::string_view row_key = row.key.substr(sizeof(IndexId));
    entry.key = digit_prefix(index, column.value(row.row)).append(row_key);
    EntryValue::encode(row_key, false, false, entry.value);
}

std::optional<AccessPath> digit_path(const LogicalScan& scan, const ConditionList& conditions,
                                     const IndexDescriptor& index, const IndexExpressions*,
                                     const Estimator&) {
    const IndexColumn& column = index.columns[0];
    for (KeyBound& bound : key_bounds(scan.columns, conditions, {column.number, column.type})) {
        if (bound.kind != KeyBound::Kind::kEqual || bound.value->type.oid != column.type.oid)
            continue;
        AccessPath path{.search = std::make_shared<BitmapSearch>(),
                        .consumed = {bound.condition},
                        .rechecked = {bound.condition},
                        .selectivity = 0.1};
        RowSearch& rows = path.search->rows;
        rows = {.kind = RowSearch::Kind::kRange,
                .index = &index,
                .range = std::make_unique<PhysicalScan>(),
                .share = path.selectivity,
                .cost = kSeekCost};
        rows.range->range.equal.push_back(std::move(bound.value));
        rows.conditions.push_back(conditions[bound.condition]->clone());
        return path;
    }
    return std::nullopt;
}

Result<RowCursorPtr> search_digit(const RowSearch& search, IndexSearchResult& result) {
    const Value wanted = TRY(evaluate_scalar(*search.range->range.equal[0], result.context()));
    return result.open_entries(search.index,
                               {KeySpan::of_prefix(digit_prefix(*search.index, wanted))});
}

constexpr IndexKind kLastDigitKind{.accept_column = accept_integer,
                                   .encode_entry = encode_digit,
                                   .path = digit_path,
                                   .search = search_digit};

}  // namespace

Feature index_kind_feature() {
    return {.extensions = {[] {
                return BuiltInExtension{"last_digit", "1.0", "an example index"};
            }},
            .index_methods = {{.name = "last_digit",
                               .kind = &kLastDigitKind,
                               .extension = "last_digit",
                               .oid = 15999}}};
}

}  // namespace aerolith
