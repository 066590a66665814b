#include "parser/ast/user_type.h"

#include <set>

#include "common/stop_point.h"
#include "ddl/access/authorize.h"
#include "ddl/access/default_privileges.h"
#include "ddl/access/disclose.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/drop/drop_plan.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/objects/base_type.h"
#include "ddl/objects/declared_type.h"
#include "ddl/objects/objects.h"
#include "ddl/objects/range_type.h"
#include "ddl/tables/ledger_tables.h"
#include "ddl/tables/stored_expressions.h"
#include "ddl/tables/stored_type.h"
#include "ddl/tables/table_builder.h"
#include "ddl/tables/typed_table.h"
#include "ddl/utility_binder.h"
#include "executor/foreign_keys/foreign_keys.h"
#include "planner/bind/collation/keys.h"
#include "planner/bind/stored/stored_trees.h"
#include "types/range/range_type_info.h"
#include "types/text/database_encoding.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

/// CREATE and ALTER of enums, composite types and domains.
namespace aerolith {
namespace {

constexpr std::size_t kLongestLabel = 63;

Status check_label(std::string_view label) {
    if (clip_database_text(label, kLongestLabel).size() == label.size()) return {};
    return error(SqlState::kInvalidName, "invalid enum label \"{}\"", label)
        .detail("Labels must be 63 bytes or less.");
}

/// Reserves the type's name, assigns OIDs to the type and its array type, and stores it.
Result<std::string> put_new_type(TypeDescriptor type, const ast::ObjectName& name,
                                 std::string_view tag, StatementContext& context) {
    type.name = name.base();
    type.schema = TRY(creation_schema(relation_name(name), context));
    type.owner = context.current_role();
    type.acl = initial_acl(AclKind::kType, type.owner, type.schema, context);
    if (type.oid == kInvalidOid) type.oid = TRY(context.new_oid());
    type.array = TRY(context.new_oid());
    if (context.catalog().find_relation(type.schema, type.name) ||
        !TRY(context.store().claim_name(ObjectClass::kType, type.schema, type.name, type.oid)))
        return duplicate_object("type", type.name);
    TRY(context.save(type));
    return std::string(tag);
}

Result<Type> type_named(const ast::TypeName& name, StatementContext& context) {
    UtilityBinder binder(context.bind_environment());
    const Type type = TRY(bind_stored_type(name, binder, context.eval()));
    TRY(require_usage(type.oid, context));
    return type;
}

Result<ColumnDescriptor> attribute_of(const ast::ColumnDefinition& definition, std::size_t position,
                                      StatementContext& context) {
    ColumnDescriptor attribute;
    attribute.number = static_cast<std::int16_t>(position);
    attribute.name = definition.name;
    attribute.type = TRY(type_named(*definition.type, context));
    attribute.collation = TRY(stored_collation(definition.collation, attribute.type, context));
    return attribute;
}

Status check_domain_clauses(ast::List<ast::Constraint> clauses) {
    using enum ast::ConstraintKind;
    const auto count = [&](ast::ConstraintKind kind) {
        return std::ranges::count(clauses, kind, &ast::Constraint::kind);
    };
    if (count(kDefault) > 1) return Error(SqlState::kSyntaxError, "multiple default expressions");
    if (count(kNull) > 0 && count(kNotNull) > 0)
        return Error(SqlState::kSyntaxError, "conflicting NULL/NOT NULL constraints");
    if (count(kNotNull) > 1)
        return Error(SqlState::kInvalidObjectDefinition,
                     "redundant NOT NULL constraint definition");
    for (const ast::Constraint& clause : clauses)
        if (clause.no_inherit)
            return error(SqlState::kInvalidObjectDefinition,
                         "{} constraints for domains cannot be marked NO INHERIT",
                         clause.kind == kCheck ? "check" : "not-null");
    return {};
}

/// Adds constraints and defaults to a domain.
class DomainChange {
  public:
    DomainChange(TypeDescriptor& domain, StatementContext& context)
        : domain_(domain), context_(context) {}

