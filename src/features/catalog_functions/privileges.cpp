#include <deque>

#include "catalog/built_in_access.h"
#include "catalog/languages.h"
#include "catalog/parameter_acl.h"
#include "catalog/row_security.h"
#include "catalog/system_columns.h"
#include "catalog/tablespaces.h"
#include "catalog/toast_tables.h"
#include "common/name_list.h"
#include "ddl/access/authorize.h"
#include "ddl/catalog/catalog_view.h"
#include "ddl/catalog/large_object_store.h"
#include "functions/registry.h"
#include "session/session_function.h"
#include "types/array/array.h"
#include "types/oid/object_names.h"
#include "types/type_info.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

bool is_oid(const Value& value) {
    return value.type().oid == type_oid::kOid;
}
Oid oid_of(const Value& value) {
    return static_cast<Oid>(value.as<std::int32_t>());
}

/// One privilege to test, optionally WITH GRANT OPTION.
struct Question {
    Privileges privilege = 0;
    bool grantable = false;
};

Result<std::vector<Question>> parse_questions(std::string_view text, Privileges allowed) {
    std::vector<Question> questions;
    for (std::size_t at = 0; at <= text.size();) {
        std::size_t comma = std::min(text.find(',', at), text.size());
        std::string item(text.substr(at, comma - at));
        at = comma + 1;
        while (item.starts_with(' ')) item.erase(0, 1);
        while (item.ends_with(' ')) item.pop_back();
        std::string name = with_ascii_upper(item);
        constexpr std::string_view kOption = " WITH GRANT OPTION";
        Question question;
        question.grantable = name.ends_with(kOption);
        if (question.grantable) name.resize(name.size() - kOption.size());
        question.privilege = privilege_from_name(name) & allowed;
        if (!question.privilege && name != "RULE") {
            return error(SqlState::kInvalidParameterValue, "unrecognized privilege type: \"{}\"",
                         item);
        }
        questions.push_back(question);
    }
    return questions;
}

bool answer(const std::vector<Question>& questions, Privileges granted, Privileges grantable) {
    return std::ranges::any_of(questions, [&](const Question& question) {
        return (question.privilege & (question.grantable ? grantable : granted)) != 0;
    });
}

/// The arguments (role, object, ..., privileges). An omitted role means the current role.
struct Arguments {
    Oid role = kInvalidOid;
    std::vector<Value> rest;
};

Result<Oid> role_named(CatalogView& session, const Value& value) {
    if (is_oid(value)) return oid_of(value);
    std::string_view name = value.as<std::string_view>();
    if (name == "public") return kInvalidOid;
    if (const RoleDescriptor* role = session.catalog().find_role(name)) return role->oid;
    return error(SqlState::kUndefinedObject, "role \"{}\" does not exist", name);
}

Result<Arguments> split_arguments(CatalogView& session, const std::vector<Value>& arguments,
                                  std::size_t without_role) {
    Arguments split;
    bool given = arguments.size() > without_role;
    split.role = given ? TRY(role_named(session, arguments[0])) : session.current_role();
    split.rest.assign(arguments.begin() + (given ? 1 : 0), arguments.end());
    return split;
}

Result<Oid> relation_of(CatalogView& session, const Value& value) {
    return is_oid(value) ? Result<Oid>(oid_of(value))
                         : session.eval().relation_oid(value.as<std::string_view>());
}

bool answer_for(CatalogView& session, const std::vector<Question>& questions, Oid role,
                const Acl& acl, Oid owner, AclKind kind) {
    return answer(questions, authority_of(session).granted(role, acl, kind),
                  authority_of(session).grantable(role, acl, owner, kind));
}

/// Returns a relation of any kind, system tables included; null if there is none.
RelationPtr relation_with_acl(CatalogView& session, Oid oid) {
    if (RelationPtr relation = session.catalog().relation(oid)) return relation;
    if (const ToastRelation toast = find_toast(oid, session.catalog())) return toast.table();
    const VirtualTable* table = VirtualTables::find(oid);
    if (!table) return nullptr;
    return std::make_shared<const RelationDescriptor>(system_relation(*table, session.catalog()));
}

