#pragma once

#include <string>

#include "functions/function.h"
#include "types/xml/xpath.h"

namespace aerolith {

/// The OIDs of the internal functions that implement the SQL/XML syntax, and their arguments. Names are constants that
/// are already mapped to XML names; counts, flags and types are constants too.
namespace xml_function {
inline constexpr Oid kConcat = 15701;   // values...
inline constexpr Oid kElement = 15702;  // name, number of attributes, (name, value)..., content...
inline constexpr Oid kForest = 15703;   // (name, value)...
inline constexpr Oid kParse = 15704;    // text, is document, preserves whitespace
inline constexpr Oid kPi = 15705;       // name [, text]
inline constexpr Oid kRoot = 15706;     // value, version, ast::XmlStandalone
inline constexpr Oid kSerialize = 15707;   // value, is document, indents, type OID, type modifier
inline constexpr Oid kIsDocument = 15708;  // value
inline constexpr Oid kStableElement =
    15709;                                   // kElement with a value whose text depends on settings
inline constexpr Oid kStableForest = 15710;  // likewise for kForest
/// Document, row path, number of namespaces, (prefix, URI)..., then for each column: XmlColumnKind, name, path.
inline constexpr Oid kTable = 15711;
inline constexpr Oid kNotNull = 15712;  // value of a column with a default, name of the column
}  // namespace xml_function

enum class XmlColumnKind : std::int32_t { kOrdinality, kNullable, kNotNull };

/// Returns true if the XML form of a value of `type` does not depend on any setting or on the catalog.
bool has_fixed_xml_form(Oid type);

/// Appends the XML Schema form of a non-NULL value. An array becomes a sequence of `element` elements. With `escapes`,
/// the markup characters in values of types other than xml are escaped. Fails with 22008 for an infinite date or
/// timestamp.
Status append_xml_value(Oid type, Datum value, const FormatSettings& settings, bool escapes,
                        std::string& out);

/// Parses `text` into `document`, and sends the parser's warnings to the client.
Status parse_for_xpath(EvalContext& context, std::string_view text, XPathDocument& document);

}  // namespace aerolith
