#pragma once

#include "extensions/support/definitions.h"
#include "types/text/utf8.h"

// Support for types that are stored in their canonical text form, such as lquery.
namespace aerolith {

/// Sets the formats of such a type. `Parsed::parse(text)` validates the input, and text() of its result returns the
/// canonical form. The binary format is the version byte 1 followed by the text.
template <class Parsed>
void describe_parsed_text(TypeInfo& type) {
    type.parse = [](std::string_view text, std::int32_t, const FormatSettings&,
                    std::string& bytes) -> Result<Datum> {
        bytes += TRY(Parsed::parse(text)).text();
        return Datum();
    };
    type.print = [](Datum value, const FormatSettings&, std::string& out) {
        out += value.as<std::string_view>();
    };
    type.send = [](Datum value, std::string& out) {
        (out += '\1') += value.as<std::string_view>();
    };
    type.receive = [](std::string_view wire, std::int32_t, std::string& bytes) -> Result<Datum> {
        if (!wire.starts_with('\1'))
            return Error(SqlState::kInvalidBinaryRepresentation,
                         "unsupported version number in binary data");
        TRY(check_utf8(wire));
        bytes += TRY(Parsed::parse(wire.substr(1))).text();
        return Datum();
    };
}

/// Kernel that computes `test(first argument, Parsed::parse(second argument))`. Parses a constant only once.
template <class Parsed, auto test>
Status test_with_parsed(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                        Vector& out) {
    detail::propagate_nulls(arguments, count, out);
    std::optional<Parsed> parsed;
    for (std::size_t row = 0; row < count; ++row) {
        out.data<bool>()[row] = false;
        if (out.is_null(row)) continue;
        if (!parsed || !arguments[1].is_constant())
            parsed = TRY(Parsed::parse(arguments[1].at(row).as<std::string_view>()));
        out.data<bool>()[row] =
            TRY(Result<bool>(test(arguments[0].at(row).as<std::string_view>(), *parsed)));
    }
    return {};
}

}  // namespace aerolith
