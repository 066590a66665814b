#pragma once

#include <unicode/coll.h>

#include <string>
#include <string_view>

#include "common/result.h"

// An ICU call cannot be interrupted, and some take more than linear time. These functions keep collation stoppable.
namespace aerolith {

/// Texts up to this size may be passed to ICU as they are.
inline constexpr std::size_t kShortCollatedBytes = 2000;

/// Returns ICU's sort key of a text of any size, with its terminator, or an empty string if ICU fails. Has stop points.
/// Like the Stream-Safe Text Process of UAX #15, it splits a run of combining marks, but only after each 1,000.
std::string long_sort_key(const icu::Collator& collator, std::string_view text);

/// Fails with 54000 if building a collator from these tailoring rules could take more than about a second.
Status check_tailoring_size(std::string_view rules);

}  // namespace aerolith
