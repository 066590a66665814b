#include "parser/ast/grant.h"

#include "catalog/parameter_acl.h"
#include "catalog/property_graph.h"
#include "catalog/system_columns.h"
#include "ddl/access/acl_change.h"
#include "ddl/access/authorize.h"
#include "ddl/access/default_privileges.h"
#include "ddl/catalog/schema_lookup.h"
#include "ddl/extensions/omitted_functions.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/objects/built_in_objects.h"
#include "ddl/objects/large_object.h"
#include "ddl/objects/object_kind.h"

namespace aerolith {
namespace {

/// Executes GRANT or REVOKE for objects of any kind, one object at a time.
class Grant {
  public:
    Grant(const ast::GrantStatement& statement, StatementContext& context)
        : statement_(statement), context_(context) {}

    Status run() {
        for (const ast::RoleSpec& spec : statement_.grantees) {
            bool everyone = spec.type == ast::RoleSpec::Type::kPublic;
            if (everyone && statement_.is_grant && statement_.grant_option) {
                return Error(SqlState::kInvalidGrantOperation,
                             "grant options can only be granted to roles");
            }
            change_.grantees.push_back(everyone ? kInvalidOid : TRY(role_of(spec, context_))->oid);
        }
        change_.is_grant = statement_.is_grant;
        change_.grant_option = statement_.grant_option;
        change_.cascade = statement_.behavior == ast::DropBehavior::kCascade;
        if (statement_.granted_by &&
            TRY(role_of(*statement_.granted_by, context_))->oid != context_.current_role()) {
            return Error(SqlState::kFeatureNotSupported, "grantor must be current user");
        }
        if (statement_.target == ast::GrantTarget::kDefaults) return on_future_objects();
        if (statement_.target == ast::GrantTarget::kAllInSchema) return all_in_schemas();
        for (const ast::ObjectReference& object : statement_.objects) TRY(one_object(object));
        return {};
    }

  private:
    Status one_object(const ast::ObjectReference& object) {
        switch (statement_.object_type) {
            case ast::ObjectType::kTable:
            case ast::ObjectType::kPropertyGraph:
            case ast::ObjectType::kSequence: {
                ast::RelationName name = relation_name(object.name);
                if (Catalog::IndexLocation place = TRY(find_index(name, context_, true));
                    place.index) {
                    return error(SqlState::kWrongObjectType, "\"{}\" is an index", name.name);
                }
                const VirtualTable* system = TRY(find_system_table(name, context_));
                Result<RelationPtr> found = system
                                                ? std::make_shared<const RelationDescriptor>(
                                                      system_relation(*system, context_.catalog()))
                                                : find_relation(name, context_);
                if (!found.ok()) return without_position(found.take_error());
                RelationPtr relation = *found;
                if (statement_.object_type == ast::ObjectType::kSequence && !relation->sequence) {
                    return wrong_object_type(relation->name, "sequence");
                }
                if (statement_.object_type == ast::ObjectType::kPropertyGraph)
                    TRY(require_property_graph(*relation));
                return on_relation(*relation);
            }
            case ast::ObjectType::kSchema:
                return on_whole(*TRY(get_schema(object.name.base(), context_)), AclKind::kSchema,
                                "schema");
            case ast::ObjectType::kDatabase:
                return on_whole(*TRY(get_database(object.name.base(), context_)),
                                AclKind::kDatabase, "database");
            case ast::ObjectType::kParameter:
                return on_parameter(parameter_acl_name(written_name(object.name)));
            case ast::ObjectType::kLargeObject:
                return on_large_object(TRY(lock_large_object(object, context_)));
            default: {
                if (const auto found = TRY(find_built_in(statement_.object_type, object, context_)))
                    return on_built_in({*found});
                if (!is_schema_object(statement_.object_type))
                    return not_supported("privileges on this kind of object", object.location);
                auto found = get_object(statement_.object_type, object, context_);
                return found.ok() ? on_object(*found) : on_missing(object, found.take_error());
            }
        }
    }

