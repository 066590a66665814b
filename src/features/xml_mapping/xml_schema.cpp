#include "features/xml_mapping/xml_schema.h"

#include <map>

#include "functions/set/value_rows.h"
#include "types/user_defined/user_defined_type.h"
#include "types/xml/xml.h"

namespace aerolith {
namespace {

/// The XML Schema type of a built-in type. A type without a `name` is named like a user-defined one.
struct XsdType {
    Oid oid;
    std::string_view name, base;
    std::string_view pattern = {};
    std::int64_t maximum = 0;  // of an integer type
};

#define XSD_DATE R"(\p{Nd}{4}-\p{Nd}{2}-\p{Nd}{2})"
#define XSD_TIME R"(\p{Nd}{2}:\p{Nd}{2}:\p{Nd}{2}(.\p{Nd}+)?)"
#define XSD_ZONE R"((\+|-)\p{Nd}{2}:\p{Nd}{2})"
constexpr XsdType kXsdTypes[] = {
    {type_oid::kInt2, "SMALLINT", "short", {}, INT16_MAX},
    {type_oid::kInt4, "INTEGER", "int", {}, INT32_MAX},
    {type_oid::kInt8, "BIGINT", "long", {}, INT64_MAX},
    {type_oid::kNumeric, "NUMERIC", ""},
    {type_oid::kFloat4, "REAL", "float"},
    {type_oid::kFloat8, "DOUBLE", "double"},
    {type_oid::kBool, "BOOLEAN", "boolean"},
    {type_oid::kBpchar, "CHAR", "string"},
    {type_oid::kVarchar, "VARCHAR", "string"},
    {type_oid::kText, "", "string"},
    {type_oid::kDate, "DATE", "date", XSD_DATE},
    {type_oid::kTime, "TIME", "time", XSD_TIME},
    {type_oid::kTimetz, "TIME_WTZ", "time", XSD_TIME XSD_ZONE},
    {type_oid::kTimestamp, "TIMESTAMP", "dateTime", XSD_DATE "T" XSD_TIME},
    {type_oid::kTimestamptz, "TIMESTAMP_WTZ", "dateTime", XSD_DATE "T" XSD_TIME XSD_ZONE},
    {kXmlType, "XML", ""},
};
#undef XSD_DATE
#undef XSD_TIME
#undef XSD_ZONE

XsdType xsd_type_of(Oid type) {
    const auto* found = std::ranges::find(kXsdTypes, type, &XsdType::oid);
    return found == std::end(kXsdTypes) ? XsdType{type, "", ""} : *found;
}

std::string dotted_xml_name(std::string name, const std::vector<std::string>& path) {
    for (const std::string& part : path)
        name += '.' + xml_name(part, XmlEscaping::kFullWithPeriods);
    return name;
}

class XmlSchemaWriter {
  public:
    XmlSchemaWriter(const XmlMappingOptions& options, EvalContext& context)
        : options_(options), context_(context) {}

    Result<std::string> write(const XmlMapped& source) {
        out_ = "<xsd:schema\n    xmlns:xsd=\"http://www.w3.org/2001/XMLSchema\"";
        if (!options_.target_namespace.empty())
            out_ +=
                fmt::format("\n    targetNamespace=\"{}\"\n    elementFormDefault=\"qualified\"",
                            options_.target_namespace);
        out_ += ">\n\n";
        collect_types(source);
        for (std::size_t i = 0, count = types_.size(); i < count; ++i)
            add_type(base_type({types_[i]}).oid);
        for (const Oid type : types_) TRY(put_type(type));
        if (source.kind <= XmlMapped::Kind::kTable)
            TRY(put_rows(source));
        else
            put_members(source);
        return out_ + fmt::format("<xsd:element name=\"{}\" type=\"{}\"/>\n\n</xsd:schema>",
                                  element_name(source), type_name(source));
    }

  private:
    void add_type(Oid type) {
        if (std::ranges::count(types_, type) == 0) types_.push_back(type);
    }
    void collect_types(const XmlMapped& source) {
        for (const XmlMapped::Column& column : source.columns) add_type(column.type);
        for (const XmlMapped& member : source.members) collect_types(member);
    }

