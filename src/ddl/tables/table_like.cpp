#include "ddl/tables/table_like.h"

#include "catalog/index_names.h"
#include "catalog/key_forms.h"
#include "ddl/access/authorize.h"
#include "ddl/alter_table/alter_identity.h"
#include "ddl/objects/built_in_objects.h"
#include "ddl/objects/statistics_object.h"
#include "ddl/sharding/storage_id.h"
#include "ddl/tables/generated_names.h"
#include "ddl/tables/not_null.h"
#include "ddl/tables/stored_expressions.h"
#include "ddl/utility_binder.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Returns a composite type's attributes as the columns of a relation, or null if `name` is not such a type.
Result<RelationPtr> composite_model(const ast::RelationName& name, StatementContext& context) {
    const TypePtr type = find_composite_type(name, context);
    if (!type) return RelationPtr();
    TRY(require_usage(type->oid, context));
    RelationDescriptor model;
    model.columns = type->attributes;
    return std::make_shared<const RelationDescriptor>(std::move(model));
}

/// A copy of an expression needs the same privileges as a new definition. `tree` may be null.
Status require_types_of(const StoredTree& tree, StatementContext& context) {
    if (!tree) return {};
    for (const ObjectUse& use : tree->uses)
        if (use.column == 0 && context.catalog().types().find(use.object))
            TRY(require_usage(use.object, context));
    return {};
}

}  // namespace

Result<TableLike> TableLike::find(const ast::TableElement& element, RelationDescriptor& table,
                                  StatementContext& context) {
    RelationPtr model;
    if (!TRY(find_system_table(element.like, context)))
        model = TRY(find_relation(element.like, context, true));
    if (!model) {
        if (RelationPtr type = TRY(composite_model(element.like, context)))
            return TableLike(std::move(type), element.like_options, table, context);
        model = TRY(UtilityBinder(context.bind_environment()).describe_relation(element.like));
    }
    if (model->kind == RelationKind::kSequence)
        return error(SqlState::kWrongObjectType, "relation \"{}\" is invalid in LIKE clause",
                     model->name)
            .detail("This operation is not supported for sequences.")
            .at(element.like.location);
    TRY(require_privilege(*model, privilege::kSelect, context));
    if (model->kind == RelationKind::kTable && model->oid >= kFirstUserOid)
        model = TRY(lock_table(element.like, RelationLockMode::kAccessShare, context));
    return TableLike(std::move(model), element.like_options, table, context);
}

Status TableLike::add_columns(TableBuilder& builder) {
    for (const ColumnDescriptor& column : model_->columns) {
        if (column.dropped) continue;
        ColumnDescriptor& copy = *TRY(builder.place_column({0, column.name, column.type}));
        numbers_[column.number] = copy.number;
        copy.collation = column.collation;
        if (const ConstraintDescriptor* required = model_->not_null_constraint(column.number)) {
            if (table_.find_constraint(required->name))
                return duplicate_constraint(required->name, table_.name);
            table_.constraints.push_back(TRY(copy_of(*required)));
        } else if (column.not_null) {  // of a system table
            TRY(require_not_null(table_, copy.number, context_));
        }
        if (includes(ast::kLikeComments)) copy.comment = column.comment;
        if (includes(ast::kLikeStorage))
            copy.storage = column.storage ? column.storage : type_info(column.type.oid).storage;
        const bool is_foreign = table_.kind == RelationKind::kForeignTable;
        if (includes(ast::kLikeCompression) && !is_foreign) copy.compression = column.compression;
        if (column.identity && includes(ast::kLikeIdentity) && !is_foreign) {
            const RelationPtr source = TRY(identity_sequence(*model_, column, context_));
            SequenceDescriptor options = *source->sequence;
            options.generation = 0;
            options.restart.reset();
            TRY(builder.add_owned_sequence(copy, options));
            copy.identity = column.identity;
        } else if (!column.identity && column.default_value &&
                   includes(column.generated ? ast::kLikeGenerated : ast::kLikeDefaults)) {
            TRY(require_types_of(column.default_value, context_));
            copy.generated = column.generated;
            copy.default_value = column.default_value;
            copy.default_oid = TRY(context_.new_oid());
        }
    }
    // A generation expression may read a later column.
    for (const auto& [from, to] : numbers_) {
        if (to == 0) continue;
        StoredTree& value = table_.columns[static_cast<std::size_t>(to) - 1].default_value;
        value = renumbered(value, *model_, table_);
    }
    return {};
}