    Status on_missing(const ast::ObjectReference& object, Error failure) {
        const std::string_view extension = extension_that_omits(object, context_);
        if ((extension.empty() && !is_omitted_administration_function(object)) ||
            (failure.state() != SqlState::kUndefinedFunction &&
             failure.state() != SqlState::kUndefinedObject))
            return failure;
        context_.notice(Severity::kNotice, "function {}{} does not exist in this server, skipping",
                        written_name(object.name),
                        extension.empty() ? "" : fmt::format(" of extension \"{}\"", extension));
        return {};
    }

    Status on_future_objects() {
        using Object = ast::ObjectType;
        static const std::map<ast::ObjectType, std::pair<AclKind, std::string_view>> kKinds = {
            {Object::kTable, {AclKind::kTable, "relation"}},
            {Object::kSequence, {AclKind::kSequence, "sequence"}},
            {Object::kFunction, {AclKind::kFunction, "function"}},
            {Object::kType, {AclKind::kType, "type"}},
            {Object::kLargeObject, {AclKind::kLargeObject, "large object"}},
            {Object::kSchema, {AclKind::kSchema, "schema"}}};
        const auto [kind, word] = kKinds.at(statement_.object_type);
        for (const ast::Privilege& item : statement_.privileges)
            if (!item.columns.empty())
                return Error(SqlState::kInvalidGrantOperation,
                             "default privileges cannot be set for columns");
        change_.privileges = TRY(whole_privileges(kind, word));
        std::vector<Oid> roles, schemas;
        for (const ast::RoleSpec& spec : statement_.for_roles) {
            roles.push_back(TRY(role_of(spec, context_))->oid);
            if (!acts_as_owner(roles.back(), context_))
                return Error(SqlState::kInsufficientPrivilege,
                             "permission denied to change default privileges");
        }
        for (const ast::Identifier& name : statement_.in_schemas) {
            const SchemaDescriptor* schema = TRY(get_schema(name.name, context_));
            if (kind == AclKind::kSchema || kind == AclKind::kLargeObject)
                return error(SqlState::kInvalidGrantOperation,
                             "cannot use IN SCHEMA clause when using GRANT/REVOKE ON {}",
                             kind == AclKind::kSchema ? "SCHEMAS" : "LARGE OBJECTS");
            schemas.push_back(schema->oid);
        }
        TRY(require_existing_role(context_));
        if (roles.empty()) roles.push_back(context_.current_role());
        if (schemas.empty()) schemas.push_back(kInvalidOid);
        for (Oid role : roles) {
            change_.grantor = role;
            for (Oid schema : schemas) TRY(change_default_acl(change_, kind, schema, context_));
        }
        return {};
    }

    Status all_in_schemas() {
        for (const ast::ObjectReference& object : statement_.objects) {
            const SchemaDescriptor* schema = find_qualifier(object.name.base(), context_);
            if (!schema) return undefined_schema(object.name.base());
            TRY(require_schema_usage(schema->name, context_));
            const SchemaPtr kept =
                context_.catalog().schemas().at(schema->oid);  // outlives catalog changes
            if (is_schema_object(statement_.object_type)) {
                if (statement_.object_type != ast::ObjectType::kProcedure)
                    TRY(on_built_in(built_in_functions_of(schema->oid)));
                std::vector<SchemaObject> inside;
                for (const auto& [oid, routine] : context_.catalog().routines())
                    if (routine->descriptor.schema == schema->oid)
                        inside.push_back(object_of(routine->descriptor, context_));
                for (const SchemaObject& function : inside) {
                    const bool is_procedure =
                        context_.catalog().routines().find(function.head.oid)->is_procedure();
                    if (statement_.object_type !=
                        (is_procedure ? ast::ObjectType::kFunction : ast::ObjectType::kProcedure))
                        TRY(on_object(function));
                }
                continue;
            }
            bool sequences = statement_.object_type == ast::ObjectType::kSequence;
            if (!sequences && statement_.object_type != ast::ObjectType::kTable) continue;
            std::vector<RelationPtr> inside;
            for (const auto& [oid, relation] : context_.catalog().relations()) {
                if (relation->schema == schema->oid && relation->sequence.has_value() == sequences)
                    inside.push_back(relation);
            }
            for (const VirtualTable& table : VirtualTables::all())
                if (!sequences && table.schema == schema->name)
                    inside.push_back(std::make_shared<const RelationDescriptor>(
                        system_relation(table, context_.catalog())));
            for (const RelationPtr& relation : inside) TRY(on_relation(*relation));
        }
        return {};
    }

