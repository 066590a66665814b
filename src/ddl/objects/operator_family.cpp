#include "ddl/objects/operator_family.h"

#include "catalog/built_in_classes.h"
#include "catalog/built_in_families.h"
#include "catalog/extension_points.h"
#include "catalog/index_methods.h"
#include "catalog/operator_classes/operator_class.h"
#include "catalog/user_index_methods.h"
#include "ddl/access/authorize.h"
#include "ddl/catalog/schema_lookup.h"
#include "ddl/extensions/extension.h"
#include "ddl/handlers.h"
#include "ddl/objects/access_method.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/family_members.h"
#include "ddl/objects/object_kind.h"
#include "ddl/objects/user_classes.h"
#include "functions/text/text_functions.h"
#include "planner/bind/coerce.h"
#include "types/user_defined/class_calls.h"
#include "types/user_defined/type_nesting.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

Status check_index_method(std::string_view method, StatementContext& context) {
    const IndexMethod* found = find_index_method(base_index_method(method, context.catalog()));
    if (found && (found->extension.empty() || find_extension(found->extension, context))) return {};
    return unusable_index_method(method, context.catalog());
}

template <class Descriptor>
std::shared_ptr<const Descriptor> find_for_method(const QualifiedName& name,
                                                  std::string_view method,
                                                  StatementContext& context) {
    const Catalog& catalog = context.catalog();
    std::vector<Oid> schemas = context.search_path();
    if (!name.schema.empty()) {
        const SchemaDescriptor* schema = find_qualifier(name.schema, context);
        schemas = {schema ? schema->oid : kInvalidOid};
    }
    for (const Oid schema : schemas)
        for (const auto& each : catalog.objects<Descriptor>().named(schema, name.name))
            if (each->method == method && each->oid >= kFirstUserOid) return each;
    return nullptr;
}

template <class Descriptor>
FoundObject find_class_or_family(const ObjectLookup& lookup) {
    TRY(check_index_method(lookup.reference.method, lookup.context));
    const auto found = find_for_method<Descriptor>(QualifiedName(lookup.reference.name),
                                                   lookup.reference.method, lookup.context);
    return found ? std::optional(object_of(*found, lookup.context)) : std::nullopt;
}

Error missing_class_or_family(const ObjectLookup& lookup) {
    if (Status known = check_index_method(lookup.reference.method, lookup.context); !known.ok())
        return known.take_error();
    return error(SqlState::kUndefinedObject, "{} \"{}\" does not exist for access method \"{}\"",
                 lookup.kind.words, written_name(lookup.reference.name), lookup.reference.method);
}

SchemaObject class_or_family_object(const auto& object, StatementContext& context) {
    const SchemaDescriptor* schema = context.catalog().schema(object.schema);
    const bool is_hidden = schema && std::ranges::count(context.search_path(), schema->oid) == 0;
    return {
        class_of(object), object, object.kWords,
        fmt::format("{}{} for access method {}", is_hidden ? quoted_name(schema->name) + "." : "",
                    quoted_name(object.name), object.method),
        object.name + " USING " + object.method};
}

/// Returns a class or family with its name, owner and method. Fails with 42501 unless the current role is a superuser.
template <class Descriptor>
Result<Descriptor> new_class_or_family(const ast::ObjectReference& name,
                                       StatementContext& context) {
    Descriptor object;
    object.schema = TRY(creation_schema(relation_name(name.name), context));
    TRY(check_index_method(name.method, context));
    TRY(require_superuser(fmt::format("create an {}", Descriptor::kWords), context));
    object.name = name.name.base();
    object.owner = context.current_role();
    object.method = name.method;
    return object;
}

Status put_class_or_family(auto& object, StatementContext& context) {
    if (TRY(put_new_object(object, context))) return {};
    return error(SqlState::kDuplicateObject, "{} \"{}\" for access method \"{}\" already exists",
                 object.kWords, object.name, object.method);
}

