// The functions that evaluate XPath: xpath, xpath_exists, XMLEXISTS and XMLTABLE.
#include "functions/array/null_elements.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "functions/xml/sql_xml.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"
#include "types/xml/xml.h"

namespace aerolith {
namespace {

/// Parses `value` into `document` and compiles `path`. `namespaces` is an array of pairs of a prefix and a URI, or is
/// empty.
Result<XPathDocument::Path> prepare_xpath(EvalContext& context, std::string_view path,
                                          std::string_view value, std::string_view namespaces,
                                          XPathDocument& document) {
    std::vector<NullableBytes> names;
    if (!namespaces.empty()) {
        const ArrayView array(namespaces);
        if (array.size() > 0 && (array.dimension_count() != 2 || array.dimension(1).size != 2))
            return Error(SqlState::kDataException, "invalid array for XML namespace mapping")
                .detail(
                    "The array must be two-dimensional with length of the second axis equal to 2.");
        names = byte_elements(namespaces);
    }
    if (path.empty()) return Error(SqlState::kDataException, "empty XPath expression");
    TRY(parse_for_xpath(context, value, document));
    for (std::size_t i = 0; i < names.size(); i += 2) {
        if (!names[i] || !names[i + 1])
            return Error(SqlState::kNullValueNotAllowed,
                         "neither namespace name nor URI may be null");
        TRY(document.add_namespace(*names[i], *names[i + 1]));
    }
    return document.compile(path, SqlState::kInternalError);
}

Status xpath_in_namespaces(EvalContext& context, std::string_view path, std::string_view value,
                           std::string_view namespaces, std::string& out) {
    XPathDocument document;
    const auto compiled = TRY(prepare_xpath(context, path, value, namespaces, document));
    ArrayBuilder items(kXmlType);
    TRY(document.select(compiled, items));
    items.finish(out);
    return {};
}
Status xpath_items(EvalContext& context, std::string_view path, std::string_view value,
                   std::string& out) {
    return xpath_in_namespaces(context, path, value, {}, out);
}

Result<bool> xpath_exists_in_namespaces(EvalContext& context, std::string_view path,
                                        std::string_view value, std::string_view namespaces) {
    XPathDocument document;
    const auto compiled = TRY(prepare_xpath(context, path, value, namespaces, document));
    return document.exists(compiled);
}
Result<bool> xpath_exists(EvalContext& context, std::string_view path, std::string_view value) {
    return xpath_exists_in_namespaces(context, path, value, {});
}

Error null_xml_column(std::string_view name) {
    return error(SqlState::kNullValueNotAllowed, "null is not allowed in column \"{}\"", name);
}

Status require_xml_column(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                          Vector& out) {
    for (std::size_t row = 0; row < count; ++row)
        if (arguments[0].is_null(row))
            return null_xml_column(arguments[1].at(row).as<std::string_view>());
    out = arguments[0];
    return {};
}

/// Produces the rows of XMLTABLE, without the defaults of its columns. See xml_function::kTable for the arguments.
class XmlTableRows final : public SetSource {
  public:
    static Result<std::unique_ptr<SetSource>> open(EvalContext& context,
                                                   std::span<const Value> arguments) {
        auto rows = std::make_unique<XmlTableRows>();
        if (!arguments[0].is_null()) TRY(rows->select(context, arguments));
        return std::unique_ptr<SetSource>(std::move(rows));
    }

    Status next(EvalContext& context, Chunk& out) override {
        std::size_t bytes = 0;
        for (; row_ < rows_ && out.size < kVectorSize && bytes < kVectorBytes; ++row_, ++out.size)
            for (std::size_t i = 0; i < columns_.size(); ++i)
                bytes += TRY(write(columns_[i], context.format(), out.columns[i], out.size));
        return {};
    }

  private:
    struct Column {
        XmlColumnKind kind;
        std::string name;
        XPathDocument::Path path = 0;
    };

    Status select(EvalContext& context, std::span<const Value> arguments) {
        TRY(parse_for_xpath(context, arguments[0].as<std::string_view>(), document_));
        const std::size_t columns =
            3 + 2 * static_cast<std::size_t>(arguments[2].as<std::int32_t>());
        for (std::size_t i = 3; i < columns; i += 2) {
            const auto prefix = arguments[i].as<std::string_view>();
            if (arguments[i + 1].is_null())
                return Error(SqlState::kNullValueNotAllowed, "namespace URI must not be null");
            if (prefix.empty())
                return Error(SqlState::kFeatureNotSupported, "DEFAULT namespace is not supported");
            TRY(document_.add_namespace(prefix, arguments[i + 1].as<std::string_view>()));
        }
        if (arguments[1].is_null())
            return Error(SqlState::kNullValueNotAllowed, "row filter expression must not be null");
        const auto row_path = TRY(compile(arguments[1], "row", SqlState::kSyntaxError));
        for (std::size_t i = columns; i < arguments.size(); i += 3) {
            columns_.push_back({static_cast<XmlColumnKind>(arguments[i].as<std::int32_t>()),
                                std::string(arguments[i + 1].as<std::string_view>())});
            Column& column = columns_.back();
            if (column.kind == XmlColumnKind::kOrdinality) continue;
            if (arguments[i + 2].is_null())
                return Error(SqlState::kNullValueNotAllowed,
                             "column filter expression must not be null")
                    .detail(fmt::format("Filter for column \"{}\" is null.", column.name));
            column.path = TRY(compile(arguments[i + 2], "column", SqlState::kDataException));
        }
        rows_ = TRY(document_.select_rows(row_path));
        return {};
    }

