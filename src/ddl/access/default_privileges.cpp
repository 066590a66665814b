#include "ddl/access/default_privileges.h"

#include "ddl/access/authorize.h"

namespace aerolith {
namespace {

struct DefaultAclKind {
    AclKind kind;
    char letter;
    std::string_view plural;
};
constexpr DefaultAclKind kKinds[] = {
    {AclKind::kTable, 'r', "relations"},    {AclKind::kSequence, 'S', "sequences"},
    {AclKind::kFunction, 'f', "functions"}, {AclKind::kType, 'T', "types"},
    {AclKind::kSchema, 'n', "schemas"},     {AclKind::kLargeObject, 'L', "large objects"},
};

const DefaultAclKind& kind_of(const DefaultAcl& entry) {
    return *std::ranges::find(kKinds, entry.object_type, &DefaultAclKind::letter);
}

auto find_entry(auto& entries, AclKind kind, Oid role, Oid schema) {
    return std::ranges::find_if(entries, [&](const DefaultAcl& entry) {
        return entry.role == role && entry.schema == schema && kind_of(entry).kind == kind;
    });
}

/// Returns the ACL that applies if the entry is absent.
Acl implied_acl(const DefaultAcl& entry) {
    return entry.schema == kInvalidOid ? default_acl(kind_of(entry).kind, entry.role) : Acl();
}

Acl sorted(Acl acl) {
    std::ranges::sort(acl, {}, &AclItem::grantee);
    return acl;
}

}  // namespace

const std::vector<DefaultAcl>& default_acls(CatalogView& context) {
    static const std::vector<DefaultAcl> kNone;
    const auto& databases = context.catalog().databases();
    const auto own = databases.find(context.database());
    return own == databases.end() ? kNone : own->second->default_acls;
}

std::optional<Acl> initial_acl(AclKind kind, Oid owner, Oid schema, StatementContext& context) {
    const std::vector<DefaultAcl>& entries = default_acls(context);
    const auto anywhere = find_entry(entries, kind, owner, kInvalidOid);
    Acl acl = anywhere == entries.end() ? default_acl(kind, owner) : anywhere->acl;
    if (const auto here = find_entry(entries, kind, owner, schema); here != entries.end()) {
        for (const AclItem& item : here->acl) {
            auto same = std::ranges::find(acl, item.grantee, &AclItem::grantee);
            if (same == acl.end()) same = acl.insert(same, item);
            same->granted |= item.granted;
            same->grantable |= item.grantable;
        }
    }
    if (sorted(acl) == sorted(default_acl(kind, owner))) return std::nullopt;
    return sorted(acl);
}

Status change_default_acls(const std::function<Status(std::vector<DefaultAcl>&)>& change,
                           StatementContext& context) {
    std::vector<DefaultAcl> entries = default_acls(context);
    TRY(change(entries));
    for (DefaultAcl& entry : entries) entry.acl = sorted(entry.acl);
    std::erase_if(entries,
                  [](const DefaultAcl& entry) { return entry.acl == sorted(implied_acl(entry)); });
    if (entries == default_acls(context)) return {};
    DatabaseDescriptor database = *context.catalog().databases().at(context.database());
    database.default_acls = std::move(entries);
    return context.save(database);
}

Status change_default_acl(const AclChange& change, AclKind kind, Oid schema,
                          StatementContext& context) {
    auto apply = [&](std::vector<DefaultAcl>& entries) -> Status {
        auto entry = find_entry(entries, kind, change.grantor, schema);
        if (entry == entries.end()) {
            const Oid oid = TRY(context.new_oid());
            const char letter = std::ranges::find(kKinds, kind, &DefaultAclKind::kind)->letter;
            entry = entries.insert(entry, {oid, change.grantor, schema, letter, {}});
            entry->acl = implied_acl(*entry);
        }
        return apply_change(change, change.grantor, authority_of(context), entry->acl);
    };
    return change_default_acls(apply, context);
}

std::string describe(const DefaultAcl& entry, const Catalog& catalog) {
    const RoleDescriptor* role = catalog.role(entry.role);
    const SchemaDescriptor* schema = catalog.schema(entry.schema);
    return fmt::format("default privileges on new {} belonging to role {}{}", kind_of(entry).plural,
                       role ? role->name : std::to_string(entry.role),
                       schema ? " in schema " + schema->name : "");
}

}  // namespace aerolith
