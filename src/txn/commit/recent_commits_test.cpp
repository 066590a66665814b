#include "txn/commit/recent_commits.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

/// Keys are letters; a transaction without writes only reads.
class History {
  public:
    explicit History(std::size_t max_bytes = SIZE_MAX) : recent_(max_bytes) {}

    bool commits(std::uint64_t snapshot, std::string_view read, std::string_view written,
                 bool may_be_reordered = true) {
        auto reads = std::make_shared<ReadSpans>();
        for (char key : read) reads->add_key({&key, 1});
        reads->settle();
        auto writes = written.empty() ? nullptr : std::make_shared<WrittenKeys>();
        for (char key : written) writes->add({&key, 1});
        const auto checked =
            recent_.check({Timestamp{snapshot}, *reads, writes.get(), may_be_reordered});
        if (!checked.ok()) return false;
        const Timestamp at{writes ? ++now_ : now_};
        recent_.add({at, writes, reads, writes ? at : Timestamp{snapshot}, *checked});
        return true;
    }

  private:
    RecentCommits recent_;
    std::uint64_t now_ = 0;
};

TEST_CASE("recent commits: a changed read alone is no cycle, unless readers are unknown") {
    History history;
    REQUIRE(history.commits(0, "", "x"));
    CHECK(!history.commits(0, "x", "y", false));
    CHECK(history.commits(0, "x", "y"));
}

TEST_CASE("recent commits: the summary keeps every conflict") {
    for (const std::size_t max_bytes : {0u, 500u, 1000u}) {
        History history(max_bytes);
        REQUIRE(history.commits(0, "w", "x"));
        REQUIRE(history.commits(0, "x", "y"));
        REQUIRE(history.commits(2, "a", "a"));
        CHECK(!history.commits(1, "xy", ""));
        CHECK(!history.commits(0, "x", "w"));
        CHECK(history.commits(0, "b", "c"));
    }
}

TEST_CASE("recent commits: write skew") {
    History history;
    REQUIRE(history.commits(0, "xy", "x"));
    CHECK(!history.commits(0, "xy", "y"));
}

TEST_CASE(
    "recent commits: of a pivot and who saw its writer but not it, the later one is refused") {
    History history;
    REQUIRE(history.commits(0, "", "x"));
    SUBCASE("the reader ends first") {
        REQUIRE(history.commits(1, "xy", ""));
        CHECK(!history.commits(0, "x", "y"));
    }
    SUBCASE("the pivot ends first") {
        REQUIRE(history.commits(0, "x", "y"));
        CHECK(!history.commits(1, "xy", ""));
        CHECK(history.commits(0, "xy", ""));
        CHECK(history.commits(2, "xy", ""));
        CHECK(!history.commits(0, "y", "z"));
    }
    SUBCASE("the reader saw neither") {
        REQUIRE(history.commits(0, "xy", ""));
        CHECK(history.commits(0, "x", "y"));
    }
}

}  // namespace
}  // namespace aerolith
