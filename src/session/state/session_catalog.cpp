#include "session/state/session_catalog.h"

#include <algorithm>

#include "catalog/authority.h"
#include "catalog/column_masks.h"
#include "catalog/published_types.h"
#include "ddl/catalog/past_catalog.h"

namespace aerolith {

void SessionCatalog::begin_transaction(Transaction& transaction) {
    transaction_ = &transaction;
    store_.emplace(transaction, process_.database);
}

void SessionCatalog::end_transaction() {
    own_changes_undone(false);
    if (catalog_ && catalog_->version() == 0) generation_ = 0;
    past_catalog_.reset();
    process_.use.draft_types = nullptr;
    store_.reset();
    transaction_ = nullptr;
}

void SessionCatalog::own_changes_undone(bool are_left) {
    own_catalog_.reset();
    if (has_own_changes_ && !are_left) generation_ = 0;
    has_own_changes_ = are_left;
}

Status SessionCatalog::load() {
    TRY(read());
    if (store_) store_->set_read_at(catalog_->read_at());
    return {};
}

Status SessionCatalog::read() {
    if (has_own_changes_) {
        const bool has_same_base =
            own_catalog_ && own_catalog_->generation == process_.node.catalogs.generation();
        if (has_same_base && own_catalog_->changes == store_->changes().size()) return {};
        TRY(read_own_changes(has_same_base));
    } else {
        if (catalog_ && generation_ == process_.node.catalogs.generation()) return {};
        process_.use.draft_types = nullptr;
        std::uint64_t generation = 0;
        catalog_ = TRY(committed(generation));
        generation_ = generation;
    }
    TRY(mark_newer_indexes());
    resolve_search_path();
    return {};
}

/// Applies the new changes to the previous result if `only_new`, or else all changes to the committed catalog.
Status SessionCatalog::read_own_changes(bool only_new) {
    transaction_->advance_command();
    OwnCatalog own = only_new ? *own_catalog_ : OwnCatalog();
    std::vector<std::string> all;
    if (!only_new) {
        process_.use.draft_types = nullptr;
        own.catalog = TRY(committed(own.generation));
        all = transaction_->catalog_keys();
    }
    const std::span<const std::string> keys =
        only_new ? store_->changes().subspan(own.changes) : all;
    own.catalog = TRY(store_->with_own_changes(*own.catalog, keys));
    own.changes = store_->changes().size();
    process_.use.draft_types =
        publish_types(*own.catalog, false, store_->objects_at(keys), process_.use.draft_types);
    catalog_ = own.catalog;
    own_catalog_ = std::move(own);
    return {};
}

Status SessionCatalog::mark_newer_indexes() {
    if (!transaction_) return {};
    const std::optional<Timestamp> snapshot = transaction_->fixed_snapshot();
    if (!snapshot) return {};
    // An index that this transaction builds contains the newest rows, not those of its snapshot.
    const bool may_have_built = has_own_changes_ && process_.transactions().visible() > *snapshot;
    if (snapshot->value >= catalog_->read_at() && !may_have_built) return {};
    catalog_ = catalog_for_older_snapshot(catalog_, *TRY(at(*snapshot)));
    return {};
}

bool SessionCatalog::was_behind() {
    if (has_own_changes_ || !transaction_ || settings_.value("read_from") == "local") return false;
    return process_.transactions().catch_up(process_.cancel_token()).ok() &&
           process_.node.catalogs.generation() != generation_ && load().ok();
}

Result<RelationPtr> SessionCatalog::newest_relation(Oid oid) {
    if (is_newest()) return catalog_->relation(oid);
    std::uint64_t generation = 0;
    return TRY(committed(generation))->relation(oid);
}

Result<CatalogPtr> SessionCatalog::committed(std::uint64_t& generation) {
    CatalogPtr cached = process_.node.catalogs.find(process_.database, generation);
    if (cached) return cached;
    return process_.node.catalog(process_.database);
}

Result<CatalogPtr> SessionCatalog::at(Timestamp moment) {
    if (!past_catalog_ || past_catalog_->read_at() != moment.value)
        past_catalog_ = TRY(process_.node.read_catalog(process_.database, moment));
    return past_catalog_;
}

bool SessionCatalog::is_distrusted(const SchemaDescriptor& schema) const {
    if (distrusted_ == kInvalidOid) return false;
    const AccessChecker authority(*catalog_, process_.database);
    return schema.name.starts_with(kTemporarySchema) ||
           could_create_in(schema, distrusted_, authority);
}

void SessionCatalog::resolve_search_path() {
    search_path_.clear();
    const std::string own = temporary_schema_name();
    bool has_catalog = false;
    std::string name;
    bool quoted = false;
    auto add = [&] {
        if (name.empty()) return;
        const RoleDescriptor* role = catalog_->role(process_.role);
        std::string wanted = name == "$user" && role ? role->name : name == "pg_temp" ? own : name;
        name.clear();
        const SchemaDescriptor* schema = catalog_->find_schema(wanted);
        if (schema && is_distrusted(*schema)) return;
        // Skip schemas on which the role lacks USAGE.
        if (schema && (AccessChecker(*catalog_, process_.database).on(process_.role, *schema, own) &
                       privilege::kUsage)) {
            if (std::ranges::count(search_path_, schema->oid) > 0) return;
            has_catalog = has_catalog || schema->oid == kPgCatalogSchema;
            search_path_.push_back(schema->oid);
        }
    };
    const SchemaDescriptor* temporary =
        has_temporary_schema_ ? catalog_->find_schema(own) : nullptr;
    char before = 0;
    for (char c : settings_.value("search_path")) {
        const bool is_doubled = std::exchange(before, c) == '"' && c == '"' && !quoted;
        if (is_doubled) name += c;
        if (c == '"')
            quoted = !quoted;
        else if (c == ',' && !quoted)
            add();
        else if (c != ' ' || quoted)
            name += quoted ? c : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    }
    add();
    implied_schemas_ = 0;
    if (!has_catalog) {
        search_path_.insert(search_path_.begin(), kPgCatalogSchema);
        ++implied_schemas_;
    }
    bool named = temporary && std::ranges::find(search_path_, temporary->oid) != search_path_.end();
    if (temporary && !named && !is_distrusted(*temporary)) {
        search_path_.insert(search_path_.begin(), temporary->oid);
        ++implied_schemas_;
    }
}

std::string SessionCatalog::temporary_schema_name() const {
    return fmt::format("{}{}", kTemporarySchema, process_.id);
}

}  // namespace aerolith
