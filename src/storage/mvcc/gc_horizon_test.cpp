#include "storage/mvcc/gc_horizon.h"

#include <doctest/doctest.h>

#include <filesystem>

#include "storage/stores_for_test.h"

namespace aerolith {
namespace {

struct HorizonOnDisk {
    HorizonOnDisk() { REQUIRE(restart().ok()); }
    Status restart() { return horizon.emplace().open(system_disk(), path); }

    const ScratchDirectory folder;
    const std::string path = folder.path + "/horizon";
    std::optional<GcHorizon> horizon;
};

TEST_CASE_FIXTURE(HorizonOnDisk, "a restart keeps the GC horizons that removals have relied on") {
    horizon->set_target_exceptions({{7, {10}}});
    horizon->raise_target({50});
    CHECK(!horizon->allow_removal(7, {11}));
    CHECK(horizon->allow_removal(8, {50}));
    horizon->set_target_exceptions({{7, {20}}});
    CHECK(horizon->allow_removal(7, {11}));
    horizon->raise_target({60});

    REQUIRE(restart().ok());
    CHECK(horizon->of(7).value == 20);
    CHECK(horizon->of(8).value == 50);
    // A snapshot of the new process can be older, until the log is replayed.
    CHECK(!horizon->allow_removal(8, {40}));

    // Lower targets do not lower the recorded horizon.
    horizon->set_target_exceptions({{8, {5}}});
    horizon->raise_target({30});
    CHECK(horizon->allow_removal(7, {30}));
    REQUIRE(restart().ok());
    CHECK(horizon->of(7).value == 30);
    CHECK(horizon->of(8).value == 50);
}

TEST_CASE_FIXTURE(HorizonOnDisk, "no version is removed while the GC horizon cannot be recorded") {
    std::filesystem::remove_all(folder.path);
    horizon->raise_target({50});
    CHECK(!horizon->allow_removal(8, {40}));
    std::filesystem::create_directories(folder.path);
    horizon->raise_target({50});
    CHECK(horizon->allow_removal(8, {40}));
}

TEST_CASE_FIXTURE(HorizonOnDisk, "a corrupt GC horizon is rejected") {
    std::string bytes = IndexHorizons{{50}}.encode();
    bytes[3] ^= 1;
    REQUIRE(system_disk().replace_file(path, bytes).ok());
    CHECK(restart().error().state() == SqlState::kDataCorrupted);
}

}  // namespace
}  // namespace aerolith
