#include "parser/ast/sequence.h"
#include "ddl/access/authorize.h"
#include "ddl/access/default_privileges.h"
#include "ddl/extensions/membership.h"
#include "ddl/handlers.h"
#include "ddl/tables/table_builder.h"

namespace aerolith {
namespace {

Status link_to_column(RelationDescriptor& relation, Oid table, std::int16_t column,
                      StatementContext& context) {
    SequenceDescriptor& sequence = *relation.sequence;
    if (const RelationPtr owner = context.catalog().relation(sequence.owner_table);
        owner && sequence.is_identity)
        return Error(SqlState::kFeatureNotSupported, "cannot change ownership of identity sequence")
            .detail(fmt::format("Sequence \"{}\" is linked to table \"{}\".", relation.name,
                                owner->name));
    sequence.owner_table = table;
    sequence.owner_column = column;
    return {};
}

Status set_owner(ast::List<ast::Option> options, RelationDescriptor& sequence,
                 StatementContext& context) {
    for (const ast::Option& option : options) {
        if (option.name != "owned_by") continue;
        std::vector<std::string_view> parts;
        for (const ast::Identifier& part : option.names) parts.push_back(part.name);
        if (parts.size() == 1 && parts[0] == "none") {
            TRY(link_to_column(sequence, kInvalidOid, 0, context));
            continue;
        }
        if (parts.size() < 2)
            return Error(SqlState::kSyntaxError, "invalid OWNED BY option")
                .hint("Specify OWNED BY table.column or OWNED BY NONE.");
        ast::RelationName name;
        name.name = parts[parts.size() - 2];
        if (parts.size() > 2) name.schema = parts[parts.size() - 3];
        RelationPtr table =
            TRY(lock_other_table(name, RelationLockMode::kAccessShare, context, true));
        const ColumnDescriptor* column = TRY(get_column(*table, parts.back()));
        if (table->owner != sequence.owner)
            return Error(SqlState::kObjectNotInPrerequisiteState,
                         "sequence must have same owner as table it is linked to");
        if (table->schema != sequence.schema)
            return Error(SqlState::kObjectNotInPrerequisiteState,
                         "sequence must be in same schema as table it is linked to");
        TRY(link_to_column(sequence, table->oid, column->number, context));
    }
    return {};
}

}  // namespace

Result<std::string> execute_create_sequence(const ast::CreateSequenceStatement& statement,
                                            StatementContext& context) {
    RelationDescriptor sequence;
    sequence.schema = TRY(creation_schema(statement.sequence, statement.persistence, context));
    sequence.temporary =
        context.catalog().schema(sequence.schema)->name == context.temporary_schema_name();
    sequence.unlogged = statement.persistence == ast::Persistence::kUnlogged && !sequence.temporary;
    sequence.name = statement.sequence.name;
    const RelationPtr taken = context.catalog().find_relation(sequence.schema, sequence.name);
    if (taken && statement.if_not_exists) {
        TRY(check_script_may_reuse(taken->oid, context));
        context.notice(Severity::kNotice, "relation \"{}\" already exists, skipping",
                       sequence.name);
        return std::string("CREATE SEQUENCE");
    }
    sequence.oid = TRY(context.new_oid());
    sequence.kind = RelationKind::kSequence;
    sequence.owner = context.current_role();
    sequence.acl = initial_acl(AclKind::kSequence, sequence.owner, sequence.schema, context);
    sequence.sequence = TRY(sequence_options(statement.options, nullptr, {}, context));
    TRY(set_owner(statement.options, sequence, context));
    TRY(claim_relation_name(sequence.schema, sequence.name, sequence.oid, context));
    TRY(context.save(sequence));
    return std::string("CREATE SEQUENCE");
}

Result<std::string> execute_alter_sequence(const ast::AlterSequenceStatement& statement,
                                           StatementContext& context) {
    RelationPtr sequence = TRY(find_relation(statement.sequence, context, statement.if_exists));
    if (!sequence) {
        skip_notice("relation", statement.sequence.name, context);
        return std::string("ALTER SEQUENCE");
    }
    if (sequence->kind != RelationKind::kSequence)
        return wrong_object_type(sequence->name, "sequence");
    TRY(require_owner(*sequence, context));
    TRY(change_sequence(statement.options, sequence, context));
    return std::string("ALTER SEQUENCE");
}

Status change_sequence(ast::List<ast::Option> options, const RelationPtr& sequence,
                       StatementContext& context) {
    TRY(context.transaction().lock_relation(sequence->oid, RelationLockMode::kShareRowExclusive));
    RelationDescriptor changed = *sequence;
    changed.sequence = TRY(sequence_options(options, &*sequence->sequence, {}, context));
    TRY(set_owner(options, changed, context));
    for (const ast::Option& option : options) {
        if (option.name != "restart") continue;
        // RESTART starts a new generation of the sequence, so a rollback restores the old value.
        std::int64_t at = option.type == ast::Option::Type::kNone ? changed.sequence->start
                                                                  : TRY(sequence_number(option));
        if (at < changed.sequence->minimum)
            return error(SqlState::kInvalidParameterValue,
                         "RESTART value ({}) cannot be less than MINVALUE ({})", at,
                         changed.sequence->minimum);
        if (at > changed.sequence->maximum)
            return error(SqlState::kInvalidParameterValue,
                         "RESTART value ({}) cannot be greater than MAXVALUE ({})", at,
                         changed.sequence->maximum);
        context.discard_sequence_on_commit(changed.oid, changed.sequence->generation);
        changed.sequence->generation = TRY(context.new_oid());
        changed.sequence->restart = at;
    }
    return context.save(changed);
}

}  // namespace aerolith
