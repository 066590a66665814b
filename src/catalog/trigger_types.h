#pragma once

#include "common/oid.h"

namespace aerolith {

/// The pseudo-types that trigger functions and event trigger functions return.
inline constexpr Oid kTriggerType = 2279, kEventTriggerType = 3838;

/// aerolith.document_version_trigger(), which counts every update of a row, whether or not it changes a value.
inline constexpr Oid kDocumentVersionTrigger = 15507;

}  // namespace aerolith
