#include "catalog/publications.h"
#include "ddl/catalog/catalog_view.h"
#include "parser/parser.h"
#include "planner/bind/binder.h"
#include "planner/bind/views/simple_view.h"
#include "session/session_function.h"
#include "types/oid/object_names.h"
#include "types/text/encoding.h"

namespace aerolith {
namespace {

/// Implements to_regclass() and the other to_reg*() functions: returns NULL if the object does not exist or its name is
/// malformed. As in PostgreSQL, a malformed type or too many qualifiers remain errors.
template <Oid type>
Result<Value> look_up(CatalogView& session, const std::vector<Value>& arguments) {
    Result<Oid> found =
        ObjectNames::of(session.format())->find(type, arguments[0].as<std::string_view>());
    if (found.ok()) return oid_value(*found, type);
    const SqlState why = found.error().state();
    if (why == SqlState::kSyntaxError || why == SqlState::kFeatureNotSupported ||
        why == SqlState::kInsufficientPrivilege)
        return found.take_error();
    return Value::null({type});
}

Result<Value> encoding_name(const std::vector<Value>& arguments) {
    const Encoding* encoding = find_encoding(arguments[0].as<std::int32_t>());
    return Value::of<std::string_view>({type_oid::kName}, encoding ? encoding->name : "");
}

Result<Value> encoding_number(const std::vector<Value>& arguments) {
    const Encoding* encoding = find_encoding(arguments[0].as<std::string_view>());
    return Value::int4(encoding ? encoding->number : -1);
}

Result<Value> database_encoding_name(CatalogView& session) {
    return Value::of<std::string_view>({type_oid::kName}, session.catalog().encoding().name);
}

Result<Value> relation_is_publishable(CatalogView& session, const std::vector<Value>& arguments) {
    const RelationPtr relation = session.catalog().relation(oid_at(arguments, 0));
    return Value::boolean(relation && is_publishable(*relation));
}

/// Returns PostgreSQL's bit mask: 4 for UPDATE, 8 for INSERT, 16 for DELETE.
Result<std::int32_t> change_bits(CatalogView& session, const std::vector<Value>& arguments,
                                 std::int16_t column) {
    const RelationPtr relation = session.catalog().relation(oid_at(arguments, 0));
    if (!relation) return 0;
    const std::uint8_t events = TRY(updatable_events(*relation, column, arguments.back().as<bool>(),
                                                     session.bind_environment()));
    return (events & TriggerDescriptor::kUpdate ? 4 : 0) |
           (events & TriggerDescriptor::kInsert ? 8 : 0) |
           (events & TriggerDescriptor::kDelete ? 16 : 0);
}

Result<Value> relation_is_updatable(CatalogView& session, const std::vector<Value>& arguments) {
    return Value::int4(TRY(change_bits(session, arguments, 0)));
}

Result<Value> column_is_updatable(CatalogView& session, const std::vector<Value>& arguments) {
    constexpr std::int32_t kUpdateAndDelete = 20;
    const auto column = arguments[1].as<std::int16_t>();
    return Value::boolean(column > 0 && (TRY(change_bits(session, arguments, column)) &
                                         kUpdateAndDelete) == kUpdateAndDelete);
}

Result<Value> replica_identity_index(CatalogView& session, const std::vector<Value>& arguments) {
    RelationPtr relation = session.catalog().relation(oid_at(arguments, 0));
    const IndexDescriptor* index = nullptr;
    if (relation && relation->replica_identity == 0) index = relation->primary_key();
    if (relation && relation->replica_identity == 'i')
        index = session.catalog().index(relation->identity_index).index;
    if (!index) return Value::null({type_oid::kRegclass});
    return oid_value(index->oid, type_oid::kRegclass);
}

Result<Value> is_other_temp_schema(CatalogView& session, const std::vector<Value>& arguments) {
    const SchemaDescriptor* schema = session.catalog().schema(oid_at(arguments, 0));
    return Value::boolean(schema && schema->name.starts_with(kTemporarySchema) &&
                          schema->name != session.temporary_schema_name());
}

Result<Value> look_up_type_modifier(CatalogView& session, const std::vector<Value>& arguments) {
    const auto syntax = TRY(Parser().parse_type_name(arguments[0].as<std::string_view>()));
    if (TRY(look_up<type_oid::kRegtype>(session, arguments)).is_null())
        return Value::null({type_oid::kInt4});
    BindEnvironment environment = session.bind_environment();
    ParameterTypes parameters;
    return Value::int4(TRY(Binder(environment, parameters).bind_type_name(*syntax)).typmod);
}

Value version_or_null(const Collation* collation) {
    const std::string version = collation ? provider_version(*collation) : "";
    return version.empty() ? Value::null({type_oid::kText}) : Value::text(version);
}

Result<Value> collation_actual_version(CatalogView& session, const std::vector<Value>& arguments) {
    const auto oid = oid_at(arguments, 0);
    if (const auto own = session.catalog().objects<CollationDescriptor>().find(oid))
        return version_or_null(find_collation(own->key()));
    const std::span<const Collation> all = all_collations();
    const auto found = std::ranges::find(all, oid, &Collation::oid);
    if (found == all.end())
        return error(SqlState::kUndefinedObject, "collation with OID {} does not exist", oid);
    return version_or_null(found->provider == 'd' ? session.catalog().default_collation()
                                                  : &*found);
}

Result<Value> database_collation_version(CatalogView& session,
                                         const std::vector<Value>& arguments) {
    const auto oid = oid_at(arguments, 0);
    const auto found = session.catalog().databases().find(oid);
    if (found == session.catalog().databases().end())
        return error(SqlState::kUndefinedObject, "database with OID {} does not exist", oid);
    const std::optional<DatabaseLocale>& locale = found->second->locale;
    return version_or_null(locale ? find_collation(locale->collation) : nullptr);
}

constexpr FunctionSpec kLookupFunctions[] = {
    stable_call<database_encoding_name>(1039, "getdatabaseencoding() -> name"),
    stable_call<encoding_number>(1264, "pg_char_to_encoding(name) -> integer"),
    stable_call<column_is_updatable>(
        3843, "pg_column_is_updatable(regclass, smallint, boolean) -> boolean"),
    stable_call<encoding_name>(1597, "pg_encoding_to_char(integer) -> name"),
    stable_call<replica_identity_index>(6120,
                                        "pg_get_replica_identity_index(regclass) -> regclass"),
    stable_call<is_other_temp_schema>(2855, "pg_is_other_temp_schema(oid) -> boolean"),
    stable_call<relation_is_publishable>(6121, "pg_relation_is_publishable(regclass) -> boolean"),
    stable_call<relation_is_updatable>(3842,
                                       "pg_relation_is_updatable(regclass, boolean) -> integer"),
    stable_call<look_up<type_oid::kRegclass>>(3495, "to_regclass(text) -> regclass"),
    stable_call<look_up<type_oid::kRegnamespace>>(4086, "to_regnamespace(text) -> regnamespace"),
    stable_call<look_up<type_oid::kRegoper>>(3492, "to_regoper(text) -> regoper"),
    stable_call<look_up<type_oid::kRegproc>>(3494, "to_regproc(text) -> regproc"),
    stable_call<look_up<type_oid::kRegprocedure>>(3479, "to_regprocedure(text) -> regprocedure"),
    stable_call<look_up<type_oid::kRegrole>>(4093, "to_regrole(text) -> regrole"),
    stable_call<look_up<type_oid::kRegtype>>(3493, "to_regtype(text) -> regtype"),
    stable_call<look_up<2204>>(3476, "to_regoperator(text) -> regoperator"),
    stable_call<look_up<4191>>(4195, "to_regcollation(text) -> regcollation"),
    volatile_call<collation_actual_version>(3448, "pg_collation_actual_version(oid) -> text",
                                            "This server's version of a collation."),
    volatile_call<database_collation_version>(
        6249, "pg_database_collation_actual_version(oid) -> text",
        "This server's version of a database's default collation."),
    stable_call<look_up_type_modifier>(15801, "to_regtypemod(text) -> integer",
                                       "Type modifier in a type name, or -1 if it has none.",
                                       {"SELECT to_regtypemod('varchar(8)')", "12"}),
};

}  // namespace

std::span<const FunctionSpec> lookup_functions() {
    return kLookupFunctions;
}

}  // namespace aerolith
