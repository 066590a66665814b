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

/// Shorter keys first, then by their bytes.
inline int compare_jsonb_keys(std::string_view left, std::string_view right) {
    if (left.size() != right.size()) return left.size() < right.size() ? -1 : 1;
    // Keys are short: a call of memcmp costs more.
    for (std::size_t at = 0; at < left.size(); ++at)
        if (left[at] != right[at])
            return static_cast<unsigned char>(left[at]) - static_cast<unsigned char>(right[at]);
    return 0;
}

/// jsonb as bytes, little endian. A value is a kind (JsonKind, u8) and
///   number, string: their text
///   array:  `count u32 | end offset u32 each | values`
///   object: `count u32 | key end u32 each | value end u32 each | keys | values`
/// Ends count from the first byte behind the offsets. Keys are unique and sorted by length, then
/// bytes, as PostgreSQL keeps them: a key is found in O(log n), an element in O(1), and nothing
/// needs decoding.
class JsonbView {
  public:
    explicit JsonbView(std::string_view bytes) : bytes_(bytes) {}
    JsonKind kind() const { return static_cast<JsonKind>(bytes_[0]); }
    bool is_scalar() const { return kind() < JsonKind::kArray; }
    bool is_array() const { return kind() == JsonKind::kArray; }
    bool is_object() const { return kind() == JsonKind::kObject; }
    /// Of a number or string.
    std::string_view text() const { return {bytes_.data() + 1, bytes_.size() - 1}; }
    std::string_view bytes() const { return bytes_; }
    /// Members of a container.
    std::size_t size() const { return load_little<std::uint32_t>(bytes_.data() + 1); }
    JsonbView item(std::size_t at) const { return JsonbView(part(at, size())); }
    std::string_view key(std::size_t at) const { return part(at, 2 * size()); }
    JsonbView member(std::size_t at) const { return JsonbView(part(size() + at, 2 * size())); }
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
    /// Element of an array; negative counts from the end.
    std::optional<JsonbView> find(std::int64_t index) const;

  private:
    std::string_view part(std::size_t at, std::size_t parts) const {
        const char* ends = bytes_.data() + 5;
        const std::uint32_t start = at ? load_little<std::uint32_t>(ends + at * 4 - 4) : 0;
        return {ends + parts * 4 + start, load_little<std::uint32_t>(ends + at * 4) - start};
    }

    std::string_view bytes_;
};

/// Appends a JSON text as jsonb. REQUIRES: valid UTF-8.
Status parse_jsonb(std::string_view text, std::string& out);
/// Sorts and deduplicates keys (the last of equals stays) on the way.
void encode_jsonb(const JsonTree& tree, std::string& out);
JsonTree decode_jsonb(JsonbView value);

/// An array of values that there are already.
void encode_jsonb_array(std::span<const JsonbView> items, std::string& out);
/// An object of them. REQUIRES: keys are unique and in jsonb's order, shorter ones first.
void encode_jsonb_object(std::span<const std::pair<std::string_view, JsonbView>> members,
                         std::string& out);

/// `{"a": 1, "b": [1, 2]}`
void print_jsonb(JsonbView value, std::string& out);
void print_jsonb_pretty(JsonbView value, std::string& out);
/// ->>: strings without quotes; empty optional for JSON null.
std::optional<std::string> jsonb_as_text(JsonbView value);

int compare_jsonb(JsonbView left, JsonbView right);
/// @>
bool jsonb_contains(JsonbView left, JsonbView right);
Numeric jsonb_number(JsonbView value);
/// -1, 0 or 1, by their digits.
int compare_json_numbers(JsonbView left, JsonbView right);
/// Of a number that is written as one, and fits.
std::optional<std::int64_t> jsonb_integer(JsonbView value);
std::string_view json_kind_name(JsonKind kind);

}  // namespace aerolith
