#pragma once

#include "catalog/virtual_table.h"

namespace aerolith {

/// Makes the rows of a table that has the same ones in every database (see cmake/postgresql); null:
/// it is none.
using RowProducer = Status (*)(SystemViewContext& context, const VirtualTable::Emit& emit);
RowProducer fixed_rows_of(std::string_view schema, std::string_view table);

/// PostgreSQL's OID of an access method, by its name.
Oid access_method(std::string_view name);
/// The operator class that an index of a method has for a type; invalid: none.
Oid default_operator_class(Oid method, Oid type);
Oid operator_class_named(Oid method, std::string_view name);

}  // namespace aerolith