Result<Value> has_relation_privilege(CatalogView& session, const std::vector<Value>& arguments,
                                     Privileges allowed) {
    Arguments split = TRY(split_arguments(session, arguments, 2));
    Oid oid = TRY(relation_of(session, split.rest[0]));
    std::vector<Question> questions =
        TRY(parse_questions(split.rest[1].as<std::string_view>(), allowed));
    const RelationPtr relation = relation_with_acl(session, oid);
    if (!relation) return Value::null({type_oid::kBool});
    AclKind kind = acl_kind(*relation);
    const Acl acl = effective_acl(relation->acl, kind, relation->owner);
    return Value::boolean(
        answer(questions, authority_of(session).on(split.role, *relation),
               authority_of(session).grantable(split.role, acl, relation->owner, kind)));
}

Result<Value> has_table_privilege(CatalogView& session, const std::vector<Value>& arguments) {
    return has_relation_privilege(
        session, arguments, all_privileges(AclKind::kTable) | all_privileges(AclKind::kSequence));
}

Result<Value> has_sequence_privilege(CatalogView& session, const std::vector<Value>& arguments) {
    Oid oid = TRY(relation_of(session, arguments[arguments.size() - 2]));
    RelationPtr relation = session.catalog().relation(oid);
    if (relation && !relation->sequence)
        return error(SqlState::kWrongObjectType, "\"{}\" is not a sequence", relation->name);
    return has_relation_privilege(session, arguments, all_privileges(AclKind::kSequence));
}

/// Returns the attnum of a column given by number or by name. Returns 0 for an unknown number, and fails with 42703
/// for an unknown name.
Result<std::int16_t> column_number_in(const RelationDescriptor& relation, const Value& wanted) {
    const bool by_number = wanted.type().oid == type_oid::kInt2;
    const auto matches = [&](const auto& column) {
        return by_number ? column.number == wanted.as<std::int16_t>()
                         : column.name == wanted.as<std::string_view>();
    };
    for (const ColumnDescriptor& column : relation.columns)
        if (!column.dropped && matches(column)) return column.number;
    for (const SystemColumn& column : kSystemColumns)
        if (relation.has_rows() && matches(column)) return column.number;
    if (by_number) return std::int16_t{0};
    return undefined_column(wanted.as<std::string_view>(), relation.name);
}

Result<Value> has_column_privilege(CatalogView& session, const std::vector<Value>& arguments) {
    Arguments split = TRY(split_arguments(session, arguments, 3));
    Oid oid = TRY(relation_of(session, split.rest[0]));
    std::vector<Question> questions = TRY(
        parse_questions(split.rest[2].as<std::string_view>(), all_privileges(AclKind::kColumn)));
    const RelationPtr relation = relation_with_acl(session, oid);
    if (!relation) return Value::null({type_oid::kBool});
    const std::int16_t number = TRY(column_number_in(*relation, split.rest[1]));
    if (number == 0) return Value::null({type_oid::kBool});
    Acl acl = effective_acl(relation->acl, acl_kind(*relation), relation->owner);
    if (const std::optional<Acl> more = number > 0
                                            ? relation->column(number).acl
                                            : system_column_acl(session.catalog(), oid, number))
        acl.insert(acl.end(), more->begin(), more->end());
    return Value::boolean(
        answer_for(session, questions, split.role, acl, relation->owner, AclKind::kTable));
}

Result<Value> has_any_column_privilege(CatalogView& session, const std::vector<Value>& arguments) {
    Arguments split = TRY(split_arguments(session, arguments, 2));
    Oid oid = TRY(relation_of(session, split.rest[0]));
    std::vector<Question> questions = TRY(
        parse_questions(split.rest[1].as<std::string_view>(), all_privileges(AclKind::kColumn)));
    const RelationPtr relation = relation_with_acl(session, oid);
    if (!relation) return Value::null({type_oid::kBool});
    Acl acl = effective_acl(relation->acl, acl_kind(*relation), relation->owner);
    for (const ColumnDescriptor& column : relation->columns) {
        if (column.acl) acl.insert(acl.end(), column.acl->begin(), column.acl->end());
    }
    return Value::boolean(
        answer_for(session, questions, split.role, acl, relation->owner, AclKind::kTable));
}

