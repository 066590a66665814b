#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/oid.h"
#include "common/result.h"

namespace aerolith {

inline constexpr Oid kXmlType = 142;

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
/// Returns whether check_xml() accepts the text. Fails with 54000 if a limit prevents the check.
Result<bool> is_well_formed_xml(std::string_view text, XmlForm form);

/// Appends the output form of an XML value. Removes the encoding from its declaration, and omits the declaration
/// entirely if it then specifies only version 1.0.
void print_xml(std::string_view value, std::string& out);
/// Appends an XML declaration, unless it would specify only version 1.0, and returns true if it did. An empty `version`
/// means 1.0.
bool print_xml_declaration(std::string_view version, std::optional<bool> standalone,
                           std::string& out);
/// Appends a well-formed `value` with one element per line, as XMLSERIALIZE ... INDENT does.
Status indent_xml(std::string_view value, XmlForm form, std::string& out);

/// Appends `text` as character data.
void escape_xml(std::string_view text, std::string& out);
/// Appends `text` as the value of an attribute in double quotes. Only ASCII characters are written.
void escape_xml_attribute(std::string_view text, std::string& out);
/// Fails with 54000 if `text` exceeds the maximum size of a value, 1 GB.
Status check_xml_size(std::string_view text);

/// Full escaping also escapes every colon and a leading "xml".
enum class XmlEscaping { kPartial, kFull, kFullWithPeriods };
/// Maps an SQL identifier to an XML name. A character that is not allowed becomes _xHHHH_.
std::string xml_name(std::string_view identifier, XmlEscaping escaping);
/// Reverses xml_name(). REQUIRES: `name` is a result of xml_name().
std::string identifier_of_xml_name(std::string_view name);

/// Combines the XML declarations of concatenated values. The result has a version if all values have the same one, and
/// a standalone property if all values have one. Keeps a view of the first value's declaration.
class XmlConcatenation {
  public:
    /// Returns `value` without its declaration.
    std::string_view add(std::string_view value);
    bool is_empty() const { return is_empty_; }
    void print_declaration(std::string& out) const {
        print_xml_declaration(version_, standalone_, out);
    }

  private:
    bool is_empty_ = true;
    std::string_view version_;
    std::optional<bool> standalone_;
};

}  // namespace aerolith
