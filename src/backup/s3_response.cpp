#include "backup/s3_response.h"

#include <libxml/parser.h>

#include <climits>
#include <memory>

namespace aerolith {
namespace {

bool is_xml_element(const xmlNode& node, const char* name) {
    return node.type == XML_ELEMENT_NODE && xmlStrEqual(node.name, BAD_CAST name);
}

std::string xml_element_text(const xmlNode& element) {
    std::string text;
    for (const xmlNode* child = element.children; child; child = child->next)
        if (child->type == XML_TEXT_NODE && child->content)
            text += reinterpret_cast<const char*>(child->content);
    return text;
}

/// libxml2 limits the depth of a document, and thus of the recursion.
void collect_s3_elements(const xmlNode* node, S3Response& response) {
    for (; node; node = node->next) {
        if (is_xml_element(*node, "Key"))
            response.keys.push_back(xml_element_text(*node));
        else if (is_xml_element(*node, "IsTruncated"))
            response.is_last_page = xml_element_text(*node) == "false";
        else if (is_xml_element(*node, "Code"))
            response.error_code = xml_element_text(*node);
        else if (is_xml_element(*node, "UploadId"))
            response.upload_id = xml_element_text(*node);
        else if (node->type == XML_ELEMENT_NODE)
            collect_s3_elements(node->children, response);
    }
}

}  // namespace

S3Response parse_s3_response(std::string_view xml) {
    [[maybe_unused]] static const bool is_ready = (xmlInitParser(), true);
    if (xml.size() > INT_MAX) return {};
    constexpr int kOptions =
        XML_PARSE_NONET | XML_PARSE_NOCDATA | XML_PARSE_NOERROR | XML_PARSE_NOWARNING;
    const std::unique_ptr<xmlDoc, decltype(&xmlFreeDoc)> document(
        xmlReadMemory(xml.data(), static_cast<int>(xml.size()), nullptr, nullptr, kOptions),
        xmlFreeDoc);
    S3Response response;
    if (document && !document->intSubset) collect_s3_elements(document->children, response);
    return response;
}

}  // namespace aerolith
