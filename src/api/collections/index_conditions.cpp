#include "api/collections/index_conditions.h"
#include "api/collections/cursor.h"
#include "functions/json/documents/value_order.h"

namespace aerolith::api::collections {

namespace {

/// Returns the key that the index of `field` stores for `value`. No id equals a value that is not a string.
std::string stored_key(std::string_view field, JsonbView value) {
    std::string key;
    if (field != "_id")
        append_document_key(value, key);
    else if (value.kind() == JsonKind::kString)
        key = value.text();
    return key;
}

Sql key_array(std::string_view field, const std::vector<JsonbView>& values) {
    std::string array = "{";
    for (const JsonbView value : values) {
        if (array.size() > 1) array += ',';
        array += quoted_element(key_parameter(field, stored_key(field, value)));
    }
    return Sql().parameter(array += '}');
}

/// Returns a SQL/JSON predicate for "the field has one of the values". Lax mode enters arrays as filters do.
std::string wildcard_predicate(std::string_view field, const std::vector<JsonbView>& values) {
    std::string path = "$", predicate;
    for (std::size_t start = 0, end = 0; end != field.npos; start = end + 1) {
        end = field.find('.', start);
        append_json_string(field.substr(start, end - start), path += '.');
    }
    for (const JsonbView value : values) {
        if (!predicate.empty()) predicate += " || ";
        print_jsonb(value, (predicate += path) += " == ");
    }
    return predicate;
}

class IndexConditionBuilder {
  public:
    explicit IndexConditionBuilder(const IndexedFields& indexed) : indexed_(indexed) {}

    /// `array` is the field of the enclosing $elemMatch, if there is one.
    Sql conjunction(const DocumentFilter& filter, const std::string* array,
                    FieldBounds bounds = {}) {
        Conjunction all{Sql(), std::move(bounds)};
        add(filter, array, all);
        // The planner cannot compare parameters, so it gets only the tightest bounds of each field.
        for (const auto& [field, range] : all.bounds) {
            if (range.lower) add_comparison(field, " >= ", *range.lower, all.sql);
            if (range.upper) add_comparison(field, " <= ", *range.upper, all.sql);
        }
        return std::move(all.sql);
    }

  private:
    using Kind = DocumentFilter::Kind;
    struct Conjunction {
        Sql sql;
        FieldBounds bounds;
    };
    /// These limit the size of the statement. Omitting a condition does not change the result.
    static constexpr std::size_t kMaxConditions = 200, kMaxFieldBytes = 256;

    static void add_comparison(const std::string& field, SqlText op, const std::string& key,
                               Sql& sql) {
        sql.separate(" AND ")
            .add(ordered_key_sql(field))
            .add(op)
            .parameter(key_parameter(field, key));
    }

    void add(const DocumentFilter& filter, const std::string* array, Conjunction& all) {
        if (filter.kind == Kind::kAnd)
            for (const DocumentFilter& child : filter.children) add(child, array, all);
        if (filter.kind == Kind::kOr) add_alternatives(filter, array, all.sql);
        if (filter.is_logical() || ++conditions_ > kMaxConditions) return;
        std::string field(filter.field);
        if (array) field = filter.path.empty() ? *array : *array + "." + field;
        if (field == "_id" || indexed_.ordered.contains(field))
            add_ordered(filter, field, all);
        else if (field.size() <= kMaxFieldBytes)
            add_inverted(filter, field, array != nullptr, all);
    }

    void add_alternatives(const DocumentFilter& filter, const std::string* array, Sql& sql) {
        Sql any;
        for (const DocumentFilter& child : filter.children) {
            const Sql alternative = conjunction(child, array);
            if (alternative.empty()) return;
            any.separate(" OR ").add(alternative);
        }
        if (!any.empty()) sql.separate(" AND ").add("(").add(any).add(")");
    }

    static void add_ordered(const DocumentFilter& filter, const std::string& field,
                            Conjunction& all) {
        if (filter.kind == Kind::kIn && filter.values.size() == 1)
            return add_comparison(field, " = ", stored_key(field, filter.values[0]), all.sql);
        if (filter.kind == Kind::kIn)
            all.sql.separate(" AND ").add(
                compose("{} = ANY ({})", ordered_key_sql(field), key_array(field, filter.values)));
        if (!filter.is_range()) return;
        KeyBounds& bounds = all.bounds[field];
        std::string key = stored_key(field, filter.values[0]);
        if (field != "_id") {
            // Only values of the operand's type match. No key is a prefix of another, so a longer or shorter key
            // excludes the operand and nothing else.
            bounds.at_least(std::string(1, key[0]));
            bounds.at_most(std::string(1, static_cast<char>(key[0] + 1)));
            if (filter.kind == Kind::kGreater) key += '\0';
            if (filter.kind == Kind::kLess && key.back() == '\0') key.pop_back();
        }
        if (filter.kind == Kind::kLess || filter.kind == Kind::kLessEqual)
            bounds.at_most(std::move(key));
        else
            bounds.at_least(std::move(key));
    }

    void add_inverted(const DocumentFilter& filter, const std::string& field, bool is_in_element,
                      Conjunction& all) {
        const bool has_position = std::ranges::any_of(
            filter.path, [](const FieldPathStep& step) { return step.position.has_value(); });
        const bool tests_elements =
            filter.kind == Kind::kElementValue || filter.kind == Kind::kElementFields;
        if (tests_elements && !has_position && !filter.path.empty())
            return add(filter.children[0], &field, all);
        const std::vector<JsonbView>& values = filter.values;
        if (filter.kind != Kind::kIn || values.empty() ||
            !std::ranges::all_of(values, &JsonbView::is_scalar))
            return;
        // Null, which sorts first, also matches a missing field.
        const bool is_plain = !has_position && values[0].kind() != JsonKind::kNull;
        if (indexed_.multikey.contains(field) && (is_plain || !is_in_element))
            all.sql.separate(" AND ").add(
                compose("{} && {}::bytea[]", multikey_sql(field), key_array(field, values)));
        else if (indexed_.has_wildcard && is_plain && values.size() <= kMaxConditions)
            all.sql.separate(" AND ").add(
                compose("doc @@ {}::jsonpath", Sql().parameter(wildcard_predicate(field, values))));
    }

    const IndexedFields& indexed_;
    std::size_t conditions_ = 0;
};

}  // namespace

Sql index_conditions(const DocumentFilter& filter, const IndexedFields& indexed,
                     FieldBounds bounds) {
    return IndexConditionBuilder(indexed).conjunction(filter, nullptr, std::move(bounds));
}

}  // namespace aerolith::api::collections
