#pragma once

#include "catalog/index_kind.h"
#include "catalog/storage_parameter.h"

namespace aerolith {

/// An index access method as named in CREATE INDEX ... USING, with the capabilities that it has in PostgreSQL.
struct IndexMethod {
    std::string_view name;
    const IndexKind* kind = nullptr;
    /// The kinds that replace `kind` if the first column has the form kTerms or kOpaque.
    const IndexKind *kind_for_terms = kind, *kind_for_opaque = kind;
    const IndexKind* kind_for_zone_maps = kind;  ///< replaces `kind` if uses_zone_maps()
    bool can_order = false;  ///< supports ordering options such as DESC and NULLS FIRST
    bool can_unique = false;
    bool can_include = false;
    bool can_multi_column = false;
    /// For a method that pg_am lists only while an extension is installed: that extension, and the method's OID.
    std::string_view extension = {};
    Oid oid = kInvalidOid;
    std::vector<StorageParameter> parameters = {};  ///< the options of WITH (...)
};

/// Returns the access methods that are compiled into the server. Only install_feature() changes the list.
std::vector<IndexMethod>& index_methods();
/// Returns the access method, or null if it does not exist.
const IndexMethod* find_index_method(std::string_view name);
const IndexMethod& method_of(const IndexDescriptor& index);
/// Returns whether the index is a BRIN index that has no entries, because the zone maps of column segments serve it.
bool uses_zone_maps(const IndexDescriptor& index);
/// Returns the implementation of an index. It searches index_methods(), so do not call it for each row.
const IndexKind& kind_of(const IndexDescriptor& index);

}  // namespace aerolith
