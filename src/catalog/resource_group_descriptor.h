#pragma once

#include "catalog/descriptors.h"
#include "catalog/stored_field.h"

namespace aerolith {

/// A resource group. It has no owner: only superusers change it. See resource_groups.h.
struct ResourceGroupDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'g';
    static constexpr Oid kCatalog = 15870;  // aerolith.resource_groups
    static constexpr std::string_view kWords = "resource group";

    std::vector<std::string> options;  // "name=value", for the values that differ from the default

    std::vector<Oid> needs() const { return {}; }
    void visit_oids(auto&&) {}
    void map_fields(auto& mapper) { STORED_FIELD(options); }
};

}  // namespace aerolith
