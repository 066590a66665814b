#pragma once

namespace aerolith {

/// Calls install_feature() for the built-in implementations of the interfaces in Feature, and for each feature of
/// list.def. A program must call it once, before it starts a thread.
void install_all_features();

}  // namespace aerolith
