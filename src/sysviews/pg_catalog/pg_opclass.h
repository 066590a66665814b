#pragma once

#include "catalog/catalog.h"

namespace aerolith {

/// An operator class that comes with an extension, alone in a family of its name.
struct ExtensionClass {
    std::string_view extension, method, name;
    Oid oid = kInvalidOid;
    Oid type = kInvalidOid;  // invalid: the extension's
    bool is_default = true;

    Oid family() const { return oid + 50; }
};

std::vector<ExtensionClass> classes_of(const ExtensionDescriptor& extension);
/// pg_index.indclass of a column; invalid: none is listed.
Oid listed_class(const IndexColumn& column, std::string_view method, const Catalog& catalog);
bool is_of_extension(Oid operator_class);

}  // namespace aerolith
