#pragma once

#include <string>
#include <string_view>

#include "common/error.h"
#include "types/text/encoding.h"

namespace aerolith {

/// Appends an ErrorResponse, or a NoticeResponse for severities below ERROR. `statement` is the text to which the error
/// position refers. If the diagnostic cannot be converted to the client's encoding, the conversion error is sent
/// instead.
void append_diagnostic(std::string& out, const Diagnostic& diagnostic, const Encoding& encoding,
                       std::string_view statement = {});

}  // namespace aerolith