Status TableLike::add_constraints(TableBuilder& builder) {
    for (const ConstraintDescriptor& check : model_->constraints) {
        if (check.kind != 'c' || !includes(ast::kLikeConstraints)) continue;
        if (table_.find_constraint(check.name))
            return duplicate_constraint(check.name, table_.name);
        TRY(require_types_of(check.check, context_));
        table_.constraints.push_back(TRY(copy_of(check)));
    }
    for (const IndexDescriptor& index : model_->indexes) {
        if (!includes(ast::kLikeIndexes) || table_.kind == RelationKind::kForeignTable) continue;
        TRY(require_types_of(index.predicate, context_));
        for (const IndexColumn& key : index.columns)
            TRY(require_types_of(key.expression, context_));
        TRY(add_index(index, builder));
    }
    return {};
}

Result<ConstraintDescriptor> TableLike::copy_of(const ConstraintDescriptor& constraint) {
    ConstraintDescriptor copy = constraint;
    copy.oid = TRY(context_.new_oid());
    copy.validated = !copy.not_enforced;
    copy.is_local = true;
    copy.parent = kInvalidOid;
    copy.check = renumbered(copy.check, *model_, table_);
    for (std::int16_t& number : copy.columns) number = numbers_.at(number);
    if (!includes(ast::kLikeComments)) copy.comment.clear();
    return copy;
}

Result<IndexDescriptor*> TableLike::copy_index(const RelationPtr& model,
                                               const IndexDescriptor& index,
                                               RelationDescriptor& table,
                                               StatementContext& context) {
    TableLike like(model, ast::kLikeIndexes, table, context);
    for (const ColumnDescriptor& column : model->columns)
        if (!column.dropped) like.numbers_[column.number] = table.find_column(column.name)->number;
    TableBuilder builder(table, context);
    TRY(like.add_index(index, builder));
    return index.primary ? &table.indexes.front() : &table.indexes.back();
}

Status TableLike::add_index(IndexDescriptor index, TableBuilder& builder) {
    if (index.primary && table_.primary_key())
        return error(SqlState::kInvalidTableDefinition,
                     "multiple primary keys for table \"{}\" are not allowed", table_.name);
    index.oid = TRY(context_.new_oid());
    index.storage = TRY(new_storage_id(table_, context_));
    index.valid = true;
    index.clustered = false;
    refresh_collation_versions(index);
    index.parent = kInvalidOid;
    if (!includes(ast::kLikeComments)) index.comment.clear();
    const std::vector<std::string> parts = index_attribute_names(index, *model_);
    for (IndexColumn& column : index.columns) {
        column.number = numbers_.at(column.number);
        column.expression = renumbered(column.expression, *model_, table_);
    }
    index.predicate = renumbered(index.predicate, *model_, table_);
    for (std::int16_t& number : index.included) number = numbers_.at(number);
    const auto key =
        std::ranges::find(model_->constraints, index.constraint, &ConstraintDescriptor::oid);
    const bool is_key = key != model_->constraints.end();
    index.name = choose_name(
        table_.name, index.primary ? "" : fmt::to_string(fmt::join(parts, "_")),
        index_name_suffix(index, *model_), table_.schema, context_, builder.own_names());
    TRY(claim_relation_name(table_.schema, index.name, index.oid, context_));
    if (is_key) {
        ConstraintDescriptor& constraint = table_.constraints.emplace_back(TRY(copy_of(*key)));
        constraint.name = index.name;
        constraint.index = index.oid;
        index.constraint = constraint.oid;
    }
    table_.indexes.insert(index.primary ? table_.indexes.begin() : table_.indexes.end(), index);
    return {};
}

Status TableLike::add_statistics() {
    if (!includes(ast::kLikeStatistics) || !table_.has_rows()) return {};
    return copy_statistics_objects(*model_, table_, includes(ast::kLikeComments), context_);
}

}  // namespace aerolith
