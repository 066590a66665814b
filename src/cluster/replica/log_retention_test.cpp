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

}  // namespace
}  // namespace aerolith
