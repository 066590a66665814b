#include "features/audit/alert_rules.h"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace aerolith {
namespace {

/// Clients get new addresses all the time, but mostly in the same subnet.
std::string network_of(std::string_view address) {
    std::array<unsigned char, 16> bytes{};
    char text[INET6_ADDRSTRLEN];
    for (const auto& [family, kept_bytes] : {std::pair(AF_INET, 3), std::pair(AF_INET6, 8)}) {
        if (inet_pton(family, std::string(address).c_str(), bytes.data()) != 1) continue;
        std::fill(bytes.begin() + kept_bytes, bytes.end(), 0);
        return fmt::format("{}/{}", inet_ntop(family, bytes.data(), text, sizeof text),
                           8 * kept_bytes);
    }
    return "the Unix socket";
}

}  // namespace

AlertRules::Habits& AlertRules::habits_of(const std::string& role, std::int64_t time) {
    if (time - last_expiry_ < kHour) return roles_[role];
    last_expiry_ = time;
    for (auto& [name, habits] : roles_) {
        std::erase_if(habits.last_logins,
                      [&](const auto& login) { return login.second < time - kMemory; });
        habits.rows.erase(habits.rows.begin(), habits.rows.lower_bound((time - kMemory) / kHour));
    }
    std::erase_if(roles_, [](const auto& each) {
        return each.second.last_logins.empty() && each.second.rows.empty();
    });
    return roles_[role];
}

std::optional<std::string> AlertRules::add_login(std::int64_t time, const std::string& role,
                                                 std::string_view address,
                                                 std::string_view method) {
    constexpr std::size_t kMaxOrigins = 1000;
    if (address.starts_with("::ffff:")) address.remove_prefix(7);
    const std::string origin = fmt::format("from {} with method {}", network_of(address),
                                           method.empty() ? "trust" : method);
    auto& logins = habits_of(role, time).last_logins;
    if (!logins.insert_or_assign(origin, time).second) return std::nullopt;
    if (logins.size() > kMaxOrigins)
        logins.erase(
            std::ranges::min_element(logins, {}, [](const auto& each) { return each.second; }));
    return fmt::format("role \"{}\" has logged in {} for the first time in 30 days", role, origin);
}

std::optional<std::string> AlertRules::add_rows(std::int64_t time, const std::string& role,
                                                std::int64_t rows) {
    // The counts come from other nodes. This limit rules out overflows.
    constexpr std::int64_t kMaxRows = std::int64_t{1} << 56;
    auto& by_hour = habits_of(role, time).rows;
    std::int64_t peak = 0;
    for (const auto& [hour, count] : by_hour)
        if (hour < time / kHour) peak = std::max(peak, count);
    const std::int64_t limit = std::max(kMinUnusualRows, kUnusualFactor * peak);
    std::int64_t& total = by_hour[time / kHour];
    const bool was_usual = total <= limit;
    total = std::min(total + std::clamp<std::int64_t>(rows, 0, kMaxRows), kMaxRows);
    if (!was_usual || total <= limit) return std::nullopt;
    return fmt::format(
        "role \"{}\" has read {} rows in this hour, and at most {} in any other hour of 30 days",
        role, total, peak);
}

}  // namespace aerolith
