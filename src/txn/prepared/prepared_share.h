#pragma once

#include "common/oid.h"
#include "common/result.h"

namespace aerolith {

class MvccStore;

/// Fails with 53200 if `owner` has its fair share of the `slots` for prepared transactions, or of the memory for their
/// locks, which every future leader needs as well.
Status check_prepared_share(MvccStore& store, Oid owner, std::size_t slots);

}  // namespace aerolith
