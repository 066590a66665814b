// The functions that implement the SQL/XML constructors, XMLPARSE, XMLSERIALIZE and IS DOCUMENT, and xmlagg.
#include "functions/aggregate/aggregate_state.h"
#include "functions/aggregate/arena_string_buffer.h"
#include "functions/argument_row.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "functions/xml/sql_xml.h"
#include "parser/ast/xml.h"
#include "types/text/unicode_text.h"
#include "types/type_parts.h"
#include "types/xml/xml.h"

namespace aerolith {
namespace {

Status append_xml_argument(const ArgumentRow& call, std::size_t at, bool escapes,
                           std::string& out) {
    return append_xml_value(call.type(at), call.datum(at), call.context.format(), escapes, out);
}

/// Kernel for a constructor that appends its result to a string, or returns false if the result is NULL.
template <Result<bool> (*construct)(const ArgumentRow&, std::string&)>
Status xml_constructor(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                       Vector& out) {
    std::string text;
    for (std::size_t row = 0; row < count; ++row) {
        text.clear();
        if (!TRY(construct({context, arguments, row, out.type().oid}, text))) {
            out.set_null(row);
            continue;
        }
        TRY(check_xml_size(text));
        out.set(row, Datum::of<std::string_view>(text));
        if (text.size() >= detail::kLargeValue) TRY(detail::check_vector_memory(out, count));
    }
    return {};
}

Result<bool> concatenate_xml(const ArgumentRow& values, std::string& out) {
    XmlConcatenation all;
    std::string content;
    for (std::size_t i = 0; i < values.size(); ++i) {
        if (!values.is_null(i)) content += all.add(values.bytes(i));
        TRY(check_xml_size(content));
    }
    all.print_declaration(out);
    out += content;
    return !all.is_empty();
}

Result<bool> make_xml_element(const ArgumentRow& arguments, std::string& out) {
    out.append("<").append(arguments.bytes(0));
    const std::size_t content =
        2 + 2 * static_cast<std::size_t>(arguments.datum(1).as<std::int32_t>());
    for (std::size_t i = 2; i < content; i += 2) {
        if (arguments.is_null(i + 1)) continue;
        std::string value;
        TRY(append_xml_argument(arguments, i + 1, false, value));
        out.append(" ").append(arguments.bytes(i)) += "=\"";
        std::string buffer;
        escape_xml_attribute(TRY(unicode_of_text(value, buffer)), out);
        out += '"';
    }
    bool is_empty = true;
    for (std::size_t i = content; i < arguments.size(); ++i) {
        if (arguments.is_null(i)) continue;
        if (std::exchange(is_empty, false)) out += '>';
        TRY(append_xml_argument(arguments, i, true, out));
    }
    if (is_empty)
        out += "/>";
    else
        out.append("</").append(arguments.bytes(0)) += '>';
    return true;
}

Result<bool> make_xml_forest(const ArgumentRow& arguments, std::string& out) {
    for (std::size_t i = 0; i < arguments.size(); i += 2) {
        if (arguments.is_null(i + 1)) continue;
        out.append("<").append(arguments.bytes(i)) += '>';
        TRY(append_xml_argument(arguments, i + 1, true, out));
        out.append("</").append(arguments.bytes(i)) += '>';
    }
    return !out.empty();
}

Result<bool> make_xml_instruction(const ArgumentRow& arguments, std::string& out) {
    constexpr std::string_view kInvalid = "invalid XML processing instruction";
    const std::string_view target = arguments.bytes(0);
    if (equals_ignoring_case(target, "xml"))
        return Error(SqlState::kSyntaxError, std::string(kInvalid))
            .detail(
                fmt::format("XML processing instruction target name cannot be \"{}\".", target));
    out.append("<?").append(target);
    if (arguments.size() > 1) {
        if (arguments.is_null(1)) return false;
        const std::string_view text = arguments.bytes(1);
        if (text.find("?>") != text.npos)
            return Error(SqlState::kInvalidXmlProcessingInstruction, std::string(kInvalid))
                .detail("XML processing instruction cannot contain \"?>\".");
        out.append(" ").append(text.substr(std::min(text.find_first_not_of(' '), text.size())));
    }
    out += "?>";
    return true;
}

Result<bool> set_xml_root(const ArgumentRow& arguments, std::string& out) {
    if (arguments.is_null(0)) return false;
    const std::string_view value = arguments.bytes(0);
    const Result<XmlDeclaration> read = read_xml_declaration(value);
    XmlDeclaration declaration = read.ok() ? *read : XmlDeclaration();
    const auto standalone = static_cast<ast::XmlStandalone>(arguments.datum(2).as<std::int32_t>());
    if (standalone == ast::XmlStandalone::kNoValue)
        declaration.standalone.reset();
    else if (standalone != ast::XmlStandalone::kOmitted)
        declaration.standalone = standalone == ast::XmlStandalone::kYes;
    print_xml_declaration(arguments.is_null(1) ? "" : arguments.bytes(1), declaration.standalone,
                          out);
    out += value.substr(declaration.size);
    return true;
}

/// Whitespace is always preserved, as in PostgreSQL.
Result<std::string_view> parse_xml_text(std::string_view text, bool is_document, bool) {
    TRY(check_xml(text, is_document ? XmlForm::kDocument : XmlForm::kContent));
    return text;
}

Result<bool> is_xml_document(std::string_view value) {
    return is_well_formed_xml(value, XmlForm::kDocument);
}

Status serialize_xml(std::string_view value, bool is_document, bool indents, std::int32_t,
                     std::int32_t, std::string& out) {
    if (is_document && !TRY(is_xml_document(value)))
        return Error(SqlState::kNotAnXmlDocument, "not an XML document");
    if (indents)
        return indent_xml(value, is_document ? XmlForm::kDocument : XmlForm::kContent, out);
    out += value;
    return {};
}

struct XmlAggregation {
    XmlConcatenation all;
    ArenaStringBuffer content;
    std::string_view first_declaration;  // a single value is returned unchanged
    bool has_several;

