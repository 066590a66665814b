#pragma once

#include "storage/ordered_store.h"

namespace aerolith {

using ForgetRows = std::function<void(const KeySpan&)>;

/// The store for who writes rows otherwise than by applying commits, as when they come from another
/// node: what is kept in memory of the rows that he has written to is forgotten. `store` outlives it.
std::unique_ptr<OrderedStore> watch_store(OrderedStore& store, ForgetRows forget);

}  // namespace aerolith
