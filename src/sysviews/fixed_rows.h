#pragma once

#include "catalog/virtual_table.h"

namespace aerolith {

class RowBuilder;

/// Returns whether the table has rows that are the same in every database (see cmake/postgresql).
bool has_fixed_rows(const VirtualTable& table);
/// Emits those rows of the builder's table.
Status emit_fixed_rows(RowBuilder& row);

/// Returns PostgreSQL's OID for the named access method, or kInvalidOid if it is unknown.
Oid access_method(std::string_view name);
/// Returns the default operator class of an access method for `type`, or kInvalidOid if there is none.
Oid default_operator_class(Oid method, Oid type);
/// Returns the OID of the named operator class of an access method, or kInvalidOid if there is none.
Oid operator_class_named(Oid method, std::string_view name);

}  // namespace aerolith
