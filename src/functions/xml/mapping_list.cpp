// The functions that map tables to XML. They are implemented in features/xml_mapping/xml_mapping.cpp.
#include "functions/families.h"
#include "functions/misc/catalog_kernel.h"

namespace aerolith {
namespace {

#define XML_MAPPING(oid, name, source, summary)                                                  \
    function(oid, name "(" source "boolean, boolean, text) -> xml", strict_catalog_kernel<name>, \
             summary)

constexpr FunctionSpec kXmlMappingFunctions[] = {
    stable(XML_MAPPING(2923, "table_to_xml", "regclass, ", "Maps the rows of a table to XML.")),
    stable(XML_MAPPING(2926, "table_to_xmlschema", "regclass, ",
                       "XML Schema of the result of table_to_xml.")),
    stable(XML_MAPPING(2929, "table_to_xml_and_xmlschema", "regclass, ",
                       "Maps the rows of a table to XML, with their XML Schema.")),
    volatile_(XML_MAPPING(2924, "query_to_xml", "text, ",
                          "Runs a read-only query and maps its rows to XML.")),
    volatile_(XML_MAPPING(2927, "query_to_xmlschema", "text, ",
                          "XML Schema of the result of query_to_xml.")),
    volatile_(
        XML_MAPPING(2930, "query_to_xml_and_xmlschema", "text, ",
                    "Runs a read-only query and maps its rows to XML, with their XML Schema.")),
    volatile_(XML_MAPPING(2925, "cursor_to_xml", "refcursor, integer, ",
                          "Fetches a number of rows from a cursor and maps them to XML.")),
    volatile_(XML_MAPPING(2928, "cursor_to_xmlschema", "refcursor, ",
                          "XML Schema of the result of cursor_to_xml.")),
    stable(XML_MAPPING(2933, "schema_to_xml", "name, ",
                       "Maps the readable tables and views of a schema to XML.")),
    stable(XML_MAPPING(2934, "schema_to_xmlschema", "name, ",
                       "XML Schema of the result of schema_to_xml.")),
    stable(XML_MAPPING(2935, "schema_to_xml_and_xmlschema", "name, ",
                       "Like schema_to_xml, with the XML Schema.")),
    stable(XML_MAPPING(2936, "database_to_xml", "",
                       "Maps the readable tables and views of the current database to XML.")),
    stable(XML_MAPPING(2937, "database_to_xmlschema", "",
                       "XML Schema of the result of database_to_xml.")),
    stable(XML_MAPPING(2938, "database_to_xml_and_xmlschema", "",
                       "Like database_to_xml, with the XML Schema.")),
};

#undef XML_MAPPING

}  // namespace

std::span<const FunctionSpec> xml_mapping_functions() {
    return kXmlMappingFunctions;
}

}  // namespace aerolith
