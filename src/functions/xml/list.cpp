#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/xml/xml.h"

namespace aerolith {
namespace {

Status text_to_xml(std::string_view text, std::string& out) {
    TRY(check_xml(text, XmlForm::kContent));
    out += text;
    return {};
}

void xml_to_text(std::string_view value, std::string& out) {
    out += value;
}

template <XmlForm form>
bool is_well_formed(std::string_view text) {
    return check_xml(text, form).ok();
}

Status make_comment(std::string_view text, std::string& out) {
    if (text.find("--") != text.npos || text.ends_with('-'))
        return Error(SqlState::kInvalidXmlComment, "invalid XML comment");
    out.append("<!--").append(text).append("-->");
    return {};
}

constexpr FunctionSpec kXmlFunctions[] = {
    stable(function(2896, "xml(text) -> xml", vectorise<text_to_xml>, "Converts text to XML content, checking that it is well formed.",
                    {"SELECT xml('<a>1</a>')", "<a>1</a>"})),
    function(2922, "text(xml) -> text", vectorise<xml_to_text>, "Converts an XML value to text.",
             {"SELECT text('<a/>'::xml)", "<a/>"}),
    function(2895, "xmlcomment(text) -> xml", vectorise<make_comment>, "Creates an XML comment with the given text.",
             {"SELECT xmlcomment('hello')", "<!--hello-->"}),
    stable(function(
        3051, "xml_is_well_formed(text) -> boolean", vectorise<is_well_formed<XmlForm::kContent>>,
        "Tests whether a string is well-formed XML content.", {"SELECT xml_is_well_formed('<a>')", "f"})),
    function(3052, "xml_is_well_formed_document(text) -> boolean",
             vectorise<is_well_formed<XmlForm::kDocument>>,
             "Tests whether a string is a well-formed XML document.",
             {"SELECT xml_is_well_formed_document('abc')", "f"}),
    function(3053, "xml_is_well_formed_content(text) -> boolean",
             vectorise<is_well_formed<XmlForm::kContent>>,
             "Tests whether a string is well-formed XML content.",
             {"SELECT xml_is_well_formed_content('abc')", "t"}),
};

}  // namespace

std::span<const FunctionSpec> xml_functions() {
    return kXmlFunctions;
}

}  // namespace aerolith
