#pragma once

namespace aerolith {

class StatementMeter;

/// The meter of the calling thread. Only for the meter itself and operator new: other code calls
/// StatementMeter::running(), because a fiber may move to another thread.
inline constinit thread_local StatementMeter* running_meter = nullptr;

}  // namespace aerolith
