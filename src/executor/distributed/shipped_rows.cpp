#include "executor/distributed/shipped_rows.h"

#include "executor/distributed/rows_codec.h"

namespace aerolith {

Status ShippedRows::run(PushTarget& target) {
    if (!context_.statement.shipped || node_.number >= context_.statement.shipped->size())
        return Error(SqlState::kProtocolViolation,
                     "plan fragment from another node is missing its input rows");
    return push_chunks((*context_.statement.shipped)[node_.number], node_.types, target);
}

}  // namespace aerolith
