#pragma once

#include <string>

#include "catalog/catalog.h"

namespace aerolith {

class CatalogView;

/// Returns the CREATE INDEX statement for `index`. `pretty` omits redundant parentheses and schema names.
Result<std::string> index_definition(CatalogView& session, const RelationDescriptor& table,
                                     const IndexDescriptor& index, bool pretty);
/// Returns the SQL of a constraint, such as "PRIMARY KEY (a, b)" or "CHECK ((a > 0))".
Result<std::string> constraint_definition(CatalogView& session, const RelationDescriptor& table,
                                          const ConstraintDescriptor& constraint, bool pretty);
/// Returns the partition key, such as "RANGE (a, lower(b))".
/// REQUIRES: the table is partitioned.
Result<std::string> partition_key_definition(CatalogView& session, const RelationDescriptor& table);
/// Returns the CREATE RULE statement for `rule`, with a final semicolon.
Result<std::string> rule_definition(CatalogView& session, const RelationDescriptor& table,
                                    const RuleDescriptor& rule, bool pretty);
/// Formats "name=value" options as a list for WITH (...). Quotes values that are not plain identifiers.
std::string option_list(const std::vector<std::string>& options);

}  // namespace aerolith
