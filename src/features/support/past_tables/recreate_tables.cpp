#include "catalog/inheritance.h"
#include "catalog/partitions.h"
#include "ddl/access/authorize.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/names.h"
#include "ddl/objects/foreign_data.h"
#include "ddl/sharding/replica_placement.h"
#include "ddl/sharding/sharding.h"
#include "ddl/sharding/storage_id.h"
#include "ddl/tables/expiry_options.h"
#include "ddl/tables/table_builder.h"
#include "executor/rows/table_writer.h"
#include "features/support/past_tables/dependent_objects.h"
#include "planner/logical/comparisons.h"
#include "session/run/statement_runner.h"
#include "session/state/session_context.h"
#include "session/state/session_transaction.h"
#include "session/state/statement_support.h"

namespace aerolith {
namespace {

std::optional<std::int64_t> integer_in(const Value& value) {
    if (value.is_null() || !is_integer_type(value.type().oid)) return std::nullopt;
    return widened_integer(value.datum(), physical_of_type(value.type().oid));
}

/// Returns the OIDs of a relation and of all its parts.
std::vector<Oid> oids_defined_by(const RelationDescriptor& relation) {
    std::vector<Oid> oids{relation.oid, relation.row_type, relation.row_array};
    const auto add = [&](const auto& list, auto member) {
        std::ranges::transform(list, std::back_inserter(oids), std::mem_fn(member));
    };
    add(relation.columns, &ColumnDescriptor::default_oid);
    add(relation.indexes, &IndexDescriptor::oid);
    add(relation.constraints, &ConstraintDescriptor::oid);
    add(relation.triggers, &TriggerDescriptor::oid);
    add(relation.triggers, &TriggerDescriptor::constraint);
    add(relation.policies, &PolicyDescriptor::oid);
    add(relation.rules, &RuleDescriptor::oid);
    return oids;
}

/// Removes the storage of a relation, the state of unfinished commands, and what DependentObjects adds.
void keep_essentials(RelationDescriptor& relation) {
    for (ColumnDescriptor& column : relation.columns) {
        // The type of a dropped column may be gone, and no new row has a value of it.
        if (column.dropped)
            column = {.number = column.number,
                      .name = column.name,
                      .type = {type_oid::kInt4},
                      .dropped = true};
        column.missing_value.reset();
        if (column.generated || column.identity) continue;
        column.default_oid = kInvalidOid;
        column.default_value.reset();
    }
    if (!relation.find_index(relation.identity_index)) relation.identity_index = kInvalidOid;
    relation.indexes.clear();
    std::erase_if(relation.constraints,
                  [](const auto& each) { return each.kind != 'n' || !each.validated; });
    relation.triggers.clear();
    relation.policies.clear();
    relation.rules.clear();
    relation.key_columns.clear();
    relation.expiry.reset();
    relation.copy.reset();
    relation.partition_bound.reset();
    relation.schema = relation.of_type = relation.tablespace = relation.access_method =
        relation.sharding.colocated_with = kInvalidOid;
    relation.storage = relation.overflow = 0;
    relation.was_copied = relation.too_new = relation.detach_pending =
        relation.attached_for_snapshot = false;
    if (relation.sequence) {
        relation.sequence->generation = 0;
        relation.sequence->restart.reset();
    }
    // The options of a foreign table belong to its wrapper. A ledger table starts a new history, and a cold partition
    // comes back warm.
    if (!relation.server)
        std::erase_if(relation.options, [](const std::string& option) {
            return is_expiry_option(option) || option.starts_with("ledger_id=") ||
                   option.starts_with("cold.");
        });
}

class Revival {
  public:
    Revival(const PastTables& past, const PastContents& contents, SessionContext& session,
            SessionTransaction& transaction)
        : past_(past),
          contents_(contents),
          session_(session),
          dependents_(past_, named_, references_, session, transaction) {}

