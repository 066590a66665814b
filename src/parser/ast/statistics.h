#pragma once

#include "parser/ast/dml.h"
#include "parser/ast/object.h"

namespace aerolith::ast {

struct CreateStatisticsStatement : StatementOf<StatementKind::kCreateStatistics> {
    ObjectName name;  ///< Empty if the server chooses the name.
    bool if_not_exists = false;
    List<Identifier> kinds;
    List<IndexElement> keys;  ///< Each has only a column or an expression.
    RelationName table;
};

/// ALTER STATISTICS ... SET STATISTICS
struct AlterStatisticsStatement : StatementOf<StatementKind::kAlterStatistics> {
    ObjectReference object;
    bool if_exists = false;
    std::int64_t target = -1;
};

}  // namespace aerolith::ast
