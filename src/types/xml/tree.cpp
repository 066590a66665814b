#include "types/xml/tree.h"

#include <libxml/entities.h>
#include <libxml/parser.h>
#include <libxml/xmlsave.h>

#include <cstdlib>
#include <cstring>
#include <unordered_map>

#include "common/memory_samples.h"
#include "common/stop_point.h"
#include "types/text/unicode_text.h"
#include "types/xml/xml.h"

namespace aerolith {
namespace {

char* libxml_strdup(const char* text) {
    return strdup(text);
}

/// Adds up the text that replaces the entity references of a document. libxml2 rejects exponential growth, but not many
/// references to one long entity.
class EntityExpansion {
  public:
    EntityExpansion(const xmlDoc& document, std::size_t max_bytes)
        : document_(document), max_bytes_(max_bytes) {}

    /// Returns the expanded size of `node` and its following siblings, or any number above the maximum. Each node
    /// counts as one byte more than its text. The parser limits the depth of elements and of entities.
    std::size_t of_list(const xmlNode* node, bool is_in_entity) {
        std::size_t bytes = 0;
        for (; node && bytes <= max_bytes_; node = node->next) {
            stop_point();
            bytes += is_in_entity;
            if (node->type == XML_ENTITY_REF_NODE) {
                bytes += of_entity(xmlGetDocEntity(&document_, node->name));
            } else if (node->type == XML_ELEMENT_NODE) {
                for (const xmlAttr* item = node->properties; item; item = item->next)
                    bytes += of_list(item->children, is_in_entity);
                bytes += of_list(node->children, is_in_entity);
            } else if (is_in_entity) {
                bytes += xml_text(node->content).size();
            }
        }
        return bytes;
    }

  private:
    std::size_t of_entity(const xmlEntity* entity) {
        if (!entity) return 0;
        // A reference to an entity that is still being measured is a cycle.
        const auto [known, is_new] = sizes_.emplace(entity, max_bytes_ + 1);
        if (!is_new) return known->second;
        const std::size_t bytes =
            entity->children ? of_list(entity->children, true) : xml_text(entity->content).size();
        return sizes_[entity] = bytes;
    }

    const xmlDoc& document_;
    const std::size_t max_bytes_;
    std::unordered_map<const xmlEntity*, std::size_t> sizes_;
};

/// Appends `node`, or the whole document if `node` is null, without an XML declaration.
Status append_indented(xmlDoc& document, xmlNode* node, std::string& out) {
    const XmlOwned<xmlBuffer, xmlBufferFree> buffer(xmlBufferCreate());
    if (!buffer) throw std::bad_alloc();
    xmlSaveCtxt* writer =
        xmlSaveToBuffer(buffer.get(), "UTF-8", XML_SAVE_FORMAT | XML_SAVE_NO_DECL);
    if (!writer) throw std::bad_alloc();
    const long written = node ? xmlSaveTree(writer, node) : xmlSaveDoc(writer, &document);
    if (xmlSaveClose(writer) < 0 || written < 0) throw std::bad_alloc();
    out += TRY(text_of_unicode(std::string(xml_text(xmlBufferContent(buffer.get())))));
    return {};
}

}  // namespace

void initialize_libxml() {
    [[maybe_unused]] static const bool is_ready = [] {
        xmlMemSetup(memory_samples::deallocate, memory_samples::allocate,
                    memory_samples::reallocate, libxml_strdup);
        xmlInitParser();
        return true;
    }();
}

Status check_entity_expansion(const xmlDoc& document, std::size_t max_bytes) {
    if (!document.intSubset || !document.intSubset->entities ||
        EntityExpansion(document, max_bytes).of_list(document.children, false) <= max_bytes)
        return {};
    return Error(SqlState::kProgramLimitExceeded, "could not parse XML document")
        .detail(fmt::format("Its entity references expand to more than {} bytes.", max_bytes));
}

Status indent_xml(std::string_view value, XmlForm form, std::string& out) {
    const XmlDeclaration declaration = TRY(read_xml_declaration(value));
    const std::string_view content = value.substr(declaration.size);
    std::string warnings;
    if (form == XmlForm::kDocument || has_document_type(content)) {
        const XmlTree tree = TRY(parse_xml_tree(value, XmlTreeUse::kIndentation, warnings));
        if (declaration.size > 0) {
            out.append("<?xml version=\"").append(declaration.version) += "\" encoding=\"UTF-8\"";
            if (declaration.standalone)
                out += *declaration.standalone ? " standalone=\"yes\"" : " standalone=\"no\"";
            out += "?>\n";
        }
        TRY(append_indented(*tree, nullptr, out));
        while (form == XmlForm::kDocument && out.ends_with('\n')) out.pop_back();
        return {};
    }
    const XmlTree tree = TRY(parse_xml_tree("<content>" + std::string(content) + "</content>",
                                            XmlTreeUse::kIndentation, warnings));
    for (xmlNode* node = xmlDocGetRootElement(tree.get())->children; node; node = node->next) {
        if (node->prev && node->type != XML_TEXT_NODE) out += '\n';
        TRY(append_indented(*tree, node, out));
    }
    return {};
}

}  // namespace aerolith
