#include "runtime/jobs.h"

#include <doctest/doctest.h>

namespace aerolith {

TEST_SUITE("jobs") {
    TEST_CASE("a job says how far it is and how it ended") {
        Jobs jobs;
        Job one = jobs.begin("a", "x", 10);
        {
            Job two = jobs.begin("b", "y");
            one.advance(3);
            one.advance();
            two.progress(1, 2);
        }
        std::vector<JobRecord> all = jobs.list();
        REQUIRE(all.size() == 2);
        CHECK(all[0].kind == "a");
        CHECK(all[0].state == JobState::kRunning);
        CHECK(all[0].done == 4);
        CHECK(all[0].total == 10);
        CHECK(all[0].finished == 0);
        CHECK(all[1].state == JobState::kFailed);
        CHECK(all[1].error == "job was abandoned before it finished");
        CHECK(all[1].total == 2);
        one.finish();
        all = jobs.list();
        CHECK(all[0].state == JobState::kDone);
        CHECK(all[0].finished >= all[0].started);
    }

    TEST_CASE("the last hundred that ended are kept") {
        Jobs jobs;
        Job running = jobs.begin("runs", "");
        for (int i = 0; i < 250; ++i)
            jobs.begin("ends", std::to_string(i)).finish(Error(SqlState::kDiskFull, "full"));
        const std::vector<JobRecord> all = jobs.list();
        REQUIRE(all.size() == 101);
        CHECK(all[0].kind == "runs");
        CHECK(all[1].target == "150");
        CHECK(all[100].target == "249");
        CHECK(all[100].error == "full");
        running.finish();
    }
}

}  // namespace aerolith
