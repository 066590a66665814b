#pragma once

#include "parser/ast/expressions.h"
#include "parser/ast/table_ref.h"

namespace aerolith::ast {

/// The STANDALONE clause of XMLROOT.
enum class XmlStandalone : std::uint8_t { kOmitted, kYes, kNo, kNoValue };

/// An SQL/XML constructor, XMLPARSE, XMLSERIALIZE or IS DOCUMENT.
struct XmlExpr : ExprOf<ExprKind::kXml> {
    enum class Form : std::uint8_t {
        kConcat,
        kElement,
        kForest,
        kParse,
        kPi,
        kRoot,
        kSerialize,
        kIsDocument,
    };
    Form form = Form::kConcat;
    std::string_view name;  ///< The NAME of XMLELEMENT and XMLPI.
    /// The items of XMLATTRIBUTES and XMLFOREST. An item without AS has an empty name.
    List<FunctionArgument> items;
    ExprList arguments;
    bool is_document = false;  ///< True for DOCUMENT and false for CONTENT.
    bool preserves_whitespace = false;
    bool indents = false;
    XmlStandalone standalone = XmlStandalone::kOmitted;
    const TypeName* type = nullptr;  ///< The result type of XMLSERIALIZE.
};

/// Returns the keyword of a form in lower case, or "is_document".
constexpr std::string_view xml_form_name(XmlExpr::Form form) {
    constexpr std::string_view kNames[] = {"xmlconcat",    "xmlelement", "xmlforest",
                                           "xmlparse",     "xmlpi",      "xmlroot",
                                           "xmlserialize", "is_document"};
    return kNames[static_cast<int>(form)];
}

struct XmlTableColumn {
    std::string_view name;
    const TypeName* type = nullptr;       ///< Null for FOR ORDINALITY.
    const Expr* path = nullptr;           ///< Null if the name is the path.
    const Expr* default_value = nullptr;  ///< Null if there is no DEFAULT.
    bool not_null = false;
    int location = -1;
};

struct XmlTable : TableRefOf<TableRefKind::kXmlTable> {
    /// The items of XMLNAMESPACES. The DEFAULT namespace has an empty name.
    List<FunctionArgument> namespaces;
    const Expr* row_path = nullptr;
    const Expr* document = nullptr;
    List<XmlTableColumn> columns;
    bool lateral = false;
};

}  // namespace aerolith::ast
