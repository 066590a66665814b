#pragma once

#include <libxml/tree.h>

#include <memory>
#include <string>
#include <string_view>

#include "common/result.h"

// The use of libxml2's document trees. Only this folder and the readers of GML and KML include this header.
namespace aerolith {

template <auto release>
struct XmlRelease {
    void operator()(auto* object) const { release(object); }
};
/// Owns a libxml2 object that `release` frees.
template <class T, auto release>
using XmlOwned = std::unique_ptr<T, XmlRelease<release>>;
using XmlTree = XmlOwned<xmlDoc, xmlFreeDoc>;

enum class XmlTreeUse { kXPath, kIndentation };

/// Parses a document, without reading any external entity or DTD. Fails with 2200M if it is not well formed, and with
/// 54000 if its entity references expand to more than ten times its size and more than 10 MB.
/// For kXPath, namespace errors are errors too, and `warnings` receives the parser's warnings. For kIndentation, text
/// that consists only of whitespace is dropped.
Result<XmlTree> parse_xml_tree(std::string_view text, XmlTreeUse use, std::string& warnings);

/// Returns true if a DOCTYPE follows any leading comments, processing instructions and whitespace.
bool has_document_type(std::string_view text);

/// Fails with 54000 if the entity references of `document` expand to more than `max_bytes`.
Status check_entity_expansion(const xmlDoc& document, std::size_t max_bytes);

/// Initializes libxml2 once, so that its allocations count towards the memory of the running statement. Thread-safe.
void initialize_libxml();

inline std::string_view xml_text(const xmlChar* text) {
    return text ? reinterpret_cast<const char*>(text) : "";
}

}  // namespace aerolith
