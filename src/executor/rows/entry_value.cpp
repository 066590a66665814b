#include "executor/rows/entry_value.h"

#include "common/bytes.h"
#include "common/varint.h"

namespace aerolith {
namespace {

constexpr char kKeyInValue = 'V', kKeyInKey = 'K', kWithColumns = 'I';

Error corrupt_index_entry() {
    return Error(SqlState::kIndexCorrupted, "index entry is corrupt");
}

}  // namespace

void EntryValue::encode(std::string_view row, bool is_unique, bool has_columns, std::string& out) {
    out.clear();
    if (has_columns)
        append_varint(out += kWithColumns, 1 + (is_unique ? row.size() : sizeof(std::uint32_t)));
    if (is_unique)
        (out += kKeyInValue) += row;
    else
        append_little(out += kKeyInKey, static_cast<std::uint32_t>(row.size()));
}

void EntryValue::append_column(std::int16_t number, const RowValue& value, std::string& out) {
    append_varint(out, static_cast<std::uint64_t>(number));
    append_varint(out, value.is_null ? 0 : value.bytes.size() + 1);
    if (!value.is_null) out += value.bytes;
}

Result<EntryValue> EntryValue::decode(std::string_view key, std::string_view value) {
    std::string_view columns;
    if (value.starts_with(kWithColumns)) {
        columns = value.substr(1);
        if (!take_sized(columns, value)) return corrupt_index_entry();
    }
    if (value.starts_with(kKeyInValue)) return EntryValue{value.substr(1), columns};
    if (!value.starts_with(kKeyInKey) || value.size() != 1 + sizeof(std::uint32_t))
        return corrupt_index_entry();
    const auto size = load_little<std::uint32_t>(value.data() + 1);
    if (size > key.size()) return corrupt_index_entry();
    return EntryValue{key.substr(key.size() - size), columns};
}

Result<std::pair<std::int16_t, RowValue>> EntryValue::take_column(std::string_view& columns) {
    std::uint64_t number = 0, size = 0;
    if (!take_varint(columns, number) || !take_varint(columns, size) || size > columns.size() + 1)
        return corrupt_index_entry();
    const RowValue value{size == 0, columns.substr(0, size == 0 ? 0 : size - 1)};
    columns.remove_prefix(value.bytes.size());
    return std::pair(static_cast<std::int16_t>(number), value);
}

}  // namespace aerolith
