#pragma once

#include <string>
#include <string_view>

#include "types/text/encoding.h"
#include "types/type_info.h"

namespace aerolith {

/// An encoding conversion: encode_text() for data sent to a client, or decode_text() for data received from one.
using TextConversion = Status (*)(const Encoding&, std::string_view, std::string&);

/// Appends the binary wire value `wire` to `out`, converting the encoding of all text in it, including array elements
/// and record fields. Malformed input is copied unchanged, so that the type's receive function reports the error.
Status convert_wire_value(TextConversion convert, const Encoding& encoding, const TypeInfo& type,
                          std::string_view wire, std::string& out);

}  // namespace aerolith
