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

/// Implements to_regclass() and the other to_reg*() functions: returns NULL if the object does not exist.
template <Oid type>
Result<Value> look_up(CatalogView& session, const std::vector<Value>& arguments) {
    Result<Oid> found =
        ObjectNames::of(session.format())->find(type, arguments[0].as<std::string_view>());
    if (found.ok()) return Value::of<std::int32_t>({type}, static_cast<std::int32_t>(*found));
    const SqlState why = found.error().state();
    if (why == SqlState::kInvalidName || why == SqlState::kInvalidTextRepresentation ||
        why == SqlState::kSyntaxError || why == SqlState::kFeatureNotSupported ||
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
    const RelationPtr relation =
        session.catalog().relation(static_cast<Oid>(arguments[0].as<std::int32_t>()));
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
    RelationPtr relation =
        session.catalog().relation(static_cast<Oid>(arguments[0].as<std::int32_t>()));
    const IndexDescriptor* index = nullptr;
    if (relation && relation->replica_identity == 0) index = relation->primary_key();
    if (relation && relation->replica_identity == 'i')
        index = session.catalog().index(relation->identity_index).index;
    if (!index) return Value::null({type_oid::kRegclass});
    return Value::of<std::int32_t>({type_oid::kRegclass}, static_cast<std::int32_t>(index->oid));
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
    const auto oid = static_cast<Oid>(arguments[0].as<std::int32_t>());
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
    const auto oid = static_cast<Oid>(arguments[0].as<std::int32_t>());
    const auto found = session.catalog().databases().find(oid);
    if (found == session.catalog().databases().end())
        return error(SqlState::kUndefinedObject, "database with OID {} does not exist", oid);
    const std::optional<DatabaseLocale>& locale = found->second->locale;
    return version_or_null(locale ? find_collation(locale->collation) : nullptr);
}

constexpr FunctionSpec kLookupFunctions[] = {
    stable(internal(1039, "getdatabaseencoding() -> name",
                    strict_session_kernel<database_encoding_name>)),
    stable(internal(1264, "pg_char_to_encoding(name) -> integer",
                    strict_session_kernel<encoding_number>)),
    stable(internal(3843, "pg_column_is_updatable(regclass, smallint, boolean) -> boolean",
                    strict_session_kernel<column_is_updatable>)),
    stable(internal(1597, "pg_encoding_to_char(integer) -> name",
                    strict_session_kernel<encoding_name>)),
    stable(internal(6120, "pg_get_replica_identity_index(regclass) -> regclass",
                    strict_session_kernel<replica_identity_index>)),
    stable(internal(2855, "pg_is_other_temp_schema(oid) -> boolean",
                    strict_session_kernel<is_other_temp_schema>)),
    stable(internal(6121, "pg_relation_is_publishable(regclass) -> boolean",
                    strict_session_kernel<relation_is_publishable>)),
    stable(internal(3842, "pg_relation_is_updatable(regclass, boolean) -> integer",
                    strict_session_kernel<relation_is_updatable>)),
    stable(internal(3495, "to_regclass(text) -> regclass",
                    strict_session_kernel<look_up<type_oid::kRegclass>>)),
    stable(internal(4086, "to_regnamespace(text) -> regnamespace",
                    strict_session_kernel<look_up<type_oid::kRegnamespace>>)),
    stable(internal(3492, "to_regoper(text) -> regoper",
                    strict_session_kernel<look_up<type_oid::kRegoper>>)),
    stable(internal(3494, "to_regproc(text) -> regproc",
                    strict_session_kernel<look_up<type_oid::kRegproc>>)),
    stable(internal(3479, "to_regprocedure(text) -> regprocedure",
                    strict_session_kernel<look_up<type_oid::kRegprocedure>>)),
    stable(internal(4093, "to_regrole(text) -> regrole",
                    strict_session_kernel<look_up<type_oid::kRegrole>>)),
    stable(internal(3493, "to_regtype(text) -> regtype",
                    strict_session_kernel<look_up<type_oid::kRegtype>>)),
    stable(internal(3476, "to_regoperator(text) -> regoperator",
                    strict_session_kernel<look_up<2204>>)),
    stable(internal(4195, "to_regcollation(text) -> regcollation",
                    strict_session_kernel<look_up<4191>>)),
    volatile_(function(3448, "pg_collation_actual_version(oid) -> text",
                       strict_session_kernel<collation_actual_version>,
                       "This server's version of a collation.")),
    volatile_(function(6249, "pg_database_collation_actual_version(oid) -> text",
                       strict_session_kernel<database_collation_version>,
                       "This server's version of a database's default collation.")),
    stable(function(15801, "to_regtypemod(text) -> integer",
                    strict_session_kernel<look_up_type_modifier>,
                    "Type modifier in a type name, or -1 if it has none.",
                    {"SELECT to_regtypemod('varchar(8)')", "12"})),
};

}  // namespace

std::span<const FunctionSpec> lookup_functions() {
    return kLookupFunctions;
}

}  // namespace aerolith
