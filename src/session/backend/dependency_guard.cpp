#include "session/backend/dependency_guard.h"

#include "catalog/references.h"
#include "catalog/shared_references.h"
#include "ddl/access/mask_invariants.h"
#include "ddl/access/resource_group_access.h"
#include "ddl/alter_table/hierarchy_changes.h"
#include "ddl/catalog/shared_locks.h"
#include "ddl/dependency_lock.h"
#include "session/state/session_context.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

const std::vector<ColumnDescriptor>* fields_of_object(Oid object, const Catalog& catalog) {
    if (const RelationPtr relation = catalog.relation(object)) return &relation->columns;
    const TypePtr type = catalog.types().find(object);
    return type ? &type->attributes : nullptr;
}

/// Returns the types of the fields, with kInvalidOid for a dropped one, followed by the parents.
/// Stored values, stored trees and the checks for cycles depend on these.
std::vector<Oid> structure_of(Oid object, const Catalog& catalog) {
    std::vector<Oid> structure;
    if (const std::vector<ColumnDescriptor>* fields = fields_of_object(object, catalog))
        for (const ColumnDescriptor& field : *fields)
            structure.push_back(field.dropped ? kInvalidOid : field.type.oid);
    if (const RelationPtr table = catalog.relation(object))
        structure.insert(structure.end(), table->parents.begin(), table->parents.end());
    if (const TypePtr type = catalog.types().find(object)) structure.push_back(type->base.oid);
    return structure;
}

/// Adds the object, and the types and parents that it consists of at any depth.
void add_with_structure(Oid object, const Catalog& catalog, std::set<Oid>& objects) {
    for (std::vector<Oid> pending{object}; !pending.empty();) {
        const Oid next = pending.back();
        pending.pop_back();
        if (next == kInvalidOid || !objects.insert(next).second) continue;
        for (const Oid part : structure_of(next, catalog))
            if (part >= kFirstUserOid) pending.push_back(descriptor_for(part, catalog));
    }
}

/// `known`: a catalog that may still have the object.
Error reference_dropped(Oid object, const Catalog& known) {
    std::string_view kind = known.routines().find(object) ? "function"
                            : known.relation(object)      ? "relation"
                            : known.schema(object)        ? "schema"
                            : find_type(object)           ? "type"
                                                          : "object";
    known.with_object(object, [&]<class Descriptor>(const Descriptor&) {
        if constexpr (requires { Descriptor::kWords; }) kind = Descriptor::kWords;
    });
    return error(SqlState::kUndefinedObject, "referenced {} was concurrently dropped", kind);
}

}  // namespace

std::vector<Oid> DependencyGuard::changed_objects() const {
    return session_.store().objects_at(session_.store().changes().subspan(first_change_));
}

Status DependencyGuard::read_newest_catalog() {
    TRY(session_.storage().transactions().catch_up(session_.cancel_token()));
    return session_.catalog_state().load();
}

Result<bool> DependencyGuard::hold_references() {
    const CatalogPtr catalog = session_.catalog_state().current();
    std::set<Oid> held;
    for (const Oid object : changed_objects()) {
        const References had = references_of(object, *before_),
                         has = references_of(object, *catalog);
        for (const std::set<Oid>* group : {&has.required, &has.others}) {
            for (const Oid referenced : *group) {
                if (!has.adds(referenced, had)) continue;
                const Oid descriptor = descriptor_for(referenced, *catalog);
                if (descriptor == kInvalidOid &&
                    (group == &has.required || descriptor_for(referenced, *before_) != kInvalidOid))
                    return reference_dropped(referenced, *before_);
                if (descriptor != object) add_with_structure(descriptor, *catalog, held);
            }
        }
    }
    if (held.empty()) return true;
    for (const Oid object : held) TRY(lock_for_dependency(object, false, session_));
    TRY(read_newest_catalog());
    const Catalog& newest = session_.catalog();
    for (const Oid object : held)
        if (descriptor_for(object, newest) == kInvalidOid)
            return reference_dropped(object, *before_);
    return std::ranges::all_of(held, [&](Oid object) {
        return structure_of(object, *catalog) == structure_of(object, newest);
    });
}

Result<bool> DependencyGuard::hold_changed() {
    std::set<Oid> changed;
    for (const Oid object : changed_objects())
        if (descriptor_for(object, *before_) == object &&
            (descriptor_for(object, session_.catalog()) == kInvalidOid ||
             structure_of(object, *before_) != structure_of(object, session_.catalog())))
            changed.insert(object);
    if (changed.empty()) return true;
    for (const Oid object : changed) TRY(lock_for_dependency(object, true, session_));
    TRY(read_newest_catalog());
    const Catalog& catalog = session_.catalog();
    const std::vector<Oid> own = changed_objects();
    const auto has_new_reference = [&](Oid object) {
        if (std::ranges::binary_search(own, object)) return false;
        const References has = references_of(object, catalog),
                         had = references_of(object, *before_);
        std::set<Oid> reached;
        for (const std::set<Oid>* group : {&has.required, &has.others}) {
            for (const Oid referenced : *group) {
                if (!has.adds(referenced, had)) continue;
                add_with_structure(descriptor_for(referenced, *before_), *before_, reached);
            }
        }
        return std::ranges::any_of(changed, [&](Oid oid) { return reached.contains(oid); });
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

Status DependencyGuard::hold_roles_and_tablespaces() {
    const std::vector<Oid> changed = changed_objects();
    if (changed.empty()) return {};
    const CatalogPtr catalog = session_.catalog_state().current();
    std::uint64_t generation = 0;
    // A reference that is already committed needs no lock, because DROP finds it.
    const CatalogPtr committed = TRY(session_.catalog_state().committed(generation));
    std::set<Oid> held;
    for (const Oid object : changed) {
        std::ranges::set_difference(shared_references_of(object, *catalog),
                                    shared_references_of(object, *committed),
                                    std::inserter(held, held.end()));
        // Otherwise DROP would wait for the descriptor with its lock held, and deadlock with a later use.
        if (catalog->objects<TablespaceDescriptor>().find(object)) held.insert(object);
    }
    for (const Oid object : held) {
        const bool was_known = before_->role(object) || before_->catalog_of(object) != kInvalidOid;
        TRY(hold_shared_object(object, was_known ? *before_ : *catalog, session_));
    }
    return {};
}

Result<bool> DependencyGuard::hold() {
    TRY(check_mask_invariants(changed_objects(), *before_, session_));
    TRY(protect_separated_values(changed_objects(), *before_, session_));
    TRY(check_job_owners(changed_objects(), *before_, session_));
    TRY(hold_roles_and_tablespaces());
    return TRY(hold_references()) && TRY(hold_changed());
}

Error dependency_conflict() {
    return Error(SqlState::kSerializationFailure,
                 "could not serialize access due to concurrent update")
        .detail("Another transaction has changed a definition that this statement depends on.");
}

Status hold_all_dependencies(SessionContext& session) {
    if (!session.catalog_state().has_own_changes()) return {};
    std::uint64_t generation = 0;
    DependencyGuard guard(session, TRY(session.catalog_state().committed(generation)), 0);
    if (!TRY(guard.hold())) return dependency_conflict();
    return {};
}

}  // namespace aerolith
