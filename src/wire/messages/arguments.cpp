#include "wire/messages/arguments.h"

#include "types/text/utf8.h"
#include "wire/protocol/row_encoder.h"

namespace aerolith {
namespace {

/// A value in an encoding other than UTF-8 is converted later, when its type is known.
Result<Session::ParameterValue> read_argument(MessageReader& body, ValueFormat format,
                                              const Encoding& encoding) {
    std::int32_t length = TRY(body.int32());
    Session::ParameterValue value{.format = format};
    if (length == -1) return value;
    // A negative length wraps around to a size that no message can hold.
    value.bytes = TRY(body.bytes(static_cast<std::uint32_t>(length)));
    if (format == ValueFormat::kText && encoding.is_utf8()) TRY(check_utf8(*value.bytes));
    return value;
}

}  // namespace

Result<ValueFormat> read_format(MessageReader& body) {
    std::int16_t code = TRY(body.int16());
    if (code == 0 || code == 1) return static_cast<ValueFormat>(code);
    return error(SqlState::kInvalidParameterValue, "unsupported format code: {}", code);
}

Result<std::vector<ValueFormat>> read_formats(MessageReader& body) {
    auto count = static_cast<std::uint16_t>(TRY(body.int16()));
    std::vector<ValueFormat> formats;
    formats.reserve(count);
    for (std::size_t i = 0; i < count; ++i) formats.push_back(TRY(read_format(body)));
    return formats;
}

Result<std::vector<Session::ParameterValue>> read_arguments(MessageReader& body, std::size_t count,
                                                            const std::vector<ValueFormat>& formats,
                                                            const Encoding& encoding) {
    std::vector<Session::ParameterValue> arguments;
    arguments.reserve(count);
    for (std::size_t i = 0; i < count; ++i)
        arguments.push_back(TRY(read_argument(body, format_of_column(formats, i), encoding)));
    return arguments;
}

Result<ParseMessage> read_parse(MessageReader& body) {
    ParseMessage parse;
    parse.statement = TRY(body.text());
    parse.sql = TRY(body.text());
    for (auto count = static_cast<std::uint16_t>(TRY(body.int16())); count > 0; --count)
        parse.parameter_types.push_back(static_cast<Oid>(TRY(body.int32())));
    TRY(body.finish());
    return parse;
}

Result<BindMessage> read_bind(MessageReader& body, const Encoding& encoding) {
    std::string_view portal = TRY(body.text());
    std::string_view statement = TRY(body.text());
    std::vector<ValueFormat> formats = TRY(read_formats(body));
    auto count = static_cast<std::uint16_t>(TRY(body.int16()));
    if (formats.size() > 1 && formats.size() != count) {
        return error(SqlState::kProtocolViolation,
                     "bind message has {} parameter formats but {} parameters", formats.size(),
                     count);
    }
    std::vector<Session::ParameterValue> parameters =
        TRY(read_arguments(body, count, formats, encoding));
    std::vector<ValueFormat> result_formats = TRY(read_formats(body));
    TRY(body.finish());
    return BindMessage{portal, statement, std::move(parameters), std::move(result_formats)};
}

}  // namespace aerolith
