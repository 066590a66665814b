#include "ddl/indexes/packed_entries.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <random>

#include "common/bytes.h"

namespace aerolith {
namespace {

constexpr PackedEntries::Shape kShape{19, 27};

struct Gathered {
    /// Entries that differ in some bits of each byte, in blocks of which some share what others do not.
    Gathered(const std::string& differing, std::uint64_t seed) : parts(3) {
        std::mt19937_64 random(seed);
        std::string entry(kShape.entry_bytes, '\xA5');
        for (std::size_t block = 0; block < 30; ++block) {
            std::string entries;
            const std::size_t shared = random() % entry.size();
            for (std::size_t i = 0, count = 1 + random() % 100; i < count; ++i) {
                for (std::size_t at = i == 0 ? 0 : shared; at < entry.size(); ++at)
                    entry[at] ^= static_cast<char>(random()) & differing[at];
                entries += all.emplace_back(entry);
            }
            parts[block % 2].add(entries, kShape);
        }
        std::ranges::sort(all);
    }

    std::deque<PackedEntries> parts;
    std::vector<std::string> all;
};

auto gather_into(std::vector<std::string>& entries) {
    return [&entries](std::string_view key, std::string_view value) {
        entries.push_back(key.size() == kShape.key_bytes ? std::string(key) += value : "");
    };
}

/// The lowest so many bits of bytes all over an entry.
std::string differing_in(std::size_t bits) {
    std::string differing(kShape.entry_bytes, '\0');
    for (std::size_t i = 0; i < bits; ++i)
        differing[i / 7 * 5 % differing.size()] |= static_cast<char>(1 << i % 7);
    return differing;
}

TEST_CASE("packed entries come in the order of their bytes") {
    for (const std::size_t bits : {0, 1, 9, 10, 11, 63, 64, 65, 127, 128}) {
        CAPTURE(bits);
        Gathered gathered(differing_in(bits), bits);
        const Result<std::unique_ptr<SortedRun>> run = PackedEntries::sort(gathered.parts, {});
        REQUIRE((run.ok() && *run));
        std::vector<std::string> sorted;
        REQUIRE((*run)
                    ->read([&](std::string_view key, std::string_view value) {
                        gather_into(sorted)(key, value);
                        return Status();
                    })
                    .ok());
        CHECK(sorted == gathered.all);
        CHECK((*run)->count() == sorted.size());
    }
}

TEST_CASE("packed entries that no number holds are given back") {
    Gathered gathered(differing_in(129), 1);
    const Result<std::unique_ptr<SortedRun>> run = PackedEntries::sort(gathered.parts, {});
    REQUIRE((run.ok() && !*run));
    std::vector<std::string> back;
    for (PackedEntries& part : gathered.parts) part.drain(gather_into(back));
    std::ranges::sort(back);
    CHECK(back == gathered.all);
}

TEST_CASE("packed entries of two sizes are not sorted as numbers") {
    std::deque<PackedEntries> parts(2);
    parts[0].add("abcd", {3, 4});
    parts[1].add("abcde", {4, 5});
    const Result<std::unique_ptr<SortedRun>> run = PackedEntries::sort(parts, {});
    CHECK((run.ok() && !*run));
}

TEST_CASE("packed entries are sorted when nearly all share their highest bits") {
    std::deque<PackedEntries> parts(1);
    std::string entries = "\xFF\xFF\xFF\xFF\xFF\xFF";
    constexpr std::uint32_t kCount = 1'100'000;
    for (std::uint32_t i = kCount; i-- > 0;) append_big(entries.append(2, '\0'), i);
    parts[0].add(entries, {6, 6});
    std::uint32_t in_order = 0;
    (void)(*PackedEntries::sort(parts, {}))->read([&](std::string_view key, std::string_view) {
        in_order += load_big<std::uint32_t>(key.data() + 2) == in_order;
        return Status();
    });
    CHECK(in_order == kCount);
}

}  // namespace
}  // namespace aerolith
