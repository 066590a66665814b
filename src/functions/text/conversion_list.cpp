// Encoding conversions. Text is in the database encoding; bytea values may hold other encodings.
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/text/database_encoding.h"
#include "types/text/encoding.h"
#include "types/text/mule.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

Result<const Encoding*> encoding_named(std::string_view name, std::string_view which) {
    if (const Encoding* encoding = find_encoding(name)) return encoding;
    return error(SqlState::kInvalidParameterValue, "invalid {} encoding name \"{}\"", which, name);
}

Status convert_bytes(std::string_view bytes, const Encoding& from, const Encoding& to,
                     std::string& out) {
    if (bytes.empty() || from.number == Encoding::kSqlAscii || to.number == Encoding::kSqlAscii ||
        from.number == to.number) {
        out += bytes;
        return check_encoded(from.number == Encoding::kSqlAscii ? to : from, bytes);
    }
    TRY(check_conversion(from, to));
    if (is_mule(from) || is_mule(to)) return convert_mule(bytes, from, to, out);
    std::string text;
    TRY(decode_text(from, bytes, text));
    return encode_text(to, text, out);
}

Status convert_from(std::string_view bytes, std::string_view encoding, std::string& out) {
    const Encoding& source = *TRY(encoding_named(encoding, "source"));
    if (is_utf8_database()) return convert_bytes(bytes, source, database_encoding(), out);
    std::string converted, buffer;
    TRY(convert_bytes(bytes, source, database_encoding(), converted));
    out += TRY(text_of_database_bytes(converted, buffer));
    return {};
}

Status convert_to(std::string_view text, std::string_view encoding, std::string& out) {
    std::string buffer;
    return convert_bytes(database_bytes(text, buffer), database_encoding(),
                         *TRY(encoding_named(encoding, "destination")), out);
}

Status convert(std::string_view bytes, std::string_view source, std::string_view destination,
               std::string& out) {
    const Encoding* from = TRY(encoding_named(source, "source"));
    return convert_bytes(bytes, *from, *TRY(encoding_named(destination, "destination")), out);
}

Result<std::int32_t> count_in_encoding(std::string_view bytes, std::string_view encoding) {
    std::string text;
    const Encoding* found = find_encoding(encoding);
    if (!found)
        return error(SqlState::kInvalidParameterValue, "invalid encoding name \"{}\"", encoding);
    if (found->number == Encoding::kSqlAscii) return static_cast<std::int32_t>(bytes.size());
    if (is_mule(*found))
        return static_cast<std::int32_t>(
            count_characters(TRY(text_of_database_bytes(bytes, text, *found))));
    TRY(decode_text(*found, bytes, text));
    return static_cast<std::int32_t>(count_characters(text));
}

constexpr FunctionSpec kConversionFunctions[] = {
    stable(function(1714, "convert_from(bytea, name) -> text", vectorise<convert_from>,
                    "Converts bytes in the given encoding to text.",
                    {"SELECT convert_from('\\xe9', 'LATIN1')", "é"})),
    stable(function(1717, "convert_to(text, name) -> bytea", vectorise<convert_to>,
                    "Converts text to bytes in the given encoding.",
                    {"SELECT convert_to('é', 'LATIN1')", "\\xe9"})),
    stable(function(1813, "convert(bytea, name, name) -> bytea", vectorise<convert>,
                    "Converts bytes from one encoding to another.",
                    {"SELECT convert('\\xc3a9', 'UTF8', 'LATIN1')", "\\xe9"})),
    stable(function(1713, "length(bytea, name) -> integer", vectorise<count_in_encoding>,
                    "Number of characters in a byte string of the given encoding.",
                    {"SELECT length('\\xc3a9', 'UTF8')", "1"})),
};

}  // namespace

std::span<const FunctionSpec> conversion_functions() {
    return kConversionFunctions;
}

}  // namespace aerolith
