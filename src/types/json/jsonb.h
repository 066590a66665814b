#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "common/bytes.h"
#include "common/result.h"
#include "types/json/json_tree.h"

namespace aerolith {

struct Numeric;  // types/numeric/numeric.h

/// Compares object keys in jsonb order: by length, then bytewise. Returns <0, 0 or >0.
inline int compare_jsonb_keys(std::string_view left, std::string_view right) {
    if (left.size() != right.size()) return left.size() < right.size() ? -1 : 1;
    // Keys are usually short, so this loop is faster than calling memcmp().
    for (std::size_t at = 0; at < left.size(); ++at)
        if (left[at] != right[at])
            return static_cast<unsigned char>(left[at]) - static_cast<unsigned char>(right[at]);
    return 0;
}

/// A non-owning view of a jsonb value in storage format (little endian). A value is its JsonKind (u8), followed by:
///   number, string: their text
///   array:  `count u32 | end offset u32 each | values`
///   object: `count u32 | key end u32 each | value end u32 each | keys | values`
/// End offsets are relative to the first byte after the offset table. Keys are unique and sorted by length, then
/// bytewise, as in PostgreSQL. Key lookup takes O(log n) and element access O(1), without any decoding.
class JsonbView {
  public:
    explicit JsonbView(std::string_view bytes) : bytes_(bytes) {}
    JsonKind kind() const { return static_cast<JsonKind>(bytes_[0]); }
    bool is_scalar() const { return kind() < JsonKind::kArray; }
    bool is_array() const { return kind() == JsonKind::kArray; }
    bool is_object() const { return kind() == JsonKind::kObject; }
    /// Returns the text of a number or string.
    std::string_view text() const { return {bytes_.data() + 1, bytes_.size() - 1}; }
    std::string_view bytes() const { return bytes_; }
    /// Returns the number of elements of an array or members of an object.
    std::size_t size() const { return load_little<std::uint32_t>(bytes_.data() + 1); }
    JsonbView item(std::size_t at) const { return JsonbView(part(at, size())); }
    std::string_view key(std::size_t at) const { return part(at, 2 * size()); }
    JsonbView member(std::size_t at) const { return JsonbView(part(size() + at, 2 * size())); }
    /// Returns the value of the key `wanted`, or nullopt if the key is missing or this is not an object.
    std::optional<JsonbView> find(std::string_view wanted) const {
        for (std::size_t low = 0, high = is_object() ? size() : 0; low < high;) {
            const std::size_t middle = (low + high) / 2;
            const int order = compare_jsonb_keys(key(middle), wanted);
            if (order == 0) return member(middle);
            if (order < 0)
                low = middle + 1;
            else
                high = middle;
        }
        return std::nullopt;
    }
    /// Returns the array element at `index`, where a negative index counts from the end. Returns nullopt if it is out
    /// of range or this is not an array.
    std::optional<JsonbView> find(std::int64_t index) const;

  private:
    std::string_view part(std::size_t at, std::size_t parts) const {
        const char* ends = bytes_.data() + 5;
        const std::uint32_t start = at ? load_little<std::uint32_t>(ends + at * 4 - 4) : 0;
        return {ends + parts * 4 + start, load_little<std::uint32_t>(ends + at * 4) - start};
    }

    std::string_view bytes_;
};

/// Parses JSON text and appends it to `out` in jsonb format. REQUIRES: `text` is valid UTF-8.
Status parse_jsonb(std::string_view text, std::string& out);
/// Appends `tree` to `out` in jsonb format. Sorts object keys and keeps the last of any duplicates.
void encode_jsonb(const JsonTree& tree, std::string& out);
JsonTree decode_jsonb(JsonbView value);

/// Appends a jsonb array of already encoded values to `out`.
void encode_jsonb_array(std::span<const JsonbView> items, std::string& out);
/// Appends a jsonb object of already encoded values to `out`. REQUIRES: the keys are unique and sorted by
/// compare_jsonb_keys().
void encode_jsonb_object(std::span<const std::pair<std::string_view, JsonbView>> members,
                         std::string& out);

/// Appends `value` as single-line text, such as `{"a": 1, "b": [1, 2]}`.
void print_jsonb(JsonbView value, std::string& out);
void print_jsonb_pretty(JsonbView value, std::string& out);
/// Converts `value` to text as the ->> operator does: strings are not quoted, and JSON null yields nullopt.
std::optional<std::string> jsonb_as_text(JsonbView value);

/// Compares two values in PostgreSQL's B-tree order for jsonb. Returns <0, 0 or >0.
int compare_jsonb(JsonbView left, JsonbView right);
/// Returns the result of the containment operator `left @> right`.
bool jsonb_contains(JsonbView left, JsonbView right);
Numeric jsonb_number(JsonbView value);
/// Compares two jsonb numbers by their digits, without converting them to Numeric. Returns -1, 0 or 1.
int compare_json_numbers(JsonbView left, JsonbView right);
/// Returns the value of a jsonb number that has no decimal point and fits in 64 bits, and otherwise nullopt.
std::optional<std::int64_t> jsonb_integer(JsonbView value);
std::string_view json_kind_name(JsonKind kind);

}  // namespace aerolith
