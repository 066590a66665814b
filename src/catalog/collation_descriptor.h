#pragma once

#include "catalog/descriptors.h"
#include "catalog/stored_field.h"
#include "types/text/collation.h"

namespace aerolith {

/// A user-defined collation.
struct CollationDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'k';
    static constexpr Oid kCatalog = 3456;  // pg_collation
    static constexpr std::string_view kWords = "collation";

    char provider = 'c';  // pg_collation.collprovider: c libc, i ICU, b builtin
    std::string locale;   // as the user wrote it; see LocaleOptions
    std::string ctype;    // LC_CTYPE, if it was given separately
    std::string rules;    // see collation_rules()
    std::string version;  // pg_collation.collversion; each index records its own

    static bool is_built_in(std::string_view sql_name) {
        return find_built_in_collation(sql_name) != nullptr;
    }
    /// Returns the argument for find_collation(). It does not change when the collation is renamed.
    std::string key() const { return std::to_string(oid) + ":" + rules; }
    std::vector<Oid> needs() const { return {}; }
    void visit_oids(auto&&) {}
    void map_fields(auto& mapper) {
        STORED_FIELD(provider), STORED_FIELD(locale), STORED_FIELD(rules), STORED_FIELD(version);
        STORED_FIELD(ctype);
    }
};

/// Returns the error 42704 for a collation that does not exist.
inline Error no_such_collation(std::string_view name) {
    return error(SqlState::kUndefinedObject,
                 "collation \"{}\" for encoding \"UTF8\" does not exist", name);
}

}  // namespace aerolith
