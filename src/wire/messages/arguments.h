#pragma once

#include <vector>

#include "session/session.h"
#include "types/text/encoding.h"
#include "wire/protocol/message_reader.h"

namespace aerolith {

/// Reads one format code of a Bind or FunctionCall message. Fails with 22023 unless it is 0 (text) or 1 (binary).
Result<ValueFormat> read_format(MessageReader& body);
/// Reads a 16-bit count followed by that many format codes.
Result<std::vector<ValueFormat>> read_formats(MessageReader& body);
/// Reads `count` length-prefixed parameter values. `formats` is empty (all text), has one entry for all values, or has
/// one entry per value.
Result<std::vector<Session::ParameterValue>> read_arguments(MessageReader& body, std::size_t count,
                                                            const std::vector<ValueFormat>& formats,
                                                            const Encoding& encoding);

/// The views are valid as long as the reader and the message.
struct ParseMessage {
    std::string_view statement, sql;
    std::vector<Oid> parameter_types;
};
Result<ParseMessage> read_parse(MessageReader& body);

/// The views are valid as long as the reader and the message.
struct BindMessage {
    std::string_view portal, statement;
    std::vector<Session::ParameterValue> parameters;
    std::vector<ValueFormat> result_formats;
};
Result<BindMessage> read_bind(MessageReader& body, const Encoding& encoding);

}  // namespace aerolith
