#include "catalog/copy_on_write_map.h"

#include <doctest/doctest.h>

#include <map>
#include <random>

namespace aerolith {

TEST_CASE("a shared map is a map, and its copies stay as they were") {
    using Both = std::pair<CopyOnWriteMap<unsigned, unsigned>, std::map<unsigned, unsigned>>;
    std::minstd_rand random(1);
    std::vector<Both> copies;
    Both now;
    for (unsigned step = 0; step < 20000; ++step) {
        const auto key = static_cast<unsigned>(random() % 2000);
        REQUIRE((now.first.find(key) != now.first.end()) == now.second.contains(key));
        if (step > 8000 || random() % 4 == 0) {
            now.first.erase(key);
            now.second.erase(key);
        } else {
            now.first.set(key, step);
            now.second[key] = step;
        }
        if (step % 500 == 0) copies.push_back(now);
    }
    for (const auto& [shared, plain] : copies)
        CHECK(std::ranges::equal(shared, plain, [](const auto& a, const auto& b) {
            return a.first == b.first && a.second == b.second;
        }));
}

}  // namespace aerolith
