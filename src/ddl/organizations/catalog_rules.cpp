#include "ddl/organizations/catalog_rules.h"

#include "common/number_spelling.h"
#include "ddl/organizations/oid_ranges.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

struct OwnerDefinedKind {
    char kind;
    std::string_view words;
};

/// The kinds of objects that their owners may define. All others need a superuser. Before you add a kind, make its
/// ObjectSummary list each object that it affects.
constexpr OwnerDefinedKind kOwnerDefinedKinds[] = {
    {static_cast<char>(ObjectClass::kRelation), "relation"},
    {FunctionDescriptor::kClass, "function"},
    {TypeDescriptor::kClass, "type"},
    {OperatorDescriptor::kClass, "operator"},
    {CastDescriptor::kClass, "cast"},
    {CollationDescriptor::kClass, CollationDescriptor::kWords},
    {ConversionDescriptor::kClass, ConversionDescriptor::kWords},
    {StatisticsDescriptor::kClass, StatisticsDescriptor::kWords},
    {DictionaryDescriptor::kClass, DictionaryDescriptor::kWords},
    {ConfigurationDescriptor::kClass, ConfigurationDescriptor::kWords}};

const OwnerDefinedKind* find_owner_defined_kind(ObjectClass kind) {
    const auto found =
        std::ranges::find(kOwnerDefinedKinds, static_cast<char>(kind), &OwnerDefinedKind::kind);
    return found == std::end(kOwnerDefinedKinds) ? nullptr : found;
}

template <class Descriptor>
bool have_equal_encoding(const Descriptor& left, const Descriptor& right) {
    std::size_t memory = 0;
    return encode_descriptor(left, memory) == encode_descriptor(right, memory);
}

/// Returns the table without the fields that TRUNCATE changes. REQUIRES: `row` decodes.
RelationDescriptor without_truncated_fields(std::string_view row) {
    RelationDescriptor table = decode_relation(row).value();
    table.storage = table.overflow = 0;
    table.copy.reset();
    table.was_copied = false;
    for (ColumnDescriptor& column : table.columns)
        if (column.dropped) column.storage = 0;
    for (IndexDescriptor& index : table.indexes) {
        index.storage = 0;
        for (IndexColumn& column : index.columns) column.collation_version.clear();
    }
    return table;
}

}  // namespace

Result<bool> RestrictedGateway::has_allocated(std::uint32_t id) const {
    if (id < kFirstUserOid) return false;
    const RaftNode allocator = TRY(find_allocating_node(id, store));
    const std::string& own = authority.organization();
    return allocator == node ||
           (!own.empty() && organization_of_node(allocator, organizations) == own);
}

void CatalogRules::add(std::string_view key, RowAfterCommit row) {
    const std::optional<DescriptorAddress> address = DescriptorAddress::of_key(key);
    if (load_big<IndexId>(key.data()) == kNameIndex)
        names_.emplace(key);
    else if (!address)
        has_malformed_key_ = true;
    else if (address->kind != ObjectClass::kStatistics)  // the leader analyzes all tables
        changes_[*address] =
            row ? Change{std::string(*row), ObjectSummary::of(*address, *row)} : Change();
}

Result<std::string> CatalogRules::check() {
    if (has_malformed_key_) return std::string("The key of a catalog row is malformed.");
    // Writing a descriptor unchanged needs no authority, so it must not confer any.
    for (auto each = changes_.begin(); each != changes_.end();) {
        const bool is_same =
            TRY(read_newest_row(gateway_.store, each->first.key())) == each->second.row;
        each = is_same ? changes_.erase(each) : std::next(each);
    }
    for (const auto& [address, change] : changes_)
        if (change.row && !change.after)
            return fmt::format("The definition of {} is malformed.", describe(address));
    for (const auto& [address, change] : changes_) {
        const auto name = [this, &at = address] { return describe(at); };
        if (!TRY(is_allowed(address, change)))
            return fmt::format("No role of the node may make this change to {}.", name());
        if (!change.after) continue;
        if (is_name_taken(address, *change.after))
            return fmt::format("The new name of {} belongs to another object.", name());
        for (const std::uint32_t id : change.after->ids)
            if (!TRY(may_claim(id, address)))
                return fmt::format(
                    "The definition of {} uses OID {}, which is not an unused one of the node's "
                    "organization.",
                    name(), id);
    }
    for (const std::string& key : names_)
        if (std::string violation = TRY(check_name(key)); !violation.empty()) return violation;
    return std::string();
}

