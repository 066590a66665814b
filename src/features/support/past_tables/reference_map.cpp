#include "features/support/past_tables/reference_map.h"

#include "catalog/tree_owners.h"
#include "ddl/access/authorize.h"
#include "features/support/databases/database_image.h"
#include "features/support/databases/renumbering.h"

namespace aerolith {
namespace {

Error no_counterpart(std::string_view name) {
    return error(SqlState::kUndefinedObject,
                 "it refers to \"{}\", which has been dropped or changed", name);
}

/// Returns the types in the signature of an object.
std::vector<Oid> types_of(const ObjectHead&) {
    return {};
}
std::vector<Oid> types_of(const FunctionDescriptor& function) {
    std::vector<Oid> types{function.result};
    for (const FunctionParameter& parameter : function.parameters) types.push_back(parameter.type);
    return types;
}
std::vector<Oid> types_of(const OperatorDescriptor& op) {
    return {op.left, op.right, op.result};
}
std::vector<Oid> types_of(const OperatorClassDescriptor& operator_class) {
    return {operator_class.type};
}

bool types_last(const auto& object, const Catalog& then, const Catalog& now) {
    return std::ranges::all_of(types_of(object),
                               [&](Oid type) { return type_lasts(type, then, now); });
}

/// Returns whether a stored use of `old` is also a valid use of `other`, which has the same name and types.
bool is_used_alike(const ObjectHead& /*old*/, const ObjectHead& /*other*/, const ReferenceMap&) {
    return true;
}
bool is_used_alike(const FunctionDescriptor& old, const FunctionDescriptor& other,
                   const ReferenceMap&) {
    const auto same_parameter = [](const FunctionParameter& a, const FunctionParameter& b) {
        return a.mode == b.mode && (!a.default_value || b.default_value);
    };
    return old.kind == other.kind && old.returns_set == other.returns_set &&
           (old.volatility != 'i' || other.volatility == 'i') &&
           std::ranges::equal(old.parameters, other.parameters, same_parameter);
}
bool is_used_alike(const OperatorDescriptor& old, const OperatorDescriptor& other,
                   const ReferenceMap& references) {
    const Result<Oid> function = references.find(old.function);
    return function.ok() && *function == other.function;
}
bool is_used_alike(const OperatorClassDescriptor& old, const OperatorClassDescriptor& other,
                   const ReferenceMap&) {
    return old.method == other.method;
}
bool is_used_alike(const CollationDescriptor& old, const CollationDescriptor& other,
                   const ReferenceMap&) {
    return old.rules == other.rules;
}

}  // namespace

Result<const SchemaDescriptor*> ReferenceMap::schema_of(const ObjectHead& old) const {
    const SchemaDescriptor* before = past_.catalog->schema(old.schema);
    const SchemaDescriptor* schema =
        before ? session_.catalog().find_schema(before->name) : nullptr;
    if (!schema) return no_counterpart(old.name);
    TRY(require_schema_usage(schema->name, session_));
    return schema;
}

Status ReferenceMap::check_owner(const ObjectHead& old, const ObjectHead& found) const {
    const Catalog& now = session_.catalog();
    const SchemaDescriptor& schema = *now.schema(found.schema);
    const RoleDescriptor *holder = now.role(found.owner), *schema_owner = now.role(schema.owner);
    // By renaming a schema, its owner can give the name to a superuser's object.
    const bool trusts_superusers = !past_.is_of_this_cluster || schema.oid == old.schema ||
                                   (schema_owner && schema_owner->superuser);
    if (holder &&
        (holder == past_.role_now(old.owner, now) || (holder->superuser && trusts_superusers)))
        return {};
    return error(SqlState::kInsufficientPrivilege,
                 "the name \"{}.{}\" now belongs to an object of another role", schema.name,
                 old.name);
}

Result<RelationPtr> ReferenceMap::find_relation(const RelationDescriptor& old) const {
    const Catalog& now = session_.catalog();
    if (RelationPtr same = past_.is_of_this_cluster ? now.relation(old.oid) : nullptr) return same;
    RelationPtr found = now.find_relation(TRY(schema_of(old))->oid, old.name);
    if (!found || found->kind != old.kind || found->temporary) return no_counterpart(old.name);
    TRY(check_owner(old, *found));
    return found;
}

template <class Part>
Result<Oid> ReferenceMap::find_part(const RelationDescriptor& table,
                                    std::vector<Part> RelationDescriptor::*list,
                                    const Part& old) const {
    const RelationPtr now = TRY(find_relation(table));
    const std::vector<Part>& parts = (*now).*list;
    if (past_.is_of_this_cluster && std::ranges::count(parts, old.oid, &Part::oid) > 0)
        return old.oid;
    const auto found = std::ranges::find(parts, old.name, &Part::name);
    return found == parts.end() ? Result<Oid>(no_counterpart(old.name)) : found->oid;
}

template <class Object>
Result<Oid> ReferenceMap::find_by_name(const Object& object) const {
    const Catalog& now = session_.catalog();
    const auto& old = descriptor_of(object);
    if (!types_last(old, *past_.catalog, now)) return no_counterpart(old.name);
    for (const auto& each : now.objects<Object>().named(TRY(schema_of(old))->oid, old.name)) {
        const auto& found = descriptor_of(*each);
        if (types_of(old) != types_of(found) || !is_used_alike(old, found, *this)) continue;
        TRY(check_owner(old, found));
        return found.oid;
    }
    return no_counterpart(old.name);
}

Result<Oid> ReferenceMap::find(Oid old) const {
    if (old < kFirstUserOid) return old;
    if (const auto added = added_.find(old); added != added_.end()) return added->second;
    const Catalog &then = *past_.catalog, &now = session_.catalog();
    for (const auto& [oid, type] : then.types())
        if (old == oid || old == type->array || old == type->relation)
            return type_lasts(oid, then, now) ? Result<Oid>(old) : no_counterpart(type->name);
    if (past_.is_of_this_cluster && (now.catalog_of(old) != kInvalidOid || now.schema(old)))
        return old;
    if (const auto object = then.routines().find(old)) return find_by_name(*object);
    if (const auto object = then.operators().find(old)) return find_by_name(*object);
    if (const auto object = then.objects<OperatorClassDescriptor>().find(old))
        return find_by_name(*object);
    if (const auto object = then.objects<CollationDescriptor>().find(old))
        return find_by_name(*object);
    if (const auto object = then.objects<ConfigurationDescriptor>().find(old))
        return find_by_name(*object);
    if (const auto object = then.objects<UserDictionary>().find(old)) return find_by_name(*object);
    if (const SchemaDescriptor* schema = then.schema(old))
        if (const SchemaDescriptor* found = now.find_schema(schema->name)) return found->oid;
    for (const auto& [oid, relation] : then.relations()) {
        for (const auto member : {&RelationDescriptor::row_type, &RelationDescriptor::row_array})
            if ((*relation).*member == old) return (*TRY(find_relation(*relation))).*member;
        if (oid == old) return TRY(find_relation(*relation))->oid;
        // A regclass constant can name an index, and ON CONFLICT a constraint.
        if (const IndexDescriptor* index = relation->find_index(old))
            return find_part(*relation, &RelationDescriptor::indexes, *index);
        for (const ConstraintDescriptor& constraint : relation->constraints)
            if (constraint.oid == old)
                return find_part(*relation, &RelationDescriptor::constraints, constraint);
    }
    return Error(SqlState::kUndefinedObject,
                 "it refers to an object that cannot be found in this database");
}

Result<std::int16_t> ReferenceMap::find_column(const RelationDescriptor& old,
                                               std::int16_t number) const {
    if (added_.contains(old.oid)) return number;
    const RelationPtr now = TRY(find_relation(old));
    const bool is_same = past_.is_of_this_cluster && now->oid == old.oid;
    const ColumnDescriptor* column =
        is_same ? &now->column(number) : now->find_column(old.column(number).name);
    if (column && !column->dropped) return column->number;
    return undefined_column(old.column(number).name, now->name);
}

// Stored expressions refer to columns by number, and their operators and casts were chosen for the column's type.
Status ReferenceMap::check_column(ObjectUse use) const {
    const RelationPtr old = past_.catalog->relation(use.object);
    if (!old || use.column <= 0 || use.column >= old->next_column || added_.contains(use.object))
        return {};
    const ColumnDescriptor& before = old->column(use.column);
    if (TRY(find_column(*old, use.column)) == use.column &&
        TRY(find_relation(*old))->column(use.column).type.oid == TRY(find(before.type.oid)))
        return {};
    return error(SqlState::kDatatypeMismatch,
                 "column \"{}\" of relation \"{}\" has another type or position", before.name,
                 old->name);
}

Result<RelationDescriptor> ReferenceMap::translate(RelationDescriptor relation) const {
    for (const OwnedTree& owned : trees_of(relation))
        for (const ObjectUse use : owned.tree->uses) TRY(check_column(use));
    DatabaseImage image;
    image.relations.push_back(std::move(relation));
    std::unordered_map<Oid, int> needs;
    visit_image(image, {.object = [&](Oid& oid) { ++needs[oid]; }});
    // A tree also lists the casts that the binder only considered. One that it applied is among the tree's uses.
    for (const OwnedTree& owned : trees_of(image.relations.front()))
        for (const BoundCast& cast : owned.tree->casts)
            for (const Oid oid : {cast.source, cast.target, cast.function}) --needs[oid];
    std::unordered_map<Oid, Oid> objects;
    for (const auto& [old, count] : needs) {
        Result<Oid> now = find(old);
        if (!now.ok() && count > 0) return now.take_error();
        objects[old] = now.ok() ? *now : kInvalidOid;
    }
    const Renumbering numbers(std::move(objects), [&](Oid old) -> Result<Oid> {
        const RoleDescriptor* role = past_.role_now(old, session_.catalog());
        return role ? role->oid : kInvalidOid;
    });
    visit_image(image, {.object = [&](Oid& oid) { oid = numbers.object(oid); }});
    visit_image(image,
                {.value = [&](Oid type, std::string& bytes) { numbers.translate(type, bytes); }});
    return std::move(image.relations.front());
}

CatalogPtr ReferenceMap::printable_catalog() const {
    const auto then = std::make_shared<Catalog>(*past_.catalog);
    // Extensions are looked up under the OID of the session's database.
    auto database = std::make_shared<DatabaseDescriptor>(*then->databases().at(past_.database));
    database->oid = session_.database();
    then->add(std::move(database));
    if (past_.is_of_this_cluster) return then;
    // The types of a backup are not registered in this process, where their OIDs may denote other types.
    then->for_each_kind([&](auto& table) {
        std::vector<Oid> unknown;
        for (const auto& [oid, object] : table)
            if (!types_last(descriptor_of(*object), *past_.catalog, session_.catalog()))
                unknown.push_back(oid);
        for (const Oid oid : unknown) table.remove(oid);
    });
    return then;
}

}  // namespace aerolith
