#include "planner/bind/context/statement_uses.h"

#include "catalog/authority.h"
#include "functions/text/collation_list.h"

namespace aerolith {

void StatementUses::use_table(const RelationPtr& table, TableAccess access) {
    for (TableUse& use : tables_) {
        if (use.table->oid != table->oid) continue;
        use.access = std::max(use.access, access);
        return;
    }
    tables_.push_back({table, access});
    note_collations_of(*table);
}

RelationAccess& StatementUses::access_as(Oid relation, Oid role) {
    for (RelationAccess& access : accesses_) {
        if (access.relation == relation && access.role == role) return access;
    }
    RelationAccess& added = accesses_.emplace_back();
    added.relation = relation;
    added.role = role;
    return added;
}

void StatementUses::copy_source(ColumnId from, ColumnId to) {
    if (auto source = sources_.find(from); source != sources_.end()) sources_[to] = source->second;
}

std::vector<ResultField> StatementUses::fields_of(const std::vector<OutputColumn>& columns) const {
    std::vector<ResultField> fields;
    for (const OutputColumn& column : columns) {
        ResultField field{column.name, column.type, column.id};
        if (auto source = sources_.find(column.id); source != sources_.end()) {
            field.table = source->second.table;
            field.attribute = source->second.attribute;
        }
        fields.push_back(std::move(field));
    }
    return fields;
}

void StatementUses::note_columns(const Expr& expr) {
    if (!notes_columns_) return;
    walk(expr, [&](const Expr& node) {
        if (node.kind != ExprKind::kColumn) return;
        auto source = sources_.find(node.column());
        if (source == sources_.end()) return;
        source->second.is_read = true;
        access_as(source->second.table, source->second.role)
            .selected.insert(source->second.attribute);
    });
}

bool StatementUses::reads_any(const std::vector<ScanColumn>& columns) const {
    return std::ranges::any_of(columns, [&](const ScanColumn& column) {
        const auto source = sources_.find(column.id);
        return source != sources_.end() && source->second.is_read;
    });
}

void StatementUses::add_object(ObjectAccess access) {
    if (denial_) {
        Status allowed = AccessChecker(environment_.catalog, environment_.database_oid)
                             .require(environment_.role, access.kind, access.object);
        if (!allowed.ok()) {
            if (!*denial_) *denial_ = std::make_shared<const Error>(allowed.take_error());
            return;
        }
    }
    if (std::ranges::find(objects_, access) == objects_.end()) objects_.push_back(access);
}

Status StatementUses::use_schema(Oid schema) {
    add_object({AclKind::kSchema, schema});
    return AccessChecker(environment_.catalog, environment_.database_oid)
        .require(environment_.role, AclKind::kSchema, schema);
}

Status StatementUses::use_function(Oid function) {
    has_collations_ |= function == collation_function::kCollationFor;
    if (!is_executable() || calls_ == Calls::kNotMade) return {};
    add_object({AclKind::kFunction, function});
    if (calls_ == Calls::kDeferred || denial_) return {};
    return AccessChecker(environment_.catalog, environment_.database_oid)
        .require(environment_.role, AclKind::kFunction, function);
}

bool StatementUses::is_constrained(const RelationDescriptor& table) const {
    return (check_as_ == kInvalidOid || check_as_ == table.owner) &&
           std::ranges::count(environment_.constrained_tables, table.oid) > 0;
}

Status StatementUses::use_routine(const Routine& routine) {
    TRY(use_function(routine.descriptor.oid));
    if (std::ranges::none_of(routines_, [&](const auto& known) { return known.get() == &routine; }))
        routines_.push_back(routine.shared_from_this());
    return {};
}

void StatementUses::note_inlined(const Routine& routine, std::size_t known,
                                 const StatementUses& body) {
    if (calls_ != Calls::kNotMade)
        for (const ObjectAccess& access : body.objects_) add_object(access);
    for (const RoutinePtr& called : body.routines_) {
        if (std::ranges::find(routines_, called) == routines_.end()) routines_.push_back(called);
    }
    // If the inlined call was the routine's first use, the plan no longer references it.
    if (known < routines_.size() && routines_[known].get() == &routine)
        routines_.erase(routines_.begin() + static_cast<std::ptrdiff_t>(known));
}

void StatementUses::note_collations_of(const RelationDescriptor& table) {
    for (const ColumnDescriptor& column : table.columns) {
        has_collations_ |= !column.collation.empty();
        if (!column.dropped) note_collation_of(column.type);
    }
}

}  // namespace aerolith
