#include "sysviews/row_builder.h"

#include "common/assert.h"
#include "sysviews/facts.h"
#include "types/datetime/epoch.h"
#include "types/text/collation.h"
#include "types/type_info.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

// The text may come from a faulty node, which must neither stop this one nor hide the rows of the others.
Value read_value(const Type& type, std::string_view text) {
    static const FormatSettings kPlain;
    Result<Value> value = parse_typed(text, {type.oid}, kPlain);
    if (!value.ok()) return Value::null(type);
    value->set_type(type);
    return std::move(*value);
}

Value zero_of(const Type& type) {
    const TypeInfo& info = type_info(type.oid);
    return dispatch_physical(info.physical, [&]<class T>() {
        if constexpr (std::is_arithmetic_v<T>) return Value::of<T>(type, 0);
        return read_value(type, info.category == 'A' && info.name.starts_with('_') ? "{}" : "");
    });
}

bool is_text(Oid oid) {
    return oid == type_oid::kText || oid == type_oid::kName || oid == type_oid::kVarchar ||
           oid == type_oid::kPgNodeTree;
}

}  // namespace

RowBuilder::RowBuilder(std::string_view schema, std::string_view table,
                       const VirtualTable::Emit& emit)
    : table_(*VirtualTables::find(schema, table)), emit_(emit) {
    for (const VirtualTable::Column& column : table_.columns) {
        defaults_.push_back(is_not_null(table_.oid, column.name) ? zero_of(column.type)
                                                                 : Value::null(column.type));
    }
    row_ = defaults_;
}

std::size_t RowBuilder::position(std::string_view column) {
    for (std::size_t tried = 0; tried < table_.columns.size(); ++tried, ++next_) {
        if (next_ >= table_.columns.size()) next_ = 0;
        if (table_.columns[next_].name == column) return next_++;
    }
    ASSERT(false);
    return 0;
}

RowBuilder& RowBuilder::set(std::string_view column, std::string_view text) {
    std::size_t at = position(column);
    const Type& type = table_.columns[at].type;
    row_[at] = is_text(type.oid) ? Value::of<std::string_view>(type, text) : read_value(type, text);
    return *this;
}

RowBuilder& RowBuilder::set_time(std::string_view column, std::int64_t unix_micros) {
    return unix_micros == 0 ? *this : set(column, unix_micros - kUnixMicrosAt2000);
}

RowBuilder& RowBuilder::set_number(std::string_view column, std::int64_t number) {
    std::size_t at = position(column);
    const Type& type = table_.columns[at].type;
    row_[at] = dispatch_physical(physical_of_type(type.oid), [&]<class T>() {
        if constexpr (std::is_arithmetic_v<T> && !std::is_same_v<T, bool>)
            return Value::of(type, static_cast<T>(number));
        return read_value(type, std::to_string(number));
    });
    return *this;
}

Status RowBuilder::emit() {
    std::vector<Value> row = std::exchange(row_, defaults_);
    next_ = 0;
    return emit_(std::move(row));
}

void set_locale(RowBuilder& row, std::string_view locale_column, std::string_view rules_column,
                std::string_view locale) {
    const std::size_t rules = locale.find(kTailoringPrefix);
    row.set(locale_column, locale.substr(0, rules));
    if (rules != std::string_view::npos)
        row.set(rules_column, locale.substr(rules + kTailoringPrefix.size()));
}

std::string array_text(const std::vector<std::string>& elements) {
    std::string text = "{";
    for (const std::string& element : elements) {
        if (text.size() > 1) text += ',';
        append_quoted_element(element, text);
    }
    return text + "}";
}

}  // namespace aerolith