/// Returns the family of PostgreSQL or of an installed extension that `name` denotes, or kInvalidOid.
Oid find_built_in_family(const QualifiedName& name, std::string_view method,
                         StatementContext& context) {
    if (const Oid oid = built_in_family(name.name, method);
        oid && (name.schema.empty() || name.schema == "pg_catalog"))
        return oid;
    for (const OperatorClass* each : extension_operator_classes()) {
        if (each->name != name.name || each->method != method) continue;
        const ExtensionDescriptor* extension = find_extension(each->extension, context);
        if (extension && (name.schema.empty()
                              ? std::ranges::count(context.search_path(), extension->schema) > 0
                              : context.catalog().schema(extension->schema)->name == name.schema))
            return each->family();
    }
    return kInvalidOid;
}

/// Returns the descriptor that receives new members of a family. A built-in family has none stored before its first.
Result<OperatorFamilyDescriptor> family_named(const ast::ObjectReference& name,
                                              StatementContext& context) {
    const Oid oid = TRY(operator_family_named(name.name, name.method, context));
    if (const auto stored = context.catalog().objects<OperatorFamilyDescriptor>().find(oid))
        return *stored;
    OperatorFamilyDescriptor family;
    family.oid = oid;
    family.schema = kPgCatalogSchema;
    family.name = name.name.base();
    family.owner = kBootstrapRole;
    family.method = name.method;
    return family;
}

/// A class without FAMILY joins the family of its own name, which is created if necessary.
Result<OperatorFamilyDescriptor> family_of_new_class(
    const ast::CreateOperatorClassStatement& statement, const OperatorClassDescriptor& made,
    StatementContext& context) {
    ast::ObjectReference name = statement.name;
    name.name = statement.family;
    if (!name.name.empty()) return family_named(name, context);
    for (const auto& each :
         context.catalog().objects<OperatorFamilyDescriptor>().named(made.schema, made.name))
        if (each->method == made.method) return *each;
    auto family = TRY(new_class_or_family<OperatorFamilyDescriptor>(statement.name, context));
    TRY(put_class_or_family(family, context));
    return family;
}

const OperatorClassDescriptor* default_user_class(std::string_view method, Oid type,
                                                  const Catalog& catalog) {
    for (const auto& [oid, each] : catalog.objects<OperatorClassDescriptor>())
        if (each->is_default && each->method == method && each->type == type) return each.get();
    return nullptr;
}

/// A default class changes how arrays, rows and ranges of its type compare, which would corrupt their existing keys.
Status check_no_nested_keys(const OperatorClassDescriptor& made, const Catalog& catalog) {
    const auto nests = [&](const IndexColumn& key) {
        const Oid type = base_type(key.type).oid, array = type_info(made.type).array;
        return type != made.type &&
               (type_contains(type, made.type) || (array && type_contains(type, array)));
    };
    const auto in_use = [&](std::string_view user, std::string_view name) {
        return error(
                   SqlState::kObjectInUse,
                   "cannot create default operator class \"{}\" because {} \"{}\" contains type {}",
                   made.name, user, name, format_type({made.type}))
            .hint("Create the operator class before the index or table.");
    };
    for (const auto& [oid, table] : catalog.relations()) {
        if (table->partition_key && std::ranges::any_of(table->partition_key->columns, nests))
            return in_use("the partition key of table", table->name);
        for (const IndexDescriptor& index : table->indexes)
            if (made.method == "btree" && std::ranges::any_of(index.columns, nests))
                return in_use("a key of index", index.name);
    }
    return {};
}

Error second_default_class(const OperatorClassDescriptor& made, std::string_view other) {
    return error(SqlState::kDuplicateObject,
                 "could not make operator class \"{}\" be default for type {}", made.name,
                 type_info(made.type).name)
        .detail(fmt::format("Operator class \"{}\" already is the default.", other));
}