    std::string element_name(const XmlMapped& source) const {
        if (source.path.empty()) return options_.is_forest ? "row" : "table";
        return xml_name(source.path.back(), XmlEscaping::kFull);
    }
    std::string type_name(const XmlMapped& source) const {
        return dotted_xml_name(source.kind == XmlMapped::Kind::kDatabase ? "CatalogType"
                               : source.kind == XmlMapped::Kind::kSchema ? "SchemaType"
                               : options_.is_forest                      ? "RowType"
                                                                         : "TableType",
                               source.path);
    }
    Result<std::string> type_name(Type type) {
        const TypeInfo& info = type_info(type.oid);
        if (std::string name(xsd_type_of(type.oid).name); !name.empty()) {
            if (type.typmod < 0) return name;
            for (const char c : info.print_typmod(type.typmod))
                if (c != ')') name += c == '(' || c == ',' ? '_' : c;
            return name;
        }
        if (const auto known = names_.find(type.oid); known != names_.end()) return known->second;
        const PendingRows rows = TRY(query_rows(
            context_,
            fmt::format("SELECT n.nspname, t.typname FROM pg_catalog.pg_type t, "
                        "pg_catalog.pg_namespace n WHERE t.oid OPERATOR(pg_catalog.=) '{}' "
                        "AND n.oid OPERATOR(pg_catalog.=) t.typnamespace",
                        type.oid)));
        std::vector<std::string> path{context_.current_database()};
        for (const std::vector<Value>& row : rows)
            for (const Value& name : row) path.emplace_back(name.as<std::string_view>());
        return names_[type.oid] = dotted_xml_name(info.kind == 'd' ? "Domain" : "UDT", path);
    }

    Status put_type(Oid type) {
        if (type == kXmlType) {
            out_ +=
                "<xsd:complexType mixed=\"true\">\n  <xsd:sequence>\n    <xsd:any name=\"element\" "
                "minOccurs=\"0\" maxOccurs=\"unbounded\" processContents=\"skip\"/>\n"
                "  </xsd:sequence>\n</xsd:complexType>\n\n";
            return {};
        }
        const std::string name = TRY(type_name(Type{type}));
        out_ += "<xsd:simpleType name=\"" + name + "\">\n";
        if (type_info(type).kind == 'd') {
            const std::string base = TRY(type_name(base_type({type})));
            out_ += "  <xsd:restriction base=\"" + base + "\"/>\n";
        }
        XsdType xsd = xsd_type_of(type);
        if (type == type_oid::kBytea)
            xsd.base = context_.format().xml_binary_is_hex ? "hexBinary" : "base64Binary";
        if (!xsd.base.empty()) {
            out_ += fmt::format("  <xsd:restriction base=\"xsd:{}\">", xsd.base);
            if (xsd.maximum > 0)
                out_ += fmt::format(
                    "\n    <xsd:maxInclusive value=\"{}\"/>\n    <xsd:minInclusive value=\"{}\"/>",
                    xsd.maximum, -xsd.maximum - 1);
            if (!xsd.pattern.empty())
                out_ += fmt::format("\n    <xsd:pattern value=\"{}\"/>", xsd.pattern);
            if (type != type_oid::kFloat4 && type != type_oid::kFloat8 && type != type_oid::kBool)
                out_ += "\n  ";
            out_ += "</xsd:restriction>\n";
        }
        out_ += "</xsd:simpleType>\n\n";
        return {};
    }

    void put_group(std::string_view name, std::string_view group, std::string_view elements) {
        out_ += fmt::format(
            "<xsd:complexType name=\"{0}\">\n  <xsd:{1}>\n{2}  </xsd:{1}>\n</xsd:complexType>\n\n",
            name, group, elements);
    }
    static std::string element(std::string_view name, std::string_view type, bool repeats) {
        return fmt::format("    <xsd:element name=\"{}\" type=\"{}\"{}/>\n", name, type,
                           repeats ? " minOccurs=\"0\" maxOccurs=\"unbounded\"" : "");
    }
    Status put_rows(const XmlMapped& table) {
        std::string columns;
        for (const XmlMapped::Column& column : table.columns) {
            const std::string type = TRY(type_name(Type{column.type}));
            columns += fmt::format("    <xsd:element name=\"{}\" type=\"{}\" {}></xsd:element>\n",
                                   xml_name(column.name, XmlEscaping::kFull), type,
                                   options_.shows_nulls ? "nillable=\"true\"" : "minOccurs=\"0\"");
        }
        const std::string row_type = dotted_xml_name("RowType", table.path);
        put_group(row_type, "sequence", columns);
        if (!options_.is_forest)
            put_group(type_name(table), "sequence", element("row", row_type, true));
        return {};
    }
    void put_members(const XmlMapped& source) {
        const bool repeats = options_.is_forest && source.kind == XmlMapped::Kind::kSchema;
        std::string members;
        for (const XmlMapped& member : source.members)
            members += element(element_name(member), type_name(member), repeats);
        put_group(type_name(source), repeats ? "sequence" : "all", members);
    }

    const XmlMappingOptions& options_;
    EvalContext& context_;
    std::vector<Oid> types_;
    std::map<Oid, std::string> names_;
    std::string out_;
};

}  // namespace

Result<std::string> xml_schema_of(const XmlMapped& source, const XmlMappingOptions& options,
                                  EvalContext& context) {
    return XmlSchemaWriter(options, context).write(source);
}

}  // namespace aerolith
