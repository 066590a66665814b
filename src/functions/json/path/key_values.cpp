#include "functions/json/path/evaluator.h"
#include "types/numeric/numeric.h"

namespace aerolith {

namespace {

/// PostgreSQL derives the .keyvalue() id of an object from its offset in PostgreSQL's own jsonb format, so this file
/// computes those offsets. Containers and numbers are aligned to four bytes. A container has a header word, one word
/// per key or value, and then its data.
constexpr std::size_t kWord = 4;

std::size_t aligned(std::size_t at) {
    return (at + kWord - 1) / kWord * kWord;
}

std::size_t numeric_size(JsonbView number) {
    Numeric value = trim_numeric(jsonb_number(number));
    constexpr int kDigitsInOne = 4, kShortScale = 63, kShortWeight = 64;
    std::size_t digits = 0;
    int weight = 0;
    if (!value.is_zero()) {
        weight = numeric_weight(value).weight;
        int behind = (value.scale + kDigitsInOne - 1) / kDigitsInOne;
        digits = static_cast<std::size_t>(std::int64_t{weight} + 1 + behind);
        if (value.scale == 0) {
            std::string text = numeric_text(value);
            std::size_t zeros = text.size() - 1 - text.find_last_not_of('0');
            digits -= zeros / kDigitsInOne;
        }
    }
    bool is_short = jsonb_number(number).scale <= kShortScale && weight < kShortWeight &&
                    weight >= -kShortWeight;
    return (is_short ? 6 : 8) + 2 * digits;
}

std::size_t first_part(JsonbView container, std::size_t begin) {
    std::size_t words = container.size() * (container.is_object() ? 2 : 1);
    std::size_t at = begin + kWord + words * kWord;
    if (container.is_object())
        for (std::size_t i = 0; i < container.size(); ++i) at += container.key(i).size();
    return at;
}

JsonbView part(JsonbView container, std::size_t at) {
    return container.is_object() ? container.member(at) : container.item(at);
}

/// Returns the end offset of `value` if the next free offset is `at`.
std::size_t end_of(JsonbView value, std::size_t at) {
    if (value.kind() == JsonKind::kString) return at + value.text().size();
    if (value.kind() == JsonKind::kNumber) return aligned(at) + numeric_size(value);
    if (value.is_scalar()) return at;
    at = first_part(value, aligned(at));
    for (std::size_t i = 0; i < value.size(); ++i) at = end_of(part(value, i), at);
    return at;
}

/// Returns the offset of `wanted`, which is nested somewhere in `container`.
std::int64_t place_in(JsonbView container, JsonbView wanted) {
    std::size_t begin = 0;
    const char* target = wanted.bytes().data();
    while (container.bytes().data() != target) {
        std::size_t at = first_part(container, begin), i = 0;
        for (; i < container.size(); ++i) {
            JsonbView inner = part(container, i);
            const char* first = inner.bytes().data();
            if (!inner.is_scalar() && target >= first && target < first + inner.bytes().size())
                break;
            at = end_of(inner, at);
        }
        if (i == container.size()) return 0;
        container = part(container, i);
        begin = aligned(at);
    }
    return static_cast<std::int64_t>(begin);
}

std::string number_bytes(std::int64_t number) {
    return static_cast<char>(JsonKind::kNumber) + std::to_string(number);
}

}  // namespace

PathOutcome PathEvaluator::key_values(const PathStep& step, const PathItem& item,
                                      PathSequence* found) {
    if (!item.is(JsonKind::kObject)) {
        return report_error(
            Error(SqlState::kSqlJsonObjectNotFound,
                  "jsonpath item method .keyvalue() can only be applied to an object"));
    }
    constexpr std::int64_t kIdsOfOneBase = 10'000'000'000;
    JsonbView object = item.json();
    if (object.size() == 0) return kNothing;
    if (!step.next && !found) return kFound;
    bool is_inside = !base_.container.is_scalar();
    std::string id = number_bytes((is_inside ? place_in(base_.container, object) : 0) +
                                  base_.id * kIdsOfOneBase);
    PathOutcome result = kNothing;
    for (std::size_t at = 0; at < object.size(); ++at) {
        std::string key(1, static_cast<char>(JsonKind::kString));
        key += object.key(at);
        std::pair<std::string_view, JsonbView> members[] = {
            {"id", JsonbView(id)}, {"key", JsonbView(key)}, {"value", object.member(at)}};
        std::string bytes;
        encode_jsonb_object(members, bytes);
        JsonbView pair(made_.copy(bytes));
        Base outer = std::exchange(base_, {pair, next_base_id_++});
        PathOutcome outcome = continue_after(step, pair, found);
        base_ = outer;
        if (is_bad(outcome)) return outcome;
        if (outcome == kFound) result = kFound;
        if (result == kFound && !found) return kFound;
    }
    return result;
}

}  // namespace aerolith
