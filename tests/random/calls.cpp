// random_calls <binary> [first seed] [statements] [differences to find]: see README.md.
#include "call_source.h"
#include "twins.h"

using namespace aerolith::testing;

int main(int argc, char** argv) {
    constexpr int kMinComparedPercent = 70;
    return run_twins(argc, argv, 20000, kMinComparedPercent, [](Twins& twins) {
        auto catalog = std::make_shared<CallSource::Catalog>(twins.ours(), twins.theirs());
        return [catalog](Choices& choices) { return CallSource(choices, *catalog).statement(); };
    });
}
