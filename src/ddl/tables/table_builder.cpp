#include "ddl/tables/table_builder.h"

#include "catalog/column_type.h"
#include "catalog/system_columns.h"
#include "ddl/access/authorize.h"
#include "ddl/access/default_privileges.h"
#include "ddl/alter_table/alter_identity.h"
#include "ddl/objects/declared_type.h"
#include "ddl/objects/foreign_data.h"
#include "ddl/tables/not_null.h"
#include "ddl/tables/parents.h"
#include "ddl/tables/storage_clauses.h"
#include "ddl/tables/stored_expressions.h"
#include "ddl/utility_binder.h"
#include "executor/overflow/compression.h"
#include "planner/deparse/catalog_names.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

void resolve_table_slots(ExprPtr& bound, const RelationDescriptor& table) {
    const std::vector<ScanColumn> columns = numbered_row(table);
    rewrite(bound, [&](ExprPtr& node) {
        if (node->kind != ExprKind::kColumn) return;
        const auto found = std::ranges::find(columns, node->column(), &ScanColumn::id);
        ASSERT(found != columns.end());
        node->kind = ExprKind::kSlot;
        node->payload.emplace<ColumnId>(static_cast<ColumnId>(found - columns.begin()));
    });
}

namespace {

/// serial is a type in the grammar of column definitions only.
Oid serial_type(const ast::TypeName& name) {
    std::string_view base = name.name.base();
    if (name.name.qualified() || !name.array_bounds.empty()) return kInvalidOid;
    if (base == "serial" || base == "serial4") return type_oid::kInt4;
    if (base == "bigserial" || base == "serial8") return type_oid::kInt8;
    if (base == "smallserial" || base == "serial2") return type_oid::kInt2;
    return kInvalidOid;
}

}  // namespace

Result<ColumnDescriptor*> TableBuilder::column_named(std::string_view name, int location) {
    for (ColumnDescriptor& column : table_.columns) {
        if (!column.dropped && column.name == name) return &column;
    }
    return error(SqlState::kUndefinedColumn, "column \"{}\" named in key does not exist", name)
        .at(location);
}

Result<std::string> TableBuilder::constraint_name(std::string_view given, std::string_view columns,
                                                  std::string_view kind) const {
    std::string name(given);
    if (name.empty())
        name = choose_name(table_.name, columns, kind, table_.schema, context_,
                           taken_constraint_names());
    if (table_.find_constraint(name)) {
        return duplicate_constraint(name, table_.name);
    }
    return name;
}

// As in PostgreSQL, a generated name differs from all constraints of the schema, such as the copies made by LIKE.
std::vector<std::string> TableBuilder::taken_constraint_names() const {
    std::vector<std::string> taken = own_names();
    for (const auto& [oid, other] : context_.catalog().relations()) {
        if (other->schema != table_.schema || oid == table_.oid) continue;
        for (const ConstraintDescriptor& constraint : other->constraints)
            if (constraint.name.starts_with(table_.name)) taken.push_back(constraint.name);
    }
    return taken;
}

std::vector<std::string> TableBuilder::own_names() const {
    std::vector<std::string> names{table_.name};
    for (const IndexDescriptor& index : table_.indexes) names.push_back(index.name);
    for (const ConstraintDescriptor& constraint : table_.constraints)
        names.push_back(constraint.name);
    for (const RelationDescriptor& sequence : sequences_) names.push_back(sequence.name);
    return names;
}

Result<std::string> key_collation(const ast::ObjectName& name, Type type, CatalogView& session) {
    if (name.empty()) return std::string();
    return TRY(UtilityBinder(session.bind_environment()).bind_collation(name, type))->name;
}

Result<std::string> stored_collation(const ast::ObjectName& name, Type type, CatalogView& session) {
    const Collation* of_domain = domain_collation(type.oid);
    if (name.empty()) return of_domain ? of_domain->name : std::string();
    std::string key = TRY(key_collation(name, type, session));
    if (key == "default" && !of_domain && base_type(type).oid != type_oid::kName) key.clear();
    return key;
}

Error too_many_columns() {
    return error(SqlState::kTooManyColumns, "tables can have at most {} columns", kMaxColumns);
}