Result<std::string> CatalogRules::check_index(std::uint32_t id) const {
    const std::vector<DescriptorAddress> holders = gateway_.catalog.holders_of(id);
    for (const DescriptorAddress& holder : holders)
        if (holder.kind != ObjectClass::kRelation ||
            !(authority_.may_write(holder) || changes_.contains(holder)))
            return fmt::format("No role of the node may change the rows of {}.", describe(holder));
    if (!holders.empty() || TRY(gateway_.has_allocated(id))) return std::string();
    return fmt::format("Index {} belongs to no table of the node's roles.", id);
}

// Lookups use the names in the descriptors. These rows only keep honest nodes from creating duplicates.
Result<std::string> CatalogRules::check_name(const std::string& key) const {
    constexpr std::size_t kClassAt = sizeof(IndexId) + sizeof(Oid);
    const std::optional<std::string> old = TRY(read_newest_row(gateway_.store, key));
    if (!old || old->size() != sizeof(Oid) || key.size() <= kClassAt) return std::string();
    const DescriptorAddress named{load_big<Oid>(key.data() + sizeof(IndexId)),
                                  static_cast<ObjectClass>(key[kClassAt]),
                                  load_little<Oid>(old->data())};
    if (!find(named) || changes_.contains(named)) return std::string();
    return fmt::format("No role of the node may release the name of {}.", describe(named));
}

const ObjectSummary* CatalogRules::find(const DescriptorAddress& address) const {
    if (const ObjectSummary* before = gateway_.catalog.find(address)) return before;
    const auto change = changes_.find(address);
    return change != changes_.end() && change->second.after ? &*change->second.after : nullptr;
}

const ObjectSummary* CatalogRules::find_holder(std::uint32_t id, Oid database) const {
    for (const DescriptorAddress& holder : gateway_.catalog.holders_of(id))
        if (holder.database == database) return find(holder);
    for (const auto& [address, change] : changes_)
        if (address.database == database && change.after && change.after->ids.contains(id))
            return &*change.after;
    return nullptr;
}

std::string CatalogRules::describe(const DescriptorAddress& address) const {
    using enum ObjectClass;
    const OwnerDefinedKind* known = find_owner_defined_kind(address.kind);
    const std::string_view kind = known                       ? known->words
                                  : address.kind == kRole     ? "role"
                                  : address.kind == kSchema   ? "schema"
                                  : address.kind == kDatabase ? "database"
                                                              : "object";
    const ObjectSummary* object = find(address);
    if (!object) return fmt::format("{} {}", kind, address.oid);
    if (static_cast<char>(address.kind) != CastDescriptor::kClass)
        return fmt::format("{} \"{}\"", kind, object->name);
    const auto type = [&](Oid oid) {
        const ObjectSummary* holder = find_holder(oid, address.database);
        return holder ? fmt::format("\"{}\"", holder->name) : fmt::format("with OID {}", oid);
    };
    return fmt::format("the cast from type {} to type {}", type(object->signature[0]),
                       type(object->signature[1]));
}

bool CatalogRules::owns(const ObjectSummary& object, Oid database) const {
    return authority_.acts_as(object.owner, database) ||
           std::ranges::any_of(object.owning_types, [&](Oid oid) {
               const ObjectSummary* type = find_holder(oid, database);
               return type && authority_.acts_as(type->owner, database);
           });
}

