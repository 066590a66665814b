#include "features/audit/audit_access.h"

#include <boost/algorithm/string/replace.hpp>

#include "catalog/authority.h"
#include "catalog/inheritance.h"
#include "ddl/access/check_access.h"
#include "ddl/names.h"
#include "functions/text/text_functions.h"
#include "session/routines/routine_calls.h"

namespace aerolith {
namespace {

/// One kind of access to a relation. Columns are identified by name, since their numbers differ between partitions.
struct AuditedUse {
    std::string_view command;
    Privileges privileges = 0;
    std::set<std::int16_t> numbers =
        {};  ///< of the columns; only those of system columns apply to all partitions
    std::vector<std::string_view> columns = {};  ///< empty for the rows as a whole
};

/// Evaluates the grants to the role in pgaudit.role. Those to PUBLIC do not count. If the role does not exist, every
/// access is covered, so that its loss cannot end auditing.
class AuditGrants {
  public:
    AuditGrants(const AuditSettings& settings, const Catalog& catalog)
        : catalog_(catalog),
          role_(catalog.find_role(settings.role)),
          is_missing_(!role_ && !settings.role.empty()) {}

    bool exist() const { return role_ != nullptr; }
    bool cover(const RelationDescriptor& relation, const AuditedUse& use) const {
        if (is_missing_ || (relation.acl && grant(*relation.acl, use))) return true;
        for (const SystemColumnAcl& column : relation.system_column_acls)
            if (use.numbers.contains(column.number) && grant(column.acl, use)) return true;
        return std::ranges::any_of(relation.columns, [&](const ColumnDescriptor& column) {
            return !column.dropped && column.acl && grant(*column.acl, use) &&
                   (use.columns.empty() || std::ranges::count(use.columns, column.name) > 0);
        });
    }
    bool cover_with_ancestors(const RelationDescriptor& relation, const AuditedUse& use) const {
        std::vector<Oid> family = relation.parents;
        for (std::size_t i = 0; i < family.size(); ++i) {
            const RelationPtr ancestor = catalog_.relation(family[i]);
            if (!ancestor) continue;
            if (cover(*ancestor, use)) return true;
            for (const Oid parent : ancestor->parents)
                if (std::ranges::count(family, parent) == 0) family.push_back(parent);
        }
        return cover(relation, use);
    }

  private:
    bool grant(const Acl& acl, const AuditedUse& use) const {
        return role_ && std::ranges::any_of(acl, [&](const AclItem& item) {
                   return (item.granted & use.privileges) && item.grantee != kInvalidOid &&
                          AccessChecker(catalog_, kInvalidOid).belongs_to(role_->oid, item.grantee);
               });
    }

