#include "executor/statements/drop_plan.h"
#include "executor/statements/referencing.h"
#include "executor/statements/table_alteration.h"
#include "executor/statements/table_builder.h"
#include "functions/text/text_functions.h"
#include "parser/ast/alter_table.h"

namespace aerolith {
namespace {

/// A view that groups by a primary key may name the table's other columns, but only while there is
/// the key. `table`: without it.
Status drop_grouping_views(const RelationDescriptor& table, const ast::AlterTableCommand& command,
                           StatementContext& context) {
    DropPlan plan(context);
    const std::string key =
        fmt::format("constraint {} on {}", quoted_name(command.name), plan.describe(table));
    std::vector<std::string> views;
    for (const auto& [oid, view] : context.catalog().relations()) {
        if (std::ranges::count(view->depends_on, table.oid, &ObjectUse::relation) == 0) continue;
        const std::vector<RawStatement> query = TRY(Parser().parse(view->view_sql));
        BindEnvironment environment = context.bind_environment();
        const Result<BoundStatement> bound = bind_statement(*query[0].statement, environment, {});
        if (bound.ok() || bound.error().state() != SqlState::kGroupingError) continue;
        plan.add_relation(view);
        views.push_back(plan.describe(*view));
    }
    if (views.empty()) return {};
    if (command.behavior != ast::DropBehavior::kCascade) {
        for (std::string& line : views) line += " depends on " + key;
        return error(SqlState::kDependentObjectsStillExist,
                     "cannot drop {} because other objects depend on it", key)
            .detail(dependency_lines(views))
            .hint("Use DROP ... CASCADE to drop the dependent objects too.");
    }
    for (const std::string& view : views)
        context.notice(Severity::kNotice, "drop cascades to " + view);
    TRY(plan.settle(true, key));
    return plan.execute();
}

}  // namespace

Status TableAlteration::validate_constraint(const ast::AlterTableCommand& command) {
    RelationDescriptor changed = *table_;
    for (ConstraintDescriptor& constraint : changed.constraints) {
        if (constraint.name != command.name) continue;
        if (constraint.kind != 'f' && constraint.kind != 'c') {
            return error(
                SqlState::kWrongObjectType,
                "constraint \"{}\" of relation \"{}\" is not a foreign key or check constraint",
                command.name, changed.name);
        }
        if (constraint.validated) return {};
        constraint.validated = true;
        return save(changed);
    }
    return error(SqlState::kUndefinedObject, "constraint \"{}\" of relation \"{}\" does not exist",
                 command.name, changed.name);
}

Status TableAlteration::remove_index(RelationDescriptor& table, Oid oid) {
    const IndexDescriptor* index = table.find_index(oid);
    TRY(context_.store().release_name(ObjectClass::kRelation, table.schema, index->name));
    if (index->storage != table.storage)
        context_.transaction().drop_index_on_commit(index->storage);
    Oid constraint = index->constraint;
    std::erase_if(table.constraints, [&](const ConstraintDescriptor& candidate) {
        return candidate.oid == constraint;
    });
    std::erase_if(table.indexes,
                  [&](const IndexDescriptor& candidate) { return candidate.oid == oid; });
    return {};
}

Status TableAlteration::add_constraint(const ast::AlterTableCommand& command) {
    RelationDescriptor changed = *table_;
    TableBuilder builder(changed, context_);
    TRY(builder.add_constraint(*command.constraint));
    if (command.constraint->kind == ast::ConstraintKind::kPrimaryKey &&
        !command.constraint->deferrable && changed.key_columns.empty()) {
        // The rows move from hidden ids to lie under it, so that a look-up by it is one read.
        builder.place_rows();
        writes_rows_ = true;
    }
    return save(changed);
}

Status TableAlteration::drop_constraint(const ast::AlterTableCommand& command) {
    RelationDescriptor changed = *table_;
    const ConstraintDescriptor* constraint = changed.find_constraint(command.name);
    if (!constraint) {
        if (!command.missing_ok)
            return error(SqlState::kUndefinedObject,
                         "constraint \"{}\" of relation \"{}\" does not exist", command.name,
                         changed.name);
        context_.notice(Severity::kNotice,
                        fmt::format("constraint \"{}\" of relation \"{}\" does not exist, skipping",
                                    command.name, changed.name));
        return {};
    }
    if (constraint->kind == 'c' || constraint->kind == 'f') {
        std::erase_if(changed.constraints, [&](const ConstraintDescriptor& candidate) {
            return candidate.name == command.name;
        });
        return save(changed);
    }
    const IndexDescriptor* index = changed.find_index(constraint->index);
    TRY(drop_referencing(*constraint, *index, command.behavior == ast::DropBehavior::kCascade,
                         changed));
    const bool keys_rows = index->storage == changed.storage, is_primary = index->primary;
    TRY(remove_index(changed, index->oid));
    if (keys_rows) {
        changed.key_columns.clear();
        writes_rows_ = true;
    }
    TRY(save(changed));
    return is_primary ? drop_grouping_views(*table_, command, context_) : Status();
}

Status TableAlteration::drop_referencing(const ConstraintDescriptor& key,
                                         const IndexDescriptor& index, bool cascade,
                                         RelationDescriptor& changed) {
    std::vector<ForeignKeyUse> uses = referencing_constraints(*table_, context_.catalog(), true);
    std::erase_if(uses, [&](const ForeignKeyUse& use) {
        std::set<std::int16_t> wanted(use.constraint().referenced_columns.begin(),
                                      use.constraint().referenced_columns.end()),
            has;
        for (const IndexColumn& column : index.columns) has.insert(column.number);
        return wanted != has;
    });
    if (uses.empty()) return {};
    if (!cascade) {
        std::string detail;
        for (const ForeignKeyUse& use : uses) {
            detail += fmt::format("{}{} depends on index {}", detail.empty() ? "" : "\n",
                                  describe_foreign_key(use), index.name);
        }
        return error(SqlState::kDependentObjectsStillExist,
                     "cannot drop constraint {} on table {} because other objects depend on it",
                     key.name, table_->name)
            .detail(std::move(detail))
            .hint("Use DROP ... CASCADE to drop the dependent objects too.");
    }
    std::vector<std::string> lines;
    for (const ForeignKeyUse& use : uses) {
        lines.push_back("drop cascades to " + describe_foreign_key(use));
        if (use.table->oid != changed.oid) {
            TRY(drop_foreign_key(use, context_));
            continue;
        }
        std::erase_if(changed.constraints, [&](const ConstraintDescriptor& own) {
            return own.oid == use.constraint().oid;
        });
    }
    Diagnostic notice;
    notice.severity = Severity::kNotice;
    notice.state = SqlState::kSuccessfulCompletion;
    notice.message = lines.size() == 1
                         ? lines.front()
                         : fmt::format("drop cascades to {} other objects", lines.size());
    if (lines.size() > 1) notice.detail = dependency_lines(lines);
    context_.notice(std::move(notice));
    return {};
}

}  // namespace aerolith
