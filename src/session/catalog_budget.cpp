#include "session/catalog_budget.h"

#include "catalog/authority.h"
#include "catalog/published_types.h"
#include "common/process_memory.h"
#include "ddl/catalog/statistics_cache.h"
#include "executor/rows/table_format.h"
#include "session/instance_parts.h"
#include "session/uncommitted_definitions.h"

namespace aerolith {
namespace {

std::int64_t bytes_of_role(const BytesByRole& bytes, Oid role) {
    const auto found = bytes.find(role);
    return found == bytes.end() ? 0 : found->second;
}

/// A role that `catalog` lacks is being created.
bool is_ordinary_owner(Oid owner, const Catalog& catalog) {
    const RoleDescriptor* role = catalog.role(owner);
    return owner >= kFirstUserOid && !(role && role->superuser);
}

std::string payer_name(Oid payer, const Catalog& catalog) {
    if (payer == kBootstrapRole) return "superusers";
    const RoleDescriptor* role = catalog.role(payer);
    return role ? fmt::format("role \"{}\"", role->name) : "the new role";
}

}  // namespace

std::int64_t CatalogUsage::limit_of(Oid payer) const {
    const std::int64_t others =
        of_ordinary_roles - (payer == kBootstrapRole ? 0 : bytes_of_role(by_payer, payer));
    const std::int64_t budget = catalog_memory::budget(), minimum = budget / 256;
    const std::int64_t part = std::max<std::int64_t>(budget - others, 0) / 4 * 3;
    if (part >= minimum) return part;
    // The small roles have a reserve, which large ones cannot use up.
    std::int64_t reserve = budget / 8;
    for (const auto& [role, bytes] : by_payer)
        if (role != payer && bytes <= minimum) reserve -= bytes;
    return std::max(part, std::min(minimum, reserve));
}

Oid catalog_payer(Oid owner, Oid database, const Catalog& catalog) {
    if (is_ordinary_owner(owner, catalog)) return owner;
    const auto found = catalog.databases().find(database);
    return found != catalog.databases().end() && is_ordinary_owner(found->second->owner, catalog)
               ? found->second->owner
               : kBootstrapRole;
}

struct CatalogBudget::State {
    explicit State(Instance::Parts& parts) : node(parts) {}

    Result<std::shared_ptr<const CatalogUsage>> usage() {
        const std::uint64_t generation = node.catalogs.ticket().generation;
        if (const std::lock_guard lock(mutex); generation != 0 && generation == measured_at)
            return measured;
        const SharedAllocations allocations;
        const CatalogPtr shared = TRY(node.catalog(kInvalidOid));
        auto sums = std::make_shared<CatalogUsage>();
        const auto add = [&](Oid database) -> Status {
            std::shared_ptr<const BytesByRole> stored = node.catalogs.stored_bytes(database);
            if (!stored)
                stored = std::make_shared<const BytesByRole>(
                    TRY(node.catalog(database))->costs.by_owner(database));
            for (const auto& [owner, bytes] : *stored) {
                const Oid payer = catalog_payer(owner, database, *shared);
                sums->by_owner[owner] += bytes;
                sums->by_payer[payer] += bytes;
                if (payer != kBootstrapRole) sums->of_ordinary_roles += bytes;
            }
            return {};
        };
        TRY(add(kInvalidOid));
        for (const auto& [database, descriptor] : shared->databases()) TRY(add(database));
        const std::lock_guard lock(mutex);
        measured_at = generation;
        return measured = std::move(sums);
    }

    void update_idle_sessions() {
        std::vector<std::pair<Oid, std::shared_ptr<IdleCatalog>>> sessions;
        {
            const std::lock_guard lock(mutex);
            for (const auto& [database, session] : idle)
                if (auto alive = session.lock()) sessions.emplace_back(database, std::move(alive));
        }
        for (const auto& [database, session] : sessions) {
            if (const std::lock_guard lock(session->mutex); !session->catalog) continue;
            Result<CatalogPtr> newest = node.catalog(database);
            if (!newest.ok() || !(*newest)->databases().contains(database)) continue;
            const std::lock_guard lock(session->mutex);
            if (!session->catalog || session->catalog->read_at() >= (*newest)->read_at()) continue;
            session->catalog.swap(*newest);
            session->is_replaced = true;
        }
    }

    /// Frees the outdated definitions that only caches and idle sessions hold.
    void release_outdated() {
        const SharedAllocations allocations;
        update_idle_sessions();
        (void)usage();  // updates the cached catalogs of the databases that have changed
        node.catalogs.evict(catalog_memory::budget(), {});
        if (const Result<CatalogPtr> shared = node.catalog(kInvalidOid); shared.ok())
            node.catalogs.evict_dropped(**shared);
        release_table_formats();
        unpublish_unused_types();
    }

