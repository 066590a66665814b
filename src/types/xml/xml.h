#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith {

/// A parsed XML declaration, such as `<?xml version="1.0" encoding="UTF-8" standalone="yes"?>`.
struct XmlDeclaration {
    std::string_view version;
    std::string_view encoding;
    std::optional<bool> standalone;
    std::size_t size = 0;  // length in bytes; 0 if the text has no declaration
};

Result<XmlDeclaration> read_xml_declaration(std::string_view text);

/// A document has exactly one root element. Content is any sequence of elements and text, or a document.
enum class XmlForm { kDocument, kContent };

/// Fails unless `text` is well-formed XML of the given form. The text is read as UTF-8, whatever encoding it declares.
Status check_xml(std::string_view text, XmlForm form);

/// Appends the output form of an XML value. Removes the encoding from its declaration, and omits the declaration
/// entirely if it then specifies only version 1.0.
void print_xml(std::string_view value, std::string& out);

}  // namespace aerolith