    Status add(const ast::Constraint& constraint) {
        using Kind = ast::ConstraintKind;
        switch (constraint.kind) {
            case Kind::kNull:
                return drop_not_null();
            case Kind::kNotNull:
                return set_not_null(constraint.name);
            case Kind::kDefault:
                return set_default(*constraint.expr);
            case Kind::kCheck:
                return add_check(constraint);
            default:
                return Error(
                    SqlState::kSyntaxError,
                    constraint.kind == Kind::kForeignKey
                        ? "foreign key constraints not possible for domains"
                    : constraint.kind == Kind::kPrimaryKey
                        ? "primary key constraints not possible for domains"
                    : constraint.kind == Kind::kUnique
                        ? "unique constraints not possible for domains"
                    : constraint.kind == Kind::kIdentity || constraint.kind == Kind::kGenerated
                        ? "specifying GENERATED not supported for domains"
                        : "specifying constraint deferrability not supported for domains");
        }
    }

    Status set_default(const ast::Expr& value) {
        const auto* constant = value.try_as<ast::Constant>();
        domain_.default_value =
            constant && constant->type == ast::Constant::Type::kNull
                ? StoredTree()
                : TRY(define_expression(value, BoundTree::Kind::kDefault, nullptr,
                                        context_.bind_environment(), domain_.base));
        return {};
    }

    Status set_not_null(std::string_view name) {
        if (std::exchange(domain_.not_null, true)) return {};
        domain_.checks.push_back(
            {TRY(context_.new_oid()), TRY(constraint_name(name, "not_null")), {}, true, {}});
        return {};
    }
    Status drop_not_null() {
        domain_.not_null = false;
        std::erase_if(domain_.checks, [](const DomainCheck& check) { return !check.condition; });
        return {};
    }

  private:
    Status add_check(const ast::Constraint& constraint) {
        if (constraint.enforced)
            return Error(SqlState::kInvalidObjectDefinition,
                         "specifying constraint enforceability not supported for domains");
        const RelationDescriptor row = domain_row(domain_);
        DomainCheck check;
        check.name = TRY(constraint_name(constraint.name, "check"));
        check.condition = TRY(define_expression(*constraint.expr, BoundTree::Kind::kCheck, &row,
                                                context_.bind_environment()));
        check.oid = TRY(context_.new_oid());
        check.validated = !constraint.not_valid;
        domain_.checks.push_back(std::move(check));
        return {};
    }
    /// Returns `given`, or if it is empty a free name that ends with `suffix`.
    Result<std::string> constraint_name(std::string_view given, std::string_view suffix) const {
        std::vector<std::string> taken;
        for (const DomainCheck& check : domain_.checks) taken.push_back(check.name);
        if (given.empty())
            return choose_name(domain_.name, "", suffix, kInvalidOid, context_, taken);
        if (std::ranges::count(taken, given) == 0) return std::string(given);
        return error(SqlState::kDuplicateObject,
                     "constraint \"{}\" for domain \"{}\" already exists", given, domain_.name);
    }

    TypeDescriptor& domain_;
    StatementContext& context_;
};

class TypeChange {
  public:
    TypeChange(TypeDescriptor type, StatementContext& context)
        : type_(std::move(type)), context_(context) {}