    Result<XPathDocument::Path> compile(const Value& path, std::string_view kind, SqlState state) {
        if (path.as<std::string_view>().empty())
            return error(SqlState::kDataException, "{} path filter must not be empty string", kind);
        return document_.compile(path.as<std::string_view>(), state);
    }

    /// Stores the current row's value of `column` in row `at` of `out`, and returns the length of its text.
    Result<std::size_t> write(const Column& column, const FormatSettings& settings, Vector& out,
                              std::size_t at) {
        if (column.kind == XmlColumnKind::kOrdinality) {
            out.set(at, Datum::of(static_cast<std::int32_t>(row_ + 1)));
            return std::size_t{0};
        }
        const Type type = base_type(out.type());
        const std::optional<std::string> text =
            TRY(document_.column_text(column.path, row_, type.oid));
        if (!text) {
            if (column.kind == XmlColumnKind::kNotNull) return null_xml_column(column.name);
            out.set_null(at);
            return std::size_t{0};
        }
        const TypeInfo& info = type_info(type.oid);
        std::string bytes;
        const Datum value = TRY(info.parse(*text, type.typmod, settings, bytes));
        out.set(at, info.result_datum(value, bytes));
        return text->size();
    }

    XPathDocument document_;
    std::vector<Column> columns_;
    std::size_t row_ = 0, rows_ = 0;
};

constexpr FunctionSpec kXPathFunctions[] = {
    function(
        2932, "xpath(text, xml) -> xml[]", vectorise<xpath_items>,
        "Evaluates an XPath 1.0 expression, and returns the selected nodes or the scalar result.",
        {"SELECT xpath('/a/b/text()', '<a><b>1</b><b>2</b></a>')", "{1,2}"}),
    function(2931, "xpath(text, xml, text[]) -> xml[]", vectorise<xpath_in_namespaces>,
             "Like xpath, with an array of pairs of a namespace prefix and a URI.",
             {"SELECT xpath('/n:a/text()', '<a xmlns=\"urn:n\">1</a>', '{{n,urn:n}}')", "{1}"}),
    function(3050, "xpath_exists(text, xml) -> boolean", vectorise<xpath_exists>,
             "Tests whether an XPath 1.0 expression returns anything but an empty node set.",
             {"SELECT xpath_exists('/a/c', '<a><b/></a>')", "f"}),
    function(3049, "xpath_exists(text, xml, text[]) -> boolean",
             vectorise<xpath_exists_in_namespaces>,
             "Like xpath_exists, with an array of pairs of a namespace prefix and a URI.",
             {"SELECT xpath_exists('/n:a', '<a xmlns=\"urn:n\"/>', '{{n,urn:n}}')", "t"}),
    function(2614, "xmlexists(text, xml) -> boolean", vectorise<xpath_exists>,
             "Like xpath_exists, in the syntax of the SQL standard.",
             {"SELECT XMLEXISTS('/a/b' PASSING '<a><b/></a>')", "t"}),
    on_null(internal(xml_function::kNotNull,
                     "aerolith.xmltable_not_null(anyelement, text) -> anyelement",
                     require_xml_column)),
};

constexpr SetFunctionSpec kXmlSetFunctions[] = {
    {.oid = xml_function::kTable,
     .signature = "aerolith.xmltable(internal) -> setof record",
     .summary = "Produces the rows of XMLTABLE; for internal use.",
     .volatility = Volatility::kStable,
     .nulls = Nulls::kCalled,
     .open = XmlTableRows::open},
};

}  // namespace

Status parse_for_xpath(EvalContext& context, std::string_view text, XPathDocument& document) {
    std::string warnings;
    TRY(document.parse(text, warnings));
    if (warnings.empty()) return {};
    Error warning(SqlState::kWarning, std::move(warnings));
    warning.diagnostic().severity = Severity::kWarning;
    context.notice(std::move(warning.diagnostic()));
    return {};
}

std::span<const FunctionSpec> xpath_functions() {
    return kXPathFunctions;
}
std::span<const SetFunctionSpec> xml_set_functions() {
    return kXmlSetFunctions;
}

}  // namespace aerolith
