#pragma once

#include <fmt/ranges.h>
#include <concepts>
#include <string>
#include <string_view>
#include <vector>

#include "catalog/virtual_table.h"

namespace aerolith {

/// Builds the rows of a system table, setting columns by name. An unset column is NULL or, if it is declared NOT NULL,
/// the zero value of its type. An unknown column name fails an assertion.
class RowBuilder {
  public:
    RowBuilder(std::string_view schema, std::string_view table, const VirtualTable::Emit& emit);

    /// Sets a column from `text`. The column is NULL if `text` is not valid input for its type.
    RowBuilder& set(std::string_view column, std::string_view text);
    RowBuilder& set(std::string_view column, const char* text) {
        return set(column, std::string_view(text));
    }
    RowBuilder& set(std::string_view column, char letter) {
        return set(column, std::string_view(&letter, 1));
    }
    RowBuilder& set(std::string_view column, bool truth) { return set_scalar(column, truth); }
    template <std::integral Number>
    RowBuilder& set(std::string_view column, Number number) {
        return set_number(column, static_cast<std::int64_t>(number));
    }
    RowBuilder& set(std::string_view column, float number) { return set_scalar(column, number); }
    RowBuilder& set(std::string_view column, double number) { return set_scalar(column, number); }
    /// Sets a bytea column.
    RowBuilder& set_bytes(std::string_view column, std::string_view bytes) {
        return set_scalar(column, bytes);
    }
    /// Sets a timestamptz column from microseconds since the Unix epoch. Leaves it unset for 0, an unknown time.
    RowBuilder& set_time(std::string_view column, std::int64_t unix_micros);

    /// Emits the current row and resets all columns for the next one.
    Status emit();

    const VirtualTable& table() const { return table_; }

  private:
    template <class T>
    RowBuilder& set_scalar(std::string_view column, T scalar) {
        const std::size_t at = position(column);
        row_[at] = Value::of(table_.columns[at].type, scalar);
        return *this;
    }
    RowBuilder& set_number(std::string_view column, std::int64_t number);
    std::size_t position(std::string_view column);

    const VirtualTable& table_;
    const VirtualTable::Emit& emit_;
    std::vector<Value> defaults_;
    std::vector<Value> row_;
    std::size_t next_ = 0;  // where to start searching for the next column name
};

/// Sets the columns for the locale and the ICU rules from LocaleOptions::locale.
void set_locale(RowBuilder& row, std::string_view locale_column, std::string_view rules_column,
                std::string_view locale);

/// Formats `elements` as an array literal, such as {"a","b"}.
std::string array_text(const std::vector<std::string>& elements);
template <std::integral Number>
std::string array_text(const std::vector<Number>& numbers) {
    return fmt::format("{{{}}}", fmt::join(numbers, ","));
}
/// Formats `numbers` as an int2vector or oidvector literal, such as "1 2".
template <class Numbers>
std::string vector_text(const Numbers& numbers) {
    std::string text;
    for (auto number : numbers) text += (text.empty() ? "" : " ") + std::to_string(number);
    return text;
}

}  // namespace aerolith
