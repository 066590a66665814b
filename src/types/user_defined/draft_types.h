#pragma once

#include <map>

#include "types/type_info.h"

namespace aerolith {

/// The row types that a transaction has changed but not yet committed. While one of its statements runs (see
/// StatementUse), find_type() returns these instead of the published types.
struct DraftTypes {
    std::map<Oid, const TypeInfo*> by_oid;

    bool operator<(const DraftTypes& other) const { return by_oid < other.by_oid; }
};

/// Finishes initializing an uncommitted version of a type, as publish_type() does, but does not register it for
/// find_type().
std::unique_ptr<const TypeInfo> draft_type(std::unique_ptr<TypeInfo> type);

}  // namespace aerolith