    Status run() {
        TRY(require_existing_role(session_));
        skip_tables_without_server();
        std::ranges::stable_sort(past_.tables, {}, [&](const RelationPtr& table) {
            return inheritance_depth(*table, *past_.catalog);
        });
        sequences_ = past_.sequences();
        TRY(check_types_still_compatible(past_, session_.catalog()));
        // The functions of the tables must not find the caller's objects.
        const ScopedRoleSwitch caller(session_.current_role(), session_);
        TRY(caller.use_safe_search_path());
        TRY(create_relations());
        TRY(for_each_table(&DependentObjects::add_definitions));
        for (const RelationPtr& table : past_.tables) TRY(load(table));
        TRY(for_each_table(&DependentObjects::add_checks_and_indexes));
        TRY(for_each_table(&DependentObjects::join_parents));
        TRY(for_each_table(&DependentObjects::add_foreign_keys));
        for (const auto& [oid, old] : named_) TRY(recreated(oid));
        for (const RelationPtr& sequence : sequences_) TRY(resume(*sequence));
        return {};
    }

  private:
    Status for_each_table(Status (DependentObjects::*add)(const RelationDescriptor&)) {
        for (const RelationPtr& table : past_.tables)
            TRY((dependents_.*add)(named_.at(table->oid)));
        return {};
    }

    /// A foreign table has no rows, so it must not keep the other tables from being restored.
    void skip_tables_without_server() {
        std::erase_if(past_.tables, [&](const RelationPtr& table) {
            const auto old = past_.catalog->objects<ForeignServerDescriptor>().find(table->server);
            if (!old) return false;
            const Result<Oid> server =
                usable_foreign_object(ast::ObjectType::kForeignServer, old->name, session_);
            if (server.ok())
                references_.add(old->oid, *server);
            else
                warn(error(SqlState::kWarning, "foreign table \"{}\" was not restored: {}",
                           table->name, server.error().message()),
                     session_);
            return !server.ok();
        });
    }

    Status create_relations() {
        std::vector<RelationPtr> relations = past_.tables;
        relations.insert(relations.end(), sequences_.begin(), sequences_.end());
        std::set<Oid> oids;
        for (const RelationPtr& old : relations) {
            std::ranges::copy(oids_defined_by(*old), std::inserter(oids, oids.end()));
            if (past_.names.contains(old->oid))
                taken_[old->schema].push_back(past_.names.at(old->oid));
        }
        oids.erase(kInvalidOid);
        // The order of the OIDs is that in which foreign keys are checked.
        for (const Oid old : oids) references_.add(old, TRY(session_.new_oid()));
        for (const RelationPtr& old : relations) TRY(create(*old));
        TRY(session_.catalog_changed());
        for (const RelationPtr& old : past_.tables) {
            const RelationPtr table = TRY(recreated(old->oid));
            TRY(session_.transaction().lock_relation(table->oid,
                                                     RelationLockMode::kAccessExclusive));
            // From now on, a function that runs for the rows cannot alter the table.
            TRY(require_unused(*table, "ALTER TABLE", session_));
            if (!table->server) TRY(create_table_shards(*table, session_.catalog(), session_));
        }
        return {};
    }

    /// Returns `relation` with the names that it and its indexes get in `schema`. A dependent object (index, sequence
    /// or partition) whose name is taken gets the suffix "_restored". Fails with 42P07 if the name of a requested table
    /// is.
    Result<RelationDescriptor> with_free_names(RelationDescriptor relation, Oid schema) {
        const Catalog& now = session_.catalog();
        const auto is_in_use = [&](const std::string& name) {
            return now.find_relation(schema, name) || now.find_index(schema, name).index;
        };
        std::vector<std::string>& others = taken_[relation.schema];
        const auto free_name = [&](const std::string& name) {
            const bool is_free = !is_in_use(name) && std::ranges::count(others, name) == 0;
            return others.emplace_back(
                is_free ? name : choose_name(name, "", "restored", schema, session_, others));
        };
        const auto asked = past_.names.find(relation.oid);
        if (asked != past_.names.end() && is_in_use(asked->second))
            return error(SqlState::kDuplicateTable, "relation \"{}\" already exists", asked->second)
                .hint("Give it another name with AS.");
        relation.name = asked != past_.names.end() ? asked->second : free_name(relation.name);
        for (IndexDescriptor& index : relation.indexes) {
            index.name = free_name(index.name);
            for (ConstraintDescriptor& constraint : relation.constraints)
                if (constraint.oid == index.constraint) constraint.name = index.name;
        }
        return relation;
    }

