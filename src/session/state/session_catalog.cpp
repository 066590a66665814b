#include "session/state/session_catalog.h"

#include <algorithm>
#include <set>

#include "catalog/authority.h"
#include "catalog/column_masks.h"
#include "catalog/published_types.h"
#include "ddl/catalog/past_catalog.h"
#include "session/uncommitted_definitions.h"
#include "types/user_defined/type_registry.h"

namespace aerolith {

void SessionCatalog::begin_transaction(Transaction& transaction) {
    transaction_ = &transaction;
    store_.emplace(transaction, process_.database);
    store_->admit = [this](Oid scope, DescriptorKey key, DefinitionCost cost) {
        return admit(scope, key, cost);
    };
}

void SessionCatalog::enter_idle() {
    if (is_idle_ || !catalog_ || has_own_changes_) return;
    if (!idle_) idle_ = process_.node.catalog_budget->new_idle_catalog(process_.database);
    const std::lock_guard lock(idle_->mutex);
    idle_->catalog = std::move(catalog_);
    is_idle_ = true;
}

void SessionCatalog::leave_idle() const {
    const std::lock_guard lock(idle_->mutex);
    catalog_ = std::move(idle_->catalog);
    if (std::exchange(idle_->is_replaced, false)) generation_ = 0;
    is_idle_ = false;
}

void SessionCatalog::set_drafts(std::unique_ptr<const DraftTypes> drafts) {
    if (drafts && drafts->by_oid.empty()) drafts.reset();
    if (!drafts && !process_.use.draft_types.load()) return;
    set_draft_types(process_.use, drafts.get());
    drafts_ = std::move(drafts);
}

Status SessionCatalog::admit(Oid scope, DescriptorKey key, DefinitionCost cost) {
    if (!current()) return {};
    const Catalog& catalog = *current();
    // In a new database, the role that copies the objects pays for all of them.
    const bool is_copy = scope != kInvalidOid && !catalog.databases().contains(scope);
    const DefinitionCost old =
        is_copy ? DefinitionCost() : catalog.costs.of(static_cast<char>(key.object_class), key.oid);
    const AccessChecker authority(catalog, process_.database);
    // The script of a trusted extension, for example, runs as a superuser on behalf of the session's role.
    const Oid login = process_.activity->role;
    const Oid asker = authority.is_superuser(process_.role) ? login : process_.role;
    if (authority.is_superuser(asker)) return {};
    const Oid payer = is_copy ? asker : catalog_payer(cost.owner, scope, catalog);
    if (payer == kBootstrapRole && asker != process_.role) return {};
    const std::int64_t growth = cost.bytes - (old.owner == cost.owner ? old.bytes : 0);
    // The temporary schemas belong to a superuser, and each session has only one.
    if (key.object_class == ObjectClass::kSchema && old.bytes == 0 && !is_copy &&
        cost.owner == kBootstrapRole)
        return {};
    // Replacing a large definition leaves an outdated version.
    if (growth <= 0)
        return cost.bytes > catalog_memory::budget() / 1024
                   ? process_.node.catalog_budget->check_growth(payer, 0, catalog)
                   : Status();
    if (cost.bytes > std::max(old.bytes, catalog_memory::object_limit()))
        return error(SqlState::kProgramLimitExceeded, "definition of object is too large")
            .detail(fmt::format("It would take {} kB of memory, and the limit is {} kB.",
                                cost.bytes >> 10, catalog_memory::object_limit() >> 10))
            .hint(
                "Shorten the definition or its comments, or have a superuser raise "
                "aerolith.max_catalog_size.");
    const std::int64_t earlier =
        unread_growth_[payer] + (own_catalog_ ? own_catalog_->growth[payer] : 0);
    TRY(process_.node.catalog_budget->check_growth(payer, earlier + growth, catalog));
    unread_growth_[payer] += growth;
    is_budgeted_ = true;
    return {};
}

/// Transactions on different nodes do not see each other's definitions, so the large ones of a role commit in turn.
Status SessionCatalog::check_budget_at_commit() {
    constexpr std::uint32_t kBudgetLocks = 1;  // no catalog has this OID
    if (!is_budgeted_) return {};
    BytesByRole growth = unread_growth_;
    if (own_catalog_)
        for (const auto& [payer, bytes] : own_catalog_->growth) growth[payer] += bytes;
    for (const auto& [payer, bytes] : growth) {
        if (bytes <= catalog_memory::budget() / 4096 || payer == kBootstrapRole) continue;
        TRY(transaction_->lock_object(LockClass::kObject, kBudgetLocks, payer,
                                      RelationLockMode::kAccessExclusive));
        TRY(process_.transactions().catch_up(process_.cancel_token()));
        TRY(process_.node.catalog_budget->check_growth(payer, bytes, *current()));
    }
    return {};
}

void SessionCatalog::end_transaction() {
    own_changes_undone(false);
    if (current() && catalog_->version() == 0) generation_ = 0;
    past_catalog_.reset();
    set_drafts(nullptr);
    is_budgeted_ = false;
    store_.reset();
    transaction_ = nullptr;
}

void SessionCatalog::own_changes_undone(bool are_left) {
    own_catalog_.reset();
    unread_growth_.clear();
    if (has_own_changes_ && !are_left) generation_ = 0;
    has_own_changes_ = are_left;
}

Status SessionCatalog::load() {
    TRY(read());
    if (store_) store_->set_read_at(catalog_->read_at());
    return {};
}

Status SessionCatalog::read() {
    if (is_idle_) leave_idle();
    if (has_own_changes_) {
        const bool has_same_base =
            own_catalog_ && own_catalog_->generation == process_.node.catalogs.generation();
        if (has_same_base && own_catalog_->changes == store_->changes().size()) return {};
        TRY(read_own_changes(has_same_base));
    } else {
        if (catalog_ && generation_ == process_.node.catalogs.generation()) return {};
        set_drafts(nullptr);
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
        set_drafts(nullptr);
        own.catalog = TRY(committed(own.generation));
        own.charge = std::make_shared<UncommittedDefinitions>(process_.use);
        all = transaction_->catalog_keys();
    }
    const std::span<const std::string> keys =
        only_new ? store_->changes().subspan(own.changes) : all;
    const CatalogPtr before = own.catalog;
    own.catalog = TRY(store_->with_own_changes(*before, keys));
    for (const std::string_view key : std::set<std::string_view>(keys.begin(), keys.end())) {
        if (!CatalogStore::is_in_catalog(key, process_.database)) continue;
        const DescriptorKey object = TRY(parse_descriptor_key(key));
        const Oid scope = *CatalogStore::scope_of_descriptor(key);
        const DefinitionCost old = before->costs.of(static_cast<char>(object.object_class),
                                                    object.oid),
                             now = own.catalog->costs.of(static_cast<char>(object.object_class),
                                                         object.oid);
        own.charge->set(key, now);
        own.growth[catalog_payer(old.owner, scope, *before)] -= old.bytes;
        own.growth[catalog_payer(now.owner, scope, *before)] += now.bytes;
    }
    unread_growth_.clear();
    own.changes = store_->changes().size();
    auto drafts = std::make_unique<DraftTypes>(drafts_ ? *drafts_ : DraftTypes());
    publish_types(*own.catalog, false, store_->objects_at(keys), drafts.get());
    set_drafts(std::move(drafts));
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
    if (is_newest()) return current()->relation(oid);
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
    const AccessChecker authority(*current(), process_.database);
    return schema.name.starts_with(kTemporarySchema) ||
           could_create_in(schema, distrusted_, authority);
}

void SessionCatalog::resolve_search_path() {
    if (is_idle_) leave_idle();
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