/// Tests the privileges on a schema, database, function or type. `object` is null if split.rest[0] names none: an
/// unknown OID then yields NULL, and an unknown name an error.
template <class Descriptor>
Result<Value> answer_on(const Descriptor* object, AclKind kind, std::string_view what,
                        SqlState unknown, CatalogView& session, const Arguments& split) {
    const Value& name = split.rest[0];
    if (!object && is_oid(name)) return Value::null({type_oid::kBool});
    if (!object)
        return error(unknown, "{} \"{}\" does not exist", what, name.as<std::string_view>());
    std::vector<Question> questions =
        TRY(parse_questions(split.rest[1].as<std::string_view>(), all_privileges(kind)));
    Acl acl = effective_acl(object->acl, kind, object->owner);
    return Value::boolean(answer_for(session, questions, split.role, acl, object->owner, kind));
}

Result<Value> has_schema_privilege(CatalogView& session, const std::vector<Value>& arguments) {
    Arguments split = TRY(split_arguments(session, arguments, 2));
    const Value& name = split.rest[0];
    const SchemaDescriptor* schema =
        is_oid(name) ? session.catalog().schema(oid_of(name))
                     : session.catalog().find_schema(name.as<std::string_view>());
    if (schema && schema->name == session.temporary_schema_name())
        return Value::boolean(answer(TRY(parse_questions(split.rest[1].as<std::string_view>(),
                                                         all_privileges(AclKind::kSchema))),
                                     authority_of(session).on(split.role, *schema, schema->name),
                                     0));
    return answer_on(schema, AclKind::kSchema, "schema", SqlState::kInvalidSchemaName, session,
                     split);
}

Result<Value> has_database_privilege(CatalogView& session, const std::vector<Value>& arguments) {
    Arguments split = TRY(split_arguments(session, arguments, 2));
    const Value& name = split.rest[0];
    const DatabaseDescriptor* database = nullptr;
    for (const auto& [oid, candidate] : session.catalog().databases()) {
        if (is_oid(name) ? oid == oid_of(name) : candidate->name == name.as<std::string_view>())
            database = candidate.get();
    }
    return answer_on(database, AclKind::kDatabase, "database", SqlState::kInvalidCatalogName,
                     session, split);
}

/// Returns the OID of an object given by OID or by a name in regprocedure or regtype syntax.
Result<Oid> registered_oid(Oid type, const Value& name, CatalogView& session) {
    if (is_oid(name)) return oid_of(name);
    return ObjectNames::of(session.format())->find(type, name.as<std::string_view>());
}

ObjectHead head_of_built_in(CatalogView& session, AclKind kind, Oid oid) {
    return {oid,
            kPgCatalogSchema,
            "",
            built_in_owner(session.catalog(), kind, oid),
            built_in_acl(session.catalog(), kind, oid),
            ""};
}

Result<Value> has_function_privilege(CatalogView& session, const std::vector<Value>& arguments) {
    const Arguments split = TRY(split_arguments(session, arguments, 2));
    const Oid oid = TRY(registered_oid(type_oid::kRegprocedure, split.rest[0], session));
    const RoutinePtr own = session.catalog().routines().find(oid);
    const ObjectHead built_in = head_of_built_in(session, AclKind::kFunction, oid);
    const ObjectHead* function = own ? &own->descriptor : oid < kFirstUserOid ? &built_in : nullptr;
    return answer_on(function, AclKind::kFunction, "function", SqlState::kUndefinedFunction,
                     session, split);
}

