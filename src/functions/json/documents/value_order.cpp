#include "functions/json/documents/value_order.h"

#include <charconv>

namespace aerolith {
namespace {

constexpr char kEmptyArrayRank = 1;

/// Appends `sign | exponent u32 | significant digits | 0`. The bytes after the sign are inverted if it is negative.
void append_document_number_key(std::string_view text, std::string& out) {
    const std::size_t first = text.find_first_not_of("-0.");
    if (first == text.npos) return out.push_back(2);
    const bool is_negative = text[0] == '-';
    out.push_back(is_negative ? 1 : 3);
    const std::size_t start = out.size(), point = std::min(text.find('.'), text.size());
    constexpr std::size_t kExponentBias = std::size_t{1} << 31;
    append_big(out, static_cast<std::uint32_t>(kExponentBias + point - first));
    for (const char digit : text.substr(first, text.find_last_not_of("0.") + 1 - first))
        if (digit != '.') out.push_back(digit);
    out.push_back(0);
    for (std::size_t at = start; is_negative && at < out.size(); ++at)
        out[at] = static_cast<char>(~out[at]);
}

/// Appends the key without the rank. Zero bytes end strings and containers; jsonb strings cannot contain them.
void append_document_key_body(JsonbView value, std::string& out) {
    if (value.kind() == JsonKind::kNumber) return append_document_number_key(value.text(), out);
    if (value.kind() == JsonKind::kString) out += value.text();
    for (std::size_t at = 0; !value.is_scalar() && at < value.size(); ++at) {
        const JsonbView child = value.is_array() ? value.item(at) : value.member(at);
        out.push_back(document_type_rank(child));
        if (value.is_object()) (out += value.key(at)).push_back(0);
        append_document_key_body(child, out);
    }
    out.push_back(value.kind() == JsonKind::kTrue);
}

/// Calls `each` with the key of every element that takes part in sorting.
template <class Each>
void each_sort_candidate(DocumentField value, FieldSteps path, const Each& each) {
    bool is_member = true;
    for (; value && !path.empty() && (!value->is_array() || path[0].position);
         path = path.subspan(1)) {
        is_member = !value->is_array();
        value =
            is_member ? value->find(path[0].name) : value->find(std::int64_t{*path[0].position});
    }
    auto offer = [&](DocumentField candidate) {
        std::string key;
        append_document_key(candidate, key);
        each(std::move(key));
    };
    if (!value || !value->is_array()) return offer(value);
    if (value->size() == 0) return path.empty() ? each(std::string(1, kEmptyArrayRank)) : offer({});
    if (path.empty() && !is_member) return offer(value);
    for (std::size_t at = 0; at < value->size(); ++at) {
        stop_point();
        const JsonbView item = value->item(at);
        if (path.empty())
            offer(item);
        else
            each_sort_candidate(item.find(path[0].name), path.subspan(1), each);
    }
}

}  // namespace

char document_type_rank(DocumentField value) {
    // In the order of JsonKind: null, false, true, number, string, array, object.
    constexpr char kRanks[] = {2, 7, 7, 3, 4, 6, 5};
    return kRanks[static_cast<std::size_t>(value ? value->kind() : JsonKind::kNull)];
}

int compare_document_values(DocumentField left, DocumentField right) {
    const int by_type = document_type_rank(left) - document_type_rank(right);
    if (by_type != 0 || !left || !right) return by_type;
    if (left->kind() == JsonKind::kNumber) return compare_json_numbers(*left, *right);
    if (left->is_scalar()) return left->bytes().compare(right->bytes());
    std::string left_key, right_key;
    append_document_key_body(*left, left_key);
    append_document_key_body(*right, right_key);
    return left_key.compare(right_key);
}

void append_document_key(DocumentField value, std::string& out) {
    out.push_back(document_type_rank(value));
    if (value && value->kind() != JsonKind::kNull) append_document_key_body(*value, out);
}

std::string document_sort_key(JsonbView document, FieldSteps path, bool descending) {
    std::string best;
    each_sort_candidate(document, path, [&](std::string key) {
        if (best.empty() || (descending ? key > best : key < best)) best = std::move(key);
    });
    return best;
}

std::optional<std::int64_t> truncated_document_number(JsonbView value) {
    std::int64_t number = 0;
    const std::string_view text = value.text();
    if (value.kind() != JsonKind::kNumber ||
        std::from_chars(text.begin(), text.end(), number).ec != std::errc())
        return std::nullopt;
    return number;
}

std::optional<bool> document_flag(JsonbView value) {
    if (value.kind() == JsonKind::kNumber)
        return value.text().find_first_not_of("-0.") != std::string_view::npos;
    if (value.kind() != JsonKind::kTrue && value.kind() != JsonKind::kFalse) return std::nullopt;
    return value.kind() == JsonKind::kTrue;
}

}  // namespace aerolith