    Status apply(const ast::AlterTypeAction& action) {
        using Kind = ast::AlterTypeKind;
        switch (action.kind) {
            case Kind::kAddValue:
                return add_value(action);
            case Kind::kRenameValue:
                return rename_value(action);
            case Kind::kAddAttribute:
            case Kind::kDropAttribute:
            case Kind::kChangeAttribute:
            case Kind::kRenameAttribute:
                return change_attribute(action);
            case Kind::kSetDefault:
                type_.default_value.reset();
                return action.constraint.expr
                           ? DomainChange(type_, context_).set_default(*action.constraint.expr)
                           : Status();
            case Kind::kSetNotNull:
                return DomainChange(type_, context_).set_not_null(action.constraint.name);
            case Kind::kDropNotNull:
                return DomainChange(type_, context_).drop_not_null();
            case Kind::kAddConstraint:
                return DomainChange(type_, context_).add(action.constraint);
            case Kind::kDropConstraint:
            case Kind::kValidateConstraint:
            case Kind::kRenameConstraint:
                return change_check(action);
        }
        return {};
    }
    const TypeDescriptor& type() const { return type_; }

  private:
    Status add_value(const ast::AlterTypeAction& action) {
        TRY(check_label(action.text));
        auto& labels = type_.labels;
        if (std::ranges::count(labels, action.text, &EnumLabel::name) > 0)
            return context_.skip_or_fail(action.missing_ok,
                                         duplicate_object("enum label", action.text));
        auto at = labels.end();
        if (!action.text2.empty()) {
            at = std::ranges::find(labels, action.text2, &EnumLabel::name);
            if (at == labels.end())
                return error(SqlState::kInvalidParameterValue,
                             "\"{}\" is not an existing enum label", action.text2);
            at += action.after;
        }
        const std::int64_t before = labels.empty()         ? 0
                                    : at == labels.begin() ? at->place - 2 * kLabelStep
                                                           : std::prev(at)->place;
        const std::int64_t behind = at == labels.end() ? before + 2 * kLabelStep : at->place;
        const std::int64_t place = before + (behind - before) / 2;
        if (place == before || place == behind)
            return error(
                SqlState::kProgramLimitExceeded,
                "cannot add another enum label between \"{}\" and \"{}\": no sort position is left",
                std::prev(at)->name, at->name);
        labels.insert(at, {TRY(context_.new_oid()), std::string(action.text), place});
        return {};
    }

    Status rename_value(const ast::AlterTypeAction& action) {
        TRY(check_label(action.text2));
        const auto label = std::ranges::find(type_.labels, action.text, &EnumLabel::name);
        if (label == type_.labels.end())
            return error(SqlState::kInvalidParameterValue, "\"{}\" is not an existing enum label",
                         action.text);
        if (std::ranges::find(type_.labels, action.text2, &EnumLabel::name) != type_.labels.end())
            return duplicate_object("enum label", action.text2);
        TRY(check_type_not_in_ledger(type_.oid, context_.catalog()));
        label->name = action.text2;
        return {};
    }

    /// Stored values keep the attributes that they were written with.
    Status check_unused(bool can_rewrite) const {
        const std::string column =
            (can_rewrite ? column_blocking_reshape : column_storing)(type_.oid, context_.catalog());
        if (!column.empty())
            return error(SqlState::kFeatureNotSupported,
                         "cannot alter type \"{}\" because column \"{}\" uses it", type_.name,
                         column);
        return {};
    }