Result<Value> has_largeobject_privilege(CatalogView& session, const std::vector<Value>& arguments) {
    constexpr AclKind kKind = AclKind::kLargeObject;
    const Arguments split = TRY(split_arguments(session, arguments, 2));
    const std::vector<Question> questions =
        TRY(parse_questions(split.rest[1].as<std::string_view>(), all_privileges(kKind)));
    LargeObjectStore store(session);
    const auto object = TRY(store.find(store.now(), oid_of(split.rest[0])));
    if (!object) return Value::null({type_oid::kBool});
    return Value::boolean(answer_for(session, questions, split.role,
                                     effective_acl(object->acl, kKind, object->owner),
                                     object->owner, kKind));
}

Result<Value> has_type_privilege(CatalogView& session, const std::vector<Value>& arguments) {
    const Arguments split = TRY(split_arguments(session, arguments, 2));
    const TypeInfo* info =
        find_type(TRY(registered_oid(type_oid::kRegtype, split.rest[0], session)));
    const bool is_array = info && info->is_array();
    const TypePtr own =
        info ? session.catalog().types().find(is_array ? info->element : info->oid) : nullptr;
    const ObjectHead built_in = head_of_built_in(session, AclKind::kType,
                                                 !info      ? kInvalidOid
                                                 : is_array ? info->element
                                                            : info->oid);
    const ObjectHead* type = own ? own.get() : info ? &built_in : nullptr;
    return answer_on(type, AclKind::kType, "type", SqlState::kUndefinedObject, session, split);
}

/// Returns the object that an OID or an unqualified name denotes, or null.
template <class Descriptor>
std::shared_ptr<const Descriptor> schemaless_object(const Value& name, const Catalog& catalog) {
    const auto& objects = catalog.objects<Descriptor>();
    return is_oid(name) ? objects.find(oid_of(name))
                        : objects.find(kInvalidOid, name.as<std::string_view>());
}

Result<Value> has_language_privilege(CatalogView& session, const std::vector<Value>& arguments) {
    const Arguments split = TRY(split_arguments(session, arguments, 2));
    const Value& name = split.rest[0];
    if (const auto found = schemaless_object<LanguageDescriptor>(name, session.catalog()))
        return answer_on(found.get(), AclKind::kLanguage, "language", SqlState::kUndefinedObject,
                         session, split);
    const Language* language =
        is_oid(name) ? find_language(oid_of(name)) : find_language(name.as<std::string_view>());
    const ObjectHead head =
        head_of_built_in(session, AclKind::kLanguage, language ? language->oid : kInvalidOid);
    return answer_on(language ? &head : nullptr, AclKind::kLanguage, "language",
                     SqlState::kUndefinedObject, session, split);
}

template <class Descriptor, AclKind kind>
Result<Value> has_object_privilege(CatalogView& session, const std::vector<Value>& arguments) {
    const Arguments split = TRY(split_arguments(session, arguments, 2));
    return answer_on(schemaless_object<Descriptor>(split.rest[0], session.catalog()).get(), kind,
                     Descriptor::kWords, SqlState::kUndefinedObject, session, split);
}

Result<Value> has_tablespace_privilege(CatalogView& session, const std::vector<Value>& arguments) {
    const Arguments split = TRY(split_arguments(session, arguments, 2));
    const Value& name = split.rest[0];
    const Oid oid = is_oid(name) ? oid_of(name)
                                 : find_tablespace(name.as<std::string_view>(), session.catalog());
    if (oid != kDefaultTablespace && oid != kGlobalTablespace)
        return has_object_privilege<TablespaceDescriptor, AclKind::kTablespace>(session, arguments);
    const ObjectHead head = head_of_built_in(session, AclKind::kTablespace, kInvalidOid);
    return answer_on(&head, AclKind::kTablespace, "tablespace", SqlState::kUndefinedObject, session,
                     split);
}

Result<Value> has_setting_privilege(CatalogView& session, const std::vector<Value>& arguments) {
    const Arguments split = TRY(split_arguments(session, arguments, 2));
    ObjectHead head{.owner = kBootstrapRole};
    head.acl = parameter_acl(split.rest[0].as<std::string_view>(), session.catalog());
    return answer_on(&head, AclKind::kParameter, "parameter", SqlState::kUndefinedObject, session,
                     split);
}

