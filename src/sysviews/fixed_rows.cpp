#include "sysviews/fixed_rows.h"

#include <algorithm>
#include <map>
#include <span>

#include "catalog/index_methods.h"
#include "common/number_spelling.h"
#include "sysviews/row_builder.h"
#include "types/range/range_type_info.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

/// A line of the .def file: a table, or a row of the table above it.
struct FixedLine {
    std::string_view schema, table, row;
};

constexpr FixedLine kFixedLines[] = {
#define FIXED_TABLE(schema, table) {schema, table, {}},
#define FIXED_ROW(row) {{}, {}, row},
#include "postgresql/catalog_rows.def"
#include "postgresql/conformance_rows.def"
#undef FIXED_TABLE
#undef FIXED_ROW
};

/// Returns the lines that have the rows of a table.
std::span<const FixedLine> fixed_lines(std::string_view schema, std::string_view table) {
    const auto* head = std::ranges::find_if(kFixedLines, [&](const FixedLine& line) {
        return line.table == table && line.schema == schema;
    });
    if (head == std::end(kFixedLines)) return {};
    const auto is_head = [](const FixedLine& line) { return !line.table.empty(); };
    return std::span(head + 1, std::find_if(head + 1, std::end(kFixedLines), is_head));
}

std::vector<std::string_view> fields_of(std::string_view line) {
    std::vector<std::string_view> fields;
    for (std::size_t at = 0; at <= line.size();) {
        const std::size_t tab = std::min(line.find('\t', at), line.size());
        fields.push_back(line.substr(at, tab - at));
        at = tab + 1;
    }
    return fields;
}

template <class Visit>
void visit_rows(std::string_view table, Visit&& visit) {
    for (const FixedLine& line : fixed_lines("pg_catalog", table)) visit(fields_of(line.row));
}

/// The columns that hold a type OID.
constexpr std::string_view kTypeColumns[] = {"amoplefttype",    "amoprighttype", "amproclefttype",
                                             "amprocrighttype", "opcintype",     "opckeytype"};

bool names_missing_type(std::string_view column, std::string_view text) {
    if (std::ranges::find(kTypeColumns, column) == std::end(kTypeColumns)) return false;
    const Oid type = number_or_zero<Oid>(text);
    return type != kInvalidOid && !find_type(type);
}

/// Returns false if the row refers to a type that is not implemented.
bool fill(RowBuilder& row, std::string_view line) {
    const VirtualTable& table = row.table();
    const std::vector<std::string_view> fields = fields_of(line);
    for (std::size_t i = 0; i < fields.size(); ++i) {
        if (names_missing_type(table.columns[i].name, fields[i])) return false;
    }
    for (std::size_t i = 0; i < fields.size(); ++i) {
        if (fields[i] != "\\N") row.set(table.columns[i].name, fields[i]);
    }
    return true;
}

}  // namespace

Oid access_method(std::string_view name) {
    if (const IndexMethod* added = find_index_method(name); added && !added->extension.empty())
        return added->oid;
    Oid method = kInvalidOid;
    visit_rows("pg_am", [&](const std::vector<std::string_view>& row) {
        if (row[1] == name) method = number_or_zero<Oid>(row[0]);
    });
    return method;
}

Oid default_operator_class(Oid method, Oid type) {
    static const auto* classes = [] {
        auto all = std::make_unique<std::map<std::pair<Oid, Oid>, Oid>>();
        visit_rows("pg_opclass", [&](const std::vector<std::string_view>& row) {
            if (row[7] == "t")
                all->emplace(std::pair(number_or_zero<Oid>(row[1]), number_or_zero<Oid>(row[6])),
                             number_or_zero<Oid>(row[0]));
        });
        return all.release();
    }();
    constexpr Oid kInt2Vector = 22, kCidr = 650, kInet = 869;
    type = base_type({type}).oid;
    if (type_info(type).kind == 'e') type = kAnyEnum;
    if (type_info(type).kind == 'c') type = type_oid::kRecord;
    if (type == type_oid::kVarchar) type = type_oid::kText;
    if (type == kCidr) type = kInet;
    if (const RangeTypeInfo* facts = find_range_type(type))
        type = type == facts->range ? kAnyRange : kAnyMultirange;
    if (type < kFirstUserOid && type_info(type).name.starts_with("reg")) type = type_oid::kOid;
    if (type == kInt2Vector || type_info(type).name.starts_with('_')) type = type_oid::kAnyArray;
    const auto found = classes->find({method, type});
    return found == classes->end() ? kInvalidOid : found->second;
}

Oid operator_class_named(Oid method, std::string_view name) {
    Oid found = kInvalidOid;
    visit_rows("pg_opclass", [&](const std::vector<std::string_view>& row) {
        if (row[2] == name && number_or_zero<Oid>(row[1]) == method)
            found = number_or_zero<Oid>(row[0]);
    });
    return found;
}

bool has_fixed_rows(const VirtualTable& table) {
    return !fixed_lines(table.schema, table.name).empty();
}

Status emit_fixed_rows(RowBuilder& row) {
    for (const FixedLine& line : fixed_lines(row.table().schema, row.table().name))
        if (fill(row, line.row)) TRY(row.emit());
    return {};
}

}  // namespace aerolith
