#include "catalog/inheritance.h"
#include "catalog/key_equality.h"
#include "catalog/tree_owners.h"
#include "executor/foreign_keys/exclusion.h"
#include "planner/bind/binder.h"
#include "planner/bind/resolve.h"
#include "session/system_view_context.h"
#include "sysviews/announced_version.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

namespace {

RowBuilder& set_no_foreign_key(RowBuilder& row) {
    return row.set("conislocal", true)
        .set("conenforced", true)
        .set("confupdtype", ' ')
        .set("confdeltype", ' ')
        .set("confmatchtype", ' ');
}

/// Returns the operator's OID, or kInvalidOid if the session cannot resolve the operator.
Oid operator_between(std::string_view name, Type left, Type right, CatalogView& session) {
    BindEnvironment environment = session.bind_environment();
    ParameterTypes parameters;
    const Binder binder(environment, parameters);
    const Result<ResolvedScalar> found =
        resolve_operator(name, left.oid, right.oid, binder.coercer(), -1);
    return found.ok() && found->op ? found->op->oid : kInvalidOid;
}

void set_exclusion_operators(RowBuilder& row, const ConstraintDescriptor& constraint,
                             const IndexDescriptor& index, CatalogView& session) {
    std::vector<Oid> oids;
    oids.reserve(index.columns.size());
    for (const IndexColumn& column : index.columns) {
        const std::string name =
            constraint.operators.empty() ? "=" : constraint.operators[oids.size()];
        if (name.starts_with(kClassStrategy)) {
            const auto op = strategy_operator(name, column, session.catalog());
            oids.push_back(op.ok() ? (*op)->oid : kInvalidOid);
        } else {
            oids.push_back(operator_between(name, column.type, column.type, session));
        }
    }
    row.set("conexclop", array_text(oids));
}

void set_key_operators(RowBuilder& row, const ConstraintDescriptor& key,
                       const RelationDescriptor& table, const RelationDescriptor& referenced,
                       CatalogView& session) {
    std::vector<Oid> across, of_referenced, of_own;
    for (std::size_t i = 0; i < key.columns.size(); ++i) {
        const IndexColumn* opaque = opaque_key_column(key, i, referenced);
        if (const OperatorSpec* equals =
                opaque ? class_equality(*opaque, session.catalog()) : nullptr) {
            for (auto* list : {&across, &of_referenced, &of_own}) list->push_back(equals->oid);
            continue;
        }
        const Type own = table.column(key.columns[i]).type,
                   other = referenced.column(key.referenced_columns[i]).type;
        across.push_back(operator_between("=", other, own, session));
        of_referenced.push_back(operator_between("=", other, other, session));
        of_own.push_back(operator_between("=", own, own, session));
    }
    row.set("conpfeqop", array_text(across))
        .set("conppeqop", array_text(of_referenced))
        .set("conffeqop", array_text(of_own));
}

}  // namespace

Status produce_pg_constraint(SystemViewContext& context, const ObjectFilter& filter,
                             RowBuilder& row) {
    const int version = announced_version(context.session);
    for (const auto& [oid, relation] : context.session.catalog().relations()) {
        if (!filter.accepts(oid, relation->name)) continue;
        for (const ConstraintDescriptor& constraint : relation->constraints) {
            const char kind = listed_kind(constraint, version);
            if (!kind) continue;
            row.set("oid", constraint.oid)
                .set("conname", constraint.name)
                .set("connamespace", relation->schema);
            row.set("conenforced", !constraint.not_enforced)
                .set("conperiod", constraint.has_period);
            row.set("contype", kind).set("convalidated", constraint.validated).set("conrelid", oid);
            row.set("conindid", constraint.index).set("conislocal", constraint.is_local);
            row.set("coninhcount",
                    inherited_count(*relation, constraint, context.session.catalog()));
            row.set("conparentid", constraint.parent);
            row.set("connoinherit",
                    constraint.kind == 'c' || constraint.kind == 'n' ? constraint.no_inherit
                    : constraint.kind == 'f' ? !relation->partition_key && !constraint.parent
                                             : !constraint.parent);
            bool foreign = constraint.kind == 'f';
            row.set("confupdtype", foreign ? constraint.on_update : ' ')
                .set("confdeltype", foreign ? constraint.on_delete : ' ');
            row.set("confmatchtype", foreign ? constraint.match_type : ' ');
            row.set("condeferrable", constraint.deferrable)
                .set("condeferred", constraint.deferred)
                .set("confrelid", constraint.referenced_table);
            if (foreign) {
                row.set("confkey", array_text(constraint.referenced_columns));
                const RelationPtr referenced =
                    context.session.catalog().relation(constraint.referenced_table);
                row.set("conindid",
                        referenced ? supporting_index(constraint, *referenced) : kInvalidOid);
                if (referenced)
                    set_key_operators(row, constraint, *relation, *referenced, context.session);
                if (!constraint.set_columns.empty())
                    row.set("confdelsetcols", array_text(constraint.set_columns));
            }
            // An exclusion constraint may include expressions, which are listed as column 0.
            const IndexDescriptor* index = constraint.kind == 'x' || !constraint.operators.empty()
                                               ? relation->find_index(constraint.index)
                                               : nullptr;
            std::vector<std::int16_t> columns =
                index ? std::vector<std::int16_t>() : constraint.columns;
            for (std::size_t i = 0; index && i < index->columns.size(); ++i)
                columns.push_back(index->columns[i].number);
            if (index) set_exclusion_operators(row, constraint, *index, context.session);
            if (!columns.empty()) row.set("conkey", array_text(columns));
            if (constraint.check)
                row.set("conbin", TreeAddress{relation->oid, constraint.oid}.text());
            TRY(row.emit());
        }
        for (const TriggerDescriptor& trigger : relation->triggers) {
            if (!trigger.constraint) continue;
            row.set("oid", trigger.constraint)
                .set("conname", trigger.name)
                .set("connamespace", relation->schema);
            row.set("contype", 't')
                .set("connoinherit", true)
                .set("convalidated", true)
                .set("conrelid", oid)
                .set("condeferrable", trigger.deferrable)
                .set("condeferred", trigger.deferred);
            TRY(set_no_foreign_key(row).emit());
        }
    }
    for (const auto& [oid, type] : context.session.catalog().types()) {
        for (const DomainCheck& check : type->checks) {
            if (!check.condition && version < 17) continue;
            row.set("oid", check.oid).set("conname", check.name).set("connamespace", type->schema);
            row.set("contype", check.condition ? 'c' : 'n')
                .set("convalidated", check.validated)
                .set("contypid", oid);
            if (check.condition) row.set("conbin", TreeAddress{oid, check.oid}.text());
            TRY(set_no_foreign_key(row).emit());
        }
    }
    return {};
}

}  // namespace aerolith
