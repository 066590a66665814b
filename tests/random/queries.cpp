// random_queries <binary> [first seed] [statements] [differences to find]: see README.md.
#include <cstdlib>

#include "query_source.h"
#include "twins.h"

using namespace aerolith::testing;

int main(int argc, char** argv) {
    constexpr int kMinComparedPercent = 90;
    return run_twins(argc, argv, 20000, kMinComparedPercent, [&](Twins& twins) {
        for (const std::string& statement : QuerySource::setup()) twins.set_up(statement);
        // A run that nobody has seen yet must not fail by chance; a chosen one is exact.
        if (argc <= 2 && !std::getenv("AEROLITH_SEED")) twins.ignore_trailing_zeros();
        return [](Choices& choices) { return QuerySource(choices).statement(); };
    });
}