    static Status update(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                         std::byte* const* states, Arena& arena) {
        for (std::size_t row = 0; row < count; ++row)
            if (!arguments[0].is_null(row))
                TRY(state_in<XmlAggregation>(states[row])
                        .add(arguments[0].at(row).as<std::string_view>(), arena));
        return {};
    }
    Status add(std::string_view value, Arena& arena) {
        has_several = !all.is_empty();
        if (has_several) return content.append(all.add(value), arena);
        const std::string_view rest = XmlConcatenation().add(value);
        first_declaration = arena.copy(value.substr(0, value.size() - rest.size()));
        all.add(first_declaration);
        return content.append(rest, arena);
    }
    static Status finish(EvalContext&, const std::byte* from, Vector& out, std::size_t row) {
        const auto& state = state_in<XmlAggregation>(from);
        if (state.all.is_empty()) {
            out.set_null(row);
            return {};
        }
        std::string text(state.has_several ? "" : state.first_declaration);
        if (state.has_several) state.all.print_declaration(text);
        text += std::string_view(state.content.text, state.content.size);
        out.set(row, Datum::of<std::string_view>(text));
        return {};
    }
};

constexpr FunctionSpec kXmlConstructors[] = {
    on_null(internal(2900, "xmlconcat2(xml, xml) -> xml", xml_constructor<concatenate_xml>)),
    on_null(internal(xml_function::kConcat, "aerolith.xmlconcat(variadic \"any\") -> xml",
                     xml_constructor<concatenate_xml>)),
    on_null(internal(xml_function::kElement, "aerolith.xmlelement(variadic \"any\") -> xml",
                     xml_constructor<make_xml_element>)),
    on_null(internal(xml_function::kForest, "aerolith.xmlforest(variadic \"any\") -> xml",
                     xml_constructor<make_xml_forest>)),
    stable(on_null(internal(xml_function::kStableElement,
                            "aerolith.stable_xmlelement(variadic \"any\") -> xml",
                            xml_constructor<make_xml_element>))),
    stable(on_null(internal(xml_function::kStableForest,
                            "aerolith.stable_xmlforest(variadic \"any\") -> xml",
                            xml_constructor<make_xml_forest>))),
    on_null(internal(xml_function::kPi, "aerolith.xmlpi(variadic \"any\") -> xml",
                     xml_constructor<make_xml_instruction>)),
    on_null(internal(xml_function::kRoot, "aerolith.xmlroot(xml, text, integer) -> xml",
                     xml_constructor<set_xml_root>)),
    internal(xml_function::kParse, "aerolith.xmlparse(text, boolean, boolean) -> xml",
             vectorise<parse_xml_text>),
    internal(xml_function::kSerialize,
             "aerolith.xmlserialize(xml, boolean, boolean, integer, integer) -> text",
             vectorise<serialize_xml>),
    internal(xml_function::kIsDocument, "aerolith.is_document(xml) -> boolean",
             vectorise<is_xml_document>),
};

constexpr AggregateSpec kXmlAggregates[] = {
    aggregate(2901, "xmlagg(xml) -> xml",
              sequential_code<XmlAggregation>(XmlAggregation::update, XmlAggregation::finish),
              "Concatenates the non-null XML values.",
              {"SELECT xmlagg(x) FROM (VALUES (xml '<a/>'), ('<b/>')) t(x)", "<a/><b/>"}),
};

}  // namespace

std::span<const FunctionSpec> xml_constructor_functions() {
    return kXmlConstructors;
}
std::span<const AggregateSpec> xml_aggregates() {
    return kXmlAggregates;
}

}  // namespace aerolith
