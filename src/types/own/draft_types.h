#pragma once

#include <map>

#include "types/type_info.h"

namespace aerolith {

/// Row types as a transaction has changed them. For its statements (StatementUse) find_type() gives
/// these in place of the published ones.
struct DraftTypes {
    std::map<Oid, const TypeInfo*> by_oid;

    bool operator<(const DraftTypes& other) const { return by_oid < other.by_oid; }
};

/// Completes a type as publish_type() does, without making it known.
std::unique_ptr<const TypeInfo> draft_type(std::unique_ptr<TypeInfo> type);

}  // namespace aerolith
