#pragma once

#include "catalog/descriptors.h"

namespace aerolith {

/// The privileges on a setting (GRANT ... ON PARAMETER). The name is in lower case, and the owner is the bootstrap role.
struct ParameterAclDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'Q';
    static constexpr Oid kCatalog = 6243;  // pg_parameter_acl
    static constexpr std::string_view kWords = "parameter";

    std::vector<Oid> needs() const { return {}; }
    void visit_oids(auto&&) {}
    void map_fields(auto&) {}
};

}  // namespace aerolith
