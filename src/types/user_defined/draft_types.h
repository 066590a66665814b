#pragma once

#include <map>
#include <memory>

#include "types/type_info.h"

namespace aerolith {

struct RegisteredType;

/// The row types that a transaction has changed but not yet committed. While one of its statements runs (see
/// StatementUse), find_type() returns these instead of the published types.
struct DraftTypes {
    std::map<Oid, std::shared_ptr<const RegisteredType>> by_oid;
};

}  // namespace aerolith
