#pragma once

#include <string>

#include "catalog/catalog.h"

namespace aerolith {

class Backend;

/// SQL that would make the index again. `pretty` leaves out redundant parentheses and schemas.
std::string index_definition(Backend& session, const RelationDescriptor& table,
                             const IndexDescriptor& index, bool pretty);
/// "PRIMARY KEY (a, b)", "CHECK ((a > 0))".
std::string constraint_definition(Backend& session, const RelationDescriptor& table,
                                  const ConstraintDescriptor& constraint, bool pretty);
/// "RANGE (a, lower(b))". REQUIRES: the table is partitioned.
std::string partition_key_definition(Backend& session, const RelationDescriptor& table);
/// "CREATE RULE ...;"
std::string rule_definition(Backend& session, const RelationDescriptor& table,
                            const RuleDescriptor& rule);
/// "name=value" as WITH (...) takes it: values that are no plain words are quoted.
std::string option_list(const std::vector<std::string>& options);

}  // namespace aerolith
