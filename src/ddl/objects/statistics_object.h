#pragma once

#include "ddl/statement_context.h"

namespace aerolith {

/// Returns copies of the statistics objects of `table`, in OID order.
std::vector<StatisticsDescriptor> statistics_objects(Oid table, const Catalog& catalog);

/// Implements LIKE ... INCLUDING STATISTICS. REQUIRES: `table` is stored, and has all columns of `model`.
Status copy_statistics_objects(const RelationDescriptor& model, const RelationDescriptor& table,
                               bool with_comments, StatementContext& context);

}  // namespace aerolith
