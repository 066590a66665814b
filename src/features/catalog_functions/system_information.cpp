#include <fmt/ranges.h>

#include "executor/rows/table_format.h"
#include "features/catalog_functions/address_names.h"
#include "features/catalog_functions/addresses.h"
#include "functions/set/value_rows.h"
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
    return void_value();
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
    return text_array(column == 1 ? address.names : address.arguments);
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

Result<std::unique_ptr<SetSource>> listening_channels(Instance::Parts& node,
                                                      SessionNotifications& notifications) {
    PendingRows rows;
    for (const std::string& name : node.notifications.channels_of(notifications.mailbox()))
        rows.push_back({Value::text(name)});
    return listed_rows(std::move(rows));
}

constexpr std::pair<std::string_view, Oid> kAddressColumns[] = {
    {"type", type_oid::kText},
    {"object_names", type_oid::kTextArray},
    {"object_args", type_oid::kTextArray}};

constexpr std::pair<std::string_view, Oid> kObjectIdColumns[] = {
    {"classid", type_oid::kOid}, {"objid", type_oid::kOid}, {"objsubid", type_oid::kInt4}};

/// Returns NULL for most built-in objects.
Result<Value> describe_object(StatementContext& session, const std::vector<Value>& arguments) {
    const auto catalog = static_cast<Oid>(arguments[0].as<std::int32_t>()),
               object = static_cast<Oid>(arguments[1].as<std::int32_t>());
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
    const ObjectAddress wanted{catalog, object, arguments[2].as<std::int32_t>()};
    const ObjectAddress address = complete_address(wanted, session.catalog(), session.database());
    return address.type.empty() ? no_text() : Value::text(describe_address(address, session));
}

/// Produces one row. See SessionRows for the calling convention.
Result<Value> identify_object(CatalogView& session, const std::vector<Value>& arguments) {
    if (arguments.size() == 3) return Value::int8(1);
    const ObjectAddress wanted{oid_at(arguments, 0), oid_at(arguments, 1),
                               arguments[2].as<std::int32_t>()};
    const ObjectAddress address = complete_address(wanted, session.catalog(), session.database());
    auto name = [&](const std::string& text) { return text.empty() ? text : quoted_name(text); };
    // A column has the name of its table.
    const std::string row[] = {address.type, name(address.schema),
                               name(address.column ? address.names[1] : address.name),
                               address.identity};
    const std::string& text = row[arguments[4].as<std::int64_t>()];
    return text.empty() ? no_text() : Value::text(text);
}

constexpr std::pair<std::string_view, Oid> kIdentityColumns[] = {{"type", type_oid::kText},
                                                                 {"schema", type_oid::kText},
                                                                 {"name", type_oid::kText},
                                                                 {"identity", type_oid::kText}};

constexpr FunctionSpec kSystemInformationCalls[] = {
    stable(internal(3537, "pg_describe_object(oid, oid, integer) -> text",
                    strict_session_kernel<describe_object>)),
    stable(function(3454, "pg_filenode_relation(oid, oid) -> regclass",
                    strict_session_kernel<relation_of_filenode>,
                    "Relation that has the given tablespace and pg_relation_filenode().")),
    volatile_(internal(3952, "brin_summarize_new_values(regclass) -> integer",
                       strict_session_kernel<summarize_brin>)),
    volatile_(internal(4014, "brin_desummarize_range(regclass, bigint) -> void",
                       strict_session_kernel<desummarize_brin>)),
    volatile_(internal(3999, "brin_summarize_range(regclass, bigint) -> integer",
                       strict_session_kernel<summarize_brin>)),
};

constexpr SetFunctionSpec kSystemInformationSets[] = {
    {.oid = 3839,
     .signature = "pg_identify_object(oid, oid, integer) -> setof record",
     .summary = "Type, schema, name and identity of a user-defined object.",
     .columns = kIdentityColumns,
     .volatility = Volatility::kStable,
     .open = open_cell_rows<identify_object>},
    {.oid = 3035,
     .signature = "pg_listening_channels() -> setof text",
     .summary = "Lists the channels on which the session listens.",
     .volatility = Volatility::kStable,
     .open = open_in_session<listening_channels>},
    {.oid = 3382,
     .signature = "pg_identify_object_as_address(oid, oid, integer) -> setof record",
     .summary = "Type, names and argument types of a user-defined object.",
     .columns = kAddressColumns,
     .volatility = Volatility::kStable,
     .open = open_cell_rows<identify_as_address>},
    {.oid = 3954,
     .signature = "pg_get_object_address(text, text[], text[]) -> setof record",
     .summary = "Reverses pg_identify_object_as_address. The names must be schema-qualified.",
     .columns = kObjectIdColumns,
     .volatility = Volatility::kStable,
     .open = open_cell_rows<get_object_address>},
};

}  // namespace

std::span<const FunctionSpec> system_information_calls() {
    return kSystemInformationCalls;
}
std::span<const SetFunctionSpec> system_information_sets() {
    return kSystemInformationSets;
}

}  // namespace aerolith
