#pragma once

#include "catalog/virtual_table.h"

namespace aerolith {

/// A function that emits the rows of a system table.
using ViewProducer = Status (*)(SystemViewContext& context, const VirtualTable::Emit& emit);
/// Returns the producer of a table whose rows are the same in every database (see cmake/postgresql), or nullptr for any
/// other table.
ViewProducer fixed_rows_of(std::string_view schema, std::string_view table);

/// Returns PostgreSQL's OID for the named access method, or kInvalidOid if it is unknown.
Oid access_method(std::string_view name);
/// Returns the default operator class of an access method for `type`, or kInvalidOid if there is none.
Oid default_operator_class(Oid method, Oid type);
/// Returns the OID of the named operator class of an access method, or kInvalidOid if there is none.
Oid operator_class_named(Oid method, std::string_view name);

}  // namespace aerolith
