#pragma once

#include "ddl/catalog/catalog_view.h"
#include "ddl/objects/addresses.h"

/// Descriptions of the objects that are compiled into the server and have no descriptor in the catalog.
namespace aerolith {

/// Returns a descriptor that matches the pg_proc row of a built-in function, or nullopt for any other OID.
std::optional<FunctionDescriptor> built_in_descriptor(Oid function);

/// Returns the text of pg_describe_object() for a built-in function, a system table or one of its columns, or an access
/// method of an extension. Returns an empty string for any other object. Reads only the numbers of `address`.
std::string describe_built_in(const ObjectAddress& address, CatalogView& session);

/// Returns the help text of a built-in object of the named system catalog, or an empty string. These texts are not in
/// pg_description, because drivers scan that table for every column that they describe.
std::string built_in_summary(Oid object, std::string_view catalog_name);

}  // namespace aerolith