Status check_may_be_default(const OperatorClassDescriptor& made, StatementContext& context) {
    if (const OperatorClassDescriptor* other =
            default_user_class(made.method, made.type, context.catalog()))
        return second_default_class(made, other->name);
    if (made.method != "btree" && made.method != "hash") return {};
    const TypeInfo& info = type_info(made.type);
    // As in PostgreSQL, a domain uses the default class of its base type.
    if (info.kind == 'd') return {};
    return check_no_nested_keys(made, context.catalog());
}

/// Fails with 42710 if the type has a built-in default class for the method.
Status check_no_built_in_default(const OperatorClassDescriptor& made) {
    std::string_view other = built_in_default_class(made.method, made.type);
    if (const TypeInfo& type = type_info(made.type);
        type.oid >= kFirstUserOid && type.kind == 'b' && !type.is_array())
        if (const OperatorClass* added = find_extension_class({.type = {made.type}}, made.method);
            added && !added->native_type.empty())
            other = added->name;
    if (other.empty()) return {};
    return second_default_class(made, other);
}

/// Returns whether PostgreSQL ties the member to the class. It leaves optional and cross-type members to the family.
bool is_required_by_class(const FamilyMember& member, Oid type, std::string_view method) {
    const int number = member.number;
    if (method == "btree" || method == "hash")
        return member.left == type && member.right == type && (!member.is_function || number == 1);
    if (method == "gist") return member.is_function && number <= 7 && number != 3 && number != 4;
    if (method == "gin") return member.is_function && (number == 2 || number == 3);
    if (method == "spgist") return member.is_function && number <= 5;
    return true;
}

}  // namespace

std::vector<ObjectKind> kinds_of(std::type_identity<OperatorFamilyDescriptor>) {
    return {{ast::ObjectType::kOperatorFamily, "OPERATOR FAMILY", OperatorFamilyDescriptor::kWords,
             find_class_or_family<OperatorFamilyDescriptor>, missing_class_or_family}};
}
std::vector<ObjectKind> kinds_of(std::type_identity<OperatorClassDescriptor>) {
    return {{ast::ObjectType::kOperatorClass, "OPERATOR CLASS", OperatorClassDescriptor::kWords,
             find_class_or_family<OperatorClassDescriptor>, missing_class_or_family}};
}

SchemaObject object_of(const OperatorFamilyDescriptor& family, StatementContext& context) {
    return class_or_family_object(family, context);
}
SchemaObject object_of(const OperatorClassDescriptor& operator_class, StatementContext& context) {
    return class_or_family_object(operator_class, context);
}

std::shared_ptr<const OperatorClassDescriptor> find_user_class(const ast::ObjectName& name,
                                                               std::string_view method,
                                                               StatementContext& context) {
    return find_for_method<OperatorClassDescriptor>(QualifiedName(name), method, context);
}

std::string default_class_name(Type type) {
    const TypeInfo& base = type_info(base_type(type).oid);
    if (base.oid == type_oid::kVarchar) return "text_ops";
    if (base.oid < kFirstUserOid && base.name == "cidr") return "inet_ops";
    if (base.oid < kFirstUserOid && base.name.starts_with("reg")) return "oid_ops";
    if (base.is_array()) return "array_ops";
    if (base.kind == 'e') return "enum_ops";
    if (base.kind == 'c') return "record_ops";
    if (base.kind == 'r') return "range_ops";
    if (base.kind == 'm') return "multirange_ops";
    return fmt::format("{}_ops", base.name);
}

