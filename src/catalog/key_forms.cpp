#include "catalog/key_forms.h"

#include "catalog/operator_classes/operator_class.h"
#include "catalog/spatial/spatial_key.h"
#include "types/text/collation.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

using KeyForm = IndexColumn::Form;

bool is_collatable_text(Type type) {
    const Oid oid = base_type(type).oid;
    return oid == type_oid::kText || oid == type_oid::kVarchar || oid == type_oid::kBpchar;
}

/// Returns the collation in which queries most likely sort the column. For an expression this is a guess. A wrong guess
/// is harmless: a query in another collation cannot use the index for ordering.
const Collation* likely_collation(const IndexColumn& column, const RelationDescriptor& table) {
    if (!column.collation.empty()) return find_collation(column.collation);
    if (column.number > 0) return find_collation(table.column(column.number).collation);
    for (const std::int16_t number : own_columns(column.expression))
        if (number > 0 && !table.column(number).collation.empty())
            return find_collation(table.column(number).collation);
    return nullptr;
}

bool has_term_class(IndexColumn column) {
    column.form = KeyForm::kTerms;
    const Result<const OperatorClass*> found = operator_class_of(column);
    return found.ok() && ((*found)->method == "gist" || *found == &kTsVectorOps);
}

std::string version_of(const std::string& name) {
    const Collation* collation = find_collation(name);
    return collation ? collation_version(*collation) : std::string();
}

}  // namespace

void choose_key_forms(IndexDescriptor& index, const RelationDescriptor& table,
                      std::span<const std::string> excluding) {
    const bool has_terms = index.method == "gist" && excluding.empty() && index.included.empty() &&
                           std::ranges::all_of(index.columns, has_term_class);
    for (std::size_t i = 0; i < index.columns.size(); ++i) {
        IndexColumn& column = index.columns[i];
        column.form = has_terms ? KeyForm::kTerms : KeyForm::kPlain;
        column.sort_collation.clear();
        if ((index.method == "gist" || index.method == "spgist") &&
            spatial_family(column.type.oid) &&
            (excluding.empty() || excluding[i] != "=" || !type_info(column.type.oid).encode_key))
            column.form = KeyForm::kSpatial;
        // The primary key is also the row key, whose encoding must not depend on the ICU version.
        if (index.method != "btree" || index.primary || !column.operator_class.empty() ||
            !is_collatable_text(column.type))
            continue;
        if (const Collation* collation = likely_collation(column, table);
            collation && !collation->locale.empty()) {
            column.form = KeyForm::kCollated;
            column.sort_collation = collation->name;
        }
    }
    refresh_collation_versions(index);
}

void refresh_collation_versions(IndexDescriptor& index) {
    for (IndexColumn& column : index.columns)
        column.collation_version =
            column.form == KeyForm::kCollated ? version_of(column.sort_collation) : std::string();
}

Status check_collation_versions(const IndexDescriptor& index) {
    for (const IndexColumn& column : index.columns) {
        if (column.form != KeyForm::kCollated) continue;
        const std::string version = version_of(column.sort_collation);
        if (version == column.collation_version && !version.empty()) continue;
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "index \"{}\" was built with another version of collation \"{}\"", index.name,
                     column.sort_collation)
            .detail(fmt::format("The index has version {}, and this server has {}.",
                                column.collation_version, version.empty() ? "none" : version))
            .hint("Rebuild the index with REINDEX, or drop it.");
    }
    return {};
}

void append_formed_key(const IndexColumn& column, Datum value, std::string& out) {
    if (column.form == KeyForm::kSpatial)
        return SpatialKey::of(extent_of(column.type.oid, value)).append_to(out);
    auto text = value.as<std::string_view>();
    if (base_type(column.type).oid == type_oid::kBpchar)
        text = text.substr(0, text.find_last_not_of(' ') + 1);
    // A sort key ends with its only zero byte. The string that follows breaks ties between equal sort keys.
    append_binary_sort_key(*find_collation(column.sort_collation), text, out).value();
    type_info(type_oid::kText).encode_key(Datum::of<std::string_view>(text), out);
}

}  // namespace aerolith