Result<ColumnDescriptor*> TableBuilder::place_column(ColumnDescriptor column) {
    if (find_system_column(column.name)) {
        return error(SqlState::kDuplicateColumn,
                     "column name \"{}\" conflicts with a system column name", column.name);
    }
    TRY(require_usage(column.type.oid, context_));
    const ColumnDescriptor* known = table_.find_column(column.name);
    if (!known) {
        if (table_.columns.size() >= kMaxColumns) return too_many_columns();
        column.number = table_.next_column++;
        ++own_columns_;
        return &table_.columns.emplace_back(std::move(column));
    }
    if (known->is_local) return repeated_column(column.name);
    column.number = known->number;
    Diagnostic notice;
    notice.severity = Severity::kNotice;
    notice.state = SqlState::kSuccessfulCompletion;
    notice.message = fmt::format("merging column \"{}\" with inherited definition", column.name);
    if (++own_columns_ != column.number) {
        notice.message.insert(0, "moving and ");
        notice.detail = "User-specified column moved to the position of the inherited column.";
    }
    context_.notice(std::move(notice));
    TRY(check_same_type(*known, column, "column", context_.catalog()));
    return &(table_.columns[static_cast<std::size_t>(column.number) - 1] = column);
}

Status TableBuilder::add_column(const ast::ColumnDefinition& syntax) {
    if (!syntax.type) {  // a partition's column already exists
        if (!table_.find_column(syntax.name)) return undefined_column(syntax.name);
        return add_column_constraints(*TRY(column_named(syntax.name, -1)), syntax.constraints);
    }
    ColumnDescriptor column;
    column.name = syntax.name;
    Oid serial = serial_type(*syntax.type);
    UtilityBinder binder(context_.bind_environment());
    column.type = serial != kInvalidOid
                      ? Type{serial}
                      : TRY(bind_stored_type(*syntax.type, binder, context_.eval()));
    TRY(check_column_type(column.name, column.type));
    column.collation = TRY(stored_collation(syntax.collation, column.type, context_));
    if (!syntax.storage.empty()) column.storage = TRY(column_storage(syntax.storage, column.type));
    if (!syntax.compression.empty())
        column.compression = TRY(column_compression(syntax.compression, column.type));
    // As in PostgreSQL, other tables accept the clause but have no use for it.
    if (table_.kind == RelationKind::kForeignTable)
        TRY(change_foreign_options(column.foreign_options, syntax.foreign_options));
    ColumnDescriptor& current = *TRY(place_column(std::move(column)));
    if (serial != kInvalidOid) {
        SequenceDescriptor options = TRY(sequence_options({}, nullptr, {serial}, context_));
        TRY(add_owned_sequence(current, options));
        TRY(require_not_null(table_, current.number, context_));
    }
    return add_column_constraints(current, syntax.constraints);
}

Status TableBuilder::add_column_constraints(ColumnDescriptor& current,
                                            ast::List<ast::Constraint> constraints) {
    const auto has = [&](ast::ConstraintKind kind) {
        return std::ranges::count(constraints, kind, &ast::Constraint::kind) > 0;
    };
    for (const ast::Constraint& constraint : constraints) {
        const auto conflict = [&](std::string_view problem) -> Error {
            return error(SqlState::kSyntaxError, "{} for column \"{}\" of table \"{}\"", problem,
                         current.name, table_.name)
                .at(constraint.location);
        };
        switch (constraint.kind) {
            case ast::ConstraintKind::kNull:
                if (table_.not_null_constraint(current.number) ||
                    has(ast::ConstraintKind::kIdentity))
                    return conflict("conflicting NULL/NOT NULL declarations");
                break;
            case ast::ConstraintKind::kNotNull:
                if (has(ast::ConstraintKind::kNull))
                    return conflict("conflicting NULL/NOT NULL declarations");
                TRY(add_not_null(table_, current.number, constraint, context_));
                break;
            case ast::ConstraintKind::kDefault:
                if (current.default_value) return conflict("multiple default values specified");
                TRY(set_default(current, *constraint.expr));
                break;
            case ast::ConstraintKind::kIdentity:
                if (current.identity) return conflict("multiple identity specifications");
                TRY(add_identity(current, constraint));
                break;
            case ast::ConstraintKind::kGenerated:
                if (current.generated) return conflict("multiple generation clauses specified");
                if (current.identity)
                    return conflict("both identity and generation expression specified");
                if (current.default_value)
                    return conflict("both default and generation expression specified");
                current.generated = constraint.is_virtual ? 'v' : 's';
                pending_generated_.push_back({&constraint, current.number});
                break;
            default:
                pending_.push_back({&constraint, current.name});
                break;
        }
    }
    return {};
}