    /// Returns the privileges requested on the whole object. Column privileges are handled separately, and fail with
    /// 0LP01 for non-relations.
    Result<Privileges> whole_privileges(AclKind kind, std::string_view word) {
        if (statement_.privileges.empty()) return all_privileges(kind);
        Privileges sum = 0;
        for (const ast::Privilege& item : statement_.privileges) {
            if (!item.columns.empty()) {
                if (kind != AclKind::kTable)
                    return Error(SqlState::kInvalidGrantOperation,
                                 "column privileges are only valid for relations");
                continue;
            }
            Privileges one =
                item.name == "all" ? all_privileges(kind) : privilege_from_name(item.name);
            if (!one)
                return error(SqlState::kSyntaxError, "unrecognized privilege type \"{}\"",
                             item.name);
            if (kind == AclKind::kSequence &&
                statement_.object_type != ast::ObjectType::kSequence &&
                (one & all_privileges(AclKind::kTable) & ~all_privileges(kind))) {
                warn("privilege {} is not supported for sequences", privilege_name(one));
                continue;
            }
            if (one & ~all_privileges(kind)) {
                return error(SqlState::kInvalidGrantOperation, "invalid privilege type {} for {}",
                             privilege_name(one), word);
            }
            sum |= one;
        }
        return sum;
    }

    /// Changes an ACL, using the best grantor among the roles that the current role can act as.
    Status change_acl(std::optional<Acl>& acl, AclKind kind, Oid owner, const Acl& options_from,
                      Privileges wanted, std::string_view name, Error denied) {
        if (!wanted) return {};
        AccessChecker authority = authority_of(context_);
        Privileges allowed = 0;
        AclChange change = change_;
        change.grantor = best_grantor(authority, context_.catalog(), context_.current_role(),
                                      options_from, owner, wanted, allowed, kind);
        // A privilege on the table counts for a column, pg_read_all_data included.
        const Privileges held =
            authority.granted(context_.current_role(), options_from,
                              kind == AclKind::kColumn ? AclKind::kTable : kind);
        if (!allowed && !(held & all_privileges(kind))) return denied;
        const std::string object =
            kind == AclKind::kColumn ? std::string(name) : fmt::format("\"{}\"", name);
        change.privileges = wanted & allowed;
        bool all_asked = statement_.privileges.empty();
        if (!change.privileges)
            warn(statement_.is_grant ? "no privileges were granted for {}"
                                     : "no privileges could be revoked for {}",
                 object);
        else if (change.privileges != wanted && !all_asked) {
            warn(statement_.is_grant ? "not all privileges were granted for {}"
                                     : "not all privileges could be revoked for {}",
                 object);
        }
        Acl changed = effective_acl(acl, kind, owner);
        TRY(apply_change(change, owner, authority, changed));
        if (kind == AclKind::kColumn && changed.empty())
            acl.reset();
        else
            acl = std::move(changed);
        return {};
    }

    void warn(std::string_view format, std::string_view name) {
        context_.notice({.severity = Severity::kWarning,
                         .state = statement_.is_grant ? SqlState::kWarningPrivilegeNotGranted
                                                      : SqlState::kWarningPrivilegeNotRevoked,
                         .message = fmt::format(fmt::runtime(format), name)});
    }

