#include "features/support/databases/copy_database.h"

#include "catalog/published_types.h"
#include "ddl/access/authorize.h"
#include "ddl/catalog/shared_locks.h"
#include "ddl/catalog/statistics_codec.h"
#include "ddl/objects/database.h"
#include "ddl/objects/objects.h"
#include "ddl/sharding/replica_placement.h"
#include "ddl/sharding/sharding.h"
#include "features/support/databases/clone_layout.h"
#include "features/support/databases/data_copier.h"
#include "runtime/failpoint.h"
#include "session/backend/backend.h"
#include "session/jobs/job_session.h"
#include "txn/cleanup/retention.h"
#include "txn/node/node_storage.h"

namespace aerolith {
namespace {

/// Runs in a session that is connected to the new database.
class DatabaseCopier {
  public:
    DatabaseCopier(DatabaseSource& source, DatabaseDescriptor database, SessionContext& session,
                   SessionTransaction& transaction, Job& job)
        : source_(source),
          database_(std::move(database)),
          session_(session),
          transaction_(transaction),
          job_(job) {}

    Status run() {
        TRY(transaction_.ensure());
        TRY(session_.transaction().set_options({}));
        TRY(session_.transaction().begin_statement());
        if (!TRY(session_.store().claim_name(ObjectClass::kDatabase, kInvalidOid, database_.name,
                                             database_.oid)))
            return database_exists(database_.name);
        image_ = TRY(source_.read_image(session_));
        TRY(check_locale());
        TRY(renumber());
        TRY(write_catalog());
        TRY(write_statistics());
        TRY(copy_data());
        TRY(failpoint("database_copy.rows_written", session_.cancel_token()));
        if (Status ready = prepare_commit(); !ready.ok()) {
            for (const SequenceId& id : set_sequences_)
                (void)session_.storage().sequences().discard(id);
            return ready;
        }
        return transaction_.commit();
    }

  private:
    /// Indexes and generated columns are copied as they are, so they need the same default collation.
    Status check_locale() const {
        const auto collation = [](const DatabaseDescriptor& of) {
            return of.locale ? of.locale->collation : "";
        };
        if (image_.relations.empty() || collation(database_) == collation(image_.database))
            return {};
        return Error(SqlState::kInvalidParameterValue,
                     "new locale is incompatible with the locale of the template database")
            .hint("Use the same locale as in the template database, or use template0 as template.");
    }

    Status renumber() {
        const std::set<Oid> temporary = image_.remove_temporary();
        for (RelationDescriptor& relation : image_.relations) {
            relation.copy.reset();  // the job of an online ALTER TABLE stays with the source
            relation.was_copied = false;
        }
        old_relations_ = image_.relations;
        std::set<Oid> oids;
        visit_image(image_, {.object = [&](Oid& oid) { oids.insert(oid); }});
        oids.erase(oids.begin(), oids.lower_bound(kFirstUserOid));
        if (std::ranges::any_of(temporary, [&](Oid oid) { return oids.contains(oid); }))
            return error(
                SqlState::kObjectNotInPrerequisiteState,
                "cannot copy database \"{}\": a permanent object depends on a temporary one",
                image_.database.name);
        numbers_ = TRY(Renumbering::allocate(
            oids, [this](Oid role) { return map_role(role); }, session_.storage()));
        Status mapped;
        visit_image(image_, {.object = [&](Oid& oid) { oid = numbers_.object(oid); },
                             .role =
                                 [&](Oid& role) {
                                     if (Result<Oid> same = map_role(role); same.ok())
                                         role = *same;
                                     else
                                         mapped = same.take_error();
                                 }});
        TRY(std::move(mapped));
        pause_foreign_expiry();
        publish_new_types();
        visit_image(image_, {.value = [&](Oid type, std::string& bytes) {
                        numbers_.translate(type, bytes);
                    }});
        return {};
    }

