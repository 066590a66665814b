#include "backup/archive_format.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

TEST_CASE("archive: windows lead on from a backup as far as there is no gap") {
    const Manifest backup{.snapshot = {15}, .timeline = 2};
    const std::vector<ArchiveWindow> windows{{1, {10}, {90}}, {2, {0}, {10}},  {2, {10}, {20}},
                                             {2, {10}, {30}}, {2, {20}, {25}}, {2, {30}, {40}},
                                             {2, {41}, {50}}};
    const auto ends = [&](Timestamp until) {
        std::string text;
        for (const ArchiveWindow& window : windows_after(backup, windows, until))
            text += std::to_string(window.to.value) + " ";
        return text;
    };
    CHECK(ends(VersionLife::kOpenEnd) == "20 30 40 ");
    CHECK(ends({21}) == "20 30 ");
    CHECK(ends({15}) == "");
}

}  // namespace
}  // namespace aerolith
