#include "cluster/replica/log_retention.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

constexpr std::uint64_t kMegabyte = 1u << 20, kGigabyte = 1u << 30;

void append_entry(LogRetention& retention, RaftIndex index) {
    const RaftEntry entry{1, RaftEntryKind::kCommand, std::make_shared<const std::string>("x")};
    retention.append(index, {&entry, 1});
}

TEST_CASE(
    "a leader waits for a slow member until the shared log has grown by an eighth of the memory") {
    for (const auto& [memory, lag] : {std::pair{32 * kGigabyte, 4 * kGigabyte},
                                      {512 * kMegabyte, 256 * kMegabyte},
                                      {INT64_MAX, 16 * kGigabyte}}) {
        LogRetention retention(kMegabyte, memory);
        retention.set_shared_log_bytes(kGigabyte);
        append_entry(retention, 1);
        retention.set_shared_log_bytes(kGigabyte + lag);
        append_entry(retention, 2);
        CHECK(retention.may_wait_for_followers());
        retention.set_shared_log_bytes(kGigabyte + lag + 1);
        CHECK(!retention.may_wait_for_followers());
        retention.truncate_below(2);
        CHECK(retention.may_wait_for_followers());
    }
}

TEST_CASE(
    "entries of an idle group that cannot be truncated are rewritten when they pin eight times "
    "their size") {
    LogRetention retention(32 * kMegabyte, kGigabyte);
    const RaftEntry entry{1, RaftEntryKind::kCommand,
                          std::make_shared<const std::string>(kMegabyte, 'x')};
    for (RaftIndex index = 1; index <= 20; ++index) retention.append(index, {&entry, 1});
    const auto rewrites_at = [&](std::uint64_t megabytes) {
        retention.set_shared_log_bytes(megabytes * kMegabyte);
        return retention.enforce_limits(system_clock(), [](std::size_t) {});
    };
    CHECK_FALSE(rewrites_at(128));
    CHECK(rewrites_at(256));
    CHECK_FALSE(rewrites_at(384));
    retention.set_shared_log_bytes(500 * kMegabyte);
    append_entry(retention, 21);
    CHECK_FALSE(rewrites_at(512));
    CHECK(rewrites_at(640));
}

}  // namespace
}  // namespace aerolith
