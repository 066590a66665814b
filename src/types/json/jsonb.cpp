#include "types/json/jsonb.h"

#include <algorithm>

#include "common/bytes.h"
#include "common/number_spelling.h"
#include "common/stop_point.h"
#include "types/numeric/numeric.h"
#include "types/text/text.h"

namespace aerolith {
namespace {

void encode_object(const JsonTree& tree, std::string& out) {
    std::vector<const JsonMember*> members;
    members.reserve(tree.members.size());
    for (const auto& member : tree.members) members.push_back(&member);
    std::stable_sort(members.begin(), members.end(),
                     [](auto* a, auto* b) { return compare_jsonb_keys(a->first, b->first) < 0; });
    std::vector<const JsonMember*> unique;
    for (auto* member : members) {
        if (!unique.empty() && unique.back()->first == member->first)
            unique.back() = member;
        else
            unique.push_back(member);
    }
    append_little(out, static_cast<std::uint32_t>(unique.size()));
    std::size_t offsets = out.size();
    out.append(unique.size() * 8, '\0');
    std::size_t start = out.size();
    auto note_end = [&](std::size_t at) {
        store_little(out.data() + offsets + at * 4, static_cast<std::uint32_t>(out.size() - start));
    };
    for (std::size_t at = 0; at < unique.size(); ++at) {
        out += unique[at]->first;
        note_end(at);
    }
    for (std::size_t at = 0; at < unique.size(); ++at) {
        encode_jsonb(unique[at]->second, out);
        note_end(unique.size() + at);
    }
}

void encode_array(const JsonTree& tree, std::string& out) {
    append_little(out, static_cast<std::uint32_t>(tree.items.size()));
    std::size_t offsets = out.size();
    out.append(tree.items.size() * 4, '\0');
    std::size_t start = out.size();
    WorkCounter work;
    for (std::size_t at = 0; at < tree.items.size(); ++at) {
        work.add();
        encode_jsonb(tree.items[at], out);
        store_little(out.data() + offsets + at * 4, static_cast<std::uint32_t>(out.size() - start));
    }
}

/// Prints `value` at nesting depth `indent`, or on a single line if `indent` is negative.
void print_level(JsonbView value, int indent, std::string& out) {
    if (value.is_scalar()) return append_json_scalar(value.kind(), value.text(), out);
    bool object = value.is_object(), pretty = indent >= 0;
    auto new_line = [&](int depth) {
        out += '\n';
        out.append(static_cast<std::size_t>(depth) * 4, ' ');
    };
    out += object ? '{' : '[';
    for (std::size_t at = 0; at < value.size(); ++at) {
        if (at) out += pretty ? "," : ", ";
        if (pretty) new_line(indent + 1);
        if (object) {
            append_json_string(value.key(at), out);
            out += ": ";
        }
        print_level(object ? value.member(at) : value.item(at), pretty ? indent + 1 : -1, out);
    }
    if (pretty) new_line(indent);
    out += object ? '}' : ']';
}

/// PostgreSQL's order of kinds: null, string, number, boolean, array, object.
int rank(JsonKind kind) {
    constexpr int kRanks[] = {0, 3, 3, 2, 1, 4, 5};  // indexed by JsonKind
    return kRanks[static_cast<std::size_t>(kind)];
}

int compare_scalar_kinds(JsonbView left, JsonbView right) {
    switch (left.kind()) {
        case JsonKind::kNull:
            return 0;
        case JsonKind::kString:
            return compare_bytes(left.text(), right.text());
        case JsonKind::kNumber:
            return compare_json_numbers(left, right);
        default:
            return static_cast<int>(left.kind()) - static_cast<int>(right.kind());
    }
}

int compare_values(JsonbView left, JsonbView right) {
    if (int order = rank(left.kind()) - rank(right.kind())) return order < 0 ? -1 : 1;
    if (left.is_scalar()) return compare_scalar_kinds(left, right);
    std::size_t size = left.size();
    if (size != right.size()) return size < right.size() ? -1 : 1;
    for (std::size_t at = 0; at < size; ++at) {
        if (left.is_object()) {
            if (int order = compare_bytes(left.key(at), right.key(at))) return order;
            if (int order = compare_values(left.member(at), right.member(at))) return order;
        } else if (int order = compare_values(left.item(at), right.item(at))) {
            return order;
        }
    }
    return 0;
}

bool equal_scalars(JsonbView left, JsonbView right) {
    return left.bytes() == right.bytes() ||
           (left.kind() == JsonKind::kNumber && right.kind() == JsonKind::kNumber &&
            compare_json_numbers(left, right) == 0);
}

bool array_holds(JsonbView array, JsonbView wanted) {
    stop_point();
    for (std::size_t at = 0; at < array.size(); ++at) {
        JsonbView item = array.item(at);
        if (wanted.is_scalar() ? item.is_scalar() && equal_scalars(item, wanted)
                               : item.kind() == wanted.kind() && jsonb_contains(item, wanted))
            return true;
    }
    return false;
}

}  // namespace

std::optional<JsonbView> JsonbView::find(std::int64_t index) const {
    if (!is_array()) return std::nullopt;
    std::int64_t count = static_cast<std::int64_t>(size());
    if (index < 0) index += count;
    if (index < 0 || index >= count) return std::nullopt;
    return item(static_cast<std::size_t>(index));
}

void encode_jsonb(const JsonTree& tree, std::string& out) {
    out += static_cast<char>(tree.kind);
    if (tree.kind == JsonKind::kNumber || tree.kind == JsonKind::kString) out += tree.text;
    if (tree.kind == JsonKind::kArray) encode_array(tree, out);
    if (tree.kind == JsonKind::kObject) encode_object(tree, out);
}

JsonTree decode_jsonb(JsonbView value) {
    JsonTree tree{value.kind()};
    if (value.kind() == JsonKind::kNumber || value.kind() == JsonKind::kString)
        tree.text = value.text();
    else if (value.is_array())
        for (std::size_t at = 0; at < value.size(); ++at)
            tree.items.push_back(decode_jsonb(value.item(at)));
    else if (value.is_object())
        for (std::size_t at = 0; at < value.size(); ++at)
            tree.members.emplace_back(std::string(value.key(at)), decode_jsonb(value.member(at)));
    return tree;
}

void encode_jsonb_array(std::span<const JsonbView> items, std::string& out) {
    out += static_cast<char>(JsonKind::kArray);
    append_little(out, static_cast<std::uint32_t>(items.size()));
    std::uint32_t end = 0;
    for (JsonbView item : items)
        append_little(out, end += static_cast<std::uint32_t>(item.bytes().size()));
    for (JsonbView item : items) out += item.bytes();
}

void encode_jsonb_object(std::span<const std::pair<std::string_view, JsonbView>> members,
                         std::string& out) {
    out += static_cast<char>(JsonKind::kObject);
    append_little(out, static_cast<std::uint32_t>(members.size()));
    std::uint32_t end = 0;
    for (auto& [key, value] : members)
        append_little(out, end += static_cast<std::uint32_t>(key.size()));
    for (auto& [key, value] : members)
        append_little(out, end += static_cast<std::uint32_t>(value.bytes().size()));
    for (auto& [key, value] : members) out += key;
    for (auto& [key, value] : members) out += value.bytes();
}

void print_jsonb(JsonbView value, std::string& out) {
    print_level(value, -1, out);
}
void print_jsonb_pretty(JsonbView value, std::string& out) {
    print_level(value, 0, out);
}

std::optional<std::string> jsonb_as_text(JsonbView value) {
    if (value.kind() == JsonKind::kNull) return std::nullopt;
    if (value.kind() == JsonKind::kString) return std::string(value.text());
    std::string text;
    print_jsonb(value, text);
    return text;
}

int compare_jsonb(JsonbView left, JsonbView right) {
    // As in PostgreSQL, a top-level scalar compares like a one-element array: after the empty array and before all
    // other arrays.
    auto as_array = [](JsonbView value) { return !value.is_object(); };
    if (as_array(left) && as_array(right) && left.is_scalar() != right.is_scalar()) {
        std::size_t left_size = left.is_scalar() ? 1 : left.size(),
                    right_size = right.is_scalar() ? 1 : right.size();
        if (left_size != right_size) return left_size < right_size ? -1 : 1;
        return left.is_scalar() ? -1 : 1;
    }
    return compare_values(left, right);
}

bool jsonb_contains(JsonbView left, JsonbView right) {
    if (right.is_scalar()) {
        if (left.is_scalar()) return equal_scalars(left, right);
        return left.is_array() && array_holds(left, right);
    }
    if (left.kind() != right.kind()) return false;
    for (std::size_t at = 0; at < right.size(); ++at) {
        if (right.is_array()) {
            if (!array_holds(left, right.item(at))) return false;
            continue;
        }
        auto found = left.find(right.key(at));
        JsonbView wanted = right.member(at);
        if (!found) return false;
        if (wanted.is_scalar() ? !(found->is_scalar() && equal_scalars(*found, wanted))
                               : found->kind() != wanted.kind() || !jsonb_contains(*found, wanted))
            return false;
    }
    return true;
}

Numeric jsonb_number(JsonbView value) {
    return parse_numeric(value.text()).value();
}

int compare_json_numbers(JsonbView left, JsonbView right) {
    const std::string_view l = left.text(), r = right.text();
    const int sign = l[0] == '-' ? -1 : 1;
    if ((l[0] == '-') != (r[0] == '-')) return sign;
    auto is_whole = [](std::string_view text, std::size_t at) {
        return at < text.size() && text[at] != '.';
    };
    int order = 0;
    std::size_t at = 0;
    for (; is_whole(l, at) && is_whole(r, at); ++at) order = order ? order : l[at] - r[at];
    if (is_whole(l, at) || is_whole(r, at)) return is_whole(l, at) ? sign : -sign;
    for (++at; order == 0 && at < std::max(l.size(), r.size()); ++at)
        order = (at < l.size() ? l[at] : '0') - (at < r.size() ? r[at] : '0');
    return sign * ((order > 0) - (order < 0));
}

std::optional<std::int64_t> jsonb_integer(JsonbView value) {
    if (value.kind() != JsonKind::kNumber) return std::nullopt;
    return exact_number(value.text());
}

std::string_view json_kind_name(JsonKind kind) {
    constexpr std::string_view kNames[] = {"null",   "boolean", "boolean", "number",
                                           "string", "array",   "object"};
    return kNames[static_cast<std::size_t>(kind)];
}

}  // namespace aerolith