    Result<Oid> map_role(Oid old) {
        if (old < kFirstUserOid) return old;
        const Oid role = TRY(source_.map_role(old));
        // A regrole value can name a role that is gone.
        if (session_.catalog().role(role)) used_roles_.insert(role);
        return role;
    }

    void publish_new_types() const {
        Catalog types;
        for (const RelationDescriptor& relation : image_.relations)
            types.add(std::make_shared<const RelationDescriptor>(relation));
        for (const TypeDescriptor& type : std::get<std::vector<TypeDescriptor>>(image_.objects))
            types.add(type);
        publish_types(types, false);
    }

    Status write_catalog() {
        CatalogStore& store = session_.store();
        database_.default_acls = image_.database.default_acls;
        database_.extensions = image_.database.extensions;
        database_.plpgsql = image_.database.plpgsql;
        TRY(store.put(database_));
        for (const SchemaDescriptor& schema : image_.schemas) {
            TRY(store.put(schema));
            TRY(store.claim_name(ObjectClass::kSchema, kInvalidOid, schema.name, schema.oid));
        }
        for (const RelationDescriptor& relation : image_.relations) TRY(write_relation(relation));
        TRY(for_each_object([&](const auto& object) { return store.put(object); }));
        TRY(session_.catalog_changed());
        return for_each_object([&](const auto& object) -> Status {
            TRY(store.claim_name(class_of(object), object.schema, object_of(object, session_).key,
                                 object.oid));
            return {};
        });
    }

    Status for_each_object(auto&& write) {
        Status done;
        image_.for_each_kind([&](const auto& list) {
            for (const auto& object : list) {
                if (done.ok()) done = session_.cancel_token().check();
                if (done.ok()) done = write(object);
            }
        });
        return done;
    }

    Status write_relation(const RelationDescriptor& relation) {
        TRY(session_.cancel_token().check());
        if (relation.partition_key && relation.partition_key->strategy == 'h')
            for (const IndexColumn& key : relation.partition_key->columns)
                if (names_objects(key.type.oid))
                    return not_supported(fmt::format(
                        "copying table \"{}\", which is partitioned by the hash of an OID,",
                        relation.name));
        CatalogStore& store = session_.store();
        TRY(store.put(relation));
        TRY(store.claim_name(ObjectClass::kRelation, relation.schema, relation.name, relation.oid));
        for (const IndexDescriptor& index : relation.indexes)
            TRY(store.claim_name(ObjectClass::kRelation, relation.schema, index.name, index.oid));
        return {};
    }

    Status write_statistics() {
        double rows = 0;
        for (const RelationDescriptor& old : old_relations_) {
            const auto stored = image_.statistics.find(old.oid);
            if (stored == image_.statistics.end()) continue;
            Result<TableStatistics> statistics =
                decode_statistics(stored->second, [&](Oid type) { return numbers_.object(type); });
            if (!statistics.ok()) continue;  // the source's planner ignores them too
            const RelationPtr table = session_.catalog().relation(numbers_.object(old.oid));
            for (const ColumnDescriptor& column : table->columns)
                if (names_objects(column.type.oid)) statistics->columns.erase(column.number);
            TRY(session_.store().put(table->oid, *statistics));
            if (!table->partition_key) rows += estimated_rows_[old.oid] = statistics->rows;
        }
        job_.progress(0, static_cast<std::uint64_t>(rows));
        return {};
    }

    Status copy_data() {
        DataCopier copier(numbers_, session_, job_);
        for (const RelationDescriptor& table : image_.relations)
            if (table.has_rows() && session_.storage().cluster()) TRY(check_nodes(table, session_));
        TRY(create_shards());
        for (const RelationDescriptor& old : old_relations_)
            if (old.has_rows() && TRY(copier.add_table(old, source_)))
                job_.advance(static_cast<std::uint64_t>(estimated_rows_[old.oid]));
        return copier.run(source_, image_.database.oid);
    }

