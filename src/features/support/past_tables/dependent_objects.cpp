#include "features/support/past_tables/dependent_objects.h"

#include "catalog/column_masks.h"
#include "catalog/inheritance.h"
#include "catalog/key_forms.h"
#include "catalog/operator_classes/operator_class.h"
#include "ddl/access/authorize.h"
#include "ddl/access/mask_invariants.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/extensions/extension.h"
#include "ddl/names.h"
#include "ddl/objects/tablespace.h"
#include "ddl/sharding/storage_id.h"
#include "ddl/tables/expiry_options.h"
#include "ddl/tables/parents.h"
#include "ddl/tables/partition_bound.h"
#include "ddl/tables/table_builder.h"
#include "features/support/definitions.h"
#include "session/state/session_context.h"
#include "session/state/session_transaction.h"
#include "session/state/statement_support.h"
#include "session/state/stored_text.h"

namespace aerolith {
namespace {

/// Returns true if the error only means that a definition does not fit the current catalog or the rows.
bool is_misfit(const Error& failure) {
    constexpr std::string_view kClasses[] = {"0A", "22", "23", "3F", "42", "P0"};
    return std::ranges::count(kClasses, sqlstate_code(failure.state()).substr(0, 2)) > 0;
}

/// Inserts a trigger, policy or rule into its list, which is sorted by name.
template <class Part>
void insert_by_name(std::vector<Part>& list, Part part) {
    const auto place = std::ranges::lower_bound(list, part.name, {}, &Part::name);
    list.insert(place, std::move(part));
}

bool takes_same_bounds(const PartitionKey& one, const PartitionKey& other) {
    const auto type = [](const IndexColumn& column) { return column.type.oid; };
    return one.strategy == other.strategy &&
           std::ranges::equal(one.columns, other.columns, {}, type, type);
}

/// An index refers to the operator class of an extension by name.
Status check_classes_installed(const IndexDescriptor& index, CatalogView& session) {
    for (const IndexColumn& column : index.columns) {
        if (column.operator_class.empty() && index.method != "gin") continue;
        if (const OperatorClass* used = find_extension_class(column, index.method);
            used && !has_extension(used->extension, session))
            return error(SqlState::kUndefinedObject, "extension \"{}\" is not installed",
                         used->extension);
    }
    return {};
}

}  // namespace

Error replaced_meanwhile(std::string_view kind, std::string_view name) {
    return error(SqlState::kObjectInUse,
                 "{} \"{}\" was replaced while the table was being restored", kind, name);
}

Result<bool> DependentObjects::attempt(const RelationDescriptor& old, std::string_view kind,
                                       std::string_view name, const std::function<Status()>& add,
                                       const Printer& print) {
    Status added = transaction_.attempt(add, true);
    if (added.ok()) return true;
    if (!is_misfit(added.error())) return without_position(added.take_error());
    std::string hint;
    if (print) {
        const auto catalog = session_.catalog_state().replaced_by(references_.printable_catalog());
        const auto search_path = session_.catalog_state().without_search_path();
        if (const Result<std::string> sql = print(); sql.ok()) hint = "Its definition was: " + *sql;
    }
    warn(error(SqlState::kWarning, "{}{} of table \"{}\" was not restored: {}", kind,
               name.empty() ? "" : fmt::format(" \"{}\"", name), old.name, added.error().message())
             .hint(std::move(hint)),
         session_);
    TRY(session_.refresh_catalog());
    return false;
}

Result<RelationPtr> DependentObjects::recreated(const RelationDescriptor& old) const {
    if (RelationPtr table = session_.catalog().relation(TRY(references_.find(old.oid))))
        return table;
    return replaced_meanwhile("relation", old.name);
}

Status DependentObjects::alter(const RelationDescriptor& old, const Change& change) {
    const RelationPtr table = TRY(recreated(old));
    RelationDescriptor changed = *table;
    TRY(change(changed));
    TableAlteration alteration(table, session_);
    TRY(alteration.save(changed));
    return alteration.rewrite_or_validate_rows();
}

template <class Part>
Status DependentObjects::add_copies(
    const RelationDescriptor& old, std::vector<Part> RelationDescriptor::*list, const auto& is_copy,
    Status (DependentObjects::*add)(const RelationDescriptor&, Part, bool is_copy)) {
    for (const Oid oid : past_.catalog->children(old.oid))
        if (const auto child = tables_.find(oid); child != tables_.end())
            for (const Part& part : child->second.*list)
                if (is_copy(part)) TRY((this->*add)(child->second, part, true));
    return {};
}

bool DependentObjects::returns_to(Oid parent, const RelationDescriptor& old) const {
    return tables_.contains(parent) || old.name == past_.catalog->relation(old.oid)->name;
}

bool DependentObjects::is_attached(const RelationDescriptor& old) const {
    return old.partition_bound && returns_to(old.parents.front(), old);
}

Status DependentObjects::add_definitions(const RelationDescriptor& old) {
    const auto change = [&](std::string_view kind, std::string_view name, const Change& apply,
                            const Printer& print = {}) {
        return attempt(
            old, kind, name, [&] { return alter(old, apply); }, print);
    };
    TRY(add_policies(old));
    for (const ColumnDescriptor& column : old.columns) {
        if (column.dropped || column.generated || column.identity || !column.default_value)
            continue;
        const auto set_default = [&](RelationDescriptor& table) -> Status {
            ColumnDescriptor& now = table.columns[static_cast<std::size_t>(column.number) - 1];
            const ColumnDescriptor translated = TRY(references_.translate(
                &RelationDescriptor::columns,
                {.default_oid = column.default_oid, .default_value = column.default_value}));
            now.default_oid = translated.default_oid;
            now.default_value = translated.default_value;
            return {};
        };
        TRY(change("the default of column", column.name, set_default,
                   [&] { return shown_expression(session_, column.default_value, &old); }));
    }
    for (const TriggerDescriptor& trigger : old.triggers)
        if (!trigger.parent || !is_attached(old))
            TRY(attempt(
                old, "trigger", trigger.name, [&] { return add_trigger(old, trigger, false); },
                [&] { return trigger_definition(session_, old, trigger, false); }));
    for (const RuleDescriptor& rule : old.rules) {
        const auto add_rule = [&](RelationDescriptor& table) -> Status {
            insert_by_name(table.rules,
                           TRY(references_.translate(&RelationDescriptor::rules, rule)));
            return {};
        };
        TRY(change("rule", rule.name, add_rule,
                   [&] { return rule_definition(session_, old, rule, false); }));
    }
    if (old.expiry) {
        const auto set_expiry = [&](RelationDescriptor& table) -> Status {
            table.expiry = TRY(references_.translate({.expiry = old.expiry})).expiry;
            std::ranges::copy_if(old.options, std::back_inserter(table.options), is_expiry_option);
            return {};
        };
        TRY(change("row expiry", {}, set_expiry,
                   [&] { return shown_expression(session_, old.expiry, &old); }));
    }
    if (old.of_type)
        TRY(change("the type", {}, [&](RelationDescriptor& table) -> Status {
            table.of_type = TRY(references_.find(old.of_type));
            return {};
        }));
    if (const auto tablespace = past_.catalog->objects<TablespaceDescriptor>().find(old.tablespace))
        TRY(change("tablespace", tablespace->name, [&](RelationDescriptor& table) -> Status {
            table.tablespace = TRY(choose_tablespace(tablespace->name, session_));
            return {};
        }));
    return {};
}

Status DependentObjects::add_policy(PolicyDescriptor policy, RelationDescriptor& table) const {
    const std::vector<Oid> roles = std::exchange(policy.roles, {});
    for (const Oid old : roles)
        if (const RoleDescriptor* role = past_.role_now(old, session_.catalog()))
            policy.roles.push_back(role->oid);
    // An empty list would mean PUBLIC.
    if (policy.roles.empty() && !roles.empty()) return {};
    insert_by_name(table.policies,
                   TRY(references_.translate(&RelationDescriptor::policies, std::move(policy))));
    return {};
}

Status DependentObjects::add_policies(const RelationDescriptor& old) {
    std::vector<PolicyDescriptor> policies;
    for (const PolicyDescriptor& policy : old.policies) {
        if (policy.command == kMaskCommand)
            TRY(add_mask(old, policy));
        else
            policies.push_back(policy);
    }
    if (policies.empty()) return {};
    // All or none: without a restrictive policy, the others would expose too many rows.
    const auto add_all = [&](RelationDescriptor& table) -> Status {
        for (const PolicyDescriptor& policy : policies) TRY(add_policy(policy, table));
        return {};
    };
    const auto print = [&]() -> Result<std::string> {
        std::string text;
        for (const PolicyDescriptor& policy : policies) {
            text += (text.empty() ? "" : "; ") + quoted_name(policy.name) +
                    (policy.permissive ? "" : " AS RESTRICTIVE");
            if (policy.visible)
                text += " USING (" + TRY(shown_expression(session_, policy.visible, &old)) + ")";
            if (policy.writable)
                text +=
                    " WITH CHECK (" + TRY(shown_expression(session_, policy.writable, &old)) + ")";
        }
        return text;
    };
    TRY(attempt(
        old, "every policy", {}, [&] { return alter(old, add_all); }, print));
    return {};
}

Status DependentObjects::add_mask(const RelationDescriptor& old, const PolicyDescriptor& mask) {
    const auto add = [&](const PolicyDescriptor& policy) {
        return alter(old, [&](RelationDescriptor& table) { return add_policy(policy, table); });
    };
    if (TRY(attempt(
            old, "the expression of mask", mask.name, [&] { return add(mask); },
            [&] { return shown_expression(session_, mask.visible, &old); })))
        return {};
    // The column must stay hidden. Of the expression, reset_mask_to_null() needs only the name of the column.
    PolicyDescriptor emptied = mask;
    emptied.visible = std::make_shared<const BoundTree>(
        BoundTree{.kind = mask.visible->kind,
                  .nodes = mask.visible->nodes,
                  .rows = {{kOwnRow, mask.visible->rows.at(kOwnRow)}}});
    TRY(add(emptied));
    return reset_mask_to_null(TRY(references_.find(old.oid)), TRY(references_.find(mask.oid)),
                              session_);
}

Status DependentObjects::add_trigger(const RelationDescriptor& old, TriggerDescriptor trigger,
                                     bool is_copy) {
    if (!is_copy) trigger.parent = kInvalidOid;
    TRY(alter(old, [&](RelationDescriptor& table) -> Status {
        TriggerDescriptor now = TRY(references_.translate(&RelationDescriptor::triggers, trigger));
        TRY(authority_of(session_).require(session_.current_role(), AclKind::kFunction,
                                           now.function));
        if (const RelationPtr referenced = session_.catalog().relation(now.referenced_table))
            TRY(require_privilege(*referenced, privilege::kTrigger, session_));
        insert_by_name(table.triggers, std::move(now));
        return {};
    }));
    return add_copies(
        old, &RelationDescriptor::triggers,
        [&](const TriggerDescriptor& each) { return each.parent == trigger.oid; },
        &DependentObjects::add_trigger);
}

Status DependentObjects::add_checks_and_indexes(const RelationDescriptor& old) {
    for (const ConstraintDescriptor& check : old.constraints)
        if (check.kind == 'c' || (check.kind == 'n' && !check.validated))
            TRY(attempt(
                old, "constraint", check.name, [&] { return add_check(old, check, false); },
                [&] { return constraint_definition(session_, old, check, false); }));
    for (const IndexDescriptor& index : old.indexes) {
        if (!index.valid) continue;
        const ConstraintDescriptor* key = old.constraint_of(index);
        const auto print = [&] {
            return key ? constraint_definition(session_, old, *key, false)
                       : index_definition(session_, old, index, false);
        };
        TRY(attempt(
            old, key ? "constraint" : "index", index.name,
            [&] { return add_index(old, index, false); }, print));
    }
    return {};
}

Status DependentObjects::add_check(const RelationDescriptor& old, ConstraintDescriptor check,
                                   bool is_copy) {
    if (TRY(recreated(old))->find_constraint(check.name)) return {};  // added with that of a parent
    check.is_local |= !is_copy;
    TRY(alter(old, [&](RelationDescriptor& table) -> Status {
        table.constraints.push_back(
            TRY(references_.translate(&RelationDescriptor::constraints, check)));
        return {};
    }));
    if (!check.is_inheritable()) return {};
    return add_copies(
        old, &RelationDescriptor::constraints,
        [&](const ConstraintDescriptor& each) { return each.name == check.name; },
        &DependentObjects::add_check);
}

Status DependentObjects::add_index(const RelationDescriptor& old, IndexDescriptor index,
                                   bool is_copy) {
    // The primary key is created with the table, and a copy is added with the index of the parent.
    if (TRY(recreated(old))->find_index(TRY(references_.find(index.oid)))) {
        if (!index.primary) return {};
    } else {
        TRY(check_classes_installed(index, session_));
        TRY(alter(old, [&](RelationDescriptor& table) {
            return add_past_index(old, index, is_copy, references_, table, session_);
        }));
    }
    return add_copies(
        old, &RelationDescriptor::indexes,
        [&](const IndexDescriptor& each) { return each.parent == index.oid; },
        &DependentObjects::add_index);
}

Status add_past_index(const RelationDescriptor& old, IndexDescriptor index, bool keeps_parent,
                      const ReferenceMap& references, RelationDescriptor& table,
                      StatementContext& session) {
    if (const ConstraintDescriptor* found = old.constraint_of(index)) {
        ConstraintDescriptor key = *found;
        if (!keeps_parent) key.parent = kInvalidOid;
        key.is_local |= !keeps_parent;
        table.constraints.push_back(
            TRY(references.translate(&RelationDescriptor::constraints, std::move(key))));
    }
    if (!keeps_parent) index.parent = kInvalidOid;
    index.storage = index.tablespace = kInvalidOid;
    index.too_new = false;
    index = TRY(references.translate(&RelationDescriptor::indexes, std::move(index)));
    index.storage = TRY(new_storage_id(session));
    refresh_collation_versions(index);
    TRY(claim_relation_name(table.schema, index.name, index.oid, session));
    table.indexes.push_back(std::move(index));
    return {};
}

Status DependentObjects::add_foreign_keys(const RelationDescriptor& old) {
    for (const ConstraintDescriptor& key : old.constraints)
        if (key.kind == 'f' && (!key.parent || !is_attached(old)))
            TRY(attempt(
                old, "constraint", key.name, [&] { return add_foreign_key(old, key, false); },
                [&] { return constraint_definition(session_, old, key, false); }));
    return {};
}

Status DependentObjects::add_foreign_key(const RelationDescriptor& old, ConstraintDescriptor key,
                                         bool is_copy) {
    if (!is_copy) key.parent = kInvalidOid;
    key.is_local |= !is_copy;
    TRY(alter(old, [&](RelationDescriptor& table) -> Status {
        ConstraintDescriptor now =
            TRY(references_.translate(&RelationDescriptor::constraints, key));
        for (std::int16_t& number : now.referenced_columns)
            number = TRY(
                references_.find_column(*past_.catalog->relation(key.referenced_table), number));
        return TableBuilder(table, session_).add_foreign_key(std::move(now));
    }));
    return add_copies(
        old, &RelationDescriptor::constraints,
        [&](const ConstraintDescriptor& each) { return each.parent == key.oid; },
        &DependentObjects::add_foreign_key);
}

Status DependentObjects::join_parents(const RelationDescriptor& old) {
    for (const Oid oid : old.parents) {
        const RelationPtr parent = past_.catalog->relation(oid);
        if (!tables_.contains(oid) && returns_to(oid, old))
            TRY(attempt(old, "parent", parent->name, [&] { return join_parent(old, *parent); }));
    }
    return {};
}

Status DependentObjects::join_parent(const RelationDescriptor& old,
                                     const RelationDescriptor& old_parent) {
    const Oid oid = TRY(references_.find(old_parent.oid));
    // Check before a lock request can block others.
    TRY(require_owner(*session_.catalog().relation(oid), session_));
    TRY(session_.transaction().lock_relation(oid, RelationLockMode::kShareUpdateExclusive));
    TRY(session_.refresh_catalog());
    const RelationPtr parent = session_.catalog().relation(oid), table = TRY(recreated(old));
    const bool fits =
        parent && (old.partition_bound
                       ? parent->partition_key &&
                             takes_same_bounds(*parent->partition_key, *old_parent.partition_key)
                       : !parent->partition_key && !parent->partition_bound);
    if (!fits)
        return error(SqlState::kWrongObjectType,
                     "table \"{}\" has been dropped or partitioned differently", old_parent.name);
    TRY(require_owner(*parent, session_));
    if (!old.partition_bound) {
        // The name can now belong to one of the recreated tables.
        if (parent == table ||
            std::ranges::count(all_ancestors(*parent, session_.catalog()), table) > 0)
            return circular_inheritance(*parent, *table);
        TRY(check_inheritance_compatible(*table, *parent, session_));
        return alter(old, [&](RelationDescriptor& changed) {
            changed.parents.push_back(oid);
            return Status();
        });
    }
    TRY(require_unused(*parent, "ALTER TABLE", session_));
    return TableAlteration(parent, session_).attach_partition(table, [&] {
        return validate_partition_bound(*old.partition_bound, table->name, *parent, session_);
    });
}

}  // namespace aerolith
