// The values of aggregation expressions: jsonb, or nullopt for a missing field.
#pragma once

#include "common/arena.h"
#include "functions/json/documents/value_order.h"

namespace aerolith::pipelines {

using FieldResult = Result<DocumentField>;
using Items = std::vector<JsonbView>;
using Members = std::vector<std::pair<std::string_view, JsonbView>>;

/// Orders names like the members of a jsonb object.
struct JsonbKeyOrder {
    using is_transparent = void;  // NOLINT(readability-identifier-naming)
    bool operator()(std::string_view left, std::string_view right) const {
        return compare_jsonb_keys(left, right) < 0;
    }
};

/// The maximum size of a value that a pipeline computes. It is PostgreSQL's limit for jsonb.
inline constexpr std::size_t kMaxValueBytes = 256 << 20;

inline JsonbView null_value() {
    return JsonbView(std::string_view("\0", 1));
}
inline JsonbView boolean_value(bool truth) {
    return JsonbView(truth ? std::string_view("\2") : std::string_view("\1"));
}
inline bool has_kind(DocumentField value, JsonKind kind) {
    return value && value->kind() == kind;
}
/// Returns whether the value is missing or null.
inline bool is_nullish(DocumentField value) {
    return !value || value->kind() == JsonKind::kNull;
}
/// Returns false for a missing field, null, false and zero, and true for every other value.
inline bool is_truthy(DocumentField value) {
    return !is_nullish(value) && document_flag(*value).value_or(true);
}
/// Returns the elements of an array.
Items items_of(JsonbView array);
/// Sorts `items` in MongoDB's order, and removes repetitions. Can be cancelled.
void sort_distinct(Items& items);
/// Returns the name of the value's BSON type, such as "long", or "missing".
std::string_view bson_type_name(DocumentField value);

/// A number as MongoDB computes with it.
struct Number {
    double real = 0;
    /// Set if the number is written without a decimal point, and fits in 64 bits.
    std::optional<std::int64_t> integer = {};

    /// REQUIRES: `value` is a number.
    static Number of(JsonbView value);
    static Number whole(std::int64_t value) { return {static_cast<double>(value), value}; }
};

/// Adds integers exactly, and other numbers in twice the precision of a double (Ogita, Rump and Oishi 2005, "Accurate
/// sum and dot product", Sum2). The order of the terms therefore almost never affects the result.
struct NumberSum {
    __int128 integers = 0;
    double high = 0, low = 0;
    std::int64_t count = 0;
    bool has_real = false;

    void fields(auto& archive) { archive(integers, high, low, count, has_real); }
    /// Ignores a value that is not a number.
    void add(JsonbView value);
    void merge(const NumberSum& other);
    Number total() const;
    /// REQUIRES: count > 0.
    Number average() const { return {total().real / static_cast<double>(count)}; }

  private:
    void add_real(double term);
};

/// Builds values, and owns them until clear(). Fails with 54000 above kMaxValueBytes, and with 54001 above
/// kMaxJsonLevels.
class ValueArena {
  public:
    JsonbView copy(JsonbView value) { return JsonbView(arena_.copy(value.bytes())); }
    JsonbView integer(std::int64_t value);
    /// A double keeps a decimal point. Fails with 22003 for infinity and NaN, which JSON lacks.
    FieldResult number(Number value);
    FieldResult string(std::string_view text);
    FieldResult array(const Items& items);
    /// Sorts `members` if necessary. Of several members with one name, the last is kept.
    FieldResult object(Members& members);
    void clear() { arena_.clear(); }

  private:
    JsonbView scalar(JsonKind kind, std::string_view text);
    FieldResult keep_container();

    Arena arena_{4096};
    std::string container_;
};

/// Fails with 54000 if a value of this size would exceed kMaxValueBytes.
Status check_value_size(std::size_t bytes);

/// Returns a time in milliseconds since 1970 in the form "2021-01-03T04:05:06.007Z", which stands for a BSON date.
/// Returns nullopt outside the years 1 to 9999.
std::optional<std::string> iso_date_text(std::int64_t milliseconds);

}  // namespace aerolith::pipelines
