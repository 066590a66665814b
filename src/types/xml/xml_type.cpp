#include "types/behaviours.h"
#include "types/text/encoding.h"
#include "types/text/utf8.h"
#include "types/xml/xml.h"

namespace aerolith {
namespace {

Result<Datum> parse(std::string_view text, std::int32_t, const FormatSettings& settings,
                    std::string& bytes) {
    TRY(check_xml(text, settings.xml_is_document ? XmlForm::kDocument : XmlForm::kContent));
    bytes += text;
    return Datum();
}

void print(Datum value, const FormatSettings&, std::string& out) {
    print_xml(value.as<std::string_view>(), out);
}

/// Binary input uses the encoding named in its XML declaration.
Result<Datum> receive(std::string_view wire, std::int32_t, std::string& bytes) {
    const XmlDeclaration declaration = TRY(read_xml_declaration(wire));
    std::string text;
    if (const Encoding* encoding = find_encoding(declaration.encoding);
        encoding && !encoding->is_utf8()) {
        if (!encoding->is_convertible()) return no_conversion(*encoding);
        TRY(decode_text(*encoding, wire, text));
        wire = text;
    }
    TRY(check_utf8(wire));
    TRY(check_xml(wire, XmlForm::kContent));
    bytes += wire;
    return Datum();
}

void send(Datum value, std::string& out) {
    print_xml(value.as<std::string_view>(), out);
}

}  // namespace

void describe_xml(TypeInfo& type) {
    type.physical = Physical::kBytes;
    type.parse = parse;
    type.print = print;
    type.receive = receive;
    type.send = send;
}

}  // namespace aerolith
