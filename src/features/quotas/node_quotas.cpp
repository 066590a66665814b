#include "features/quotas/node_quotas.h"

#include <thread>

#include "common/unmetered.h"
#include "runtime/clock.h"
#include "runtime/failpoint.h"
#include "runtime/timeout_scale.h"
#include "session/instance_parts.h"
#include "session/monitor/distrusted_nodes.h"

namespace aerolith {
namespace {

/// Bounds the overshoot while a node is unreachable, and the error from changes that no meter sees.
constexpr std::int64_t kMaxQuotaCredit = 16 << 20;
constexpr std::int64_t kMaxReportedClaim = std::int64_t{1} << 50;

std::string quota_size_text(std::int64_t bytes) {
    constexpr std::string_view kUnits[] = {"bytes", "kB", "MB", "GB", "TB"};
    std::size_t unit = 0;
    for (; bytes >= 10 * 1024 && unit + 1 < std::size(kUnits); ++unit) bytes = (bytes + 512) / 1024;
    return fmt::format("{} {}", bytes, kUnits[unit]);
}

Error quota_exceeded(const Catalog& catalog, Oid holder, std::int64_t limit, std::int64_t used,
                     std::int64_t reserved) {
    const std::string name = quota_holder_name(catalog, holder);
    return error(SqlState::kDiskFull, "storage quota of {} exceeded", name)
        .detail(fmt::format("The quota is {}. {} are in use, and open transactions need {} more.",
                            quota_size_text(limit), quota_size_text(used),
                            quota_size_text(reserved)))
        .hint(fmt::format("Free space with DELETE, TRUNCATE or DROP, or ask a superuser to raise "
                          "the quota with ALTER {} {} STORAGE QUOTA.",
                          catalog.role(holder) ? "ROLE" : "DATABASE", name.substr(name.find('"'))));
}

}  // namespace

bool QuotaAccount::take(std::int64_t bytes, Timestamp version) {
    const std::lock_guard lock(mutex_);
    if (version != version_ || claim_.credit < bytes) return false;
    claim_.credit -= bytes;
    claim_.open += bytes;
    return true;
}

void QuotaAccount::give_back(std::int64_t bytes, Timestamp version) {
    const std::lock_guard lock(mutex_);
    claim_.open -= bytes;
    if (version == version_) claim_.credit = std::min(claim_.credit + bytes, kMaxQuotaCredit);
}

void QuotaAccount::begin_commit(std::int64_t bytes) {
    const std::lock_guard lock(mutex_);
    claim_.open -= bytes;
    claim_.committing += bytes;
}

void QuotaAccount::end_commit(std::int64_t bytes) {
    const std::lock_guard lock(mutex_);
    claim_.committing -= bytes;
}

bool QuotaAccount::is_renewal_due() {
    const std::lock_guard lock(mutex_);
    return !renewal_.is_locked() && system_clock().monotonic_nanos() - renewed_at_ > 1'000'000'000;
}

struct NodeQuotas::Request {
    std::vector<Oid> holders;
    bool revokes_credit = false;
    void fields(auto& archive) { archive(holders, revokes_credit); }
};

NodeQuotas::NodeQuotas(Instance::Parts& node) : node_(node), usage_(*node.storage) {
    sampler_ = thread_scheduler().start_service({"quotas", {}, std::chrono::seconds(2)}, [this] {
        (void)sample();  // the metrics keep their values, and a renewal reports the error
        return false;
    });
}

void NodeQuotas::stop() {
    {
        const std::lock_guard lock(node_.open_mutex);
        stop_.cancel(CancelReason::kShutdown);
    }
    sampler_.reset();
    while (serving_ > 0) std::this_thread::sleep_for(std::chrono::milliseconds(1));
}

QuotaAccountPtr NodeQuotas::account(Oid holder) {
    const Unmetered unmetered;  // an aborted allocation would leave a null entry for sample()
    const std::lock_guard lock(mutex_);
    QuotaAccountPtr& account = accounts_[holder];
    if (!account) account = std::make_shared<QuotaAccount>(holder);
    return account;
}

// The claims are read first, so that a commit to a temporary table is in at least one of the two.
Result<std::vector<QuotaClaim>> NodeQuotas::own_claims(const Request& request, bool is_for_peer,
                                                       CancelToken& cancel) {
    std::vector<QuotaClaim> claims;
    for (const Oid holder : request.holders) {
        // A peer can name any number of holders, which must not each get an account.
        if (const std::lock_guard lock(mutex_); is_for_peer && !accounts_.contains(holder)) {
            claims.emplace_back();
            continue;
        }
        const QuotaAccountPtr own = account(holder);
        const std::lock_guard lock(own->mutex_);
        if (request.revokes_credit) own->claim_.credit = 0;
        if (request.revokes_credit && is_for_peer) own->wanted_ = 0;
        claims.emplace_back(own->claim_).credit += is_for_peer ? own->wanted_ : 0;
    }
    const std::vector<std::int64_t> sizes = TRY(usage_.temporary_bytes(request.holders, cancel));
    for (std::size_t i = 0; i < claims.size(); ++i) claims[i].temporary = sizes[i];
    return claims;
}

Result<std::string> NodeQuotas::serve(std::uint64_t, std::string_view request,
                                      Instance::Parts& node) {
    const Request decoded = TRY(decode_fields<Request>(request));
    std::unique_lock lock(node.open_mutex);
    if (!node.is_open || node.feature<NodeQuotas>().stop_.is_cancelled())
        return Error(SqlState::kCannotConnectNow, "the node is starting up or shutting down");
    NodeQuotas& self = node.feature<NodeQuotas>();
    const auto end = [](std::atomic<int>* count) { --*count; };
    const std::unique_ptr<std::atomic<int>, decltype(end)> serving(&self.serving_, end);
    ++self.serving_;
    lock.unlock();
    std::vector<QuotaClaim> claims = TRY(self.own_claims(decoded, true, self.stop_));
    if (is_failpoint_armed("lie.false_reports"))
        for (QuotaClaim& claim : claims) claim.open = claim.temporary = kMaxReportedClaim;
    return encode_fields(claims);
}

Result<std::vector<QuotaClaim>> NodeQuotas::all_claims(const Request& request,
                                                       CancelToken& cancel) {
    std::vector<QuotaClaim> sums = TRY(own_claims(request, false, cancel));
    ClusterNode* cluster = node_.storage->cluster();
    if (!cluster) return sums;
    const std::string message = kQuotaClaims.request(encode_fields(request));
    const std::size_t distrusted = TRY(distrusted_nodes(*node_.storage));
    // An honest node that stalls is disconnected, which ends the call.
    const std::chrono::seconds timeout(distrusted > 0 ? 2 * failure_timeout_scale : 60);
    std::vector<std::vector<QuotaClaim>> reports;
    for (const RaftNode other : cluster->connected_members()) {
        const Result<std::string> answer = cluster->network().call(
            other, PeerService::kSessions, message, Deadline::after(timeout), &cancel);
        TRY(cancel.check());
        if (!answer.ok()) continue;
        auto claims = decode_fields<std::vector<QuotaClaim>>(*answer);
        if (claims.ok() && claims->size() == sums.size()) reports.push_back(std::move(*claims));
    }
    for (std::size_t i = 0; i < sums.size(); ++i) {
        for (const auto part : {&QuotaClaim::open, &QuotaClaim::committing, &QuotaClaim::credit,
                                &QuotaClaim::temporary}) {
            std::vector<std::int64_t> amounts;
            for (const std::vector<QuotaClaim>& claims : reports)
                amounts.push_back(std::clamp<std::int64_t>(claims[i].*part, 0, kMaxReportedClaim));
            sums[i].*part += sum_of_reports(std::move(amounts), distrusted);
        }
    }
    return sums;
}

Result<StorageUsage::Measurement> NodeQuotas::measure(const std::vector<Oid>& objects,
                                                      CancelToken& cancel) {
    const std::vector<QuotaClaim> claims = TRY(all_claims({objects}, cancel));
    StorageUsage::Measurement result = TRY(usage_.measure(objects, cancel));
    for (std::size_t i = 0; i < claims.size(); ++i) result.bytes[i] += claims[i].temporary;
    return result;
}

Result<std::int64_t> NodeQuotas::verify_claim(QuotaAccount& account, std::int64_t bytes,
                                              CancelToken& cancel) {
    constexpr int kMaxAttempts = 100;
    Request request{{account.holder()}};
    QuotaClaim claims = TRY(all_claims(request, cancel)).front();
    request.revokes_credit = true;
    for (int attempt = 0;; ++attempt) {
        const auto [inventory, measured] = TRY(usage_.measure(request.holders, cancel));
        const std::optional<std::int64_t> limit =
            storage_quota(inventory->shared, account.holder());
        if (!limit) return 0;  // it has been removed, or is not committed yet
        const std::int64_t used = measured.front() + claims.temporary;
        const std::int64_t room = *limit - used - claims.open - claims.committing;
        if (room >= claims.credit) return room - claims.credit;
        if (bytes == 0) return 0;
        // Credit can be revoked, and a commit may have been counted twice. The transactions that are still open after
        // the measurement have been counted once.
        if (used + bytes <= *limit) claims = TRY(all_claims(request, cancel)).front();
        if (used + claims.open > *limit || attempt == kMaxAttempts) {
            ++rejections_;
            return quota_exceeded(inventory->shared, account.holder(), *limit, used, claims.open);
        }
        if (attempt > 0) TRY(pause_for(std::chrono::milliseconds(2 * attempt), &cancel));
    }
}

Status NodeQuotas::reserve(QuotaAccount& account, std::int64_t bytes, Timestamp version,
                           CancelToken& cancel) {
    TRY(account.renewal_.lock(cancel));
    const std::lock_guard renewal(account.renewal_, std::adopt_lock);
    if (bytes > 0 && account.take(bytes, version)) return {};
    ++renewals_;
    ClusterNode* cluster = node_.storage->cluster();
    const std::int64_t shares = 2 * (1 + (cluster ? std::ssize(cluster->connected_members()) : 0));
    {
        const std::lock_guard lock(account.mutex_);
        account.claim_.open += bytes;
        account.claim_.credit = 0;
        account.wanted_ = version == account.version_
                              ? std::min(kMaxQuotaCredit, account.room_ / shares)
                              : kMaxQuotaCredit;
    }
    const auto withdraw = [bytes](QuotaAccount* of) {
        const std::lock_guard lock(of->mutex_);
        of->claim_.open -= bytes;
        of->claim_.credit = of->wanted_ = 0;
    };
    std::unique_ptr<QuotaAccount, decltype(withdraw)> announced(&account, withdraw);
    const std::int64_t room = TRY(verify_claim(account, bytes, cancel));
    std::ignore = announced.release();
    const std::lock_guard lock(account.mutex_);
    account.claim_.credit = std::min(std::exchange(account.wanted_, 0), room / shares);
    account.room_ = room;
    account.version_ = version;
    account.renewed_at_ = system_clock().monotonic_nanos();
    return {};
}

Status NodeQuotas::sample() {
    constexpr std::int64_t kIntervalNanos = 30'000'000'000, kIdleFactor = 20;
    if (!node_.has_joined) return {};
    if (const std::uint64_t generation = node_.catalogs.generation();
        generation != catalog_generation_) {
        const CatalogPtr catalog = TRY(node_.catalog(kPostgresDatabase));
        std::map<Oid, std::int64_t> limits;
        const auto add = [&](Oid holder) {
            if (const auto limit = storage_quota(*catalog, holder)) limits[holder] = *limit;
        };
        for (const auto& [oid, role] : catalog->roles()) add(oid);
        for (const auto& [oid, database] : catalog->databases()) add(oid);
        if (limits != limits_) next_sample_ = 0;
        limits_ = std::move(limits);
        catalog_generation_ = generation;
        const std::lock_guard lock(mutex_);
        std::erase_if(samples_, [&](const auto& each) { return !limits_.contains(each.first); });
        std::erase_if(accounts_, [&](const auto& each) {
            return !limits_.contains(each.first) && each.second.use_count() == 1;
        });
    }
    const std::int64_t start = system_clock().monotonic_nanos();
    if (limits_.empty() || start < next_sample_) return {};
    std::vector<Oid> holders;
    for (const auto& [holder, limit] : limits_) holders.push_back(holder);
    const auto measured = measure(holders, stop_);
    const std::int64_t end = system_clock().monotonic_nanos();
    next_sample_ =
        end + std::clamp(kIdleFactor * (end - start), kIntervalNanos, 10 * kIntervalNanos);
    if (!measured.ok()) return measured.error().clone();
    const Catalog& shared = measured->inventory->shared;
    const std::lock_guard lock(mutex_);
    for (std::size_t i = 0; i < holders.size(); ++i) {
        const std::optional<std::int64_t> limit = storage_quota(shared, holders[i]);
        if (!limit) continue;
        // The credit does not follow the growth that no meter has seen, such as that of a RESTORE.
        if (const auto own = accounts_.find(holders[i]); own != accounts_.end()) {
            const std::lock_guard claim(own->second->mutex_);
            std::int64_t& credit = own->second->claim_.credit;
            credit = std::clamp<std::int64_t>(*limit - measured->bytes[i], 0, credit);
        }
        const RoleDescriptor* role = shared.role(holders[i]);
        samples_[holders[i]] = {
            role ? "role " + role->name : "database " + shared.databases().at(holders[i])->name,
            *limit, measured->bytes[i]};
    }
    return {};
}

void NodeQuotas::add_metrics(MetricList& list) {
    list.count("storage_quota_renewals", renewals_, "",
               "Number of times that a write waited for a measurement of the usage of a quota.");
    list.count("storage_quota_rejections", rejections_, "",
               "Number of writes that a storage quota has rejected.");
}

void NodeQuotas::add_tenant_metrics(MetricList& list) {
    const std::lock_guard lock(mutex_);
    for (const auto& [holder, sample] : samples_) {
        list.add("storage_quota_bytes", static_cast<std::uint64_t>(sample.limit), "B",
                 "Storage quota of the role or database.", sample.label);
        list.add(
            "storage_quota_used_bytes", static_cast<std::uint64_t>(sample.used), "B",
            "Logical size of the data under the storage quota, at the last periodic measurement.",
            sample.label);
    }
}

}  // namespace aerolith
