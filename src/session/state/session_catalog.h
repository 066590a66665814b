#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/scoped_value.h"
#include "ddl/catalog/catalog_store.h"
#include "session/catalog_budget.h"
#include "session/settings/settings.h"
#include "session/state/backend_process.h"
#include "types/user_defined/draft_types.h"

namespace aerolith {

class UncommittedDefinitions;

/// A session's view of the catalog, and its resolved search path. The view is the node's shared catalog, unless the
/// transaction has changed the catalog or has an older snapshot.
class SessionCatalog {
  public:
    SessionCatalog(BackendProcess& process, const Settings& settings)
        : process_(process), settings_(settings) {}

    ~SessionCatalog() { set_drafts(nullptr); }

    /// Returns the catalog of the last load(), or nullptr before the first.
    const CatalogPtr& current() const {
        if (is_idle_) [[unlikely]]
            leave_idle();
        return catalog_;
    }
    /// Lets the node replace the catalog with a newer one until current() or load() is called. Must be called only when
    /// the session begins to wait for its client.
    void enter_idle();
    /// Fails with 53200 if the transaction's definitions do not fit beside those that others have committed meanwhile.
    Status check_budget_at_commit();
    /// Updates current() with the commits applied on this node and the transaction's own changes.
    Status load();
    /// Invalidates the catalog so that the next load() reads it again. Used after an exception has aborted a statement.
    void discard() { generation_ = 0; }
    /// Returns true if no other session has changed the catalog since load(). Also returns true if the transaction has
    /// catalog changes of its own.
    bool is_newest() const {
        return has_own_changes_ || generation_ == process_.node.catalogs.generation();
    }
    /// Catches up with the leader and reloads the catalog. Returns true if there were changes that this session had not
    /// seen.
    bool was_behind();
    /// Returns the latest descriptor of a relation, even if the running statement sees an older one, or nullptr if it
    /// is dropped.
    /// REQUIRES: the relation is locked.
    Result<RelationPtr> newest_relation(Oid oid);
    /// Returns the latest committed catalog, without this transaction's changes, and sets `generation` to the matching
    /// CatalogCache::generation().
    Result<CatalogPtr> committed(std::uint64_t& generation);
    /// Returns the committed catalog as of `moment`.
    /// REQUIRES: the transaction protects the row versions at `moment` from garbage collection.
    Result<CatalogPtr> at(Timestamp moment);
    /// Makes `other` the current() catalog until the result is destroyed.
    ScopedValue<CatalogPtr> replaced_by(CatalogPtr other) {
        if (is_idle_) leave_idle();
        return {catalog_, std::move(other)};
    }
    /// Empties the search path until the result is destroyed, so that definitions are printed as they are stored.
    ScopedValue<std::vector<Oid>> without_search_path() { return {search_path_, {}}; }
    /// Replaces the resolved search path until the result is destroyed.
    ScopedValue<std::vector<Oid>> with_search_path(std::vector<Oid> path) {
        return {search_path_, std::move(path)};
    }

    void begin_transaction(Transaction& transaction);
    void end_transaction();
    /// REQUIRES: a transaction is open.
    CatalogStore& store() { return *store_; }
    bool has_own_changes() const { return has_own_changes_; }
    /// Records that the transaction has changed the catalog. The next load() includes the changes.
    void note_own_changes() { has_own_changes_ = true; }
    /// Called after a rollback to a savepoint. `are_left` is true if earlier catalog changes may remain.
    void own_changes_undone(bool are_left);

    const std::vector<Oid>& search_path() const { return search_path_; }
    /// Returns the number of leading search_path() entries that are implicit and not named in the setting.
    std::size_t implied_schemas() const { return implied_schemas_; }
    /// Recomputes search_path(). Call it after the setting or the role has changed.
    void resolve_search_path();
    /// Makes resolve_search_path() skip the temporary schema, and the schemas in which `role` can create objects.
    /// kInvalidOid skips none. Returns the previous such role.
    Oid distrust(Oid role) { return std::exchange(distrusted_, role); }
    Oid distrusted() const { return distrusted_; }
    std::string temporary_schema_name() const;
    /// Returns true once the session has begun to use its temporary schema (take_temporary_schema()). Until then the
    /// schema is not searched, because one with that name may be left over from another session.
    bool has_temporary_schema() const { return has_temporary_schema_; }
    void take_temporary_schema() { has_temporary_schema_ = true; }

  private:
    bool is_distrusted(const SchemaDescriptor& schema) const;
    void leave_idle() const;
    void set_drafts(std::unique_ptr<const DraftTypes> drafts);
    /// Implements CatalogStore::admit.
    Status admit(Oid scope, DescriptorKey key, DefinitionCost cost);
    Status read();
    Status read_own_changes(bool only_new);
    /// Marks the indexes in the current catalog that are too new for the transaction's snapshot.
    Status mark_newer_indexes();

    BackendProcess& process_;
    const Settings& settings_;
    Transaction* transaction_ = nullptr;
    std::optional<CatalogStore> store_;
    mutable CatalogPtr catalog_;  // in `idle_` while `is_idle_`
    mutable bool is_idle_ = false;
    std::shared_ptr<IdleCatalog> idle_;
    std::unique_ptr<const DraftTypes> drafts_;
    CatalogPtr past_catalog_;  // as of the transaction's snapshot; loaded on demand
    mutable std::uint64_t generation_ = 0;
    bool has_own_changes_ = false;
    /// The catalog with the transaction's own changes applied, and the CatalogCache generation that it was built from.
    /// Reset when changes are undone.
    struct OwnCatalog {
        std::uint64_t generation = 0;
        std::size_t changes = 0;  // number of store_->changes() included
        CatalogPtr catalog;
        std::shared_ptr<UncommittedDefinitions> charge;
        BytesByRole growth;  // by payer, compared with the committed catalog
    };
    std::optional<OwnCatalog> own_catalog_;
    BytesByRole unread_growth_;  // by payer, of the writes that `own_catalog_` does not include
    bool is_budgeted_ = false;   // an ordinary role has enlarged a definition in this transaction
    std::vector<Oid> search_path_;
    std::size_t implied_schemas_ = 0;
    bool has_temporary_schema_ = false;
    Oid distrusted_ = kInvalidOid;
};

}  // namespace aerolith
