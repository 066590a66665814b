#pragma once

#include <string>

#include "catalog/catalog.h"

namespace aerolith {

class CatalogView;

/// Returns a name, quoted as the session's settings require.
std::string shown_name(CatalogView& session, std::string_view name);
/// Returns the names of the columns with these `numbers`, separated by commas.
std::string shown_columns(CatalogView& session, const RelationDescriptor& table,
                          const std::vector<std::int16_t>& numbers);
/// Returns the name or the expression of an index column, without its options.
Result<std::string> index_column_text(CatalogView& session, const RelationDescriptor& table,
                                      const IndexColumn& column, bool pretty);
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
/// Returns the CREATE TRIGGER statement for `trigger`. `pretty` omits schemas that are in the search path.
Result<std::string> trigger_definition(CatalogView& session, const RelationDescriptor& table,
                                       const TriggerDescriptor& trigger, bool pretty);
/// Formats "name=value" options as a list for WITH (...). Quotes values that are not plain identifiers.
std::string option_list(const std::vector<std::string>& options);

}  // namespace aerolith