    const Catalog& catalog_;
    const RoleDescriptor* role_;
    const bool is_missing_;
};

/// `relation` is null for a system table.
AuditedUse audited_use(std::string_view command, Privileges privileges,
                       std::set<std::int16_t> columns, const RelationDescriptor* relation) {
    AuditedUse use{command, privileges, std::move(columns)};
    for (const std::int16_t number : use.numbers)
        if (relation && number > 0 && number < relation->next_column)
            use.columns.push_back(relation->column(number).name);
    return use;
}

/// Returns the read of `columns`, and of the columns from which they are derived. Without any, it reads the whole rows.
AuditedUse audited_read(ValueExit exit, const std::set<std::int16_t>& columns,
                        const RelationDescriptor* relation, const Catalog& catalog) {
    return audited_use(exit_command(exit), privilege::kSelect,
                       relation ? with_source_columns(*relation, columns, catalog) : columns,
                       relation);
}

std::vector<AuditedUse> audited_uses(const RelationAccess& access,
                                     const RelationDescriptor* relation, const Catalog& catalog) {
    std::vector<AuditedUse> uses;
    const auto add = [&](std::string_view command, Privileges privileges,
                         const std::set<std::int16_t>& columns) {
        uses.push_back(audited_use(command, privileges, columns, relation));
    };
    if (access.needed & privilege::kInsert) add("INSERT", privilege::kInsert, access.inserted);
    if (!access.updated.empty()) add("UPDATE", privilege::kUpdate, access.updated);
    if (access.needed & privilege::kDelete) add("DELETE", privilege::kDelete, {});
    if (access.needed & privilege::kTruncate)
        add("TRUNCATE", privilege::kTruncate | privilege::kDelete, {});
    const bool only_discloses = access.needed == 0 && !access.disclosed.empty();
    if ((uses.empty() && !only_discloses) || (access.needed & privilege::kSelect) ||
        !access.selected.empty())
        uses.push_back(audited_read(ValueExit::kQuery, access.selected, relation, catalog));
    return uses;
}

/// Adds to a read through a parent the columns from which `child` generates the columns that are read.
AuditedUse use_in_child(AuditedUse use, const RelationDescriptor& child) {
    if (use.privileges != privilege::kSelect) return use;
    const auto is_read = [&](std::string_view name) {
        return std::ranges::count(use.columns, name) > 0;
    };
    for (const ColumnDescriptor& column : child.columns)
        if (!column.dropped && column.generated && is_read(column.name))
            for (const std::int16_t input : own_columns(column.default_value))
                if (input > 0 && !is_read(child.column(input).name))
                    use.columns.push_back(child.column(input).name);
    return use;
}

AuditClass audit_class_of(const AuditedUse& use) {
    return use.privileges == privilege::kSelect ? AuditClass::kRead : AuditClass::kWrite;
}

std::string audited_name(Oid schema, std::string_view name, const Catalog& catalog) {
    const SchemaDescriptor* found = catalog.schema(schema);
    return (found ? quoted_name(found->name) + '.' : "") + quoted_name(name);
}

AuditRecord audit_record_of(Oid oid, const RelationDescriptor* relation, const AuditedUse& use,
                            const Catalog& catalog) {
    AuditRecord record{
        .kind = audit_class_of(use), .command = std::string(use.command), .object = oid};
    if (relation) {
        record.object_type = relation_kind_name(relation->kind);
        record.object_name = audited_name(relation->schema, relation->name, catalog);
    } else if (const VirtualTable* system = VirtualTables::find(oid)) {
        record.object_type = "catalog";
        record.object_name = fmt::format("{}.{}", system->schema, system->name);
    }
    for (const std::string_view column : use.columns) {
        std::string escaped = boost::replace_all_copy(std::string(column), "\\", "\\\\");
        boost::replace_all(escaped, "\"", "\\\"");
        record.columns += fmt::format("{}\"{}\"", record.columns.empty() ? '{' : ',', escaped);
    }
    if (!record.columns.empty()) record.columns += '}';
    return record;
}

/// Collects the records that the settings and the grants to the audit role ask for.
class AccessRecords {
  public:
    AccessRecords(const AuditSettings& settings, const Catalog& catalog)
        : settings_(settings), catalog_(catalog), grants_(settings, catalog) {}

    /// `relation` is null for a system table.
    void add(Oid oid, const RelationDescriptor* relation, const AuditedUse& use) {
        if (settings_.classes.has(audit_class_of(use)) ||
            (relation && grants_.cover_with_ancestors(*relation, use)))
            records.push_back(audit_record_of(oid, relation, use, catalog_));
        if (!relation || !grants_.exist()) return;
        for (const RelationPtr& child : descendants_of(oid, catalog_))
            if (const AuditedUse own = use_in_child(use, *child); grants_.cover(*child, own))
                records.push_back(audit_record_of(child->oid, child.get(), own, catalog_));
    }
    /// Adds the disclosures of `access`, unless a READ record of the statement already accounts for their columns.
    void add_disclosed(const RelationAccess& access, const RelationDescriptor& relation) {
        for (const auto& [exit, columns] : access.disclosed) {
            const auto is_read = [&](const AuditRecord& record) {
                return record.kind == AuditClass::kRead && record.object == relation.oid;
            };
            std::set<std::int16_t> others = columns;
            if (std::ranges::any_of(records, is_read))
                std::erase_if(others, [&](std::int16_t column) {
                    return access.selected.contains(column) || !is_singled_out(relation, column);
                });
            if (!others.empty())
                add(relation.oid, &relation, audited_read(exit, others, &relation, catalog_));
        }
    }

    std::vector<AuditRecord> records;

  private:
    /// Returns whether a grant covers the column, but not the whole table.
    bool is_singled_out(const RelationDescriptor& relation, std::int16_t column) const {
        const AuditedUse no_column{{}, privilege::kSelect, {}, {std::string_view()}};
        return grants_.cover_with_ancestors(
                   relation, audited_use({}, privilege::kSelect, {column}, &relation)) &&
               !grants_.cover_with_ancestors(relation, no_column);
    }

