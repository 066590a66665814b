#include "api/console/login_tickets.h"

#include "common/unmetered.h"
#include "security/digest.h"
#include "security/hash.h"
#include "security/secret_box.h"
#include "security/secure_random.h"

namespace aerolith::api {

std::string LoginTickets::issue(Oid role, std::string_view host, std::string_view credentials) {
    constexpr std::ptrdiff_t kMaxPerRole = 32;
    const Unmetered unmetered;
    std::string ticket = to_hex(secure_random_bytes(32));
    Entry entry{sha256(ticket), SecretBox::of_random_secret(ticket).seal(credentials, host), role,
                Deadline::after(std::chrono::hours(12))};
    const std::lock_guard lock(mutex_);
    entries_.remove_if([](const Entry& each) { return each.expiry.passed(); });
    if (std::ranges::count(entries_, role, &Entry::role) == kMaxPerRole)
        entries_.erase(std::ranges::find(entries_, role, &Entry::role));
    entries_.push_back(std::move(entry));
    return ticket;
}

std::optional<std::string> LoginTickets::redeem(std::string_view ticket, std::string_view host) {
    const Unmetered unmetered;
    const std::string hash = sha256(ticket);
    const std::lock_guard lock(mutex_);
    const auto found = std::ranges::find(entries_, hash, &Entry::ticket_hash);
    if (found == entries_.end() || found->expiry.passed()) return std::nullopt;
    return SecretBox::of_random_secret(ticket).open(found->sealed, host);
}

void LoginTickets::revoke(std::string_view ticket) {
    const Unmetered unmetered;
    const std::string hash = sha256(ticket);
    const std::lock_guard lock(mutex_);
    entries_.remove_if([&](const Entry& each) { return each.ticket_hash == hash; });
}

}  // namespace aerolith::api