Status TableBuilder::finish_columns() {
    // A generation expression may refer to columns that are defined later.
    for (const PendingGeneration& pending : pending_generated_) {
        TRY(set_generation(table_.columns[static_cast<std::size_t>(pending.column) - 1],
                           *pending.syntax));
    }
    pending_generated_.clear();
    for (const PendingConstraint& pending : pending_) {
        if (pending.syntax->kind != ast::ConstraintKind::kForeignKey)
            TRY(add_constraint(*pending.syntax, pending.column));
    }
    return {};
}

Status TableBuilder::finish_references() {
    for (const PendingConstraint& pending : pending_) {
        if (pending.syntax->kind == ast::ConstraintKind::kForeignKey)
            TRY(add_constraint(*pending.syntax, pending.column));
    }
    pending_.clear();
    return {};
}

BindEnvironment TableBuilder::expression_environment() const {
    BindEnvironment environment = context_.bind_environment(BindPurpose::kDescribe);
    if (is_new()) environment.new_table = &table_;
    return environment;
}

Error default_type_mismatch(const ColumnDescriptor& column, Oid type) {
    return error(SqlState::kDatatypeMismatch,
                 "column \"{}\" is of type {} but default expression is of type {}", column.name,
                 format_type({column.type.oid}), format_type({type}))
        .hint("You will need to rewrite or cast the expression.");
}

Status TableBuilder::set_default(ColumnDescriptor& column, const ast::Expr& expr) {
    UtilityBinder binder(expression_environment());
    ExprPtr bound = TRY(binder.bind_table_expression(expr, nullptr, {}, ExprPlace::kDefault));
    if (!binder.coercer().can_coerce(bound->type.oid, column.type.oid, CastContext::kAssignment))
        return default_type_mismatch(column, bound->type.oid);
    // A default that is too long for the column fails only when it is used.
    const Type type{column.type.oid,
                    column.type.oid == type_oid::kInterval ? column.type.typmod : -1};
    bound = TRY(binder.coercer().coerce(std::move(bound), type, CastContext::kAssignment));
    // PostgreSQL stores DEFAULT NULL only if it needs a length coercion. A call that was inlined to NULL must be kept,
    // because the function can be replaced.
    const ast::Expr* written = &expr;
    while (const auto* cast = written->try_as<ast::TypeCast>()) written = cast->operand;
    if (written->is<ast::Constant>() && bound->is_null_constant() &&
        type.typmod == column.type.typmod) {
        null_defaults_.push_back(column.number);
        column.default_value.reset();
        column.default_oid = kInvalidOid;
        return {};
    }
    column.default_value = TRY(define_expression(expr, BoundTree::Kind::kDefault, nullptr,
                                                 binder.environment, column.type));
    column.default_oid = TRY(context_.new_oid());
    return {};
}

Result<RelationPtr> TableBuilder::add_owned_sequence(ColumnDescriptor& column,
                                                     const SequenceDescriptor& options,
                                                     std::string_view given_name) {
    RelationDescriptor sequence;
    sequence.oid = TRY(context_.new_oid());
    sequence.schema = table_.schema;
    sequence.name = given_name.empty() ? choose_name(table_.name, column.name, "seq", table_.schema,
                                                     context_, own_names())
                                       : std::string(given_name);
    context_.notice(
        Severity::kDebug, "{} will create implicit sequence \"{}\" for serial column \"{}.{}\"",
        is_new() ? "CREATE TABLE" : "ALTER TABLE", sequence.name, table_.name, column.name);
    sequence.kind = RelationKind::kSequence;
    sequence.owner = table_.owner;
    sequence.temporary = table_.temporary;
    sequence.unlogged = table_.unlogged;
    sequence.acl = initial_acl(AclKind::kSequence, sequence.owner, sequence.schema, context_);
    sequence.sequence = options;
    sequence.sequence->owner_table = table_.oid;
    sequence.sequence->owner_column = column.number;
    TRY(require_create(table_.schema, context_));
    TRY(claim_relation_name(table_.schema, sequence.name, sequence.oid, context_));
    TRY(context_.save(sequence));
    column.default_value = define_next_value(sequence, context_.catalog());
    column.default_oid = TRY(context_.new_oid());
    sequences_.push_back(sequence);
    return std::make_shared<const RelationDescriptor>(std::move(sequence));
}