Result<bool> CatalogRules::is_allowed(const DescriptorAddress& address,
                                      const Change& change) const {
    const std::optional<std::string> old = TRY(read_newest_row(gateway_.store, address.key()));
    if (old && !gateway_.catalog.find(address)) return false;  // its owner is unknown
    if (address.kind == ObjectClass::kRole) return may_change_role(address.oid, change);
    if (address.kind == ObjectClass::kDatabase)
        return old && change.row && may_change_database(*old, *change.row);
    if (address.kind == ObjectClass::kSchema) return may_change_schema(address, change);
    if (!find_owner_defined_kind(address.kind)) return false;
    if (may_change_in_schema(address, change)) return true;
    // TRUNCATE replaces the rows without endorsements.
    return old && change.row && authority_.may_write(address) && !find(address)->is_endorsed &&
           have_equal_encoding(without_truncated_fields(*old),
                               without_truncated_fields(*change.row));
}

// A role that the node gains here would outlast the SECURITY DEFINER function that has allowed it, so those do not count.
bool CatalogRules::may_change_role(Oid oid, const Change& change) const {
    const RoleClosure& roles = authority_.session_roles();
    const auto is_managed = [&](const RoleDescriptor& role) {
        return roles.creates_roles() && is_managed_role(role, authority_.organization());
    };
    const RoleDescriptor* stored = gateway_.catalog.roles().role(oid);
    if (!change.row) return is_managed(*stored);
    RoleDescriptor before = stored ? *stored : RoleDescriptor();
    RoleDescriptor after = decode_role(*change.row).value();
    const auto is_own = [&](const RoleDescriptor* role) {
        return role && is_managed_role(*role, authority_.organization());
    };
    const bool is_own_member = is_own(stored ? stored : &after);
    const auto may_grant = [&](const Membership& membership) {
        const DescriptorAddress group{kInvalidOid, ObjectClass::kRole, membership.role};
        const bool is_created = !gateway_.catalog.find(group) && find(group);
        // Other organizations can hold a shared role, such as pg_operate_cluster, independently of this one.
        if (!is_own_member && !is_created && !is_own(gateway_.catalog.roles().role(group.oid)))
            return false;
        return roles.administers(group.oid) ||
               (roles.creates_roles() && (roles.contains(group.oid) || is_created));
    };
    std::erase_if(before.member_of, may_grant);
    std::erase_if(after.member_of, may_grant);
    if (is_managed(after) && (!stored || is_managed(before))) {
        std::vector<Membership> kept = std::move(before.member_of);
        before = after;
        before.member_of = std::move(kept);
    } else if (!stored) {
        return false;
    } else if (roles.contains(oid) && organization_of_role(before) == organization_of_role(after)) {
        before.password = after.password;
        before.settings = after.settings;
    }
    return have_equal_encoding(before, after);
}

// The default privileges of all roles are stored with the database.
bool CatalogRules::may_change_database(std::string_view old_row, std::string_view new_row) const {
    DatabaseDescriptor before = decode_database(old_row).value();
    DatabaseDescriptor after = decode_database(new_row).value();
    const auto is_own = [&](Oid role) { return authority_.acts_as(role, before.oid); };
    for (DatabaseDescriptor* each : {&before, &after})
        std::erase_if(each->default_acls, [&](const DefaultAcl& acl) { return is_own(acl.role); });
    if (!is_own(before.owner) || !is_own(after.owner)) return have_equal_encoding(before, after);
    // An extension can list the objects of any owner as its members.
    DatabaseDescriptor expected = after;
    expected.default_acls = before.default_acls;
    expected.extensions = before.extensions;
    return have_equal_encoding(expected, after);
}

bool CatalogRules::is_own_temporary_schema(const ObjectSummary& schema, Oid database) const {
    const ObjectSummary* holder = find({kInvalidOid, ObjectClass::kDatabase, database});
    if (!holder || !schema.name.starts_with(kTemporarySchema)) return false;
    const auto process =
        number_or_zero<std::int32_t>(std::string_view(schema.name).substr(kTemporarySchema.size()));
    return TransactionManager::may_belong_to(process, gateway_.node) &&
           authority_.has_any(privilege::kTemporary, holder->acl, database);
}

