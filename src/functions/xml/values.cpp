// Maps SQL values to XML text.
#include <openssl/evp.h>

#include "functions/xml/sql_xml.h"
#include "types/user_defined/user_defined_type.h"
#include "types/xml/xml.h"

namespace aerolith {
namespace {

void append_xml_binary(std::string_view bytes, bool is_hex, std::string& out) {
    if (is_hex) {
        constexpr std::string_view kDigits = "0123456789ABCDEF";
        for (const unsigned char byte : bytes) out += {kDigits[byte >> 4], kDigits[byte & 15]};
        return;
    }
    constexpr std::size_t kLineBytes = 54, kLineLength = 72;
    for (std::size_t at = 0; at < bytes.size(); at += kLineBytes) {
        const std::string_view part = bytes.substr(at, kLineBytes);
        unsigned char line[kLineLength + 1];
        const int length =
            EVP_EncodeBlock(line, reinterpret_cast<const unsigned char*>(part.data()),
                            static_cast<int>(part.size()));
        if (at > 0) out += "\r\n";
        out.append(line, line + length);
    }
}

Status append_xml_time(Oid type, Datum value, FormatSettings settings, std::string& out) {
    settings.date_style = DateStyle::kIso;
    std::string text = printed_text(type, value, settings);
    if (text.ends_with("infinity")) {
        const std::string_view name = type == type_oid::kDate ? "date" : "timestamp";
        return error(SqlState::kDatetimeFieldOverflow, "{} out of range", name)
            .detail(fmt::format("XML does not support infinite {} values.", name));
    }
    if (type != type_oid::kDate) text[text.find(' ')] = 'T';
    if (const std::size_t sign = text.find_last_of("+-");
        type == type_oid::kTimestamptz && text.find(':', sign) == text.npos)
        text.insert(sign + 3, ":00");
    out += text;
    return {};
}

}  // namespace

bool has_fixed_xml_form(Oid type) {
    using namespace type_oid;
    const TypeInfo& info = type_info(base_type({type}).oid);
    if (info.is_array()) return has_fixed_xml_form(info.element);
    constexpr Oid kFixed[] = {kBool, kInt2,      kInt4, kInt8,  kNumeric, kOid,     kText,
                              kName, kVarchar,   kChar, kUuid,  kBpchar,  kUnknown, kDate,
                              kTime, kTimestamp, kJson, kJsonb, kXmlType};
    return std::ranges::count(kFixed, info.oid) > 0;
}

Status append_xml_value(Oid type, Datum value, const FormatSettings& settings, bool escapes,
                        std::string& out) {
    const TypeInfo& info = type_info(base_type({type}).oid);
    if (info.is_array()) {
        const ArrayView array(value.as<std::string_view>());
        for (ArrayView::Cursor element = array.elements(); element.next();) {
            if (element.is_null()) continue;
            out += "<element>";
            TRY(append_xml_value(info.element, element.datum(), settings, true, out));
            out += "</element>";
        }
    } else if (info.oid == type_oid::kBool) {
        out += value.as<bool>() ? "true" : "false";
    } else if (info.oid == type_oid::kDate || info.oid == type_oid::kTimestamp ||
               info.oid == type_oid::kTimestamptz) {
        TRY(append_xml_time(info.oid, value, settings, out));
    } else if (info.oid == type_oid::kBytea) {
        append_xml_binary(value.as<std::string_view>(), settings.xml_binary_is_hex, out);
    } else if (!info.print) {
        return error(SqlState::kFeatureNotSupported, "cannot display a value of type {}",
                     info.name);
    } else if (info.oid == kXmlType || !escapes) {
        info.print(value, settings, out);
    } else {
        std::string text;
        info.print(value, settings, text);
        escape_xml(text, out);
    }
    return check_xml_size(out);
}

}  // namespace aerolith