    const AuditSettings& settings_;
    const Catalog& catalog_;
    const AuditGrants grants_;
};

/// Returns the writes of a generated statement that needs no privileges, such as one of a subscription.
std::vector<RelationAccess> unchecked_writes(const Prepared& prepared) {
    std::vector<RelationAccess> accesses;
    for (const auto& [table, use] : prepared.tables) {
        if (use != TableAccess::kWrite ||
            std::ranges::count(prepared.generated.tables, table->oid) == 0)
            continue;
        RelationAccess& access = accesses.emplace_back();
        access.relation = table->oid;
        if (prepared.kind == ast::StatementKind::kInsert)
            access.needed = privilege::kInsert;
        else if (prepared.kind == ast::StatementKind::kDelete)
            access.needed = privilege::kDelete;
        else
            access.updated = {0};
    }
    return accesses;
}

}  // namespace

bool is_audited_relation(const RelationDescriptor& relation, const AuditSettings& settings,
                         const Catalog& catalog) {
    return AuditGrants(settings, catalog)
        .cover_with_ancestors(relation, {{}, std::numeric_limits<Privileges>::max()});
}

Status audit_relations(std::span<const RelationAccess> accesses, CatalogView& session,
                       SessionAudit& audit, std::string_view nested) {
    const AuditSettings& settings = *TRY(audit.settings());
    const Catalog& catalog = session.catalog();
    AccessRecords found(settings, catalog);
    for (const RelationAccess& access : accesses) {
        const RelationPtr relation = catalog.relation(access.relation);
        if (!relation && !settings.logs_catalog) continue;
        for (const AuditedUse& use : audited_uses(access, relation.get(), catalog))
            found.add(access.relation, relation.get(), use);
    }
    for (const RelationAccess& access : accesses)
        if (const RelationPtr relation = catalog.relation(access.relation))
            found.add_disclosed(access, *relation);
    for (AuditRecord& record : found.records) record.nested_statement = nested;
    return audit.write(std::move(found.records));
}

Status audit_query(const Prepared& prepared, SessionContext& session, SessionAudit& audit) {
    const AuditSettings& settings = *TRY(audit.settings());
    const bool is_nested = session.call_stack().is_running() || prepared.from_sql ||
                           !prepared.generated.tables.empty();
    const std::string_view nested = is_nested ? prepared.text : std::string_view();
    if (prepared.accesses.empty() && !is_nested && settings.classes.has(AuditClass::kRead) &&
        settings.logs_catalog)
        TRY(audit.write({{.kind = AuditClass::kRead, .command = "SELECT"}}));
    TRY(audit_relations(prepared.accesses, session, audit, nested));
    if (prepared.generated.only_inspects)
        TRY(audit_relations(unchecked_writes(prepared), session, audit, nested));
    // An inlined function is never called.
    for (const ObjectAccess& access : prepared.objects)
        if (access.kind == AclKind::kFunction) TRY(audit_call(access.object, session, audit));
    return {};
}

void audit_denied_access(const Error& denial, std::span<const RelationAccess> accesses,
                         CatalogView& session, SessionAudit& audit) {
    const auto denied = std::ranges::find_if(accesses, [&](const RelationAccess& access) {
        return !check_privileges({&access, 1}, {}, session).ok();
    });
    if (denied == accesses.end()) return audit.write_denial(denial);
    const RelationPtr relation = session.catalog().relation(denied->relation);
    const std::vector<AuditedUse> uses = audited_uses(*denied, relation.get(), session.catalog());
    if (uses.empty()) return audit.write_denial(denial);
    audit.write_denial(
        denial, audit_record_of(denied->relation, relation.get(), uses.front(), session.catalog()));
}

Status audit_disclosures(std::span<const Disclosure> disclosures, SessionAudit& audit) {
    const AuditSettings& settings = *TRY(audit.settings());
    const CatalogPtr catalog = TRY(audit.catalog());
    AccessRecords found(settings, *catalog);
    for (const auto& [exit, table, columns] : disclosures) {
        if (!table) return audit_bulk_access(AuditClass::kRead, exit_command(exit), audit);
        if (columns && columns->empty()) continue;
        found.add(
            table->oid, table.get(),
            audited_read(exit, columns.value_or(std::set<std::int16_t>()), table.get(), *catalog));
    }
    return audit.write(std::move(found.records));
}

Status audit_call(Oid oid, CatalogView& session, SessionAudit& audit) {
    if (!TRY(audit.settings())->classes.has(AuditClass::kFunction)) return {};
    const RoutinePtr routine = session.catalog().routines().find(oid);
    if (!routine) return {};
    return audit.write({{.kind = AuditClass::kFunction,
                         .command = "EXECUTE",
                         .object_type = "function",
                         .object_name = audited_name(routine->descriptor.schema,
                                                     routine->descriptor.name, session.catalog()),
                         .object = oid}});
}

Status audit_bulk_access(AuditClass kind, std::string_view command, SessionAudit& audit) {
    if (!TRY(audit.settings())->is_on()) return {};
    return audit.write({{.kind = kind, .command = std::string(command)}});
}

}  // namespace aerolith