bool CatalogRules::may_change_schema(const DescriptorAddress& address, const Change& change) const {
    const ObjectSummary* before = gateway_.catalog.find(address);
    const auto is_own = [&](const ObjectSummary& schema) {
        if (schema.name.starts_with("pg_"))
            return is_own_temporary_schema(schema, address.database);
        return authority_.acts_as(schema.owner, address.database);
    };
    if ((before && !is_own(*before)) || (change.after && !is_own(*change.after))) return false;
    if (before || change.after->name.starts_with(kTemporarySchema)) return true;
    const ObjectSummary* database = find({kInvalidOid, ObjectClass::kDatabase, address.database});
    return database && authority_.has_any(privilege::kCreate, database->acl, address.database);
}

bool CatalogRules::may_change_in_schema(const DescriptorAddress& address,
                                        const Change& change) const {
    const Oid database = address.database;
    const ObjectSummary* before = gateway_.catalog.find(address);
    const ObjectSummary* after = change.after ? &*change.after : nullptr;
    const ObjectSummary* schema =
        find(address.sibling(ObjectClass::kSchema, (after ? after : before)->schema));
    const bool is_temporary = schema && is_own_temporary_schema(*schema, database);
    const auto owns_holder = [&](Oid oid) {
        const ObjectSummary* holder = find_holder(oid, database);
        return holder && owns(*holder, database);
    };
    if (!after)
        return is_temporary || owns(*before, database) ||
               (schema && authority_.acts_as(schema->owner, database));
    if (after->needs_superuser || (before && !owns(*before, database)) || !owns(*after, database) ||
        !std::ranges::all_of(after->attached_to, owns_holder) || !may_link_tables(address, *after))
        return false;
    if (static_cast<char>(address.kind) == CastDescriptor::kClass) return true;  // has no schema
    return (before && before->schema == after->schema) || is_temporary ||
           (schema && authority_.has_any(privilege::kCreate, schema->acl, database));
}

// A child adds rows to its parent, and a foreign key restricts the referenced table.
bool CatalogRules::may_link_tables(const DescriptorAddress& address,
                                   const ObjectSummary& after) const {
    const ObjectSummary* before = gateway_.catalog.find(address);
    const auto are_allowed = [&](std::vector<Oid> ObjectSummary::*links, Privileges sufficient) {
        return std::ranges::all_of(after.*links, [&](Oid oid) {
            if (before && std::ranges::count(before->*links, oid) > 0) return true;
            const ObjectSummary* other = find(address.sibling(ObjectClass::kRelation, oid));
            return other && (authority_.acts_as(other->owner, address.database) ||
                             authority_.has_any(sufficient, other->acl, address.database));
        });
    };
    return are_allowed(&ObjectSummary::parents, 0) &&
           are_allowed(&ObjectSummary::referenced, privilege::kReferences);
}

bool CatalogRules::is_name_taken(const DescriptorAddress& address,
                                 const ObjectSummary& after) const {
    const auto is_same = [&](const ObjectSummary& other) {
        return other.name == after.name && other.schema == after.schema &&
               other.signature == after.signature;
    };
    if (const ObjectSummary* before = gateway_.catalog.find(address); before && is_same(*before))
        return false;
    const auto& objects = gateway_.catalog.objects();
    const auto end = objects.upper_bound(address.sibling(address.kind, UINT32_MAX));
    for (auto each = objects.lower_bound(address.sibling(address.kind, 0)); each != end; ++each) {
        if (!is_same(each->second)) continue;
        const auto change = changes_.find(each->first);
        if (change == changes_.end() || (change->second.after && is_same(*change->second.after)))
            return true;
    }
    return false;
}

Result<bool> CatalogRules::may_claim(std::uint32_t id, const DescriptorAddress& claimant) const {
    const std::vector<DescriptorAddress> holders = gateway_.catalog.holders_of(id);
    if (holders.empty()) return gateway_.has_allocated(id);
    return std::ranges::count(holders, claimant) > 0;
}

}  // namespace aerolith
