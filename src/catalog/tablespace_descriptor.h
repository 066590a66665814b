#pragma once

#include "catalog/descriptors.h"
#include "catalog/stored_field.h"

namespace aerolith {

/// The OIDs of pg_default and pg_global, which have no descriptors.
inline constexpr Oid kDefaultTablespace = 1663, kGlobalTablespace = 1664;

/// A tablespace. It is only a label with privileges: all rows are stored in the data directory.
struct TablespaceDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'T';
    static constexpr Oid kCatalog = 1213;  // pg_tablespace
    static constexpr std::string_view kWords = "tablespace";

    std::string location;
    std::vector<std::string> options;  // "name=value"

    std::vector<Oid> needs() const { return {}; }
    void visit_oids(auto&&) {}
    void map_fields(auto& mapper) { STORED_FIELD(location), STORED_FIELD(options); }
};

}  // namespace aerolith
