#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace aerolith {

/// Learns the habits of each role from the audit log of one database, and recognizes departures from them (see
/// docs/guides/audit.md, "Alerts"). The results depend only on the events and their order, so a new leader that reads the
/// log again gets the same ones. Times are in microseconds. Not thread-safe.
class AlertRules {
  public:
    static constexpr std::int64_t kHour = 3'600'000'000, kMemory = 30 * 24 * kHour;
    static constexpr std::int64_t kMinUnusualRows = 100'000, kUnusualFactor = 10;

    /// Returns the message of an alert if the role has not logged in from this network and with this method within
    /// kMemory. `address` is an IP address, or any other text for a Unix socket.
    std::optional<std::string> add_login(std::int64_t time, const std::string& role,
                                         std::string_view address, std::string_view method);
    /// Returns the message of an alert if these rows bring the role's total for the hour above kMinUnusualRows and above
    /// kUnusualFactor times that of every earlier hour within kMemory. An hour has at most one alert.
    std::optional<std::string> add_rows(std::int64_t time, const std::string& role,
                                        std::int64_t rows);

  private:
    struct Habits {
        std::map<std::string, std::int64_t> last_logins;  // by network and method
        std::map<std::int64_t, std::int64_t> rows;        // by hour
    };
    Habits& habits_of(const std::string& role, std::int64_t time);

    std::map<std::string, Habits> roles_;
    std::int64_t last_expiry_ = 0;
};

}  // namespace aerolith
