#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/scoped_value.h"
#include "executor/catalog/catalog_store.h"
#include "session/backend/backend_process.h"
#include "session/settings.h"

namespace aerolith {

/// The catalog that a session works with: the one all sessions share, unless its transaction has
/// changes of its own or a snapshot that is older. And the schemas that it searches there.
class SessionCatalog {
  public:
    SessionCatalog(BackendProcess& process, const Settings& settings)
        : process_(process), settings_(settings) {}

    /// As of the last load(); null before the first.
    const CatalogPtr& current() const { return catalog_; }
    Status load();
    /// After a failure in the middle of one: the next reads it anew.
    void forget() { generation_ = 0; }
    /// Whether load() would bring nothing of other sessions.
    bool is_newest() const {
        return has_own_changes_ || generation_ == process_.node.catalogs.generation();
    }
    /// Whether another node had changes that this one had not; current() has them now.
    bool was_behind();
    /// As it is now, whatever the running statement sees. REQUIRES: locked.
    Result<RelationPtr> newest_relation(Oid oid);
    /// Without this transaction's changes.
    Result<CatalogPtr> committed(std::uint64_t& generation);
    /// REQUIRES: the transaction protects the moment's versions.
    Result<CatalogPtr> at(Timestamp moment);
    /// Another one is current() while the result lives.
    ScopedValue<CatalogPtr> replaced_by(CatalogPtr other) { return {catalog_, std::move(other)}; }
    /// No schema is searched while the result lives: definitions are printed as they are stored.
    ScopedValue<std::vector<Oid>> without_search_path() { return {search_path_, {}}; }

    void begin_transaction(Transaction& transaction);
    void end_transaction();
    /// REQUIRES: a transaction.
    CatalogStore& store() { return *store_; }
    bool has_own_changes() const { return has_own_changes_; }
    /// The next load() has them.
    void note_own_changes() { has_own_changes_ = true; }
    /// The transaction has gone back to a savepoint. `are_left`: it may have some from before.
    void own_changes_undone(bool are_left);

    const std::vector<Oid>& search_path() const { return search_path_; }
    /// How many at its front the setting does not name.
    std::size_t implied_schemas() const { return implied_schemas_; }
    /// After the setting or the role has changed.
    void resolve_search_path();
    std::string temporary_schema_name() const;
    /// One of that name may be left of another session: it is not searched before it is taken.
    bool has_temporary_schema() const { return has_temporary_schema_; }
    void take_temporary_schema() { has_temporary_schema_ = true; }

  private:
    Status read();
    Status read_own_changes(bool only_new);
    /// Of the newest catalog: what the transaction's snapshot is too old for.
    Status mark_newer_indexes();

    BackendProcess& process_;
    const Settings& settings_;
    Transaction* transaction_ = nullptr;
    std::optional<CatalogStore> store_;
    CatalogPtr catalog_;
    CatalogPtr past_catalog_;  // of the transaction's snapshot, once it was needed
    std::uint64_t generation_ = 0;
    bool has_own_changes_ = false;
    /// What catalog_ was made of, as long as there are such changes; nothing: they were undone.
    struct OwnCatalog {
        std::uint64_t generation = 0;
        std::size_t changes = 0;  // of store_
        CatalogPtr catalog;
    };
    std::optional<OwnCatalog> own_catalog_;
    std::vector<Oid> search_path_;
    std::size_t implied_schemas_ = 0;
    bool has_temporary_schema_ = false;
};

}  // namespace aerolith
