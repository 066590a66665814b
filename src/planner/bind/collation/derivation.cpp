#include "planner/bind/collation/derivation.h"

#include "catalog/object_lookup.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

/// Returns the type below all domains and arrays, or null if the type does not exist.
const TypeInfo* innermost_type(Oid type) {
    const TypeInfo* info = find_type(base_type({type}).oid);
    const bool is_array = info && (info->is_array() || info->element == type_oid::kRecord);
    return is_array ? innermost_type(info->element) : info;
}

}  // namespace

bool has_record_values(Oid type) {
    const TypeInfo* info = innermost_type(type);
    return info && (info->oid == type_oid::kRecord || info->kind == 'c');
}

bool has_collatable_values(Oid type) {
    const TypeInfo* info = innermost_type(type);
    return info && (info->collation != kInvalidOid || has_record_values(info->oid));
}

bool has_declared_collation(Oid type) {
    const TypeInfo* info = innermost_type(type);
    return domain_collation(type) ||
           (info && std::ranges::any_of(row_type_fields(*info), [](const RowTypeField& field) {
                return field.collation || has_declared_collation(field.type.oid);
            }));
}

std::string collation_sql_name(const Collation* collation, const Catalog& catalog) {
    return collation ? collation_head(collation->name, catalog).name : "default";
}

DerivedCollation DerivedCollation::of_type(Oid type) {
    if (!has_collatable_values(type)) return {};
    if (const Collation* declared = domain_collation(type)) return of_declaration(declared, type);
    const TypeInfo& info = *innermost_type(type);
    if (info.oid == type_oid::kName) return {Strength::kImplicit, find_built_in_collation("C")};
    DerivedCollation derived{Strength::kDefault};
    for (const RowTypeField& field : row_type_fields(info))
        derived.fields.push_back(of_declaration(field.collation, field.type.oid));
    return derived;
}

DerivedCollation DerivedCollation::of_declaration(const Collation* declared, Oid type) {
    if (!declared) return of_type(type);
    if (declared->provider == 'd') return {Strength::kDefault};
    return {Strength::kImplicit, declared};
}

DerivedCollation DerivedCollation::implicit() const {
    if (strength != Strength::kExplicit) return *this;
    return {collation ? Strength::kImplicit : Strength::kDefault, collation};
}

Status DerivedCollation::combine(const DerivedCollation& other, const Catalog& catalog,
                                 int location) {
    if (!fields.empty() || !other.fields.empty()) {
        if (fields.empty()) *this = other;
        for (std::size_t i = 0; i < std::min(fields.size(), other.fields.size()); ++i)
            TRY(fields[i].combine(other.fields[i], catalog, location));
        return {};
    }
    if (other.strength > strength) *this = other;
    if (other.strength < strength || strength < Strength::kImplicit) return {};
    if (strength == Strength::kImplicit) {
        if (!conflict) conflict = collation != other.collation ? other.collation : other.conflict;
        return {};
    }
    if (collation == other.collation) return {};
    return error(SqlState::kCollationMismatch,
                 "collation mismatch between explicit collations \"{}\" and \"{}\"",
                 collation_sql_name(collation, catalog),
                 collation_sql_name(other.collation, catalog))
        .at(location);
}

Status DerivedCollation::check_no_conflict(const Catalog& catalog) const {
    if (!conflict || conflict == collation) return {};
    return error(SqlState::kCollationMismatch,
                 "collation mismatch between implicit collations \"{}\" and \"{}\"",
                 collation_sql_name(collation, catalog), collation_sql_name(conflict, catalog))
        .hint(
            "You can choose the collation by applying the COLLATE clause to one or both "
            "expressions.");
}

}  // namespace aerolith