/// Parses SEQUENCE NAME, which pg_dump emits. The sequence must be in the table's schema.
Result<std::string_view> TableBuilder::sequence_name(const ast::Option& option) const {
    const ast::List<ast::Identifier>& names = option.names;
    bool elsewhere = names.size() > 1 &&
                     names[names.size() - 2].name != context_.catalog().schema(table_.schema)->name;
    if (elsewhere) return not_supported("an identity sequence in another schema", option.location);
    return names.back().name;
}

Status TableBuilder::add_identity(ColumnDescriptor& column, const ast::Constraint& syntax) {
    TRY(check_identity_type(column));
    if (column.default_value) {
        return error(SqlState::kSyntaxError,
                     "both default and identity specified for column \"{}\" of table \"{}\"",
                     column.name, table_.name)
            .at(syntax.location);
    }
    std::string_view name;
    bool unlogged = table_.unlogged;
    std::vector<ast::Option> listed;
    for (const ast::Option& option : syntax.sequence_options) {
        if (option.name == "sequence_name")
            name = TRY(sequence_name(option));
        else if (option.name == "logged" || option.name == "unlogged")
            unlogged = option.name == "unlogged" && !table_.temporary;
        else
            listed.push_back(option);
    }
    SequenceDescriptor options =
        TRY(sequence_options(listed, nullptr, {column.type.oid}, context_));
    options.is_identity = true;
    TRY(add_owned_sequence(column, options, name));
    if (unlogged != table_.unlogged) {
        sequences_.back().unlogged = unlogged;
        TRY(context_.save(sequences_.back()));
    }
    column.identity = syntax.generated_always ? 'a' : 'd';
    return column.not_null ? Status() : require_not_null(table_, column.number, context_);
}

Status TableBuilder::add_constraint(const ast::Constraint& syntax, std::string_view column) {
    switch (syntax.kind) {
        case ast::ConstraintKind::kCheck:
            return add_check(syntax);
        case ast::ConstraintKind::kPrimaryKey:
        case ast::ConstraintKind::kUnique:
            return add_key(syntax, column);
        case ast::ConstraintKind::kForeignKey:
            return add_foreign_key(syntax, column);
        case ast::ConstraintKind::kExclusion:
            return add_exclusion(syntax);
        case ast::ConstraintKind::kNotNull: {
            const std::string_view name = syntax.columns[0].name;
            if (find_system_column(name))
                return error(SqlState::kFeatureNotSupported,
                             "cannot add not-null constraint on system column \"{}\"", name);
            const ColumnDescriptor* named = table_.find_column(name);
            if (!named) return undefined_column(name, table_.name);
            return add_not_null(table_, named->number, syntax, context_);
        }
        default:
            break;
    }
    return not_supported("this constraint", syntax.location);
}

Status TableBuilder::add_check(const ast::Constraint& syntax) {
    UtilityBinder binder(expression_environment());
    const ExprPtr bound = TRY(binder.bind_table_expression(
        *syntax.expr, &table_, numbered_row(table_), ExprPlace::kCheck));
    ConstraintDescriptor constraint;
    constraint.oid = TRY(context_.new_oid());
    constraint.kind = 'c';
    constraint.check =
        TRY(define_expression(*syntax.expr, BoundTree::Kind::kCheck, &table_, binder.environment));
    constraint.no_inherit = syntax.no_inherit;
    constraint.not_enforced = syntax.enforced == false;
    constraint.validated = (!syntax.not_valid || is_new()) && !constraint.not_enforced;
    std::set<ColumnId> read;
    collect_columns(*bound, read);
    // Inlining a function drops the arguments that it does not use.
    for (std::int16_t number : own_columns(constraint.check)) read.insert(number);
    for (ColumnId id : read) constraint.columns.push_back(static_cast<std::int16_t>(id));
    // The name depends on the columns that the check reads, not on where it was written.
    const std::string only =
        constraint.columns.size() == 1 ? table_.column(constraint.columns[0]).name : "";
    constraint.name = TRY(constraint_name(syntax.name, only, "check"));
    table_.constraints.push_back(std::move(constraint));
    return {};
}

}  // namespace aerolith
