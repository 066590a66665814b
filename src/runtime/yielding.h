#pragma once

namespace aerolith {

/// Set while a fiber that has yielded is posted again, which is the last that its task does: the
/// thread is about to be free for it. Waking another would move the fiber from core to core.
inline thread_local bool is_yielding = false;

}  // namespace aerolith
