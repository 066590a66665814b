#include "api/collections/cursor.h"
#include <charconv>

#include "security/digest.h"

namespace aerolith::api::collections {

std::string key_parameter(std::string_view field, std::string_view key) {
    return field == "_id" ? std::string(key) : "\\x" + to_hex(key);
}

std::string cursor_prefix(const std::vector<SortField>& order) {
    std::string fields;
    for (const SortField& field : order) (fields += field.descending ? '-' : '+') += field.path;
    return to_hex(fields);
}

Result<std::vector<std::string>> decode_cursor(std::string_view cursor,
                                               const std::vector<SortField>& order) {
    const std::string prefix = cursor_prefix(order) + '.';
    std::vector<std::string> keys(1);
    bool is_valid = cursor.starts_with(prefix);
    for (std::size_t at = prefix.size();
         is_valid && at < cursor.size() && keys.size() <= order.size(); ++at) {
        if (cursor[at] == '.') {
            keys.emplace_back();
            continue;
        }
        const std::string_view digits = cursor.substr(at++, 2);
        unsigned char byte = 0;
        is_valid = digits.size() == 2 &&
                   std::from_chars(digits.begin(), digits.end(), byte, 16).ptr == digits.end();
        keys.back() += static_cast<char>(byte);
    }
    if (is_valid && keys.size() == order.size()) return keys;
    return Error(SqlState::kInvalidParameterValue, "\"after\" is not a cursor for this sort order")
        .hint("Pass \"next\" of the previous page, and the same \"sort\".");
}

}  // namespace aerolith::api::collections
