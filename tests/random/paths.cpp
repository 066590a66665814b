// random_paths <binary> [first seed] [statements] [differences to find]: see README.md.
#include "path_source.h"
#include "twins.h"

using namespace aerolith::testing;

int main(int argc, char** argv) {
    constexpr int kMinComparedPercent = 70;
    return run_twins(argc, argv, 5000, kMinComparedPercent, [](Twins&) {
        return [](Choices& choices) { return PathSource(choices).statement(); };
    });
}
