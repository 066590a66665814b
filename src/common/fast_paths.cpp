#include "common/fast_paths.h"

#include <array>

#include "common/name_list.h"

namespace aerolith {
namespace {

constexpr std::size_t kFastPaths = std::size(kFastPathNames);
static_assert(kFastPaths < 32);

/// Threads count in different cache lines, so that counting does not make them wait for each other.
struct alignas(64) HitStripe {
    std::array<std::atomic<std::uint64_t>, kFastPaths> hits{};
};
std::array<HitStripe, 64> hit_stripes;
std::atomic<std::size_t> next_hit_stripe{0};

}  // namespace

Result<std::uint32_t> parse_fast_paths(std::string_view names) {
    std::uint32_t paths = 0;
    for (const std::string_view name : split_names(names)) {
        const auto* found = std::ranges::find(kFastPathNames, name);
        if (name == "all")
            paths = (1u << kFastPaths) - 1;
        else if (found != std::end(kFastPathNames))
            paths |= 1u << (found - kFastPathNames);
        else
            return error(SqlState::kInvalidParameterValue, "unrecognized fast path \"{}\"", name)
                .hint(fmt::format("Available values: all, {}.", fmt::join(kFastPathNames, ", ")));
    }
    return paths;
}

// Not inlined: a fiber can move to another thread, and its caller must not keep the address of `stripe`.
[[gnu::noinline]] void count_hit(FastPath path) {
    thread_local HitStripe* stripe = nullptr;
    if (!stripe) stripe = &hit_stripes[next_hit_stripe++ % hit_stripes.size()];
    stripe->hits[static_cast<std::size_t>(path)].fetch_add(1, std::memory_order_relaxed);
}

std::uint64_t hits_of(FastPath path) {
    std::uint64_t hits = 0;
    for (const HitStripe& stripe : hit_stripes)
        hits += stripe.hits[static_cast<std::size_t>(path)].load(std::memory_order_relaxed);
    return hits;
}

}  // namespace aerolith
