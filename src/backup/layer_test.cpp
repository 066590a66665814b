#include "backup/layer.h"

#include <doctest/doctest.h>

#include <map>
#include <random>

namespace aerolith {
namespace {

TEST_CASE("layers say what a map says that got the same changes") {
    std::mt19937 random(1);
    std::map<std::string, std::string> expected;
    LayeredRows rows;
    for (int round = 0; round < 50; ++round) {
        std::string layer;
        for (char key = 'a'; key <= 'z'; ++key) {
            const std::string name(1, key), row(random() % 3, key);
            if (const auto change = random() % 4; change == 0) {
                append_to_layer(layer, name, std::nullopt);
                expected.erase(name);
            } else if (change == 1) {
                append_to_layer(layer, name, expected[name] = row);
            }
        }
        REQUIRE(rows.add(layer).ok());
        CHECK(std::ranges::equal(rows.entries(), expected, [](const auto& entry, const auto& kept) {
            return entry.key == kept.first && entry.row == kept.second;
        }));
    }
}

TEST_CASE("a layer that is cut off or out of order is refused") {
    std::string layer;
    append_to_layer(layer, "b", "row");
    for (std::size_t size = 1; size < layer.size(); ++size)
        CHECK_FALSE(LayeredRows().add(layer.substr(0, size)).ok());
    CHECK_FALSE(LayeredRows().add(layer + layer).ok());
}

}  // namespace
}  // namespace aerolith