    /// Ends sessions of the role with the most outdated definitions. Its DDL on other nodes does not see that running
    /// statements and prepared plans hold them on this one.
    Status end_holding_sessions() {
        const std::int64_t budget = catalog_memory::budget();
        const std::shared_ptr<const CatalogUsage> stored = TRY(usage());
        const CatalogPtr shared = TRY(node.catalog(kInvalidOid));
        Oid owner = kInvalidOid;
        std::int64_t most = budget / 8, excess = -budget;
        for (const auto& [role, all] : catalog_memory::resident_by_owner()) {
            if (!is_ordinary_owner(role, *shared)) continue;
            const std::int64_t bytes = all - UncommittedDefinitions::bytes_of(role),
                               outdated = bytes - bytes_of_role(stored->by_owner, role);
            excess += bytes;
            if (outdated > most) std::tie(owner, most) = std::pair(role, outdated);
        }
        if (owner == kInvalidOid || excess <= 0) {
            excess_since = 0;
            return {};
        }
        // After a large change, the statements that are running still have all earlier versions.
        constexpr std::int64_t kGraceMicros = 2'000'000;
        const std::int64_t now = system_clock().wall_micros();
        if (excess_since == 0) excess_since = now, last_excess = 0;
        if (excess > std::exchange(last_excess, excess)) grown_at = now;
        if (now - excess_since < kGraceMicros && most <= budget && !process_memory::is_short())
            return {};
        const AccessChecker authority(*shared, kInvalidOid);
        const std::lock_guard lock(node.sessions_mutex);
        std::multimap<std::int64_t, const SessionEntry*> by_age;
        for (const auto& [id, entry] : node.sessions) {
            Activity& activity = *entry.activity;
            const std::lock_guard inner(activity.mutex);
            // A session that has connected since the excess last grew cannot be its cause.
            if (activity.backend_start <= grown_at && !entry.cancel->is_cancelled() &&
                authority.uses(activity.role, owner))
                by_age.emplace(activity.state_change, &entry);
        }
        for (const auto& [since, entry] : by_age) {
            entry->cancel->cancel(CancelReason::kRetainsMemory);
            node.report(Severity::kWarning,
                        fmt::format("terminating process {}: outdated definitions of {} take {} kB",
                                    entry->process_id, payer_name(owner, *shared), most >> 10));
            if ((excess -= budget / 16) <= 0) break;
        }
        return {};
    }

    void step() {
        using namespace std::chrono_literals;
        const std::int64_t budget = catalog_memory::budget();
        const bool is_short = process_memory::is_short();
        node.catalogs.evict(is_short ? 0 : budget / 2, 10s);
        const std::int64_t resident = catalog_memory::resident_bytes();
        const bool is_due = next_round.passed();
        const bool has_changed = released_at != node.catalogs.generation();
        if (has_changed &&
            (is_due || resident > budget || resident - after_release > budget / 16)) {
            released_at = node.catalogs.generation();
            release_outdated();
            after_release = catalog_memory::resident_bytes();
        }
        after_release = std::min(after_release, resident);
        if (catalog_memory::resident_bytes() > budget)
            (void)end_holding_sessions();
        else
            excess_since = 0;
        if (!is_due) return;
        next_round = Deadline::after(5s);
        update_idle_sessions();
        unpublish_unused_types();
        if (is_short) shrink_statistics_cache(statistics_cache_bytes() / 2);
    }

    Instance::Parts& node;
    std::mutex mutex;
    std::shared_ptr<const CatalogUsage> measured;
    std::uint64_t measured_at = 0;  // a generation of the cache
    std::vector<std::pair<Oid, std::weak_ptr<IdleCatalog>>> idle;
    std::atomic<std::uint64_t> refusals{0};
    // Only step() uses these:
    std::int64_t after_release = 0;  // resident bytes
    std::uint64_t released_at = 0;   // a generation of the cache
    std::int64_t excess_since = 0;   // microseconds since 1970
    std::int64_t grown_at = 0;       // microseconds since 1970
    std::int64_t last_excess = 0;    // bytes
    Deadline next_round = Deadline::after(std::chrono::seconds(5));
    std::unique_ptr<Service> service;
};

CatalogBudget::CatalogBudget(Instance::Parts& node) : state_(std::make_unique<State>(node)) {}
CatalogBudget::~CatalogBudget() = default;

void CatalogBudget::start() {
    state_->service = thread_scheduler().start_service(
        {"catalogs", {}, std::chrono::milliseconds(200)}, [state = state_.get()] {
            state->step();
            return false;
        });
}

Result<std::shared_ptr<const CatalogUsage>> CatalogBudget::usage() {
    return state_->usage();
}

Status CatalogBudget::check_growth(Oid payer, std::int64_t growth, const Catalog& catalog) {
    const std::shared_ptr<const CatalogUsage> stored = TRY(usage());
    const std::int64_t limit = stored->limit_of(payer),
                       needed = bytes_of_role(stored->by_payer, payer) + growth;
    const auto refuse = [&] {
        ++state_->refusals;
        return error(SqlState::kOutOfMemory, "out of catalog memory for the objects of {}",
                     payer_name(payer, catalog));
    };
    if (growth > 0 && needed > limit)
        return refuse()
            .detail(fmt::format("Their definitions would take {} kB, and the limit is {} kB.",
                                needed >> 10, limit >> 10))
            .hint(
                "Drop objects or shorten their definitions and comments, or have a superuser raise "
                "aerolith.max_catalog_size. The view aerolith.catalog_memory shows the usage.");
    const auto committed = [&] {
        return catalog_memory::resident_bytes(payer) - UncommittedDefinitions::bytes_of(payer);
    };
    const auto has_room = [&] {
        return committed() <= std::max(limit, needed - growth) + catalog_memory::budget() / 8;
    };
    if (payer == kBootstrapRole || has_room()) return {};
    state_->release_outdated();
    if (has_room()) return {};
    return refuse()
        .detail(
            fmt::format("With outdated versions, their definitions take {} kB.", committed() >> 10))
        .hint("End the transactions and sessions that have used the earlier versions.");
}

std::shared_ptr<IdleCatalog> CatalogBudget::new_idle_catalog(Oid database) {
    const SharedAllocations allocations;
    auto catalog = std::make_shared<IdleCatalog>();
    const std::lock_guard lock(state_->mutex);
    std::erase_if(state_->idle, [](const auto& session) { return session.second.expired(); });
    state_->idle.emplace_back(database, catalog);
    return catalog;
}

std::uint64_t CatalogBudget::refusals() const {
    return state_->refusals.load();
}

}  // namespace aerolith
