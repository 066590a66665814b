#pragma once

#include "catalog/descriptors.h"
#include "catalog/stored_field.h"

namespace aerolith {

/// A user-defined encoding conversion. Its function is a built-in one, so it converts like the built-in conversion.
struct ConversionDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'V';
    static constexpr Oid kCatalog = 2607;  // pg_conversion
    static constexpr std::string_view kWords = "conversion";

    std::int32_t source = 0, target = 0;  // Encoding::number
    Oid function = kInvalidOid;
    bool is_default = false;

    std::vector<Oid> needs() const { return {}; }
    void visit_oids(auto&&) {}
    void map_fields(auto& mapper) {
        STORED_FIELD(source), STORED_FIELD(target), STORED_FIELD(function);
        STORED_FIELD(is_default);
    }
};

}  // namespace aerolith