Result<Value> make_acl_item(CatalogView& session, const std::vector<Value>& arguments) {
    Privileges granted = 0;
    for (const std::string_view name : split_names(arguments[2].as<std::string_view>())) {
        if (!privilege_from_name(name))
            return error(SqlState::kInvalidParameterValue, "unrecognized privilege type: \"{}\"",
                         name);
        granted |= privilege_from_name(name);
    }
    if (!granted)
        return Error(SqlState::kInvalidParameterValue, "unrecognized privilege type: \"\"");
    const std::string text =
        authority_of(session).item_text({oid_of(arguments[0]), oid_of(arguments[1]), granted,
                                         arguments[3].as<bool>() ? granted : Privileges{0}});
    return Value::of<std::string_view>({type_oid::kAclItem}, text);
}

Result<Value> has_role(CatalogView& session, const std::vector<Value>& arguments) {
    Arguments split = TRY(split_arguments(session, arguments, 2));
    Oid group = TRY(role_named(session, split.rest[0]));
    bool has_any = false;
    for (const std::string_view name : split_names(split.rest[1].as<std::string_view>())) {
        const std::string mode = with_ascii_upper(name);
        if (mode.ends_with(" WITH GRANT OPTION") || mode.ends_with(" WITH ADMIN OPTION"))
            has_any |= authority_of(session).is_admin_of(split.role, group);
        else if (mode == "USAGE")
            has_any |= authority_of(session).acts_as(split.role, group);
        else if (mode == "SET")
            has_any |= authority_of(session).may_become(split.role, group);
        else if (mode == "MEMBER")
            has_any |= authority_of(session).is_member(split.role, group);
        else
            return error(SqlState::kInvalidParameterValue, "unrecognized privilege type: \"{}\"",
                         name);
    }
    return Value::boolean(has_any);
}

/// acldefault(kind, owner): the letters are those of pg_default_acl and pg_dump.
Result<Value> default_privileges(CatalogView& session, const std::vector<Value>& arguments) {
    static constexpr std::pair<char, AclKind> kKinds[] = {
        {'c', AclKind::kColumn},        {'r', AclKind::kTable},
        {'s', AclKind::kSequence},      {'d', AclKind::kDatabase},
        {'f', AclKind::kFunction},      {'l', AclKind::kLanguage},
        {'L', AclKind::kLargeObject},   {'n', AclKind::kSchema},
        {'t', AclKind::kTablespace},    {'F', AclKind::kForeignDataWrapper},
        {'S', AclKind::kForeignServer}, {'T', AclKind::kType},
        {'p', AclKind::kParameter},
    };
    std::string_view kind = arguments[0].as<std::string_view>();
    char letter = kind.empty() ? '\0' : kind[0];
    auto found = std::ranges::find(kKinds, letter, &std::pair<char, AclKind>::first);
    if (found == std::end(kKinds))
        return error(SqlState::kInternalError, "unrecognized object type abbreviation: {}", letter);
    ArrayBuilder array(type_oid::kAclItem);
    for (const AclItem& item : default_acl(found->second, oid_of(arguments[1]))) {
        std::string text = authority_of(session).item_text(item);
        array.add(Datum::of(std::string_view(text)));
    }
    return array.to_value({type_oid::kAclItemArray});
}

Result<Value> user_name_by_oid(CatalogView& session, const std::vector<Value>& arguments) {
    Oid oid = oid_of(arguments[0]);
    const RoleDescriptor* role = session.catalog().role(oid);
    std::string name = role ? role->name : fmt::format("unknown (OID={})", oid);
    return Value::of<std::string_view>({type_oid::kName}, name);
}

Result<Value> row_security_is_active(CatalogView& session, const std::vector<Value>& arguments) {
    const RelationPtr table = session.catalog().relation(TRY(relation_of(session, arguments[0])));
    return Value::boolean(table &&
                          has_row_security(*table, session.current_role(), authority_of(session)));
}

