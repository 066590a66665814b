#include "common/stop_point.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/xml/xml.h"

namespace aerolith {
namespace {

XmlForm xml_option(const EvalContext& context) {
    return context.format().xml_is_document ? XmlForm::kDocument : XmlForm::kContent;
}

Status text_to_xml(EvalContext& context, std::string_view text, std::string& out) {
    TRY(check_xml(text, xml_option(context)));
    out += text;
    return {};
}

template <XmlForm form>
Result<bool> is_well_formed(std::string_view text) {
    return is_well_formed_xml(text, form);
}

Result<bool> is_well_formed_for_option(EvalContext& context, std::string_view text) {
    return is_well_formed_xml(text, xml_option(context));
}

void make_xml_text(std::string_view text, std::string& out) {
    WorkCounter work;
    for (std::size_t at = 0; at < text.size(); ++at) {
        work.add();
        if (text[at] == '"' || text[at] == '\r')
            escape_xml_attribute(text.substr(at, 1), out);
        else
            escape_xml(text.substr(at, 1), out);
    }
}

Status make_comment(std::string_view text, std::string& out) {
    if (text.find("--") != text.npos || text.ends_with('-'))
        return Error(SqlState::kInvalidXmlComment, "invalid XML comment");
    out.append("<!--").append(text).append("-->");
    return {};
}

constexpr FunctionSpec kXmlFunctions[] = {
    stable(function(2896, "xml(text) -> xml", vectorise<text_to_xml>,
                    "Converts text to XML content or to a document, as xmloption specifies.",
                    {"SELECT xml('<a>1</a>')", "<a>1</a>"})),
    function(2922, "text(xml) -> text", vectorise<unchanged<std::string_view>>,
             "Converts an XML value to text.", {"SELECT text('<a/>'::xml)", "<a/>"}),
    function(15713, "xmltext(text) -> xml", vectorise<make_xml_text>, "Creates an XML text node.",
             {"SELECT xmltext('a < b')", "a &lt; b"}),
    function(2895, "xmlcomment(text) -> xml", vectorise<make_comment>,
             "Creates an XML comment with the given text.",
             {"SELECT xmlcomment('hello')", "<!--hello-->"}),
    stable(function(
        3051, "xml_is_well_formed(text) -> boolean", vectorise<is_well_formed_for_option>,
        "Tests whether a string is well-formed XML content or a document, as xmloption specifies.",
        {"SELECT xml_is_well_formed('<a>')", "f"})),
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
