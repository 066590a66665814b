#include <fmt/ranges.h>

#include "catalog/extension_points.h"
#include "catalog/operator_classes/operator_class.h"
#include "ddl/access/authorize.h"
#include "ddl/extensions/membership.h"
#include "ddl/objects/addresses.h"
#include "ddl/objects/objects.h"
#include "executor/rows/table_format.h"
#include "features/catalog_functions/address_names.h"
#include "features/catalog_functions/built_in_objects.h"
#include "functions/set/value_rows.h"
#include "functions/text/text_functions.h"
#include "session/session_function.h"
#include "session/state/statement_support.h"
#include "types/array/array.h"

namespace aerolith {
namespace {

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
    return oid_value(found, type_oid::kRegclass);
}

/// A scan summarizes the ranges of a BRIN index that it needs, so none is ever left to this function.
Result<Value> summarize_brin(CatalogView& session, const std::vector<Value>& arguments) {
    const Oid oid = oid_at(arguments, 0);
    const Catalog::IndexLocation place = session.catalog().index(oid);
    if (!place.index || place.index->method != "brin")
        return error(SqlState::kWrongObjectType, "\"{}\" is not {}",
                     session.eval().relation_name(oid), place.index ? "a BRIN index" : "an index");
    if (!authority_of(session).owns(session.current_role(), place.table->owner))
        return error(SqlState::kInsufficientPrivilege, "must be owner of index {}",
                     place.index->name);
    return Value::int4(0);
}

Result<Value> desummarize_brin(CatalogView& session, const std::vector<Value>& arguments) {
    TRY(summarize_brin(session, arguments));
    return void_value();
}

/// Completes the address in the arguments (classid, objid, objsubid).
ObjectAddress address_at(std::span<const Value> arguments, CatalogView& session) {
    return complete_address(
        {oid_at(arguments, 0), oid_at(arguments, 1), arguments[2].as<std::int32_t>()},
        session.catalog(), session.database());
}

SetRows one_row(std::vector<Value> row) {
    return listed_rows(PendingRows(1, std::move(row)));
}

SetRows identify_as_address(CatalogView& session, std::span<const Value> arguments) {
    const ObjectAddress address = address_at(arguments, session);
    if (address.type.empty()) return one_row({no_text(), no_text(), no_text()});
    return one_row(
        {Value::text(address.type), text_array(address.names), text_array(address.arguments)});
}

SetRows get_object_address(StatementContext& session, std::span<const Value> arguments) {
    const auto type = arguments[0].as<std::string_view>();
    const std::vector<std::string> names = TRY(names_in_array(arguments[1]));
    const std::vector<std::string> types = TRY(names_in_array(arguments[2]));
    const ObjectAddress address = TRY(resolve_address(type, names, types, session));
    return one_row(
        {oid_value(address.catalog), oid_value(address.oid), Value::int4(address.column)});
}

Result<std::unique_ptr<SetSource>> listening_channels(Instance::Parts& node,
                                                      SessionNotifications& notifications) {
    PendingRows rows;
    for (const std::string& name : node.notifications.channels_of(notifications.mailbox()))
        rows.push_back({Value::text(name)});
    return listed_rows(std::move(rows));
}

constexpr SetColumn kAddressColumns[] = {{"type", type_oid::kText},
                                         {"object_names", type_oid::kTextArray},
                                         {"object_args", type_oid::kTextArray}};

constexpr SetColumn kObjectIdColumns[] = {
    {"classid", type_oid::kOid}, {"objid", type_oid::kOid}, {"objsubid", type_oid::kInt4}};

/// Returns NULL for most built-in objects.
Result<Value> describe_object(StatementContext& session, const std::vector<Value>& arguments) {
    const Oid catalog = oid_at(arguments, 0), object = oid_at(arguments, 1);
    constexpr Oid kPgClass = 1259, kPgNamespace = 2615, kPgOpclass = 2616, kPgOpfamily = 2753;
    if ((catalog == kPgClass && arguments[2].as<std::int32_t>() == 0 &&
         session.catalog().relation(object)) ||
        (catalog == kPgNamespace && session.catalog().schema(object)))
        return Value::text(describe_member(object, session));
    for (const OperatorClass* each : extension_operator_classes())
        if ((catalog == kPgOpclass && object == each->oid) ||
            (catalog == kPgOpfamily && object == each->family()))
            return Value::text(fmt::format("operator {} {} for access method {}",
                                           catalog == kPgOpclass ? "class" : "family", each->name,
                                           each->method));
    if (const std::string text =
            describe_built_in({catalog, object, arguments[2].as<std::int32_t>()}, session);
        !text.empty())
        return Value::text(text);
    if (catalog != kInvalidOid && session.catalog().catalog_of(object) == catalog)
        return Value::text(object_of(object, session).text());
    const ObjectAddress address = address_at(arguments, session);
    return address.type.empty() ? no_text() : Value::text(describe_address(address, session));
}

SetRows identify_object(CatalogView& session, std::span<const Value> arguments) {
    const ObjectAddress address = address_at(arguments, session);
    auto name = [&](const std::string& text) { return text.empty() ? text : quoted_name(text); };
    std::vector<Value> row;
    // A column has the name of its table.
    for (const std::string& text :
         {address.type, name(address.schema),
          name(address.column ? address.names[1] : address.name), address.identity})
        row.push_back(text.empty() ? no_text() : Value::text(text));
    return one_row(std::move(row));
}

constexpr SetColumn kIdentityColumns[] = {{"type", type_oid::kText},
                                          {"schema", type_oid::kText},
                                          {"name", type_oid::kText},
                                          {"identity", type_oid::kText}};

constexpr FunctionSpec kSystemInformationCalls[] = {
    stable_call<describe_object>(3537, "pg_describe_object(oid, oid, integer) -> text"),
    stable_call<relation_of_filenode>(
        3454, "pg_filenode_relation(oid, oid) -> regclass",
        "Relation that has the given tablespace and pg_relation_filenode()."),
    volatile_call<summarize_brin>(3952, "brin_summarize_new_values(regclass) -> integer"),
    volatile_call<desummarize_brin>(4014, "brin_desummarize_range(regclass, bigint) -> void"),
    volatile_call<summarize_brin>(3999, "brin_summarize_range(regclass, bigint) -> integer"),
};

constexpr SetFunctionSpec kSystemInformationSets[] = {
    session_set<identify_object>(3839, "pg_identify_object(oid, oid, integer) -> setof record",
                                 "Type, schema, name and identity of a user-defined object.",
                                 kIdentityColumns, Volatility::kStable),
    session_set<listening_channels>(3035, "pg_listening_channels() -> setof text",
                                    "Lists the channels on which the session listens.", {},
                                    Volatility::kStable),
    session_set<identify_as_address>(
        3382, "pg_identify_object_as_address(oid, oid, integer) -> setof record",
        "Type, names and argument types of a user-defined object.", kAddressColumns,
        Volatility::kStable),
    session_set<get_object_address>(
        3954, "pg_get_object_address(text, text[], text[]) -> setof record",
        "Reverses pg_identify_object_as_address. The names must be schema-qualified.",
        kObjectIdColumns, Volatility::kStable),
};

}  // namespace

std::span<const FunctionSpec> system_information_calls() {
    return kSystemInformationCalls;
}
std::span<const SetFunctionSpec> system_information_sets() {
    return kSystemInformationSets;
}

}  // namespace aerolith