    /// Stores a sequence, or an empty table with its columns, keys and privileges.
    Status create(const RelationDescriptor& past) {
        const std::string& schema_name = past_.catalog->schema(past.schema)->name;
        if (!session_.catalog().find_schema(schema_name))
            return undefined_schema(schema_name).hint("Create it first.");
        const Oid schema = TRY(creation_schema({.schema = schema_name, .name = past.name},
                                               ast::Persistence::kPermanent, session_));
        const RelationDescriptor& old = named_[past.oid] = TRY(with_free_names(past, schema));
        RelationDescriptor relation = old;
        keep_essentials(relation);
        const bool has_its_parents =
            std::erase_if(relation.parents, [&](Oid parent) { return !past_.has(parent); }) == 0;
        Result<RelationDescriptor> translated = references_.translate(std::move(relation));
        if (!translated.ok())
            return error(translated.error().state(), "cannot restore table \"{}\": {}", past.name,
                         translated.error().message());
        relation = std::move(*translated);
        relation.schema = schema;
        give_back(relation);
        TRY(claim_relation_name(schema, relation.name, relation.oid, session_));
        if (!relation.sequence) TRY(complete_table(old, has_its_parents, relation));
        return session_.store().put(relation);
    }

    Status complete_table(const RelationDescriptor& old, bool has_its_parents,
                          RelationDescriptor& table) {
        for (ColumnDescriptor& column : table.columns) {
            column.is_local |= !has_its_parents;
            TRY(require_usage(column.type.oid, session_));
        }
        if (has_its_parents) table.partition_bound = old.partition_bound;
        if (table.server) return {};
        table.storage = TRY(new_storage_id(session_));
        if (const IndexDescriptor* key = old.primary_key())
            TRY(add_past_index(old, *key, has_its_parents, references_, table, session_));
        TableBuilder(table, session_).place_rows();
        TRY(ensure_overflow_storage(table, session_));
        if (const RelationPtr other = session_.catalog().relation(old.sharding.colocated_with);
            other && past_.is_of_this_cluster) {
            TRY(require_owner(*other, session_));
            TRY(session_.transaction().lock_relation(other->oid,
                                                     RelationLockMode::kShareUpdateExclusive));
            table.sharding.colocated_with = other->oid;
            TRY(adopt_colocation(table, session_));
        }
        return check_nodes(table, session_);
    }

    /// Maps the owner and the privileges to the current roles. The current role replaces an owner that is gone.
    void give_back(RelationDescriptor& relation) const {
        const RoleDescriptor* owner = past_.role_now(relation.owner, session_.catalog());
        const Oid old_owner =
            std::exchange(relation.owner, owner ? owner->oid : session_.current_role());
        relation.acl = acl_now(relation.acl, old_owner, relation.owner);
        for (ColumnDescriptor& column : relation.columns)
            column.acl = acl_now(column.acl, old_owner, relation.owner);
        for (SystemColumnAcl& column : relation.system_column_acls)
            column.acl = *acl_now(column.acl, old_owner, relation.owner);
        std::erase_if(relation.system_column_acls,
                      [](const SystemColumnAcl& column) { return column.acl.empty(); });
    }

    /// Maps an ACL to the current roles. `owner` replaces `old_owner`.
    std::optional<Acl> acl_now(const std::optional<Acl>& old, Oid old_owner, Oid owner) const {
        if (!old) return std::nullopt;
        const auto role_now = [&](Oid role) -> std::optional<Oid> {
            if (role == kInvalidOid) return role;
            if (role == old_owner) return owner;
            const RoleDescriptor* found = past_.role_now(role, session_.catalog());
            return found ? std::optional(found->oid) : std::nullopt;
        };
        Acl acl;
        for (const AclItem& item : *old) {
            const std::optional<Oid> grantee = role_now(item.grantee),
                                     grantor = role_now(item.grantor);
            if (grantee && grantor)
                acl.push_back({*grantee, *grantor, item.granted, item.grantable});
        }
        return acl;
    }