Result<Oid> user_class_of_column(const ast::ObjectName& name, std::string_view method, Type type,
                                 StatementContext& context) {
    const Catalog& catalog = context.catalog();
    const Oid base = base_type(type).oid;
    if (!name.empty()) {
        if (const auto named = find_user_class(name, method, context)) return named->oid;
        const OperatorClassDescriptor* built_in = built_in_class(name.base(), method);
        if (built_in && is_class_operand(base, built_in->type, catalog) &&
            replaces_built_in_order(*built_in, base))
            return built_in->oid;
    } else if (const OperatorClassDescriptor* exact = default_user_class(method, base, catalog)) {
        return exact->oid;
    } else if (method == "btree" || method == "hash") {
        return default_class_of(base, method == "hash" ? ClassMethod::kHash : ClassMethod::kBtree);
    } else if (built_in_default_class(method, base).empty()) {
        for (const auto& [oid, each] : catalog.objects<OperatorClassDescriptor>())
            if (each->is_default && each->method == method &&
                is_class_operand(base, each->type, catalog) &&
                shares_built_in_order(base, each->type))
                return oid;
    }
    if (!user_access_method(method, catalog)) return kInvalidOid;
    if (!name.empty()) return no_such_class(written_name(name), method);
    return no_default_class(type.oid, method);
}

Result<Oid> operator_family_named(const ast::ObjectName& name, std::string_view method,
                                  StatementContext& context) {
    if (const Oid built_in = find_built_in_family(QualifiedName(name), method, context))
        return built_in;
    ast::ObjectReference reference;
    reference.name = name;
    reference.method = method;
    return TRY(get_object(ast::ObjectType::kOperatorFamily, reference, context)).head.oid;
}

Result<std::string> execute_create_operator_family(
    const ast::CreateOperatorFamilyStatement& statement, StatementContext& context) {
    auto family = TRY(new_class_or_family<OperatorFamilyDescriptor>(statement.name, context));
    TRY(put_class_or_family(family, context));
    return std::string("CREATE OPERATOR FAMILY");
}

Result<std::string> execute_create_operator_class(
    const ast::CreateOperatorClassStatement& statement, StatementContext& context) {
    auto made = TRY(new_class_or_family<OperatorClassDescriptor>(statement.name, context));
    const ast::TypeName* const names[] = {statement.type, statement.storage};
    const std::vector<Oid> types = TRY(types_named(names, context));
    made.type = types[0];
    made.key_type = types[1] == made.type ? kInvalidOid : types[1];
    const std::string_view method = base_index_method(made.method, context.catalog());
    if (made.key_type && (method == "btree" || method == "hash"))
        return error(SqlState::kInvalidObjectDefinition,
                     "storage type cannot be different from data type for access method \"{}\"",
                     made.method);
    made.is_default = statement.is_default;
    if (made.is_default) TRY(check_no_built_in_default(made));
    OperatorFamilyDescriptor family = TRY(family_of_new_class(statement, made, context));
    made.family = family.oid;
    const std::size_t older = family.members.size();
    for (const ast::FamilyItem& item : statement.items)
        family.members.push_back(TRY(make_family_member(item, family, made.type, context)));
    for (const FamilyMember& member : std::span(family.members).subspan(older))
        if (is_required_by_class(member, made.type, method)) made.members.push_back(member);
    std::erase_if(family.members, [&](const FamilyMember& member) {
        return std::ranges::count(made.members, member.oid, &FamilyMember::oid) > 0;
    });
    if (made.is_default) TRY(check_may_be_default(made, context));
    TRY(context.store().put(family));
    TRY(put_class_or_family(made, context));
    return std::string("CREATE OPERATOR CLASS");
}

Result<std::string> execute_alter_operator_family(
    const ast::AlterOperatorFamilyStatement& statement, StatementContext& context) {
    OperatorFamilyDescriptor family = TRY(family_named(statement.family, context));
    TRY(require_superuser("alter an operator family", context));
    for (const ast::FamilyItem& item : statement.items) {
        if (statement.drops)
            TRY(drop_family_member(item, family, context));
        else
            family.members.push_back(TRY(make_family_member(item, family, kInvalidOid, context)));
    }
    TRY(context.save(family));
    return std::string("ALTER OPERATOR FAMILY");
}

}  // namespace aerolith
