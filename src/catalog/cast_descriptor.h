#pragma once

#include "catalog/descriptors.h"
#include "catalog/stored_field.h"
#include "functions/function.h"

namespace aerolith {

/// Returns the name under which the catalog indexes a cast.
inline std::string cast_name(Oid source, Oid target) {
    return std::to_string(source) + " " + std::to_string(target);
}

/// A user-defined cast. It has no schema and no owner; its name is cast_name().
struct CastDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'c';
    static constexpr Oid kCatalog = 2605;  // pg_cast

    CastSpec spec{};

    std::vector<Oid> needs() const { return {spec.source, spec.target, spec.function}; }
    void visit_oids(auto&& visit) {
        visit(spec.source, spec.target, spec.function);
        name = cast_name(spec.source, spec.target);
    }
    void map_fields(auto& mapper) { STORED_FIELD(spec); }
};

}  // namespace aerolith
