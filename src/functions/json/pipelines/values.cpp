#include "functions/json/pipelines/values.h"

#include <algorithm>
#include <cmath>

#include "common/number_spelling.h"
#include "types/numeric/numeric.h"

namespace aerolith::pipelines {
namespace {

/// Each level takes at least 9 bytes, so only large values are entered.
bool has_more_levels(JsonbView value, std::size_t levels) {
    constexpr std::size_t kMinLevelBytes = 9;
    if (value.is_scalar() || value.bytes().size() < levels * kMinLevelBytes) return false;
    if (levels == 0) return true;
    for (std::size_t at = 0; at < value.size(); ++at)
        if (has_more_levels(value.is_array() ? value.item(at) : value.member(at), levels - 1))
            return true;
    return false;
}

}  // namespace

Items items_of(JsonbView array) {
    Items items;
    items.reserve(array.size());
    for (std::size_t at = 0; at < array.size(); ++at) items.push_back(array.item(at));
    return items;
}

void sort_distinct(Items& items) {
    WorkCounter work;
    const auto precedes = [&](JsonbView left, JsonbView right) {
        work.add(left.bytes().size() + right.bytes().size());
        return compare_document_values(left, right) < 0;
    };
    std::sort(items.begin(), items.end(), precedes);
    items.erase(std::unique(items.begin(), items.end(), std::not_fn(precedes)), items.end());
}

std::string_view bson_type_name(DocumentField value) {
    constexpr std::string_view kNames[] = {"null",   "bool",  "bool",  "double",
                                           "string", "array", "object"};  // by JsonKind
    if (!value) return "missing";
    if (const std::optional<std::int64_t> integer = jsonb_integer(*value))
        return std::in_range<std::int32_t>(*integer) ? "int" : "long";
    return kNames[static_cast<std::size_t>(value->kind())];
}

Number Number::of(JsonbView value) {
    const std::string_view text = value.text();
    if (const std::optional<std::int64_t> integer = exact_number(text)) return whole(*integer);
    if (const std::optional<double> real = exact_number<double>(text)) return {*real};
    return {numeric_to_double(jsonb_number(value))};  // beyond the range of a double
}

void NumberSum::add(JsonbView value) {
    if (value.kind() != JsonKind::kNumber) return;
    ++count;
    const Number term = Number::of(value);
    has_real |= !term.integer;
    if (term.integer)
        integers += *term.integer;
    else
        add_real(term.real);
}

void NumberSum::add_real(double term) {
    const double sum = high + term, added = sum - high;
    low += (high - (sum - added)) + (term - added);
    high = sum;
}

void NumberSum::merge(const NumberSum& other) {
    integers += other.integers;
    add_real(other.high);
    low += other.low;
    count += other.count;
    has_real |= other.has_real;
}

Number NumberSum::total() const {
    if (!has_real && integers == static_cast<std::int64_t>(integers))
        return Number::whole(static_cast<std::int64_t>(integers));
    NumberSum all = *this;
    const auto rounded = static_cast<double>(integers);
    all.add_real(rounded);
    all.add_real(static_cast<double>(integers - static_cast<__int128>(rounded)));
    return {all.high + all.low};
}

Status check_value_size(std::size_t bytes) {
    if (bytes <= kMaxValueBytes) return {};
    return error(SqlState::kProgramLimitExceeded, "a value in a pipeline is larger than {} MB",
                 kMaxValueBytes >> 20);
}

JsonbView ValueArena::scalar(JsonKind kind, std::string_view text) {
    char* bytes = static_cast<char*>(arena_.allocate(text.size() + 1, 1));
    bytes[0] = static_cast<char>(kind);
    text.copy(bytes + 1, text.size());
    return JsonbView(std::string_view(bytes, text.size() + 1));
}

JsonbView ValueArena::integer(std::int64_t value) {
    const fmt::format_int digits(value);
    return scalar(JsonKind::kNumber, {digits.data(), digits.size()});
}

FieldResult ValueArena::number(Number value) {
    if (value.integer) return integer(*value.integer);
    if (!std::isfinite(value.real))
        return Error(SqlState::kNumericValueOutOfRange,
                     "the result of an expression is infinite or not a number");
    // jsonb has neither exponents nor a negative zero.
    std::string text = fmt::format("{}", value.real == 0 ? 0.0 : value.real);
    if (text.find('e') != text.npos) text = numeric_text(TRY(parse_numeric(text)));
    if (text.find('.') == text.npos) text += ".0";
    return scalar(JsonKind::kNumber, text);
}

FieldResult ValueArena::string(std::string_view text) {
    TRY(check_value_size(text.size()));
    return scalar(JsonKind::kString, text);
}

FieldResult ValueArena::array(const Items& items) {
    std::size_t bytes = 0;
    for (const JsonbView item : items) bytes += item.bytes().size() + 4;
    TRY(check_value_size(bytes));
    container_.clear();
    encode_jsonb_array(items, container_);
    return keep_container();
}

FieldResult ValueArena::object(Members& members) {
    const auto precedes = [](const auto& left, const auto& right) {
        return compare_jsonb_keys(left.first, right.first) < 0;
    };
    const auto does_not_precede = std::not_fn(precedes);
    if (std::adjacent_find(members.begin(), members.end(), does_not_precede) != members.end()) {
        WorkCounter work;
        std::reverse(members.begin(), members.end());
        std::stable_sort(members.begin(), members.end(), work.counting(precedes));
        members.erase(std::unique(members.begin(), members.end(), does_not_precede), members.end());
    }
    std::size_t bytes = 0;
    for (const auto& [name, value] : members) bytes += name.size() + value.bytes().size() + 8;
    TRY(check_value_size(bytes));
    container_.clear();
    encode_jsonb_object(members, container_);
    return keep_container();
}

FieldResult ValueArena::keep_container() {
    if (has_more_levels(JsonbView(container_), kMaxJsonLevels))
        return error(SqlState::kStatementTooComplex,
                     "a value in a pipeline is nested more than {} levels deep", kMaxJsonLevels);
    return copy(JsonbView(container_));
}

}  // namespace aerolith::pipelines
