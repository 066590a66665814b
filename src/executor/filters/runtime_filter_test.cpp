#include "executor/filters/runtime_filter.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

std::size_t count_passing(const RuntimeFilter& filter, std::span<const std::int64_t> values) {
    Vector column(Type{type_oid::kInt8}, values.size());
    std::ranges::copy(values, column.data<std::int64_t>());
    return filter.matching(column, values.size())->size();
}

TEST_CASE("a runtime filter of a narrow range passes its keys and nothing else") {
    // Ranges that end before, at and behind the end of a word.
    for (const std::int64_t least : {INT64_MIN, std::int64_t{-70}, INT64_MAX - 130})
        for (std::int64_t width = 61; width <= 130; ++width) {
            const std::int64_t keys[] = {least, least + width};
            const std::int64_t others[] = {least + 1, least + width - 1, INT64_MIN + 200, 1000,
                                           least + width == INT64_MAX ? 0 : least + width + 1};
            const RuntimeFilter filter(keys);
            CHECK(count_passing(filter, keys) == 2);
            CHECK(count_passing(filter, others) == 0);
        }
    const std::int64_t any[] = {INT64_MIN, 0, INT64_MAX};
    CHECK(count_passing(RuntimeFilter(std::span<const std::int64_t>()), any) == 0);
}

TEST_CASE("a runtime filter of a wide range passes its keys and few others") {
    for (const std::int64_t step : {std::int64_t{1} << 32, std::int64_t{1000003}}) {
        std::vector<std::int64_t> keys{INT64_MIN, INT64_MAX}, others;
        for (std::int64_t i = 0; i < 20000; ++i) (i % 2 ? keys : others).push_back(i * step);
        const RuntimeFilter filter(keys);
        CHECK(count_passing(filter, keys) == keys.size());
        CHECK(count_passing(filter, others) < others.size() / 50);
    }
}

TEST_CASE("a runtime filter from another node passes the same keys, or is refused") {
    for (const std::int64_t step : {std::int64_t{3}, std::int64_t{1} << 40}) {
        const std::int64_t keys[] = {-step, step, 5 * step}, others[] = {0, 2 * step};
        const std::string bytes = RuntimeFilter(keys).encode();
        const Result<RuntimeFilter> decoded = RuntimeFilter::decode(bytes);
        REQUIRE(decoded.ok());
        CHECK(count_passing(*decoded, keys) == 3);
        CHECK(count_passing(*decoded, others) == 0);
        for (std::size_t size = 0; size < bytes.size(); ++size)
            CHECK(!RuntimeFilter::decode(bytes.substr(0, size)).ok());
    }
}

}  // namespace
}  // namespace aerolith