    template <class Descriptor>
    Status on_whole(const Descriptor& object, AclKind kind, std::string_view word) {
        Privileges wanted = TRY(whole_privileges(kind, word));
        Descriptor changed = object;
        Error denied = permission_denied(word, object.name);
        TRY(change_acl(changed.acl, kind, changed.owner,
                       effective_acl(object.acl, kind, object.owner), wanted, changed.name,
                       std::move(denied)));
        return context_.save(changed);
    }

    Status on_object(const SchemaObject& object) {
        const AclKind kind =
            object.object_class == ObjectClass::kFunction          ? AclKind::kFunction
            : object.object_class == ObjectClass::kType            ? AclKind::kType
            : object.object_class == ObjectClass::kTablespace      ? AclKind::kTablespace
            : object.object_class == ObjectClass::kParameterAcl    ? AclKind::kParameter
            : statement_.object_type == ast::ObjectType::kLanguage ? AclKind::kLanguage
            : statement_.object_type == ast::ObjectType::kForeignServer
                ? AclKind::kForeignServer
                : AclKind::kForeignDataWrapper;
        const Privileges wanted = TRY(whole_privileges(kind, object.kind));
        std::optional<Acl> acl = object.head.acl;
        TRY(change_acl(acl, kind, object.head.owner, effective_acl(acl, kind, object.head.owner),
                       wanted, object.head.name,
                       permission_denied(object.kind == "server" ? "foreign server" : object.kind,
                                         object.head.name)));
        return change_head(
            object, [&](ObjectHead& head) { head.acl = acl; }, context_);
    }

    Status on_parameter(const std::string& name) {
        if (const auto known =
                context_.catalog().objects<ParameterAclDescriptor>().find(kInvalidOid, name))
            return on_object(object_of(*known, context_));
        if (!statement_.is_grant) return {};
        if (name.find('.') == name.npos && !context_.is_setting(name))
            return error(SqlState::kInvalidName, "invalid parameter name \"{}\"", name);
        ParameterAclDescriptor parameter;
        parameter.name = name;
        parameter.owner = kBootstrapRole;
        if (!TRY(put_new_object(parameter, context_))) return concurrent_update();
        return on_object(object_of(parameter, context_));
    }

    Status on_built_in(const std::vector<BuiltInObject>& objects) {
        if (objects.empty()) return {};
        SchemaDescriptor holder = *context_.catalog().schema(kPgCatalogSchema);
        for (const auto& [kind, oid, word, name] : objects) {
            std::optional<Acl> acl = built_in_acl(context_.catalog(), kind, oid);
            const Oid owner = built_in_owner(context_.catalog(), kind, oid);
            TRY(change_acl(acl, kind, owner, effective_acl(acl, kind, owner),
                           TRY(whole_privileges(kind, word)), name, permission_denied(word, name)));
            set_built_in_acl(holder, kind, oid, 0, acl);
        }
        return context_.save(holder);
    }

    /// Appends the system columns to `table.columns`, so that they are changed like the others.
    void add_system_columns(RelationDescriptor& table) const {
        for (const SystemColumn& each : kSystemColumns) {
            ColumnDescriptor& column = table.columns.emplace_back();
            column.number = each.number;
            column.name = each.name;
            column.acl = system_column_acl(context_.catalog(), table.oid, each.number);
        }
    }

    /// Undoes add_system_columns(), keeping their privileges, and stores the relation.
    Status put_user_relation(RelationDescriptor relation) {
        relation.system_column_acls.clear();
        for (auto& columns = relation.columns; !columns.empty() && columns.back().number < 0;
             columns.pop_back())
            if (const std::optional<Acl>& acl = columns.back().acl; acl && !acl->empty())
                relation.system_column_acls.push_back({columns.back().number, *acl});
        return context_.store().put(relation);
    }

    Status put_system_relation(const RelationDescriptor& relation) {
        SchemaDescriptor holder = *context_.catalog().schema(kPgCatalogSchema);
        set_built_in_acl(holder, AclKind::kTable, relation.oid, 0, relation.acl);
        for (const ColumnDescriptor& column : relation.columns)
            set_built_in_acl(holder, AclKind::kColumn, relation.oid, column.number, column.acl);
        return context_.store().put(holder);
    }

