#include <algorithm>

#include "catalog/index_methods.h"
#include "ddl/catalog/catalog_view.h"
#include "session/session_function.h"

namespace aerolith {
namespace {

bool is_among(std::string_view name, std::initializer_list<std::string_view> names) {
    return std::ranges::find(names, name) != names.end();
}

Value no_answer() {
    return Value::null({type_oid::kBool});
}

/// Returns true if the index's declared access method does not have `property`.
bool lacks(const IndexDescriptor& index, std::string_view property) {
    if (const IndexKind& kind = kind_of(index); !kind.is_ordered && !uses_zone_maps(index))
        return !(property == "bitmap_scan" && kind.search) &&
               !(property == "index_scan" &&
                 (kind.nearest_scan || (kind.distance_search && !kind.search)));
    const bool is_hash = index.method == "hash", is_brin = index.method == "brin";
    if (is_among(property, {"asc", "desc", "nulls_first", "nulls_last", "orderable", "returnable",
                            "search_array", "clusterable"}))
        return is_hash || is_brin;
    if (property == "search_nulls") return is_hash;
    return is_brin && is_among(property, {"index_scan", "backward_scan"});
}

/// INCLUDE columns have no order and cannot be searched.
Value property_of_included(std::string_view property) {
    if (property == "returnable") return Value::boolean(true);
    return is_among(property, {"orderable", "distance_orderable"}) ? Value::boolean(false)
                                                                   : no_answer();
}

Value property_of_key(const IndexColumn& column, std::string_view property) {
    if (property == "asc") return Value::boolean(!column.descending);
    if (property == "desc") return Value::boolean(column.descending);
    if (property == "nulls_first") return Value::boolean(column.nulls_first);
    if (property == "nulls_last") return Value::boolean(!column.nulls_first);
    if (property == "distance_orderable") return Value::boolean(false);
    return is_among(property, {"orderable", "returnable", "search_array", "search_nulls"})
               ? Value::boolean(true)
               : no_answer();
}

Result<Value> column_property(CatalogView& session, const std::vector<Value>& arguments) {
    const auto [table, index] = session.catalog().listed_index(oid_at(arguments, 0));
    const std::int32_t number = arguments[1].as<std::int32_t>();
    const auto property = arguments[2].as<std::string_view>();
    if (!index || number < 1) return no_answer();
    const auto at = static_cast<std::size_t>(number) - 1;
    if (at < index->columns.size()) {
        Value answer = property_of_key(index->columns[at], property);
        return !answer.is_null() && lacks(*index, property) ? Value::boolean(false) : answer;
    }
    return at < index->columns.size() + index->included.size() ? property_of_included(property)
                                                               : no_answer();
}

Result<Value> index_property(CatalogView& session, const std::vector<Value>& arguments) {
    const auto [table, index] = session.catalog().listed_index(oid_at(arguments, 0));
    const auto property = arguments[1].as<std::string_view>();
    const bool is_known =
        index && is_among(property, {"clusterable", "index_scan", "bitmap_scan", "backward_scan"});
    return is_known ? Value::boolean(!lacks(*index, property)) : no_answer();
}

Result<Value> method_property(const std::vector<Value>& arguments) {
    const bool is_known =
        is_among(arguments[1].as<std::string_view>(),
                 {"can_order", "can_unique", "can_multi_col", "can_exclude", "can_include"});
    return is_known ? Value::boolean(true) : no_answer();
}

constexpr FunctionSpec kIndexFunctions[] = {
    stable_call<column_property>(
        638, "pg_index_column_has_property(regclass, integer, text) -> boolean"),
    stable_call<index_property>(637, "pg_index_has_property(regclass, text) -> boolean"),
    stable_call<method_property>(636, "pg_indexam_has_property(oid, text) -> boolean"),
};

}  // namespace

std::span<const FunctionSpec> index_property_functions() {
    return kIndexFunctions;
}

}  // namespace aerolith
