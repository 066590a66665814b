#pragma once

#include <string>
#include <vector>

#include "functions/eval_context.h"

namespace aerolith {

/// The last three arguments of table_to_xml() and the related functions.
struct XmlMappingOptions {
    bool shows_nulls;
    bool is_forest;  ///< True for one element per row, without an enclosing element.
    std::string_view target_namespace;
};

/// A query, table, schema or database that is mapped to XML.
struct XmlMapped {
    enum class Kind : std::uint8_t { kQuery, kTable, kSchema, kDatabase };
    struct Column {
        std::string name;
        Oid type;
    };
    Kind kind = Kind::kQuery;
    std::vector<std::string>
        path;  ///< The names of the database, schema and table; empty for a query.
    std::vector<Column> columns;     ///< Of a query or table.
    std::vector<XmlMapped> members;  ///< The tables of a schema, or the schemas of a database.
};

/// Returns the XML Schema document that describes the mapping of `source` (ISO/IEC 9075-14, clause 9).
Result<std::string> xml_schema_of(const XmlMapped& source, const XmlMappingOptions& options,
                                  EvalContext& context);

}  // namespace aerolith