    Status create_shards() {
        const bool mirrors = source_.shareable_at() && session_.storage().cluster();
        // The shards of a dropped table have been merged.
        const auto dropped = TRY(read_dropped_indexes(session_.storage().store()));
        std::vector<const RelationDescriptor*> mirrored;
        std::map<IndexId, IndexId> sources;
        for (std::size_t i = 0; i < old_relations_.size(); ++i) {
            const RelationDescriptor &old = old_relations_[i], &table = image_.relations[i];
            if (!table.has_rows()) continue;
            if (!mirrors || (table.sharding.is_hashed() && dropped.contains(old.storage))) {
                TRY(create_copied_table_shards(table, session_.catalog(), session_));
                continue;
            }
            mirrored.push_back(&table);
            for (const IndexId storage : old.storages())
                sources[numbers_.object(storage)] = storage;
        }
        return sources.empty() ? Status() : place_like_sources(mirrored, sources, session_);
    }

    /// The owner of a database can replace the objects in its public schema. No job may therefore start to run
    /// as another role in the copy unless that role agrees.
    void pause_foreign_expiry() {
        for (RelationDescriptor& table : image_.relations) {
            if (!table.expiry || authority_of(session_).owns(database_.owner, table.owner))
                continue;
            std::erase_if(table.options, [](const std::string& option) {
                return option.starts_with("ttl_pause=");
            });
            table.options.emplace_back("ttl_pause=true");
        }
    }

    /// Sequences are not transactional, so they are set last.
    Status prepare_commit() {
        SequenceCache cache;
        for (const RelationDescriptor& old : old_relations_) {
            const auto state = image_.sequences.find(old.oid);
            if (state == image_.sequences.end()) continue;
            TRY(session_.cancel_token().check());
            const SequenceId id{numbers_.object(old.oid), old.sequence->generation};
            set_sequences_.push_back(id);
            TRY(session_.storage().sequences().setval(cache, id, {.min = INT64_MIN},
                                                      state->second.last_value,
                                                      state->second.is_called, old.name));
        }
        TRY(session_.storage().transactions().catch_up(session_.cancel_token()));
        TRY(session_.refresh_catalog());
        used_roles_.insert(database_.owner);
        for (const Oid role : used_roles_) {
            if (!session_.catalog().role(role))
                return error(SqlState::kUndefinedObject, "role {} was concurrently dropped", role);
            TRY(hold_shared_object(role, session_.catalog(), session_));
        }
        TRY(source_.finish(session_));
        return session_.cancel_token().check();
    }

    DatabaseSource& source_;
    DatabaseDescriptor database_;
    SessionContext& session_;
    SessionTransaction& transaction_;
    Job& job_;
    DatabaseImage image_;
    std::vector<RelationDescriptor> old_relations_;  // with the OIDs of the source
    std::map<Oid, double> estimated_rows_;           // by the OIDs of the source
    Renumbering numbers_;
    std::set<Oid> used_roles_;
    std::vector<SequenceId> set_sequences_;
};

}  // namespace

Status copy_database(DatabaseSource& source, DatabaseDescriptor database, std::string job_kind,
                     SessionContext& caller) {
    database.oid = TRY(caller.new_oid());
    const RoleDescriptor* session_role = caller.catalog().role(caller.session_role());
    if (!session_role)
        return error(SqlState::kUndefinedObject, "role {} was concurrently dropped",
                     caller.session_role());
    // Stored settings must not affect the index expressions that the copy evaluates.
    RoleDescriptor role = *session_role;
    role.settings.clear();
    return run_as_job(job_kind, database.name, caller.cancel_token(), [&](Job& job) {
        return run_in_side_session({.oid = database.oid, .name = database.name}, role,
                                   job.record().number, caller, [&](Backend& session) {
                                       return DatabaseCopier(source, database, session,
                                                             session.transaction_state(), job)
                                           .run();
                                   });
    });
}

}  // namespace aerolith
