#include <doctest/doctest.h>

#include <map>
#include <thread>

#include "runtime/random.h"
#include "storage/stores_for_test.h"

namespace aerolith {
namespace {

/// They differ within their heads, behind them, or only in the zeros at their ends.
std::string similar_key(Random& random) {
    constexpr std::size_t kAlike[] = {1, 6, 14, 21, 24, 200};
    std::string key(kAlike[random.below(std::size(kAlike))], '\0');
    for (auto more = random.below(5); more > 0; --more) key += "\x00\x01\xFF"[random.below(3)];
    return key;
}

TEST_CASE_FIXTURE(ScratchStore, "a memtable is a map, and an iterator sees it as it was") {
    SeededRandom random(1);
    std::map<std::string, std::string> model;
    for (int round = 0; round < 200; ++round) {
        const auto before = model;
        const auto rows = store->iterate(Family::kRows, {}, {});
        const std::string start = similar_key(random);
        auto at = before.lower_bound(start);
        if (round % 2 == 0 || at == before.begin())
            rows->seek(start);
        else
            rows->seek_before(start), --at;
        bool is_forward = true;
        for (int step = 0; step < 200; ++step) {
            const std::string key = similar_key(random);
            std::string value;
            if (step % 16 == 0 && store->get(Family::kRows, key, value).value())
                REQUIRE(value == model.at(key));
            else
                REQUIRE((step % 16 != 0 || !model.contains(key)));
            put_row(*store, key, model[key] = std::to_string(random.next()));
            REQUIRE(rows->valid() == (at != before.end()));
            if (!rows->valid()) continue;
            REQUIRE((rows->key() == at->first && rows->value() == at->second));
            is_forward ^= random.below(20) == 0;
            is_forward ? rows->next() : rows->previous();
            at = is_forward ? std::next(at) : at == before.begin() ? before.end() : std::prev(at);
        }
        if (round % 70 == 69) store->flush().value();
    }
}

TEST_CASE_FIXTURE(ScratchStore, "a memtable shows all readers what was written before they came") {
    constexpr std::uint64_t kRows = 20'000;
    const auto key_of = [](std::uint64_t row) { return std::to_string(row * 7919 % 100'003); };
    std::atomic<std::uint64_t> written = 0, missed = 0;
    const auto look_up = [&] {
        std::string value;
        for (std::uint64_t last; (last = written) < kRows;)
            missed += last > 0 && !store->get(Family::kRows, key_of(last), value).value();
    };
    const auto count = [&] {
        for (std::uint64_t least; (least = written) < kRows;) {
            std::uint64_t seen = 0;
            const auto rows = store->iterate(Family::kRows, {}, {});
            for (rows->seek({}); rows->valid(); rows->next()) ++seen;
            missed += seen < least;
        }
    };
    {
        const std::jthread one(look_up), two(look_up), three(count);
        for (; written < kRows; ++written) put_row(*store, key_of(written + 1), "x");
    }
    CHECK(missed == 0);
}

}  // namespace
}  // namespace aerolith
