#pragma once

#include "executor/foreign_keys/foreign_keys.h"

// Writes the SQL that compares one column of a key, for the queries that enforce a constraint.
namespace aerolith {

struct OperatorSpec;

/// Returns the equality operator of column `i` of a foreign or unique key if a user-defined class supplies it, or null.
const OperatorSpec* user_key_equality(const ForeignKeyUse& use, std::size_t i,
                                      const Catalog& catalog);
/// Returns the equality of column `i` of a foreign or unique key.
std::string key_equality(const ForeignKeyUse& use, std::size_t i, const Catalog& catalog);
/// Returns the cast to append to the referenced column `i` of a foreign key.
std::string referenced_cast(const ForeignKeyUse& use, std::size_t i, const Catalog& catalog);
/// Returns the cast to append to a referencing value of column `i`, where operator resolution would otherwise choose
/// another equality than that of the referenced key.
std::string referencing_cast(const ForeignKeyUse& use, std::size_t i, const Catalog& catalog);
/// Returns the COLLATE clause for comparing column `i`, or an empty string if it needs none. A foreign key compares
/// by the collation of the referenced column, unless only that of the referencing column is nondeterministic and
/// `is_referencing`, as in PostgreSQL.
std::string key_collate(const ForeignKeyUse& use, std::size_t i, bool is_referencing,
                        const Catalog& catalog);
/// Returns the operator that relates column `i` of a referencing and a referenced row: overlap for a period.
std::string key_relation(const ForeignKeyUse& use, std::size_t i, const Catalog& catalog);

}  // namespace aerolith
