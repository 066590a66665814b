#pragma once

#include <string>

#include "catalog/catalog.h"

namespace aerolith {

class Backend;

/// SQL that would make the index again. `pretty` leaves out redundant parentheses and schemas.
Result<std::string> index_definition(Backend& session, const RelationDescriptor& table,
                                     const IndexDescriptor& index, bool pretty);
/// "PRIMARY KEY (a, b)", "CHECK ((a > 0))".
Result<std::string> constraint_definition(Backend& session, const RelationDescriptor& table,
                                          const ConstraintDescriptor& constraint, bool pretty);
/// "RANGE (a, lower(b))". REQUIRES: the table is partitioned.
Result<std::string> partition_key_definition(Backend& session, const RelationDescriptor& table);
/// "CREATE RULE ...;"
Result<std::string> rule_definition(Backend& session, const RelationDescriptor& table,
                                    const RuleDescriptor& rule, bool pretty);
/// "name=value" as WITH (...) takes it: values that are no plain words are quoted.
std::string option_list(const std::vector<std::string>& options);

}  // namespace aerolith
