#pragma once

#include "catalog/catalog.h"

namespace aerolith {

/// An operator class that an extension provides. It is the only member of an operator family with the same name.
struct ExtensionClass {
    std::string_view extension, method, name;
    Oid oid = kInvalidOid;
    Oid type = kInvalidOid;  // kInvalidOid: the type that the extension defines
    bool is_default = true;

    Oid family() const { return oid + 50; }
};

std::vector<ExtensionClass> classes_of(const ExtensionDescriptor& extension);
/// Returns the pg_index.indclass entry of an index column, or kInvalidOid if it has no listed operator class.
Oid listed_class(const IndexColumn& column, std::string_view method, const Catalog& catalog);
bool is_of_extension(Oid operator_class);

}  // namespace aerolith