    Status change_attribute(const ast::AlterTypeAction& action) {
        using Kind = ast::AlterTypeKind;
        if (type_.kind != 'c') return wrong_object_type(type_.name, "composite type");
        if (action.kind != Kind::kRenameAttribute)
            TRY(check_unused(action.kind == Kind::kAddAttribute ||
                             action.kind == Kind::kDropAttribute));
        auto& attributes = type_.attributes;
        if (action.kind == Kind::kAddAttribute) {
            if (std::ranges::find(attributes, action.definition.name, &ColumnDescriptor::name) !=
                attributes.end())
                return duplicate_column(action.definition.name, type_.name);
            attributes.push_back(
                TRY(attribute_of(action.definition, attributes.size() + 1, context_)));
            // An index on the type would compare the new attribute by bytes.
            const DerivedCollation added = DerivedCollation::of_declaration(
                find_collation(attributes.back().collation), attributes.back().type.oid);
            if (!TRY(CollationKeys(context_.catalog()).rule(added, KeyUse::kEquality)).empty())
                TRY(check_unused(false));
            return {};
        }
        const auto found = std::ranges::find(attributes, action.text, &ColumnDescriptor::name);
        if (found == attributes.end())
            return context_.skip_or_fail(action.missing_ok,
                                         undefined_column(action.text, type_.name));
        if (action.kind == Kind::kDropAttribute) return drop_attribute(*found, action.behavior);
        if (action.kind == Kind::kRenameAttribute) {
            if (std::ranges::count(attributes, action.text2, &ColumnDescriptor::name) > 0)
                return duplicate_column(action.text2, type_.name);
            found->name = action.text2;
            return {};
        }
        TRY(check_type_may_change({type_.relation, found->number}, found->name, context_));
        found->type = TRY(type_named(*action.definition.type, context_));
        found->collation =
            TRY(stored_collation(action.definition.collation, found->type, context_));
        return drop_row_type_statistics(type_.oid, context_);
    }

    /// The attribute keeps its place, because stored trees refer to attributes by number.
    Status drop_attribute(ColumnDescriptor& attribute, ast::DropBehavior behavior) {
        const std::string what =
            fmt::format("column {} of composite type {}", quoted_name(attribute.name),
                        CatalogNames{context_.catalog(), context_.search_path()}.type({type_.oid}));
        DropPlan plan(context_);
        plan.add_readers({type_.relation, attribute.number}, what);
        TRY(plan.check_dependents(behavior == ast::DropBehavior::kCascade, what));
        if (!plan.is_empty()) TRY(plan.execute());
        attribute = {attribute.number,
                     fmt::format("........pg.dropped.{}........", attribute.number),
                     {type_oid::kInt4}};
        attribute.dropped = true;
        return {};
    }

    Status change_check(const ast::AlterTypeAction& action) {
        using Kind = ast::AlterTypeKind;
        const auto check = std::ranges::find(type_.checks, action.text, &DomainCheck::name);
        if (check == type_.checks.end())
            return context_.skip_or_fail(action.missing_ok,
                                         error(SqlState::kUndefinedObject,
                                               "constraint \"{}\" of domain \"{}\" does not exist",
                                               action.text, type_.name));
        if (action.kind == Kind::kValidateConstraint && !check->condition)
            return error(SqlState::kWrongObjectType,
                         "constraint \"{}\" of domain \"{}\" is not a check constraint",
                         action.text, type_.name);
        if (action.kind == Kind::kDropConstraint && !check->condition)
            return DomainChange(type_, context_).drop_not_null();
        if (action.kind == Kind::kDropConstraint)
            type_.checks.erase(check);
        else if (action.kind == Kind::kRenameConstraint)
            check->name = action.text2;
        else
            check->validated = true;
        return {};
    }