/// A function ([role,] object, privileges). It has an overload for each way to specify the role and the object, and
/// PostgreSQL numbers these consecutively.
struct PrivilegeTest {
    Oid first_oid;
    std::string_view name;
    ScalarKernel kernel;
    std::vector<std::string_view> object_types = {"text", "oid"};
};

std::vector<FunctionSpec> privilege_overloads() {
    const PrivilegeTest tests[] = {
        {3024, "has_any_column_privilege", strict_session_kernel<has_any_column_privilege>},
        {3012,
         "has_column_privilege",
         strict_session_kernel<has_column_privilege>,
         {"text, text", "text, smallint", "oid, text", "oid, smallint"}},
        {2250, "has_database_privilege", strict_session_kernel<has_database_privilege>},
        {3000, "has_foreign_data_wrapper_privilege",
         strict_session_kernel<
             has_object_privilege<ForeignWrapperDescriptor, AclKind::kForeignDataWrapper>>},
        {2256, "has_function_privilege", strict_session_kernel<has_function_privilege>},
        {2262, "has_language_privilege", strict_session_kernel<has_language_privilege>},
        {6205, "has_parameter_privilege", strict_session_kernel<has_setting_privilege>, {"text"}},
        {2268, "has_schema_privilege", strict_session_kernel<has_schema_privilege>},
        {2181, "has_sequence_privilege", strict_session_kernel<has_sequence_privilege>},
        {3006, "has_server_privilege",
         strict_session_kernel<
             has_object_privilege<ForeignServerDescriptor, AclKind::kForeignServer>>},
        {1922, "has_table_privilege", strict_session_kernel<has_table_privilege>},
        {2390, "has_tablespace_privilege", strict_session_kernel<has_tablespace_privilege>},
        {3138, "has_type_privilege", strict_session_kernel<has_type_privilege>},
        {2705, "pg_has_role", strict_session_kernel<has_role>, {"name", "oid"}},
    };
    static auto* const signatures = new std::deque<std::string>;  // the specs point to them
    std::vector<FunctionSpec> specs;
    for (const PrivilegeTest& test : tests) {
        Oid oid = test.first_oid;
        for (const std::string_view role : {"name, ", "oid, ", ""})
            for (const std::string_view object : test.object_types) {
                signatures->push_back(
                    fmt::format("{}({}{}, text) -> boolean", test.name, role, object));
                specs.push_back(stable(internal(oid++, signatures->back(), test.kernel)));
            }
    }
    return specs;
}

constexpr FunctionSpec kPrivilegeFunctions[] = {
    stable_call<has_largeobject_privilege>(
        15864, "has_largeobject_privilege(oid, text) -> boolean",
        "Tests whether a role has a privilege on a large object."),
    stable_call<has_largeobject_privilege>(
        15865, "has_largeobject_privilege(name, oid, text) -> boolean",
        "Tests whether a role has a privilege on a large object."),
    stable_call<has_largeobject_privilege>(
        15866, "has_largeobject_privilege(oid, oid, text) -> boolean",
        "Tests whether a role has a privilege on a large object."),
    internal(3943, "acldefault(\"char\", oid) -> aclitem[]",
             strict_session_kernel<default_privileges>),
    stable_call<user_name_by_oid>(1642, "pg_get_userbyid(oid) -> name"),
    stable_call<row_security_is_active>(3298, "row_security_active(oid) -> boolean"),
    stable_call<row_security_is_active>(3299, "row_security_active(text) -> boolean"),
    stable_call<make_acl_item>(
        1365, "makeaclitem(oid, oid, text, boolean) -> aclitem",
        "Creates an access control list item from a grantee, a grantor and a privilege."),
};

}  // namespace

std::span<const FunctionSpec> privilege_functions() {
    return kPrivilegeFunctions;
}

std::span<const FunctionSpec> privilege_tests() {
    static const auto* const specs = new std::vector<FunctionSpec>(privilege_overloads());
    return *specs;
}

}  // namespace aerolith
