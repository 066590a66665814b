#include "features/audit/alert_rules.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

constexpr std::int64_t kAlertHour = AlertRules::kHour, kAlertStart = 1000 * kAlertHour;

TEST_CASE("audit alerts: a login is unusual once for each role, network and method") {
    AlertRules rules;
    CHECK(
        rules.add_login(kAlertStart, "a", "10.0.0.1", "ldap") ==
        "role \"a\" has logged in from 10.0.0.0/24 with method ldap for the first time in 30 days");
    CHECK(!rules.add_login(kAlertStart, "a", "10.0.0.200", "ldap"));
    CHECK(!rules.add_login(kAlertStart, "a", "::ffff:10.0.0.7", "ldap"));
    CHECK(rules.add_login(kAlertStart, "a", "10.0.1.1", "ldap"));
    CHECK(rules.add_login(kAlertStart, "a", "10.0.0.1", "md5"));
    CHECK(rules.add_login(kAlertStart, "b", "10.0.0.1", "ldap"));
    CHECK(rules.add_login(kAlertStart, "a", "2001:db8::1", "ldap"));
    CHECK(!rules.add_login(kAlertStart, "a", "2001:db8::f:1", "ldap"));
    CHECK(rules.add_login(kAlertStart, "a", "2001:db8:0:1::1", "ldap"));
}

TEST_CASE("audit alerts: a login is unusual again after 30 days without one") {
    AlertRules rules;
    std::int64_t time = kAlertStart;
    CHECK(rules.add_login(time, "a", "", ""));
    for (int i = 0; i < 3; ++i)
        CHECK(!rules.add_login(time += AlertRules::kMemory - kAlertHour, "a", "", ""));
    CHECK(rules.add_login(time + AlertRules::kMemory + kAlertHour, "a", "", ""));
}

TEST_CASE("audit alerts: the read volume of an hour is compared with the busiest earlier hour") {
    AlertRules rules;
    CHECK(!rules.add_rows(kAlertStart, "a", 50'000));
    CHECK(!rules.add_rows(kAlertStart + kAlertHour, "a", 400'000));
    CHECK(rules.add_rows(kAlertStart + kAlertHour, "b", 400'000));
    CHECK(rules.add_rows(kAlertStart + kAlertHour + 1, "a", 100'001) ==
          "role \"a\" has read 500001 rows in this hour, and at most 50000 in any other hour of 30 "
          "days");
    CHECK(!rules.add_rows(kAlertStart + kAlertHour + 2, "a", INT64_MAX));
    CHECK(!rules.add_rows(kAlertStart + 2 * kAlertHour, "a", INT64_MAX));
    CHECK(rules.add_rows(kAlertStart + 4 * kAlertHour + AlertRules::kMemory, "a", 100'001));
}

}  // namespace
}  // namespace aerolith
