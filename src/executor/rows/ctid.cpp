#include "executor/rows/ctid.h"

#include "common/bytes.h"
#include "executor/rows/table_format.h"
#include "types/oid/row_place.h"

namespace aerolith {
namespace {

/// Returns the size of the table's key if it is a single integer, otherwise 0.
std::size_t integer_size(const RelationDescriptor& table) {
    if (table.key_columns.empty()) return 8;
    if (table.key_columns.size() > 1) return 0;
    switch (table.column(table.key_columns.front()).type.oid) {
        case type_oid::kInt2:
            return 2;
        case type_oid::kInt4:
            return 4;
        case type_oid::kInt8:
            return 8;
        default:
            return 0;
    }
}

std::size_t size_before_columns(const RelationDescriptor& table) {
    return sizeof(IndexId) + (table.sharding.is_hashed() ? sizeof(std::uint16_t) : 0);
}

/// Two zero bytes would give (4294967295,0), which policies use to recognize a row that is not stored yet. The ctid of
/// a key of zero bytes therefore has two more of them.
constexpr std::size_t kZeroKeyPadding = 2;

bool is_zero_key(std::string_view columns) {
    return columns.find_first_not_of('\0') == columns.npos;
}

}  // namespace

void append_ctid(const RelationDescriptor& table, std::string_view key, std::string& out) {
    const std::string_view columns = key.substr(size_before_columns(table));
    if (const std::size_t size = integer_size(table); size != 0 && columns.size() == size) {
        std::uint64_t value = 0;
        for (char byte : columns) value = value << 8 | static_cast<unsigned char>(byte);
        value -= std::uint64_t{1} << (size * 8 - 1);  // keys have the sign bit flipped
        if (value < kFirstExtendedTid) {
            append_standard_tid(value, out);
            return;
        }
    }
    append_extended_tid(columns, out);
    if (is_zero_key(columns)) out.append(kZeroKeyPadding, '\0');
}

std::string key_for_ctid(const RelationDescriptor& table, std::string_view place) {
    std::string key;
    begin_row_key(table, key);
    if (is_extended_tid(place)) {
        std::string_view columns = extended_tid_bytes(place);
        if (is_zero_key(columns)) {
            if (columns.size() <= kZeroKeyPadding) return {};
            columns.remove_suffix(kZeroKeyPadding);
        }
        key += columns;
    } else {
        const std::size_t size = integer_size(table);
        const std::uint64_t value = standard_tid_value(place);
        if (size == 0 || (size < 8 && value >> (size * 8 - 1) != 0)) return {};
        const std::uint64_t bytes = value | std::uint64_t{1} << (size * 8 - 1);
        for (std::size_t at = size; at-- > 0;) key += static_cast<char>(bytes >> (at * 8));
    }
    end_row_key(table, key);
    return key;
}

}  // namespace aerolith
