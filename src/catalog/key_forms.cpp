#include "catalog/key_forms.h"

#include "catalog/operator_classes/operator_class.h"
#include "catalog/spatial/spatial_class.h"
#include "catalog/spatial/spatial_key.h"
#include "functions/text/collation_key.h"
#include "types/range/range_type_info.h"
#include "types/range/user_range.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

using KeyForm = IndexColumn::Form;

bool has_term_class(IndexColumn column) {
    column.form = KeyForm::kTerms;
    const Result<const OperatorClass*> found = operator_class_of(column);
    return found.ok() && ((*found)->method == "gist" || *found == &kTsVectorOps);
}

std::string version_of(const IndexColumn& column) {
    return KeyRule::parse(column.sort_collation).version() +
           range_collation_versions(column.type.oid);
}

}  // namespace

void choose_key_forms(IndexDescriptor& index, std::span<const std::string> excluding) {
    const bool has_terms = index.method == "gist" && excluding.empty() && index.included.empty() &&
                           std::ranges::all_of(index.columns, has_term_class);
    for (std::size_t i = 0; i < index.columns.size(); ++i) {
        IndexColumn& column = index.columns[i];
        column.form = has_terms ? KeyForm::kTerms : KeyForm::kPlain;
        column.sort_collation.clear();
        column.collation_version.clear();
        const bool is_unordered_brin =
            index.method == "brin" && !type_info(column.type.oid).encode_key;
        if ((index.method == "gist" || index.method == "spgist" || is_unordered_brin) &&
            spatial_class_of(column.type.oid) &&
            (excluding.empty() || excluding[i] != "=" || !type_info(column.type.oid).encode_key))
            column.form = KeyForm::kSpatial;
        // Only the spatial form can represent values that have no key encoding.
        if (!type_info(column.type.oid).encode_key && column.form == KeyForm::kPlain &&
            index.method != "gin" &&
            (column.user_class || find_range_type(base_type(column.type).oid)))
            column.form = KeyForm::kSpatial;
    }
}

void use_key_rule(IndexColumn& column, const KeyRules& rules, bool needs_order) {
    if (!rules.equality.empty()) {
        column.form = KeyForm::kComparisonKey;
        column.sort_collation = rules.equality;
    } else if (needs_order && !rules.order.empty()) {
        column.form = KeyForm::kCollated;
        column.sort_collation = rules.order;
    }
    column.collation_version = version_of(column);
}

void refresh_collation_versions(IndexDescriptor& index) {
    for (IndexColumn& column : index.columns) column.collation_version = version_of(column);
}

Status check_collation_versions(const IndexDescriptor& index) {
    for (const IndexColumn& column : index.columns) {
        if (!has_collated_keys(column) && column.collation_version.empty()) continue;
        const std::string version = version_of(column);
        if (version == column.collation_version && !version.empty()) continue;
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "index \"{}\" was built with another version of {}", index.name,
                     column.sort_collation.empty()
                         ? "the collation of type " + format_type(column.type)
                         : fmt::format("collation \"{}\"", column.sort_collation))
            .detail(fmt::format("The index has version {}, and this server has {}.",
                                column.collation_version, version.empty() ? "none" : version))
            .hint("Rebuild the index with REINDEX, or drop it.");
    }
    return {};
}

void append_formed_key(const IndexColumn& column, Datum value, std::string& out) {
    if (column.form == KeyForm::kOpaque) return;
    if (column.form == KeyForm::kSpatial)
        return SpatialKey::of(extent_of(column.type.oid, value)).append_to(out);
    const Oid type = column.type.oid;
    // A range type applies its own collation.
    if (column.sort_collation.empty()) return type_info(type).encode_key(value, out);
    const auto bytes = value.as<std::string_view>();
    std::string buffer;
    if (column.form == KeyForm::kCollated && is_collatable_string(type)) {
        // A sort key ends with its only zero byte. The string that follows breaks ties between equal sort keys.
        const std::string_view text = sorted_text(type, bytes, buffer);
        append_binary_sort_key(*find_collation(column.sort_collation), text, out).value();
        return type_info(type_oid::kText).encode_key(Datum::of<std::string_view>(text), out);
    }
    map_strings(type, bytes, KeyRule::parse(column.sort_collation), append_comparison_key, buffer)
        .value();
    type_info(type).encode_key(Datum::of<std::string_view>(buffer), out);
}

}  // namespace aerolith
