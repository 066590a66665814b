#include "parser/ast/comment.h"

#include "catalog/property_graph.h"
#include "ddl/access/authorize.h"
#include "ddl/access/role_privileges.h"
#include "ddl/catalog/schema_lookup.h"
#include "ddl/extensions/extension.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/objects/large_object.h"
#include "ddl/objects/objects.h"
#include "ddl/objects/publication_comment.h"
#include "ddl/subscriptions/subscription_objects.h"
#include "ddl/tables/table_builder.h"

namespace aerolith {
namespace {

Status save_with_comment(auto descriptor, std::string text, StatementContext& context) {
    descriptor.comment = std::move(text);
    return context.save(descriptor);
}

Status set_column_comment(std::vector<ColumnDescriptor>& columns, std::string_view relation,
                          std::string_view name, std::string text) {
    for (ColumnDescriptor& column : columns) {
        if (column.dropped || column.name != name) continue;
        column.comment = std::move(text);
        return {};
    }
    return undefined_column(name, relation);
}

/// Returns nullptr if there is no such composite type, or if the search path finds a relation first.
TypePtr composite_named(const ast::RelationName& name, StatementContext& context) {
    const Catalog& catalog = context.catalog();
    std::vector<Oid> schemas;
    if (name.schema.empty())
        schemas = context.search_path();
    else if (const SchemaDescriptor* schema = find_qualifier(name.schema, context))
        schemas = {schema->oid};
    for (Oid schema : schemas) {
        if (catalog.find_relation(schema, name.name)) break;
        if (TypePtr type = catalog.types().find(schema, name.name); type && type->kind == 'c')
            return type;
    }
    return nullptr;
}

Status on_column(const ast::CommentStatement& statement, std::string text,
                 StatementContext& context) {
    ast::ObjectName owner = statement.object.name;
    std::string_view column_name = owner.base();
    owner.parts = owner.parts.first(owner.parts.size() - 1);
    if (owner.parts.empty()) return Error(SqlState::kSyntaxError, "column name must be qualified");
    TRY(require_schema_usage(relation_name(owner).schema, context));
    if (const TypePtr type = composite_named(relation_name(owner), context)) {
        TRY(require_owner_of(*type, "relation", context));
        TypeDescriptor changed = *type;
        TRY(set_column_comment(changed.attributes, changed.name, column_name, std::move(text)));
        return context.save(changed);
    }
    RelationPtr relation = TRY(find_relation(relation_name(owner), context));
    TRY(require_owner(*relation, context));
    RelationDescriptor changed = *relation;
    TRY(set_column_comment(changed.columns, changed.name, column_name, std::move(text)));
    return context.save(changed);
}

Status on_index(const ast::CommentStatement& statement, const std::string& text,
                StatementContext& context) {
    Catalog::IndexLocation place = TRY(find_index(relation_name(statement.object.name), context));
    TRY(require_owner(place, context));
    RelationDescriptor changed = *place.table;
    changed.index(place.index->oid).comment = text;
    return context.save(changed);
}

Status on_large_object(const ast::CommentStatement& statement, std::string text,
                       StatementContext& context) {
    LargeObjectDescriptor object = TRY(lock_large_object(statement.object, context));
    TRY(require_owner(object, context));
    object.comment = std::move(text);
    return LargeObjectStore(context).put(object);
}

Status on_publication(const ast::ObjectReference& name, std::string text,
                      StatementContext& context) {
    auto publication =
        TRY(get_owned<PublicationDescriptor>(ast::ObjectType::kPublication, name, context));
    if (text.starts_with(kAllSequencesMark)) {
        if (!std::exchange(publication.all_sequences, true))
            TRY(require_superuser("create FOR ALL SEQUENCES publication", context));
        text.erase(0, kAllSequencesMark.size());
    }
    if (publication.all_sequences) text.insert(0, kAllSequencesMark);
    publication.comment = std::move(text);
    return context.save(publication);
}

Status on_constraint(const ast::CommentStatement& statement, const std::string& text,
                     StatementContext& context) {
    RelationPtr table = TRY(find_relation(statement.object.on, context));
    TRY(require_owner(*table, context));
    RelationDescriptor changed = *table;
    bool found = false;
    for (ConstraintDescriptor& constraint : changed.constraints) {
        if (constraint.name != statement.object.name.base()) continue;
        constraint.comment = text;
        found = true;
    }
    if (!found)
        return error(SqlState::kUndefinedObject,
                     "constraint \"{}\" for table \"{}\" does not exist",
                     statement.object.name.base(), table->name);
    return context.save(changed);
}

Status on_domain_constraint(const ast::CommentStatement& statement, std::string text,
                            StatementContext& context) {
    const std::string_view parts[] = {statement.object.on.schema, statement.object.on.name};
    ast::ObjectReference reference;
    reference.name.parts = std::span(parts).subspan(parts[0].empty() ? 1 : 0);
    const SchemaObject domain = TRY(get_owned_object(ast::ObjectType::kType, reference, context));
    TypeDescriptor changed = *context.catalog().types().find(domain.head.schema, domain.head.name);
    const std::string_view name = statement.object.name.base();
    const auto check = std::ranges::find(changed.checks, name, &DomainCheck::name);
    if (check == changed.checks.end())
        return error(SqlState::kUndefinedObject, "constraint \"{}\" for domain {} does not exist",
                     name, domain.name);
    check->comment = std::move(text);
    return context.save(changed);
}

Status on_database(std::string_view name, std::string text, StatementContext& context) {
    const DatabaseDescriptor* database = context.catalog().find_database(name);
    if (!database) {  // old dumps comment on the database that they were taken from
        context.notice(undefined_database(name).severity(Severity::kWarning).diagnostic());
        return {};
    }
    TRY(require_owner(*database, context));
    return save_with_comment(*database, std::move(text), context);
}

Status on_object(const ast::CommentStatement& statement, std::string text,
                 StatementContext& context) {
    if (statement.object_type == ast::ObjectType::kPropertyGraph)
        TRY(require_property_graph(
            *TRY(find_relation(relation_name(statement.object.name), context))));
    if (const std::optional<RelationKind> kind = relation_kind_of(statement.object_type)) {
        const RelationPtr relation =
            TRY(find_owned_relation(relation_name(statement.object.name), *kind, context));
        return save_with_comment(*relation, std::move(text), context);
    }
    if (!is_schema_object(statement.object_type))
        return not_supported("a comment on this kind of object");
    const SchemaObject object =
        TRY(get_owned_object(statement.object_type, statement.object, context));
    return change_head(
        object, [&](ObjectHead& head) { head.comment = text; }, context);
}

Status set_comment(const ast::CommentStatement& statement, StatementContext& context) {
    const std::string_view name = statement.object.name.base();
    std::string text(statement.is_null ? std::string_view() : statement.text);
    switch (statement.object_type) {
        case ast::ObjectType::kColumn:
            return on_column(statement, std::move(text), context);
        case ast::ObjectType::kIndex:
            return on_index(statement, text, context);
        case ast::ObjectType::kLargeObject:
            return on_large_object(statement, std::move(text), context);
        case ast::ObjectType::kTableConstraint:
            return on_constraint(statement, text, context);
        case ast::ObjectType::kDomainConstraint:
            return on_domain_constraint(statement, std::move(text), context);
        case ast::ObjectType::kPublication:
            return on_publication(statement.object, std::move(text), context);
        case ast::ObjectType::kSubscription:
            return comment_on_subscription(name, std::move(text), context);
        case ast::ObjectType::kExtension:
            return comment_on_extension(name, std::move(text), context);
        case ast::ObjectType::kDatabase:
            return on_database(name, std::move(text), context);
        case ast::ObjectType::kSchema: {
            const SchemaDescriptor& schema = *TRY(get_schema(name, context));
            TRY(require_owner(schema, context));
            return save_with_comment(schema, std::move(text), context);
        }
        case ast::ObjectType::kRole: {
            const RoleDescriptor& role = *TRY(get_role(name, context));
            TRY(check_may_comment(role, context));
            return save_with_comment(role, std::move(text), context);
        }
        default:
            return on_object(statement, std::move(text), context);
    }
}

}  // namespace

Result<std::string> execute_comment(const ast::CommentStatement& statement,
                                    StatementContext& context) {
    TRY(set_comment(statement, context));
    return std::string("COMMENT");
}

/// Fails as PostgreSQL does without a label provider. Providers are C libraries.
Result<std::string> execute_security_label(const ast::SecurityLabelStatement& statement,
                                           StatementContext&) {
    const std::string_view provider = statement.provider;
    if (provider.empty())
        return Error(SqlState::kInvalidParameterValue,
                     "no security label providers have been loaded");
    return error(SqlState::kInvalidParameterValue, "security label provider \"{}\" is not loaded",
                 provider);
}

}  // namespace aerolith