    TypeDescriptor type_;
    StatementContext& context_;
};

/// Returns true if values of `type` belong to `domain` or, with `as_parts`, contain such values.
bool has_values_of(Oid domain, Oid type, bool as_parts, const Catalog& catalog) {
    if (type == domain || type < kFirstUserOid) return type == domain;
    const TypeInfo& info = type_info(type);
    auto has = [&](Oid inner) { return has_values_of(domain, inner, as_parts, catalog); };
    if (info.kind == 'd') return has(catalog.types().find(type)->base.oid);
    const RangeTypeInfo* range = find_range_type(type);
    return as_parts && (has(info.element) || (range && has(range->element)) ||
                        std::ranges::any_of(row_type_fields(info), [&](const auto& field) {
                            return has(field.type.oid);
                        }));
}

/// Must be called before `domain` gets a constraint that tests the values of its columns, now if `scans` or else when
/// they are written.
Status expose_to_domain(const TypeDescriptor& domain, bool scans, StatementContext& context) {
    const Catalog& catalog = context.catalog();
    const Oid role = context.current_role();
    const auto can_keep = [&](const DomainCheck& check) {
        return check.condition && can_keep_values(*check.condition, catalog);
    };
    std::vector<Disclosure> tested;
    for (const auto& [oid, table] : catalog.relations()) {
        std::set<std::int16_t> columns;
        for (const ColumnDescriptor& column : table->columns)
            if (!column.dropped && table->has_rows() &&
                has_values_of(domain.oid, column.type.oid, true, catalog))
                columns.insert(column.number);
        if (columns.empty()) continue;
        tested.push_back({ValueExit::kDomainCheck, table, std::move(columns)});
        TRY(apply_masks(tested.back(), {&role, 1}, authority_of(context)));
        if (scans) context.note_scanned(table);
    }
    // Without a function that keeps them, the values can only leave in an error or a notice.
    return std::ranges::any_of(domain.checks, can_keep) ? context.report_disclosures(tested)
                                                        : Status();
}

/// Checks the stored values for NULLs, or else against the validated constraints.
Status check_stored_values(const TypeDescriptor& domain, bool nulls, StatementContext& context) {
    const auto value = std::make_shared<RelationDescriptor>(domain_row(domain));
    for (const auto& [oid, relation] : context.catalog().relations()) {
        for (const ColumnDescriptor& column : relation->columns) {
            if (column.dropped || !relation->has_rows()) continue;
            if (!has_values_of(domain.oid, column.type.oid, true, context.catalog())) continue;
            if (!has_values_of(domain.oid, column.type.oid, false, context.catalog()))
                return error(SqlState::kFeatureNotSupported,
                             "cannot alter type \"{}\" because column \"{}.{}\" uses it",
                             domain.name, relation->name, column.name);

            const std::string table =
                quoted_name(context.catalog().schema(relation->schema)->name) + "." +
                quoted_name(relation->name);
            EmbeddedExpressions embedded;
            std::string broken = nulls ? "value IS NOT DISTINCT FROM NULL" : "false";
            for (const DomainCheck& check : domain.checks)
                if (!nulls && check.condition && check.validated)
                    broken += " OR NOT " + embedded.embed(check.condition, value, "v");
            const std::string sql =
                fmt::format("SELECT 1 FROM (SELECT {} AS value FROM ONLY {}) v WHERE {} LIMIT 1",
                            quoted_name(column.name), table, broken);
            if (TRY(context.internal_queries().inspect({relation->oid}, sql, {}, nullptr,
                                                       embedded)) == 0)
                continue;
            return error(nulls ? SqlState::kNotNullViolation : SqlState::kCheckViolation,
                         "column \"{}\" of table \"{}\" contains {}", column.name, relation->name,
                         nulls ? "null values" : "values that violate the new constraint");
        }
    }
    return {};
}

}  // namespace

Result<Oid> create_shell_for_result(const ast::TypeName& name, StatementContext& context) {
    if (!name.type_modifiers.empty())
        return error(SqlState::kSyntaxError,
                     "type modifier cannot be specified for shell type \"{}\"",
                     written_name(name.name));
    Diagnostic notice =
        error(SqlState::kUndefinedObject, "type \"{}\" is not yet defined", written_name(name.name))
            .detail("Creating a shell type definition.")
            .diagnostic();
    notice.severity = Severity::kNotice;
    context.notice(std::move(notice));
    TRY(put_new_type(TRY(make_shell_type(context)), name.name, {}, context));
    return find_shell_type(name, context);
}

Result<std::string> execute_create_type(const ast::CreateTypeStatement& statement,
                                        StatementContext& context) {
    if (statement.form == ast::UserTypeForm::kBase) {
        if (!statement.options.empty()) return define_base_type(statement, context);
        return put_new_type(TRY(make_shell_type(context)), statement.name, "CREATE TYPE", context);
    }
    if (statement.form == ast::UserTypeForm::kRange) {
        TRY(create_range_type(statement, context));
        return std::string("CREATE TYPE");
    }
    TypeDescriptor type;
    type.kind = statement.form == ast::UserTypeForm::kEnum ? 'e' : 'c';
    std::set<std::string_view> labels;
    for (std::string_view label : statement.labels) {
        TRY(check_label(label));
        if (!labels.insert(label).second)
            return error(SqlState::kUniqueViolation,
                         "duplicate key value violates unique constraint "
                         "\"pg_enum_typid_label_index\"");
        const auto place = static_cast<std::int64_t>(type.labels.size() + 1) * kLabelStep;
        type.labels.push_back({TRY(context.new_oid()), std::string(label), place});
    }
    for (const ast::ColumnDefinition& definition : statement.attributes) {
        if (std::ranges::find(type.attributes, definition.name, &ColumnDescriptor::name) !=
            type.attributes.end())
            return repeated_column(definition.name);
        type.attributes.push_back(
            TRY(attribute_of(definition, type.attributes.size() + 1, context)));
    }
    if (type.kind == 'c') type.relation = TRY(context.new_oid());
    return put_new_type(std::move(type), statement.name, "CREATE TYPE", context);
}

Result<std::string> execute_create_domain(const ast::CreateDomainStatement& statement,
                                          StatementContext& context) {
    TypeDescriptor domain;
    domain.name = statement.name.base();
    domain.kind = 'd';
    domain.base = TRY(type_named(*statement.definition.type, context));
    const TypeInfo& base = type_info(domain.base.oid);
    if (base.kind == 'p')
        return error(SqlState::kDatatypeMismatch, "\"{}\" is not a valid base type for a domain",
                     base.name);
    domain.collation = TRY(stored_collation(statement.definition.collation, domain.base, context));
    if (const TypePtr inner = context.catalog().types().find(domain.base.oid))
        domain.default_value = inner->default_value;
    TRY(check_domain_clauses(statement.definition.constraints));
    DomainChange change(domain, context);
    for (const ast::Constraint& constraint : statement.definition.constraints)
        TRY(change.add(constraint));
    return put_new_type(std::move(domain), statement.name, "CREATE DOMAIN", context);
}

Result<std::string> execute_alter_type(const ast::AlterTypeStatement& statement,
                                       StatementContext& context) {
    ast::ObjectReference reference;
    reference.name = statement.name;
    const ast::ObjectType kind =
        statement.is_domain ? ast::ObjectType::kDomain : ast::ObjectType::kType;
    const auto before = TRY(get_owned<TypeDescriptor>(kind, reference, context));
    using Kind = ast::AlterTypeKind;
    TypeChange change(before, context);
    for (const ast::AlterTypeAction& action : statement.actions) {
        const bool of_enum = action.kind == Kind::kAddValue || action.kind == Kind::kRenameValue;
        if (of_enum && before.kind != 'e')
            return error(SqlState::kWrongObjectType, "{} is not an enum", before.name);
        TRY(change.apply(action));
        // A cascaded drop removes the columns of typed tables itself.
        if (before.kind == 'c' && context.role_restriction() != kCascadedDrop)
            TRY(alter_typed_tables(before, action, context));
    }
    const TypeDescriptor& after = change.type();
    auto validated = [](const TypeDescriptor& type) {
        return std::ranges::count(type.checks, true, &DomainCheck::validated) - type.not_null;
    };
    const bool scans = (after.not_null && !before.not_null) || validated(after) > validated(before);
    if (scans || after.checks.size() > before.checks.size())
        TRY(expose_to_domain(after, scans, context));
    if (after.not_null && !before.not_null) TRY(check_stored_values(after, true, context));
    if (validated(after) > validated(before)) TRY(check_stored_values(after, false, context));
    TRY(context.save(after));
    TRY(reshape_stored_values(after.oid, before.attributes, after.attributes, context));
    return alter_tag(kind);
}

}  // namespace aerolith