    /// Returns the new relation for the past relation `oid`. A function in a check or index can rename or drop it, and
    /// the caller would then take another role's relation for the restored one.
    Result<RelationPtr> recreated(Oid oid) {
        const RelationDescriptor& old = named_.at(oid);
        RelationPtr relation = session_.catalog().relation(TRY(references_.find(oid)));
        if (!relation || relation->name != old.name)
            return replaced_meanwhile("relation", old.name);
        const std::string& schema = past_.catalog->schema(old.schema)->name;
        if (session_.catalog().schema(relation->schema)->name != schema)
            return replaced_meanwhile("schema", schema);
        return relation;
    }

    Status load(const RelationPtr& old) {
        if (old->partition_key || old->server) return {};
        const std::unique_ptr<ExecContext> context = session_.make_exec_context();
        const UnreadValues none;
        TableWriter writer(TRY(recreated(old->oid)), *context);
        writer.begin_dml(none);
        writer.count_in(context->session.changes);
        writer.begin_load();
        TRY(contents_.scan(old, [&](const Chunk& rows, const std::string_view*) {
            for (const RelationPtr& sequence : sequences_) note_values(*sequence, *old, rows);
            return writer.insert(rows);
        }));
        return writer.end_load();
    }

    /// Tracks the last value in the columns that take values from the sequence `relation`.
    void note_values(const RelationDescriptor& relation, const RelationDescriptor& table,
                     const Chunk& rows) {
        if (contents_.sequences.contains(relation.oid)) return;
        SequenceColumns(relation, table, *past_.catalog)
            .raise_last(rows, last_values_[relation.oid]);
    }

    Status resume(const RelationDescriptor& old) {
        const RelationPtr made = TRY(recreated(old.oid));
        SequenceState state{.is_called = true};
        if (const auto known = contents_.sequences.find(old.oid);
            known != contents_.sequences.end()) {
            state = known->second;
        } else if (const std::optional<std::int64_t> last = last_values_[old.oid]) {
            state.last_value = *last;
        } else {
            warn(
                error(SqlState::kWarning, "sequence \"{}\" restarts from its start value",
                      made->name)
                    .hint(
                        "Its column has no integer value to continue from. Use setval() to set its "
                        "position."),
                session_);
            return {};
        }
        SequenceCache cache;
        return session_.storage().sequences().setval(cache, {made->oid, made->sequence->generation},
                                                     {.min = INT64_MIN}, state.last_value,
                                                     state.is_called, {});
    }

    PastTables past_;
    const PastContents& contents_;
    SessionContext& session_;
    std::vector<RelationPtr> sequences_;
    std::map<Oid, RelationDescriptor> named_;        // the past relations with their new names
    std::map<Oid, std::vector<std::string>> taken_;  // these names, by past schema
    ReferenceMap references_{past_, session_};
    DependentObjects dependents_;
    std::map<Oid, std::optional<std::int64_t>> last_values_;  // by sequence
};

}  // namespace

SequenceColumns::SequenceColumns(const RelationDescriptor& sequence,
                                 const RelationDescriptor& table, const Catalog& catalog)
    : sequence_(*sequence.sequence) {
    const RelationPtr owner = catalog.relation(sequence_.owner_table);
    const bool is_of_owner =
        owner && (table.oid == owner->oid || is_part_of(table, owner->oid, catalog));
    std::size_t position = 0;
    for (const ColumnDescriptor& column : table.columns) {
        if (column.dropped) continue;
        if ((is_of_owner && column.name == owner->column(sequence_.owner_column).name) ||
            depends_on(column.default_value, {sequence.oid}))
            positions_.push_back(position);
        ++position;
    }
}

void SequenceColumns::raise_last(const Chunk& rows, std::optional<std::int64_t>& last) const {
    for (const std::size_t position : positions_) {
        for (std::size_t row = 0; row < rows.size; ++row) {
            const std::optional<std::int64_t> value = integer_in(rows.columns[position].value(row));
            if (!value || *value < sequence_.minimum || *value > sequence_.maximum) continue;
            if (!last || (sequence_.increment > 0 ? *value > *last : *value < *last)) last = value;
        }
    }
}

Status recreate_tables(const PastTables& past, const PastContents& contents,
                       SessionContext& session, SessionTransaction& transaction,
                       UtilityRunner& utilities) {
    return utilities.define([&] { return Revival(past, contents, session, transaction).run(); });
}

}  // namespace aerolith
