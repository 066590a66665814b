#include "ddl/maintenance/group_sample.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <numeric>
#include <unordered_map>
#include "types/range/user_order.h"

namespace aerolith {
namespace {

/// A partition of the sampled rows into classes of equal values.
struct RowClasses {
    std::vector<std::size_t> of_row;
    std::vector<std::size_t> sizes, first_rows;  // by class

    /// Adds the next row to class `number`, which is new if it equals sizes.size().
    void add(std::size_t number) {
        if (number == sizes.size()) {
            sizes.push_back(0);
            first_rows.push_back(of_row.size());
        }
        ++sizes[number];
        of_row.push_back(number);
    }
};

RowClasses classes_of_column(const GroupSample& sample, std::size_t position,
                             const TypeInfo& type) {
    const auto is_less = [&](const Value* left, const Value* right) {
        if (left->is_null() || right->is_null()) return !left->is_null();
        return type.compare(left->datum(), right->datum()) < 0;
    };
    std::map<const Value*, std::size_t, decltype(is_less)> known(is_less);
    RowClasses classes;
    for (const std::vector<SampledValue>& row : sample.rows) {
        const std::size_t next = classes.sizes.size();
        classes.add(row[position].width > kWidestValue
                        ? next
                        : known.try_emplace(&row[position].value, next).first->second);
    }
    return classes;
}

RowClasses intersect_classes(const RowClasses& one, const RowClasses& other) {
    std::unordered_map<std::size_t, std::size_t> known;
    RowClasses classes;
    for (std::size_t row = 0; row < one.of_row.size(); ++row)
        classes.add(known
                        .try_emplace(one.of_row[row] * other.sizes.size() + other.of_row[row],
                                     classes.sizes.size())
                        .first->second);
    return classes;
}

/// Returns the number of rows in those of `classes` whose rows all have one value of `column`.
std::size_t determined_rows(const RowClasses& classes, const RowClasses& column) {
    std::vector<std::size_t> sizes = classes.sizes;
    for (std::size_t row = 0; row < classes.of_row.size(); ++row)
        if (const std::size_t number = classes.of_row[row];
            column.of_row[row] != column.of_row[classes.first_rows[number]])
            sizes[number] = 0;
    return std::reduce(sizes.begin(), sizes.end());
}

class GroupSummariser {
  public:
    GroupSummariser(const GroupSample& sample, const StatisticsDescriptor& object,
                    std::size_t target, EvalContext& eval)
        : sample_(sample), object_(object), target_(target), eval_(eval) {}

    Result<ColumnGroupStatistics> run() {
        group_.expression_numbers.assign(sample_.expression_numbers.begin(),
                                         sample_.expression_numbers.end());
        for (std::size_t position = 0; position < sample_.columns.size(); ++position) {
            const std::int16_t number = sample_.columns[position].number;
            const TypeInfo& type = type_info(sample_.columns[position].type.oid);
            const auto& members = number < 0 ? group_.expression_numbers : object_.columns;
            if (!type.compare || contains_user_order(type.oid) ||
                std::ranges::count(members, number) == 0)
                continue;
            TRY(eval_.check_interrupts());
            group_.columns.push_back(number);
            positions_.push_back(position);
            columns_.push_back(classes_of_column(sample_, position, type));
        }
        for (std::size_t i = 0; i < columns_.size(); ++i) TRY(measure(bit(i), columns_[i]));
        for (auto* measures : {&group_.distinct, &group_.dependencies})
            std::ranges::stable_sort(*measures, {},
                                     [](const auto& each) { return std::popcount(each.subset); });
        return std::move(group_);
    }

  private:
    static std::uint8_t bit(std::size_t i) { return static_cast<std::uint8_t>(1U << i); }
    double share(std::size_t rows) const {
        return static_cast<double>(rows) / static_cast<double>(sample_.rows.size());
    }

    /// Measures `subset`, and then each subset that adds later columns to it.
    Status measure(std::uint8_t subset, const RowClasses& classes) {
        TRY(eval_.check_interrupts());
        const auto size = static_cast<std::size_t>(std::popcount(subset));
        if (object_.has('d') && size > 1) {
            const double distinct = estimate_distinct(
                static_cast<double>(sample_.rows.size()), static_cast<double>(classes.sizes.size()),
                static_cast<double>(std::ranges::count(classes.sizes, 1U)), sample_.table_rows);
            group_.distinct.push_back({subset, 0, std::round(distinct)});
        }
        if (object_.has('m') && size == columns_.size()) add_common(classes);
        for (std::size_t i = 0; i < columns_.size(); ++i) {
            if (subset & bit(i)) continue;
            if (const std::size_t rows =
                    object_.has('f') ? determined_rows(classes, columns_[i]) : 0)
                group_.dependencies.push_back({subset, bit(i), share(rows)});
            if (bit(i) > subset)
                TRY(measure(static_cast<std::uint8_t>(subset | bit(i)),
                            intersect_classes(classes, columns_[i])));
        }
        return {};
    }

    void add_common(const RowClasses& classes) {
        // In a partial sample, a combination with few rows may look common by chance.
        const std::size_t min_rows =
            static_cast<double>(sample_.rows.size()) < sample_.table_rows ? 25 : 2;
        std::vector<std::size_t> common;
        for (std::size_t number = 0; number < classes.sizes.size(); ++number)
            if (classes.sizes[number] >= min_rows) common.push_back(number);
        std::ranges::stable_sort(common, std::greater(),
                                 [&](std::size_t number) { return classes.sizes[number]; });
        common.resize(std::min(common.size(), target_));
        for (const std::size_t number : common)
            group_.frequencies.push_back(share(classes.sizes[number]));
        for (std::size_t i = 0; i < columns_.size() && !common.empty(); ++i) {
            ColumnStatistics& column = group_.common.emplace_back();
            std::map<std::size_t, std::uint16_t> codes;
            for (const std::size_t number : common) {
                const std::size_t row = classes.first_rows[number],
                                  value_class = columns_[i].of_row[row];
                const Value& value = sample_.rows[row][positions_[i]].value;
                const double frequency = share(columns_[i].sizes[value_class]);
                std::uint16_t& code = codes[value_class];
                if (value.is_null()) {
                    column.null_fraction = frequency;
                } else if (code == 0) {
                    column.common_values.push_back(value);
                    column.common_frequencies.push_back(frequency);
                    code = static_cast<std::uint16_t>(column.common_values.size());
                }
                column.sample.push_back(code);
            }
        }
    }

    const GroupSample& sample_;
    const StatisticsDescriptor& object_;
    const std::size_t target_;
    EvalContext& eval_;
    ColumnGroupStatistics group_;
    std::vector<std::size_t> positions_;  // of the group's columns in a sampled row
    std::vector<RowClasses> columns_;
};

}  // namespace

Result<ColumnGroupStatistics> summarise_group(const GroupSample& sample,
                                              const StatisticsDescriptor& object,
                                              std::size_t target, EvalContext& eval) {
    return GroupSummariser(sample, object, target, eval).run();
}

}  // namespace aerolith
