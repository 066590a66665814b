#include "session/backend/dependency_guard.h"

#include "catalog/references.h"
#include "session/backend/backend.h"
#include "types/own/type_nesting.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// The class of these object locks: the OID of pg_depend.
constexpr std::uint32_t kDependencyLocks = 2608;
/// Not an object. Its lock orders the changes that could together form a cycle.
constexpr Oid kNestingLock = kInvalidOid;

const std::vector<ColumnDescriptor>* fields_of_object(Oid object, const Catalog& catalog) {
    if (const RelationPtr relation = catalog.relation(object)) return &relation->columns;
    const TypePtr type = catalog.types().find(object);
    return type ? &type->attributes : nullptr;
}

/// Returns whether the new reference puts a row type, or an inheritance parent, into `object`.
bool is_nesting(Oid object, Oid referenced, const Catalog& catalog) {
    const RelationPtr table = catalog.relation(object);
    if (table && std::ranges::count(table->parents, referenced) > 0) return !table->partition_bound;
    const std::vector<ColumnDescriptor>* fields = fields_of_object(object, catalog);
    const TypePtr type = catalog.types().find(descriptor_for(referenced, catalog));
    return fields && (!type || type->kind == 'c' || type->kind == 'd') &&
           std::ranges::any_of(*fields,
                               [&](const auto& field) { return field.type.oid == referenced; });
}

Status check_no_cycle(Oid object, const Catalog& catalog) {
    const RelationPtr table = catalog.relation(object);
    for (const ColumnDescriptor& field : *fields_of_object(object, catalog))
        if (!field.dropped && is_made_of(field.type.oid, table ? table->row_type : object))
            return error(SqlState::kInvalidTableDefinition,
                         "composite type {} cannot be made a member of itself",
                         table ? table->name : catalog.types().find(object)->name);
    std::set<Oid> ancestors;
    for (std::vector<Oid> pending{object}; table && !pending.empty();) {
        const RelationPtr child = catalog.relation(pending.back());
        pending.pop_back();
        for (Oid parent : child ? child->parents : std::vector<Oid>())
            if (ancestors.insert(parent).second) pending.push_back(parent);
    }
    if (!ancestors.contains(object)) return {};
    return Error(SqlState::kDuplicateTable, "circular inheritance not allowed");
}

/// `known`: a catalog that may still have the object.
Error reference_dropped(Oid object, const Catalog& known) {
    const char* kind = known.routines().find(object) ? "function"
                       : known.relation(object)      ? "relation"
                       : known.schema(object)        ? "schema"
                       : find_type(object)           ? "type"
                                                     : "object";
    return error(SqlState::kUndefinedObject, "referenced {} was concurrently dropped", kind);
}

}  // namespace

std::vector<Oid> DependencyGuard::changed_objects() const {
    return backend_.store().objects_at(backend_.store().changes().subspan(first_change_));
}

Status DependencyGuard::lock(Oid object, bool is_exclusive) {
    TRY(backend_.transaction().lock_object(
        LockClass::kObject, kDependencyLocks, std::uint64_t{backend_.database()} << 32 | object,
        is_exclusive ? RelationLockMode::kAccessExclusive : RelationLockMode::kAccessShare));
    return {};
}

Status DependencyGuard::read_newest_catalog() {
    TRY(backend_.storage().transactions().catch_up(backend_.cancel_token()));
    return backend_.catalog_state().load();
}

Status DependencyGuard::hold_references() {
    const Catalog& catalog = backend_.catalog();
    std::set<Oid> held, nesting;
    for (const Oid object : changed_objects()) {
        const References had = references_of(object, *before_),
                         has = references_of(object, catalog);
        for (const std::set<Oid>* group : {&has.required, &has.others}) {
            for (const Oid referenced : *group) {
                if (had.contains(referenced)) continue;
                const Oid descriptor = descriptor_for(referenced, catalog);
                if (descriptor == kInvalidOid &&
                    (group == &has.required || descriptor_for(referenced, *before_) != kInvalidOid))
                    return reference_dropped(referenced, *before_);
                if (descriptor == kInvalidOid || descriptor == object) continue;
                held.insert(descriptor);
                // No other transaction can refer to a new object yet.
                if (!had.required.empty() && is_nesting(object, referenced, catalog))
                    nesting.insert(object);
            }
        }
    }
    if (held.empty()) return {};
    for (const Oid object : held) TRY(lock(object, false));
    if (!nesting.empty()) TRY(lock(kNestingLock, true));
    TRY(read_newest_catalog());
    for (const Oid object : held)
        if (descriptor_for(object, backend_.catalog()) == kInvalidOid)
            return reference_dropped(object, *before_);
    for (const Oid object : nesting) TRY(check_no_cycle(object, backend_.catalog()));
    return {};
}

Result<bool> DependencyGuard::hold_dropped() {
    std::set<Oid> dropped;
    for (const Oid object : changed_objects())
        if (descriptor_for(object, *before_) == object &&
            descriptor_for(object, backend_.catalog()) == kInvalidOid)
            dropped.insert(object);
    if (dropped.empty()) return true;
    for (const Oid object : dropped) TRY(lock(object, true));
    TRY(read_newest_catalog());
    const Catalog& catalog = backend_.catalog();
    const auto has_new_reference = [&](Oid object) {
        const References has = references_of(object, catalog);
        for (const std::set<Oid>* group : {&has.required, &has.others})
            for (const Oid referenced : *group)
                if (dropped.contains(descriptor_for(referenced, *before_)) &&
                    !references_of(object, *before_).contains(referenced))
                    return true;
        return false;
    };
    // Without a commit of another transaction, the statement has seen all dependents.
    if (catalog.read_at() == before_->read_at()) return true;
    bool is_referenced = false;
    for (const auto& [oid, relation] : catalog.relations())
        is_referenced |= relation != before_->relation(oid) && has_new_reference(oid);
    catalog.for_each_object(
        [&](const auto& object) { is_referenced |= has_new_reference(object.oid); });
    return !is_referenced;
}

Status hold_all_references(Backend& backend) {
    if (!backend.catalog_state().has_own_changes()) return {};
    std::uint64_t generation = 0;
    return DependencyGuard(backend, TRY(backend.catalog_state().committed(generation)), 0)
        .hold_references();
}

}  // namespace aerolith