    Status on_large_object(LargeObjectDescriptor object) {
        constexpr AclKind kKind = AclKind::kLargeObject;
        const Privileges wanted = TRY(whole_privileges(kKind, "large object"));
        const std::string name = fmt::format("large object {}", object.oid);
        TRY(change_acl(object.acl, kKind, object.owner,
                       effective_acl(object.acl, kKind, object.owner), wanted, name,
                       permission_denied("large object", name)));
        return LargeObjectStore(context_).put(object);
    }

    Status on_relation(const RelationDescriptor& relation) {
        AclKind kind = acl_kind(relation);
        // GRANT ... ON TABLE also accepts sequences, for the privileges that both kinds support.
        Privileges wanted =
            TRY(whole_privileges(kind, kind == AclKind::kSequence ? "sequence" : "table"));
        RelationDescriptor changed = relation;
        if (relation.has_rows()) add_system_columns(changed);
        Acl before = effective_acl(relation.acl, kind, relation.owner);
        TRY(change_acl(changed.acl, kind, relation.owner, before, wanted, relation.name,
                       permission_denied(relation)));
        std::map<std::int16_t, Privileges> by_column;
        for (const ast::Privilege& item : statement_.privileges) {
            for (const ast::Identifier& name : item.columns) {
                const ColumnDescriptor* column = TRY(get_column(changed, name.name));
                Privileges one = item.name == "all" ? all_privileges(AclKind::kColumn)
                                                    : privilege_from_name(item.name);
                if (!one || one & ~all_privileges(AclKind::kColumn)) {
                    return error(SqlState::kInvalidGrantOperation,
                                 "invalid privilege type {} for column", privilege_name(one));
                }
                by_column[column->number] |= one;
            }
        }
        // Revoking from the table also revokes from its columns, which requires a column privilege.
        const Privileges for_columns = all_privileges(AclKind::kColumn);
        const AccessChecker authority = authority_of(context_);
        if (!statement_.is_grant && (wanted & for_columns) &&
            !authority.owns(context_.current_role(), relation.owner) &&
            !(authority.on(context_.current_role(), relation) & for_columns))
            return error(SqlState::kInsufficientPrivilege,
                         "permission denied for column \"tableoid\" of relation \"{}\"",
                         relation.name);
        for (const ColumnDescriptor& column : changed.columns) {
            if (!statement_.is_grant && column.acl && !column.dropped)
                by_column[column.number] |= wanted & for_columns;
        }
        for (const auto& [number, privileges] : by_column) {
            ColumnDescriptor& column =
                *std::ranges::find(changed.columns, number, &ColumnDescriptor::number);
            Acl options = before;
            if (column.acl) options.insert(options.end(), column.acl->begin(), column.acl->end());
            TRY(change_acl(
                column.acl, AclKind::kColumn, relation.owner, options, privileges,
                fmt::format("column \"{}\" of relation \"{}\"", column.name, relation.name),
                error(SqlState::kInsufficientPrivilege,
                      "permission denied for column \"{}\" of relation \"{}\"", column.name,
                      relation.name)));
        }
        TRY(changed.oid < kFirstUserOid ? put_system_relation(changed)
                                        : put_user_relation(std::move(changed)));
        return context_.catalog_changed();
    }

    const ast::GrantStatement& statement_;
    StatementContext& context_;
    AclChange change_;
};

}  // namespace

std::vector<ObjectKind> kinds_of(std::type_identity<ParameterAclDescriptor>) {
    return {};
}

Result<std::string> execute_grant(const ast::GrantStatement& statement, StatementContext& context) {
    TRY(Grant(statement, context).run());
    if (statement.target == ast::GrantTarget::kDefaults)
        return std::string("ALTER DEFAULT PRIVILEGES");
    return std::string(statement.is_grant ? "GRANT" : "REVOKE");
}

}  // namespace aerolith
