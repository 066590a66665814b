#include <fmt/ranges.h>

#include "executor/rows/table_format.h"
#include "session/backend/backend.h"
#include "features/catalog_functions/list.h"
#include "features/catalog_functions/address_names.h"
#include "features/catalog_functions/addresses.h"
#include "types/array/array.h"

namespace aerolith {
namespace {

Value array_of_names(const std::vector<std::string>& names) {
    ArrayBuilder array(type_oid::kText);
    for (const std::string& name : names) array.add(Datum::of<std::string_view>(name));
    std::string bytes;
    array.finish(bytes);
    return Value::of<std::string_view>({type_oid::kTextArray}, bytes);
}

Result<std::vector<std::string>> names_in_array(const Value& value) {
    const ArrayView array(value.as<std::string_view>());
    std::vector<std::string> names;
    for (ArrayView::Cursor name = array.elements(); name.next();) {
        if (name.is_null())
            return Error(SqlState::kInvalidParameterValue,
                         "name or argument lists may not contain nulls");
        names.emplace_back(name.datum().as<std::string_view>());
    }
    return names;
}

Result<Value> listening_channels(Backend& session, const std::vector<Value>&) {
    return array_of_names(
        session.parts().notifications.channels_of(session.notifications().mailbox()));
}

Result<Value> relation_of_filenode(CatalogView& session, const std::vector<Value>& arguments) {
    constexpr Oid kDefaultTablespace = 1663;
    const Oid tablespace = oid_at(arguments, 0), node = oid_at(arguments, 1);
    Oid found = kInvalidOid;
    for (const auto& [oid, relation] : session.catalog().relations()) {
        if (file_node(*relation) == node) found = oid;
        for (const IndexDescriptor& index : relation->indexes)
            if (file_node(index, *relation) == node) found = index.oid;
    }
    if (found == kInvalidOid || node == kInvalidOid ||
        (tablespace != kInvalidOid && tablespace != kDefaultTablespace))
        return Value::null({type_oid::kRegclass});
    return Value::of({type_oid::kRegclass}, static_cast<std::int32_t>(found));
}

/// A BRIN index is stored as an ordered index, so it never has a range that is not summarized.
Result<Value> summarize_brin(CatalogView& session, const std::vector<Value>& arguments) {
    const Oid oid = oid_at(arguments, 0);
    const Catalog::IndexLocation place = session.catalog().index(oid);
    if (!place.index || place.index->method != "brin")
        return error(SqlState::kWrongObjectType, "\"{}\" is not {}",
                     session.eval().relation_name(oid), place.index ? "a BRIN index" : "an index");
    if (!AccessChecker(session.catalog(), session.database())
             .owns(session.current_role(), place.table->owner))
        return error(SqlState::kInsufficientPrivilege, "must be owner of index {}",
                     place.index->name);
    return Value::int4(0);
}

Result<Value> desummarize_brin(CatalogView& session, const std::vector<Value>& arguments) {
    TRY(summarize_brin(session, arguments));
    return Value::of<std::string_view>({type_oid::kVoid}, "");
}

/// Produces one row, like get_object_address(); see SessionRows for the calling convention.
Result<Value> identify_as_address(CatalogView& session, const std::vector<Value>& arguments) {
    if (arguments.size() == 3) return Value::int8(1);
    const ObjectAddress wanted{oid_at(arguments, 0), oid_at(arguments, 1),
                               arguments[2].as<std::int32_t>()};
    const ObjectAddress address = complete_address(wanted, session.catalog(), session.database());
    if (address.type.empty()) return no_text();
    const std::int64_t column = arguments[4].as<std::int64_t>();
    if (column == 0) return Value::text(address.type);
    return array_of_names(column == 1 ? address.names : address.arguments);
}

Result<Value> get_object_address(StatementContext& session, const std::vector<Value>& arguments) {
    if (arguments.size() == 3) return Value::int8(1);
    const auto type = arguments[0].as<std::string_view>();
    const std::vector<std::string> names = TRY(names_in_array(arguments[1]));
    const std::vector<std::string> types = TRY(names_in_array(arguments[2]));
    const ObjectAddress address = TRY(resolve_address(type, names, types, session));
    const std::int64_t column = arguments[4].as<std::int64_t>();
    if (column == 2) return Value::int4(address.column);
    return Value::of({type_oid::kOid},
                     static_cast<std::int32_t>(column == 0 ? address.catalog : address.oid));
}

constexpr CatalogFunction kSystemInformationCalls[] = {
    {"pg_listening_channels", listening_channels},
    {"pg_filenode_relation", relation_of_filenode},
    {"brin_summarize", summarize_brin},
    {"brin_desummarize", desummarize_brin},
    {"pg_identify_object_as_address", identify_as_address},
    {"pg_get_object_address", get_object_address},
};

}  // namespace

std::span<const CatalogFunction> system_information_calls() {
    return kSystemInformationCalls;
}

}  // namespace aerolith
